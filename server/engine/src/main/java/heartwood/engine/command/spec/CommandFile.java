package heartwood.engine.command.spec;

import heartwood.engine.version.ClusterVersion;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * A command file describes the commands of a group. It has a block for each command, and an empty
 * line between blocks:
 *
 * <pre>
 *   hset id=512 arity=-4 since=2.0.0 flags=write,denyoom,fast traits=quick
 *     keys RW update at 1
 *     syntax key data={field value}...
 *     complexity O(N) in the number of fields named
 *     summary Sets fields of a hash.
 * </pre>
 *
 * {@code since=} is the version of Redis that added the command. For a command of our own, it is
 * our release, which begins with 0. ACL categories follow from the flags and the group; {@code
 * acl=} replaces the group's part. {@code cursor=2} says that argument 2 is a cursor, {@code
 * past=no} that a command cannot read the past, {@code cluster=1} that the cluster must have
 * version 1: see {@link ClusterVersion}. {@code traits=} lists {@link CommandTrait}s. {@code
 * data_option=get} says that a write returns data if it has the option GET. {@code secrets=auth:2}
 * hides the two arguments after AUTH in logs; without a number it hides all that follow. {@link
 * KeySpecReader} and {@link SyntaxReader} explain the other lines.
 */
public final class CommandFile {
  private static final Map<String, AclCategory> CATEGORY_OF_GROUP =
      Map.ofEntries(
          Map.entry("generic", AclCategory.KEYSPACE),
          Map.entry("string", AclCategory.STRING),
          Map.entry("hash", AclCategory.HASH),
          Map.entry("list", AclCategory.LIST),
          Map.entry("set", AclCategory.SET),
          Map.entry("sorted-set", AclCategory.SORTEDSET),
          Map.entry("stream", AclCategory.STREAM),
          Map.entry("json", AclCategory.JSON),
          Map.entry("search", AclCategory.SEARCH),
          Map.entry("bitmap", AclCategory.BITMAP),
          Map.entry("hyperloglog", AclCategory.HYPERLOGLOG),
          Map.entry("geo", AclCategory.GEO),
          Map.entry("pubsub", AclCategory.PUBSUB),
          Map.entry("connection", AclCategory.CONNECTION),
          Map.entry("transactions", AclCategory.TRANSACTION),
          Map.entry("scripting", AclCategory.SCRIPTING),
          Map.entry("history", AclCategory.HISTORY));

  private final String group;
  private final List<CommandDescription> commands = new ArrayList<>();

  private CommandFile(String group) {
    this.group = group;
  }

  /** Reads the file of a group, a resource in the package of this class. */
  public static List<CommandDescription> read(String group) {
    return read(CommandFile.class, group);
  }

  /** Reads the file of a group, a resource in the package of the given class. */
  public static List<CommandDescription> read(Class<?> owner, String group) {
    String resource = group + ".commands";
    try (InputStream in = owner.getResourceAsStream(resource)) {
      if (in == null) {
        throw new IllegalStateException("resource is missing: " + resource);
      }
      BufferedReader reader = new BufferedReader(new InputStreamReader(in, StandardCharsets.UTF_8));
      return parse(group, reader.lines().toList());
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  public static List<CommandDescription> parse(String group, List<String> lines) {
    CommandFile file = new CommandFile(group);
    int start = 0;
    for (int i = 0; i <= lines.size(); i++) {
      if (i == lines.size() || lines.get(i).isBlank()) {
        if (i > start) {
          file.block(lines.subList(start, i));
        }
        start = i + 1;
      }
    }
    return file.commands;
  }

  private void block(List<String> lines) {
    String[] words = lines.get(0).split(" ", -1);
    String name = words[0];
    Map<String, String> head = new LinkedHashMap<>();
    for (int i = 1; i < words.length; i++) {
      int equals = words[i].indexOf('=');
      head.put(words[i].substring(0, equals), words[i].substring(equals + 1));
    }
    List<KeySpec> keySpecs = new ArrayList<>();
    Map<String, String> body = new LinkedHashMap<>();
    for (String line : lines.subList(1, lines.size())) {
      String[] field = line.trim().split(" ", 2);
      if (field[0].equals("keys")) {
        keySpecs.add(KeySpec.parse(field[1]));
      } else if (body.put(field[0], field[1]) != null) {
        throw new IllegalArgumentException(name + ": two lines of " + field[0]);
      }
    }
    Set<CommandFlag> flags = words(CommandFlag.class, head.get("flags"));
    String deprecated = body.get("deprecated");
    String tips = body.get("tips");
    String syntax = body.get("syntax");
    commands.add(
        new CommandDescription(
            Integer.parseInt(required(name, head, "id")),
            Integer.parseInt(head.getOrDefault("cluster", "0")),
            name,
            group,
            Integer.parseInt(required(name, head, "arity")),
            required(name, head, "since"),
            flags,
            words(CommandTrait.class, head.get("traits")),
            head.get("data_option"),
            secrets(head.get("secrets")),
            categories(flags, head.get("acl")),
            List.copyOf(keySpecs),
            Integer.parseInt(head.getOrDefault("cursor", "0")),
            !head.getOrDefault("past", "yes").equals("no"),
            tips == null ? List.of() : List.of(tips.split(" ", -1)),
            syntax == null ? List.of() : new SyntaxReader(syntax).read(),
            required(name, body, "summary"),
            required(name, body, "complexity"),
            deprecated == null ? null : deprecated.substring(0, deprecated.indexOf(' ')),
            deprecated == null ? null : deprecated.substring(deprecated.indexOf(' ') + 1)));
  }

  private static String required(String name, Map<String, String> fields, String field) {
    String value = fields.get(field);
    if (value == null) {
      throw new IllegalArgumentException(name + ": no " + field);
    }
    return value;
  }

  private static <E extends Enum<E>> Set<E> words(Class<E> type, @Nullable String list) {
    EnumSet<E> found = EnumSet.noneOf(type);
    for (String word : list == null ? new String[0] : list.split(",", -1)) {
      found.add(Enum.valueOf(type, word.toUpperCase(Locale.ROOT)));
    }
    return found;
  }

  private static Map<String, Integer> secrets(@Nullable String list) {
    Map<String, Integer> counts = new LinkedHashMap<>();
    for (String secret : list == null ? new String[0] : list.split(",", -1)) {
      String[] parts = secret.split(":", -1);
      counts.put(parts[0], parts.length == 1 ? Integer.MAX_VALUE : Integer.parseInt(parts[1]));
    }
    return counts;
  }

  private Set<AclCategory> categories(Set<CommandFlag> flags, @Nullable String explicit) {
    EnumSet<AclCategory> categories = AclCategory.impliedBy(flags);
    if (explicit == null) {
      AclCategory ofGroup = CATEGORY_OF_GROUP.get(group);
      if (ofGroup != null) {
        categories.add(ofGroup);
      }
    } else if (!explicit.equals("-")) {
      categories.addAll(words(AclCategory.class, explicit));
    }
    if (categories.contains(AclCategory.SCRIPTING)) {
      categories.remove(AclCategory.READ); // As in Redis, also for EVAL_RO.
    }
    return categories;
  }
}
