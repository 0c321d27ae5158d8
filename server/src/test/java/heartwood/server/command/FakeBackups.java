package heartwood.server.command;

import heartwood.engine.users.PasswordChange;
import heartwood.server.disk.backup.Backups;
import java.util.concurrent.CompletableFuture;

/** A node whose state and log are three bytes each. */
final class FakeBackups implements Backups {
  private static final byte[] BYTES = {1, 2, 3};

  @Override
  public CompletableFuture<Point> point(boolean mayBeStale) {
    return CompletableFuture.completedFuture(
        new Point("origin", 90, 200, 7, FakeNode.NOW_MILLIS, new PasswordChange(0, 0, 0, "")));
  }

  @Override
  public Copy copy(long connectionId) {
    return new Copy(80, BYTES.length);
  }

  @Override
  public CompletableFuture<byte[]> readCopy(long connectionId, int maxBytes) {
    return CompletableFuture.completedFuture(BYTES);
  }

  @Override
  public CompletableFuture<byte[]> readLog(String origin, long from, long to, int maxBytes) {
    return CompletableFuture.completedFuture(BYTES);
  }

  @Override
  public void onBackedUp() {}

  @Override
  public void onArchived(long index) {}
}
