package heartwood.engine.pubsub;

/** What a client can subscribe to, with the words that Redis sends for it. */
public enum ChannelKind {
  CHANNEL(1, "subscribe", "unsubscribe", "message"),
  PATTERN(2, "psubscribe", "punsubscribe", "pmessage"),
  SHARD(4, "ssubscribe", "sunsubscribe", "smessage");

  /** Stands for the kind in the log and the state. */
  final int bit;

  private final String subscribeWord;
  private final String unsubscribeWord;
  private final String messageWord;

  ChannelKind(int bit, String subscribeWord, String unsubscribeWord, String messageWord) {
    this.bit = bit;
    this.subscribeWord = subscribeWord;
    this.unsubscribeWord = unsubscribeWord;
    this.messageWord = messageWord;
  }

  public String subscribeWord() {
    return subscribeWord;
  }

  public String unsubscribeWord() {
    return unsubscribeWord;
  }

  String messageWord() {
    return messageWord;
  }
}
