package heartwood.rdb;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.management.ThreadMXBean;
import java.io.ByteArrayInputStream;
import java.lang.management.ManagementFactory;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.SplittableRandom;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/**
 * Reads mutated files. Each must be read or refused, with memory in proportion to its size. Every
 * step of the reader consumes input or allocates, so that bounds the time too; a loop without end
 * would meet the time limit of all tests. For a longer run: {@code -Dfuzz.rounds=10000000
 * -Dfuzz.seed=7}.
 */
class RdbFuzzTest implements FileVisitor, ValueVisitor {
  private static final int ROUNDS = Integer.getInteger("fuzz.rounds", 100_000);
  private static final long SEED = Long.getLong("fuzz.seed", 1);

  /** Far above what a sample needs, and far below what a damaged length can state. */
  private static final long MAX_BYTES = 1 << 20;

  private static final byte[] EDGES = Sample.bytes("00 01 3f 40 7f 80 81 c0 c3 e0 f0 f4 fe ff");
  private static final ThreadMXBean THREADS = (ThreadMXBean) ManagementFactory.getThreadMXBean();

  private final SplittableRandom random = new SplittableRandom(SEED);
  private final List<byte[]> corpus = new ArrayList<>();

  @Test
  void mutatedFilesAreReadOrRefusedWithLittleMemory() throws RdbException {
    Sample.ALL.forEach(sample -> corpus.add(sample.file()));
    corpus.addAll(List.of(RdbFileTest.ALL_OPCODES, RdbFileTest.UNSUPPORTED));
    for (byte[] file : corpus) {
      Events.ofFile(file); // Each is readable before its mutation.
    }
    int readCount = 0;

    for (int round = 0; round < ROUNDS; round++) {
      byte[] file = pick();
      for (int rest = 1 + random.nextInt(4); rest > 0; rest--) {
        file = mutate(file);
      }
      // Without a checksum, the reader must notice the damage itself.
      Arrays.fill(file, Math.max(9, file.length - 8), file.length, (byte) 0);
      try {
        readCount += isReadable(file) ? 1 : 0;
        // Only a second read counts, because the first may load classes.
        long before = THREADS.getCurrentThreadAllocatedBytes();
        isReadable(file);
        requireSmall(THREADS.getCurrentThreadAllocatedBytes() - before);
      } catch (RuntimeException | Error e) {
        throw new AssertionError("seed " + SEED + ", file " + HexFormat.of().formatHex(file), e);
      }
    }

    assertThat(readCount).as("files that were read").isBetween(ROUNDS / 100, ROUNDS / 2);
  }

  private boolean isReadable(byte[] file) {
    try {
      RdbFile.read(new ByteArrayInputStream(file), file.length, MemoryLimit.NONE, this);
      return true;
    } catch (RdbException e) {
      if (e.offset() < 0 || e.offset() > file.length) {
        throw new AssertionError("the offset is outside the file", e);
      }
      return false;
    }
  }

  private static void requireSmall(long allocatedBytes) {
    if (allocatedBytes > MAX_BYTES) {
      throw new AssertionError("allocated " + allocatedBytes + " bytes");
    }
  }

  private byte[] pick() {
    return corpus.get(random.nextInt(corpus.size())).clone();
  }

  /** Leaves the header alone, and never shortens the file below ten bytes. */
  private byte[] mutate(byte[] file) {
    int at = random.nextInt(9, file.length);
    switch (random.nextInt(6)) {
      case 0 -> file[at] = (byte) random.nextInt();
      case 1 -> file[at] = EDGES[random.nextInt(EDGES.length)];
      case 2 -> file[at] = (byte) (file[at] ^ (1 << random.nextInt(8)));
      case 3 -> file[at] = (byte) (file[at] + random.nextInt(-2, 3));
      default -> {
        byte[] other = random.nextBoolean() ? file : pick();
        int from = random.nextInt(9, other.length);
        byte[] spliced = Arrays.copyOf(file, at + other.length - from);
        System.arraycopy(other, from, spliced, at, other.length - from);
        return spliced;
      }
    }
    return file;
  }

  @Override
  public ValueVisitor key(int database, byte[] key, long expiry) {
    return this;
  }

  @Override
  public void unsupported(String what, byte @Nullable [] key, long offset) {}
}
