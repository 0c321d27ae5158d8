package heartwood.tests.simulation.mutation;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.StringWriter;
import java.io.UncheckedIOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import javax.tools.FileObject;
import javax.tools.ForwardingJavaFileManager;
import javax.tools.JavaCompiler;
import javax.tools.JavaFileManager;
import javax.tools.JavaFileObject;
import javax.tools.SimpleJavaFileObject;
import javax.tools.StandardJavaFileManager;
import javax.tools.StandardLocation;
import javax.tools.ToolProvider;

/**
 * Compiles source files with a mistake into memory. It keeps the jars of the class path open, so
 * one compiler should serve all mutants. Confined to one thread at a time.
 */
final class MutantCompiler implements AutoCloseable {
  private static final List<String> OPTIONS = List.of("-proc:none", "-nowarn");

  private final JavaCompiler compiler =
      Objects.requireNonNull(ToolProvider.getSystemJavaCompiler(), "no compiler: not a JDK");
  private final StandardJavaFileManager files = compiler.getStandardFileManager(null, null, null);
  private final Path root;

  /**
   * @param root the root of the repository
   */
  MutantCompiler(Path root) {
    this.root = root;
    try {
      files.setLocationFromPaths(StandardLocation.CLASS_PATH, MutantLoader.classPath());
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /**
   * Returns the class files of a mutant by the binary names of their classes.
   *
   * @throws IllegalStateException if the snippet is missing or the mutant does not compile
   */
  Map<String, byte[]> compile(Mutant mutant) {
    Path file = root.resolve(mutant.sourceFile());
    Source source;
    try {
      source = new Source(file.toUri(), mutant.breakIn(Files.readString(file)));
    } catch (IOException e) {
      throw new UncheckedIOException(mutant.name() + ": " + file, e);
    }
    StringWriter complaints = new StringWriter();
    Output output = new Output(files);
    if (!compiler.getTask(complaints, output, null, OPTIONS, null, List.of(source)).call()) {
      throw new IllegalStateException(mutant.name() + " does not compile:\n" + complaints);
    }
    Map<String, byte[]> classes = new HashMap<>();
    output.classes.forEach((name, bytes) -> classes.put(name, bytes.toByteArray()));
    return classes;
  }

  @Override
  public void close() throws IOException {
    files.close();
  }

  private static final class Source extends SimpleJavaFileObject {
    private final String text;

    Source(URI uri, String text) {
      super(uri, Kind.SOURCE);
      this.text = text;
    }

    @Override
    public CharSequence getCharContent(boolean ignoreEncodingErrors) {
      return text;
    }
  }

  /** Keeps the class files of one compilation. */
  private static final class Output extends ForwardingJavaFileManager<JavaFileManager> {
    final Map<String, ByteArrayOutputStream> classes = new HashMap<>();

    Output(JavaFileManager files) {
      super(files);
    }

    @Override
    public JavaFileObject getJavaFileForOutput(
        Location location, String className, JavaFileObject.Kind kind, FileObject sibling) {
      return new SimpleJavaFileObject(sibling.toUri(), kind) {
        @Override
        public OutputStream openOutputStream() {
          return classes.computeIfAbsent(className, absent -> new ByteArrayOutputStream());
        }
      };
    }
  }
}
