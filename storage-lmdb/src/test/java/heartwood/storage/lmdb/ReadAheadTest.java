package heartwood.storage.lmdb;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.lmdbjava.Cursor;
import org.lmdbjava.Txn;

class ReadAheadTest implements ReadAhead.Posix {
  private static final int PAGE = 4096;

  private final List<String> requests = new ArrayList<>();
  private long majorFaults;
  private long blocksRead;

  @Override
  public int getpagesize() {
    return PAGE;
  }

  @Override
  public int posix_madvise(long address, long bytes, int advice) {
    assertThat(address % PAGE).isZero();
    requests.add(bytes / PAGE + " from " + address / PAGE);
    return 0;
  }

  @Override
  public int getrusage(int who, long[] usage) {
    usage[9] = majorFaults;
    usage[11] = blocksRead;
    return 0;
  }

  @Test
  @EnabledOnOs(OS.LINUX)
  void diskReadsAreFaultsOrBlocksWhicheverAreMorePages() {
    ReadAhead pages = new ReadAhead(this);

    majorFaults = 3;
    assertThat(pages.diskReads()).isEqualTo(3);
    blocksRead = 80;
    assertThat(pages.diskReads()).isEqualTo(10);
    assertThat(new ReadAhead(null).diskReads()).isZero();
  }

  @Test
  void adjacentPagesAreJoinedAndLongRangesAreSplit() {
    ReadAhead pages = new ReadAhead(this);

    pages.add(100 * PAGE + 16, 4000);
    pages.add(101 * PAGE + 16, 4000);
    pages.add(7 * PAGE + 16, 4000);
    pages.add(200 * PAGE + 16, 40 * PAGE);
    pages.flush();

    assertThat(requests).containsExactly("2 from 100", "1 from 7", "32 from 200", "9 from 232");
  }

  @Test
  void aLoadRequestsThePagesOfTheFileAndNoOthers(@TempDir Path directory) {
    assumeTrue(new ReadAhead().pageBytes() == PAGE, "needs pages of 4 KB");
    ReadAhead pages = new ReadAhead(this);
    LmdbEnvironment environment = LmdbEnvironment.open(directory, LmdbOptions.forState());
    environment.table("the only table");
    long lastPage; // The first commit writes one page, with the names of the tables.
    try (Txn<ByteBuffer> txn = environment.readTxn();
        Cursor<ByteBuffer> names =
            environment.env().openDbi(txn, null, null, false).openCursor(txn)) {
      names.first();
      lastPage = ReadAhead.addressOf(names.key()) / PAGE;
    }

    assertThat(environment.load(0, 2 * PAGE, pages)).isTrue();
    assertThat(environment.load(2 * PAGE, 2 * PAGE, pages)).isTrue();
    assertThat(environment.load(4 * PAGE, 2 * PAGE, pages)).isFalse();
    environment.close();
    assertThat(environment.load(0, 2 * PAGE, pages)).isFalse();

    assertThat(requests).containsExactly("2 from " + (lastPage - 2), "1 from " + lastPage);
  }

  @Test
  @EnabledOnOs(OS.LINUX)
  void nativeFunctionsAreFound() {
    assertThat(ReadAhead.load()).isNotNull();
  }
}
