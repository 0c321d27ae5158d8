package heartwood.tools.cli;

import static java.nio.charset.StandardCharsets.UTF_8;

import heartwood.resp.Reply;
import java.io.ByteArrayOutputStream;
import java.util.List;

/**
 * Formats replies for people, as redis-cli does at a terminal. One instance formats one reply.
 *
 * <pre>
 *   1) "a"
 *   2) 1) (integer) 2      nested elements are indented
 *      2) (nil)
 *   1# "k" => "v"          an entry of a map; 1~ for a set
 *   2# "l" =>              a value with several elements begins on a new line
 *      1) "a"
 *      2) "b"
 * </pre>
 */
final class PrettyText {
  private final ByteArrayOutputStream out = new ByteArrayOutputStream();

  private PrettyText() {}

  static byte[] of(Reply reply) {
    PrettyText text = new PrettyText();
    text.append(reply, "");
    return text.out.toByteArray();
  }

  private void append(Reply reply, String indent) {
    if (reply instanceof Reply.Array array) {
      elements(array.elements(), ')', "(empty array)", indent);
    } else if (reply instanceof Reply.SetReply set) {
      elements(set.elements(), '~', "(empty set)", indent);
    } else if (reply instanceof Reply.Push push) {
      elements(push.elements(), '>', "(empty push)", indent);
    } else if (reply instanceof Reply.MapReply map) {
      entries(map.entries(), indent);
    } else if (reply instanceof Reply.Attributed attributed) {
      append(attributed.reply(), indent);
    } else {
      value(reply);
      out.write('\n');
    }
  }

  private void elements(List<Reply> elements, char mark, String empty, String indent) {
    if (elements.isEmpty()) {
      text(empty + "\n");
      return;
    }
    int width = String.valueOf(elements.size()).length();
    for (int i = 0; i < elements.size(); i++) {
      number(i, width, mark, indent);
      append(elements.get(i), indent + " ".repeat(width + 2));
    }
  }

  private void entries(List<Reply.Entry> entries, String indent) {
    if (entries.isEmpty()) {
      text("(empty hash)\n");
      return;
    }
    int width = String.valueOf(entries.size()).length();
    String deeper = indent + " ".repeat(width + 2);
    for (int i = 0; i < entries.size(); i++) {
      number(i, width, '#', indent);
      PrettyText key = new PrettyText();
      key.append(entries.get(i).key(), deeper);
      byte[] shown = key.out.toByteArray();
      out.write(shown, 0, shown.length - 1); // without the end of the line
      text(" => ");
      if (elementCount(entries.get(i).value()) > 1) {
        text("\n" + deeper);
      }
      append(entries.get(i).value(), deeper);
    }
  }

  private static int elementCount(Reply reply) {
    if (reply instanceof Reply.Array array) {
      return array.elements().size();
    } else if (reply instanceof Reply.SetReply set) {
      return set.elements().size();
    } else if (reply instanceof Reply.MapReply map) {
      return map.entries().size();
    }
    return 0;
  }

  private void number(int position, int width, char mark, String indent) {
    text(position == 0 ? "" : indent);
    text(String.format("%" + width + "d%c ", position + 1, mark));
  }

  private void value(Reply reply) {
    if (reply instanceof Reply.BulkString string) {
      text(string.value().toString());
      return;
    }
    if (RawText.isError(reply)) {
      text("(error) ");
    } else if (reply instanceof Reply.IntegerReply) {
      text("(integer) ");
    } else if (reply instanceof Reply.DoubleReply) {
      text("(double) ");
    } else if (reply instanceof Reply.Null) {
      text("(nil)");
    }
    out.writeBytes(RawText.scalar(reply));
  }

  private void text(String text) {
    out.writeBytes(text.getBytes(UTF_8));
  }
}
