package heartwood.engine.command;

import static heartwood.engine.keyspace.author.WriteKind.AMENDS_UNITS;
import static heartwood.engine.keyspace.author.WriteKind.MOVES_ELEMENT;
import static heartwood.engine.keyspace.author.WriteKind.MOVES_KEY;
import static heartwood.engine.keyspace.author.WriteKind.MOVES_KEY_IF_FREE;
import static heartwood.engine.keyspace.author.WriteKind.READS_KEY;
import static heartwood.engine.keyspace.author.WriteKind.REBUILDS_KEY;
import static heartwood.engine.keyspace.author.WriteKind.REMOVES_UNITS;
import static heartwood.engine.keyspace.author.WriteKind.REPLACES_KEY;
import static heartwood.engine.keyspace.author.WriteKind.SETS_EXPIRY;
import static heartwood.engine.keyspace.author.WriteKind.SETS_UNITS;
import static java.util.Objects.requireNonNull;

import heartwood.engine.keyspace.author.PartNames;
import heartwood.engine.keyspace.author.WriteKind;
import heartwood.engine.keyspace.author.WriteMark;
import heartwood.engine.version.Feature;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Says which {@link WriteKind} a request has, so that an undo knows what the write depended on.
 * History stores the answers, so changing one needs a new cluster version. Stateless.
 *
 * <p>A <i>unit</i> is what an undo judges separately within a key: a field, a member, a stream
 * entry or a consumer group. The manual and {@link NamedParts} call it a part.
 *
 * <p>A <i>move</i> takes data out of its first key, the source, and puts it into another, the
 * target. History marks both sides, so that an undo can check them together. Taking back only one
 * side would lose or duplicate the data. {@code MOVES_ELEMENT} moves one item of a list or one
 * member of a set, and {@code MOVES_KEY} the whole value. {@code MOVES_KEY_IF_FREE} also depends on
 * the target being absent.
 *
 * <p>A command that is not listed counts as reading its whole key, which is always safe. The rules
 * look for options without parsing the command, so they can mistake a value for an option. That is
 * safe too.
 */
public final class WriteKinds {
  private static final Map<String, WriteKind> FIXED = new HashMap<>();
  private static final Map<String, Function<Arguments, WriteKind>> BY_REQUEST = new HashMap<>();

  /** The options with which a write depends on what it finds. */
  private static final List<String> CONDITIONS =
      List.of(
          "nx", "xx", "gt", "lt", "fnx", "fxx", "incr", "keepttl", "get", "ifeq", "ifne", "ifdeq",
          "ifdne");

  private static final List<String> OF_FIELD_EXPIRY =
      List.of("hexpire", "hexpireat", "hpexpire", "hpexpireat", "hpersist", "hgetex");

  private static final List<String> REPLACE = List.of("replace");
  private static final List<String> SORT_PATTERNS = List.of("by", "get");
  private static final List<String> XADD_OPTIONS = List.of("maxlen", "minid", "nomkstream");

  /** Options that precede the fields or members of a command are among this many arguments. */
  private static final int OPTIONS_END = 8;

  static {
    fixed("hset hmset sadd", SETS_UNITS);
    fixed("hdel srem zrem xgroup|destroy", REMOVES_UNITS);
    fixed("persist", SETS_EXPIRY);
    fixed("hincrby hincrbyfloat hsetnx zincrby", AMENDS_UNITS);

    fixed("xgroup|createconsumer xgroup|delconsumer", AMENDS_UNITS);
    fixed("del unlink setex psetex mset", REPLACES_KEY);
    fixed("lmove blmove rpoplpush brpoplpush smove", MOVES_ELEMENT);
    fixed("rename", MOVES_KEY);
    fixed("renamenx move", MOVES_KEY_IF_FREE);

    rule("set msetex", args -> replacesIf(!has(args, 3, args.count(), CONDITIONS)));
    rule("delex", args -> replacesIf(args.count() == 2));
    rule("copy restore restore-asking", args -> replacesIf(has(args, 3, args.count(), REPLACE)));
    rule("sdiffstore sinterstore sunionstore", args -> replacesIf(isUnique(args, 1)));
    rule("zdiffstore zinterstore zunionstore zrangestore", args -> replacesIf(isUnique(args, 1)));
    rule("geosearchstore georadius georadiusbymember", args -> replacesIf(isUnique(args, 1)));
    rule("bitop", args -> replacesIf(isUnique(args, 2)));
    rule(
        "sort",
        args -> replacesIf(isUnique(args, 1) && !has(args, 2, args.count(), SORT_PATTERNS)));
    rule(
        "expire expireat pexpire pexpireat",
        args -> args.count() == 3 ? SETS_EXPIRY : WriteKind.AMENDS_EXPIRY);
    rule("zadd", args -> has(args, 2, OPTIONS_END, CONDITIONS) ? AMENDS_UNITS : SETS_UNITS);
    // With several names, these do not report which of them they have left unchanged.
    rule("xdel", args -> args.count() == 3 ? REMOVES_UNITS : READS_KEY);
    rule("xack", args -> args.count() == 4 ? AMENDS_UNITS : READS_KEY);
    rule("hgetdel", args -> hasOneField(args) ? REMOVES_UNITS : READS_KEY);
    rule(String.join(" ", OF_FIELD_EXPIRY), args -> hasOneField(args) ? AMENDS_UNITS : READS_KEY);
    rule("geoadd", args -> args.count() == 5 ? SETS_UNITS : READS_KEY);

    rule("hsetex", args -> has(args, 2, OPTIONS_END, CONDITIONS) ? READS_KEY : SETS_UNITS);
    rule("xadd", args -> has(args, 2, OPTIONS_END, XADD_OPTIONS) ? READS_KEY : AMENDS_UNITS);
    rule("xgroup|create xgroup|setid", args -> args.is(4, "$") ? READS_KEY : AMENDS_UNITS);
    rule("json.set", args -> ofJsonSet(args, 2, has(args, 4, args.count(), CONDITIONS)));
    rule("json.mset", WriteKinds::ofJsonMset);
    rule(
        "json.del json.forget",
        args ->
            args.count() == 2 || isRoot(args, 2) ? REPLACES_KEY : atPath(args, 2, REMOVES_UNITS));
    rule(
        "json.arrappend json.arrinsert json.arrpop json.arrtrim json.strappend json.toggle"
            + " json.numincrby json.nummultby json.numpowby",
        args -> atPath(args, 2, WriteKind.AMENDS_PATH));
  }

  private WriteKinds() {}

  private static void fixed(String names, WriteKind kind) {
    List.of(names.split(" ")).forEach(name -> FIXED.put(name, kind));
  }

  private static void rule(String names, Function<Arguments, WriteKind> rule) {
    List.of(names.split(" ")).forEach(name -> BY_REQUEST.put(name, rule));
  }

  /** Makes a write command report its kind before it runs. */
  static KeyspaceCommand recording(String name, int id, KeyspaceCommand command) {
    WriteKind fixed = FIXED.getOrDefault(name, READS_KEY);
    Function<Arguments, WriteKind> rule = BY_REQUEST.get(name);
    WriteKind exact = exactKindOf(name);
    NamedParts parts = NamedParts.of(name);
    return (args, keyspace, reply) -> {
      WriteKind kind = rule == null ? fixed : rule.apply(args);
      boolean isExact =
          exact != null
              && (rule == null || kind != READS_KEY)
              && keyspace.has(Feature.RECORDED_UNDOS);
      keyspace.writer().recorder().beginWrite(id, isExact ? requireNonNull(exact) : kind);
      PartNames names = parts == null ? null : keyspace.writer().recorder().names();
      if (parts != null && names != null) {
        parts.report(args, names);
      }
      command.run(args, keyspace, reply);
    };
  }

  /**
   * What cluster version 6 records instead, unless the command's rule finds that it reads the key.
   */
  private static @Nullable WriteKind exactKindOf(String name) {
    return switch (name) {
      case "incr", "incrby", "decr", "decrby", "hincrby", "zincrby" -> WriteKind.INCREMENTS;
      case "json.numincrby" -> WriteKind.INCREMENTS_PATH;
      case "getex" -> SETS_EXPIRY;
      default -> null;
    };
  }

  public static boolean isMove(String name) {
    return FIXED.getOrDefault(name, READS_KEY).isMove();
  }

  /** Whether a command can leave a mark all by itself. In doubt it can. */
  public static boolean mayLeave(String name, WriteMark mark) {
    WriteKind exact = exactKindOf(name);
    WriteKind kind = exact != null ? exact : FIXED.getOrDefault(name, READS_KEY);
    if (isOfExpiry(name)) {
      return !mark.isIncrement() && (name.equals("getex") || !mark.readsKey());
    } else if (mark.setsExpiry()) {
      return false;
    } else if (BY_REQUEST.containsKey(name)) {
      return !name.equals("zadd") || !mark.writesAll();
    }
    // Most commands on units count as reading the key if they leave one of them unchanged.
    boolean mayRead = kind.isMove() || kind == REMOVES_UNITS || name.equals("sadd");
    return kind.leaves(mark)
        || (kind == REPLACES_KEY && mark.writesAll())
        || (mayRead && mark.reach() == WriteMark.Reach.READS_KEY);
  }

  /** Whether a command changes only the expiry of its key. */
  public static boolean isOfExpiry(String name) {
    return List.of("expire", "expireat", "pexpire", "pexpireat", "persist", "getex").contains(name);
  }

  /** Whether a command changes only the expiry of a hash's fields. */
  public static boolean isOfFieldExpiry(String name) {
    return OF_FIELD_EXPIRY.contains(name);
  }

  public static boolean isIncrement(String name) {
    WriteKind exact = exactKindOf(name);
    return exact == WriteKind.INCREMENTS || exact == WriteKind.INCREMENTS_PATH;
  }

  private static WriteKind replacesIf(boolean ignoresOldValue) {
    return ignoresOldValue ? REPLACES_KEY : REBUILDS_KEY;
  }

  private static boolean has(Arguments args, int from, int end, List<String> words) {
    for (int i = from; i < Math.min(end, args.count()); i++) {
      for (int word = 0; word < words.size(); word++) {
        if (args.is(i, words.get(word))) {
          return true;
        }
      }
    }
    return false;
  }

  private static boolean hasOneField(Arguments args) {
    return args.is(args.count() - 3, "fields") && args.is(args.count() - 2, "1");
  }

  /** Whether no later argument repeats a key, so that the destination is no source. */
  private static boolean isUnique(Arguments args, int key) {
    return IntStream.range(key + 1, args.count())
        .noneMatch(i -> args.slice(i).equals(args.slice(key)));
  }

  private static WriteKind ofJsonSet(Arguments args, int path, boolean isConditional) {
    if (isRoot(args, path)) {
      return REBUILDS_KEY; // The key keeps its expiry.
    }
    // History does not show which members of an object were set to the values that they had.
    boolean mayBeObject =
        args.length(path + 1) == 0
            || args.byteAt(path + 1, 0) == '{'
            || args.byteAt(path + 1, 0) <= ' ';
    return mayBeObject
        ? READS_KEY
        : atPath(args, path, isConditional ? WriteKind.AMENDS_PATH : WriteKind.SETS_PATH);
  }

  private static WriteKind ofJsonMset(Arguments args) {
    for (int path = 2; path < args.count(); path += 3) {
      if (!isRoot(args, path)) {
        return READS_KEY;
      }
    }
    return REBUILDS_KEY;
  }

  private static boolean isRoot(Arguments args, int path) {
    return args.is(path, "$") || args.is(path, ".");
  }

  /** A path with a wildcard, filter, union or descent depends on what else the document has. */
  private static WriteKind atPath(Arguments args, int path, WriteKind ofOneMember) {
    byte last = 0;
    for (int i = 0; path < args.count() && i < args.length(path); i++) {
      byte next = args.byteAt(path, i);
      if (next == '*' || next == '?' || next == ',' || (next == '.' && last == '.')) {
        return READS_KEY;
      }
      last = next;
    }
    return ofOneMember;
  }
}
