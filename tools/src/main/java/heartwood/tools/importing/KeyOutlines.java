package heartwood.tools.importing;

import heartwood.resp.Reply;
import heartwood.tools.client.RetryingClient;
import heartwood.tools.client.Words;
import java.util.ArrayList;
import java.util.List;

/**
 * Checks the names, types and sizes of keys, where reading their values would change their {@link
 * AccessTimes}. Stateless.
 */
final class KeyOutlines {
  private KeyOutlines() {}

  /**
   * @param mayReadLarge whether the caller reads the keys that may have an element that is too
   *     large
   * @return those keys
   */
  static List<byte[]> check(
      RetryingClient server,
      int database,
      List<byte[]> keys,
      boolean mayReadLarge,
      SourceCheck check) {
    List<byte[]> large = new ArrayList<>();
    List<Reply> types =
        server.callAll(database, keys.stream().map(key -> Words.of("TYPE", key)).toList());
    List<Reply> usages = KeySizes.usages(server, database, keys);
    if (usages.stream().anyMatch(usage -> Words.error(usage) != null)) {
      check.obstacles().addUnchecked("the sizes of keys, because MEMORY USAGE is refused");
    }
    for (int i = 0; i < keys.size(); i++) {
      String type = Words.text(types.get(i));
      if (ValuePages.typeNamed(type) != null) {
        long bytes = usages.get(i) instanceof Reply.IntegerReply usage ? usage.value() : 0;
        if (mayReadLarge && !type.equals("string") && check.mayHaveLargeElement(bytes)) {
          large.add(keys.get(i));
        } else {
          check.outline(database, keys.get(i), type.equals("string"), bytes);
        }
      } else if (!type.equals("none")) {
        check.unsupported(ValuePages.describeType(type), keys.get(i), 0);
      }
    }
    return large;
  }
}
