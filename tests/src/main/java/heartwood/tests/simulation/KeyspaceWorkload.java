package heartwood.tests.simulation;

import static heartwood.simulation.SimulationFailure.require;

import heartwood.engine.command.acl.User;
import heartwood.engine.command.settings.SharedSetting;
import heartwood.engine.pubsub.Subscriptions;
import heartwood.raft.message.Configuration;
import heartwood.raft.message.NodeId;
import heartwood.server.dispatch.client.ErrorReplies;
import heartwood.server.replication.apply.ReplicatedKeyspace;
import heartwood.simulation.SimNode;
import heartwood.simulation.SimRandom;
import heartwood.simulation.SimServer;
import heartwood.simulation.Simulation;
import heartwood.simulation.SimulationFailure;
import heartwood.simulation.Workload;
import heartwood.tests.history.HistoryChecker;
import heartwood.tests.history.HistoryVerdict;
import heartwood.tests.history.Operation;
import heartwood.tests.history.OperationKind;
import heartwood.tests.history.Outcome;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Sends Redis commands for a few keys of each type, some of which expire, and reads their past. At
 * the end it judges the replies. Confined to the simulation.
 */
final class KeyspaceWorkload implements Workload {
  static final List<String> FIELDS = List.of("f0", "f1", "f2");

  /** The first words of errors that say that a command was not executed. */
  private static final Set<String> REFUSALS =
      Set.of(
          "MOVED",
          "CLUSTERDOWN",
          "LOADING",
          "MASTERDOWN",
          "OOM",
          "EXECABORT",
          "FUTURE",
          "COMPACTED",
          "UNBLOCKED",
          "NOGROUP");

  private static final double TRANSACTION_CHANCE = 0.1;
  private static final double SCRIPT_CHANCE = 0.1;
  private static final double FORGE_CHANCE = 0.1;
  private static final double REWIND_CHANCE = 0.2;
  private static final String PAIR = "{p}a";
  private static final String OTHER_OF_PAIR = "{p}b";

  private static final int PAST_MOMENTS = 16;
  private static final int FEED_CLIENTS = 2;

  /**
   * The search limit. One history in several hundred needs more, and would take as long as all the
   * others together.
   */
  private static final long MAX_CONFIGURATIONS = 100_000;

  private final Simulation simulation;
  private final SimRandom random;
  private final SharedHistory sharedHistory = new SharedHistory();
  private final SharedRequests sharedRequests;
  private final MessageChecker messages;
  private final KeyspaceHistory history = new KeyspaceHistory(sharedHistory);
  private final ExpiryChecker expiries = new ExpiryChecker();
  private final ReplyOrderChecker replyFit = new ReplyOrderChecker();
  private final WrongDate wrongDate;
  private final VersionPlan versions;
  private final QueueRequests queues;

  private final RewindRequests rewinds;

  /** Whether clients rewind large hashes. They do with every odd seed. */
  private final boolean hasRewinds;

  /**
   * Whether every other client merges hashes while it writes them. They do with every fourth seed.
   */
  private final boolean hasMerges;

  /** Whether every second client uses ONCE. They do with every third seed. */
  private final boolean hasOnce;

  /** Whether scripts return the errors of nodes. They do with every fourth seed. */
  private final boolean hasForgeries;

  /** Whether a client caches a counter. One does with every even seed. */
  private final boolean hasCache;

  /** Whether clients send on a timer, and leaders freeze. They do with 13 seeds in 17. */
  private final boolean hasTimers;

  /** Whether subscribers come and go. They do with 5 seeds in 11. */
  private final boolean hasMovingSubscribers;

  /** Whether a single message makes publishers wait. It does with 4 seeds in 13. */
  private final boolean hasSlowFanOut;

  /** Null unless clients read the change feed. They do with two seeds in five. */
  private final @Nullable FeedChecker feed;

  private int feedClientCount;
  private int userCount;
  private @Nullable FirstValueChecker firstValues;

  /** The share of commands that use queues. In some runs nearly all of them do. */
  private final double queueChance;

  private final List<KeyspaceServer> servers = new ArrayList<>();
  private final List<SimNode> nodes = new ArrayList<>();
  private final List<KeyspaceProcess> processes = new ArrayList<>();
  private final List<KeyspaceClient> clients = new ArrayList<>();
  private final List<Operation> operations = new ArrayList<>();

  /** Revisions taken from replies, for later reads of the past. */
  private final List<String> moments = new ArrayList<>();

  private long lastValueId;
  private long lastConnectionId;
  private long acknowledgedWrites;
  private long completedReads;

  KeyspaceWorkload(Simulation simulation, SimRandom random) {
    this.simulation = simulation;
    this.random = random;
    this.wrongDate = new WrongDate(simulation);
    this.versions = new VersionPlan(simulation);
    this.sharedRequests = new SharedRequests(random);
    this.hasSlowFanOut = Math.floorMod(simulation.seed(), 13) >= 9;
    this.messages = new MessageChecker(simulation, sharedHistory, hasSlowFanOut);
    this.queues = new QueueRequests(random, this::newValue);
    this.rewinds = new RewindRequests(random, this::newValue);
    this.hasRewinds = (simulation.seed() & 1) == 1;
    this.hasMerges = (simulation.seed() & 3) == 3;
    this.hasOnce = simulation.seed() % 3 == 0;
    this.hasForgeries = (simulation.seed() & 3) == 2;
    this.hasTimers = Math.floorMod(simulation.seed(), 17) < 13;
    this.hasMovingSubscribers = Math.floorMod(simulation.seed(), 11) < 5;
    this.hasCache = (simulation.seed() & 1) == 0;
    this.feed = Math.floorMod(simulation.seed(), 5) < 2 ? new FeedChecker() : null;
    this.queueChance = random.chance(0.3) ? 0.9 : 0.3;
  }

  String newValue() {
    return KeyspaceRequest.value(++lastValueId);
  }

  WrongDate wrongDate() {
    return wrongDate;
  }

  VersionPlan versions() {
    return versions;
  }

  SharedHistory sharedHistory() {
    return sharedHistory;
  }

  SharedRequests sharedRequests() {
    return sharedRequests;
  }

  MessageChecker messages() {
    return messages;
  }

  /** Every process of the run so far, including the dead ones. */
  List<KeyspaceProcess> processes() {
    return processes;
  }

  void onStarted(KeyspaceProcess process) {
    processes.add(process);
    SimMessageLinks links = new SimMessageLinks(simulation, this, process);
    process.engine().exchange().attachTo(links);
    process.engine().subscribers().attachTo(links::send);
    if (hasMovingSubscribers) {
      SubscriberChecker.keepMoving(simulation, process, new Subscriptions());
    }
    if (hasSlowFanOut) {
      process.engine().exchange().pace().limitTo(1);
    }
    messages.subscribeAt(process);
  }

  KeyspaceServer server(NodeId node) {
    return servers.get(node.number() - 1);
  }

  KeyspaceServer server(SimNode node) {
    return servers.get(node.id().number() - 1);
  }

  @Override
  public SimServer server(SimNode node, Configuration configuration) {
    KeyspaceServer server = new KeyspaceServer(node, configuration, history, simulation, this);
    servers.add(server);
    nodes.add(node);
    return server;
  }

  @Override
  public User any() {
    User user = anyWriter();
    if (hasTimers && userCount == 1) {
      int memberCount = simulation.plan().voterCount() + simulation.plan().learnerCount();
      for (int i = 0; i < Math.max(2, memberCount); i++) {
        user = new ClientPair(user, new TimerClient(simulation, this, nodes.get(i % memberCount)));
      }
    }
    if (feed != null && ++feedClientCount <= FEED_CLIENTS) {
      user = new ClientPair(user, new FeedClient(simulation, this, feed));
    }
    if (ResendingClient.isIn(simulation.seed()) && userCount == 1) {
      for (ClientLibrary library : ClientLibrary.values()) {
        user = new ClientPair(user, new ResendingClient(simulation, this, history, library));
      }
    }
    if (simulation.seed() % 7 == 0 && userCount == 1) {
      user = new ClientPair(user, new IndexClient(simulation, this));
    }
    if (EvictedClient.isIn(simulation.seed()) && userCount == 1) {
      user = new ClientPair(user, new EvictedClient(simulation, this));
    }
    if (Math.floorMod(simulation.seed(), 3) != 0 && userCount == 1) {
      user = new ClientPair(user, new UserClient(simulation, this));
    }
    if (KeyspaceProcess.hasSmallBudget(simulation) && userCount == 1) {
      user = new ClientPair(user, new TrialClient(simulation, this));
    }
    if (Math.floorMod(simulation.seed(), 13) % 3 == 2 && userCount == 1) {
      // Under a small budget even RPOP is a heavy write, which others may overtake.
      if (!KeyspaceProcess.hasSmallBudget(simulation)) {
        user = new ClientPair(user, new ImpatientPoller(simulation, this));
      }
      user = new ClientPair(user, new LongCaller(simulation, this));
    }
    return hasCache && userCount == 1
        ? new ClientPair(user, new CachingClient(simulation, this))
        : user;
  }

  /** A node has applied an entry. */
  void onApplied(ReplicatedKeyspace state) {
    if (firstValues != null) {
      firstValues.onApplied(state);
    }
    if (hasMovingSubscribers) {
      SubscriberChecker.requireOneChannelEach(state);
    }
    if (feed != null) {
      feed.onApplied(state);
    }
    CacheSizeChecker.onApplied(state);
  }

  /** Gives each node first values of its own. To be called before the run. */
  FirstValueChecker withFirstValues() {
    versions.beginAsNewCluster();
    firstValues = new FirstValueChecker();
    return firstValues;
  }

  Map<SharedSetting, String> firstValues(NodeId node) {
    return firstValues == null ? Map.of() : FirstValueChecker.valuesOf(node);
  }

  private User anyWriter() {
    userCount++;
    if (hasMerges && userCount % 2 == 1) {
      return new MergeClient(simulation, this, "m" + userCount);
    }
    if (hasOnce && userCount % 2 == 0) {
      return new OnceClient(simulation, this, "o" + userCount);
    }
    return known(KeyspaceClient.any(simulation, this));
  }

  @Override
  public User probe() {
    return known(KeyspaceClient.probe(simulation, this));
  }

  private User known(KeyspaceClient client) {
    clients.add(client);
    return client;
  }

  @Override
  public long lastIndex() {
    return history.lastIndex();
  }

  @Override
  public long acknowledgedWrites() {
    return acknowledgedWrites;
  }

  @Override
  public long completedReads() {
    return completedReads;
  }

  long nextConnectionId() {
    return ++lastConnectionId;
  }

  boolean isRefusal(String word) {
    return REFUSALS.contains(word);
  }

  /** The node that a MOVED error names. */
  SimNode nodeOf(String host) {
    for (SimNode node : nodes) {
      if (node.id().toString().equals(host)) {
        return node;
      }
    }
    throw new SimulationFailure("MOVED names a node, not " + host);
  }

  // ---- Commands ----

  /** Draws one command, possibly wrapped in a script, or a whole transaction. */
  List<KeyspaceRequest> someRequests(double readChance) {
    List<KeyspaceRequest> requests;
    if (hasRewinds && random.chance(REWIND_CHANCE)) {
      requests = rewinds.some();
    } else if (hasForgeries && random.chance(FORGE_CHANCE)) {
      String error = random.chance(0.5) ? ErrorReplies.NOT_EXECUTED : ErrorReplies.UNCERTAIN;
      requests = List.of(KeyspaceRequest.forging(newValue(), error));
    } else if (random.chance(TRANSACTION_CHANCE)) {
      requests = somePair(random.chance(readChance));
    } else {
      boolean isForQueues = random.chance(queueChance);
      KeyspaceRequest request =
          isForQueues ? queues.any() : random.chance(readChance) ? someRead() : someWrite();
      requests = List.of(random.chance(SCRIPT_CHANCE) ? request.byScript() : request);
    }
    requests.forEach(replyFit::onSent);
    return requests;
  }

  /** Draws writes of a connection's own key, with reads between them. */
  List<KeyspaceRequest> someRequests(OwnKey own) {
    List<KeyspaceRequest> requests = own.readsBetweenWrites(newValue(), newValue());
    requests.forEach(replyFit::onSent);
    return requests;
  }

  /** The commands that a probe client sends at the end of a run. */
  List<KeyspaceRequest> lastRequests() {
    List<KeyspaceRequest> last = queues.last();
    last.forEach(replyFit::onSent);
    return last;
  }

  /**
   * Reads or writes a pair of keys. Only transactions write them, so a reader always finds the same
   * value in both.
   */
  private List<KeyspaceRequest> somePair(boolean isRead) {
    if (isRead) {
      return List.of(step(null, KeyspaceRequest.Form.PAIR, "MGET", PAIR, OTHER_OF_PAIR));
    }
    String value = newValue();
    return List.of(
        step(null, KeyspaceRequest.Form.OK, "MULTI"),
        step(null, KeyspaceRequest.Form.QUEUED, "SET", PAIR, value),
        step(null, KeyspaceRequest.Form.QUEUED, "SET", OTHER_OF_PAIR, value),
        step(value, KeyspaceRequest.Form.PAIR_SET, "EXEC"));
  }

  private static KeyspaceRequest step(
      @Nullable String value, KeyspaceRequest.Form form, String... words) {
    return new KeyspaceRequest(List.of(words), null, PAIR, value, form);
  }

  private KeyspaceRequest someRead() {
    String number = Integer.toString(random.below(3));
    String field = FIELDS.get(random.below(FIELDS.size()));
    return switch (random.below(8)) {
      case 0 ->
          request(OperationKind.GET, "r" + number, KeyspaceRequest.Form.BULK, "GET", "r" + number);
      case 1 ->
          request(
              OperationKind.COUNT, "c" + number, KeyspaceRequest.Form.BULK, "GET", "c" + number);
      case 2 ->
          request(OperationKind.READ, "t" + number, KeyspaceRequest.Form.BULK, "GET", "t" + number);
      case 3 ->
          request(OperationKind.GET, "h." + field, KeyspaceRequest.Form.BULK, "HGET", "h", field);
      case 4 -> request(OperationKind.GET, "h", KeyspaceRequest.Form.HASH, "HGETALL", "h");
      case 5 ->
          request(
              OperationKind.GET,
              "r" + number,
              KeyspaceRequest.Form.WITH_REVISION,
              "AT",
              "now",
              "WITHREV",
              "GET",
              "r" + number);
      case 6 -> somePast("r" + number);
      default ->
          new KeyspaceRequest(
              List.of("GET", "e" + number), null, "e" + number, null, KeyspaceRequest.Form.BULK);
    };
  }

  private KeyspaceRequest somePast(String key) {
    if (moments.isEmpty()) {
      return request(OperationKind.GET, key, KeyspaceRequest.Form.BULK, "GET", key);
    }
    String moment = moments.get(random.below(moments.size()));
    return request(OperationKind.PAST, key, KeyspaceRequest.Form.BULK, "AT", moment, "GET", key);
  }

  private KeyspaceRequest someWrite() {
    String number = Integer.toString(random.below(3));
    String field = FIELDS.get(random.below(FIELDS.size()));
    String value = newValue();
    return switch (random.below(12)) {
      case 10, 11 ->
          write(
              OperationKind.SET,
              "r" + number,
              value,
              KeyspaceRequest.Form.OK_OR_NIL,
              "SET",
              "r" + number,
              value,
              "NX");
      case 0, 1 ->
          write(
              OperationKind.SET,
              "r" + number,
              value,
              KeyspaceRequest.Form.OK,
              "SET",
              "r" + number,
              value);
      case 2 ->
          request(
              OperationKind.DEL, "r" + number, KeyspaceRequest.Form.INTEGER, "DEL", "r" + number);
      case 3, 4 ->
          request(
              OperationKind.INCR, "c" + number, KeyspaceRequest.Form.INTEGER, "INCR", "c" + number);
      case 5 ->
          write(
              OperationKind.APPEND,
              "t" + number,
              value,
              KeyspaceRequest.Form.INTEGER,
              "APPEND",
              "t" + number,
              value);
      case 6 ->
          write(
              OperationKind.SET,
              "h." + field,
              value,
              KeyspaceRequest.Form.INTEGER,
              "HSET",
              "h",
              field,
              value);
      case 7 ->
          request(
              OperationKind.DEL, "h." + field, KeyspaceRequest.Form.INTEGER, "HDEL", "h", field);
      case 8 ->
          new KeyspaceRequest(
              List.of("SET", "e" + number, value, "PX", someTime()),
              null,
              "e" + number,
              value,
              KeyspaceRequest.Form.OK);
      default ->
          new KeyspaceRequest(
              List.of("PEXPIRE", "e" + number, someTime()),
              null,
              "e" + number,
              null,
              KeyspaceRequest.Form.INTEGER);
    };
  }

  private String someTime() {
    return Long.toString(1 + random.skewedUpTo(2_000));
  }

  private static KeyspaceRequest request(
      OperationKind kind, String key, KeyspaceRequest.Form form, String... words) {
    return new KeyspaceRequest(List.of(words), kind, key, null, form);
  }

  private static KeyspaceRequest write(
      OperationKind kind, String key, String value, KeyspaceRequest.Form form, String... words) {
    return new KeyspaceRequest(List.of(words), kind, key, value, form);
  }

  // ---- Replies ----

  /** Checks that a reply can belong to this request. */
  void requireFits(KeyspaceRequest request, String reply) {
    replyFit.requireFits(request, reply);
  }

  void onDone(KeyspaceRequest request, int client, String reply, long sentMicros) {
    if (request.isStep()) {
      return;
    }
    long now = simulation.events().nowMicros();
    operations.addAll(request.operations(client, reply, sentMicros * 1000, now * 1000));
    String value = request.value();
    if (value != null && request.hasWritten(reply)) {
      history.onAcknowledged(value);
    }
    if (request.form() == KeyspaceRequest.Form.WITH_REVISION) {
      String moment = "@" + KeyspaceRequest.revision(reply);
      if (moments.size() < PAST_MOMENTS) {
        moments.add(moment);
      } else {
        moments.set(random.below(PAST_MOMENTS), moment);
      }
    }
    if (request.kind() == null && value != null) {
      expiries.onWritten(request.key(), value, now);
    } else if (request.kind() == null && !request.isWrite()) {
      String bulk = request.form() == KeyspaceRequest.Form.PAIR ? oneOfPair(reply) : reply;
      expiries.onRead(request.key(), KeyspaceRequest.bulk(bulk), sentMicros, now);
    }
    if (request.queue() != null) {
      hitQueues(request, reply);
    }
    rewinds.onDone(request, reply);
    if (request.isRewind()) {
      simulation
          .coverage()
          .hit(reply.contains("unchanged") ? "rewind: unchanged" : "rewind: restored");
    }
    if (request.isScript()) {
      simulation.coverage().hit("command called by a script");
    }
    if (request.isWrite()) {
      acknowledgedWrites++;
    } else {
      completedReads++;
    }
  }

  private void hitQueues(KeyspaceRequest request, String reply) {
    if (request.form() == KeyspaceRequest.Form.POPPED) {
      simulation.coverage().hit(reply.equals("*-1") ? "queue: timeout" : "queue: popped");
    } else if (request.form() == KeyspaceRequest.Form.MOVED && !reply.equals("*-1")) {
      simulation.coverage().hit("queue: moved");
    }
  }

  /** The reply for one key of the pair. No client may see half of a transaction. */
  private String oneOfPair(String reply) {
    String both = reply.substring("*2 ".length());
    String one = both.substring(0, both.length() / 2);
    require(both.equals(one + " " + one), () -> "half of a transaction is seen: " + reply);
    simulation.coverage().hit("pair of a transaction read");
    return one;
  }

  void onFailed(KeyspaceRequest request, int client, Outcome outcome, long sentMicros) {
    long now = simulation.events().nowMicros();
    operations.addAll(request.failed(client, outcome, sentMicros * 1000, now * 1000));
    String value = request.value();
    if (request.isRewind() && outcome == Outcome.NOT_EXECUTED) {
      rewinds.onNotExecuted(request);
    } else if (value != null && outcome == Outcome.NOT_EXECUTED) {
      history.onNotExecuted(value);
    }
  }

  @Override
  public boolean owesDelivery() {
    return messages.owesDelivery();
  }

  @Override
  public void judge(List<SimNode> all) {
    clients.forEach(KeyspaceClient::forsake);
    sharedHistory.requireDeadlinesKept();
    messages.requireDelivered();
    if (expiries.goneCount() > 0) {
      simulation.coverage().hit("value seen to be gone");
    }
    HistoryVerdict judgement = new HistoryChecker(MAX_CONFIGURATIONS).judge(operations);
    require(judgement.broken().isEmpty(), judgement.text());
    if (!judgement.open().isEmpty()) {
      simulation.coverage().hit("history undecided");
    }
  }
}
