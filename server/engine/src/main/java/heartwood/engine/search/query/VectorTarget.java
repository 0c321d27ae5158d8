package heartwood.engine.search.query;

import static heartwood.engine.search.vector.Points.product;

import heartwood.engine.command.Errors;
import heartwood.engine.search.schema.Document;
import heartwood.engine.search.schema.Field;
import heartwood.engine.search.schema.VectorOptions;
import heartwood.engine.search.schema.VectorOptions.ElementType;
import heartwood.engine.search.schema.VectorOptions.Metric;
import heartwood.engine.search.vector.Points;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * The vector of a query, which measures its distance to the vectors of a field. Confined to one
 * thread.
 */
public final class VectorTarget {
  private final Field field;
  private final byte[] vector;
  private final VectorOptions options;
  private final double squaredLength;
  private final float[] floats;

  // Both are padded with zeros to a multiple of four.
  private final double[] target;
  private final double[] other;

  public VectorTarget(Field field, byte[] vector) {
    this.field = field;
    this.vector = vector;
    options = field.vector();
    Errors.require(
        vector.length == options.vectorBytes(),
        "Error parsing vector similarity query: query vector blob size ("
            + vector.length
            + ") does not match index's expected size ("
            + options.vectorBytes()
            + ").");
    floats = new float[options.dimensions()];
    other = new double[(options.dimensions() + 3) / 4 * 4];
    load(ByteBuffer.wrap(vector).order(ByteOrder.LITTLE_ENDIAN), 0);
    target = other.clone();
    Errors.require(
        Arrays.stream(target).allMatch(Double::isFinite),
        "Error parsing vector similarity query: query vector has a number that is not finite");
    squaredLength = product(target, target);
  }

  public Field field() {
    return field;
  }

  /** See {@link Points#decode}. */
  public double @Nullable [] point() {
    return new Points(options).decode(ByteBuffer.wrap(vector), 0);
  }

  /** The distance to the document's nearest vector, or NaN if it has none. */
  public double distanceTo(Document document) {
    return document.vectors(field).stream()
        .mapToDouble(each -> distanceTo(ByteBuffer.wrap(each)))
        .min()
        .orElse(Double.NaN);
  }

  /**
   * The distance to the nearest of the vectors between a buffer's position and its limit. It has
   * the precision of the field's numbers, and is never NaN. Costs about a step for each byte.
   */
  public double distanceTo(ByteBuffer vectors) {
    ByteBuffer bytes = vectors.slice().order(ByteOrder.LITTLE_ENDIAN);
    double nearest = Double.POSITIVE_INFINITY;
    for (int offset = 0; offset < bytes.limit(); offset += options.vectorBytes()) {
      load(bytes, offset);
      double distance = distance();
      if (distance < nearest) { // An overflow gives NaN, which counts as infinitely far.
        nearest = distance;
      }
    }
    return rounded(nearest);
  }

  /** A distance in the precision of the field's numbers. */
  public double rounded(double distance) {
    return options.elementType() == ElementType.FLOAT32 ? (float) distance : distance;
  }

  /** Copies in bulk. A node has several classes of buffers, so single gets are virtual calls. */
  private void load(ByteBuffer bytes, int offset) {
    if (options.elementType() == ElementType.FLOAT32) {
      bytes.asFloatBuffer().get(offset / Float.BYTES, floats);
      for (int i = 0; i < floats.length; i++) {
        other[i] = floats[i];
      }
    } else {
      bytes.asDoubleBuffer().get(offset / Double.BYTES, other, 0, options.dimensions());
    }
  }

  private double distance() {
    if (options.metric() == Metric.IP) {
      return 1 - product(target, other);
    }
    if (options.metric() == Metric.COSINE) {
      double lengths = Math.sqrt(squaredLength * product(other, other));
      return lengths == 0 ? 1 : Math.max(0, 1 - product(target, other) / lengths);
    }
    for (int i = 0; i < other.length; i++) {
      other[i] -= target[i];
    }
    return product(other, other);
  }
}
