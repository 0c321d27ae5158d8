package heartwood.tools.importing;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.ObjectMapper;
import heartwood.tools.console.Failure;
import java.util.List;
import java.util.Objects;

/**
 * What the cluster stores about a running import, as JSON. Immutable.
 *
 * @param source names the file or the server, without a password
 * @param run identifies the importer's process, so that another one's batches are refused
 * @param batches how many batches have been applied
 * @param wasEmpty whether the cluster was empty, so that all of its data is the importer's
 * @param followed whether a run had {@code --follow}, so that no write of the source may be lost
 * @param marks one for each shard of the source
 * @param skipped what was left out up to the marks
 */
record Position(
    String source,
    String run,
    long batches,
    boolean wasEmpty,
    boolean followed,
    List<Mark> marks,
    NamedCount skipped) {
  private static final ObjectMapper JSON = new ObjectMapper();

  Position {
    skipped = Objects.requireNonNullElse(skipped, NamedCount.NONE); // Release 0.2.0 stores none.
  }

  static Position parse(String text) {
    try {
      Position position = JSON.readValue(text, Position.class);
      if (position != null) {
        return position;
      }
    } catch (JsonProcessingException e) {
      throw foreign();
    }
    throw foreign();
  }

  private static Failure foreign() {
    return Failure.failed(
        "another program or version has begun an import. To end it, give --abort in place of the source.");
  }

  Position next(List<Mark> newMarks, NamedCount newSkipped) {
    return new Position(
        source, run, batches + 1, wasEmpty, followed, List.copyOf(newMarks), newSkipped);
  }

  String text() {
    try {
      return JSON.writeValueAsString(this);
    } catch (JsonProcessingException e) {
      throw new IllegalStateException(e);
    }
  }
}
