package heartwood.engine.search.command;

import heartwood.engine.command.data.DocumentType;
import heartwood.engine.search.aggregate.Datum;
import heartwood.engine.search.find.Match;
import heartwood.engine.search.find.Ranked;
import heartwood.engine.search.find.Search;
import heartwood.engine.search.find.SearchMeter;
import heartwood.engine.search.query.VectorTarget;
import heartwood.engine.search.schema.ByteStrings;
import heartwood.engine.search.schema.Field;
import heartwood.engine.search.schema.IndexedType;
import heartwood.engine.version.Feature;
import heartwood.resp.DoubleText;
import heartwood.resp.ReplySink;
import heartwood.resp.RespVersion;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.ToDoubleFunction;
import org.jspecify.annotations.Nullable;

/**
 * Writes the reply of FT.SEARCH: a flat array in RESP2, and maps in RESP3. Confined to one command.
 */
final class SearchReply {
  private static final int BYTES_A_FIELD = 128;
  private static final int STEPS_A_FIELD = 100;
  private static final long STEPS_A_NAME = 5;

  private final SearchRequest request;
  private final ToDoubleFunction<Match> scores;
  private final SearchMeter meter;
  private final ReplySink reply;
  private final boolean isResp3;

  /** The parts of each result, including its key. */
  private final int partCount;

  /** The fields of the current result. Their count precedes them. */
  private final Map<String, byte[]> fields = new LinkedHashMap<>();

  private long fieldBytes;

  SearchReply(
      SearchRequest request, ToDoubleFunction<Match> scores, SearchMeter meter, ReplySink reply) {
    this.request = request;
    this.scores = scores;
    this.meter = meter;
    this.reply = reply;
    isResp3 = reply.version() == RespVersion.RESP3;
    partCount =
        1
            + (request.hasScores ? 1 : 0)
            + (request.hasSortKeys ? 1 : 0)
            + (request.hasContent ? 1 : 0);
  }

  void write(Search.Page page) {
    List<Ranked> first = page.matches();
    List<Ranked> shown = first.subList(Math.min(request.offset, first.size()), first.size());
    frame(
        reply, page.total(), shown.size(), partCount, () -> Search.visitKept(shown, this::result));
  }

  /** Writes what surrounds the results of a search or an aggregation. */
  static void frame(ReplySink reply, long total, int count, int partCount, Runnable results) {
    if (reply.version() != RespVersion.RESP3) {
      reply.array(1 + count * partCount);
      reply.integer(total);
      results.run();
      return;
    }
    reply.map(5);
    reply.simpleString("attributes");
    reply.array(0);
    reply.simpleString("format");
    reply.simpleString("STRING");
    reply.simpleString("results");
    reply.array(count);
    results.run();
    reply.simpleString("total_results");
    reply.integer(total);
    reply.simpleString("warning");
    reply.array(0);
  }

  private void result(Ranked ranked) {
    if (isResp3) {
      reply.map(partCount + 1);
    }
    label("id");
    reply.bulk(ranked.match().key());
    if (request.hasScores) {
      label("score");
      reply.doubleValue(scores.applyAsDouble(ranked.match()));
    }
    if (request.hasSortKeys) {
      label("sortkey");
      sortKey(ranked);
    }
    if (request.hasContent) {
      label("extra_attributes");
      content(ranked.match());
    }
    if (isResp3) {
      label("values");
      reply.array(0);
    }
  }

  private void label(String name) {
    if (isResp3) {
      reply.simpleString(name);
    }
  }

  /** "#" marks a number and "$" a string. RediSearch takes a whole hash's numbers as strings. */
  private void sortKey(Ranked ranked) {
    String name = request.sortBy;
    if (name == null || ranked.isMissing()) {
      reply.nullBulk();
    } else if (ranked.text() != null) {
      reply.bulk(ByteStrings.bytes("$" + ranked.text()));
    } else {
      boolean isOfWholeHash =
          request.index.keyType() == IndexedType.HASH
              && request.hasContent
              && request.returned.isEmpty();
      Field field = request.index.field(name);
      boolean isString = isOfWholeHash && field != null && !field.has(Field.Flag.SORTABLE);
      reply.bulk((isString ? "$" : "#") + DoubleText.of(ranked.number(), false));
    }
  }

  private void content(Match match) {
    DocumentType.Content content = match.content();
    if (request.returned.isEmpty()) {
      addAll(match, content);
    } else {
      request.returned.forEach(each -> add(each.name(), valueOf(each.source(), match, content)));
    }
    reply.map(fields.size());
    fields.forEach(
        (name, value) -> {
          reply.bulk(ByteStrings.bytes(name));
          reply.bulk(value);
        });
    fields.clear();
    meter.collect(-fieldBytes);
    fieldBytes = 0;
  }

  private void addAll(Match match, DocumentType.Content content) {
    request.query.distances().forEach(each -> add(each.name(), distance(match, each.target())));
    if (request.sortBy != null) {
      add(request.sortBy, valueOf(request.sortBy, match, content));
    }
    content.forEachShown(
        request.options.showsArrays(), (name, value) -> add(ByteStrings.of(name), value));
  }

  private void add(String name, byte @Nullable [] value) {
    meter.steps((long) STEPS_A_FIELD + name.length() + (value == null ? 0 : value.length));
    if (value != null && fields.putIfAbsent(name, value) == null) {
      long bytes = (long) BYTES_A_FIELD + name.length() + value.length;
      fieldBytes += bytes;
      meter.collect(bytes);
    }
  }

  private byte @Nullable [] valueOf(String source, Match match, DocumentType.Content content) {
    int nameCount = request.index.fields().size() + request.query.distances().size();
    meter.steps(STEPS_A_NAME * nameCount + source.length());
    VectorTarget target = request.distance(source);
    if (target != null) {
      return distance(match, target);
    }
    Field field = request.index.field(source);
    if (field == null && source.equals("__key") && meter.has(Feature.CORRECTED_QUERIES)) {
      return match.key();
    }
    String identifier = field == null ? source : field.identifier();
    return content.shown(ByteStrings.bytes(identifier), request.options.showsArrays());
  }

  private byte @Nullable [] distance(Match match, VectorTarget target) {
    double distance = match.distanceTo(target);
    return Double.isNaN(distance)
        ? null
        : ByteStrings.bytes(Datum.of(distance).in(meter.numberText()).text());
  }
}
