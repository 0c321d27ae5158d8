package heartwood.server.admin.http;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class PageTest {
  @Test
  void pathWithManyPartsDoesNotOverflowTheStack() {
    assertThat(Page.at("/a".repeat(50_000) + ".js")).isNull();
    assertThat(Page.at("/a" + ".a".repeat(50_000) + ".js")).isNull();
  }

  @Test
  void onlyPlainNamesAreFound() {
    assertThat(Page.at("/index.html")).isNotNull();
    assertThat(Page.at("/../dashboard/index.html")).isNull();
  }
}
