package heartwood.engine.search.index;

import heartwood.engine.search.schema.Field;
import heartwood.engine.search.schema.IndexDefinition;
import heartwood.engine.search.vector.VectorCopy;

/**
 * A stored index. Immutable.
 *
 * @param id identifies its rows. It is never reused
 * @param namespace the number that prefixes the rows of its keys, and stands for their database
 */
public record Index(long id, int namespace, IndexDefinition definition) {
  public String name() {
    return definition.name();
  }

  public VectorCopy.FieldId idOf(Field field) {
    return new VectorCopy.FieldId(id, field.position());
  }

  boolean covers(int namespaceOfKey, byte[] key) {
    return namespace == namespaceOfKey && definition.covers(key);
  }
}
