package heartwood.tools.bench;

import heartwood.resp.Reply;
import heartwood.tools.client.ClientOptions;
import heartwood.tools.client.RedisClient;
import heartwood.tools.client.Words;
import heartwood.tools.console.Failure;
import java.io.IOException;
import java.time.Duration;
import java.util.List;

/** A server that is measured. */
interface Target {
  /** The name shown in the results. */
  String name();

  /** How clients reach the server. A restart may change it. */
  ClientOptions client();

  /** Whether it speaks etcd's protocol, and not Redis'. */
  default boolean isEtcd() {
    return false;
  }

  /** For how many replicas' fsync a client must wait with WAITAOF after its writes. */
  default int awaitedReplicas() {
    return 0;
  }

  /** The server's processes if it was started for the measurement; otherwise empty. */
  default List<ProcessHandle> processes() {
    return List.of();
  }

  /** The size of the files of all its nodes; NaN if it was not started for the measurement. */
  default double fileBytes() {
    return Double.NaN;
  }

  /** Sends one command. Fails if the reply is an error, or does not arrive within a minute. */
  default Reply call(String... words) {
    String subject = name() + ": " + String.join(" ", words) + ": ";
    try (RedisClient client = new RedisClient(client().withTimeout(Duration.ofMinutes(1)))) {
      return Words.requireNoError(client.call(words));
    } catch (IOException e) {
      throw Failure.failed(subject + e.getMessage());
    }
  }

  /** A numeric field of INFO; NaN if the server has no such field. */
  default double info(String section, String field) {
    return Double.parseDouble(Words.infoFields(call("INFO", section)).getOrDefault(field, "NaN"));
  }

  /** A server that was running already. Immutable. */
  record Running(String name, ClientOptions client) implements Target {}
}
