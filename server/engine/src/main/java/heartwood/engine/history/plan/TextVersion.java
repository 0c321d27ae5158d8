package heartwood.engine.history.plan;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static java.util.Objects.requireNonNull;

import heartwood.engine.history.JsonSlice;
import heartwood.engine.history.TreeType;
import heartwood.engine.keyspace.KeyLayout;
import heartwood.engine.keyspace.KeyType;
import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * A string that holds the text of a JSON object, as a selection with a path reads it. A write of
 * the string has set only the members that it changed.
 */
final class TextVersion extends TreeVersion {
  /** A deeper object is one part, so that no text can overflow the stack. */
  private static final int MAX_DEPTH = 32;

  private static final int STEPS_A_BYTE = 4;

  /**
   * @param start the position at which the member's name begins
   * @param members the members of an object, in the order of the text; null for any other value
   */
  private record Member(int start, JsonSlice value, @Nullable List<PartId> members) {
    int end() {
      return value.from() + value.length();
    }
  }

  private final byte[] text;
  private final NavigableMap<PartId, Member> members = new TreeMap<>();

  private TextVersion(WholeVersion string, byte[] text, TreeType json) {
    super(string.present, string.key, string.revision, string.event, json);
    this.text = text;
  }

  /** The same version as a tree if it is the text of an object; otherwise unchanged. */
  static Version maybeOf(Version version) {
    Content value = version instanceof WholeVersion ? version.get(PartId.ROOT) : null;
    if (value == null || value.isSummary()) {
      return version;
    }
    for (KeyType type : version.present.types().all()) {
      if (type instanceof TreeType json) {
        TextVersion tree =
            new TextVersion((WholeVersion) version, value.data().get(0).array(), json);
        return tree.split(PartId.ROOT, 0, new JsonSlice(tree.text)) ? tree : version;
      }
    }
    return version;
  }

  /** Adds a value with its members. Returns whether it is an object whose names all differ. */
  private boolean split(PartId part, int start, JsonSlice value) {
    present.budget().onSteps(value.hasBraces() ? (long) STEPS_A_BYTE * value.length() : 0);
    int[] starts = part.names.size() < MAX_DEPTH ? value.memberStarts() : null;
    Map<PartId, Integer> inner = new LinkedHashMap<>();
    boolean isObject = starts != null;
    for (int i = 0; starts != null && isObject && i < starts.length - 1; i++) {
      byte[] name = value.nameAt(starts[i]);
      isObject =
          name != null
              && value.valueAt(starts[i]).length() > 0
              && inner.put(partAt(part, name), starts[i]) == null;
    }
    members.put(part, new Member(start, value, isObject ? List.copyOf(inner.keySet()) : null));
    if (isObject) {
      inner.forEach((member, at) -> split(member, at, value.valueAt(at)));
    }
    return isObject;
  }

  @Override
  @Nullable Content contentOf(PartId part) {
    Member member = members.get(part);
    if (member == null) {
      return null;
    }
    return contentAt(
        part,
        member.members != null
            ? null
            : ByteBuffer.wrap(Arrays.copyOfRange(text, member.value.from(), member.end())));
  }

  @Override
  List<PartId> parts(PartId from, int maxCount) {
    return members.tailMap(from).keySet().stream().limit(maxCount).toList();
  }

  @Override
  @Nullable Set<PartId> writtenSince(Version older, int maxCount) {
    Set<PartId> parts = requireNonNull(super.writtenSince(older, Write.ALL_PARTS));
    parts.removeIf(part -> !hasWritten(part, older));
    return parts;
  }

  /** This string as one part. */
  Content whole() {
    return WholeVersion.contentOf(text, revision);
  }

  /**
   * This string with other contents in some parts. All other bytes stay, and a new member comes
   * last in its object.
   */
  Content wholeWith(NavigableMap<PartId, @Nullable Content> changes) {
    Member root = requireNonNull(members.get(PartId.ROOT));
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    out.write(text, 0, root.value.from());
    printObject(PartId.ROOT, changes, out);
    out.write(text, root.end(), text.length - root.end());
    return WholeVersion.contentOf(out.toByteArray(), Content.COMPUTED);
  }

  private void printObject(
      PartId object, NavigableMap<PartId, @Nullable Content> changes, ByteArrayOutputStream out) {
    Member real = members.get(object);
    List<PartId> old = real == null || real.members == null ? List.of() : real.members;
    int tail = real == null || real.members == null ? -1 : real.value.from() + 1;
    int first = out.size() + 1;
    out.write('{');
    for (PartId part : old) {
      Member member = requireNonNull(members.get(part));
      if (!changes.containsKey(part) || changes.get(part) != null) {
        // The bytes since the previous value have the comma, and the blanks around it.
        int from = out.size() > first ? tail : Math.max(tail, member.start);
        from = part.equals(old.get(0)) ? tail : from;
        out.write(text, from, member.value.from() - from);
        printValue(part, changes, out);
      }
      tail = member.end();
    }
    for (Map.Entry<PartId, @Nullable Content> change : changes.tailMap(object, false).entrySet()) {
      PartId part = change.getKey();
      if (!part.isWithin(object)) {
        break;
      } else if (part.names.size() == object.names.size() + 1
          && change.getValue() != null
          && !members.containsKey(part)) {
        out.writeBytes((out.size() > first ? "," : "").getBytes(US_ASCII));
        printName(part.names.get(object.names.size()), out);
        printValue(part, changes, out);
      }
    }
    if (real != null && tail >= 0) {
      out.write(text, tail, real.end() - tail);
    } else {
      out.write('}');
    }
  }

  private void printValue(
      PartId part, NavigableMap<PartId, @Nullable Content> changes, ByteArrayOutputStream out) {
    Content content = requireNonNull(changes.containsKey(part) ? changes.get(part) : get(part));
    if (isContainer(content)) {
      printObject(part, changes, out);
    } else {
      out.writeBytes(KeyLayout.bytes(content.data().get(0)));
    }
  }

  private static void printName(byte[] name, ByteArrayOutputStream out) {
    out.write('"');
    for (byte each : name) {
      if (each == '"' || each == '\\' || (each >= 0 && each < ' ')) {
        out.writeBytes("\\u%04x".formatted(each).getBytes(US_ASCII));
      } else {
        out.write(each);
      }
    }
    out.write('"');
    out.write(':');
  }
}
