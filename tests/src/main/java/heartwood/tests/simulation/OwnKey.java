package heartwood.tests.simulation;

import static heartwood.simulation.SimulationFailure.require;

import heartwood.tests.history.OperationKind;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * A key that only one connection uses. The linearizability checker may order the commands of a
 * pipeline freely, but here each read must find exactly the write before it. If the connection
 * tracks the key, each write must also have been invalidated when its reply left. Confined to the
 * simulation.
 */
final class OwnKey {
  private final String key;
  private @Nullable String value;
  private long writeCount;

  /** Whether a write may take effect at any time, so that reads prove nothing. */
  private boolean isUnknown;

  OwnKey(long connectionId) {
    this.key = "own" + connectionId + "-";
  }

  String key() {
    return key;
  }

  List<KeyspaceRequest> readsBetweenWrites(String first, String second) {
    return List.of(set(first), get(), set(second), get());
  }

  private KeyspaceRequest set(String newValue) {
    return new KeyspaceRequest(
        List.of("SET", key, newValue), OperationKind.SET, key, newValue, KeyspaceRequest.Form.OK);
  }

  private KeyspaceRequest get() {
    return new KeyspaceRequest(
        List.of("GET", key), OperationKind.GET, key, null, KeyspaceRequest.Form.BULK);
  }

  /**
   * Checks the next reply of the connection.
   *
   * @param invalidationCount how many invalidations the node had made when the reply left
   */
  void onReply(KeyspaceRequest request, String reply, long invalidationCount) {
    if (!request.key().equals(key)) {
      return;
    }
    if (reply.startsWith("-")) {
      isUnknown |= reply.startsWith("-UNCERTAIN");
    } else if (request.isWrite()) {
      value = request.value();
      require(
          ++writeCount <= invalidationCount,
          () -> request + " is answered before its invalidation");
    } else {
      require(
          isUnknown || Objects.equals(value, KeyspaceRequest.bulk(reply)),
          () -> request + " follows the write of " + value + " and finds " + reply);
    }
  }
}
