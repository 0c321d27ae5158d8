package heartwood.engine.search.find;

import heartwood.engine.search.query.Matcher;
import heartwood.engine.search.query.Query;
import heartwood.engine.search.schema.ByteStrings;
import heartwood.engine.search.schema.Document;
import heartwood.engine.search.schema.Field;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** A query that is checked against single matches. Confined to one command. */
final class Filter {
  private final Query query;
  private final @Nullable Set<String> keys;
  private final Matcher matcher;
  private final List<Query.Text> words = new ArrayList<>();
  private final List<Field> fields = new ArrayList<>();
  private boolean needsVectors;

  Filter(Query query, SearchMeter meter) {
    this(query, null, meter);
  }

  Filter(Query query, @Nullable Set<String> keys, SearchMeter meter) {
    this.keys = keys;
    this.query = query;
    matcher = new Matcher(meter::steps);
    inspect(query);
  }

  private void inspect(Query part) {
    if (part instanceof Query.And and) {
      and.parts().forEach(this::inspect);
    } else if (part instanceof Query.Or or) {
      or.parts().forEach(this::inspect);
    } else if (part instanceof Query.Not not) {
      inspect(not.part());
    } else if (part instanceof Query.Maybe maybe) {
      inspect(maybe.part());
    } else if (part instanceof Query.Weighted weighted) {
      inspect(weighted.part());
    } else if (part instanceof Query.Phrase phrase) {
      inspect(phrase.words());
    } else if (part instanceof Query.Text word) {
      words.add(word);
      fields.addAll(word.fields());
    } else if (part instanceof Query.OnField condition) {
      fields.add(condition.field());
    }
    needsVectors |= part instanceof Query.VectorRange;
  }

  /** The only keys that can match; null for all. */
  @Nullable Set<String> keys() {
    return keys;
  }

  boolean allows(byte[] key) {
    return keys == null || keys.contains(ByteStrings.of(key));
  }

  Query query() {
    return query;
  }

  /** The fields that the query reads. */
  List<Field> fields() {
    return fields;
  }

  List<Query.Text> words() {
    return words;
  }

  /** A document with all the values that the query reads. */
  Document documentOf(Match match) {
    return needsVectors ? match.documentWithVectors() : match.document();
  }

  boolean matches(Document document) {
    return matcher.matches(query, document);
  }
}
