package heartwood.engine.types.string;

import static org.assertj.core.api.Assertions.assertThat;

import heartwood.engine.command.DataRig;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Bit commands on strings of the greatest length: what they read and write. */
class LargeBitmapTest extends DataRig.OfTexts {
  private static final long LAST_BIT = (1L << 32) - 1;
  private static final byte ELEMENTS = 3;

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
  void bitcountReadsOnlyWhatIsStored() {
    assertThat(call("BITCOUNT a")).isEqualTo("1");

    assertThat(server.keyspace.budget().visitedRows()).isEqualTo(1);
  }

  @Test
  void bitcountInAWriteKeepsItsReleasedCost() {
    call("EVAL \"return redis.call('BITCOUNT', 'a')\" 0");

    assertThat(server.keyspace.budget().visitedRows()).isEqualTo(133_152 + 16 * 8_192);
  }

  @Test
  void rangesOfBitsAgreeWithABitSet() {
    Random random = new Random(74);
    for (int bits : new int[] {80, 8_000, 200_000}) {
      call("DEL m");
      BitSet model = new BitSet();
      List<Integer> edges = new ArrayList<>(List.of(8 * StringValue.CHUNK_BYTES % bits));
      for (int run = 0; run < 5; run++) {
        int from = run == 0 ? bits - 20 : random.nextInt(bits - 20);
        edges.add(from);
        model.set(from, from + 20);
        IntStream.range(from, from + 20).forEach(bit -> call("SETBIT m " + bit + " 1"));
      }
      for (int i = 0; i < 300; i++) {
        int[] ends =
            random
                .ints(2, 0, edges.size())
                .map(edge -> Math.min(bits - 1, edges.get(edge) + random.nextInt(24)))
                .sorted()
                .toArray();
        String range = " " + ends[0] + " " + ends[1] + " BIT";
        int one = model.nextSetBit(ends[0]);
        int zero = model.nextClearBit(ends[0]);

        assertThat(call("BITCOUNT m" + range))
            .isEqualTo("" + model.get(ends[0], ends[1] + 1).cardinality());
        assertThat(call("BITPOS m 1" + range)).isEqualTo("" + (one > ends[1] ? -1 : one));
        assertThat(call("BITPOS m 0" + range)).isEqualTo("" + (zero > ends[1] ? -1 : zero));
      }
    }
  }

  @Test
  void bitposSkipsWhatIsNotStored() {
    assertThat(call("BITPOS a 1")).isEqualTo(Long.toString(LAST_BIT));

    assertThat(server.keyspace.budget().visitedRows()).isLessThan(20);
  }

  @Test
  void bitfieldWritesTheRowsThatSetbitWrites() {
    call("SETBIT b 2000000000 1");

    List<String> ofSetbit = rowsWrittenBy("SETBIT b 1000000001 1");
    List<String> ofBitfield = rowsWrittenBy("BITFIELD b INCRBY u16 1000000002 1");

    assertThat(ofBitfield).hasSameSizeAs(ofSetbit);
    assertThat(server.keyspace.budget().visitedRows()).isZero();
  }

  @Test
  void setbitWithoutAChangeWritesOnlyBeforeVersionThree() {
    assertThat(rowsWrittenBy("SETBIT b 1000000000 1")).isEmpty();

    server.store.rules = 2;
    assertThat(rowsWrittenBy("SETBIT b 1000000000 1")).isNotEmpty();
  }
}
