package heartwood.engine.types.zset.geo;

import heartwood.engine.command.Arguments;
import heartwood.engine.command.CommandException;
import heartwood.engine.command.Errors;
import heartwood.engine.command.Numbers;
import heartwood.engine.command.data.common.FoundBytes;
import heartwood.engine.command.data.common.GeoPoint;
import heartwood.engine.keyspace.Keyspace;
import heartwood.engine.types.zset.Scores;
import heartwood.engine.types.zset.SortedSetValue;
import heartwood.engine.version.Feature;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The arguments of GEOSEARCH, GEORADIUS and related commands. The arguments are checked in Redis'
 * order, and a missing member is an error only if the sorted set exists. Confined to one command.
 */
final class GeoRequest {
  /** How a command names the area. */
  enum Form {
    /** {@code longitude latitude radius unit} */
    RADIUS,
    /** {@code member radius unit} */
    RADIUS_BY_MEMBER,
    /** With options: {@code FROMMEMBER}, {@code BYBOX} and so on. */
    SEARCH
  }

  enum Order {
    NONE,
    NEAREST_FIRST,
    FARTHEST_FIRST
  }

  /** The memory that a vertex of a polygon needs. */
  private static final int VERTEX_BYTES = 40;

  private final Arguments args;
  private final Keyspace keyspace;
  private final SortedSetValue set;
  private final Form form;
  private final boolean mayStore;

  private @Nullable GeoPoint centre;
  private boolean isFromMember;
  private boolean isFromPlace;
  private boolean isCircle;
  private boolean isBox;
  private @Nullable GeoPolygon polygon;
  private double radius;
  private double width;
  private double height;

  /** The length in metres of the unit in which distances are shown and stored. */
  private double unit = 1;

  private boolean withDistance;
  private boolean withHash;
  private boolean withPlace;
  private Order order = Order.NONE;
  private long count;
  private boolean isAny;
  private int destination;
  private boolean storesDistance;

  private GeoRequest(
      Arguments args, Keyspace keyspace, SortedSetValue set, Form form, boolean mayStore) {
    this.args = args;
    this.keyspace = keyspace;
    this.set = set;
    this.form = form;
    this.mayStore = mayStore;
  }

  /**
   * @param set the sorted set to search
   * @param mayStore whether the command may write its result to a key
   */
  static GeoRequest parse(
      Arguments args, Keyspace keyspace, SortedSetValue set, Form form, boolean mayStore) {
    GeoRequest request = new GeoRequest(args, keyspace, set, form, mayStore);
    int i = request.parseBeginning();
    while (i < args.count()) {
      i += 1 + request.parseOption(i, args.count() - i - 1);
    }
    request.requireConsistent();
    return request;
  }

  /** Parses the positional arguments, and returns the position that follows them. */
  private int parseBeginning() {
    switch (form) {
      case RADIUS -> {
        centre = GeoArguments.requirePoint(args, 2);
        parseRadius(4);
        return 6;
      }
      case RADIUS_BY_MEMBER -> {
        if (set.exists()) {
          parseMember(2);
          parseRadius(3);
        }
        return 5;
      }
      default -> {
        destination = mayStore ? 1 : 0;
        return mayStore ? 3 : 2;
      }
    }
  }

  /** Reads an option and returns the number of arguments that it has. */
  private int parseOption(int i, int left) {
    if (args.is(i, "withdist")) {
      withDistance = true;
    } else if (args.is(i, "withhash")) {
      withHash = true;
    } else if (args.is(i, "withcoord")) {
      withPlace = true;
    } else if (args.is(i, "any")) {
      isAny = true;
    } else if (args.is(i, "asc")) {
      order = Order.NEAREST_FIRST;
    } else if (args.is(i, "desc")) {
      order = Order.FARTHEST_FIRST;
    } else if (args.is(i, "count") && left >= 1) {
      parseCount(i + 1);
      return 1;
    } else {
      return form == Form.SEARCH ? parseSearchOption(i, left) : parseStoreOption(i, left);
    }
    return 0;
  }

  private void parseCount(int argument) {
    count = Numbers.requireLong(args, argument);
    if (count <= 0) {
      throw new CommandException("ERR COUNT must be > 0");
    }
  }

  private int parseStoreOption(int i, int left) {
    boolean isDistance = args.is(i, "storedist");
    if (!mayStore || left < 1 || !(isDistance || args.is(i, "store"))) {
      throw Errors.syntax();
    }
    destination = i + 1;
    storesDistance = isDistance;
    return 1;
  }

  private int parseSearchOption(int i, int left) {
    if (args.is(i, "storedist") && mayStore) {
      storesDistance = true;
      return 0;
    } else if (args.is(i, "bypolygon") && left >= 2 && keyspace.has(Feature.REDIS_8_OPTIONS)) {
      return parsePolygon(i + 1);
    } else if (polygon != null) {
      throw Errors.syntax();
    } else if (args.is(i, "frommember") && left >= 1 && !isFromPlace) {
      isFromMember = true;
      if (set.exists()) {
        parseMember(i + 1);
      }
      return 1;
    } else if (args.is(i, "fromlonlat") && left >= 2 && !isFromMember) {
      isFromPlace = true;
      centre = GeoArguments.requirePoint(args, i + 1);
      return 2;
    } else if (args.is(i, "byradius") && left >= 2 && !isBox) {
      parseRadius(i + 1);
      return 2;
    } else if (args.is(i, "bybox") && left >= 3 && !isCircle) {
      parseBox(i + 1);
      return 3;
    }
    throw Errors.syntax();
  }

  private void parseMember(int argument) {
    Double score = set.score(args.bytes(argument));
    if (score == null) {
      throw new CommandException("ERR could not decode requested zset member");
    }
    centre = GeoCell.ofScore(score).centre();
  }

  private void parseRadius(int argument) {
    radius = Scores.require(args, argument, "ERR need numeric radius");
    if (radius < 0) {
      throw new CommandException("ERR radius cannot be negative");
    }
    unit = GeoArguments.requireUnit(args, argument + 1);
    isCircle = true;
  }

  private void parseBox(int argument) {
    width = Scores.require(args, argument, "ERR need numeric width");
    height = Scores.require(args, argument + 1, "ERR need numeric height");
    if (width < 0 || height < 0) {
      throw new CommandException("ERR height or width cannot be negative");
    }
    unit = GeoArguments.requireUnit(args, argument + 2);
    isBox = true;
  }

  /** Reads {@code count longitude latitude ...}, and returns the number of these arguments. */
  private int parsePolygon(int argument) {
    if (isFromMember || isFromPlace || isCircle || isBox) {
      throw Errors.syntax();
    }
    long vertexCount = Numbers.requireLong(args, argument, "ERR invalid number of vertices");
    if (vertexCount < 3 || vertexCount > (args.count() - argument - 1) / 2) {
      throw new CommandException("ERR GEOSEARCH BYPOLYGON must have at least 3 vertices");
    }
    new FoundBytes(keyspace).add(vertexCount * VERTEX_BYTES);
    List<GeoPoint> vertices = new ArrayList<>();
    for (int i = 0; i < vertexCount; i++) {
      vertices.add(GeoArguments.requirePoint(args, argument + 1 + 2 * i));
    }
    polygon = GeoPolygon.of(vertices);
    return 1 + 2 * vertices.size();
  }

  private void requireConsistent() {
    if (destination > 0 && (withDistance || withHash || withPlace)) {
      String who = form == Form.SEARCH ? "GEOSEARCHSTORE" : "STORE option in GEORADIUS";
      throw new CommandException(
          "ERR " + who + " is not compatible with WITHDIST, WITHHASH and WITHCOORD options");
    }
    boolean needsArea = form == Form.SEARCH && polygon == null;
    if (needsArea && !isFromMember && !isFromPlace) {
      throw exactlyOneOf("FROMMEMBER or FROMLONLAT");
    }
    if (needsArea && !isCircle && !isBox) {
      throw exactlyOneOf("BYRADIUS and BYBOX");
    }
    if (isAny && count == 0) {
      throw new CommandException("ERR the ANY argument requires COUNT argument");
    }
  }

  private CommandException exactlyOneOf(String options) {
    return new CommandException(
        "ERR exactly one of " + options + " can be specified for " + args.text(0));
  }

  /** The area to search. The sorted set must exist. */
  GeoArea area() {
    if (polygon != null) {
      return polygon;
    }
    GeoPoint from = centre;
    if (from == null) {
      throw new IllegalStateException("the search has no centre");
    }
    return isBox
        ? new GeoArea.Box(from, width * unit, height * unit)
        : new GeoArea.Circle(from, radius * unit);
  }

  /** A length in the unit of the request. */
  double inUnits(double metres) {
    return metres / unit;
  }

  boolean withDistance() {
    return withDistance;
  }

  boolean withHash() {
    return withHash;
  }

  boolean withPlace() {
    return withPlace;
  }

  /**
   * The order of the reply. COUNT without ANY defaults to nearest first, because finding the
   * nearest members requires sorting.
   */
  Order order() {
    return order == Order.NONE && count > 0 && !isAny ? Order.NEAREST_FIRST : order;
  }

  /** The maximum number of members to return. */
  long count() {
    return count == 0 ? Long.MAX_VALUE : count;
  }

  /** The search may stop once it has found this many members. */
  long enough() {
    return isAny ? count : Long.MAX_VALUE;
  }

  /** The position of the destination key, or 0 if there is none. */
  int destination() {
    return destination;
  }

  boolean storesDistance() {
    return storesDistance;
  }
}
