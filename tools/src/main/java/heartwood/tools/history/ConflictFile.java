package heartwood.tools.history;

import static java.nio.charset.StandardCharsets.US_ASCII;

import heartwood.engine.history.rewind.Problem;
import heartwood.tools.console.Output;
import heartwood.tools.console.OutputFile;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The file of --conflicts. It has a line of JSON for each conflict, and at least one for each key
 * that is possibly wrong. Confined to its client's thread.
 */
final class ConflictFile implements AutoCloseable {
  private static final int MAX_WRITES = 10_000;

  private final Rewind rewind;
  private final Output file;

  ConflictFile(Rewind rewind, Path path) throws IOException {
    this.rewind = rewind;
    file = OutputFile.createReport(path, true);
  }

  void add(Diagnosis diagnosis) throws IOException {
    Rewind.Key key = diagnosis.key();
    if (key.hasConflicts()) {
      Iterator<BadWrite> writes = rewind.writes(key, Rewind.PAGE_SIZE);
      Map<String, Object> ofFirstLine = membersOf(writes);
      for (Conflict conflict : rewind.conflicts(key, Rewind.PAGE_SIZE)) {
        Map<String, @Nullable Object> members = conflict.members();
        members.putAll(ofFirstLine);
        ofFirstLine = Map.of();
        write(diagnosis, members);
      }
    } else if (diagnosis.problem() != null) {
      write(diagnosis, Conflict.UNKNOWN.members());
    }
    for (PassedGroup group : diagnosis.groups()) {
      Map<String, @Nullable Object> members = new LinkedHashMap<>(Map.of("kind", "group"));
      JsonLine.put(members, "name", group.name());
      members.put("setid", group.id());
      members.put("missed", group.missedCount());
      members.put("twice", group.twiceCount());
      write(diagnosis, members);
    }
  }

  private static Map<String, Object> membersOf(Iterator<BadWrite> writes) {
    List<Object> listed = new ArrayList<>();
    while (listed.size() < MAX_WRITES && writes.hasNext()) {
      listed.add(writes.next().json());
    }
    Map<String, Object> members = new LinkedHashMap<>();
    if (!listed.isEmpty()) {
      members.put("writes", listed);
      members.put("writes_truncated", writes.hasNext());
    }
    return members;
  }

  private void write(Diagnosis diagnosis, Map<String, @Nullable Object> rest) throws IOException {
    Map<String, @Nullable Object> members = new LinkedHashMap<>();
    members.put("db", diagnosis.key().database());
    JsonLine.put(members, "key", diagnosis.key().name());
    members.put("possibly_wrong", !diagnosis.problems().isEmpty());
    members.put("problems", diagnosis.problems().stream().map(Problem::word).toList());
    members.put("recreated", diagnosis.key().isRecreated());
    members.putAll(rest);
    file.stream().write((JsonLine.of(members) + "\n").getBytes(US_ASCII));
  }

  void commit() throws IOException {
    file.commit();
  }

  @Override
  public void close() throws IOException {
    file.close();
  }
}
