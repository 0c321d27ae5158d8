package heartwood.tools.bench;

import static heartwood.tools.bench.RandomRequestParts.bytes;
import static heartwood.tools.bench.RandomRequestParts.request;

import heartwood.engine.command.script.Sha1;
import io.netty.buffer.ByteBuf;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import java.util.List;
import java.util.Objects;

/**
 * The load of a job queue. Each turn adds a job with one script. A second script completes a job
 * and takes the next. Immutable.
 */
final class JobQueue {
  private static final byte[] EVALSHA = bytes("EVALSHA");
  private static final byte[] ONE = bytes("1");
  private static final byte[] QUEUE = bytes("bench:{queue}:");

  /** In MessagePack: keep 1,000 completed jobs, lock a job for 30,000 ms, and run 50 at once. */
  private static final byte[] OPTIONS =
      "\203\244keep\315\003\350\244lock\315\165\060\245slots\062"
          .getBytes(StandardCharsets.ISO_8859_1);

  private final String add = script("add-job.lua");
  private final String next = script("next-job.lua");
  private final byte[] addSha1 = sha1(add);
  private final byte[] nextSha1 = sha1(next);

  Load load() {
    return new Load("jobs", null, this::write, null, List.of(add, next), 0);
  }

  private int write(ByteBuf out, RandomRequestParts draw) {
    return request(out, EVALSHA, addSha1, ONE, QUEUE, OPTIONS, draw.value())
        + request(out, EVALSHA, nextSha1, ONE, QUEUE, OPTIONS);
  }

  private static String script(String file) {
    try (InputStream in = Objects.requireNonNull(JobQueue.class.getResourceAsStream(file))) {
      return new String(in.readAllBytes(), StandardCharsets.US_ASCII);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static byte[] sha1(String script) {
    return bytes(HexFormat.of().formatHex(Sha1.of(bytes(script), 0, script.length())));
  }
}
