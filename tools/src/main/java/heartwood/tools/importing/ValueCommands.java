package heartwood.tools.importing;

import static java.nio.charset.StandardCharsets.UTF_8;

import heartwood.rdb.EntryId;
import heartwood.rdb.KeyText;
import heartwood.rdb.ValueType;
import heartwood.rdb.ValueVisitor;
import heartwood.tools.client.Words;
import heartwood.tools.console.Failure;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Turns one value into the commands that create it, in the order of its elements. Confined to one
 * thread.
 *
 * <p>A value that is too large for one batch comes in parts. The sink builds it under another name,
 * and renames it when it is whole. So no client sees a part of it.
 */
public final class ValueCommands implements ValueVisitor {
  /** Takes the commands. The second word of each is the key, and the sink may change it. */
  public interface Sink {
    /** More commands will follow. */
    void onPart(List<List<byte[]>> commands);

    /** The last commands, or the only ones. */
    void onEnd(List<List<byte[]>> commands);
  }

  private static final int PART_BYTES = 256 << 10;
  static final byte[] SET = Words.word("SET");

  private final byte[] key;
  private final long expiry;
  private final Sink sink;

  /** The commands that the sink does not have yet. */
  private List<List<byte[]>> commands = new ArrayList<>();

  /** The command that takes the next element; null if a new one must begin. */
  private @Nullable List<byte[]> open;

  private long heldBytes;
  private boolean isLarge;
  private boolean hasStringPart;
  private ValueType type = ValueType.STRING;

  /** When the last field so far expires; Long.MAX_VALUE if one never does. */
  private long lastFieldExpiry;

  private final PendingEntries pending = new PendingEntries();
  private byte[] group = {};
  private Object[] consumer = {};

  public ValueCommands(byte[] key, long expiry, Sink sink) {
    this.key = key;
    this.expiry = expiry;
    this.sink = sink;
  }

  @Override
  public void begin(ValueType valueType) {
    type = valueType;
    if (type != ValueType.STRING) {
      command("DEL", key);
    }
  }

  @Override
  public void stringPart(byte[] part) {
    maybeWritePart();
    command(hasStringPart ? "APPEND" : SET, key, part);
    hasStringPart = true;
  }

  @Override
  public void element(byte[] element) {
    append(open(type == ValueType.LIST ? "RPUSH" : "SADD"), element);
  }

  @Override
  public void member(byte[] member, double score) {
    String infinity = score > 0 ? "inf" : "-inf";
    append(open("ZADD"), Words.word(Double.isInfinite(score) ? infinity : score), member);
  }

  @Override
  public void field(byte[] field, byte[] value, long fieldExpiry) {
    append(open("HSET"), field, value);
    lastFieldExpiry =
        Math.max(lastFieldExpiry, fieldExpiry == NO_EXPIRY ? Long.MAX_VALUE : fieldExpiry);
    if (fieldExpiry != NO_EXPIRY) {
      command("HPEXPIREAT", key, fieldExpiry, "FIELDS", 1, field);
    }
  }

  @Override
  public void document(byte[] text) {
    DocumentParts.divide(
        key,
        text,
        new DocumentParts.Edits() {
          private String openPath = "";

          @Override
          public void set(String path, byte[] value) {
            maybeWritePart();
            open = null;
            command("JSON.SET", key, path.getBytes(UTF_8), value);
          }

          @Override
          public void append(String path, byte[] value) {
            maybeWritePart();
            if (open == null || !path.equals(openPath)) {
              open = command("JSON.ARRAPPEND", key, path.getBytes(UTF_8));
              openPath = path;
            }
            ValueCommands.this.append(open, value);
          }
        });
  }

  @Override
  public void entry(EntryId id, List<byte[]> parts) {
    maybeWritePart();
    append(command("XADD", key, id), parts.toArray(byte[][]::new));
  }

  @Override
  public void streamState(EntryId lastId, long entriesAdded, EntryId highestDeletedId) {
    List<byte[]> state = command("XRESTORE", key, "STATE", lastId.millis(), lastId.sequence());
    state.addAll(Words.of(entriesAdded, highestDeletedId.millis(), highestDeletedId.sequence()));
  }

  @Override
  public void group(byte[] name, EntryId lastDelivered, long entriesRead) {
    maybeWritePart();
    pending.close();
    group = name;
    command(
        "XRESTORE",
        key,
        "GROUP",
        name,
        lastDelivered.millis(),
        lastDelivered.sequence(),
        entriesRead);
  }

  @Override
  public void pending(EntryId id, long deliveredMillis, long deliveryCount) {
    pending.add(new PendingEntries.Entry(id, deliveredMillis, deliveryCount));
  }

  @Override
  public void consumer(byte[] name, long seenMillis, long activeMillis) {
    maybeWritePart();
    consumer = new Object[] {"XRESTORE", key, "CONSUMER", group, name, seenMillis, activeMillis};
    open = command(consumer);
  }

  @Override
  public void owned(EntryId id) {
    maybeWritePart();
    if (open == null) {
      open = command(consumer);
    }
    appendPending(open, id);
  }

  @Override
  public void released(EntryId id) {
    maybeWritePart();
    appendPending(command("XRESTORE", key, "RELEASED", group), id);
  }

  private void appendPending(List<byte[]> command, EntryId id) {
    PendingEntries.Entry entry = pending.find(id);
    if (entry == null) {
      throw Failure.failed(
          "key " + KeyText.quote(key) + " is damaged: the entry " + id + " is not pending.");
    }
    List<byte[]> words =
        Words.of(id.millis(), id.sequence(), entry.deliveredMillis(), entry.deliveryCount());
    append(command, words.toArray(byte[][]::new));
  }

  @Override
  public void end() {
    pending.close();
    boolean isSmallString = type == ValueType.STRING && !isLarge && commands.size() == 1;
    if (expiry != NO_EXPIRY && isSmallString) {
      commands.get(0).addAll(Words.of("PXAT", expiry));
    } else if (expiry != NO_EXPIRY) {
      command("PEXPIREAT", key, expiry);
    }
    sink.onEnd(commands);
  }

  /** When a whole value ends: at its own expiry, or with its last field. May be NO_EXPIRY. */
  public long goneAt() {
    if (type != ValueType.HASH || lastFieldExpiry == Long.MAX_VALUE) {
      return expiry;
    }
    return expiry == NO_EXPIRY ? lastFieldExpiry : Math.min(expiry, lastFieldExpiry);
  }

  /** The command for the next element. */
  private List<byte[]> open(String name) {
    maybeWritePart();
    if (open == null) {
      open = command(name, key);
    }
    return open;
  }

  private List<byte[]> command(Object... words) {
    List<byte[]> command = Words.of(words);
    commands.add(command);
    for (byte[] word : command) {
      heldBytes += BatchWriter.WORD_BYTES + (long) word.length;
    }
    return command;
  }

  private void append(List<byte[]> command, byte[]... words) {
    for (byte[] word : words) {
      command.add(word);
      heldBytes += BatchWriter.WORD_BYTES + (long) word.length;
    }
  }

  /** Called before an element. A part has at least one, so the key to rename will exist. */
  private void maybeWritePart() {
    if (heldBytes >= PART_BYTES && (isLarge || hasStringPart || commands.size() > 1)) {
      isLarge = true;
      sink.onPart(commands);
      commands = new ArrayList<>();
      open = null;
      heldBytes = 0;
    }
  }
}
