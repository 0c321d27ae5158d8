package heartwood.tests.architecture;

import static org.assertj.core.api.Assertions.assertThat;

import heartwood.tests.docs.DocPages;
import java.io.IOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import javax.tools.JavaCompiler;
import javax.tools.ToolProvider;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * The Java API is what API.md names, with the types in those signatures, and it does not change by
 * accident. {@code released-api.txt} has each class, and indented below it the lines of {@link
 * Signatures}, or only {@value #OPAQUE}.
 *
 * <p>{@code -Dapi.record} adds the new signatures of the listed classes. It adds no class, and
 * never removes a line.
 */
@Tag("long")
public class ReleasedApiTest {
  private static final Path BASELINE =
      DocPages.root()
          .resolve("tests/src/test/resources/heartwood/tests/architecture/released-api.txt");
  private static final String PAGE = "../API.md";

  /** Marks a type of which only the name is API. */
  private static final String OPAQUE = "is opaque";

  private static final Pattern OWN_TYPE = Pattern.compile("heartwood\\.[\\w.$]*\\w");
  private static final Pattern CLASS_NAME = Pattern.compile("`([A-Z][\\w.]*)`");

  /** The signatures that the listed classes have now. */
  private static final Map<String, Set<String>> current = new TreeMap<>();

  @BeforeAll
  static void readSignatures(@TempDir Path embedded) throws IOException {
    try (Stream<Path> files =
        Files.walk(DocPages.root().resolve("server/embedded/src/main/java"))) {
      // No module may depend on embedded, because its jar has its own copy of the node.
      compile(embedded, files.filter(file -> file.toString().endsWith(".java")).toList());
    }
    Map<String, Set<String>> released = readBaseline();
    URL[] path = {embedded.toUri().toURL()};
    try (URLClassLoader loader = new URLClassLoader(path, ReleasedApiTest.class.getClassLoader())) {
      released.keySet().forEach(type -> current.put(type, signaturesOf(type, loader, released)));
    }
    if (System.getProperty("api.record") != null) {
      recordSignatures();
    }
  }

  @Test
  void everyReleasedSignatureStillExists() throws IOException {
    List<String> breaks = new ArrayList<>();
    readBaseline()
        .forEach(
            (type, released) ->
                Signatures.breaks(released, current.get(type))
                    .forEach(each -> breaks.add(type + ": " + each)));

    assertThat(breaks).isEmpty();
  }

  @Test
  void theListHasTheNamedClassesAndTheTypesInTheirSignatures() throws IOException {
    List<String> named = namesIn("## What is API");
    Deque<String> unvisited = new ArrayDeque<>();
    for (String type : current.keySet()) {
      if (named.contains(simpleName(type).split("\\.", 2)[0])) {
        unvisited.add(type);
      }
    }

    Set<String> needed = new TreeSet<>();
    while (!unvisited.isEmpty()) {
      String type = unvisited.remove();
      if (needed.add(type)) {
        String signatures = String.join("\n", current.getOrDefault(type, Set.of()));
        OWN_TYPE.matcher(signatures).results().forEach(each -> unvisited.add(each.group()));
      }
    }

    assertThat(current.keySet()).containsExactlyInAnyOrderElementsOf(needed);
    assertThat(needed).map(ReleasedApiTest::simpleName).containsAll(named);
  }

  @Test
  void thePageNamesTheOpaqueTypes() throws IOException {
    assertThat(current.keySet())
        .filteredOn(type -> current.get(type).contains(OPAQUE))
        .map(ReleasedApiTest::simpleName)
        .containsExactlyInAnyOrderElementsOf(namesIn("### Opaque types"));
  }

  @Test
  void theExampleImportsOnlyApi() throws IOException {
    Stream<String> imports =
        OWN_TYPE.matcher(DocPages.read("examples/Counter.java")).results().map(MatchResult::group);

    assertThat(imports).isNotEmpty().isSubsetOf(current.keySet());
  }

  @Test
  void thePagesSnippetCompiles(@TempDir Path temp) throws IOException {
    String source =
        """
        import heartwood.server.*;
        import heartwood.server.config.*;
        import java.util.List;
        class Snippet { void run() throws Exception { %s } }
        """
            .formatted(DocPages.codeBlocks(DocPages.read(PAGE), "java").get(0));

    compile(temp, List.of(Files.writeString(temp.resolve("Snippet.java"), source)));
  }

  @Test
  void removedMethodsAndNewAbstractMethodsAreBreaks() {
    assertThat(Signatures.breaks(Signatures.of(Released.class), Signatures.of(Broken.class)))
        .containsExactly(
            "removed: abstract long size()",
            "removed: void flush()",
            "added without a default: abstract int size()",
            "added without a default: abstract void flush()");
  }

  @Test
  void newDefaultsAndOverloadsAreNoBreaks() {
    assertThat(Signatures.breaks(Signatures.of(Released.class), Signatures.of(Extended.class)))
        .isEmpty();
  }

  public interface Released {
    long size();

    default void flush() {}
  }

  public interface Broken {
    int size();

    void flush();
  }

  public interface Extended {
    default long size() {
      return 0;
    }

    default void flush() {}

    default void flush(boolean all) {}
  }

  private static void compile(Path target, List<Path> sources) {
    List<String> arguments =
        new ArrayList<>(List.of("-proc:none", "-encoding", "UTF-8", "-d", target.toString()));
    arguments.addAll(List.of("-cp", System.getProperty("java.class.path")));
    sources.forEach(source -> arguments.add(source.toString()));
    JavaCompiler compiler = ToolProvider.getSystemJavaCompiler();
    assertThat(compiler.run(null, null, null, arguments.toArray(String[]::new))).isZero();
  }

  /** Empty if the class is gone or hidden. The members of an internal supertype count. */
  private static Set<String> signaturesOf(
      String type, ClassLoader loader, Map<String, Set<String>> released) {
    Set<String> lines;
    try {
      lines = Signatures.of(Class.forName(type, false, loader));
    } catch (ClassNotFoundException e) {
      return Set.of();
    }
    lines.removeIf(
        line ->
            line.startsWith("extends heartwood.")
                && !released.containsKey(line.substring("extends ".length())));
    return !lines.isEmpty() && released.get(type).contains(OPAQUE) ? Set.of(OPAQUE) : lines;
  }

  private static List<String> namesIn(String heading) throws IOException {
    String section = DocPages.section(PAGE, heading);
    return CLASS_NAME.matcher(section).results().map(name -> name.group(1)).distinct().toList();
  }

  /** As the page has it, such as {@code Heartwood.Builder}. */
  private static String simpleName(String type) {
    return type.substring(type.lastIndexOf('.') + 1).replace('$', '.');
  }

  private static Map<String, Set<String>> readBaseline() throws IOException {
    Map<String, Set<String>> types = new TreeMap<>();
    Set<String> lines = new TreeSet<>();
    for (String line : Files.readAllLines(BASELINE)) {
      if (line.startsWith(" ")) {
        lines.add(line.strip());
      } else {
        lines = types.computeIfAbsent(line, type -> new TreeSet<>());
      }
    }
    return types;
  }

  private static void recordSignatures() throws IOException {
    List<String> text = new ArrayList<>();
    readBaseline()
        .forEach(
            (type, lines) -> {
              lines.addAll(current.get(type));
              assertThat(lines).as("the signatures of %s", type).isNotEmpty();
              text.add(type);
              lines.forEach(line -> text.add("  " + line));
            });
    Files.write(BASELINE, text);
  }
}
