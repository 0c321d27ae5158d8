package heartwood.tools.console;

import heartwood.server.config.ConfigException;
import heartwood.server.config.ConfigReader;
import heartwood.server.config.ServerConfig;
import heartwood.server.disk.directory.DiskSpace;
import heartwood.storage.DiskAccount;
import java.io.FilterOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Stops a tool before it takes the space that a node on the same disk needs for writes. That is
 * {@code disk-min-free}, and the margin of the {@link DiskAccount} for what the node has not
 * written yet. A tool may fill an {@link UnsharedDisk}. Confined to one thread at a time.
 */
public final class DiskGuard {
  private static final String VARIABLE = "HEARTWOOD_DISK_MIN_FREE";
  private static final String ADVICE = "Free space, or use another disk.";

  private final Path place;
  private final @Nullable Path ownNode;
  private final boolean isMeasurable;
  private final long marginBytes;

  /** Null until the margin is in the way, because the answer costs a search. */
  private @Nullable Boolean mayBeShared;

  private DiskGuard(Path place, @Nullable Path ownNode, long markBytes) {
    this.place = place;
    this.ownNode = ownNode;
    isMeasurable = place.toFile().getTotalSpace() > 0; // Some network file systems report only 0.
    long bytes = Math.min(markBytes, Long.MAX_VALUE / 2);
    marginBytes = bytes == 0 || !isMeasurable ? 0 : bytes + DiskAccount.marginBytes(place);
  }

  /**
   * Takes {@code disk-min-free} from its variable.
   *
   * @param place a file or directory on the disk, which must exist
   */
  public static DiskGuard of(Path place) {
    // Loading the directives would slow the start of a client.
    long markBytes =
        variables().isEmpty()
            ? DiskAccount.defaultMarkBytes(place)
            : DiskSpace.minFreeBytes(defaultConfig(), place);
    return new DiskGuard(place, null, markBytes);
  }

  /** The variable, if it is set, for the configuration of a temporary node. */
  public static Map<String, String> variables() {
    String given = System.getenv(VARIABLE);
    return given == null ? Map.of() : Map.of(VARIABLE, given);
  }

  /** The defaults of a node, with that variable. */
  public static ServerConfig defaultConfig() {
    try {
      return ConfigReader.read(List.of(), variables(), remark -> {});
    } catch (ConfigException e) {
      throw Failure.usage(e.reason());
    }
  }

  /** For the new files of a stopped node, whose directory must exist. */
  public static DiskGuard ofNode(ServerConfig config, Path directory) {
    return new DiskGuard(directory, directory, DiskSpace.minFreeBytes(config, directory));
  }

  /** What must stay free if the disk may be shared; 0 for no limit. */
  public long marginBytes() {
    return marginBytes;
  }

  public boolean mayBeShared() {
    if (mayBeShared == null) {
      mayBeShared = !UnsharedDisk.isProvedAt(place, ownNode);
    }
    return mayBeShared;
  }

  /** Fails unless this many further bytes fit. */
  public void require(long bytes) {
    requireMarginAfter(bytes);
    long freeBytes = DiskAccount.unreservedBytes(place);
    if (isMeasurable && freeBytes < bytes) {
      throw Failure.failed(shortage(bytes, freeBytes) + ". " + ADVICE);
    }
  }

  /** Fails if this many further bytes would take the margin. The number may be an estimate. */
  public void requireMarginAfter(long bytes) {
    long freeBytes = DiskAccount.unreservedBytes(place);
    if (marginBytes > 0 && freeBytes - bytes < marginBytes && mayBeShared()) {
      throw Failure.failed(shortage(bytes, freeBytes) + ". " + explanation() + " " + ADVICE);
    }
  }

  private String shortage(long bytes, long freeBytes) {
    return "not enough space in %s: the disk has %s free%s"
        .formatted(
            place,
            Progress.bytesText(freeBytes),
            bytes > 1 << 20 ? ", and " + Progress.bytesText(bytes) + " are to be written" : "");
  }

  /** Explains the margin in a sentence. */
  public String explanation() {
    return "%s must stay free for a node that may share the disk (if none does, set %s=0)."
        .formatted(Progress.bytesText(marginBytes), VARIABLE);
  }

  /** A stream that checks the margin before each write, so it should get large ones. */
  public OutputStream watch(OutputStream file) {
    return new FilterOutputStream(file) {
      @Override
      public void write(int value) throws IOException {
        write(new byte[] {(byte) value}, 0, 1);
      }

      @Override
      public void write(byte[] bytes, int offset, int length) throws IOException {
        if (length > 0) {
          requireMarginAfter(length);
        }
        out.write(bytes, offset, length);
      }
    };
  }
}
