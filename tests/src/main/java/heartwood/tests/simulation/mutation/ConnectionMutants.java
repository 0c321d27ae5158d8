package heartwood.tests.simulation.mutation;

import heartwood.tests.simulation.mutation.Mutant.Mode;
import java.util.List;

/** Mutants of the client connection: its wake-ups, its order of replies and its end. Stateless. */
final class ConnectionMutants {
  private static final String SERVER = "server/src/main/java/heartwood/server/";
  private static final String CONNECTION = SERVER + "net/connection/";

  private ConnectionMutants() {}

  static List<Mutant> all() {
    return List.of(
        connection(
            "a reply wakes no held command",
            CONNECTION + "RequestReader.java",
            "if (hold.isHeld() && !isDecoding) {",
            "if (hold.isHeld() && !isDecoding && client.unansweredCount() > 0) {"),
        connection(
            "a writable socket wakes no client",
            CONNECTION + "RequestReader.java",
            "if (client.output().isWritable()) {",
            "if (client.output().isWritable() && hold != Outcome.AWAITS_SOCKET) {"),
        connection(
            "a local reply passes the one before",
            SERVER + "dispatch/client/ReplyQueue.java",
            "if (!client.awaitsReplies()) {",
            "if (client.unansweredCount() <= 1) {"),
        connection(
            "a half-close drops the last replies",
            CONNECTION + "SocketClient.java",
            "if (isClosing && unansweredCount() == 0) {",
            "if (isClosing) {"),
        connection(
            "a forwarded command loses its user",
            CONNECTION + "ForwardedClient.java",
            "userNumber = CommandHeader.user(command, 0);",
            ""),
        connection(
            "a closed connection keeps its bytes",
            CONNECTION + "SocketClient.java",
            "    onLeft();",
            ""));
  }

  private static Mutant connection(String name, String file, String snippet, String replacement) {
    return new Mutant("connection: " + name, file, snippet, replacement, Mode.NODE);
  }
}
