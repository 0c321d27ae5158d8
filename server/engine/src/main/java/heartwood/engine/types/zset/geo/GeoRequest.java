package heartwood.engine.types.zset.geo;

import heartwood.engine.command.Arguments;
import heartwood.engine.command.CommandException;
import heartwood.engine.command.Errors;
import heartwood.engine.command.OptionCursor;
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
    for (OptionCursor words = new OptionCursor(args, request.parseBeginning()); words.hasNext(); ) {
      request.takeOption(words);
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

  private void takeOption(OptionCursor words) {
    if (words.tryTake("withdist")) {
      withDistance = true;
    } else if (words.tryTake("withhash")) {
      withHash = true;
    } else if (words.tryTake("withcoord")) {
      withPlace = true;
    } else if (words.tryTake("any")) {
      isAny = true;
    } else if (words.tryTake("asc")) {
      order = Order.NEAREST_FIRST;
    } else if (words.tryTake("desc")) {
      order = Order.FARTHEST_FIRST;
    } else if (words.tryTake("count", 1)) {
      count = words.takeLong();
      Errors.require(count > 0, "ERR COUNT must be > 0");
    } else if (form == Form.SEARCH) {
      takeSearchOption(words);
    } else {
      storesDistance = words.tryTake("storedist");
      Errors.require(mayStore && (storesDistance || words.tryTake("store")), Errors.SYNTAX);
      destination = words.take();
    }
  }

  private void takeSearchOption(OptionCursor words) {
    if (mayStore && words.tryTake("storedist")) {
      storesDistance = true;
    } else if (keyspace.has(Feature.REDIS_8_OPTIONS) && words.tryTake("bypolygon", 2)) {
      takePolygon(words);
    } else if (polygon != null) {
      throw Errors.syntax();
    } else if (!isFromPlace && words.tryTake("frommember", 1)) {
      isFromMember = true;
      int member = words.take();
      if (set.exists()) {
        parseMember(member);
      }
    } else if (!isFromMember && words.tryTake("fromlonlat", 2)) {
      isFromPlace = true;
      centre = GeoArguments.requirePoint(args, words.take(2));
    } else if (!isBox && words.tryTake("byradius", 2)) {
      parseRadius(words.take(2));
    } else if (!isCircle && words.tryTake("bybox", 3)) {
      parseBox(words.take(3));
    } else {
      throw Errors.syntax();
    }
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

  /** Takes {@code count longitude latitude ...}. */
  private void takePolygon(OptionCursor words) {
    if (isFromMember || isFromPlace || isCircle || isBox) {
      throw Errors.syntax();
    }
    long vertexCount = words.takeLong("ERR invalid number of vertices");
    if (vertexCount < 3 || vertexCount > words.remaining() / 2) {
      throw new CommandException("ERR GEOSEARCH BYPOLYGON must have at least 3 vertices");
    }
    new FoundBytes(keyspace).add(vertexCount * VERTEX_BYTES);
    List<GeoPoint> vertices = new ArrayList<>();
    for (int i = 0; i < vertexCount; i++) {
      vertices.add(GeoArguments.requirePoint(args, words.take(2)));
    }
    polygon = GeoPolygon.of(vertices);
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
