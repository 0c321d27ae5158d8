package heartwood.tools.cli;

import heartwood.resp.Reply;
import java.nio.charset.StandardCharsets;
import java.util.List;

/** The output formats for replies, as in redis-cli. */
enum OutputForm {
  /** For people: types, quotes, numbered elements. */
  PRETTY,
  /**
   * Like {@link #PRETTY}, but with tables for HISTORY and REWIND, a diff for TIMELINE SHOW, and
   * plain lines for INFO. Only for a terminal.
   */
  LABELLED,
  /** For pipes: the plain bytes, one line each. */
  RAW,
  JSON;

  byte[] format(List<byte[]> words, Reply reply) {
    String report = this == LABELLED ? ReportText.of(words, reply) : null;
    return report == null ? format(reply) : report.getBytes(StandardCharsets.UTF_8);
  }

  /** Formats a reply, including the line ends after it. */
  byte[] format(Reply reply) {
    return switch (this) {
      case PRETTY, LABELLED -> PrettyText.of(reply);
      case RAW -> RawText.of(reply);
      case JSON -> JsonReply.of(reply);
    };
  }
}
