package heartwood.server.types.string;

import static org.assertj.core.api.Assertions.assertThat;

import heartwood.server.command.CommandLine;
import heartwood.server.command.DataServer;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Bit commands on strings of the greatest length: what they read and write. */
class LargeBitmapTest {
  private static final long LAST_BIT = (1L << 32) - 1;
  private static final byte ELEMENTS = 3;

  private final DataServer server = new DataServer();

  LargeBitmapTest() {
    call("SETBIT a " + LAST_BIT + " 1");
    call("SETBIT b 1000000000 1");
  }

  @Test
  void bitopKeepsASparseBitmapSparse() {
    long readsBefore = server.store.reads();

    assertThat(call("BITOP OR a a b")).isEqualTo("536870912");

    assertThat(server.store.reads() - readsBefore).isLessThan(100);
    assertThat(server.store.rowsOf(ELEMENTS)).isLessThanOrEqualTo(4);
    assertThat(call("BITPOS a 1")).isEqualTo("1000000000");
    assertThat(call("BITPOS a 1 1000000001 -1 BIT")).isEqualTo(Long.toString(LAST_BIT));
  }

  @Test
  void bitposSkipsWhatIsNotStored() {
    assertThat(call("BITPOS a 1")).isEqualTo(Long.toString(LAST_BIT));

    assertThat(server.keyspace.budget().visitedRows()).isLessThan(20);
  }

  @Test
  void bitfieldWritesTheRowsThatSetbitWrites() {
    call("SETBIT b 2000000000 1");

    List<String> ofSetbit = writesOf("SETBIT b 1000000001 1");
    List<String> ofBitfield = writesOf("BITFIELD b INCRBY u16 1000000002 1");

    assertThat(ofBitfield).hasSameSizeAs(ofSetbit);
    assertThat(server.keyspace.budget().visitedRows()).isZero();
  }

  @Test
  void setbitWithoutAChangeWritesOnlyBeforeVersionThree() {
    assertThat(writesOf("SETBIT b 1000000000 1")).isEmpty();

    server.store.rules = 2;
    assertThat(writesOf("SETBIT b 1000000000 1")).isNotEmpty();
  }

  private List<String> writesOf(String line) {
    List<String> writes = new ArrayList<>();
    server.store.recordWrites(writes);
    call(line);
    return List.copyOf(writes);
  }

  private String call(String line) {
    return server.call(CommandLine.parse(line)).toString();
  }
}
