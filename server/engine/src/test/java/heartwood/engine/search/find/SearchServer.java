package heartwood.engine.search.find;

import heartwood.engine.command.TreeSink;
import heartwood.engine.command.data.SteppedServer;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;

/** A store with history, and an index of each kind of field over the hashes "p:". */
abstract class SearchServer extends SteppedServer {
  static final String CREATE =
      "FT.CREATE idx PREFIX 1 p: SCHEMA city TAG INDEXMISSING age NUMERIC bio TEXT home GEO"
          + " v VECTOR FLAT 6 TYPE FLOAT32 DIM 1 DISTANCE_METRIC L2";

  /** A command that replies with the total and the first keys. */
  static String keys(String query) {
    return "FT.SEARCH idx \"" + query + "\" NOCONTENT DIALECT 2";
  }

  /** A vector of one number, as a word of a command. */
  static String vector(float number) {
    return TreeSink.quoted(
        ByteBuffer.allocate(Float.BYTES).order(ByteOrder.LITTLE_ENDIAN).putFloat(number).array());
  }

  /** The reply without quotes. */
  String ask(String line) {
    return call(line).replaceAll("[\"\\\\]", "");
  }

  String askAt(long revision, String line) {
    return at(revision, line).replace("\"", "");
  }

  /** Ends the entry, and returns its last revision. */
  long moment() {
    server.endEntry();
    return server.revision;
  }

  /** The age of each is its number, and the odd ones are in Oslo. */
  void addPeople(int count) {
    for (int i = 0; i < count; i++) {
      run("HSET p:" + i + " age " + i + " bio category city " + (i % 2 == 0 ? "rome" : "oslo"));
    }
  }
}
