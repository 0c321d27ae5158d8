package heartwood.engine.types.zset.geo;

import heartwood.engine.command.data.common.FoundBytes;
import heartwood.engine.command.data.common.GeoPoint;
import heartwood.engine.keyspace.Keyspace;
import heartwood.engine.types.zset.ScorePoint;
import heartwood.engine.types.zset.ScoredMember;
import heartwood.engine.types.zset.SortedSetRangeCommands;
import heartwood.engine.types.zset.SortedSetValue;
import heartwood.engine.version.Feature;
import heartwood.resp.ReplySink;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/**
 * Searches a sorted set for places in an area. It only looks at members in the cells that cover the
 * area. Confined to one command.
 */
final class GeoSearch {
  /** A search that may end early looks at this many members at a time. */
  private static final int MEMBERS_A_PORTION = 128;

  /** The memory that a place needs besides its member's bytes. */
  private static final int PLACE_BYTES = 128;

  /** What the search for both ends of a cell costs in a large set. */
  private static final int ROWS_A_CELL = 8;

  private record Place(ScoredMember member, GeoPoint point, double metres) {}

  private final GeoRequest request;
  private final Keyspace keyspace;
  private final FoundBytes bytes;
  private final List<Place> found = new ArrayList<>();

  private GeoSearch(GeoRequest request, Keyspace keyspace) {
    this.request = request;
    this.keyspace = keyspace;
    this.bytes = new FoundBytes(keyspace);
  }

  static GeoSearch run(GeoRequest request, SortedSetValue set, Keyspace keyspace) {
    GeoSearch search = new GeoSearch(request, keyspace);
    if (set.exists()) {
      GeoArea area = request.area();
      for (GeoCell cell : GeoCover.cells(area)) {
        search.scan(cell, area, set);
      }
      search.sort();
    }
    return search;
  }

  private void scan(GeoCell cell, GeoArea area, SortedSetValue set) {
    if (keyspace.has(Feature.CHARGED_COMPUTING) && set.size() > MEMBERS_A_PORTION) {
      keyspace.budget().willCompute(ROWS_A_CELL);
    }
    long from = set.rank(ScorePoint.ofScore(cell.firstScore(), false));
    long to = set.rank(ScorePoint.ofScore(cell.endScore(), false));
    long portion = request.enough() == Long.MAX_VALUE ? to - from : MEMBERS_A_PORTION;
    for (long at = from; at < to && found.size() < request.enough(); at += portion) {
      set.forEach(at, Math.min(portion, to - at), false, member -> maybeAdd(member, area));
    }
  }

  private void maybeAdd(ScoredMember member, GeoArea area) {
    if (found.size() == request.enough()) {
      return;
    }
    GeoPoint point = GeoCell.ofScore(member.score()).centre();
    keyspace.budget().onSteps(area.extraSteps());
    double metres = area.metresFromCentre(point);
    if (metres != GeoArea.OUTSIDE) {
      bytes.add(member.member().length + PLACE_BYTES);
      found.add(new Place(member, point, metres));
    }
  }

  private void sort() {
    Comparator<Place> nearestFirst = Comparator.comparingDouble(Place::metres);
    switch (request.order()) {
      case NEAREST_FIRST -> found.sort(nearestFirst);
      case FARTHEST_FIRST -> found.sort(nearestFirst.reversed());
      default -> {}
    }
  }

  private List<Place> result() {
    return found.subList(0, (int) Math.min(found.size(), request.count()));
  }

  void reply(ReplySink reply) {
    int details =
        (request.withDistance() ? 1 : 0)
            + (request.withHash() ? 1 : 0)
            + (request.withPlace() ? 1 : 0);
    List<Place> places = result();
    reply.array(places.size());
    for (Place place : places) {
      if (details > 0) {
        reply.array(1 + details);
      }
      reply.bulk(place.member.member());
      if (request.withDistance()) {
        reply.bulk(GeoArguments.distance(request.inUnits(place.metres)));
      }
      if (request.withHash()) {
        reply.integer((long) place.member.score());
      }
      if (request.withPlace()) {
        GeoCommands.reply(place.point, reply);
      }
    }
  }

  /** Replaces a key by a sorted set of the result, and returns the number of its members. */
  long store(byte[] key, String event) {
    List<ScoredMember> members = new ArrayList<>();
    for (Place place : result()) {
      members.add(
          request.storesDistance()
              ? new ScoredMember(place.member.member(), request.inUnits(place.metres))
              : place.member);
    }
    return SortedSetRangeCommands.store(members, keyspace, key, event);
  }
}
