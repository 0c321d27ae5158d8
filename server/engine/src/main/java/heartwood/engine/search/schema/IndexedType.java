package heartwood.engine.search.schema;

import heartwood.engine.keyspace.KeyType;

/** The type of the keys that an index covers: the word after ON. */
public enum IndexedType {
  HASH("hash"),
  JSON("ReJSON-RL");

  private final String redisName;

  IndexedType(String redisName) {
    this.redisName = redisName;
  }

  public boolean is(KeyType type) {
    return type.redisName().equals(redisName);
  }
}
