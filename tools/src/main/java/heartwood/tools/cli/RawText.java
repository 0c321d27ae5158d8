package heartwood.tools.cli;

import static java.nio.charset.StandardCharsets.UTF_8;

import heartwood.resp.DoubleText;
import heartwood.resp.Reply;
import java.io.ByteArrayOutputStream;
import java.util.List;

/**
 * Formats replies for pipes, as redis-cli does: the plain bytes, one line each. One instance
 * formats one reply.
 */
final class RawText {
  private final ByteArrayOutputStream out = new ByteArrayOutputStream();

  private RawText() {}

  static byte[] of(Reply reply) {
    RawText text = new RawText();
    text.append(reply);
    text.out.write('\n');
    return text.out.toByteArray();
  }

  private void append(Reply reply) {
    if (reply instanceof Reply.Array array) {
      lines(array.elements());
    } else if (reply instanceof Reply.SetReply set) {
      lines(set.elements());
    } else if (reply instanceof Reply.Push push) {
      lines(push.elements());
    } else if (reply instanceof Reply.MapReply map) {
      entries(map.entries());
    } else if (reply instanceof Reply.Attributed attributed) {
      append(attributed.reply());
    } else {
      out.writeBytes(scalar(reply));
      text(isError(reply) ? "\n" : "");
    }
  }

  private void lines(List<Reply> elements) {
    for (int i = 0; i < elements.size(); i++) {
      text(i == 0 ? "" : "\n");
      append(elements.get(i));
    }
  }

  private void entries(List<Reply.Entry> entries) {
    for (int i = 0; i < entries.size(); i++) {
      text(i == 0 ? "" : "\n");
      append(entries.get(i).key());
      text(" ");
      append(entries.get(i).value());
    }
  }

  /** The text of a reply that has no elements, without any decoration. */
  static byte[] scalar(Reply reply) {
    if (reply instanceof Reply.BulkString string) {
      return string.value().toArray();
    } else if (reply instanceof Reply.VerbatimString string) {
      return string.text().toArray();
    } else if (reply instanceof Reply.BulkError error) {
      return error.message().toArray();
    }
    return words(reply).getBytes(UTF_8);
  }

  private static String words(Reply reply) {
    if (reply instanceof Reply.SimpleString string) {
      return string.text();
    } else if (reply instanceof Reply.SimpleError error) {
      return error.message();
    } else if (reply instanceof Reply.IntegerReply integer) {
      return String.valueOf(integer.value());
    } else if (reply instanceof Reply.DoubleReply number) {
      return DoubleText.of(number.value());
    } else if (reply instanceof Reply.BigNumber number) {
      return number.digits();
    } else if (reply instanceof Reply.BooleanReply bool) {
      return bool.value() ? "(true)" : "(false)";
    } else if (reply instanceof Reply.Null) {
      return "";
    }
    throw new AssertionError(reply);
  }

  static boolean isError(Reply reply) {
    return reply instanceof Reply.SimpleError || reply instanceof Reply.BulkError;
  }

  private void text(String text) {
    out.writeBytes(text.getBytes(UTF_8));
  }
}
