package heartwood.engine.command.acl;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import heartwood.engine.command.Arguments;
import heartwood.engine.command.CommandSpec;
import heartwood.engine.command.CommandTable;
import heartwood.engine.command.RandomRequests;
import heartwood.engine.command.RealRedis;
import heartwood.engine.command.spec.AclCategory;
import heartwood.engine.command.spec.CommandTrait;
import heartwood.server.command.FakeNode;
import heartwood.server.config.ConfigException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/**
 * Random rules and requests get the same verdicts as in a real Redis. {@code -Dacl.users=20000}
 * runs more, {@code -Dseed} others, and {@code -Dredis.server} chooses the server.
 */
class AclVerdictsTest {
  private static final int USERS = Integer.getInteger("acl.users", 300);
  private static final long SEED = Long.getLong("seed", 1);
  private static final int REQUESTS = 20;

  private static final List<String> NAMES = List.of("a:1", "a:2", "b:1", "ab", "a:*", "0");
  private static final List<String> PATTERNS = List.of("a:*", "b:*", "a*", "?:1", "[ab]:2", "ab");
  private static final List<String> WORDS =
      List.of(
          ("allkeys resetkeys ~* %R~* %W~* allchannels resetchannels &* +@all +@all allcommands"
                  + " -@all nocommands +select|0 +get|a:1 -select|0 +config|get|x +client|nosuch"
                  + " +@nosuch +nosuch %X~a bogus")
              .split(" ", -1));
  private static final List<String> WORDS_OF_USER =
      List.of("on off nopass resetpass >pw <pw #short clearselectors reset".split(" ", -1));

  private final Random random = new Random(SEED);
  private final RandomRequests requests = new RandomRequests(random, argument -> any(NAMES));
  private final CommandTable table = new FakeNode().table;
  private final Users users = new Users(table);

  /** The commands that the rules of the present user mention, and some others. */
  private List<CommandSpec> favourites = List.of();

  AclVerdictsTest() throws ConfigException {}

  @Test
  void verdictsEqualThoseOfRedis() {
    Map<String, Integer> counts = new TreeMap<>();
    try (RealRedis redis = RealRedis.start()) {
      List<CommandSpec> common =
          table.all().stream().filter(each -> isCommon(each, redis)).toList();
      for (int i = 0; i < USERS; i++) {
        favourites = Stream.generate(() -> any(common)).limit(6).toList();
        redis.send("ACL", "DELUSER", "u");
        redis.send("ACL", "SETUSER", "u");
        User user = User.empty(1, "u");
        for (int change = 0; change < 4; change++) {
          user = change(user, redis);
        }
        for (int j = 0; j < REQUESTS; j++) {
          counts.merge(compare(user, requests.next(any(favourites)), redis), 1, Integer::sum);
        }
      }
    }
    System.out.println("verdicts: " + counts);
    assertThat(counts).containsKeys("OK", "COMMAND", "KEY", "CHANNEL");
  }

  /** Commands that need all keys are left out: Redis lets any user run them. */
  private static boolean isCommon(CommandSpec command, RealRedis redis) {
    return !command.isContainer()
        && !command.isIn(AclCategory.HISTORY)
        && !command.name().startsWith("wait") // Only later releases count it as blocking.
        && !command.has(CommandTrait.READS_ALL_KEYS)
        && !command.has(CommandTrait.WRITES_ALL_KEYS)
        && !redis.send("COMMAND", "INFO", command.name()).equals("*1\r\n$-1\r\n");
  }

  /** Applies random rules on both sides. The user passes through its row, as in a node. */
  private User change(User user, RealRedis redis) {
    List<String> rules = new ArrayList<>();
    for (int count = 1 + random.nextInt(4); count > 0; count--) {
      int kind = random.nextInt(12);
      if (kind == 0) {
        rules.addAll(List.of("(" + rule(), rule(), "+" + any(favourites).name() + ")"));
      } else {
        rules.add(kind == 1 ? any(WORDS_OF_USER) : rule());
      }
    }
    String theirs = redis.send(words("ACL SETUSER u", rules));
    User changed = null;
    try {
      changed = UserFormat.decode("u", UserFormat.encode(user.with(Rules.prepare(rules, table))));
    } catch (RuleException e) {
      assertThat(theirs).as("%s after %s: %s", rules, user.rules(), e.reason()).startsWith("-ERR");
      return user;
    }
    assertThat(theirs).as("%s after %s", rules, user.rules()).isEqualTo("+OK\r\n");
    return changed;
  }

  private String rule() {
    String sign = random.nextInt(3) == 0 ? "-" : "+";
    CommandSpec command = any(favourites);
    String container = command.facts().container();
    return switch (random.nextInt(8)) {
      case 0 -> any(WORDS);
      case 1 -> "~" + any(PATTERNS);
      case 2 -> any(List.of("%R~", "%W~", "%rw~")) + any(PATTERNS);
      case 3 -> "&" + any(PATTERNS);
      case 4, 5 -> sign + "@" + any(List.copyOf(command.facts().categories())).word();
      case 6 -> sign + (container == null ? command.name() : container);
      default -> sign + command.name();
    };
  }

  /** Returns the kind of the verdict. */
  private String compare(User user, List<String> request, RealRedis redis) {
    String theirs = redis.send(words("ACL DRYRUN u", request));
    Arguments args = Arguments.of(request.toArray(String[]::new));
    if (!requireNonNull(table.called(args)).accepts(args.count())
        || theirs.contains("wrong number of arguments")) {
      return "ARITY"; // For example an option that this Redis lacks.
    }
    Denial denial = users.check(user, args, false);
    assertThat(verdictOf(denial))
        .as("%s as %s, -Dseed=%d", request, user.rules(), SEED)
        .isEqualTo(theirs.substring(Math.max(0, theirs.indexOf("no permissions"))).strip());
    return denial == null ? "OK" : denial.reason().name();
  }

  /** Releases of Redis differ in the words before these. */
  private static String verdictOf(@Nullable Denial denial) {
    return denial == null ? "+OK" : denial.explanation("u").substring("User u has ".length());
  }

  private static String[] words(String head, List<String> tail) {
    return Stream.concat(Arrays.stream(head.split(" ", -1)), tail.stream()).toArray(String[]::new);
  }

  private <T> T any(List<T> choices) {
    return choices.get(random.nextInt(choices.size()));
  }
}
