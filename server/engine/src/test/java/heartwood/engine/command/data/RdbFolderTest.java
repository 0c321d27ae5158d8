package heartwood.engine.command.data;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import heartwood.engine.command.RealRedis;
import heartwood.engine.command.TreeSink;
import heartwood.rdb.EntryId;
import heartwood.rdb.FileVisitor;
import heartwood.rdb.MemoryLimit;
import heartwood.rdb.RdbException;
import heartwood.rdb.RdbFile;
import heartwood.rdb.ValueVisitor;
import heartwood.testsupport.RealServer;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Compares what the reader finds in each RDB file of {@code -Drdb.folder=DIR} with what a real
 * server holds after loading it. A file with an unknown version, or with data that is unsupported
 * here or in the server, is only reported.
 */
@EnabledIfSystemProperty(named = "rdb.folder", matches = ".+")
class RdbFolderTest implements FileVisitor {
  /** A key, and the text of its elements. */
  private record Found(int database, String key, long expiry, List<String> elements) {}

  private final List<Found> keys = new ArrayList<>();
  private final List<String> skipped = new ArrayList<>();
  private int libraryCount;

  static List<Path> files() throws IOException {
    try (Stream<Path> files = Files.list(Path.of(System.getProperty("rdb.folder")))) {
      return files.filter(file -> file.toString().endsWith(".rdb")).sorted().toList();
    }
  }

  @ParameterizedTest
  @MethodSource("files")
  void aFileHasWhatRedisLoadsFromIt(Path file) throws IOException {
    try (InputStream in = Files.newInputStream(file)) {
      RdbFile.read(in, Files.size(file), MemoryLimit.NONE, this);
    } catch (RdbException e) {
      assertThat(e.kind()).as(e.getMessage()).isEqualTo(RdbException.Kind.NEWER);
      skipped.add(String.valueOf(e.getMessage()));
    }
    if (!skipped.isEmpty()) {
      System.out.println("not compared: " + file.getFileName() + ": " + skipped);
      return;
    }
    keys.removeIf(each -> each.expiry != 0 && each.expiry < System.currentTimeMillis());
    String name = file.getFileName().toString();
    try (RealRedis redis =
        RealRedis.start(
            RealServer.REDIS_8_8,
            "--dir",
            System.getProperty("rdb.folder"),
            "--dbfilename",
            name)) {
      while (redis.send("DBSIZE").startsWith("-LOADING")) {
        Thread.onSpinWait();
      }
      keys.forEach(each -> compare(each, redis));
      assertThat(redis.send("INFO", "keyspace")).as("keys that were not read").doesNotContain("db");
      assertThat(redis.send("FUNCTION", "LIST")).startsWith("*" + libraryCount + "\r");
    }
  }

  /** Compares a key, and deletes it. */
  private static void compare(Found found, RealRedis redis) {
    redis.send("SELECT", Integer.toString(found.database));
    Function<String, Object> ask = line -> redis.ask(line.formatted(found.key));
    String type = ask.apply("TYPE %s").toString();
    List<?> reply =
        switch (type) {
          case "string" -> List.of(ask.apply("GET %s"));
          case "list" -> (List<?>) ask.apply("LRANGE %s 0 -1");
          case "set" -> (List<?>) ask.apply("SMEMBERS %s");
          case "hash" -> (List<?>) ask.apply("HKEYS %s");
          case "zset" -> (List<?>) ask.apply("ZRANGE %s 0 -1");
          default -> (List<?>) ask.apply("XRANGE %s - +");
        };
    List<String> theirs = new ArrayList<>();
    for (Object each : reply) {
      String element = each.toString();
      String escaped = element.replace("%", "%%");
      if (type.equals("hash")) {
        element += ask.apply("HGET %s " + escaped);
        element += ask.apply("HPEXPIRETIME %s FIELDS 1 " + escaped);
      } else if (type.equals("zset")) {
        String score = ask.apply("ZSCORE %s " + escaped).toString();
        element += Double.parseDouble(score.replace("\"", "").replace("inf", "Infinity")) + 0.0;
      }
      theirs.add(element);
    }
    if (Set.of("set", "hash", "zset").contains(type)) {
      Collections.sort(theirs);
      Collections.sort(found.elements);
    }
    assertThat(found.elements).as(found.key).isEqualTo(theirs);
    assertThat(ask.apply("PEXPIRETIME %s"))
        .isEqualTo(Long.toString(found.expiry == 0 ? -1 : found.expiry));
    assertThat(ask.apply("DEL %s")).isEqualTo("1");
  }

  @Override
  public void aux(byte[] name, byte[] value) {
    if (new String(name, UTF_8).equals("big-used-ram")) {
      skipped.add("only Redis Enterprise loads this file");
    }
  }

  @Override
  public void function(byte[] code) {
    libraryCount++;
  }

  @Override
  public void unsupported(String what, byte @Nullable [] key, long offset) {
    skipped.add(what + (key == null ? "" : " in " + TreeSink.quoted(key)));
  }

  @Override
  public ValueVisitor key(int database, byte[] key, long expiry) {
    List<String> elements = new ArrayList<>();
    keys.add(new Found(database, TreeSink.quoted(key), expiry, elements));
    ByteArrayOutputStream string = new ByteArrayOutputStream();
    return new ValueVisitor() {
      @Override
      public void stringPart(byte[] part) {
        string.writeBytes(part);
        elements.clear();
        element(string.toByteArray());
      }

      @Override
      public void element(byte[] element) {
        elements.add(TreeSink.quoted(element));
      }

      @Override
      public void member(byte[] member, double score) {
        elements.add(TreeSink.quoted(member) + (score + 0.0));
      }

      @Override
      public void field(byte[] field, byte[] value, long millis) {
        elements.add(
            TreeSink.quoted(field) + TreeSink.quoted(value) + List.of(millis == 0 ? -1 : millis));
      }

      @Override
      public void document(byte[] text) {
        skipped.add("the server has no JSON module");
      }

      @Override
      public void entry(EntryId id, List<byte[]> parts) {
        elements.add("[\"" + id + "\", " + parts.stream().map(TreeSink::quoted).toList() + "]");
      }
    };
  }
}
