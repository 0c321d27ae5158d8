package heartwood.engine.command;

import heartwood.resp.Request;

/** The command after a prefix such as AT or ONCE. Valid as long as the whole request. */
record RequestTail(Request outer, int from) implements Request {
  @Override
  public int count() {
    return outer.count() - from;
  }

  @Override
  public int length(int argument) {
    return outer.length(from + argument);
  }

  @Override
  public byte byteAt(int argument, int position) {
    return outer.byteAt(from + argument, position);
  }

  @Override
  public void copyTo(int argument, byte[] target, int offset) {
    outer.copyTo(from + argument, target, offset);
  }
}
