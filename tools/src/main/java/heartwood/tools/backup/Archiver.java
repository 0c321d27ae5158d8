package heartwood.tools.backup;

import heartwood.server.command.node.Backups.Point;
import heartwood.tools.backup.NodeSource.Refusal;
import heartwood.tools.client.ClientOptions;
import heartwood.tools.console.Output;
import heartwood.tools.console.Progress;
import java.io.IOException;
import java.time.Duration;
import java.util.Iterator;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Keeps an archive up to date. The log and the base backups are independent, so the log goes on
 * during a long backup. All its state is in the archive, so another process can continue. Its times
 * come from the cluster. Confined to one thread, except {@link #saveBase}.
 */
final class Archiver implements AutoCloseable {
  /** How often an idle cluster gets a segment without entries, to show that nothing is missing. */
  private static final long IDLE_MILLIS = TimeUnit.MINUTES.toMillis(1);

  /**
   * @param baseInterval how often to make a base backup
   * @param retention how far back every moment must stay restorable
   * @param bytesPerSecond the limit for base backups; 0 for none
   */
  record Settings(Duration baseInterval, Duration retention, long bytesPerSecond) {}

  /** The cluster that is archived, and its files. */
  private record Origin(String name, Catalog catalog) {}

  private final Nodes nodes;
  private final Storage storage;
  private final Settings settings;
  private final Consumer<String> events;
  private @Nullable NodeSource node;
  private volatile @Nullable Origin origin;

  /** The next segment begins after this entry. */
  private long index;

  /** The cluster's time at the last round. */
  private long nowMillis;

  /**
   * @param events receives a line for each event; called by both threads
   */
  Archiver(Nodes nodes, Storage storage, Settings settings, Consumer<String> events) {
    this.nodes = nodes;
    this.storage = storage;
    this.settings = settings;
    this.events = events;
  }

  /** Saves the entries since the last round. If the node has failed, tries another at once. */
  void saveLog() throws IOException {
    NodeSource former = node;
    if (former != null) {
      try {
        saveLog(former);
        return;
      } catch (Refusal e) {
        events.accept("reconnecting: " + e.getMessage());
        close();
      }
    }
    NodeSource fresh = nodes.connect(false);
    node = fresh;
    nodes.learnFrom(fresh);
    saveLog(fresh);
  }

  private void saveLog(NodeSource source) throws IOException {
    Point end = source.point(false);
    Catalog catalog = catalogOf(end);
    nowMillis = end.completeMillis();
    ArchiveFile last = catalog.lastSegment();
    if (end.index() < index) {
      throw new IOException(
          "the archive has entry "
              + index
              + ", but the cluster ends at "
              + end.index()
              + ". Its nodes may run on old copies of their directories: archive it to another place");
    }
    if (end.index() > index || last == null || nowMillis - last.completeMillis() >= IDLE_MILLIS) {
      ArchiveFile segment = trySaveFromAnyNode(source, new Manifest(index, 0, end));
      if (segment == null) {
        events.accept(
            "gap in the archive: no reachable node has all of entries "
                + (index + 1)
                + " to "
                + end.index()
                + ". A new base backup follows. See archive-hold-bytes");
        segment = save(source, new Manifest(end.index(), 0, end), new Throttle(0));
      }
      catalog.add(segment);
      index = end.index();
    }
    source.reportArchived(index);
  }

  /** A node that has received a snapshot lacks entries that the others still keep. */
  private @Nullable ArchiveFile trySaveFromAnyNode(NodeSource first, Manifest manifest)
      throws IOException {
    ArchiveFile segment = trySaveSegment(first, manifest);
    for (Iterator<ClientOptions> members = nodes.all().iterator();
        segment == null && members.hasNext(); ) {
      try (NodeSource other = nodes.tryConnect(members.next(), manifest.end().origin())) {
        segment = other == null ? null : trySaveSegment(other, manifest);
      }
    }
    return segment;
  }

  /** Null if the node no longer has the entries. */
  private @Nullable ArchiveFile trySaveSegment(NodeSource source, Manifest manifest)
      throws IOException {
    try {
      return save(source, manifest, new Throttle(0));
    } catch (Refusal e) {
      if (!e.code().equals("COMPACTED")) {
        throw e;
      }
      return null;
    }
  }

  /** Lists the archive at the start, and when another cluster has replaced the old one. */
  private Catalog catalogOf(Point present) throws IOException {
    Origin known = origin;
    if (known != null && known.name().equals(present.origin())) {
      return known.catalog();
    }
    String folder = present.origin() + "/";
    Catalog catalog = Catalog.of(storage).getOrDefault(folder, new Catalog());
    ArchiveFile last = catalog.lastSegment();
    index = last == null ? present.index() : last.index();
    origin = new Origin(present.origin(), catalog);
    events.accept("archiving to " + storage.describe(folder) + " from entry " + (index + 1));
    return catalog;
  }

  /** Whether the newest base is old, or the log does not continue it. Call it after a round. */
  boolean isBaseDue() {
    Catalog.Chain chain = Objects.requireNonNull(origin).catalog().lastChain();
    return chain == null
        || chain.end().index() < index
        || nowMillis - chain.base().completeMillis() >= settings.baseInterval().toMillis();
  }

  /**
   * Makes a base backup, and deletes the files that are too old. One call at a time, any thread.
   */
  void saveBase() throws IOException {
    Origin known = Objects.requireNonNull(origin);
    ArchiveFile base;
    try (NodeSource source = nodes.connect(false)) {
      Manifest manifest = source.prepareBackup(false);
      if (!manifest.end().origin().equals(known.name())) {
        throw new IOException("node " + source.options().address() + " belongs to another cluster");
      }
      base = save(source, manifest, new Throttle(settings.bytesPerSecond()));
      known.catalog().add(base);
      events.accept(
          "saved " + storage.describe(base.name()) + ": " + Progress.bytesText(base.bytes()));
      source.reportBackup();
    }
    prune(known.catalog(), base.completeMillis() - settings.retention().toMillis());
  }

  private void prune(Catalog catalog, long beforeMillis) throws IOException {
    List<ArchiveFile> unneeded = catalog.neededOnlyBefore(beforeMillis);
    for (ArchiveFile file : unneeded) {
      storage.delete(file.name());
      catalog.remove(file);
    }
    if (!unneeded.isEmpty()) {
      events.accept("deleted " + unneeded.size() + " old files");
    }
  }

  private ArchiveFile save(NodeSource source, Manifest manifest, Throttle throttle)
      throws IOException {
    try (Output output = storage.create(ArchiveFile.of(manifest, 0).name(), false)) {
      return ArchiveFile.of(manifest, source.save(manifest, output, throttle));
    }
  }

  /** Closes the connection. The next round opens another. */
  @Override
  public void close() {
    NodeSource open = node;
    node = null;
    if (open != null) {
      open.close();
    }
  }
}
