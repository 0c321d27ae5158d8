package heartwood.tests.replay;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.util.stream.Collectors.joining;

import heartwood.engine.command.Arguments;
import heartwood.engine.command.CommandSpec;
import heartwood.engine.command.CommandTable;
import heartwood.engine.version.ClusterVersion;
import heartwood.server.disk.recovery.ReplayCommands;
import heartwood.tests.docs.DocPages;
import heartwood.testsupport.commands.CommandFamily;
import heartwood.testsupport.commands.RandomCommands;
import heartwood.testsupport.commands.RandomJsonCommands;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * The commands of a new recording: those of {@code workload.txt}, and the examples, scripts and
 * random commands of other tests. Each character of a word is one byte. Confined to one thread.
 */
public final class Workload {
  private static final Path ENGINE = DocPages.root().resolve("server/engine/src/test/resources");
  private static final int COMMANDS_PER_FAMILY = 150;
  private static final Pattern WORD = Pattern.compile("\"((?:[^\"\\\\]++|\\\\.)*+)\"|[^ ]+");
  private static final Pattern ESCAPE = Pattern.compile("\\\\(?:x(..)|(.))");
  private static final Pattern REPEAT = Pattern.compile("<<(\\d+):(.*?)>>");

  private final CommandTable table = ReplayCommands.table();
  private final List<List<String>> commands = new ArrayList<>();

  /** Whether a read is also sent in a transaction that writes, and by itself. */
  private boolean repeatsReads;

  private Workload() {}

  static List<List<String>> ofVersion() throws IOException {
    Workload workload = new Workload();
    workload.addFile("each-version.txt");
    workload.add("UPGRADE");
    workload.addFile("each-version.txt");
    workload.addFile("workload.txt");
    workload.addExamples();
    workload.addScripts();
    workload.addRandomCommands(ClusterVersion.LATEST);
    return workload.commands;
  }

  static List<List<String>> ofUndos() throws IOException {
    Workload workload = new Workload();
    workload.add("UPGRADE");
    workload.addFile("undos.txt");
    SeededUndos.lines().forEach(workload::add);
    return workload.commands;
  }

  static List<List<String>> ofLoads() throws IOException {
    Workload workload = new Workload();
    workload.add("UPGRADE");
    workload.addFile("loads.txt");
    return workload.commands;
  }

  /** In both protocols, and with each way in which a read can run. */
  static List<List<String>> ofSteps() throws IOException {
    Workload workload = new Workload();
    workload.repeatsReads = true;
    workload.addFile("steps.txt");
    workload.addFile("workload.txt");
    workload.addExamples();
    workload.addRandomCommands(1);
    workload.add("HELLO 3; CLIENT TRACKING ON");
    workload.addScripts();
    workload.add("RESET");
    return workload.commands;
  }

  private void addFile(String name) throws IOException {
    String now = Long.toString(System.currentTimeMillis());
    for (String line : Files.readAllLines(Recording.FOLDER.resolve(name), ISO_8859_1)) {
      if (!line.startsWith("//")) {
        add(REPEAT.matcher(line.replace("$NOW", now)).replaceAll(Workload::repeated));
      }
    }
  }

  private void addExamples() throws IOException {
    Path examples = ENGINE.resolve("heartwood/engine/command/data/write-examples.txt");
    String given = "";
    for (String line : Files.readAllLines(examples, ISO_8859_1)) {
      if (line.startsWith("given")) {
        given = line.substring("given".length());
      } else if (!line.isEmpty() && !line.startsWith("//")) {
        add((given + "; " + line.replaceFirst("^fits ", "")).replace("#", "" + commands.size()));
      }
    }
  }

  private void addScripts() throws IOException {
    try (Stream<Path> files = Files.walk(ENGINE)) {
      for (Path script : files.filter(f -> f.toString().endsWith(".script")).sorted().toList()) {
        for (String block : Files.readString(script, ISO_8859_1).split("\n\n+", -1)) {
          add("SELECT 0; FLUSHALL" + (block.contains("FUNCTION") ? "; FUNCTION FLUSH" : ""));
          block
              .lines()
              .filter(line -> line.startsWith("> "))
              .filter(line -> !line.contains("while true")) // These take seconds.
              .forEach(line -> addLogged(words(line.substring(2))));
        }
      }
    }
  }

  private void addRandomCommands(long seed) {
    RandomCommands random = new RandomCommands(seed);
    for (CommandFamily family : CommandFamily.values()) {
      addFamily(family.commands(random, seed, feature -> true));
    }
    addFamily(() -> random.random.nextBoolean() ? random.timed() : random.timeless());
    RandomJsonCommands json = new RandomJsonCommands(random);
    Stream.generate(json::write).limit(COMMANDS_PER_FAMILY).map(List::of).forEach(commands::add);
  }

  private void addFamily(Supplier<byte[][]> family) {
    add("SELECT 0; FLUSHALL");
    for (int i = 0; i < COMMANDS_PER_FAMILY; i++) {
      addLogged(Stream.of(family.get()).map(word -> new String(word, ISO_8859_1)).toList());
    }
    add("DISCARD");
  }

  /**
   * A script can store what it reads, so reads must replay alike too. In a script they are logged,
   * and blocking commands do not wait.
   */
  private void addLogged(List<String> words) {
    CommandSpec spec = table.lookup(Arguments.of(words.toArray(String[]::new)));
    List<String> command = new ArrayList<>(words);
    if (spec != null && (spec.isRead() || spec.blocking() != null)) {
      command.addAll(0, List.of("EVAL", "return redis.pcall(unpack(ARGV))", "0"));
      if (repeatsReads) {
        commands.addAll(List.of(words("MULTI"), words("DEL nothing"), words, words("EXEC")));
      }
      if (repeatsReads && spec.blocking() == null) {
        commands.add(words);
      }
    }
    commands.add(command);
  }

  private void add(String line) {
    Stream.of(line.split("; ", -1))
        .filter(command -> !command.isBlank())
        .forEach(command -> commands.add(words(command)));
  }

  /** Splits a command of an example file into its words. */
  public static List<String> words(String line) {
    return WORD.matcher(line)
        .results()
        .map(
            word ->
                word.group(1) == null
                    ? word.group()
                    : ESCAPE.matcher(word.group(1)).replaceAll(Workload::unescaped))
        .toList();
  }

  private static String unescaped(MatchResult escape) {
    String hex = escape.group(1);
    return Matcher.quoteReplacement(
        hex == null ? escape.group(2) : Character.toString(Integer.parseInt(hex, 16)));
  }

  private static String repeated(MatchResult repeat) {
    return IntStream.rangeClosed(1, Integer.parseInt(repeat.group(1)))
        .mapToObj(i -> Matcher.quoteReplacement(repeat.group(2).replace("%", "" + i)))
        .collect(joining());
  }
}
