package heartwood.engine.types.zset.geo;

import heartwood.engine.command.Arguments;
import heartwood.engine.command.CommandTable;
import heartwood.engine.command.Errors;
import heartwood.engine.command.Numbers;
import heartwood.engine.command.OptionCursor;
import heartwood.engine.command.data.common.GeoPoint;
import heartwood.engine.command.data.common.LongDouble;
import heartwood.engine.keyspace.Keyspace;
import heartwood.engine.types.zset.SortedSetCommands;
import heartwood.engine.types.zset.SortedSetValue;
import heartwood.engine.types.zset.geo.GeoRequest.Form;
import heartwood.resp.ReplySink;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Commands on places. Places are stored in sorted sets, so all sorted set commands work on them
 * too. See {@link GeoCell} for the scores.
 */
public final class GeoCommands {
  private GeoCommands() {}

  public static void register(CommandTable table) {
    table.write("geoadd", GeoCommands::geoadd);
    table.read("geodist", GeoCommands::geodist);
    table.read("geohash", GeoCommands::geohash);
    table.read("geopos", GeoCommands::geopos);
    search(table, "georadius", Form.RADIUS);
    search(table, "georadiusbymember", Form.RADIUS_BY_MEMBER);
    table.read(
        "geosearch", (args, keyspace, reply) -> search(args, keyspace, reply, Form.SEARCH, false));
    table.write(
        "geosearchstore",
        (args, keyspace, reply) -> search(args, keyspace, reply, Form.SEARCH, true));
  }

  private static void search(CommandTable table, String name, Form form) {
    String reader = name + "_ro";
    table.read(reader, (args, keyspace, reply) -> search(args, keyspace, reply, form, false));
    table.writeOrRead(
        name, reader, (args, keyspace, reply) -> search(args, keyspace, reply, form, true));
  }

  /**
   * GEOADD key [NX | XX] [CH] longitude latitude member [...]: ZADD with places instead of scores.
   */
  private static void geoadd(Arguments args, Keyspace keyspace, ReplySink reply) {
    OptionCursor words = new OptionCursor(args, 2);
    boolean isNx = false;
    boolean isXx = false;
    while (words.hasNext()) {
      if (words.tryTake("nx")) {
        isNx = true;
      } else if (words.tryTake("xx")) {
        isXx = true;
      } else if (!words.tryTake("ch")) {
        break;
      }
    }
    int first = words.position();
    if (words.remaining() % 3 != 0 || (isNx && isXx)) {
      throw Errors.syntax();
    }
    List<byte[]> zadd = new ArrayList<>();
    for (int i = 0; i < first; i++) {
      zadd.add(args.bytes(i));
    }
    for (int i = first; i < args.count(); i += 3) {
      GeoCell cell = GeoCell.of(GeoArguments.requirePoint(args, i), GeoCell.MAX_STEP);
      zadd.add(Numbers.digits((long) cell.firstScore()));
      zadd.add(args.bytes(i + 2));
    }
    SortedSetCommands.zadd(Arguments.of(zadd.toArray(new byte[0][])), keyspace, reply);
  }

  /** GEODIST key member1 member2 [M | KM | FT | MI]: replies with the distance, or null. */
  private static void geodist(Arguments args, Keyspace keyspace, ReplySink reply) {
    if (args.count() > 5) {
      throw Errors.syntax();
    }
    double unit = args.count() == 5 ? GeoArguments.requireUnit(args, 4) : 1;
    SortedSetValue set = SortedSetValue.open(keyspace, args.bytes(1));
    GeoPoint from = pointOf(set, args, 2);
    GeoPoint to = pointOf(set, args, 3);
    if (from == null || to == null) {
      reply.nullBulk();
    } else {
      reply.bulk(GeoArguments.distance(from.metresTo(to) / unit));
    }
  }

  private static @Nullable GeoPoint pointOf(SortedSetValue set, Arguments args, int member) {
    Double score = set.score(args.bytes(member));
    return score == null ? null : GeoCell.ofScore(score).centre();
  }

  /** GEOHASH key [member ...]: replies with the standard geohash of each, or null. */
  private static void geohash(Arguments args, Keyspace keyspace, ReplySink reply) {
    SortedSetValue set = SortedSetValue.open(keyspace, args.bytes(1));
    reply.array(args.count() - 2);
    for (int i = 2; i < args.count(); i++) {
      GeoPoint point = pointOf(set, args, i);
      if (point == null) {
        reply.nullBulk();
      } else {
        reply.bulk(GeoCell.geohash(point));
      }
    }
  }

  /** GEOPOS key [member ...]: replies with the longitude and latitude of each, or null. */
  private static void geopos(Arguments args, Keyspace keyspace, ReplySink reply) {
    SortedSetValue set = SortedSetValue.open(keyspace, args.bytes(1));
    reply.array(args.count() - 2);
    for (int i = 2; i < args.count(); i++) {
      GeoPoint point = pointOf(set, args, i);
      if (point == null) {
        reply.nullArray();
      } else {
        reply(point, reply);
      }
    }
  }

  static void reply(GeoPoint point, ReplySink reply) {
    reply.array(2);
    for (double degrees : new double[] {point.longitude(), point.latitude()}) {
      String digits = new String(LongDouble.of(degrees).digits(), StandardCharsets.US_ASCII);
      reply.doubleValue(degrees, digits);
    }
  }

  /**
   * GEOSEARCH key [...], GEOSEARCHSTORE destination source [...], GEORADIUS and so on: reply with
   * the members in an area, or store them and reply with their number.
   */
  private static void search(
      Arguments args, Keyspace keyspace, ReplySink reply, Form form, boolean mayStore) {
    boolean isSearch = form == Form.SEARCH;
    SortedSetValue set = SortedSetValue.open(keyspace, args.bytes(isSearch && mayStore ? 2 : 1));
    GeoRequest request = GeoRequest.parse(args, keyspace, set, form, mayStore);
    GeoSearch search = GeoSearch.run(request, set, keyspace);
    if (request.destination() == 0) {
      search.reply(reply);
    } else {
      String event = isSearch ? "geosearchstore" : "georadiusstore";
      reply.integer(search.store(args.bytes(request.destination()), event));
    }
  }
}
