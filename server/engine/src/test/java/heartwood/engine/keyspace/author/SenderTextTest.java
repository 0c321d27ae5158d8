package heartwood.engine.keyspace.author;

import static org.assertj.core.api.Assertions.assertThat;

import heartwood.storage.Sender;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class SenderTextTest {
  @ParameterizedTest
  @CsvSource({
    "10.0.0.5:4711, 10.0.0.5, ::ffff:10.0.0.5",
    "0:0:0:0:0:0:0:1:4711, ::1, [::1]",
    "2001:db8:0:0:1:0:0:1:80, 2001:db8::1:0:0:1, 2001:0DB8:0:0:1::1",
    "2001:db8:0:1:1:1:1:1:80, 2001:db8:0:1:1:1:1:1, 2001:db8::1:1:1:1:1",
    "1:0:0:2:0:0:0:0:80, 1:0:0:2::, 1::2:0:0:0:0",
    "fe80:0:0:0:0:0:0:a%eth0:80, fe80::a, fe80::a%2",
    "/run/a:b.sock:0, unix, UNIX"
  })
  void clientAndOperatorArriveAtTheSameAddress(String listed, String recorded, String typed) {
    assertThat(SenderText.addressOf(listed)).isEqualTo(recorded);
    assertThat(SenderText.parseAddress(typed)).isEqualTo(recorded);
    assertThat(SenderText.parseAddress(recorded)).isEqualTo(recorded);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "",
        "localhost",
        "10.0.0",
        "10.0.0.256",
        "10.0.0.05",
        "10.0.0.5:80",
        "10.0.0.*",
        "1::2::3",
        ":::",
        "1:2:3:4:5:6:7",
        "1:2:3:4::5:6:7:8",
        "12345::",
        "[]",
        "["
      })
  void otherTextIsNoAddress(String text) {
    assertThat(SenderText.parseAddress(text)).isNull();
  }

  @Test
  void closedSocketHasNoAddress() {
    assertThat(SenderText.addressOf("?:0")).isNull();
  }

  @Test
  void connectionEndsWithItsClientIdAndIsParsedBack() {
    SplittableRandom random = new SplittableRandom(1);
    for (int i = 0; i < 1000; i++) {
      long first = SenderText.firstConnection(i < 3 ? i - 1 : random.nextLong());
      long late = first + random.nextLong(1, 1L << 45);

      assertThat(SenderText.connection(first + 1742)).matches("[0-9a-f]{9}-1742");
      assertThat(SenderText.parseConnection(SenderText.connection(late))).isEqualTo(late);
    }
  }

  @ParameterizedTest
  @ValueSource(
      strings = {"", "42", "3f09a61c2", "3f09a61c2-", "800000000-1", "000000001-268435456"})
  void otherTextIsNoConnection(String text) {
    assertThat(SenderText.parseConnection(text)).isEqualTo(Sender.NO_CONNECTION);
  }
}
