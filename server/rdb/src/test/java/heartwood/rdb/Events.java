package heartwood.rdb;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.ByteArrayInputStream;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Records events as text. */
final class Events implements FileVisitor, ValueVisitor {
  private final List<String> events = new ArrayList<>();

  static String ofPayload(byte[] payload) throws RdbException {
    Events events = new Events();
    DumpPayload.of(payload, 0, payload.length).read(MemoryLimit.NONE, events);
    return String.join("; ", events.events);
  }

  static String ofFile(byte[] file) throws RdbException {
    Events events = new Events();
    RdbFile.read(new ByteArrayInputStream(file), file.length, MemoryLimit.NONE, events);
    return String.join("; ", events.events);
  }

  private void add(Object... words) {
    List<String> texts = new ArrayList<>();
    for (Object word : words) {
      texts.add(word instanceof byte[] bytes ? text(bytes) : word.toString());
    }
    events.add(String.join(" ", texts));
  }

  private static String text(byte[] bytes) {
    return new String(bytes, ISO_8859_1);
  }

  @Override
  public void aux(byte[] name, byte[] value) {
    add("aux", name, value);
  }

  @Override
  public void function(byte[] code) {
    add("function", code);
  }

  @Override
  public ValueVisitor key(int database, byte[] key, long expiry) {
    add("key", database, key, expiry);
    return this;
  }

  @Override
  public void unsupported(String what, byte @Nullable [] key, long offset) {
    add("skipped", what, key == null ? "-" : key, offset);
  }

  @Override
  public void begin(ValueType type) {
    add(type);
  }

  @Override
  public void stringPart(byte[] part) {
    events.add(text(part));
  }

  @Override
  public void document(byte[] text) {
    events.add(text(text));
  }

  @Override
  public void element(byte[] element) {
    events.add(text(element));
  }

  @Override
  public void member(byte[] member, double score) {
    add(member, score);
  }

  @Override
  public void field(byte[] field, byte[] value, long expiry) {
    add(field, value, expiry);
  }

  @Override
  public void entry(EntryId id, List<byte[]> parts) {
    add(id, parts.stream().map(Events::text).collect(Collectors.joining(" ")));
  }

  @Override
  public void streamState(EntryId lastId, long entriesAdded, EntryId highestDeletedId) {
    add("state", lastId, entriesAdded, highestDeletedId);
  }

  @Override
  public void group(byte[] name, EntryId lastDelivered, long entriesRead) {
    add("group", name, lastDelivered, entriesRead);
  }

  @Override
  public void pending(EntryId id, long deliveredMillis, long deliveryCount) {
    add("pending", id, deliveredMillis, deliveryCount);
  }

  @Override
  public void consumer(byte[] name, long seenMillis, long activeMillis) {
    add("consumer", name, seenMillis, activeMillis);
  }

  @Override
  public void owned(EntryId id) {
    add("owned", id);
  }

  @Override
  public void released(EntryId id) {
    add("released", id);
  }
}
