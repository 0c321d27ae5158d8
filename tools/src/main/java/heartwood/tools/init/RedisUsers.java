package heartwood.tools.init;

import static java.nio.charset.StandardCharsets.UTF_8;

import heartwood.engine.command.CommandSpec;
import heartwood.engine.command.CommandTable;
import heartwood.engine.command.Login;
import heartwood.engine.command.acl.RuleException;
import heartwood.engine.command.acl.Rules;
import heartwood.engine.command.acl.UserLines;
import heartwood.engine.command.spec.AclCategory;
import heartwood.engine.unicode.Lookalikes;
import heartwood.engine.users.PasswordHash;
import heartwood.server.config.RedisConfig;
import heartwood.server.config.TextFile;
import heartwood.server.disk.recovery.ReplayCommands;
import heartwood.tools.console.Failure;
import java.io.IOException;
import java.nio.charset.CharacterCodingException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;

/**
 * Turns the users of a Redis into lines of an ACL file. No user gains a right: not history, not
 * Heartwood's administrative commands, and no command that Redis had renamed. Confined to the main
 * thread.
 */
final class RedisUsers {
  private static final List<String> OPEN_DEFAULT = List.of("on", "nopass", "~*", "&*", "+@all");

  private final CommandTable table = ReplayCommands.table();
  private final RedisConfig redis;

  /** The rules of each user, in the words of Redis' files. */
  private final Map<String, List<String>> given = new LinkedHashMap<>();

  private final Map<String, String> lines = new LinkedHashMap<>();
  private final List<String> notes = new ArrayList<>();

  /**
   * @param file the redis.conf
   */
  RedisUsers(RedisConfig redis, Path file) throws IOException {
    this.redis = redis;
    redis.all("user").forEach(words -> add(words, file.toString()));
    if (!redis.last("aclfile", "").isEmpty()) {
      read(findAclFile(file));
    }
    given.putIfAbsent(Login.DEFAULT_NAME, OPEN_DEFAULT);
    given.forEach(this::convert);
    if (!renamedCommands().isEmpty()) {
      notes.add(
          "Commands cannot be renamed here, so these users may not run: "
              + String.join(", ", renamedCommands())
              + ".");
    }
  }

  /** The line of each user that is taken over, by its name. */
  Map<String, String> lines() {
    return lines;
  }

  /** What the operator should know about the users, in sentences. */
  List<String> notes() {
    return notes;
  }

  // ---- Reading

  /** Redis takes a relative name from its {@code dir}. Files from another machine lie together. */
  private Path findAclFile(Path file) {
    Path name = Path.of(redis.last("aclfile", ""));
    Path usual = file.resolveSibling(redis.last("dir", "")).resolve(name);
    Path copied = Objects.requireNonNullElse(name.getFileName(), name);
    return Stream.of(usual, file.resolveSibling(name), file.resolveSibling(copied))
        .filter(Files::exists)
        .findFirst()
        .orElseThrow(
            () -> Failure.failed("aclfile " + usual + " is not there: copy it beside " + file));
  }

  private void read(Path file) throws IOException {
    List<String> texts;
    try {
      texts = TextFile.lines(file);
    } catch (CharacterCodingException e) {
      throw Failure.failed(file + ": " + e.getMessage());
    }
    for (int i = 0; i < texts.size(); i++) {
      List<String> words = List.of(texts.get(i).trim().split("\\s+", -1));
      String place = file + ", line " + (i + 1);
      if (words.get(0).equals("user")) {
        add(words.subList(1, words.size()), place);
      } else if (!words.get(0).isEmpty() && !words.get(0).startsWith("#")) {
        throw Failure.failed(
            Lookalikes.explain(place + ": expected: user NAME RULE…", texts.get(i)));
      }
    }
    notes.add("The aclfile was read from " + file + ".");
  }

  private void add(List<String> words, String place) {
    if (words.isEmpty()) {
      throw Failure.failed(place + ": a user has no name");
    }
    if (Lookalikes.hint(words.get(0)) != null) {
      throw Failure.failed(Lookalikes.explain(place + ": a user's name is invalid", words.get(0)));
    }
    if (given.put(words.get(0), words.subList(1, words.size())) != null) {
      throw Failure.failed(place + ": the user " + words.get(0) + " is defined twice");
    }
  }

  // ---- Converting

  private void convert(String name, List<String> words) {
    String hint = Lookalikes.hint(String.join(" ", words));
    List<String> rules;
    try {
      List<String> line = Stream.concat(Stream.of(name), withDefaultChannels(words)).toList();
      rules = new ArrayList<>(UserLines.parse(List.of(line), table).values().iterator().next());
    } catch (RuleException e) {
      if (hint != null) {
        // Redis refuses to start with this line, so an editor or a copy has changed the file.
        throw Failure.failed("the user " + name + " has an invalid rule; " + hint);
      }
      notes.add("The user " + name + " is left out. " + e.reason() + ".");
      return;
    }
    if (hint != null) {
      notes.add("Check the rules of the user " + name + ": " + hint + ".");
    }
    if (name.equals(Login.DEFAULT_NAME)) {
      applyRequirepass(rules);
    }
    // Redis may have relied on bind or protected-mode. The nodes listen on the network.
    if (rules.remove("nopass") && rules.set(0, "off").equals("on")) {
      notes.add(
          "The user %1$s had no password, so it is off. To open it: ACL SETUSER %1$s on >PASSWORD"
              .formatted(name));
    }
    String newName = name;
    while (List.of(InitCommand.ADMIN, ArchiverFolder.USER).contains(newName)
        || (!newName.equals(name) && given.containsKey(newName))) {
      newName = "redis-" + newName;
    }
    if (!newName.equals(name)) {
      notes.add(
          "Redis' user " + name + " is now " + newName + ", with the same passwords and rights.");
    }
    String text = new String(Rules.bytes(String.join(" ", restricted(rules))), UTF_8);
    lines.put(newName, "user " + newName + " " + text);
  }

  /** With {@code acl-pubsub-default allchannels}, users and selectors begin with all channels. */
  private Stream<String> withDefaultChannels(List<String> words) {
    if (!redis.last("acl-pubsub-default", "").equalsIgnoreCase("allchannels")) {
      return words.stream();
    }
    return Stream.concat(Stream.of("reset"), words.stream())
        .flatMap(
            word ->
                word.startsWith("(")
                    ? Stream.of("(allchannels", word.substring(1))
                    : word.equalsIgnoreCase("reset")
                        ? Stream.of(word, "allchannels")
                        : Stream.of(word));
  }

  private void applyRequirepass(List<String> rules) {
    String password = redis.last("requirepass", "");
    if (password.isEmpty()) {
      return;
    }
    String hash = "#" + HexFormat.of().formatHex(PasswordHash.of(password));
    rules.replaceAll(rule -> rule.equals("nopass") ? hash : rule);
    if (!rules.contains(hash)) {
      notes.add("requirepass is left out: as in Redis, the rules of the user default replace it.");
    }
  }

  /** Each selector grants rights by itself, so each needs the restrictions. */
  private List<String> restricted(List<String> rules) {
    List<String> result = new ArrayList<>();
    rules.stream().filter(rule -> !rule.startsWith("(")).forEach(result::add);
    result.addAll(restrictions(result));
    for (String rule : rules) {
      if (rule.startsWith("(")) {
        String inner = rule.substring(1, rule.length() - 1);
        List<String> more = restrictions(List.of(inner.split(" ", -1)));
        result.add("(" + inner + " " + String.join(" ", more) + ")");
      }
    }
    return result;
  }

  /** Administrative commands can read history too, as a backup does. */
  private List<String> restrictions(List<String> rules) {
    List<String> names = new ArrayList<>(List.of("@history"));
    if (rules.contains("+@all") || rules.contains("+@admin")) {
      for (CommandSpec command : table.all()) {
        if (command.isOnlyForAdmins() && !command.isIn(AclCategory.HISTORY)) {
          names.add(Objects.requireNonNullElse(command.facts().container(), command.name()));
        }
      }
    }
    names.addAll(renamedCommands());
    return names.stream().distinct().map(name -> "-" + name).toList();
  }

  /** The old names of those that Heartwood has. The new names are secrets. */
  private List<String> renamedCommands() {
    return redis.all("rename-command").stream()
        .flatMap(words -> words.stream().limit(1))
        .map(name -> name.toLowerCase(Locale.ROOT))
        .filter(name -> table.named(name) != null)
        .distinct()
        .toList();
  }
}
