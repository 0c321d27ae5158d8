package heartwood.tools.importing;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;

import heartwood.engine.command.CommandException;
import heartwood.engine.keyspace.Keyspace;
import heartwood.engine.keyspace.limit.MemoryBounds;
import heartwood.engine.types.json.text.JsonParser;
import heartwood.engine.types.json.value.JsonDocument;
import heartwood.engine.types.json.value.JsonMeter;
import heartwood.rdb.EntryId;
import heartwood.rdb.FileVisitor;
import heartwood.rdb.KeyText;
import heartwood.rdb.SavedIndex;
import heartwood.rdb.ValueVisitor;
import heartwood.resp.Reply;
import heartwood.tools.client.RetryingClient;
import heartwood.tools.client.Words;
import heartwood.tools.console.Failure;
import heartwood.tools.console.Plural;
import heartwood.tools.console.Progress;
import heartwood.tools.importing.Obstacles.Kind;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Finds what cannot be imported, and its remedy, without writing. {@code --check}, an import and a
 * drop-in's start all use it. Confined to one thread.
 */
final class SourceCheck implements FileVisitor {
  /** Room in a request for the other commands of a batch. */
  private static final int BATCH_RESERVE_BYTES = 1 << 20;

  private static final String SAVE_ADVICE =
      "Once Redis no longer has that data, run SAVE, or BGREWRITEAOF for an append-only file.";

  static final String REWRITE_ADVICE =
      "Run BGREWRITEAOF on Redis, with aof-use-rdb-preamble yes. Its append-only file then has the"
          + " current keys, and no old commands.";

  private final Settings settings;

  /** Null for a node that does not exist yet. */
  private final @Nullable RetryingClient cluster;

  private final Obstacles obstacles;
  private final long requestBytes;
  private final long maxElementBytes;
  private final JsonRules jsonRules;
  private final IndexCheck indexes = new IndexCheck();
  private final DryRun dryRun = new DryRun();
  private final Set<ByteBuffer> libraries = new HashSet<>();
  private NamedCount problems = NamedCount.NONE;
  private NamedCount skipped = NamedCount.NONE;
  private long keyCount;
  private long dataBytes;
  private long commandCount;
  private boolean areAllSkippable = true;
  private int streamDatabase;
  private boolean isUnsaved;

  /** Whether a command is being checked, and not a key or a library of a snapshot. */
  private boolean isAtCommand;

  /** The file that a drop-in would import, if its obstacles stand beside those of its server. */
  private @Nullable Path blamedFile;

  /** The keys whose values were not read, and are large enough for an element that is too large. */
  private NamedCount largeUnread = NamedCount.NONE;

  SourceCheck(Settings settings, RetryingClient cluster) {
    this(
        settings,
        cluster,
        Words.infoNumber(cluster.info("raft"), "raft_command_budget"),
        new Obstacles());
  }

  private SourceCheck(
      Settings settings, @Nullable RetryingClient cluster, long budgetBytes, Obstacles obstacles) {

    this.obstacles = obstacles;
    this.settings = settings;
    this.cluster = cluster;
    jsonRules = new JsonRules(settings);
    requestBytes = budgetBytes / MemoryBounds.BUDGET_PER_COMMAND;
    maxElementBytes = Math.max(BATCH_RESERVE_BYTES, requestBytes - BATCH_RESERVE_BYTES);
  }

  static SourceCheck forNewNode(Settings settings, long budgetBytes, Obstacles obstacles) {
    return new SourceCheck(settings, null, budgetBytes, obstacles);
  }

  boolean isForNewNode() {
    return cluster == null;
  }

  /** Notes that a start will not find this data in a file. */
  void markUnsaved() {
    isUnsaved = true;
  }

  /** Names a file in the obstacles and in the report. */
  void blameFile(Path file) {
    blamedFile = file;
  }

  /** What stops an import, and what would fail only afterwards. */
  Obstacles obstacles() {
    return obstacles;
  }

  @Override
  public void aux(byte[] name, byte[] value) {
    String text = new String(value, UTF_8);
    jsonRules.onField(new String(name, UTF_8), text);
    if (new String(name, UTF_8).equals("repl-stream-db") && text.matches("\\d{1,9}")) {
      streamDatabase = Integer.parseInt(text);
    }
  }

  /** The database that is selected when the commands after the last snapshot begin. */
  int streamDatabase() {
    return streamDatabase;
  }

  JsonRules jsonRules() {
    return jsonRules;
  }

  /** Shards may have the same library, but not two libraries or functions of one name. */
  @Override
  public void function(byte[] code) {
    if (libraries.add(ByteBuffer.wrap(code))) {
      String refusal = dryRun.refusalOf(Words.of("FUNCTION", "LOAD", code));
      if (refusal != null) {
        String cause =
            refusal.endsWith("already exists") ? " with other code on another shard" : "";
        onProblem(Kind.COMMANDS, "the command " + refusal + cause, null, false);
      }
    }
  }

  @Override
  public void index(SavedIndex index) {
    String unsupported = indexes.unsupported(index);
    if (unsupported != null) {
      onProblem(Kind.MODULES, unsupported, null, true);
    }
  }

  @Override
  public ValueVisitor key(int database, byte[] key, long expiry) {
    if (Unsupported.isReserved(key)) {
      unsupported(Unsupported.RESERVED, key, 0);
      return RdbLoad.IGNORED;
    }
    keyCount++;
    checkDatabase(database);
    dataBytes += key.length;
    return new ValueVisitor() {
      private long stringBytes;

      @Override
      public void stringPart(byte[] part) {
        stringBytes += part.length;
      }

      @Override
      public void end() {
        dataBytes += stringBytes;
        checkString(key, stringBytes);
      }

      @Override
      public void element(byte[] element) {
        check(element.length);
      }

      @Override
      public void member(byte[] member, double score) {
        check(member.length);
      }

      @Override
      public void field(byte[] field, byte[] value, long fieldExpiry) {
        check((long) field.length + value.length);
      }

      @Override
      public void document(byte[] text) {
        dataBytes += text.length;
        checkDocument(key, text);
      }

      @Override
      public void entry(EntryId id, List<byte[]> parts) {
        check(byteCount(parts));
      }

      @Override
      public void wrongLength(long statedLength, long entryCount) {
        settings.report(
            "Warning: the stream %s states %s entries, but has %d. The copy gets those that it has.",
            KeyText.quote(key), Long.toUnsignedString(statedLength), entryCount);
      }

      private void check(long bytes) {
        dataBytes += bytes;
        if (bytes > maxElementBytes) {
          onProblem(Kind.SIZE, tooLarge("an element", bytes), key, false);
        }
      }
    };
  }

  /**
   * Takes a key whose value must not be read.
   *
   * @param bytes the memory that it uses at the source, or 0
   */
  void outline(int database, byte[] key, boolean isString, long bytes) {
    key(database, key, ValueVisitor.NO_EXPIRY);
    dataBytes += bytes;
    if (isString) {
      checkString(key, bytes);
    } else if (mayHaveLargeElement(bytes)) {
      largeUnread = largeUnread.plus(KeyText.quote(key));
    }
  }

  boolean mayHaveLargeElement(long keyBytes) {
    return keyBytes > maxElementBytes;
  }

  /** To be called after the last {@link #outline} of a server. */
  void onValuesUnread(String reason) {
    obstacles.addUnchecked(
        "the values, because reading them would reset their idle times (" + reason + ")");
    if (largeUnread.count() > 0) {
      obstacles.advise(
          "Run SAVE, and check dump.rdb too. These keys may have an element that is too large:"
              + largeUnread.lines());
    }
  }

  private void checkString(byte[] key, long bytes) {
    if (bytes > requestBytes && blamedFile == null) {
      obstacles.add(
          Kind.SIZE,
          "a string of "
              + Progress.bytesText(bytes)
              + " can be imported, but is too large for one SET",
          key);
    }
  }

  private void checkDocument(byte[] key, byte[] text) {
    try {
      long bytes = JsonDocument.estimatedBytes(JsonParser.literal(text, JsonMeter.NONE));
      if (bytes > maxElementBytes) {
        onProblem(Kind.SIZE, tooLarge("a JSON document", bytes), key, false);
      }
    } catch (CommandException e) {
      onProblem(Kind.TYPES, "a JSON document: " + e.getMessage(), key, false);
    }
  }

  @Override
  public void unsupported(String what, byte @Nullable [] key, long offset) {
    onProblem(key == null ? Kind.MODULES : Kind.TYPES, what, key, true);
  }

  void command(int database, List<byte[]> command) {
    isAtCommand = true;
    checkCommand(database, command);
    isAtCommand = false;
  }

  private void checkCommand(int database, List<byte[]> command) {
    commandCount++;
    dataBytes += byteCount(command);
    jsonRules.onCommand(command);
    checkDatabase(database);
    String unsupported = ReplicatedForms.unsupported(command, indexes);
    if (unsupported != null) {
      onProblem(Kind.COMMANDS, unsupported, null, true);
    } else if (byteCount(command) > maxElementBytes) {
      onProblem(
          Kind.SIZE, tooLarge(ReplicatedForms.describe(command), byteCount(command)), null, false);
    } else if (CommandReplay.isFlush(command) && hasOtherData()) {
      onProblem(Kind.COMMANDS, CommandReplay.describeFlush(command), null, false);
    } else {
      for (ReplicatedForms.Step step : ReplicatedForms.steps(database, command, false, false)) {
        String refusal = dryRun.refusalOf(step.command());
        if (refusal != null) {
          onProblem(Kind.COMMANDS, "the command " + refusal, null, false);
        }
      }
    }
  }

  /** Whether the import will run, or is running, beside data that it has not written. */
  private boolean hasOtherData() {
    if (cluster == null) {
      return false;
    }
    String stored = BatchWriter.storedPosition(cluster);
    return stored == null
        ? settings.replaces() && hasData(cluster)
        : !Position.parse(stored).wasEmpty();
  }

  private static boolean hasData(RetryingClient cluster) {
    return RemoteValues.keyCount(cluster) > 0
        || RemoteIndexes.hasAny(cluster)
        || (cluster.call("FUNCTION", "LIST") instanceof Reply.Array loaded
            && !loaded.elements().isEmpty());
  }

  private static long byteCount(List<byte[]> words) {
    return words.stream().mapToLong(word -> word.length).sum();
  }

  private String tooLarge(String what, long bytes) {
    return what
        + " of "
        + Progress.bytesText(bytes)
        + (cluster == null
            ? ", but this memory allows "
            : ", but the cluster's command-budget allows ")
        + Progress.bytesText(maxElementBytes);
  }

  private void checkDatabase(int database) {
    if (database >= Keyspace.DEFAULT_DATABASES) {
      int last = Keyspace.DEFAULT_DATABASES - 1;
      String problem = "database " + database + ": Heartwood has the databases 0 to " + last;
      if (!problems.names().contains(problem)) {
        onProblem(Kind.DATABASES, problem, null, false);
      }
    }
  }

  private void onProblem(Kind kind, String what, byte @Nullable [] key, boolean isSkippable) {
    String description = Unsupported.describe(what, key);
    if (isSkippable && settings.skipsUnsupported()) {
      skipped = skipped.plus(description);
    } else {
      problems = problems.plus(description);
      if (isUnsaved) {
        obstacles.add(kind, what, key);
      } else if (blamedFile == null) {
        obstacles.addRefusal(kind, what, key);
      } else {
        obstacles.addRefusal(Kind.FILES, blamedFile.getFileName() + " has " + what, key);
      }
      obstacles.advise(isAtCommand ? REWRITE_ADVICE : remedy(kind));
      if (blamedFile != null && !isAtCommand) {
        obstacles.advise(SAVE_ADVICE);
      }
      areAllSkippable &= isSkippable;
    }
  }

  private static String remedy(Kind kind) {
    return switch (kind) {
      case SIZE -> "Give Heartwood more memory, or delete the keys that are too large in Redis.";
      case DATABASES ->
          "In Redis, MOVE the keys of databases above %d to a lower one, or delete them."
              .formatted(Keyspace.DEFAULT_DATABASES - 1);
      case COMMANDS -> "In Redis, correct those function libraries, or delete them.";
      case MODULES -> "In Redis, drop the indexes and module data that Heartwood cannot hold.";
      default -> "In Redis, delete the keys that Heartwood cannot hold.";
    };
  }

  /** Fails if anything cannot be imported. Warns of what may differ afterwards. */
  void requireImportable() {
    if (cluster != null && dryRun.hasLoadedFunctions() && hasOtherData()) {
      Libraries.of(cluster).forEach(this::checkBesideSource);
    }
    if (problems.count() > 0) {
      throw Failure.failed(
          "cannot import "
              + RdbLoad.count(problems.count(), "item", "items")
              + ", so nothing was imported:"
              + problems.lines()
              + "\n"
              + String.join("\n", obstacles.advice())
              + (areAllSkippable ? "\n" + Unsupported.ADVICE : ""));
    }
    jsonRules.warn();
  }

  /** A library of the cluster is replaced by one of its name, but no other may share a function. */
  private void checkBesideSource(byte[] code) {
    String refusal = dryRun.refusalOf(Words.of("FUNCTION", "LOAD", code));
    if (refusal != null && refusal.contains("ERR Function ")) {
      onProblem(
          Kind.COMMANDS,
          "the command " + refusal + " in another library of the cluster",
          null,
          false);
    }
  }

  /** Ends {@code --check}. Fails if the cluster would not take an import from this source. */
  void report(String source) {
    RetryingClient cluster = requireNonNull(this.cluster);
    String stored = BatchWriter.storedPosition(cluster);
    if (stored != null) {
      BatchWriter.requireResumable(Position.parse(stored), settings, source);
    } else if (hasData(cluster)) {
      BatchWriter.requireReplaceable(cluster, settings);
    }
    settings.report(
        "Checked %s. %s can be imported. Nothing was written.",
        counts(), skipped.count() == 0 ? "They" : "What Heartwood supports");
    obstacles.reportUnchecked(settings);
    obstacles.advice().forEach(advice -> settings.report("%s", advice));
    if (commandCount > 0 && hasOtherData()) {
      settings.report("A command can still fail on a key that the cluster has already.");
    }
    reportSkipped();
  }

  /** Reports all but the {@link #obstacles}. */
  void reportForNewNode() {
    jsonRules.warn();
    if (blamedFile == null) {
      settings.report(
          "Checked %s, with %s of data. A node needs more on disk, for its log and history.",
          counts(), Progress.bytesText(dataBytes));
    } else {
      settings.report("Checked %s in %s, which a start would import.", counts(), blamedFile);
    }
    if (problems.count() > 0 && areAllSkippable) {
      obstacles.advise(Unsupported.ADVICE);
    }
    if (commandCount > 0) {
      obstacles.addUnchecked("whether the result of a replayed command is too large");
      obstacles.advise(REWRITE_ADVICE);
    }
    reportSkipped();
  }

  private String counts() {
    return Plural.of(keyCount, "key")
        + (commandCount == 0 ? "" : " and " + RdbLoad.count(commandCount, "command", "commands"));
  }

  private void reportSkipped() {
    if (skipped.count() > 0) {
      settings.report(
          "The import will skip %s:%s",
          RdbLoad.count(skipped.count(), "unsupported item", "unsupported items"), skipped.lines());
    }
  }
}
