package heartwood.engine.types.zset.geo;

import java.util.LinkedHashSet;
import java.util.Set;

/**
 * Covers an area with at most nine cells: the one around its centre, and those of its neighbours
 * that it reaches. Immutable.
 *
 * @param west the westernmost longitude of the area, and so on
 */
record GeoCover(GeoArea area, double west, double south, double east, double north) {
  private static final double HALF_EQUATOR_METRES = 20037726.37;

  /**
   * The column and row offsets of each neighbour, in Redis' order. Unsorted replies expose this
   * order.
   */
  private static final int[][] DIRECTIONS = {
    {0, 0}, {0, 1}, {0, -1}, {1, 0}, {-1, 0}, {1, 1}, {-1, 1}, {1, -1}, {-1, -1}
  };

  static Set<GeoCell> cells(GeoArea area) {
    GeoArea.Bounds bounds = area.bounds();
    return new GeoCover(area, bounds.west(), bounds.south(), bounds.east(), bounds.north()).cells();
  }

  private Set<GeoCell> cells() {
    GeoCell middle = GeoCell.of(area.centre(), step());
    if (middle.step() > 1 && isBeyondNeighboursOf(middle)) {
      middle = GeoCell.of(area.centre(), middle.step() - 1);
    }
    Set<GeoCell> cells = new LinkedHashSet<>(); // In a coarse grid, neighbours may coincide.
    for (int[] direction : DIRECTIONS) {
      if (middle.step() == 1 || reaches(middle, direction[0], direction[1])) {
        cells.add(middle.neighbour(direction[0], direction[1]));
      }
    }
    return cells;
  }

  /** The step of a grid whose cells are about as large as the area. */
  private int step() {
    if (area.reach() == 0) {
      return GeoCell.MAX_STEP;
    }
    int step = -1;
    for (double metres = area.reach(); metres < HALF_EQUATOR_METRES; metres *= 2) {
      step++;
    }
    double latitude = Math.abs(area.centre().latitude());
    step -= latitude > 80 ? 2 : latitude > 66 ? 1 : 0; // Towards the poles, cells are narrower.
    return Math.max(1, Math.min(GeoCell.MAX_STEP, step));
  }

  private boolean isBeyondNeighboursOf(GeoCell cell) {
    return cell.neighbour(0, 1).north() < north
        || cell.neighbour(0, -1).south() > south
        || cell.neighbour(1, 0).east() < east
        || cell.neighbour(-1, 0).west() > west;
  }

  /** Whether the area may extend beyond a cell in a direction. */
  private boolean reaches(GeoCell cell, int columns, int rows) {
    boolean endsWithin =
        (rows < 0 && cell.south() < south)
            || (rows > 0 && cell.north() > north)
            || (columns < 0 && cell.west() < west)
            || (columns > 0 && cell.east() > east);
    return !endsWithin;
  }
}
