package heartwood.testsupport;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** A headless Chromium with a temporary profile. Confined to one thread. */
public final class ChromiumProcess implements AutoCloseable {
  private final ScratchDirectory profile = ScratchDirectory.create("heartwood-chromium");
  private final Process process;

  private ChromiumProcess(String redirections, String... arguments) {
    List<String> command =
        new ArrayList<>(
            List.of(
                "sh",
                "-c",
                "exec chromium \"$@\" " + redirections,
                "chromium",
                "--headless=new",
                "--no-sandbox", // It refuses to run as root with one, and loads only our own pages.
                "--disable-gpu",
                "--disable-dev-shm-usage",
                "--disable-background-networking",
                "--disable-component-update",
                "--no-first-run",
                "--user-data-dir=" + profile.path()));
    command.addAll(List.of(arguments));
    try {
      process = new ProcessBuilder(command).start();
    } catch (IOException e) {
      profile.close();
      throw new UncheckedIOException(e);
    }
  }

  /**
   * Starts a Chromium that speaks the DevTools protocol over {@link #input} and {@link #output}. It
   * ends when they close, so it does not outlive this JVM.
   */
  public static ChromiumProcess withDevTools() {
    Installed.require("chromium");
    // Chromium reads file descriptor 3 and writes 4.
    return new ChromiumProcess(
        "3<&0 4>&1 >/dev/null 2>&1", "--remote-debugging-pipe", "about:blank");
  }

  /**
   * Loads a page in a window of 1440 × 900, and returns the document as it is once all scripts have
   * run.
   */
  public static String document(String url) throws IOException, InterruptedException {
    Installed.require("chromium");
    try (ScratchDirectory directory = ScratchDirectory.create("heartwood-document")) {
      // A file, because a thread that reads a pipe cannot be interrupted by the test's time limit.
      Path file = directory.path().resolve("document");
      try (ChromiumProcess chromium =
          new ChromiumProcess(
              ">'" + file + "' 2>/dev/null", "--window-size=1440,900", "--dump-dom", url)) {
        chromium.process.waitFor();
      }
      return Files.readString(file);
    }
  }

  /** What Chromium sends. */
  public InputStream input() {
    return process.getInputStream();
  }

  public OutputStream output() {
    return process.getOutputStream();
  }

  @Override
  public void close() {
    process.descendants().forEach(ProcessHandle::destroyForcibly);
    process.destroyForcibly().onExit().join();
    profile.close();
  }
}
