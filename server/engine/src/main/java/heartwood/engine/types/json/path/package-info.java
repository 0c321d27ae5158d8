/**
 * JSONPath and legacy paths, in the dialect of RedisJSON 8.8. Begin with {@code JsonPath}. A path
 * walks over cursors, so it reads only the parts of a document that it visits. {@code StepLimit}
 * bounds its time. Confined to the thread of the keyspace.
 */
@NullMarked
package heartwood.engine.types.json.path;

import org.jspecify.annotations.NullMarked;
