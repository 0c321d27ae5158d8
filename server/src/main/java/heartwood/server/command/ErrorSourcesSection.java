package heartwood.server.command;

import static heartwood.resp.ByteText.INFO_VALUE;

import heartwood.engine.command.Connection;
import heartwood.engine.command.acl.Users;
import heartwood.server.report.ErrorSources;
import heartwood.server.report.ErrorSources.Count;
import heartwood.server.report.ErrorSources.Source;
import java.util.List;

/**
 * The section of INFO that names the most frequent errors with their commands and clients. It is
 * not a part of Errorstats, because monitoring tools expect only a count in the lines there.
 */
final class ErrorSourcesSection {
  private static final int MAX_LINES = 16;

  private final ErrorSources sources;
  private final Users users;

  ErrorSourcesSection(ErrorSources sources, Users users) {
    this.sources = sources;
    this.users = users;
  }

  /** Names the clients only to a user who may run CLIENT LIST. */
  void write(Connection connection, InfoLines lines) {
    boolean showsClients = users.rightsOf(connection.userNumber(), null).maySeeAddresses();
    List<Count> top = sources.top(MAX_LINES, showsClients);
    for (int i = 0; i < top.size(); i++) {
      Count count = top.get(i);
      Source source = count.source();
      lines.put(
          "error_source" + i,
          ("error=" + INFO_VALUE.of(source.error()))
              + (",command=" + source.command())
              + (",count=" + count.total())
              + (",last_minute=" + count.lastMinute())
              + (",last_time_ms=" + count.lastMillis())
              + (",forwarded=" + (source.isForwarded() ? 1 : 0))
              + (showsClients ? clientOf(source) : ""));
    }
  }

  private static String clientOf(Source source) {
    return ",host=%s,name=%s,user=%s"
        .formatted(
            INFO_VALUE.of(source.host()),
            INFO_VALUE.of(source.name()),
            INFO_VALUE.of(source.user()));
  }
}
