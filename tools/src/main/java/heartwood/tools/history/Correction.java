package heartwood.tools.history;

import heartwood.engine.history.plan.Change;
import heartwood.engine.history.plan.Decimals;
import heartwood.tools.client.Words;
import heartwood.tools.console.Escapes;
import heartwood.tools.console.Failure;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/**
 * The options of a rewind that select writes by what they did, and correct them. They need cluster
 * version 13. Read-only once parsed.
 */
final class Correction {
  private static final String KINDS =
      "factor:N, difference:N, value:V, ttl:MILLISECONDS, added, removed, increased, decreased,"
          + " deleted, emptied or trimmed";

  @Option(
      names = "--change",
      paramLabel = "KIND",
      description =
          "Like --by, for the writes that changed a part in this way: "
              + KINDS
              + ". May be repeated.")
  private List<String> changes = new ArrayList<>();

  @Option(
      names = "--scale",
      paramLabel = "N",
      description =
          "Correct the selected writes in place of taking them back: multiply the number that they set or added, or their TTL, by N.")
  private @Nullable String scale;

  /** Fails for a value that the server would refuse. */
  void requireValid(Escapes escapes) {
    Selection.requireValid(
        "--change", changes, each -> Change.parse(escapes.word(each)) != null, KINDS);
    if (scale != null && Decimals.parse(ByteBuffer.wrap(Words.word(scale))) == null) {
      throw Failure.usage("--scale takes a number, such as 0.01 or 1000, not '" + scale + "'");
    }
  }

  boolean isEmpty() {
    return changes.isEmpty() && scale == null;
  }

  /** Whether it narrows the writes. A scale alone does not. */
  boolean hasChanges() {
    return !changes.isEmpty();
  }

  void addTo(List<byte[]> command, Escapes escapes) {
    changes.forEach(each -> command.addAll(Words.of("CHANGE", escapes.word(each))));
    if (scale != null) {
      command.addAll(Words.of("SCALE", scale));
    }
  }

  /** The options that select writes, for a shell. */
  String changeOptions() {
    return Selection.options("--change", changes);
  }

  /** All options, for a shell. */
  String options() {
    return changeOptions() + Selection.option("--scale", scale);
  }
}
