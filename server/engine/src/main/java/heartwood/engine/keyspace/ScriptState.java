package heartwood.engine.keyspace;

import heartwood.engine.keyspace.revision.RevisionParticipant;
import heartwood.storage.Cursor;
import heartwood.storage.ReadTxn;
import heartwood.storage.Row;
import heartwood.storage.WriteTxn;
import java.nio.ByteBuffer;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.atomic.LongAdder;
import org.jspecify.annotations.Nullable;

/**
 * What a keyspace knows about scripts beside their stored texts. It commits or is discarded with
 * each revision. Confined to the thread of its keyspace.
 */
public final class ScriptState implements RevisionParticipant {
  private static final byte[] FLUSH_COUNT_KEY = {KeyLayout.SCRIPT, KeyLayout.SCRIPT_FLUSH_COUNT};

  /** Logged commands depend on this limit, so a change needs a cluster version. */
  private static final int MAX_REVISION_TEXTS = 2000;

  /** What the open revision has done with scripts. */
  private static final class Revision {
    /** The texts that its commands know without the state, the least recently used first. */
    final Map<ByteBuffer, byte[]> texts = new LinkedHashMap<>(4, 0.75f, true);

    long addedCount;
    long evictedCount;
    long flushCount;
  }

  private final RunningCommand command;

  /** The number of stored scripts after the last commit. It is counted at the start. */
  private long count;

  /** How often SCRIPT FLUSH has committed since cluster version 8. Persistent. */
  private long flushCount;

  private Object edition = new Object();

  // Each of these is null until it is needed.
  private @Nullable Revision revision;
  private @Nullable ScriptPlaces places;
  private @Nullable RecentScripts recent;

  /** The uses of the open revision, which the node's cache gets at its end. */
  private @Nullable RecentScripts uses;

  ScriptState(RunningCommand command) {
    this.command = command;
  }

  /** Sets the node's cache, which outlives a keyspace. To be called before the load. */
  public void attachTo(RecentScripts ofNode) {
    recent = ofNode;
  }

  @Override
  public void onLoad(ReadTxn txn) {
    byte[] from = {KeyLayout.SCRIPT, KeyLayout.SCRIPT_BODY};
    count = 0;
    try (Cursor cursor = txn.scan(from, KeyLayout.after(from))) {
      while (cursor.next()) {
        count++;
      }
    }
    Row flushes = txn.get(FLUSH_COUNT_KEY);
    flushCount = flushes == null ? 0 : flushes.value().slice().getLong();
    recent().dropBefore(flushCount);
    revision = null;
    places = null;
    edition = new Object();
  }

  @Override
  public void onReaderSnapshot(RevisionParticipant ofWriter) {
    ScriptState other = (ScriptState) ofWriter;
    recent = other.recent();
    flushCount = other.flushCount;
    edition = other.edition;
  }

  /** The number of stored scripts, including those of the open revision. */
  public long count() {
    return count + (revision == null ? 0 : revision.addedCount);
  }

  private long flushCount() {
    return flushCount + (revision == null ? 0 : revision.flushCount);
  }

  /** Stays the same object for as long as no script or library is added, replaced or removed. */
  public Object edition() {
    return edition;
  }

  /** Called for each change of the stored scripts, even if their number stays the same. */
  public void add(long scripts) {
    revision().addedCount += scripts;
    edition = new Object();
  }

  public void onLibraryChange() {
    edition = new Object();
  }

  public void onEvicted() {
    add(-1);
    revision().evictedCount++;
  }

  /** Only for a logged command. */
  public ScriptPlaces places() {
    revision();
    if (places == null) {
      places = new ScriptPlaces(command.writes());
    }
    return places;
  }

  /** Invalidates every copy of a script outside the state, whose rows are deleted already. */
  public void onFlushed() {
    Revision open = revision();
    open.flushCount++;
    open.texts.clear();
    uses = null;
    places = null;
  }

  /**
   * The text of a script that the state lacks, or null. A logged command finds only the texts that
   * its own request has brought, so every node finds the same.
   */
  public byte @Nullable [] findUnstored(byte[] sha1) {
    return command.isWriting() ? revision().texts.get(ByteBuffer.wrap(sha1)) : recent().find(sha1);
  }

  /** Forgets such a text, because it is not a valid script. */
  public void dropUnstored(byte[] sha1) {
    if (revision != null) {
      revision.texts.remove(ByteBuffer.wrap(sha1));
    }
    recent().remove(sha1);
  }

  /** Makes a script known for the rest of the open revision, unless it was flushed. */
  public void offer(ScriptText script) {
    if (script.flushCount() == flushCount()) {
      Map<ByteBuffer, byte[]> texts = revision().texts;
      texts.put(ByteBuffer.wrap(script.sha1()), script.text());
      if (texts.size() > MAX_REVISION_TEXTS) {
        texts.remove(texts.keySet().iterator().next());
      }
    }
  }

  /**
   * Records the use of a script that was never loaded.
   *
   * @param isRenewed whether the open revision has given it the newest place
   */
  public void onUsed(byte[] sha1, byte[] text, boolean isRenewed) {
    ScriptText script = new ScriptText(sha1, flushCount(), text);
    if (!command.isWriting()) {
      recent().add(script);
      return;
    }
    revision();
    uses().add(script, isRenewed);
    if (!isRenewed) {
      offer(script);
    }
  }

  /** Records the use of a loaded script. It is never evicted, so no write needs to carry it. */
  public void onUsedLoaded(byte[] sha1) {
    recent().markRenewed(sha1);
  }

  /** Called just before the commit, so that a renewal counts against no limit of the command. */
  @Override
  public void beforeCommit(WriteTxn txn) {
    if (revision != null && places != null) {
      places.write(txn);
    }
    if (flushCount() != flushCount) {
      txn.put(FLUSH_COUNT_KEY, ByteBuffer.allocate(Long.BYTES).putLong(flushCount()).array());
    }
  }

  @Override
  public void afterCommit() {
    Revision ended = revision;
    if (ended == null) {
      return;
    }
    revision = null;
    count += ended.addedCount;
    if (ended.flushCount > 0) {
      flushCount += ended.flushCount;
      recent().dropBefore(flushCount);
    }
    recent().evictions().add(ended.evictedCount);
    uses().moveTo(recent(), true);
  }

  @Override
  public void onDiscard() {
    if (revision != null) {
      uses().moveTo(recent(), false);
      places = null;
    }
    revision = null;
    edition = new Object();
  }

  /** Also marks the open revision as one that has used scripts. */
  private Revision revision() {
    if (revision == null) {
      revision = new Revision();
    }
    return revision;
  }

  private RecentScripts uses() {
    if (uses == null) {
      uses = new RecentScripts(new LongAdder());
    }
    return uses;
  }

  private RecentScripts recent() {
    if (recent == null) {
      recent = new RecentScripts(new LongAdder());
    }
    return recent;
  }
}
