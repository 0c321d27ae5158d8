package heartwood.tools.importing;

import heartwood.resp.Reply;
import heartwood.tools.client.RetryingClient;
import heartwood.tools.client.Words;
import java.util.List;

/**
 * Checks the names, types and sizes of keys, where reading their values would change their {@link
 * AccessTimes}. Stateless.
 */
final class KeyOutlines {
  private KeyOutlines() {}

  static void check(RetryingClient server, int database, List<byte[]> keys, SourceCheck check) {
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
        check.outline(database, keys.get(i), type.equals("string"), bytes);
      } else if (!type.equals("none")) {
        check.unsupported(ValuePages.describeType(type), keys.get(i), 0);
      }
    }
  }
}
