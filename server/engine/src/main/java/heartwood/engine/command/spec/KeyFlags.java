package heartwood.engine.command.spec;

import heartwood.resp.Request;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** The flags of a key in one request. With {@code variable_flags}, they depend on the options. */
public final class KeyFlags {
  private static final List<String> READ_AND_WRITE = List.of("RW", "access", "update");

  private KeyFlags() {}

  public static List<String> of(Request request, KeySpec spec) {
    if (!spec.flags().contains("variable_flags")) {
      return spec.flags();
    }
    if (AsciiWords.equal(request, 0, "set")) {
      return ofSet(request);
    }
    if (AsciiWords.equal(request, 0, "bitfield")) {
      return onlyGets(request) ? List.of("RO", "access") : READ_AND_WRITE;
    }
    return AsciiWords.equal(request, 0, "delex")
        ? List.of(compares(request, 2) ? "RW" : "RM", "delete")
        : spec.flags();
  }

  private static List<String> ofSet(Request request) {
    return hasWord(request, 3, "get")
        ? READ_AND_WRITE
        : List.of(compares(request, 3) ? "RW" : "OW", "update");
  }

  private static boolean compares(Request request, int from) {
    return Stream.of("ifeq", "ifne", "ifdeq", "ifdne")
        .anyMatch(word -> hasWord(request, from, word));
  }

  private static boolean hasWord(Request request, int from, String word) {
    return IntStream.range(from, request.count()).anyMatch(i -> AsciiWords.equal(request, i, word));
  }

  private static boolean onlyGets(Request request) {
    int i = 2;
    while (i < request.count()
        && (AsciiWords.equal(request, i, "get") || AsciiWords.equal(request, i, "overflow"))) {
      i += AsciiWords.equal(request, i, "get") ? 3 : 2;
    }
    return i == request.count();
  }
}
