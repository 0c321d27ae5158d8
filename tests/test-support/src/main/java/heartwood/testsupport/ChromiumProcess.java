package heartwood.testsupport;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import org.json.JSONObject;

/**
 * The headless Chromium that all {@link ChromiumTab}s of this JVM share. Thread-safe.
 *
 * <p>It speaks the DevTools protocol: JSON messages, each ended by a zero byte, over a pair of
 * pipes. It ends when the pipes close, so it does not outlive the JVM, however that ends.
 */
final class ChromiumProcess {
  /**
   * Chromium reads file descriptor 3 and writes 4. The shell deletes the profile afterwards, also
   * if a signal has ended the whole process group. The headless shell is a Chromium without
   * windows, and loads a page in half the CPU time.
   *
   * <p>The GPU thread sets {@code VK_ICD_FILENAMES}. If that adds the variable, the environment
   * moves in memory, and another thread can crash while it reads it.
   */
  private static final String SCRIPT =
      """
      trap : HUP INT TERM
      export VK_ICD_FILENAMES=none
      program=$(command -v chromium-headless-shell || echo chromium)
      XDG_CONFIG_HOME="$0" XDG_CACHE_HOME="$0" "$program" --user-data-dir="$0/profile" "$@" 3<&0 4>&1 >/dev/null 2>&1
      rm -rf "$0"
      """;

  private static final List<String> FLAGS =
      List.of(
          "--headless=new",
          "--remote-debugging-pipe",
          "--no-sandbox", // It refuses to run as root with one, and loads only our own pages.
          "--no-startup-window",
          "--no-first-run",
          "--disable-gpu",
          "--disable-dev-shm-usage",
          "--enable-bfcache", // Back returns to a kept page, in the headless shell too.
          // These services have nothing to do with a page.
          "--disable-background-networking",
          "--disable-breakpad",
          "--disable-component-extensions-with-background-pages",
          "--disable-component-update",
          "--disable-default-apps",
          "--disable-extensions",
          "--disable-field-trial-config",
          "--disable-sync",
          // Parts of each window are web pages, which would cost two CPU seconds for each tab.
          "--disable-features=InitialWebUI,WebUIReloadButton,WebUIOmniboxPopup,WebUIOmniboxAimPopup"
              + ",WebUIOmniboxFullPopup,PreloadTopChromeWebUI,SpareRendererForSitePerProcess"
              + ",OptimizationHints,Translate,MediaRouter",
          // With fewer processes, a page loads in two thirds of the CPU time.
          "--enable-features=NetworkServiceInProcess2",
          "--in-process-gpu",
          "--renderer-process-limit=1", // A tab keeps its process, and the scripts in its memory.
          "--disable-site-isolation-trials");

  /** Starts with the first use of this class. */
  static final ChromiumProcess SHARED = start();

  private final Process process;
  private final AtomicInteger lastId = new AtomicInteger();

  /** The requests in flight, by their ids. */
  private final Map<Integer, CompletableFuture<JSONObject>> pending = new ConcurrentHashMap<>();

  /** By the ids of their sessions. */
  private final Map<String, Consumer<JSONObject>> listeners = new ConcurrentHashMap<>();

  private volatile boolean hasEnded;

  private ChromiumProcess(Process process) {
    this.process = process;
  }

  private static ChromiumProcess start() {
    Path directory = ScratchDirectory.create("heartwood-chromium").path();
    List<String> command = new ArrayList<>(List.of("sh", "-c", SCRIPT, directory.toString()));
    command.addAll(FLAGS);
    ChromiumProcess chromium =
        new ChromiumProcess(Unchecked.get(new ProcessBuilder(command)::start));
    Thread reader = new Thread(chromium::readMessages, "chromium-reader");
    reader.setDaemon(true);
    reader.start();
    return chromium;
  }

  /** The listener runs on the reading thread, so it has had an event before any later answer. */
  void listen(String session, Consumer<JSONObject> listener) {
    listeners.put(session, listener);
  }

  void endListening(String session) {
    listeners.remove(session);
  }

  /** Gives a request its id, and waits for the answer, which has a result or an error. */
  JSONObject exchange(JSONObject request) {
    int id = lastId.incrementAndGet();
    CompletableFuture<JSONObject> answer = new CompletableFuture<>();
    pending.put(id, answer);
    try {
      if (hasEnded) {
        throw new AssertionError("Chromium has ended");
      }
      Unchecked.run(() -> write(request.put("id", id)));
      return answer.get();
    } catch (ExecutionException e) {
      throw new AssertionError("Chromium has ended", e);
    } catch (InterruptedException e) { // The test's time limit has passed.
      throw new AssertionError("interrupted while it waited for " + request.get("method"), e);
    } finally {
      pending.remove(id);
    }
  }

  /** Gives a request its id, and drops the answer. A listener may call this. */
  void send(JSONObject request) {
    Unchecked.run(() -> write(request.put("id", lastId.incrementAndGet())));
  }

  private synchronized void write(JSONObject request) throws IOException {
    process.getOutputStream().write((request + "\0").getBytes(UTF_8));
    process.getOutputStream().flush();
  }

  private void readMessages() {
    try {
      while (true) {
        deliver(read(process.getInputStream()));
      }
    } catch (IOException | RuntimeException e) {
      hasEnded = true;
      pending.values().forEach(answer -> answer.completeExceptionally(e));
    }
  }

  private static JSONObject read(InputStream in) throws IOException {
    ByteArrayOutputStream text = new ByteArrayOutputStream();
    for (int next = in.read(); next != 0; next = in.read()) {
      if (next < 0) {
        throw new IOException("the pipe is closed");
      }
      text.write(next);
    }
    return new JSONObject(text.toString(UTF_8));
  }

  private void deliver(JSONObject message) {
    if (message.has("id")) {
      CompletableFuture<JSONObject> answer = pending.get(message.getInt("id"));
      if (answer != null) {
        answer.complete(message);
      }
    } else {
      listeners.getOrDefault(message.optString("sessionId"), ignored -> {}).accept(message);
    }
  }
}
