package heartwood.engine.history.summary;

import heartwood.engine.history.KeyPatterns;
import heartwood.engine.keyspace.limit.ReadBudget;
import heartwood.engine.keyspace.name.GlobPattern;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Gives names their {@link KeyPatterns}, and remembers one sample name for each pattern. The cursor
 * carries the samples, so the next page learns the same patterns from them. In names and globs,
 * each character is a byte.
 */
final class NameFolder {
  /** Only the beginning of a longer name decides its pattern. */
  static final int MAX_NAME_BYTES = 256;

  // The memory of a folder, of a node of its patterns, and of a sample, besides their texts.
  private static final int FOLDER_BYTES = 500;
  private static final int NODE_BYTES = 200;
  private static final int SAMPLE_BYTES = 150;

  private final KeyPatterns patterns = new KeyPatterns();
  private final Map<KeyPatterns.Pattern, String> globs = new HashMap<>(4);
  private final List<String> samples = new ArrayList<>();
  private long sampleBytes;

  static String cut(String name) {
    return name.length() <= MAX_NAME_BYTES ? name : name.substring(0, MAX_NAME_BYTES);
  }

  String globOf(String name) {
    KeyPatterns.Pattern pattern = patterns.of(Part.bytes(cut(name)));
    String glob = globs.get(pattern);
    if (glob == null) {
      glob = Part.text(pattern.glob());
      globs.put(pattern, glob);
      samples.add(cut(name));
      sampleBytes += SAMPLE_BYTES + 2L * (cut(name).length() + glob.length());
    }
    return glob;
  }

  /**
   * The current pattern of the example, if it covers the example's earlier glob. Otherwise that
   * glob, so a pattern never becomes narrower.
   */
  String refold(String glob, String example, ReadBudget budget) {
    String newer = globOf(example);
    return newer.equals(glob) || covers(newer, glob, budget) ? newer : glob;
  }

  /**
   * Whether {@code glob} matches every name that {@code other} matches. The only wildcards in
   * {@code other} must be stars.
   */
  static boolean covers(String glob, String other, ReadBudget budget) {
    return matches(glob, other.replaceAll("(?s)\\\\(.)", "$1"), budget);
  }

  static boolean matches(String glob, String name, ReadBudget budget) {
    budget.onSteps(glob.length());
    return new GlobPattern(Part.bytes(glob)).matches(Part.bytes(name), budget);
  }

  static String literal(String name) {
    return Part.text(KeyPatterns.globOf(Part.bytes(name)));
  }

  /** About its memory. */
  long bytes() {
    return FOLDER_BYTES + (long) NODE_BYTES * patterns.nodeCount() + sampleBytes;
  }

  List<String> samples() {
    return samples;
  }
}
