package heartwood.server.disk.recovery;

import heartwood.engine.command.Timeline;
import heartwood.engine.command.acl.UserRepair;
import heartwood.engine.history.Pins;
import heartwood.engine.keyspace.Keyspace;
import heartwood.engine.keyspace.RuleChanges;
import heartwood.engine.keyspace.settings.HistorySettings;
import heartwood.engine.keyspace.settings.SharedLimit;
import heartwood.server.config.Directives;
import heartwood.server.config.ServerConfig;
import heartwood.storage.Applied;
import java.util.concurrent.TimeUnit;

/**
 * What a restore changes for a disposable node. All of it is in the state before a port opens, so
 * no client ever meets the source's open access. Stateless.
 */
public final class SandboxState {
  /** The pin on the data with which the node starts. */
  public static final String PIN = "start";

  /** The pins last longer than any sandbox. */
  static final long PIN_MILLIS = TimeUnit.DAYS.toMillis(3650);

  /** The pins that a sandbox needs: {@link #PIN}, and the two of {@link RestorePins}. */
  private static final int PIN_COUNT = 3;

  private SandboxState() {}

  /**
   * Removes pins if there are too many. Only their names are lost, because the sandbox keeps all
   * history.
   */
  static void makeSpaceForPins(RestoredState restored) {
    restored.write(
        keyspace -> {
          Pins pins = new Pins(keyspace);
          pins.ofUsers().stream()
              .skip(Pins.MAX_PINS - PIN_COUNT)
              .forEach(pin -> pins.remove(pin.name()));
        });
  }

  static void prepare(RestoredState restored, ServerConfig config, long nowMillis) {
    restored.write(SandboxState::keepHistory);
    restored.write(SandboxState::removeQuota);
    // Otherwise the keys that have expired since would count as changes after the pin.
    restored.advanceTo(Math.max(nowMillis, restored.applied().stamp()));
    restored.write(
        keyspace -> UserRepair.requirePasswords(keyspace, config.get(Directives.REQUIREPASS)));
    Applied now = restored.applied();
    Timeline.Point start = new Timeline.Point(now.revision(), now.stamp());
    RestorePins.tryPut(restored, PIN, start, now.stamp() + PIN_MILLIS, null);
  }

  /** Turns history on. Without it, nothing could show what a rehearsal has changed. */
  private static void keepHistory(Keyspace keyspace) {
    HistorySettings old = HistorySettings.read(keyspace.reads());
    if (old.isOff()) {
      new RuleChanges(keyspace)
          .change(
              new HistorySettings(
                  HistorySettings.DEFAULT.retentionMillis(),
                  old.maxBytes(),
                  old.maxVersionsPerKey(),
                  old.excludePatterns()));
    }
  }

  /**
   * Removes max-data-bytes. The pinned history cannot be dropped, so that limit would refuse writes
   * that the source accepts.
   */
  private static void removeQuota(Keyspace keyspace) {
    SharedLimit quota = SharedLimit.MAX_DATA_BYTES;
    keyspace
        .writer()
        .rows()
        .putRow(
            quota.row().rawKey(),
            quota.encode(0, keyspace.reads(), keyspace.command().clusterVersion()));
  }
}
