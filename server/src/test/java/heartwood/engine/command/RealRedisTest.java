package heartwood.engine.command;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import heartwood.engine.command.spec.AclCategory;
import heartwood.server.command.FakeConnection;
import heartwood.server.command.FakeNode;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;
import org.assertj.core.api.SoftAssertions;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** What the command files and the connection commands say, compared with Redis 7.0. */
class RealRedisTest {
  private static final int ARITY = 1;
  private static final int FLAGS = 2;
  private static final int TIPS = 7;
  private static final int KEY_SPECS = 8;

  private static final List<String> ON_ALL_NODES =
      List.of("request_policy:all_nodes", "response_policy:all_succeeded");

  /**
   * Tips that Redis 7.4 has changed, sorted. To split MSETNX among shards, as those of 7.0 allow,
   * would lose what it is for.
   */
  private static final Map<String, List<String>> TIPS_OF_REDIS_7_4 =
      Map.of(
          "acl|deluser",
          ON_ALL_NODES,
          "acl|save",
          ON_ALL_NODES,
          "acl|setuser",
          ON_ALL_NODES,
          "msetnx",
          List.of(),
          "randomkey",
          List.of(
              "nondeterministic_output", "request_policy:all_shards", "response_policy:special"),
          "scan",
          List.of("nondeterministic_output", "request_policy:special", "response_policy:special"),
          "latency|reset",
          List.of("request_policy:all_nodes", "response_policy:agg_sum"));

  /** Commands that take three arguments or more since Redis 7.2. */
  private static final List<String> ARITY_IS_THREE =
      List.of("command|getkeys", "command|getkeysandflags", "zrank", "zrevrank");

  /** Commands with an argument that Redis 7.0 does not have: NOVALUES, WITHSCORE and others. */
  private static final List<String> HAS_MORE_ARGUMENTS =
      List.of(
          "bitop",
          "client|kill",
          "client|list",
          "geosearch",
          "geosearchstore",
          "hscan",
          "set",
          "xadd",
          "xreadgroup",
          "xtrim",
          "zinter",
          "zinterstore",
          "zscan",
          "zunion",
          "zunionstore",
          "zrank",
          "zrevrank");

  private static final List<String> TAKES_ONLY_NO_ONE = List.of("replicaof", "slaveof");

  private static final List<String> NEWER_THAN_REDIS_7_0 =
      List.of(
          "client|capa",
          "client|setinfo",
          "client|no-touch",
          "cluster|myshardid",
          "delex",
          "delifeq",
          "digest",
          "hexpire",
          "hotkeys",
          "hotkeys|get",
          "hotkeys|help",
          "hotkeys|reset",
          "hotkeys|start",
          "hotkeys|stop",
          "hexpireat",
          "hexpiretime",
          "hgetdel",
          "hgetex",
          "hpersist",
          "hpexpire",
          "hpexpireat",
          "hpexpiretime",
          "hpttl",
          "hsetex",
          "httl",
          "increx",
          "msetex",
          "waitaof",
          "xackdel",
          "xcfgset",
          "xdelex",
          "xnack");

  @SuppressWarnings("NullAway.Init")
  @AutoClose
  private static RealRedis redis;

  @BeforeAll
  static void startRedis() {
    redis = RealRedis.start();
  }

  @BeforeEach
  void forgetTheTestBefore() {
    redis.send("RESET");
  }

  @Test
  void commandInfoMatchesRedis() throws Exception {
    FakeNode node = new FakeNode();
    FakeConnection connection = node.connect(PortKind.REDIRECT);
    SoftAssertions softly = new SoftAssertions();
    for (String name : existingInRedis(node)) {
      assertThat(node.table.named(name)).as(name).isNotNull();
      Object ours = RespTree.parsePlain(node.send(connection, "command", "info", name));
      List<Object> theirs = facts(RespTree.parsePlain(redis.send("COMMAND", "INFO", name)));
      if (TIPS_OF_REDIS_7_4.containsKey(name)) {
        theirs.set(TIPS, TIPS_OF_REDIS_7_4.get(name));
      }
      if (theirs.get(FLAGS) instanceof List<?> flags && flags.contains("+blocking")) {
        // Later versions of Redis let scripts call these, without a wait.
        theirs.set(FLAGS, flags.stream().filter(flag -> !flag.equals("+noscript")).toList());
      }
      if (name.equals("bgsave") || name.equals("bgrewriteaof")) {
        // Heartwood refuses it in a transaction.
        theirs.set(FLAGS, List.of("+admin", "+no_async_loading", "+no_multi", "+noscript"));
      }
      if (ARITY_IS_THREE.contains(name)) {
        theirs.set(ARITY, -3L);
      }

      softly.assertThat(facts(ours)).as(name).isEqualTo(theirs);
    }
    softly.assertAll();
  }

  @Test
  void everyCommandOfTheCollectionTypesExists() throws Exception {
    CommandTable table = new FakeNode().table;
    for (String category : List.of("hash", "bitmap", "list", "set", "sortedset", "stream", "geo")) {
      List<?> names = (List<?>) RespTree.parsePlain(redis.send("ACL", "CAT", category));
      assertThat(names).isNotEmpty().allMatch(name -> table.named(name.toString()) != null);
    }
  }

  @Test
  void commandDocsHaveTheArgumentsThatRedisHas() throws Exception {
    FakeNode node = new FakeNode();
    FakeConnection connection = node.connect(PortKind.REDIRECT);
    SoftAssertions softly = new SoftAssertions();
    for (String name : existingInRedis(node)) {
      Map<Object, Object> ours = docs(node.send(connection, "command", "docs", name));
      Map<Object, Object> theirs = docs(redis.send("COMMAND", "DOCS", name));
      theirs.remove("doc_flags", List.of("+syscmd")); // No command is marked as internal here.

      for (String field : List.of("group", "since", "deprecated_since", "doc_flags")) {
        softly.assertThat(ours.get(field)).as(name).isEqualTo(theirs.get(field));
      }
      if (!HAS_MORE_ARGUMENTS.contains(name) && !TAKES_ONLY_NO_ONE.contains(name)) {
        softly
            .assertThat(arguments(ours.get("arguments")))
            .as(name)
            .isEqualTo(arguments(theirs.get("arguments")));
      }
      softly.assertThat(ours.get("summary")).as(name).isNotEqualTo(theirs.get("summary"));
    }
    softly.assertAll();
  }

  @Test
  void connectionCommandsAnswerByteForByteAlike() throws Exception {
    FakeNode node = new FakeNode();
    FakeConnection connection = node.connect(PortKind.PROXY);
    SoftAssertions softly = new SoftAssertions();
    for (String protocol : List.of("2", "3")) {
      redis.send("HELLO", protocol);
      node.send(connection, "HELLO " + protocol);
      for (String line : SameReplies.LINES) {
        String ours = node.send(connection, line);
        String theirs = redis.send(line.split(" ", -1));

        softly
            .assertThat(withoutOurCategory(ours))
            .as("RESP%s %s", protocol, line)
            .isEqualTo(theirs);
      }
    }
    softly.assertAll();
  }

  /** ACL CAT as if there were no past. */
  private static String withoutOurCategory(String reply) {
    String ours = "$7\r\nhistory\r\n";
    return reply.endsWith(ours)
        ? reply.substring(0, reply.length() - ours.length()).replaceFirst("[*]22\r", "*21\r")
        : reply;
  }

  @Test
  void aclCategoriesMatchRedisPlusModulesAndTimeTravel() throws Exception {
    FakeNode node = new FakeNode();

    String ours = node.send(node.connect(PortKind.PROXY), "ACL CAT");

    assertThat(
            ours.replace("*24", "*21")
                .replace("$4\r\njson\r\n$6\r\nsearch\r\n$7\r\nhistory\r\n", ""))
        .isEqualTo(redis.send("ACL", "CAT"));
  }

  @Test
  @Tag("long")
  void authenticationBehavesAsInRedis() throws Exception {
    FakeNode node = new FakeNode("--requirepass", "secret");
    FakeConnection connection = node.connect(PortKind.PROXY);
    try (RealRedis guarded = RealRedis.start("--requirepass", "secret")) {
      SoftAssertions softly = new SoftAssertions();
      for (String line : SameReplies.BEFORE_AND_AFTER_AUTH) {
        String theirs = guarded.send(line.split(" ", -1));

        softly.assertThat(node.send(connection, line)).as(line).isEqualTo(theirs);
      }
      softly.assertAll();
    }
  }

  private static List<String> existingInRedis(FakeNode node) {
    List<String> names = new ArrayList<>();
    for (String name : new TreeSet<>(node.table.describedNames())) {
      CommandSpec command = node.table.named(name);
      if (command != null && command.isIn(AclCategory.HISTORY)) {
        continue; // Redis forgets.
      }
      boolean exists = !redis.send("COMMAND", "INFO", name).equals("*1\r\n$-1\r\n");
      boolean isOurs = requireNonNull(command).facts().since().startsWith("0.");
      assertThat(exists || isOurs || NEWER_THAN_REDIS_7_0.contains(name)).as(name).isTrue();
      if (exists) {
        names.add(name);
      }
    }
    return names;
  }

  /** COMMAND INFO's first nine values; sets in one order, without Redis' notes. */
  private static List<Object> facts(Object reply) {
    List<?> info = (List<?>) ((List<?>) reply).get(0);
    List<Object> facts = new ArrayList<>();
    for (int i = 0; i <= KEY_SPECS; i++) {
      Object value = info.get(i);
      if (i == KEY_SPECS) {
        facts.add(((List<?>) value).stream().map(RealRedisTest::withoutNotes).toList());
      } else if (value instanceof List<?> set) {
        facts.add(set.stream().map(String::valueOf).sorted().toList());
      } else {
        facts.add(value);
      }
    }
    return facts;
  }

  private static Object withoutNotes(Object keySpec) {
    Map<Object, Object> fields = map(keySpec);
    fields.remove("notes");
    return fields;
  }

  private static Map<Object, Object> docs(String reply) {
    return map(((List<?>) RespTree.parsePlain(reply)).get(1));
  }

  /** The arguments as Redis 7.0 has them; the display text came later, "since" is left out. */
  private static Object arguments(@Nullable Object arguments) {
    if (arguments == null) {
      return List.of();
    }
    List<Object> result = new ArrayList<>();
    for (Object argument : (List<?>) arguments) {
      Map<Object, Object> fields = map(argument);
      fields.remove("display_text");
      fields.remove("since");
      fields.remove("deprecated_since");
      fields.computeIfPresent("name", (key, name) -> ((String) name).replace(':', '-'));
      fields.computeIfPresent("arguments", (key, parts) -> arguments(parts));
      result.add(fields);
    }
    return result;
  }

  private static Map<Object, Object> map(Object flat) {
    return new HashMap<>(Replies.map(flat));
  }
}
