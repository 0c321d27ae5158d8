package heartwood.engine.search.command;

import static heartwood.engine.command.ReplyParts.field;

import heartwood.engine.command.Arguments;
import heartwood.engine.keyspace.Keyspace;
import heartwood.engine.search.find.Search;
import heartwood.engine.search.index.Catalog;
import heartwood.engine.search.index.Index;
import heartwood.engine.search.index.IndexRows;
import heartwood.engine.search.index.Rebuild;
import heartwood.engine.search.schema.ByteStrings;
import heartwood.engine.search.schema.DefinitionInfo;
import heartwood.resp.ReplySink;
import java.util.List;

/**
 * FT.INFO index. Some clients read the reply by position, so it begins with the pairs of RediSearch
 * in their order. The statistics of RediSearch's memory structures are 0.
 *
 * <p>The statistics keep the order of older Redis versions, because some clients read them by
 * position. In a logged command, nodes of different releases must compute the same reply.
 */
final class IndexInfoCommand {
  private static final int MAX_FAILURES = 100;

  private static final List<String> MEMORY_STATISTICS =
      List.of(
          "num_terms",
          "num_records",
          "inverted_sz_mb",
          "vector_index_sz_mb",
          "total_inverted_index_blocks",
          "offset_vectors_sz_mb",
          "doc_table_size_mb",
          "sortable_values_size_mb",
          "key_table_size_mb",
          "records_per_doc_avg",
          "bytes_per_record_avg",
          "offsets_per_term_avg",
          "offset_bits_per_record_avg");
  private static final List<String> GC_STATISTICS =
      List.of(
          "bytes_collected",
          "total_ms_run",
          "total_cycles",
          "average_cycle_time_ms",
          "last_run_time_ms",
          "gc_numeric_trees_missed",
          "gc_blocks_denied");
  private static final List<String> CURSOR_STATISTICS =
      List.of("global_idle", "global_total", "index_capacity", "index_total");

  /** Newer versions of RediSearch have these in between. At the end, they move no other pair. */
  private static final List<String> NEWER_STATISTICS =
      List.of(
          "tag_overhead_sz_mb",
          "text_overhead_sz_mb",
          "total_index_memory_sz_mb",
          "geoshapes_sz_mb",
          "total_indexing_time",
          "number_of_uses",
          "cleaning");

  private static final List<String> DIALECT_STATISTICS =
      List.of("dialect_1", "dialect_2", "dialect_3", "dialect_4");

  private static final int OTHER_PAIRS = 10;

  private IndexInfoCommand() {}

  static void run(Arguments args, Keyspace keyspace, ReplySink reply) {
    Index index = IndexAccess.readable(args, keyspace, IndexAccess.UNKNOWN);
    Search.Census census = new Search(keyspace, index).census(MAX_FAILURES);
    double progress = progressOf(index, keyspace);
    DefinitionInfo info = new DefinitionInfo(index.definition(), keyspace.present().isWriting());

    reply.map(
        DefinitionInfo.PAIRS
            + MEMORY_STATISTICS.size()
            + OTHER_PAIRS
            + (info.showsStopWords() ? 1 : 0)
            + (info.isLogged() ? 0 : NEWER_STATISTICS.size() + 1));
    info.reply(reply);
    pair("num_docs", census.documents(), reply);
    pair("max_doc_id", census.documents(), reply);
    MEMORY_STATISTICS.forEach(name -> pair(name, 0, reply));
    pair("hash_indexing_failures", census.failureCount(), reply);
    pair("indexing", progress < 1 ? 1 : 0, reply);
    reply.bulk("percent_indexed");
    reply.doubleValue(progress);
    zeros("gc_stats", GC_STATISTICS, reply);
    zeros("cursor_stats", CURSOR_STATISTICS, reply);
    if (info.showsStopWords()) {
      DefinitionInfo.pair("stopwords_list", index.definition().stopWords(), reply);
    }
    replyErrors(census, reply);
    replyFailures(census.failures(), reply);
    DefinitionInfo.pair("aliases", Catalog.of(keyspace).aliasesOf(index), reply);
    if (!info.isLogged()) {
      NEWER_STATISTICS.forEach(name -> pair(name, 0, reply));
      zeros("dialect_stats", DIALECT_STATISTICS, reply);
    }
  }

  /** A backfill has no history, and an answer about the past must never change. */
  private static double progressOf(Index index, Keyspace keyspace) {
    return keyspace.present() == keyspace
        ? Math.min(
            new IndexRows(keyspace.reads(), index, keyspace.budget()::onSteps).head().progress(),
            Rebuild.of(keyspace, index).progress())
        : 1;
  }

  /** RediSearch's form, which has room for one failure. */
  private static void replyErrors(Search.Census census, ReplySink reply) {
    Search.Failure shown =
        census.failures().isEmpty()
            ? new Search.Failure(ByteStrings.bytes("N/A"), "N/A")
            : census.failures().get(0);
    reply.bulk("Index Errors");
    reply.map(3);
    pair("indexing failures", census.failureCount(), reply);
    field(reply, "last indexing error", shown.reason());
    field(reply, "last indexing error key", shown.key());
  }

  private static void replyFailures(List<Search.Failure> failures, ReplySink reply) {
    reply.bulk("failures");
    reply.array(failures.size());
    for (Search.Failure failure : failures) {
      reply.array(2);
      reply.bulk(failure.key());
      reply.bulk(failure.reason());
    }
  }

  private static void zeros(String name, List<String> statistics, ReplySink reply) {
    reply.bulk(name);
    reply.map(statistics.size());
    statistics.forEach(each -> pair(each, 0, reply));
  }

  private static void pair(String name, long value, ReplySink reply) {
    reply.bulk(name);
    reply.integer(value);
  }
}
