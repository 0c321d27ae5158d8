package heartwood.tests.simulation.mutation;

import heartwood.server.threads.Daemons;
import heartwood.testsupport.QuietNodes;
import heartwood.testsupport.Unchecked;
import java.io.File;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.net.MalformedURLException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Runs the product with a mutant in this JVM. It loads the mutant's module again, and the modules
 * that may use it. It shares the libraries and the modules below, whose code the JIT has compiled
 * already. Thread-safe.
 */
final class MutantLoader extends URLClassLoader {
  /** The packages of the lower modules. Each uses only those before it. */
  private static final List<String> LAYERS =
      List.of("resp", "lua", "rdb", "raft", "simulation", "storage", "engine");

  private final Map<String, byte[]> mutated;
  private final List<String> sharedPrefixes;

  /**
   * @param mutated the mutant's class files; empty for a run of the correct code
   * @param morePaths folders of classes that are not on the class path
   */
  MutantLoader(Mutant mutant, Map<String, byte[]> mutated, List<Path> morePaths) {
    super(
        Stream.concat(classPath().stream(), morePaths.stream())
            .map(MutantLoader::urlOf)
            .toArray(URL[]::new),
        MutantLoader.class.getClassLoader());
    this.mutated = mutated;
    sharedPrefixes =
        LAYERS.stream()
            .takeWhile(layer -> !mutant.sourceFile().contains("/java/heartwood/" + layer + "/"))
            .map(layer -> "heartwood." + layer + ".")
            .toList();
  }

  static List<Path> classPath() {
    String paths = System.getProperty("java.class.path");
    return Stream.of(paths.split(File.pathSeparator, -1)).map(Path::of).toList();
  }

  private static URL urlOf(Path path) {
    try {
      return path.toUri().toURL();
    } catch (MalformedURLException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Runs a main class. See {@link #failureOf}. */
  @Nullable Throwable failureOfMain(long maxSeconds, String className, String... args)
      throws InterruptedException, TimeoutException {
    return failureOf(
        maxSeconds,
        () -> {
          Method main = loadClass(className).getMethod("main", String[].class);
          main.setAccessible(true);
          return main.invoke(null, (Object) args);
        });
  }

  /**
   * Makes a reflective call on a new thread. Returns what the called method has thrown, or null.
   *
   * @throws TimeoutException if the call hangs. Its thread then goes on until the JVM ends
   * @throws IllegalStateException if the call failed because of how its classes were loaded
   */
  @Nullable Throwable failureOf(long maxSeconds, Callable<?> call)
      throws InterruptedException, TimeoutException {
    FutureTask<?> task = new FutureTask<>(call);
    QuietNodes quiet = new QuietNodes();
    try {
      Thread thread = Daemons.of("mutant", task);
      thread.setContextClassLoader(this);
      thread.start();
      task.get(maxSeconds, TimeUnit.SECONDS);
      return null;
    } catch (ExecutionException e) {
      if (e.getCause() instanceof InvocationTargetException thrown && !hasLinkageError(thrown)) {
        return thrown.getCause();
      }
      throw new IllegalStateException("the mutant did not run", e);
    } finally {
      quiet.close();
    }
  }

  private static boolean hasLinkageError(@Nullable Throwable failure) {
    return failure != null
        && (failure instanceof LinkageError || hasLinkageError(failure.getCause()));
  }

  /**
   * The JVM shares the jars that resources are read from. The inherited method would close them
   * with this loader, while other tests still read them.
   */
  @Override
  public @Nullable InputStream getResourceAsStream(String name) {
    URL url = getResource(name);
    return url == null ? null : Unchecked.get(url::openStream);
  }

  @Override
  protected Class<?> loadClass(String name, boolean resolve) throws ClassNotFoundException {
    if (!name.startsWith("heartwood.") || sharedPrefixes.stream().anyMatch(name::startsWith)) {
      return super.loadClass(name, resolve);
    }
    synchronized (getClassLoadingLock(name)) {
      Class<?> loaded = findLoadedClass(name);
      return loaded != null ? loaded : findClass(name);
    }
  }

  @Override
  protected Class<?> findClass(String name) throws ClassNotFoundException {
    byte[] bytes = mutated.get(name);
    return bytes == null ? super.findClass(name) : defineClass(name, bytes, 0, bytes.length);
  }
}
