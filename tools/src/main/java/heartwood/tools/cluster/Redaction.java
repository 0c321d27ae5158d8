package heartwood.tools.cluster;

import static java.util.stream.Collectors.joining;

import heartwood.engine.command.LogText;
import heartwood.resp.Reply;
import heartwood.server.config.LiveConfig;
import heartwood.server.report.Secrets;
import heartwood.tools.client.Words;
import java.time.Instant;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Removes passwords, keys, values and scripts from the parts of a bug report. The tool does this,
 * so that it also holds for nodes of earlier releases. Stateless.
 */
final class Redaction {
  private static final String REDACTED = "(redacted)";

  /** The first words of the server's own errors. A script can begin an error with a value. */
  private static final String OWN_ERRORS =
      "ASOF|BUSY|BUSYGROUP|BUSYKEY|CLUSTERDOWN|COMPACTED|CROSSSLOT|DENIED|ERR|ERRORSTATS_DISABLED"
          + "|EXECABORT|EXECUTED|FUTURE|LOADING|MASTERDOWN|MISCONF|MOVED|NOAUTH|NOGROUP|NOPERM"
          + "|NOPROTO|NOSCRIPT|NOTBUSY|OOM|POSITION|PURGED|READONLY|TRYAGAIN|UNBLOCKED|UNCERTAIN"
          + "|UNKILLABLE|WRONGPASS|WRONGTYPE";

  private static final String JSON_TEXT = "(?:[^\"\\\\]++|\\\\.)*+";

  /** Each match is hidden, except for its first group. Why a dump has failed may name a key. */
  private static final List<Pattern> PRIVATE =
      Stream.of(
              "^(history_(?:top|exclude)_\\w+:|warning_Dump\\w+:|defrag_last_error:|cache_(?:blocked_key|popped_key|evicted_set):).+",
              "^(errorstat_)(?!(?:" + OWN_ERRORS + "):)[^:]*",
              "^(error_source\\d+:error=)(?!(?:" + OWN_ERRORS + "),)[^,]*",
              "^(error_source\\d+:.*?,host=).*",
              "^(heartwood_errors_total\\{error=\")(?!(?:" + OWN_ERRORS + ")\")" + JSON_TEXT,
              "(\"name\":\"Dump\\w+\".*?\"text\":\")" + JSON_TEXT)
          .map(regex -> Pattern.compile(regex, Pattern.MULTILINE | Pattern.UNIX_LINES))
          .toList();

  private Redaction() {}

  /** For INFO, the metrics and the status. */
  static String text(String text) {
    String shown = text.replace("\r\n", "\n");
    for (Pattern pattern : PRIVATE) {
      shown = pattern.matcher(shown).replaceAll("$1" + REDACTED);
    }
    return shown;
  }

  /** The same for a reply. */
  static String page(Reply reply) {
    return text(Words.text(reply));
  }

  /** For the reply to CONFIG GET. A setting of a later release may be a secret too. */
  static String settings(Reply reply) {
    List<String> words = Words.list(reply).stream().map(Words::textOrEmpty).toList();
    return IntStream.range(0, words.size() / 2)
        .mapToObj(
            i -> {
              String name = words.get(2 * i);
              String value = words.get(2 * i + 1);
              boolean isShown =
                  value.isEmpty() || (LiveConfig.knows(name) && !Secrets.isPrivateSetting(name));
              return name + " " + (isShown ? LogText.printable(value) : REDACTED);
            })
        .sorted()
        .collect(joining("\n"));
  }

  /** For the reply to SLOWLOG GET. Of a command, only the name stays. */
  static String slowCommands(Reply reply) {
    return Words.list(reply).stream()
        .map(Words::list)
        .map(
            entry ->
                String.join(
                    " ",
                    Instant.ofEpochSecond(Words.number(entry.get(1))).toString(),
                    Words.number(entry.get(2)) + "us",
                    Words.text(Words.list(entry.get(3)).get(0)),
                    Words.text(entry.get(4)),
                    Words.text(entry.get(5))))
        .map(LogText::printable)
        .collect(joining("\n"));
  }
}
