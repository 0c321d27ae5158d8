package heartwood.engine.command.data.history.merge;

import static heartwood.engine.command.data.history.merge.KeyValue.number;
import static heartwood.engine.command.data.history.merge.KeyValue.unquoted;
import static org.assertj.core.api.Assertions.assertThat;

import heartwood.engine.command.CommandLine;
import heartwood.engine.command.CommandTable;
import heartwood.engine.command.DataServer;
import heartwood.engine.command.Replies;
import heartwood.engine.keyspace.StrictStore;
import heartwood.engine.keyspace.author.Author;
import heartwood.engine.keyspace.job.JobLimits;
import heartwood.engine.types.DataTypes;
import heartwood.engine.version.Feature;
import heartwood.storage.Sender;
import heartwood.storage.version.VersionedStore;
import heartwood.testsupport.commands.Incident;
import heartwood.testsupport.commands.Incident.Command;
import heartwood.testsupport.commands.Incident.Write;
import heartwood.testsupport.commands.SessionOracle;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** A server in memory that takes the writes of an {@link Incident}. Not thread-safe. */
final class IncidentServer {
  /** Its arguments are commands, each after its number of words. */
  private static final String SCRIPT =
      "local i = 1 while ARGV[i] do redis.pcall(unpack(ARGV, i + 1, i + ARGV[i])) i = i + 1 + ARGV[i] end";

  /** The oracles create thousands of servers, and a table takes a millisecond to fill. */
  private static final CommandTable TABLE = DataServer.newTable();

  private final VersionedStore store;
  final DataServer data;

  IncidentServer() {
    this(VersionedStore.LAST_RULES);
  }

  IncidentServer(int clusterVersion) {
    store = StrictStore.stepped(1 << 28, clusterVersion);
    data = new DataServer(store, TABLE, DataTypes.ALL);
  }

  void upgrade() {
    upgradeTo(VersionedStore.LAST_RULES);
  }

  void upgradeTo(int clusterVersion) {
    if (store.rules() < clusterVersion) {
      store.takeRules(clusterVersion);
    }
  }

  void raiseHorizon(long revision) {
    store.raiseHorizon(revision);
    data.endEntry();
  }

  void purge(String key) {
    assertThat(call("TIMELINE PURGE " + key).toString()).doesNotStartWith("-");
    data.endEntry();
  }

  /** Chooses the connection of the next commands. An old leader logs none. */
  void connect(Origin origin) {
    data.sender = Feature.SENDERS.isIn(store.rules()) ? origin.sender() : Sender.UNKNOWN;
  }

  Object call(String line) {
    return data.ask(line);
  }

  /** The units of a key. A stream's last id counts if it affects later entries. */
  Map<String, Object> read(String key) {
    KeyValue value = KeyValue.read(key, this::call);
    Map<String, Object> units = new TreeMap<>(value.units());
    if (value.type().equals("stream")) {
      long lastMillis = number(unquoted(value.rest()).replaceAll("-.*", ""));
      units.put("head", Math.max(Incident.END_MILLIS, lastMillis));
    }
    return units;
  }

  /** Runs a command. Returns whether it has given one of its keys another revision. */
  boolean writes(Command command) {
    String revisions = "TIMELINE REVISION " + String.join(" ", command.keys());
    Object before = call(revisions);
    call(command.line());
    return !call(revisions).equals(before);
  }

  void runAtomically(Write write) {
    runAtomically(write.isBad() ? "bad" : "good", write);
  }

  void runAtomically(String client, Write write) {
    data.stampMillis = write.millis();
    data.author = new Author("default", client);
    if (write.isScript()) {
      String arguments =
          write.commands().stream()
              .map(each -> each.words().size() + " " + each.line())
              .collect(Collectors.joining(" "));
      assertThat(call("EVAL \"" + SCRIPT + "\" 0 " + arguments)).hasToString("nil");
    } else if (write.commands().size() == 1) {
      call(write.commands().get(0).line());
    } else {
      data.exec(write.commands().stream().map(each -> CommandLine.parse(each.line())).toList());
    }
    data.endEntry();
  }

  /** Logs the slices that a leader would log for a REWIND, and returns the reply. */
  Object rewind(String line, int sliceBytes) {
    return rewind(line, sliceBytes, () -> true);
  }

  /** The same, as long as a step between the slices returns true. */
  Object rewind(String line, int sliceBytes, BooleanSupplier goesOn) {
    data.author = new Author("default", "operator");
    return data.rewind(
        line,
        new JobLimits(sliceBytes, 60_000),
        slices -> slices < 10_000 && goesOn.getAsBoolean());
  }

  /**
   * Runs commands, separated by semicolons, as one revision of a client. Returns the last revision.
   */
  long write(String client, String lines) {
    runAtomically(
        client,
        new Write(
            data.stampMillis + 1,
            false,
            false,
            Stream.of(lines.split("; ", -1)).map(Command::new).toList()));
    return data.revision;
  }

  /**
   * @param sweeps whether expired keys are removed, or only hidden
   */
  SessionOracle.Server ofSessions(boolean sweeps) {
    return new SessionOracle.Server() {
      @Override
      public String call(String client, String line) {
        data.author = new Author("default", client);
        Object reply = data.ask(line);
        data.endEntry();
        return unquoted(reply);
      }

      @Override
      public void pass(int seconds) {
        data.stampMillis += 1000L * seconds;
        if (sweeps) {
          data.sweepExpired(10_000);
        }
        data.endEntry();
      }

      @Override
      public long revision() {
        return data.revision;
      }
    };
  }

  /** Runs all pages of an undo. Returns the cause of each key that has conflicts. */
  Map<String, String> undo(String options, int sliceBytes) {
    Map<String, String> causes = new TreeMap<>();
    results("*", options, sliceBytes).stream()
        .filter(key -> number(key.get(4)) > 0)
        .forEach(key -> causes.put(unquoted(key.get(0)), unquoted(key.get(7))));
    return causes;
  }

  /**
   * Runs all pages of a planned undo. Returns the reason of each key to check.
   *
   * @param goesOn runs between each plan and its patch. If it returns false, the undo ends there,
   *     as in a failover
   */
  Map<String, String> plannedUndo(
      String pattern, String options, int sliceBytes, BooleanSupplier goesOn) {
    Map<String, String> reasons = new TreeMap<>();
    for (String cursor = ""; !cursor.equals("0"); ) {
      String line =
          "REWIND MATCH %s %s WITHPLAN WITHCAUSES WITHMISSING CURSOR %s"
              .formatted(pattern, options, cursor.isEmpty() ? "0" : cursor);
      Object reply = rewind(line, sliceBytes, goesOn);
      if (reply.equals("UNFINISHED")) {
        break;
      }
      assertThat(reply).as(line).isInstanceOf(List.class);
      List<?> page = Replies.list(reply);
      cursor = unquoted(page.get(1));
      Replies.list(page.get(3)).stream()
          .map(Replies::list)
          .filter(key -> !key.get(9).toString().equals("nil"))
          .forEach(key -> reasons.put(unquoted(key.get(0)), unquoted(key.get(9))));
    }
    return reasons;
  }

  /** Runs all pages of an undo, and returns the reply for each key. */
  List<List<?>> results(String pattern, String options, int sliceBytes) {
    List<List<?>> results = new ArrayList<>();
    String cursor = "0";
    do {
      String line = "REWIND MATCH " + pattern + " " + options + " WITHCAUSES CURSOR " + cursor;
      List<?> page = Replies.list(rewind(line, sliceBytes));
      cursor = unquoted(page.get(1));
      Replies.list(page.get(3)).forEach(key -> results.add(Replies.list(key)));
    } while (!cursor.equals("0"));
    return results;
  }
}
