package heartwood.server.keyspace.author;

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
 *   record      sets others, 1 bit │ count, 7 bits │ command 2 … │ hash of an added part 4 …
 *   separate    41 │ revision 8 │ 09 │ hash of the key's row 8   →   record
 * </pre>
 *
 * @param commands the ids of the commands that wrote the key, each once
 * @param addedParts the {@link PartNames hashes} of the parts that were only added to
 * @param setsOthers whether each other command set or removed the parts that it named, and no
 *     command read the key
 */
public record CommandRecord(List<Integer> commands, List<Integer> addedParts, boolean setsOthers) {
  /** A record keeps the first of more commands. An undo then finds too few, and not too many. */
  static final int MAX_COMMANDS = 127;

  private static final int SETS_OTHERS = 0x80;

  public static CommandRecord decode(ByteBuffer in) {
    int head = in.get();
    List<Integer> commands = new ArrayList<>();
    while (commands.size() < (head & MAX_COMMANDS)) {
      commands.add((int) in.getShort());
    }
    List<Integer> addedParts = new ArrayList<>();
    while (in.hasRemaining()) {
      addedParts.add(in.getInt());
    }
    return new CommandRecord(commands, addedParts, (head & SETS_OTHERS) != 0);
  }

  static byte[] encode(IntList commands, IntList addedParts, boolean setsOthers) {
    ByteBuffer out =
        ByteBuffer.allocate(1 + Short.BYTES * commands.size() + Integer.BYTES * addedParts.size());
    out.put((byte) (commands.size() | (setsOthers ? SETS_OTHERS : 0)));
    for (int i = 0; i < commands.size(); i++) {
      out.putShort((short) commands.get(i));
    }
    for (int i = 0; i < addedParts.size(); i++) {
      out.putInt(addedParts.get(i));
    }
    return out.array();
  }
}
