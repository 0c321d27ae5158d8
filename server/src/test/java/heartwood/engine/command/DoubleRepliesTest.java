package heartwood.engine.command;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.util.Objects.requireNonNull;
import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;

import heartwood.resp.RespVersion;
import heartwood.resp.netty.ByteBufReplySink;
import heartwood.testsupport.RealServer;
import heartwood.testsupport.Texts;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.io.IOException;
import java.math.BigDecimal;
import java.math.RoundingMode;
import java.nio.channels.Channels;
import java.nio.channels.SocketChannel;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.function.BiPredicate;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.EnumSource;

/** Compares the text of doubles in replies with Redis 8.8, over all magnitudes. */
@Tag("long")
@ParameterizedClass
@EnumSource(RespVersion.class)
class DoubleRepliesTest {
  private static final int NUMBERS_PER_PIPELINE = 10;

  @AutoClose private final RealRedis redis = RealRedis.start(RealServer.REDIS_8_8);
  @AutoClose private final SocketChannel socket = redis.connect();
  private final RespChannel wire = new RespChannel(socket);
  private final DataServer server = new DataServer();
  private final Random random = new Random(1);
  private final List<String> differences = new ArrayList<>();
  private final RespVersion version;

  DoubleRepliesTest(RespVersion version) throws IOException {
    this.version = version;
    wire.write(List.of("HELLO", version == RespVersion.RESP3 ? "3" : "2"));
    wire.receive();
  }

  @AfterEach
  void nothingElseDiffers() {
    assertThat(differences).isEmpty();
  }

  @Test
  void scoresAreEqualOrTheSameNumberInNoMoreDigits() throws IOException {
    String commands =
        """
        ZADD z INCR # m
        ZSCORE z m
        ZMSCORE z m
        ZRANK z m WITHSCORE
        ZRANGE z 0 -1 WITHSCORES
        ZRANDMEMBER z 1 WITHSCORES
        ZUNION 1 z WITHSCORES
        ZSCAN z 0
        EVAL return(redis.call('ZSCORE','z','m')) 0
        EVAL redis.setresp(3);return(redis.call('ZSCORE','z','m')) 0
        EVAL return{double=tonumber(ARGV[1])} 0 #
        ZPOPMIN z
        ZINCRBY z # m
        BZPOPMAX z 0
        EVAL return(redis.call('ZINCRBY','z',tonumber(ARGV[1]),'m')) 0 #
        ZMPOP 1 z MIN
        """;
    compareForAllNumbers(commands, DoubleRepliesTest::isSameNumber);
  }

  @Test
  void incrementsAndLuaNumbersAreEqual() throws IOException {
    String commands =
        """
        INCRBYFLOAT k #
        INCRBYFLOAT k 0.1
        HINCRBYFLOAT h f #
        HINCRBYFLOAT h f 0.1
        EVAL return(tostring(tonumber(ARGV[1]))) 0 #
        DEL k h
        """;
    compareForAllNumbers(commands, String::equals);
  }

  @Test
  void distancesAreEqualAndCoordinatesHave17Decimals() throws IOException {
    String search = "GEOSEARCH g FROMMEMBER a BYRADIUS 30000 km ASC ";
    for (double scale = 85; scale > 1e-5; scale *= 0.9) {
      double longitude = (random.nextBoolean() ? 2 : -2) * scale;
      compare(
          "GEOADD g 0 0 a " + longitude + " " + random.nextDouble(-scale, scale) + " b",
          String::equals);
      compare("GEODIST g a b\nGEODIST g a b mi\n" + search + "WITHDIST", String::equals);
      compare("GEOPOS g b\n" + search + "WITHCOORD", DoubleRepliesTest::has17Decimals);
    }
  }

  private void compareForAllNumbers(String commands, BiPredicate<String, String> isAllowed)
      throws IOException {
    List<String> numbers = numbers();
    for (int from = 0; from < numbers.size(); from += NUMBERS_PER_PIPELINE) {
      List<String> some =
          numbers.subList(from, Math.min(from + NUMBERS_PER_PIPELINE, numbers.size()));
      compare(some.stream().map(each -> commands.replace("#", each)).collect(joining()), isAllowed);
    }
  }

  private List<String> numbers() {
    List<String> numbers =
        new ArrayList<>(List.of("0", "inf", "-inf", "5e-324", "1.7976931348623157e308"));
    for (int exponent = -323; exponent < 308; exponent++) {
      numbers.add("5e" + exponent);
      numbers.add("-1." + random.nextLong(Long.MAX_VALUE) + "e" + exponent);
    }
    for (int bits = 1; bits < 64; bits++) {
      numbers.add(Long.toString(-1L << bits));
      numbers.add(Long.toString((1L << bits) - 1));
    }
    return numbers;
  }

  /** Redis' algorithm, Grisu2, sometimes misses the shortest text, or picks another 17th digit. */
  private static boolean isSameNumber(String ours, String theirs) {
    double value = Double.parseDouble(theirs);
    boolean isPlainInteger = value == Math.rint(value) && Math.abs(value) <= 0x1p62;
    return !isPlainInteger
        && Double.parseDouble(ours) == value
        && (digits(ours) < digits(theirs)
            || (digits(ours) == 17 && ours.length() == theirs.length()));
  }

  private static int digits(String number) {
    return new BigDecimal(number).stripTrailingZeros().precision();
  }

  private static boolean has17Decimals(String ours, String theirs) {
    BigDecimal exact = new BigDecimal(Double.parseDouble(theirs));
    return exact
        .setScale(17, RoundingMode.HALF_EVEN)
        .stripTrailingZeros()
        .toPlainString()
        .equals(ours);
  }

  /** Runs each line on both servers. The predicate gets our number and Redis', if they differ. */
  private void compare(String commands, BiPredicate<String, String> isAllowed) throws IOException {
    List<String> lines = commands.lines().toList();
    String requests =
        lines.stream().map(line -> Texts.request(line.split(" ", -1))).collect(joining());
    Channels.newOutputStream(socket).write(requests.getBytes(ISO_8859_1));
    for (String command : lines) {
      String ours = call(Arguments.of(command.split(" ", -1)));
      String theirs = wire.receive();
      if (!ours.equals(theirs)) {
        compareParts(command, partsOf(ours), partsOf(theirs), isAllowed);
      }
    }
  }

  private void compareParts(
      String command,
      List<String> ours,
      List<String> theirs,
      BiPredicate<String, String> isAllowed) {
    assertThat(ours).as(command).hasSameSizeAs(theirs);
    for (int i = 0; i < ours.size(); i++) {
      if (!ours.get(i).equals(theirs.get(i)) && !isAllowed.test(ours.get(i), theirs.get(i))) {
        differences.add(command + ": " + ours.get(i) + ", not " + theirs.get(i));
      }
    }
  }

  /** The types and values of a reply, without the lengths of strings. */
  private static List<String> partsOf(String reply) {
    return reply
        .replaceAll("(?m)^\\$\\d+", "bulk")
        .replaceAll("(?m)^,", "double\n")
        .lines()
        .toList();
  }

  private String call(Arguments args) {
    ByteBuf reply = Unpooled.buffer();
    CommandSpec spec = requireNonNull(server.table.lookup(args));
    server.write(spec, args, new ByteBufReplySink(reply, version));
    server.endEntry();
    return reply.toString(ISO_8859_1);
  }
}
