package heartwood.tools.client;

import heartwood.engine.command.acl.CopyKeys;
import heartwood.engine.command.feed.FeedName;
import heartwood.resp.Reply;
import heartwood.tools.console.Failure;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/**
 * The rights that a subcommand needs, as examples of the requests that it sends. It asks a node
 * about them before it changes anything. docs/reference/access-rules.md has the same rights as
 * rules. Immutable.
 */
public final class ToolRights {
  private static final String READ_ALL = "%R~*";
  private static final String WRITE_ALL = "~*";
  private static final Duration TIMEOUT = Duration.ofSeconds(2);

  public static final ToolRights REWIND =
      new ToolRights(
          WRITE_ALL,
          "REWIND DB TO now",
          "TIMELINE RESOLVE now",
          "TIMELINE NOW",
          "TIMELINE AUTHORS now now",
          "TIMELINE CONFLICTS key now now",
          "TIMELINE PIN name now",
          "TIMELINE UNPIN name");
  public static final ToolRights ERASE =
      new ToolRights(
          WRITE_ALL,
          "TIMELINE KEYS *",
          "TIMELINE PURGE key",
          "TIMELINE INFO",
          "TIMELINE UNPIN name",
          "EXISTS key",
          "HISTORY key",
          "RAFT MEMBERS",
          "RAFT APPLIED",
          "RAFT ERASE 1");

  public static final ToolRights CHANGES =
      new ToolRights(
          READ_ALL,
          "TIMELINE INFO",
          "TIMELINE RESOLVE now",
          "XREAD STREAMS " + FeedName.PREFIX + "* 0");
  public static final ToolRights WRITERS = new ToolRights(READ_ALL, "TIMELINE WRITERS now now");
  public static final ToolRights DIFF = new ToolRights(READ_ALL, "TIMELINE SUMMARY now now");
  public static final ToolRights EXPORT = new ToolRights(READ_ALL, "EXPORT");
  public static final ToolRights IMPORT_ABORT =
      new ToolRights(WRITE_ALL, "IMPORT STATUS", "IMPORT END");

  /** An import may send any read or write of data. A few stand for their categories. */
  public static final ToolRights IMPORT =
      IMPORT_ABORT.and(
          "IMPORT BEGIN position",
          "IMPORT APPLY position position 0",
          "IMPORT READ key",
          "INFO",
          "FUNCTION LIST",
          "SELECT 1",
          "SCAN 0",
          "TYPE key",
          "MSET key value",
          "HSET key field value");

  /** A few writes stand for their category. A copy also asks about each key that it writes. */
  public static final ToolRights COPY =
      new ToolRights(
              "~" + CopyKeys.PREFIX + "*",
              "INFO",
              "TIME",
              "TIMELINE NOW",
              "CLIENT SETNAME name",
              "MULTI",
              "ONCE token EXEC")
          .and(
              Stream.of(
                      "TIMELINE WATCH @0 KEY",
                      "EXISTS KEY",
                      "HSCAN KEY 0",
                      "DEL KEY",
                      "RENAME KEY KEY",
                      "PEXPIRE KEY 1",
                      "SET KEY value",
                      "HSET KEY field value",
                      "RPUSH KEY element",
                      "SADD KEY member",
                      "ZADD KEY 1 member",
                      "XADD KEY * field value",
                      "RESTORE KEY 0 payload")
                  .map(request -> request.replace("KEY", CopyKeys.PREFIX))
                  .toArray(String[]::new));

  /** An import that only lists what it would do. */
  public static final ToolRights IMPORT_CHECK =
      new ToolRights(READ_ALL, "IMPORT STATUS", "INFO", "FUNCTION LIST");

  public static final ToolRights SANDBOX =
      new ToolRights(
          READ_ALL,
          "RAFT STATUS",
          "RAFT APPLIED",
          "RAFT COPY",
          "RAFT READCOPY 1",
          "RAFT READLOG 1 1 1 1");
  public static final ToolRights BACKUP = SANDBOX.and("RAFT BACKEDUP");
  public static final ToolRights ARCHIVE = BACKUP.and("RAFT MEMBERS", "RAFT ARCHIVED 1");
  public static final ToolRights STATUS = new ToolRights(READ_ALL, "INFO");
  public static final ToolRights USAGE = STATUS.and("TIMELINE USAGE *");
  public static final ToolRights BUG_REPORT =
      STATUS.and("RAFT STATUS", "RAFT MEMBERS", "RAFT REPORT part", "CONFIG GET *", "SLOWLOG GET");
  public static final String SHORTEN = "TIMELINE SET history-retention 0";
  public static final ToolRights DEFRAG = STATUS.and("RAFT DEFRAG");
  public static final ToolRights ADD = STATUS.and("RAFT ADD member", "RAFT MEMBERS", "WAIT 1 1");
  public static final ToolRights REMOVE = STATUS.and("RAFT REMOVE 1", "RAFT MEMBERS");

  /** The rule that the user lacks if a request is refused for its keys. */
  private final String keyRule;

  private final List<String> requests;

  private ToolRights(String keyRule, String... requests) {
    this.keyRule = keyRule;
    this.requests = List.of(requests);
  }

  /** Adds the rights for more requests to a copy. Spaces separate the words of a request. */
  public ToolRights and(String... more) {
    List<String> all = new ArrayList<>(requests);
    all.addAll(List.of(more));
    return new ToolRights(keyRule, all.toArray(String[]::new));
  }

  /** Adds the right to select a database, unless it is 0, in which a connection begins. */
  public ToolRights in(int database) {
    return database == 0 ? this : and("SELECT " + database);
  }

  /**
   * Fails if the first node that answers finds rights missing. Any other trouble is left to the
   * subcommand's own requests, which explain it.
   */
  public void require(List<ClientOptions> nodes) {
    require(nodes, TIMEOUT);
  }

  /** Like the other method, but waits this long for each reply. */
  public void require(List<ClientOptions> nodes, Duration timeout) {
    for (ClientOptions node : nodes) {
      Set<String> missing;
      try (RedisClient client = RedisClient.logIn(node.withTimeout(timeout))) {
        missing = missing(client);
      } catch (IOException e) {
        continue;
      } catch (Failure refusedLogin) {
        return;
      }
      if (missing.isEmpty()) {
        return;
      }
      throw Failure.failed(
          "the user "
              + (node.user().isEmpty() ? "default" : node.user())
              + " lacks rights, so nothing was done. Add them with ACL SETUSER: "
              + String.join(" ", missing));
    }
  }

  private Set<String> missing(RedisClient client) throws IOException {
    Set<String> missing = new LinkedHashSet<>();
    for (String request : requests) {
      if (client.call(("ACL CHECK " + request).split(" ", -1)) instanceof Reply.Array denial) {
        boolean isCommand = Words.text(denial.elements().get(0)).equals("command");
        missing.add(isCommand ? "+" + Words.text(denial.elements().get(1)) : keyRule);
      }
    }
    return missing;
  }
}
