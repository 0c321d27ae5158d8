package heartwood.lua;

import heartwood.testsupport.Installed;
import heartwood.testsupport.Unchecked;
import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;

/** The lua5.1 that is installed. It gets programs and answers through its standard streams. */
final class RealLua implements Lua {
  /** Each message is its length on a line, then its bytes. */
  private static final String LOOP =
      """
      local run = (function() %s end)()
      while true do
        local length = io.read("*l")
        if not length then
          break
        end
        local answer = run(io.read(tonumber(length)) or "")
        io.write(#answer, "\\n", answer)
        io.flush()
      end
      """;

  private final Process process;
  private final OutputStream programs;
  private final InputStream answers;

  private RealLua(Process process) {
    this.process = process;
    this.programs = process.getOutputStream();
    this.answers = new BufferedInputStream(process.getInputStream());
  }

  /** Starts it, or skips the test where it is not installed; where CI=true, that fails. */
  static RealLua start() {
    Installed.requireReferenceFloats();
    Installed.require("lua5.1");
    String loop = LOOP.replace("%s", Lua.resource("runner.lua"));
    return Unchecked.get(
        () ->
            new RealLua(
                new ProcessBuilder("lua5.1", "-e", loop)
                    .redirectError(ProcessBuilder.Redirect.INHERIT)
                    .start()));
  }

  @Override
  public String run(String program) {
    try {
      byte[] bytes = program.getBytes(StandardCharsets.ISO_8859_1);
      programs.write((bytes.length + "\n").getBytes(StandardCharsets.ISO_8859_1));
      programs.write(bytes);
      programs.flush();
      return new String(answers.readNBytes(readLength()), StandardCharsets.ISO_8859_1);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private int readLength() throws IOException {
    int length = 0;
    for (int c = answers.read(); c != '\n'; c = answers.read()) {
      if (c < 0) {
        throw new IOException("lua5.1 ended");
      }
      length = length * 10 + c - '0';
    }
    return length;
  }

  @Override
  public void close() {
    process.destroyForcibly();
  }
}
