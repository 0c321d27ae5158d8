package heartwood.tests.simulation;

import static heartwood.simulation.SimulationFailure.require;

import heartwood.engine.keyspace.job.JobLimits;
import heartwood.simulation.SimRandom;
import heartwood.tests.history.OperationKind;
import heartwood.tests.simulation.KeyspaceRequest.Form;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Commands on hashes that are larger than a slice, among them REWIND. Confined to the simulation.
 *
 * <p>All fields of such a hash are written together with one value, so the hash is a register, and
 * a read that finds anything else has seen half of a REWIND. The checker needs each value to be
 * written once. So a hash is first filled and deleted under the name of another register. After
 * that, its one REWIND counts as the first write of the old value.
 */
final class RewindRequests {
  /** A slice has two fields. Jobs are abandoned within a run, some of them while they wait. */
  static final JobLimits LIMITS = new JobLimits(400, 500);

  private static final int FIELD_COUNT = 12;

  /** Too long for a packed hash, which would be one row and need no slices. */
  private static final String LONG_FIELD = "f".repeat(65);

  private static final String BEFORE = ".before";
  private static final double NEW_HASH_CHANCE = 0.3;

  /** A hash that was deleted, and the moment at which it had a value. */
  private record Deleted(String key, String moment, String value) {}

  private final SimRandom random;
  private final Supplier<String> values;
  private int hashCount;

  /** The last hash that was seen with its value. It becomes current when its DEL is answered. */
  private @Nullable Deleted filled;

  private @Nullable Deleted current;

  /** Whether a REWIND of the current hash may have taken effect, or still may. */
  private boolean isRewound;

  RewindRequests(SimRandom random, Supplier<String> values) {
    this.random = random;
    this.values = values;
  }

  List<KeyspaceRequest> some() {
    Deleted hash = current;
    if (hash == null || (isRewound && random.chance(NEW_HASH_CHANCE))) {
      return fillAndDelete("big" + ++hashCount);
    }
    String key = hash.key();
    KeyspaceRequest read = request(OperationKind.GET, key, null, Form.LARGE, "HGETALL", key);
    if (!isRewound) {
      isRewound = true;
      return List.of(rewind(hash), read);
    }
    return List.of(
        switch (random.below(6)) {
          case 0 -> fill(key, key);
          case 1 -> request(OperationKind.DEL, key, null, Form.INTEGER, "DEL", key);
          case 2, 3 -> dryRun(hash);
          default -> read;
        });
  }

  private List<KeyspaceRequest> fillAndDelete(String key) {
    String register = key + BEFORE;
    return List.of(
        fill(key, register),
        request(
            OperationKind.GET,
            register,
            null,
            Form.WITH_REVISION,
            "AT",
            "now",
            "WITHREV",
            "HGET",
            key,
            "f0"),
        request(OperationKind.DEL, register, null, Form.INTEGER, "DEL", key));
  }

  private KeyspaceRequest fill(String key, String register) {
    String value = values.get();
    List<String> words = new ArrayList<>(List.of("HMSET", key));
    for (int i = 0; i < FIELD_COUNT; i++) {
      words.addAll(List.of(i == 1 ? LONG_FIELD : "f" + i, value));
    }
    return new KeyspaceRequest(words, OperationKind.SET, register, value, Form.OK);
  }

  private KeyspaceRequest rewind(Deleted hash) {
    String key = hash.key();
    List<String> words =
        random.chance(0.5)
            ? List.of("REWIND", key, "TO", hash.moment())
            : List.of("REWIND", "MATCH", key, "TO", hash.moment());
    return new KeyspaceRequest(words, OperationKind.SET, key, hash.value(), Form.RESTORED);
  }

  private static KeyspaceRequest dryRun(Deleted hash) {
    List<String> words = List.of("REWIND", hash.key(), "TO", hash.moment(), "DRYRUN");
    return new KeyspaceRequest(words, OperationKind.GET, hash.key(), hash.value(), Form.COMPARED);
  }

  private static KeyspaceRequest request(
      OperationKind kind, String register, @Nullable String value, Form form, String... words) {
    return new KeyspaceRequest(List.of(words), kind, register, value, form);
  }

  /** Follows the replies that prepare a hash. */
  void onDone(KeyspaceRequest request, String reply) {
    if (!request.key().endsWith(BEFORE)) {
      return;
    }
    Deleted hash = filled;
    if (request.form() == Form.WITH_REVISION) {
      String value = KeyspaceRequest.bulk(reply.split(" ", 4)[3]);
      String moment = "@" + KeyspaceRequest.revision(reply);
      filled = value == null ? null : new Deleted(request.words().get(4), moment, value);
    } else if (request.kind() == OperationKind.DEL
        && hash != null
        && hash.key().equals(request.words().get(1))) {
      current = hash;
      isRewound = false;
    }
  }

  /** A REWIND that was certainly not executed may be sent again. */
  void onNotExecuted(KeyspaceRequest request) {
    Deleted hash = current;
    if (request.form() == Form.RESTORED && hash != null && hash.key().equals(request.key())) {
      isRewound = false;
    }
  }

  /** Whether an error says that a REWIND has ended halfway, without a change. */
  static boolean isUnfinished(String reply) {
    return reply.startsWith("-ERR REWIND was ");
  }

  /** The value of all fields in the reply to HGETALL; null if there is no hash. */
  static @Nullable String valueOf(String reply) {
    List<String> found =
        List.of(reply.split(" ", -1)).stream().filter(KeyspaceRequest::isValue).toList();
    if (reply.equals("*0")) {
      return null;
    }
    require(
        found.size() == FIELD_COUNT && found.stream().allMatch(found.get(0)::equals),
        () -> "half of a REWIND is seen: " + reply);
    return found.get(0);
  }
}
