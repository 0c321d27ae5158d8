package heartwood.simulator;

import java.nio.ByteBuffer;

/** A client's write. Its key and its value may be any text. Immutable. */
record Write(String key, String value) {
  /**
   * The payload of a log entry: the key's length, and then both texts. They are in UTF-16, because
   * UTF-8 cannot hold the half of a surrogate pair, which a browser's input can.
   */
  byte[] encode() {
    String both = key + value;
    ByteBuffer payload = ByteBuffer.allocate(Integer.BYTES + Character.BYTES * both.length());
    payload.putInt(key.length());
    for (int i = 0; i < both.length(); i++) {
      payload.putChar(both.charAt(i));
    }
    return payload.array();
  }

  static Write decode(byte[] bytes) {
    ByteBuffer payload = ByteBuffer.wrap(bytes);
    int keyLength = payload.getInt();
    StringBuilder both = new StringBuilder();
    while (payload.hasRemaining()) {
      both.append(payload.getChar());
    }
    return new Write(both.substring(0, keyLength), both.substring(keyLength));
  }

  /** The write as a part of a sentence. */
  String describe() {
    return key + " = " + value;
  }
}
