package heartwood.engine.types.list;

import heartwood.engine.command.data.PayloadCheck;
import heartwood.rdb.ValueVisitor;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/** Pushes in batches, because each push rewrites the list's last rows. Confined to one command. */
final class ListRestore implements ValueVisitor {
  private static final int BATCH_BYTES = 64 << 10;

  private final ListValue list;
  private final List<ByteBuffer> batch = new ArrayList<>();
  private long batchBytes;

  ListRestore(ListValue list) {
    this.list = list;
  }

  @Override
  public void element(byte[] element) {
    if (batchBytes >= BATCH_BYTES) {
      push();
    }
    batch.add(ByteBuffer.wrap(element));
    batchBytes += PayloadCheck.NODE_BYTES + element.length;
  }

  @Override
  public void end() {
    push();
  }

  private void push() {
    list.push(ListEnd.RIGHT, batch);
    batch.clear();
    batchBytes = 0;
  }
}
