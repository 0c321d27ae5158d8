package heartwood.tools.history;

import heartwood.engine.history.diff.Change;
import heartwood.resp.Reply;
import java.io.IOException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Writes each item of the change feed as a {@link JsonLine}. It holds one line back, because only
 * the next one shows whether that gets {@code more} or {@code last}. Confined to one thread.
 */
final class ChangeLines implements ChangeFormat {
  private final RecordOutput out;
  private final ChangeFilter filter;
  private final boolean showsProgress;
  private @Nullable Map<String, Object> held;
  private String lastId = "";

  ChangeLines(RecordOutput out, ChangeFilter filter, boolean showsProgress) {
    this.out = out;
    this.filter = filter;
    this.showsProgress = showsProgress;
  }

  @Override
  public void add(FeedItem item) throws IOException {
    List<Change> changes = item.changes().stream().filter(filter::selectsSomeOf).toList();
    if (filter.namesFields() && changes.isEmpty() && item.key() != null && !item.has("unknown")) {
      return;
    }
    release(item.id().equals(lastId) ? "more" : null);
    Map<String, Object> members = begin(item.id());
    item.fields()
        .forEach(
            (name, value) -> {
              switch (name) {
                case "changes" ->
                    members.put(name, changes.stream().map(ChangeLines::membersOf).toList());
                case "time", "expires" -> members.put(name, Long.parseLong(item.text(name)));
                case "truncated" -> members.put(name, true);
                case "cursor", "last" -> {}
                default -> JsonLine.put(members, name, value);
              }
            });
  }

  @Override
  public void endRevision() throws IOException {
    release("last");
  }

  @Override
  public void reach(String id) throws IOException {
    if (showsProgress && !id.equals(lastId)) {
      begin(id).put("event", "progress");
      release(null);
    }
  }

  private Map<String, Object> begin(String id) {
    Map<String, Object> members = new LinkedHashMap<>();
    members.put("id", id);
    members.put("revision", FeedItem.revisionOf(id));
    lastId = id;
    held = members;
    return members;
  }

  private void release(@Nullable String flag) throws IOException {
    if (held == null) {
      return;
    } else if (flag != null) {
      held.put(flag, true);
    }
    out.writer().append(JsonLine.of(held)).append('\n');
    out.endRecord();
    held = null;
  }

  /** A change in the reply of TIMELINE SHOW, as the members of a JSON object. */
  static Map<String, Object> membersOf(Reply change) {
    return membersOf(FeedItem.changeOf(change));
  }

  private static Map<String, Object> membersOf(Change change) {
    Map<String, Object> members = new LinkedHashMap<>();
    change.fields().forEach((name, value) -> JsonLine.put(members, name, value));
    members.replace("cut", true);
    return members;
  }
}
