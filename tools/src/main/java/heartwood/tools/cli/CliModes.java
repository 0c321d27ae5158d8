package heartwood.tools.cli;

import heartwood.resp.Reply;
import heartwood.storage.FileFault;
import heartwood.tools.client.RawLines;
import heartwood.tools.client.RedisClient;
import heartwood.tools.client.Words;
import heartwood.tools.console.Escapes;
import heartwood.tools.console.Failure;
import heartwood.tools.console.Output;
import heartwood.tools.console.OutputFile;
import heartwood.tools.console.Stdio;
import heartwood.tools.export.ExportCommand;
import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The modes of redis-cli besides commands, as a picocli mixin. Confined to one thread. */
final class CliModes {
  @Option(names = "--scan", description = "List the keys, with SCAN.")
  private boolean scans;

  @Option(names = "--pattern", paramLabel = "PATTERN", description = "The keys of --scan.")
  private String pattern = "*";

  @Option(names = "--count", paramLabel = "N", description = "The COUNT of --scan.")
  private int count = 1000;

  @Option(names = "--rdb", paramLabel = "FILE", description = "Save a dump; - is standard output.")
  private @Nullable String dump;

  @Option(
      names = "--eval",
      paramLabel = "FILE",
      description = "Run a Lua script. A comma separates its keys from its arguments.")
  private @Nullable Path script;

  @Option(names = "--pipe", hidden = true)
  private boolean pipes;

  @Option(
      names = {"--bigkeys", "--memkeys", "--keystats"},
      hidden = true)
  private boolean wantsKeyStatistics;

  @Option(names = "--hotkeys", hidden = true)
  private boolean wantsHotKeys;

  void requireSupported() {
    if (wantsHotKeys) {
      throw Failure.usage(
          "--hotkeys needs Redis' LFU counters. Send HOTKEYS START METRICS 1 CPU, and later HOTKEYS GET.");
    }
    if (pipes || wantsKeyStatistics) {
      throw Failure.usage(
          (pipes ? "--pipe is" : "--bigkeys and the other statistics of keys are")
              + " not in this client. Use Redis' own redis-cli, which works with Heartwood.");
    }
  }

  /** The command that the words stand for. With {@code --eval} they are keys and arguments. */
  List<byte[]> command(List<String> given, Escapes escapes) {
    List<byte[]> words = new ArrayList<>(given.stream().map(escapes::word).toList());
    if (script != null) {
      int comma = given.indexOf(",");
      if (comma >= 0) {
        words.remove(comma);
      }
      try {
        words.addAll(
            0, Words.of("EVAL", Files.readAllBytes(script), comma < 0 ? given.size() : comma));
      } catch (IOException e) {
        throw Failure.failed("--eval: " + FileFault.describe(e));
      }
    }
    return words;
  }

  /** Whether the command line has {@code --scan} or {@code --rdb}. */
  boolean replacesCommand() {
    return dump != null || scans;
  }

  /** Returns false unless a mode {@link #replacesCommand}. */
  boolean tryRun(RedisClient client, Escapes escapes, OutputForm form, PrintStream out)
      throws IOException {
    if (dump != null) {
      Words.requireNoError(client.call("REPLCONF", "rdb-only", "1"));
      client.connection().send(Words.of("SYNC"));
      save(new BufferedInputStream(client.connection().rawInput()), dump);
    } else if (scans) {
      scan(client, escapes.word(pattern), form, out);
    }
    return replacesCommand();
  }

  private void scan(RedisClient client, byte[] match, OutputForm form, PrintStream out)
      throws IOException {
    String cursor = "0";
    do {
      Reply reply = client.call(Words.of("SCAN", cursor, "MATCH", match, "COUNT", count));
      if (Words.error(reply) != null) {
        throw Failure.failed("SCAN failed: " + Words.error(reply));
      }
      cursor = Words.text(Words.list(reply).get(0));
      Words.list(Words.list(reply).get(1)).forEach(key -> out.writeBytes(form.format(key)));
      if (out.checkError()) {
        throw Failure.failed("cannot write to standard output");
      }
    } while (!cursor.equals("0"));
  }

  /** An earlier file stays until the new one is complete. */
  private static void save(InputStream in, String target) {
    boolean isStandard = target.matches("-|/dev/stdout");
    try (Output output =
        isStandard ? OutputFile.standard() : OutputFile.create(Path.of(target), true)) {
      String line = RawLines.read(in);
      if (!line.matches("\\$\\d{1,18}")) {
        throw Failure.failed("SYNC failed: " + line);
      }
      ExportCommand.copy(in, Long.parseLong(line.substring(1)), output);
      output.commit();
    } catch (IOException e) {
      throw Failure.failed("--rdb: " + FileFault.describe(e));
    }
    Stdio.err().println("Transfer finished with success.");
  }
}
