package heartwood.tools.sandbox;

import heartwood.engine.command.Timeline;
import heartwood.server.ServerNode;
import heartwood.server.disk.recovery.Restore;
import heartwood.server.disk.recovery.RestorePins;
import heartwood.server.disk.recovery.SandboxState;
import heartwood.tools.console.Plural;
import heartwood.tools.importing.SourceUrl;
import java.io.PrintWriter;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/**
 * What a sandbox prints once it serves: its data, its addresses, and what to type next. Confined to
 * one thread.
 *
 * @param password null if the user has chosen it, so that it is not printed
 */
record Welcome(ServerNode node, @Nullable String password, PrintWriter out) {
  void print(Restore.Result restored, Path folder) {
    printData(restored);
    out.printf(
        """

          Address    redis://%1$s:%2$d   (for Redis Cluster clients: port %3$d)
          Dashboard  http://%1$s:%4$d/
          Password   %5$s

        In another terminal:
          export REDISCLI_AUTH=%6$s
          heartwood cli -p %2$d
        """,
        SandboxCommand.HOST,
        node.proxyPort(),
        node.port(),
        node.adminPort(),
        password == null ? "that of " + SandboxCommand.PASSWORD_VARIABLE : password,
        shellPassword());
    if (restored.oldest() != null) {
      out.printf(
          "  heartwood writers -p %d --since '#%s' --until '#%s'   # who wrote what%n",
          node.proxyPort(), RestorePins.OF_HISTORY, RestorePins.OF_MOMENT);
    }
    out.printf(
        """
          heartwood diff -p %2$d --from '#%3$s'   # what you have changed here

        To bring keys back into a cluster, in a terminal with that cluster's login:
          %4$s=%5$s heartwood copy redis://%1$s:%2$d --match PATTERN -p HOST:PORT

        The sandbox is ready. Ctrl-C stops it, and deletes %6$s.
        """,
        SandboxCommand.HOST,
        node.proxyPort(),
        SandboxState.PIN,
        SourceUrl.PASSWORD_VARIABLE,
        shellPassword(),
        folder);
    out.flush();
  }

  private String shellPassword() {
    return password == null ? "\"$" + SandboxCommand.PASSWORD_VARIABLE + "\"" : password;
  }

  private void printData(Restore.Result restored) {
    Timeline.Point moment = restored.moment();
    out.printf(
        "The sandbox has %s of %s.%n",
        Plural.of(restored.keys(), "key"),
        restored.isOfDump()
            ? "a dump"
            : "@%d (%s)".formatted(moment.revision(), Timeline.iso(moment.stampMillis())));
    Timeline.Point oldest = restored.oldest();
    if (oldest == null) {
      out.println("The source has no history, so the sandbox's begins now.");
    } else if (oldest.revision() == 0) {
      out.println("Its history goes back to the first write.");
    } else {
      out.printf(
          "Its history goes back to @%d (%s).%n",
          oldest.revision(), Timeline.iso(oldest.stampMillis()));
    }
    if (restored.isRewound()) {
      out.println(
          "It also has the history after that moment, which ends with a rewind to it. Users and settings are those of the end.");
    }
    if (restored.expiredKeys() > 0) {
      out.printf(
          "The TTL of %s has passed since.%s%n",
          Plural.of(restored.expiredKeys(), "key"),
          restored.isPinned()
              ? " AT '#" + RestorePins.OF_MOMENT + "' GET key still reads them."
              : "");
    }
    if (restored.isImporting()) {
      out.println(
          "An import had not finished. To write here, first run heartwood import --abort on the sandbox.");
    }
    if (!restored.omissions().isEmpty()) {
      out.println("Left out, because the history does not have them:");
      restored.omissions().forEach(line -> out.println("  " + line));
    }
  }
}
