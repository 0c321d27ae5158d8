package heartwood.server.auth;

import heartwood.engine.users.PasswordHash;
import heartwood.server.config.ConfigFile;
import heartwood.server.disk.directory.NodeFile;
import heartwood.storage.FileFault;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The file {@code CONFIGURED} of a node without peers: the users and shared settings that its
 * configuration had at the last start. The next start finds the edited lines with it. Thread-safe;
 * blocks.
 *
 * <pre>
 *   fingerprint "user" name      the SHA-256 of the user's rules
 *   fingerprint setting          the SHA-256 of the value
 *   "edited unapplied" key       a difference that was found without this file
 *   fingerprint                  of all lines above
 * </pre>
 */
public final class LastConfiguration {
  /** Precedes a user's name in a key. */
  public static final String USER = "user ";

  private static final Logger logger = LoggerFactory.getLogger(LastConfiguration.class);

  /** Differs from every fingerprint. */
  public static final String EDITED = "edited";

  private final Path file;

  public LastConfiguration(Path directory) {
    this(directory, NodeFile.CONFIGURED);
  }

  /** Another file of the same format. */
  LastConfiguration(Path directory, NodeFile name) {
    file = name.in(directory);
  }

  public static String fingerprint(List<String> words) {
    byte[] bytes = String.join("\n", words).getBytes(StandardCharsets.UTF_8);
    return HexFormat.of().formatHex(PasswordHash.of(bytes));
  }

  /** The fingerprints of users, in a map that the caller may change. */
  public static Map<String, String> ofUsers(Map<String, List<String>> users) {
    Map<String, String> fingerprints = new TreeMap<>();
    users.forEach((name, rules) -> fingerprints.put(USER + name, fingerprint(rules)));
    return fingerprints;
  }

  /** The fingerprints by their keys; null if the file is missing or damaged. */
  public synchronized @Nullable Map<String, String> read() {
    List<String> lines;
    try {
      lines = new ArrayList<>(Files.readAllLines(file));
    } catch (IOException e) {
      return null;
    }
    if (lines.isEmpty() || !lines.remove(lines.size() - 1).equals(fingerprint(lines))) {
      return null;
    }
    Map<String, String> fingerprints = new TreeMap<>();
    lines.stream()
        .map(line -> line.split(" ", 2))
        .forEach(part -> fingerprints.put(part[1], part[0]));
    return fingerprints;
  }

  /** After a failure the file is gone, because an outdated one could hide an edit silently. */
  public synchronized void write(Map<String, String> fingerprints) {
    if (fingerprints.equals(read())) {
      return;
    }
    List<String> lines = new ArrayList<>();
    fingerprints.forEach((key, fingerprint) -> lines.add(fingerprint + " " + key));
    lines.add(fingerprint(lines));
    try {
      ConfigFile.replace(file, lines);
    } catch (IOException e) {
      logger.warn("cannot record the configuration error=\"{}\"", FileFault.describe(e));
      delete();
    }
  }

  public synchronized void delete() {
    try {
      Files.deleteIfExists(file);
    } catch (IOException e) {
      logger.warn("cannot delete the recorded configuration error=\"{}\"", FileFault.describe(e));
    }
  }

  /**
   * Called before lines are applied, which may fail or be interrupted. The next start then applies
   * those that differ now, even if the operator has taken the edit back.
   *
   * @param prefix of the keys that {@code next} replaces
   */
  public synchronized void markEdited(String prefix, Map<String, String> next) {
    Map<String, String> last = read();
    if (last != null) {
      next.keySet().forEach(key -> last.putIfAbsent(key, EDITED));
      last.replaceAll(
          (key, old) -> !key.startsWith(prefix) || old.equals(next.get(key)) ? old : EDITED);
      write(last);
    }
  }

  /** Called after ACL SAVE. Its lines are no edit, but removing one of them is. */
  synchronized void onSaved(Map<String, List<String>> users) {
    Map<String, String> last = read();
    if (last != null) {
      last.keySet().removeIf(key -> key.startsWith(USER));
      last.putAll(ofUsers(users));
      write(last);
    }
  }
}
