package heartwood.tools.importing;

import heartwood.tools.client.Words;
import java.util.Arrays;
import java.util.List;

/**
 * Adds the commands of one value to an import's batches. A large value is built under the reserved
 * name, so an import that resumes simply begins it again. Confined to one thread.
 */
final class ImportedValue implements ValueCommands.Sink {
  private final BatchWriter writer;
  private final int database;
  private final byte[] key;
  private final Runnable onWritten;
  private boolean isLarge;

  /**
   * @param onWritten called when all commands are with the writer
   */
  ImportedValue(BatchWriter writer, int database, byte[] key, Runnable onWritten) {
    this.writer = writer;
    this.database = database;
    this.key = key;
    this.onWritten = onWritten;
  }

  @Override
  public void onPart(List<List<byte[]>> commands) {
    isLarge = true;
    write(commands);
    writer.boundary();
  }

  @Override
  public void onEnd(List<List<byte[]>> commands) {
    if (isLarge) {
      write(commands);
      writer.add(database, Words.of("RENAME", Unsupported.PARTIAL_KEY, key));
    } else if (commands.size() == 1 && isPlainSet(commands.get(0))) {
      writer.addString(database, key, commands.get(0).get(2));
    } else {
      write(commands);
    }
    onWritten.run();
  }

  private static boolean isPlainSet(List<byte[]> command) {
    return command.size() == 3 && Arrays.equals(command.get(0), ValueCommands.SET);
  }

  private void write(List<List<byte[]>> commands) {
    for (List<byte[]> command : commands) {
      if (isLarge) {
        command.set(1, Unsupported.PARTIAL_KEY);
      }
      writer.add(database, command);
    }
  }
}
