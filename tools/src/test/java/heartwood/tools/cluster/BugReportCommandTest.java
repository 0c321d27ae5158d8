package heartwood.tools.cluster;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.StringJoiner;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;

class BugReportCommandTest {
  @Test
  void partWithoutAReplyCostsNoOtherPart(@TempDir Path directory) throws IOException {
    Path file = directory.resolve("report");
    try (ServerSocket node = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      new Thread(new FutureTask<>(() -> serveAllButInfo(node))).start();

      new CommandLine(new BugReportCommand())
          .execute("-p", "" + node.getLocalPort(), "--to", file.toString());
    }

    String[] presentAndMissing = Files.readString(file).split("==== missing\n", -1);
    assertThat(presentAndMissing[0]).contains("threads", "settings", "status", "metrics", "days");
    assertThat(presentAndMissing[1].strip()).hasLineCount(1).contains(" info: ");
  }

  /** Ends with an exception when the listener is closed. */
  private static Void serveAllButInfo(ServerSocket node) throws IOException {
    while (true) {
      try (Socket client = node.accept()) {
        BufferedReader in =
            new BufferedReader(new InputStreamReader(client.getInputStream(), UTF_8));
        for (String head; (head = in.readLine()) != null; ) {
          StringJoiner words = new StringJoiner(" ");
          for (int i = Integer.parseInt(head.substring(1)); i > 0; i--) {
            in.readLine();
            words.add(in.readLine());
          }
          String request = words.toString();
          if (request.equals("INFO everything")) {
            break;
          }
          String reply = request.matches("(INFO|ACL|RAFT REPORT) .*") ? "+text " : "*0 ";
          reply = request.equals("RAFT STATUS") ? "*2 +node +n1 " : reply;
          client.getOutputStream().write(reply.replace(" ", "\r\n").getBytes(UTF_8));
        }
      }
    }
  }
}
