package heartwood.tools.history;

import static java.util.stream.Collectors.joining;

import heartwood.engine.history.rewind.WriteSelector;
import heartwood.engine.keyspace.Keyspace;
import heartwood.engine.keyspace.author.SenderText;
import heartwood.resp.ByteText;
import heartwood.storage.Sender;
import heartwood.tools.cli.KeyFile;
import heartwood.tools.client.Words;
import heartwood.tools.console.Escapes;
import heartwood.tools.console.Failure;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/**
 * The options that say which keys a rewind takes, which parts of them, and whose writes. Read-only
 * once {@link #readKeys} has run.
 */
final class Selection {
  static final List<Integer> ALL_DATABASES =
      IntStream.range(0, Keyspace.DEFAULT_DATABASES).boxed().toList();

  @Option(
      names = "--match",
      paramLabel = "PATTERN",
      description = "Only keys with this pattern: in database 0, unless --db or --all is given.")
  private @Nullable String pattern;

  @Option(names = "--db", paramLabel = "N", description = "The keys of this database.")
  private @Nullable Integer database;

  @Option(names = "--all", description = "The keys of all databases.")
  private boolean isAll;

  @Option(
      names = "--exclude",
      paramLabel = "PATTERN",
      description = "Leave out the keys with this pattern. May be repeated.")
  List<String> excluded = new ArrayList<>();

  @Option(
      names = "--keys",
      paramLabel = "FILE",
      description =
          "Only the keys in this file, one on each line: in database 0, unless --db or --all is given. - is standard input.")
  private @Nullable String keyFile;

  private @Nullable KeyFile keys;

  @Option(
      names = "--field",
      paramLabel = "PATTERN",
      description =
          "Only these fields of hashes, and members of sets and sorted sets. No key is created or deleted. May be repeated.")
  private List<String> fields = new ArrayList<>();

  @Option(
      names = "--path",
      paramLabel = "PATH",
      description = "Like --field, for a member of JSON documents, such as $.offer.price.")
  private List<String> paths = new ArrayList<>();

  @Option(
      names = "--by",
      paramLabel = "USER",
      description = "Only the writes of this user: to all keys, unless --match or --db is given.")
  @Nullable String user;

  @Option(
      names = "--client",
      paramLabel = "PATTERN",
      description = "Like --by, for connections whose name (CLIENT SETNAME) has this pattern.")
  @Nullable String client;

  @Option(
      names = "--address",
      paramLabel = "IP",
      description = "Like --by, for the clients at this address. May be repeated.")
  private List<String> addresses = new ArrayList<>();

  @Option(
      names = "--connection",
      paramLabel = "ID",
      description =
          "Like --by, for this connection or range of them, as 'heartwood writers' prints it. May be repeated.")
  private List<String> connections = new ArrayList<>();

  @Option(
      names = "--command",
      paramLabel = "NAME",
      description =
          "Like --by, for the writes of this command, also inside scripts and transactions. May be repeated.")
  private List<String> commands = new ArrayList<>();

  @Option(names = "--deleted", description = "Like --by, for the writes that removed a key.")
  boolean isOnlyDeleted;

  @Option(
      names = "--only-rewound",
      description = "Only the writes of earlier rewinds. Use it to take back an undo.")
  boolean isOnlyRewound;

  /** Only a rewind has this option, so its command sets it. */
  @Nullable String blockedIn;

  /** Likewise. */
  Correction correction = new Correction();

  @Mixin private Escapes escapes = new Escapes();

  /** Fails if the options select nothing, or contradict each other. */
  void requireValid() {
    Stream.concat(Stream.ofNullable(pattern), excluded.stream()).forEach(escapes::pattern);
    fields.forEach(escapes::pattern);
    correction.requireValid(escapes);
    if (isAll && database != null) {
      throw Failure.usage("give either --db or --all");
    } else if (database != null && !ALL_DATABASES.contains(database)) {
      throw Failure.usage("--db must be between 0 and " + (ALL_DATABASES.size() - 1));
    } else if (blockedIn != null && !blockedIn.matches("@\\d{1,18},@\\d{1,18}")) {
      throw Failure.usage("--blocked-in takes two revisions, such as @48213,@48290");
    } else if (isOnlyDeleted && (isOnlyRewound || hasParts())) {
      throw Failure.usage("--deleted does not go with --only-rewound, --field or --path");
    } else if (isOnlyRewound && hasLists()) {
      throw Failure.usage("--only-rewound does not go with --address, --connection or --command");
    } else if (isOnlyRewound && hasAuthor()) {
      throw Failure.usage("--only-rewound does not go with --by or --client");
    } else if (isOnlyRewound && !correction.isEmpty()) {
      throw Failure.usage("--only-rewound does not go with --change or --scale");
    } else if (!isAll && database == null && !namesKeys() && !isSelective()) {
      throw Failure.usage(
          "say what to rewind: --match PATTERN, --db N, --all, --by USER or --client PATTERN."
              + " --field, --path, --change, --deleted, --keys, --address, --connection and --command select too");
    }
    requireValid(
        "--address",
        addresses,
        each -> SenderText.parseAddress(each) != null,
        "an IP address without a port, or unix");
    requireValid(
        "--connection",
        connections,
        Selection::isConnection,
        "an id that 'heartwood writers' prints, such as 3f09a61c2-1742 or 3f09a61c2-1742..1790");
    requireValid("--field", fields, each -> true, "a pattern");
    requireValid("--path", paths, each -> each.startsWith("$"), "a path such as '$.offer.price'");
    requireValid("--command", commands, each -> each.matches("[!-~]+"), "the name of a command");
  }

  private static boolean isConnection(String text) {
    String[] ends = text.split("\\.\\.", 2);
    long first = SenderText.parseConnection(ends[0]);
    String run = ends[0].substring(0, ends[0].indexOf('-') + 1);
    long last = ends.length == 1 ? first : SenderText.parseConnection(run + ends[1]);
    return first != Sender.NO_CONNECTION && last != Sender.NO_CONNECTION && first <= last;
  }

  static void requireValid(
      String option, List<String> values, Predicate<String> isValid, String expected) {
    if (Set.copyOf(values).size() > WriteSelector.MAX_VALUES) {
      throw Failure.usage(option + " may be given at most " + WriteSelector.MAX_VALUES + " times");
    }
    for (String value : values) {
      if (!isValid.test(value)) {
        throw Failure.usage(option + " takes " + expected + ", not '" + value + "'");
      }
    }
  }

  /** Reads the file of --keys, if there is one. */
  void readKeys() throws IOException {
    keys = keyFile == null ? null : KeyFile.read(keyFile);
  }

  boolean hasKeyFile() {
    return keyFile != null;
  }

  boolean readsStandardInput() {
    return KeyFile.STANDARD_INPUT.equals(keyFile);
  }

  /** Whether the keys come from a pipe, which a printed command cannot read again. */
  boolean hasPipedKeys() {
    return keyFile != null && (readsStandardInput() || !Files.isRegularFile(Path.of(keyFile)));
  }

  /** The listed keys, in parts that each fit into a request. Without a list, one empty part. */
  List<List<byte[]>> batches() {
    return keys == null ? List.of(List.of()) : keys.batches();
  }

  List<byte[]> batchOf(byte[] key) {
    return keys == null ? List.of() : keys.batchOf(key);
  }

  private boolean namesKeys() {
    return pattern != null || keyFile != null;
  }

  List<Integer> databases() {
    if (database != null) {
      return List.of(database);
    }
    return isAll || !namesKeys() ? ALL_DATABASES : List.of(0);
  }

  byte[] pattern() {
    return escapes.pattern(pattern == null ? "*" : pattern);
  }

  boolean hasAuthor() {
    return hasWriter() || hasLists();
  }

  boolean hasParts() {
    return !fields.isEmpty() || !paths.isEmpty();
  }

  /** Whether it takes only some parts or changes of a write. The counts of writes ignore that. */
  boolean looksIntoWrites() {
    return hasParts() || correction.hasChanges();
  }

  /** Whether the user has said what was wrong. Otherwise, good writes are selected too. */
  boolean isSelective() {
    return hasAuthor() || looksIntoWrites();
  }

  /** Whether it says who wrote, and not only with which command. */
  boolean hasWriter() {
    return user != null || client != null || !addresses.isEmpty() || !connections.isEmpty();
  }

  /** Whether it selects writes by their address, connection, command or effect. */
  boolean hasLists() {
    return !addresses.isEmpty() || !connections.isEmpty() || !commands.isEmpty() || isOnlyDeleted;
  }

  boolean hasAddresses() {
    return !addresses.isEmpty();
  }

  OnConflict defaultOnConflict() {
    return isSelective() || !correction.isEmpty() ? OnConflict.MERGE : OnConflict.KEEP;
  }

  void addExcluded(List<byte[]> command) {
    excluded.forEach(each -> command.addAll(Words.of("EXCLUDE", escapes.pattern(each))));
  }

  /** Adds what narrows the pattern: the exclusions, and one of the {@link #batches}. */
  void addKeys(List<byte[]> command, List<byte[]> batch) {
    addExcluded(command);
    batch.forEach(key -> command.addAll(Words.of("KEY", key)));
  }

  void addParts(List<byte[]> command) {
    fields.forEach(each -> command.addAll(Words.of("FIELD", escapes.pattern(each))));
    paths.forEach(each -> command.addAll(Words.of("PATH", each)));
  }

  void addCorrection(List<byte[]> command) {
    correction.addTo(command, escapes);
  }

  void addAuthor(List<byte[]> command) {
    if (user != null) {
      command.addAll(Words.of("BY", user));
    }
    if (client != null) {
      command.addAll(Words.of("CLIENT", client));
    }
    addresses.forEach(each -> command.addAll(Words.of("ADDRESS", each)));
    connections.forEach(each -> command.addAll(Words.of("CONNECTION", each)));
    commands.forEach(each -> command.addAll(Words.of("COMMAND", each)));
    if (isOnlyDeleted) {
      command.add(Words.word("ONLYDELETED"));
    }
    if (isOnlyRewound) {
      command.add(Words.word("ONLYREWOUND"));
    }
  }

  String patternOptions() {
    return escapes.option() + option("--match", pattern);
  }

  /** All options that can make an undo select no write. Empty if there are none. */
  String narrowingOptions() {
    return option("--match", pattern)
        + option("--keys", keyFile)
        + authorOptions()
        + partOptions()
        + correction.changeOptions();
  }

  /** The options that select the same keys, for a shell. */
  String keyOptions() {
    return patternOptions()
        + (database == null ? "" : " --db " + database)
        + (database == null && (isAll || !namesKeys()) ? " --all" : "")
        + options("--exclude", excluded)
        + (hasPipedKeys() ? " --keys -" : option("--keys", keyFile));
  }

  /** The options that select one key, for a shell. */
  String optionsOf(int database, byte[] key) {
    String name = ByteText.asciiExcept("*?[]\\").of(key);
    return (name.length() > key.length ? " --escaped" : escapes.option())
        + option("--match", name)
        + (" --db " + database);
  }

  String partOptions() {
    return options("--field", fields) + options("--path", paths);
  }

  String authorOptions() {
    return option("--by", user)
        + option("--client", client)
        + options("--address", addresses)
        + options("--connection", connections)
        + options("--command", commands)
        + (isOnlyDeleted ? " --deleted" : "")
        + (isOnlyRewound ? " --only-rewound" : "");
  }

  static String options(String name, List<String> values) {
    return values.stream().map(each -> option(name, each)).collect(joining());
  }

  /** An option with its value quoted for a shell; empty without a value. */
  static String option(String name, @Nullable Object value) {
    if (value == null) {
      return "";
    }
    String text = value.toString();
    return " " + name + (text.startsWith("-") ? "='" : " '") + text.replace("'", "'\\''") + "'";
  }
}
