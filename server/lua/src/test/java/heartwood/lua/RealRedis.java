package heartwood.lua;

import heartwood.testsupport.Installed;
import heartwood.testsupport.RedisProcess;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;

/** Redis 7.0, on a socket of its own; redis-cli speaks with it. */
final class RealRedis implements AutoCloseable {
  private final RedisProcess process;

  RealRedis() {
    Installed.requireReferenceFloats();
    Installed.require("redis-cli");
    process = RedisProcess.start();
  }

  /** The reply as redis-cli prints it. */
  String call(String... words) {
    List<String> command =
        new ArrayList<>(List.of("redis-cli", "-s", process.socket().toString(), "--raw"));
    command.addAll(List.of(words));
    try {
      Process client = new ProcessBuilder(command).redirectErrorStream(true).start();
      return new String(client.getInputStream().readAllBytes(), StandardCharsets.ISO_8859_1);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  @Override
  public void close() {
    process.close();
  }
}
