package heartwood.storage.version;

/**
 * Loads a state's file into the page cache, which is much faster than waiting for most of its pages
 * one by one. Thread-safe; no method blocks.
 */
public interface Preloader {
  /** Never loads a file. */
  Preloader NONE =
      new Preloader() {
        @Override
        public void onDiskReads(long pages) {}

        @Override
        public boolean isPossible() {
          return false;
        }
      };

  /** Reports that commands, a checkpoint or a rollback have read these pages from the disk. */
  void onDiskReads(long pages);

  /** Whether the file fits into memory. Then a replay waits for few of its pages. */
  boolean isPossible();
}
