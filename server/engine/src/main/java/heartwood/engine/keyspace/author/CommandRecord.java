package heartwood.engine.keyspace.author;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/**
 * What a transaction or script did to one key, where its last command and its {@link WriteMark} do
 * not say it all. History has this from cluster version 12. Immutable.
 *
 * <p>A short record is in the metadata row that the revision writes anyway. If it is long or the
 * key is gone, it is a row of the garbage queue, which drops it at the horizon. A record has only
 * hashes of names, so a purge need not find it. It is big endian:
 *
 * <pre>
 *   record     sets others, 1 bit │ tells parts, 1 bit │ count, 6 bits │ command 2 … │ part 4 …
 *   part       is computed, 1 bit │ hash, 31 bits
 *   separate   41 │ revision 8 │ 09 │ hash of the key's row 8   →   record
 * </pre>
 *
 * @param commands the ids of the commands that wrote the key, each once
 * @param addedParts the {@link PartNames hashes} of the parts that only increments wrote
 * @param computedParts those of them whose increment a script may have computed from the key
 * @param tellsParts whether the increments wrote no other parts than those
 * @param setsOthers whether each other command set or removed the parts that it named, and no
 *     script read the key first
 */
public record CommandRecord(
    List<Integer> commands,
    List<Integer> addedParts,
    List<Integer> computedParts,
    boolean tellsParts,
    boolean setsOthers) {
  /** No type has more commands that write. */
  static final int MAX_COMMANDS = 63;

  private static final int SETS_OTHERS = 0x80;
  private static final int TELLS_PARTS = 0x40;
  private static final int IS_COMPUTED = Integer.MIN_VALUE;

  public static CommandRecord decode(ByteBuffer in) {
    int head = in.get();
    List<Integer> commands = new ArrayList<>();
    while (commands.size() < (head & MAX_COMMANDS)) {
      commands.add((int) in.getShort());
    }
    List<Integer> added = new ArrayList<>();
    List<Integer> computed = new ArrayList<>();
    while (in.hasRemaining()) {
      int part = in.getInt();
      added.add(part & ~IS_COMPUTED);
      if ((part & IS_COMPUTED) != 0) {
        computed.add(part & ~IS_COMPUTED);
      }
    }
    return new CommandRecord(
        commands, added, computed, (head & TELLS_PARTS) != 0, (head & SETS_OTHERS) != 0);
  }

  static byte[] encode(
      IntList commands,
      IntList addedParts,
      IntList computedParts,
      boolean tellsParts,
      boolean setsOthers) {
    ByteBuffer out =
        ByteBuffer.allocate(1 + Short.BYTES * commands.size() + Integer.BYTES * addedParts.size());
    out.put(
        (byte) (commands.size() | (tellsParts ? TELLS_PARTS : 0) | (setsOthers ? SETS_OTHERS : 0)));
    for (int i = 0; i < commands.size(); i++) {
      out.putShort((short) commands.get(i));
    }
    for (int i = 0; i < addedParts.size(); i++) {
      int part = addedParts.get(i);
      out.putInt(part | (computedParts.contains(part) ? IS_COMPUTED : 0));
    }
    return out.array();
  }
}
