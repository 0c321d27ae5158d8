package heartwood.engine.keyspace;

import heartwood.storage.StorageException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The form of a metadata key in the store's list of changes, from state format 7 on:
 *
 * <pre>
 *   05 │ namespace 4 │ the key's name, not escaped …
 * </pre>
 *
 * <p>The {@linkplain Namespaces namespace} stands for the database. Slot and hash follow from the
 * name. Without them, the list can also share the beginnings of consecutive names. A metadata key
 * that does not hold its whole name is not shortened. Confined to one thread.
 */
public final class ShortKeys {
  private static final int HEAD_BYTES = 1 + Integer.BYTES;

  private final Function<byte[], @Nullable ByteBuffer> rows;

  /** Null until the first short key is expanded. */
  private @Nullable KeyLayout layout;

  /**
   * @param rows finds the row with the cluster's secret
   */
  ShortKeys(Function<byte[], @Nullable ByteBuffer> rows) {
    this.rows = rows;
  }

  static byte[] shorten(byte[] raw) {
    if (raw[0] != KeyLayout.DIRECTORY || KeyLayout.isHashed(raw.length, KeyLayout.DIRECTORY_HEAD)) {
      return raw;
    }
    byte[] name = KeyLayout.tail(ByteBuffer.wrap(raw), KeyLayout.DIRECTORY_HEAD);
    byte[] listed = Arrays.copyOf(raw, HEAD_BYTES + name.length);
    listed[0] = KeyLayout.SHORT;
    System.arraycopy(name, 0, listed, HEAD_BYTES, name.length);
    return listed;
  }

  /** The name in a listed key; null if that is not in the short form. */
  public static byte @Nullable [] nameIn(ByteBuffer listed) {
    if (listed.get(listed.position()) != KeyLayout.SHORT) {
      return null;
    }
    byte[] name = new byte[listed.remaining() - HEAD_BYTES];
    listed.get(listed.position() + HEAD_BYTES, name);
    return name;
  }

  ByteBuffer expand(ByteBuffer listed) {
    byte[] name = nameIn(listed);
    return name == null
        ? listed
        : ByteBuffer.wrap(layout().metadataKey(listed.getInt(listed.position() + 1), name));
  }

  private KeyLayout layout() {
    if (layout == null) {
      ByteBuffer cluster = rows.apply(KeyLayout.metaKey(KeyLayout.META_CLUSTER));
      if (cluster == null) {
        throw new StorageException.Corrupt("the state has changes, but no row of the cluster");
      }
      layout = new KeyLayout(KeyLayout.secretOf(cluster));
    }
    return layout;
  }
}
