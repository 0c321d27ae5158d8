package heartwood.engine.search.schema;

import java.util.List;

/**
 * The options of a VECTOR field. Immutable.
 *
 * @param algorithm only shown, because every search is exact
 * @param tuning names in upper case, each followed by its value; only shown
 */
public record VectorOptions(
    Algorithm algorithm,
    ElementType elementType,
    int dimensions,
    Metric metric,
    List<String> tuning) {
  /** The index structure that a schema asks for. */
  public enum Algorithm {
    FLAT,
    HNSW
  }

  /** The numbers of a vector. They are little-endian. */
  public enum ElementType {
    FLOAT32,
    FLOAT64
  }

  /** How the distance of two vectors is measured. */
  public enum Metric {
    L2,
    IP,
    COSINE
  }

  public VectorOptions {
    tuning = List.copyOf(tuning);
  }

  /** The length of one vector. */
  public int vectorBytes() {
    return dimensions * (elementType == ElementType.FLOAT32 ? Float.BYTES : Double.BYTES);
  }
}
