package heartwood.server.pubsub;

/** What a client can subscribe to, with the words that Redis sends for it. */
public enum ChannelKind {
  CHANNEL("subscribe", "unsubscribe", "message"),
  PATTERN("psubscribe", "punsubscribe", "pmessage"),
  SHARD("ssubscribe", "sunsubscribe", "smessage");

  private final String subscribeWord;
  private final String unsubscribeWord;
  private final String messageWord;

  ChannelKind(String subscribeWord, String unsubscribeWord, String messageWord) {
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
