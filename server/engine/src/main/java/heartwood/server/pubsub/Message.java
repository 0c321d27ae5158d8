package heartwood.server.pubsub;

/**
 * A published message. The byte arrays must not be changed.
 *
 * @param isSharded whether it was published with SPUBLISH, and so reaches only SSUBSCRIBE
 */
@SuppressWarnings("ArrayRecordComponent") // Never compared.
public record Message(boolean isSharded, byte[] channel, byte[] payload) {
  int bytes() {
    return channel.length + payload.length;
  }
}
