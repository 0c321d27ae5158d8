package heartwood.tools.client;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class ConnectOptionsTest {
  @Test
  void ipv6AddressMayHaveBrackets() {
    assertThat(new ConnectOptions().to("[::1]:6379").address()).isEqualTo("[::1]:6379");
  }
}
