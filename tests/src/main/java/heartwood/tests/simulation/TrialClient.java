package heartwood.tests.simulation;

import static heartwood.simulation.SimulationFailure.require;

import heartwood.server.report.LongScripts;
import heartwood.simulation.SimClient;
import heartwood.simulation.Simulation;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Sends pipelines of long scripts and plain writes, while an operator kills them, makes them
 * longer, breaks their links and revokes their rights. Each round has its own user and key, and
 * each write appends its own letter. So the key shows which writes ran, how often, and in which
 * order. Confined to the simulation.
 */
final class TrialClient extends SimClient {
  /** Writes, and then passes every small cap. Its second key makes it longer. */
  private static final String LONG =
      "redis.call('APPEND',KEYS[1],ARGV[1]) local n=redis.call('STRLEN',KEYS[2]) for i=1,1e4+5e4*n do end ";

  private static final String SUCCEEDS = LONG + "return n";

  /** For each small budget, one of its lengths passes the first cap, but not an earned one. */
  private static final String ROUTINE =
      "redis.call('APPEND',KEYS[1],ARGV[1]) for i=1,ARGV[2] do end return 0";

  private static final String FAILS = LONG + "string.rep('x',2^32)";

  private final KeyspaceWorkload workload;
  private final List<SimConnection> connections = new ArrayList<>();
  private final List<Round> rounds = new ArrayList<>();

  TrialClient(Simulation simulation, KeyspaceWorkload workload) {
    super(simulation);
    this.workload = workload;
  }

  @Override
  protected void ask() {
    connections.forEach(SimConnection::close);
    connections.clear();
    if (!isActive()) {
      return;
    }
    events.schedule(50_000 + random.skewedUpTo(1_000_000), this::ask);
    KeyspaceProcess leader = workload.server(simulation.someLeader()).process();
    KeyspaceProcess any = workload.server(simulation.someNode()).process();
    if (leader != null
        && any != null
        && any.state().applied().isAtFloor()
        && leader.state().applied().isAtFloor()) {
      CallbackSession operator = connect(leader);
      rounds
          .subList(Math.max(0, rounds.size() - 3), rounds.size())
          .forEach(each -> each.check(operator));
      Round round = new Round("trial" + rounds.size(), operator, connect(any));
      rounds.add(round);
      round.begin();
    }
  }

  private final class Round {
    private final String name;
    private final String guard;
    private final CallbackSession operator;
    private final CallbackSession writer;
    private final String routineLength = String.valueOf(100 << (3 * random.below(3)));

    /** Further connections of the writer's user. */
    private final List<CallbackSession> twins = new ArrayList<>();

    private final Set<String> acknowledged = new TreeSet<>();
    private final Set<String> refused = new TreeSet<>();

    /** The key's value after its user has lost its rights. */
    private @Nullable String frozen;

    Round(String name, CallbackSession operator, CallbackSession writer) {
      this.name = name;
      this.guard = "{" + name + "}";
      this.operator = operator;
      this.writer = writer;
      twins.add(connect(writer.connection.process()));
      twins.add(connect(operator.connection.process()));
    }

    void begin() {
      operator.send(ifOk(this::logIn), "ACL", "SETUSER", name, "on", "nopass", "+@all", "~*");
      // An entry retries this client after each script that declares its key.
      connect(operator.connection.process()).send(reply -> {}, "BLPOP", guard + "q", "0.3");
    }

    /** A node that lags does not know the user yet. */
    private void logIn() {
      writer.send(
          reply -> events.schedule(5000, reply.equals("+OK") ? this::write : this::logIn),
          "AUTH",
          name,
          "any");
    }

    private void write() {
      twins.forEach(twin -> twin.send(reply -> {}, "AUTH", name, "any"));
      for (char letter = 'a'; letter < 'f'; letter++) {
        String own = String.valueOf(letter);
        events.schedule((letter - 'a') * 3000L, () -> writeOne(own));
        events.schedule(random.skewedUpTo(200_000), this::interfere);
      }
    }

    private void writeOne(String letter) {
      Consumer<String> outcome = reply -> onOutcome(letter, reply);
      switch (random.below(11)) {
        case 0, 1 -> writer.send(outcome, "APPEND", name, letter);
        case 2 -> writer.send(outcome, "EVAL", SUCCEEDS, "3", name, guard, guard + "q", letter);
        case 3, 8, 9 -> failThrice(letter, outcome);
        case 4 -> writeTwice(letter);
        case 5 -> transact(letter, outcome);
        case 6, 7 -> writer.send(outcome, "EVAL", ROUTINE, "1", name, letter, routineLength);
        default -> watch(letter);
      }
    }

    /** Equal calls share a kill, and only one of them may run without a cap. */
    private void failThrice(String letter, Consumer<String> outcome) {
      String[] call = {"EVAL", FAILS, "2", name, guard, letter};
      refused.add(letter);
      writer.send(outcome, call);
      for (CallbackSession twin : twins) {
        twin.send(outcome, call);
      }
    }

    /** One attempt may fail and the other run, so only a success says anything. */
    private void writeTwice(String letter) {
      String token = writer.connection.process().state().stampMillis() + "-" + name + letter;
      for (int attempt = 0; attempt < 2; attempt++) {
        writer.send(
            reply -> {
              if (reply.startsWith(":")) {
                onOutcome(letter, reply);
              }
            },
            "ONCE",
            token,
            "EVAL",
            SUCCEEDS,
            "2",
            name,
            guard,
            letter);
      }
    }

    private void transact(String letter, Consumer<String> outcome) {
      writer.send(reply -> {}, "MULTI");
      writer.send(reply -> {}, "EVAL", SUCCEEDS, "2", name, guard, letter);
      writer.send(outcome, "EXEC");
    }

    private void watch(String letter) {
      List<String> seen = new ArrayList<>();
      writer.send(seen::add, "WATCH", guard);
      writer.send(seen::add, "STRLEN", guard);
      transact(
          letter,
          reply -> {
            onOutcome(letter, reply);
            if (seen.get(0).equals("+OK")
                && seen.get(1).startsWith(":")
                && reply.startsWith("*1 :")) {
              simulation.coverage().hit("trial: watched");
              require(reply.equals("*1 " + seen.get(1)), () -> name + " misses a watched write");
            }
          });
    }

    private void onOutcome(String letter, String reply) {
      if (reply.matches("(\\*1 )?:.*")) {
        acknowledged.add(letter);
        return;
      }
      if (reply.startsWith("-UNCERTAIN")) {
        return;
      }
      refused.add(letter);
      if (reply.contains("killed")) {
        simulation.coverage().hit("trial: killed");
      } else if (reply.startsWith("-ERR Script not run")) {
        simulation.coverage().hit("trial: starved again");
      } else if (reply.contains("permissions")) {
        simulation.coverage().hit("trial: rights revoked");
      } else {
        require(
            reply.equals("*-1")
                || reply.contains("2 GB")
                || workload.isRefusal(reply.substring(1).split(" ", 2)[0]),
            () -> name + " is answered by what no client can understand: " + reply);
      }
    }

    private void interfere() {
      switch (random.below(6)) {
        case 0 ->
            operator.send(
                ifOk(() -> read(operator, value -> frozen = value)),
                "ACL",
                "SETUSER",
                name,
                "resetkeys");
        case 1 -> operator.send(reply -> {}, "APPEND", guard, "x");
        case 2 -> breakLinks();
        default -> kill();
      }
    }

    private void breakLinks() {
      KeyspaceProcess leader = operator.connection.process();
      if (simulation.plan().hasFaults()
          && !simulation.isCalm()
          && writer.connection.awaitsReplies()) {
        leader.loops().raftLoop().execute(leader.links()::closeAccepted);
      }
    }

    /** As SCRIPT KILL does, but it spares the scripts of other clients. */
    private void kill() {
      LongScripts scripts = operator.connection.process().engine().observer().incidents().scripts();
      scripts.answer(null).stream()
          .filter(each -> each.user() == writer.connection.state().login().number())
          .forEach(scripts::tryKill);
    }

    /** The round's connections are closed, so what is known about it no longer changes. */
    void check(CallbackSession reader) {
      read(
          reader,
          value -> {
            List<String> letters = value.chars().mapToObj(Character::toString).toList();
            Supplier<String> facts =
                () ->
                    "%s is '%s': acknowledged %s, refused %s, at its revocation %s"
                        .formatted(name, value, acknowledged, refused, frozen);
            require(letters.size() == Set.copyOf(letters).size(), facts);
            require(
                letters.stream()
                    .filter(acknowledged::contains)
                    .toList()
                    .equals(List.copyOf(acknowledged)),
                facts);
            require(Collections.disjoint(letters, refused), facts);
            require(frozen == null || frozen.equals(value), facts);
          });
    }

    private void read(CallbackSession reader, Consumer<String> onValue) {
      reader.send(
          reply -> {
            if (reply.startsWith("$")) {
              onValue.accept(reply.replaceAll("[^a-z]", ""));
            }
          },
          "GET",
          name);
    }
  }

  private static Consumer<String> ifOk(Runnable next) {
    return reply -> {
      if (reply.equals("+OK")) {
        next.run();
      }
    };
  }

  private CallbackSession connect(KeyspaceProcess process) {
    CallbackSession session = new CallbackSession(simulation, workload, process);
    connections.add(session.connection);
    return session;
  }
}
