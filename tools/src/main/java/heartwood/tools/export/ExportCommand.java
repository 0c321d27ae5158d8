package heartwood.tools.export;

import static java.nio.charset.StandardCharsets.UTF_8;

import heartwood.rdb.Crc64;
import heartwood.server.command.Exports;
import heartwood.storage.FileFault;
import heartwood.tools.client.ClientOptions;
import heartwood.tools.client.MomentOption;
import heartwood.tools.client.RawLines;
import heartwood.tools.client.RedisClient;
import heartwood.tools.client.RespConnection;
import heartwood.tools.client.RunningImport;
import heartwood.tools.client.ServerError;
import heartwood.tools.client.TargetOptions;
import heartwood.tools.client.ToolRights;
import heartwood.tools.client.VersionFloor;
import heartwood.tools.console.ExitCode;
import heartwood.tools.console.Failure;
import heartwood.tools.console.Output;
import heartwood.tools.console.OutputFile;
import heartwood.tools.console.Progress;
import heartwood.tools.console.Stdio;
import heartwood.tools.help.Page;
import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.Callable;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code heartwood export}. Confined to the main thread. */
@Command(
    name = "export",
    description = "Writes a cluster's data as an RDB file that Redis and Valkey load.",
    footer = {"", "The first node that answers does the work, so name a follower first."})
@Page(
    examples = {
      "heartwood export -p 6379 --to dump.rdb",
      "heartwood export -p 6379 --to earlier.rdb --at -10m"
    },
    groups = {
      "The file: --to --at --for --force",
      "Leaving data out: --allow-missing --no-functions"
    })
public final class ExportCommand implements Callable<Integer> {
  /** A file's first warning lies within so many bytes. */
  private static final int HEAD_BYTES = 1024;

  private static final Duration TIMEOUT = Duration.ofMinutes(2);
  private static final int CHUNK_BYTES = 64 << 10;
  private static final Pattern KEYS = Pattern.compile("\\+keys (\\d+) (\\d+) (\\d+)");

  @Option(
      names = "--to",
      required = true,
      paramLabel = "FILE",
      description = "The file to write, or - for standard output.")
  private String target = "";

  @Mixin private TargetOptions connect = new TargetOptions.WithDir();

  @Option(
      names = "--at",
      paramLabel = "MOMENT",
      description = "The data as of a moment, such as -10m or @48213. Default: now.")
  private String moment = "now";

  @Option(
      names = "--for",
      paramLabel = "redis|redis8.8|valkey|heartwood",
      description =
          "The oldest server to load it: Redis 7.4, Redis 8.8 or Valkey 9. Needed if fields expire."
              + " With heartwood, the file need not load in any of them.")
  private String server = "";

  @Option(
      names = "--allow-missing",
      description = "With --at: leave out keys whose history was excluded, trimmed or purged.")
  private boolean allowsMissing;

  @Option(names = "--no-functions", description = "Leave out the function libraries.")
  private boolean skipsFunctions;

  @Option(names = "--force", description = "Replace the file if it exists.")
  private boolean mayReplace;

  private long keyCount;
  private long revision;

  @Override
  public Integer call() throws IOException {
    if (!server.matches("|redis|redis8\\.8|valkey|heartwood")) {
      throw Failure.usage("--for " + server + " (expected: redis, redis8.8, valkey or heartwood)");
    }
    connect.requireNamed();
    MomentOption.requirePlausible("--at", moment);
    ToolRights rights =
        moment.equalsIgnoreCase("now") ? ToolRights.EXPORT : ToolRights.EXPORT.and("EXPORT AT @1");
    rights.require(connect.all());
    boolean isStandard = target.equals("-");
    Path scriptFile = isStandard ? null : Path.of(target + ".indexes");
    long bytes;
    IndexScript script;
    boolean lacksCache;
    try (Output output =
            isStandard ? OutputFile.standard() : OutputFile.create(Path.of(target), mayReplace);
        RedisClient client = connectToFirst()) {
      VersionFloor.require(client);
      RunningImport.warn(client, Stdio.errWriter());
      RespConnection connection = client.connection();
      connection.send(request());
      BufferedInputStream in = new BufferedInputStream(connection.rawInput());
      bytes = awaitFile(in);
      if (keyCount == 0 && !moment.equalsIgnoreCase("now") && !MomentOption.isRevision(moment)) {
        throw MomentOption.withoutKeys("--at", moment);
      }
      lacksCache = lacksCache(in, bytes);
      script = IndexScript.peek(in, bytes);
      copy(in, bytes, output);
      if (scriptFile != null) {
        script.write(scriptFile, mayReplace);
      }
      output.commit();
    }
    PrintWriter report = isStandard ? Stdio.errWriter() : Stdio.outWriter();
    report.printf(
        Locale.ROOT,
        "Exported %,d %s as of @%d to %s (%s).%n",
        keyCount,
        keyCount == 1 ? "key" : "keys",
        revision,
        isStandard ? "standard output" : target,
        Progress.bytesText(bytes));
    if (skipsFunctions) {
      report.println("The file has no function libraries.");
    }
    if (lacksCache) {
      report.println("The file has no cache keys, because they have no history.");
    }
    script.report(scriptFile, report);
    report.flush();
    return ExitCode.OK;
  }

  private static boolean lacksCache(BufferedInputStream in, long fileBytes) throws IOException {
    in.mark(HEAD_BYTES);
    byte[] head = in.readNBytes((int) Math.min(fileBytes, HEAD_BYTES));
    in.reset();
    return new String(head, StandardCharsets.ISO_8859_1).contains(Exports.NO_CACHE_KEYS);
  }

  private RedisClient connectToFirst() {
    List<String> problems = new ArrayList<>();
    for (ClientOptions options : connect.all()) {
      try {
        return RedisClient.logIn(options.withTimeout(TIMEOUT));
      } catch (IOException e) {
        problems.add(options.address() + ": " + FileFault.describe(e));
      }
    }
    throw Failure.failed("cannot connect to " + String.join("; ", problems));
  }

  private List<byte[]> request() {
    List<String> words = new ArrayList<>(List.of("EXPORT", "AT", moment));
    if (!server.isEmpty()) {
      words.addAll(List.of("FOR", server));
    }
    if (allowsMissing) {
      words.add("ALLOWMISSING");
    }
    if (skipsFunctions) {
      words.add("NOFUNCTIONS");
    }
    return words.stream().map(word -> word.getBytes(UTF_8)).toList();
  }

  /** Shows the node's progress until it has written the file, and returns the file's size. */
  private long awaitFile(InputStream in) throws IOException {
    String line = RawLines.read(in);
    while (line.equals("+keys 0 0 0")) { // The node has not begun.
      line = RawLines.read(in);
    }
    Matcher keys = KEYS.matcher(line);
    long total = keys.matches() ? Long.parseLong(keys.group(2)) : 0;
    try (Progress progress = Progress.beginKeys("exporting", total)) {
      for (; keys.reset(line).matches(); line = RawLines.read(in)) {
        progress.add(Long.parseLong(keys.group(1)) - keyCount);
        keyCount = Long.parseLong(keys.group(1));
        revision = Long.parseLong(keys.group(3));
      }
    }
    if (line.matches("\\$\\d{1,18}")) {
      return Long.parseLong(line.substring(1));
    }
    String error = line.replaceFirst("^-(ERR )?", "");
    if (error.startsWith("unknown command")) {
      throw Failure.failed("the server is no Heartwood node.");
    }
    throw ServerError.of(error).is("CLUSTERDOWN")
        ? Failure.unhealthy(error)
        : Failure.failed(error + ".");
  }

  /** Copies an RDB file, and verifies its checksum on the way. */
  public static void copy(InputStream in, long bytes, Output output) throws IOException {
    output.expect(bytes);
    long crc = 0;
    try (Progress progress = Progress.begin("copying", bytes)) {
      for (long done = 0; done < bytes; ) {
        byte[] chunk = in.readNBytes((int) Math.min(CHUNK_BYTES, bytes - done));
        if (chunk.length == 0) {
          throw Failure.failed(
              "the node closed the connection at offset " + done + " of " + bytes + ".");
        }
        crc = Crc64.update(crc, chunk, 0, chunk.length);
        output.stream().write(chunk);
        done += chunk.length;
        progress.add(chunk.length);
      }
    }
    if (crc != 0) { // The CRC of any bytes that are followed by their own CRC is 0.
      throw Failure.failed("the file was damaged in transit: wrong checksum.");
    }
  }
}
