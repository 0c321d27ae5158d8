package heartwood.tools.client;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import heartwood.resp.Reply;
import heartwood.server.config.ConfigReader;
import heartwood.tools.console.Failure;
import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Builds commands, and takes replies apart. Stateless. */
public final class Words {
  private static final Pattern WITH_PASSWORD =
      Pattern.compile(
          "(?i)\\s*(auth\\b|hello\\b.*\\bauth\\b|acl\\s+setuser\\b|.*requirepass\\b"
              + "|migrate\\b.*\\bauth2?\\b|config\\s+set\\b.*\\s("
              + String.join("|", ConfigReader.SECRETS)
              + ")\\s).*");

  private Words() {}

  /** A command that may be extended. An array is a word as it is, anything else as its text. */
  public static List<byte[]> of(Object... words) {
    List<byte[]> command = new ArrayList<>(words.length + 2);
    for (Object word : words) {
      command.add(word instanceof byte[] array ? array : word(word));
    }
    return command;
  }

  public static byte[] word(Object text) {
    return text.toString().getBytes(UTF_8);
  }

  /** The name of a command, in lower case. */
  public static String name(List<byte[]> command) {
    return new String(command.get(0), ISO_8859_1).toLowerCase(Locale.ROOT);
  }

  /** The message of an error reply, or null for any other reply. */
  public static @Nullable String error(Reply reply) {
    return reply instanceof Reply.SimpleError error ? error.message() : null;
  }

  /** Returns a reply, but throws the message of an error reply. */
  public static Reply requireNoError(Reply reply) throws IOException {
    if (reply instanceof Reply.SimpleError error) {
      throw new IOException(error.message());
    }
    return reply;
  }

  public static byte[] bytes(Reply reply) {
    if (reply instanceof Reply.BulkString bulk) {
      return bulk.value().toArray();
    }
    throw unexpected(reply);
  }

  public static String text(Reply reply) {
    return reply instanceof Reply.SimpleString simple
        ? simple.text()
        : new String(bytes(reply), UTF_8);
  }

  /** The text of a string of any kind; empty for another reply. */
  public static String textOrEmpty(@Nullable Reply reply) {
    if (reply instanceof Reply.VerbatimString string) {
      return string.text().utf8();
    }
    return reply instanceof Reply.BulkString || reply instanceof Reply.SimpleString
        ? text(reply)
        : "";
  }

  public static long number(Reply reply) {
    if (reply instanceof Reply.IntegerReply integer) {
      return integer.value();
    }
    throw unexpected(reply);
  }

  public static List<Reply> list(Reply reply) {
    if (reply instanceof Reply.Array array) {
      return array.elements();
    }
    throw unexpected(reply);
  }

  /**
   * The value after a name in a map, or in an array of names and values; the null reply if there is
   * none.
   */
  public static Reply field(Reply pairs, String name) {
    List<Reply> elements =
        pairs instanceof Reply.MapReply map
            ? map.entries().stream().flatMap(each -> Stream.of(each.key(), each.value())).toList()
            : list(pairs);
    for (int i = 0; i + 1 < elements.size(); i += 2) {
      if (text(elements.get(i)).equals(name)) {
        return elements.get(i + 1);
      }
    }
    return Reply.Null.BULK;
  }

  public static Map<String, String> infoFields(Reply reply) {
    Map<String, String> fields = new LinkedHashMap<>();
    for (String line : textOrEmpty(reply).lines().toList()) {
      int colon = line.indexOf(':');
      if (colon > 0) {
        fields.put(line.substring(0, colon), line.substring(colon + 1));
      }
    }
    return fields;
  }

  /** A number among the fields of INFO; 0 if the field is missing. */
  public static long infoNumber(Map<String, String> info, String field) {
    return Long.parseLong(info.getOrDefault(field, "0"));
  }

  /** Whether a typed command may contain a password. */
  public static boolean hasPassword(String line) {
    return WITH_PASSWORD.matcher(line).matches();
  }

  private static Failure unexpected(Reply reply) {
    return Failure.failed(
        "unexpected reply: "
            + Objects.requireNonNullElse(error(reply), reply.getClass().getSimpleName()));
  }
}
