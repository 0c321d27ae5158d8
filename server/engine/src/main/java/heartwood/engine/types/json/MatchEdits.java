package heartwood.engine.types.json;

import static java.util.Objects.requireNonNull;

import heartwood.engine.types.json.value.JsonDocument;
import heartwood.engine.types.json.value.JsonKind;
import heartwood.engine.types.json.value.JsonMeter;
import heartwood.engine.types.json.value.JsonValue;
import heartwood.resp.ReplySink;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Edits each match of a path that has the right type, and replies with the results. If an edit
 * throws, nothing is written. Confined to one command.
 *
 * <p>With a JSONPath, the reply is an array that has null for a match of the wrong type. With a
 * legacy path, it is the result for the last match of the right type, or an error.
 */
final class MatchEdits {
  private static final int STEPS_AN_EDIT = 100;

  /** A small literal, and its places in two arrays. */
  private static final int BYTES_A_RESULT = 120;

  @FunctionalInterface
  interface Edit {
    /** Edits the present value of a match. Returns a literal, or null if it has done nothing. */
    @Nullable JsonValue apply(JsonValue value);
  }

  final JsonDocument document;
  final boolean isLegacy;
  private final JsonCall call;
  private final List<JsonValue> matches;
  private final @Nullable JsonValue[] results;

  /** The positions of the matches that have the right type, in order. */
  private final List<Integer> chosen = new ArrayList<>();

  /** Opens the key in the first argument, which must exist, and finds the matches. */
  MatchEdits(JsonCall call, int path, Predicate<JsonKind> isRightKind) {
    this.call = call;
    document = call.openExisting();
    isLegacy = call.isLegacy(path);
    matches = call.matches(document, path);
    call.meter().collect((long) BYTES_A_RESULT * matches.size());
    results = new JsonValue[matches.size()];
    for (int i = 0; i < matches.size(); i++) {
      if (isRightKind.test(matches.get(i).kind())) {
        chosen.add(i);
      }
    }
  }

  /** Whether there is anything to edit. RedisJSON parses an operand only then. */
  boolean hasAny() {
    return !chosen.isEmpty();
  }

  /** Edits and saves. Deeper matches go first, because an edit of an array moves its elements. */
  void apply(String event, Edit edit) {
    JsonMeter meter = call.limit();
    long[] order = new long[chosen.size()];
    Arrays.setAll(order, i -> ((long) -matches.get(chosen.get(i)).depth() << 32) + chosen.get(i));
    Arrays.sort(order);
    boolean isChanged = false;
    for (long each : order) {
      int position = (int) each;
      results[position] = edit.apply(requireNonNull(document.find(matches.get(position))));
      isChanged |= results[position] != null;
      meter.steps(STEPS_AN_EDIT);
    }
    if (isChanged) {
      call.save(document, event);
    }
  }

  /**
   * @param otherwise ends the error for a legacy path without a match of the right type
   */
  void reply(ReplySink reply, String otherwise, Consumer<JsonValue> writer) {
    if (!isLegacy) {
      replyAll(reply, writer);
    } else if (chosen.isEmpty()) {
      throw JsonCall.noPathOr(otherwise);
    } else {
      write(results[chosen.get(chosen.size() - 1)], reply, writer);
    }
  }

  void replyAll(ReplySink reply, Consumer<JsonValue> writer) {
    reply.array(results.length);
    for (JsonValue result : results) {
      write(result, reply, writer);
    }
  }

  private static void write(
      @Nullable JsonValue result, ReplySink reply, Consumer<JsonValue> writer) {
    if (result == null) {
      reply.nullBulk();
    } else {
      writer.accept(result);
    }
  }

  /** The result for each match, or a JSON null. */
  List<JsonValue> results() {
    return Arrays.stream(results).map(each -> each == null ? JsonValue.NULL : each).toList();
  }
}
