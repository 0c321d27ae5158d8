package heartwood.server.command.node;

import heartwood.server.command.Arguments;
import heartwood.server.command.spec.KeySpec;
import java.util.List;
import java.util.Locale;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** The flags of a key in one request. With {@code variable_flags}, they depend on the options. */
final class KeyFlags {
  private static final List<String> READ_AND_WRITE = List.of("RW", "access", "update");

  private KeyFlags() {}

  static List<String> of(Arguments request, KeySpec spec) {
    if (!spec.flags().contains("variable_flags")) {
      return spec.flags();
    }
    return switch (request.text(0).toLowerCase(Locale.ROOT)) {
      case "set" -> ofSet(request);
      case "bitfield" -> onlyGets(request) ? List.of("RO", "access") : READ_AND_WRITE;
      case "delex" -> List.of(compares(request, 2) ? "RW" : "RM", "delete");
      default -> spec.flags();
    };
  }

  private static List<String> ofSet(Arguments request) {
    return hasWord(request, 3, "get")
        ? READ_AND_WRITE
        : List.of(compares(request, 3) ? "RW" : "OW", "update");
  }

  private static boolean compares(Arguments request, int from) {
    return Stream.of("ifeq", "ifne", "ifdeq", "ifdne")
        .anyMatch(word -> hasWord(request, from, word));
  }

  private static boolean hasWord(Arguments request, int from, String word) {
    return IntStream.range(from, request.count()).anyMatch(i -> request.is(i, word));
  }

  private static boolean onlyGets(Arguments request) {
    int i = 2;
    while (i < request.count() && (request.is(i, "get") || request.is(i, "overflow"))) {
      i += request.is(i, "get") ? 3 : 2;
    }
    return i == request.count();
  }
}
