package heartwood.server.search.index;

import heartwood.server.search.schema.Field;
import heartwood.server.search.schema.IndexDefinition;
import heartwood.server.search.vector.VectorCopy;

/**
 * A stored index. Immutable.
 *
 * @param id identifies its rows. It is never reused
 * @param namespace that of its keys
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
