package heartwood.engine.search.query;

import heartwood.engine.command.CommandException;
import heartwood.engine.search.schema.ByteStrings;
import heartwood.engine.search.text.CaseFolding;

/** The formulas that SCORER chooses from. {@link Scores} applies them. */
public enum Scorer {
  TFIDF,
  TFIDF_DOCNORM,
  BM25STD,
  DISMAX,
  DOCSCORE;

  /** As in Redis 8. */
  public static final Scorer DEFAULT = BM25STD;

  public static Scorer named(String name) {
    return switch (CaseFolding.fold(name)) {
      case "tfidf" -> TFIDF;
      case "tfidf.docnorm" -> TFIDF_DOCNORM;
      case "bm25", "bm25std" -> BM25STD;
      case "dismax" -> DISMAX;
      case "docscore" -> DOCSCORE;
      default ->
          throw new CommandException("SCORER " + ByteStrings.shown(name) + " is not supported");
    };
  }
}
