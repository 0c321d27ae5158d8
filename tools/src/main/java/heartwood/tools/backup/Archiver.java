package heartwood.tools.backup;

import heartwood.raft.message.EntryKind;
import heartwood.raft.message.LogEntry;
import heartwood.server.disk.backup.BackupService;
import heartwood.server.disk.backup.Backups.Point;
import heartwood.server.disk.backup.EntryBlock;
import heartwood.tools.backup.ArchiveEnd.Continuity;
import heartwood.tools.backup.NodeSource.Refusal;
import heartwood.tools.client.ClientOptions;
import heartwood.tools.console.Output;
import heartwood.tools.console.Progress;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Iterator;
import java.util.List;
import java.util.Objects;
import java.util.OptionalLong;
import java.util.SortedMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Keeps an archive up to date. The log goes on during a long base backup. All its state is in the
 * archive, so another process can continue. Its times come from the cluster. Confined to one
 * thread, except {@link #saveBase} and {@link #checkFiles}.
 *
 * <p>Each round first proves that the cluster continues the archive: see {@link ArchiveEnd}. If it
 * does not, its history gets another folder.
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

  /** The history that is archived: the name of its folder, with a slash, and its files. */
  private record Folder(String name, Catalog catalog) {}

  /** A request that a node cannot serve if it lacks entries. It then returns null. */
  private interface Attempt<T> {
    @Nullable T on(NodeSource node) throws IOException;
  }

  private final Nodes nodes;
  private final Storage storage;
  private final Settings settings;
  private final Consumer<String> events;
  private final DamagedFiles damaged;
  private final ArchiveUpkeep upkeep;
  private @Nullable NodeSource node;

  // The lock of this object guards the other fields, and keeps the rounds of both threads apart.

  private @Nullable Folder folder;

  /** Null while the folder is empty, or must be listed again. */
  private @Nullable ArchiveEnd end;

  /**
   * The log is not proved to be continuous before this entry, so a base must begin here or later.
   */
  private long unprovedIndex;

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
    damaged = new DamagedFiles(storage, events);
    upkeep = new ArchiveUpkeep(storage, damaged, settings.retention(), events);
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

  /** Returns the folder that has the node's history. */
  private synchronized Folder saveLog(NodeSource source) throws IOException {
    Point present = source.point(false);
    Continuity continuity = compareWithFolder(source, present);
    if (continuity == null) {
      SortedMap<String, Catalog> catalogs = Catalog.of(storage);
      // Another archiver may have saved entries after the first point. They would look like a fork.
      present = source.point(false);
      continuity = chooseFolder(source, present, foldersOf(present.origin(), catalogs));
    }
    nowMillis = present.completeMillis();
    Folder chosen = Objects.requireNonNull(folder);
    if (end == null) {
      beginLog(source, present);
    } else {
      continueLog(source, present, end, continuity);
    }
    source.reportArchived(present.index());
    return chosen;
  }

  /**
   * Null if the archive must be listed: at the start, when the cluster has left the history of its
   * folder, and when a file was deleted.
   */
  private @Nullable Continuity compareWithFolder(NodeSource source, Point present)
      throws IOException {
    if (folder == null
        || end == null
        || !ArchiveFile.originOf(folder.name()).equals(present.origin())) {
      return null;
    }
    Catalog.Chain chain = folder.catalog().lastChain();
    if (chain != null && !storage.exists(chain.base().name())) {
      events.accept("warning: " + storage.describe(chain.base().name()) + " has disappeared");
      return null;
    }
    Continuity continuity = compare(end, source, present);
    return continuity == Continuity.FORKED ? null : continuity;
  }

  private Continuity chooseFolder(NodeSource source, Point present, List<Folder> known)
      throws IOException {
    for (Folder each : known) {
      ArchiveEnd its = ArchiveEnd.read(storage, each.catalog(), events);
      Continuity continuity = compare(its, source, present);
      // Without a proof, only the folder that was written last may go on.
      if (continuity == Continuity.PROVED
          || (continuity == Continuity.UNKNOWN && each.equals(known.get(0)))) {
        enter(each, its, its.index());
        return continuity;
      }
    }
    if (!known.isEmpty()) {
      events.accept(
          "the history has forked: the cluster does not continue "
              + storage.describe(known.get(0).name())
              + ". Its nodes may run on old copies of their directories."
              + " That folder stays as it is, and a new base backup follows in another");
    }
    enter(new Folder(unusedName(present.origin(), known), new Catalog()), null, present.index());
    return Continuity.UNKNOWN;
  }

  /** The folder that was written last comes first. */
  private static List<Folder> foldersOf(String origin, SortedMap<String, Catalog> catalogs) {
    return catalogs.entrySet().stream()
        .filter(each -> ArchiveFile.originOf(each.getKey()).equals(origin))
        .map(each -> new Folder(each.getKey(), each.getValue()))
        .sorted(Comparator.comparingLong(each -> -each.catalog().last().completeMillis()))
        .toList();
  }

  private static String unusedName(String origin, List<Folder> known) {
    List<String> used = known.stream().map(Folder::name).toList();
    for (int number = used.size(); ; number++) {
      String name = origin + (number == 0 ? "" : ArchiveFile.FORK + number) + "/";
      if (!used.contains(name)) {
        return name;
      }
    }
  }

  private void enter(Folder chosen, @Nullable ArchiveEnd its, long index) {
    folder = chosen;
    end = its;
    unprovedIndex = its == null || its.isProved() ? 0 : index;
    events.accept("archiving to " + storage.describe(chosen.name()) + " from entry " + (index + 1));
    chosen.catalog().holes().forEach(hole -> events.accept("warning: the log has a hole " + hole));
  }

  private Continuity compare(ArchiveEnd archived, NodeSource source, Point present)
      throws IOException {
    Continuity known =
        onAnyNode(
            source,
            present,
            each -> {
              Continuity continuity = archived.compare(each, present);
              return continuity == Continuity.UNKNOWN ? null : continuity;
            });
    return known == null ? Continuity.UNKNOWN : known;
  }

  private void continueLog(
      NodeSource source, Point present, ArchiveEnd archived, Continuity continuity)
      throws IOException {
    ArchiveFile last = Objects.requireNonNull(folder).catalog().lastSegment();
    long index = last == null ? archived.index() : last.index();
    if (last != null
        && present.index() == index
        && nowMillis - last.completeMillis() < IDLE_MILLIS) {
      return;
    }
    // Release 0.2.0 may have left a base that is ahead of the log. The proof is then of that base.
    boolean isProved = continuity == Continuity.PROVED && index == archived.index();
    Manifest manifest =
        new Manifest(index, 0, present, isProved ? archived.digest() : OptionalLong.empty());
    if (onAnyNode(source, present, each -> trySaveSegment(each, manifest, archived)) == null) {
      events.accept(
          "gap in the archive: no reachable node has all of entries "
              + (index + 1)
              + " to "
              + present.index()
              + ". A new base backup follows. See archive-hold-bytes");
      beginLog(source, present);
    } else if (continuity == Continuity.UNKNOWN) {
      events.accept(
          "cannot prove that the cluster continues the archive after entry "
              + index
              + ". A new base backup follows");
    }
  }

  /** Saves a first segment. It reaches back to an entry with commands, for the next proof. */
  private void beginLog(NodeSource source, Point present) throws IOException {
    long index = present.index();
    List<LogEntry> entries = new ArrayList<>();
    while (index > Math.max(0, present.index() - BackupService.PROOF_ENTRIES)
        && entries.stream().noneMatch(entry -> entry.kind() == EntryKind.COMMANDS)
        && source.tryReadLog(
            present.origin(),
            index - 1,
            index,
            block -> entries.addAll(EntryBlock.decode(block)))) {
      index--;
    }
    saveSegment(source, new Manifest(index, 0, present), ArchiveEnd.at(present));
  }

  /** A node that has received a snapshot lacks entries that the others still keep. */
  private <T> @Nullable T onAnyNode(NodeSource first, Point present, Attempt<T> attempt)
      throws IOException {
    T result = attempt.on(first);
    for (Iterator<ClientOptions> members = nodes.all().iterator();
        result == null && members.hasNext(); ) {
      try (NodeSource other = nodes.tryConnect(members.next(), present.origin())) {
        result = other == null ? null : attempt.on(other);
      }
    }
    return result;
  }

  /** Null if the node no longer has the entries. */
  private @Nullable ArchiveFile trySaveSegment(
      NodeSource source, Manifest manifest, ArchiveEnd archived) throws IOException {
    try {
      return saveSegment(source, manifest, archived.movedTo(manifest.end()));
    } catch (Refusal e) {
      if (!e.isCompacted()) {
        throw e;
      }
      return null;
    }
  }

  private ArchiveFile saveSegment(NodeSource source, Manifest manifest, ArchiveEnd next)
      throws IOException {
    ArchiveFile segment =
        save(source, Objects.requireNonNull(folder), manifest, new Throttle(0), next::add);
    end = next;
    if (manifest.afterDigest().isEmpty()) {
      unprovedIndex = segment.index();
    }
    return segment;
  }

  /**
   * Whether the newest base is old or damaged, or the log may not continue it. Call it after a
   * round.
   */
  synchronized boolean isBaseDue() {
    Catalog.Chain chain = Objects.requireNonNull(folder).catalog().lastChain();
    return chain == null
        || damaged.spoils(chain.base())
        || chain.base().index() < unprovedIndex
        || (end != null && chain.end().index() < end.index())
        || nowMillis - chain.base().completeMillis() >= settings.baseInterval().toMillis();
  }

  /**
   * Looks whether the files of the folder still exist, with their sizes. The next round begins from
   * those that exist. Call it after a round, on any thread, but not beside {@link #saveBase}.
   */
  void checkFiles() throws IOException {
    Folder checked;
    long checkedMillis;
    synchronized (this) {
      checked = Objects.requireNonNull(folder);
      checkedMillis = nowMillis;
    }
    if (!upkeep.isComplete(checked.name(), checked.catalog(), checkedMillis)) {
      synchronized (this) {
        end = null;
      }
    }
  }

  /**
   * Makes a base backup, and deletes the files that are too old. One call at a time, any thread.
   *
   * @return false if the backup is saved, but an old file is left
   */
  boolean saveBase() throws IOException {
    Folder target;
    ArchiveFile base;
    try (NodeSource source = nodes.connect(false)) {
      Manifest manifest = source.prepareBackup(false);
      // This round proves that the copy belongs to the folder. It also keeps the log ahead of the
      // bases, so that a proof of the log covers them.
      target = saveLog(source);
      if (!manifest.end().origin().equals(ArchiveFile.originOf(target.name()))) {
        throw new IOException("node " + source.options().address() + " belongs to another cluster");
      }
      base = save(source, target, manifest, new Throttle(settings.bytesPerSecond()), block -> {});
      events.accept(
          "saved " + storage.describe(base.name()) + ": " + Progress.bytesText(base.bytes()));
      source.reportBackup();
    }
    return upkeep.prune(target.name(), target.catalog(), base.completeMillis());
  }

  private ArchiveFile save(
      NodeSource source,
      Folder target,
      Manifest manifest,
      Throttle throttle,
      Consumer<byte[]> onEntries)
      throws IOException {
    try (Output output = storage.create(ArchiveFile.of(target.name(), manifest, 0).name(), false)) {
      long bytes = source.save(manifest, output, throttle, onEntries);
      ArchiveFile file = ArchiveFile.of(target.name(), manifest, bytes);
      damaged.onSaved(file);
      target.catalog().add(file);
      return file;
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
