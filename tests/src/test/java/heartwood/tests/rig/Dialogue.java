package heartwood.tests.rig;

import heartwood.resp.Reply;
import heartwood.tests.cluster.RawConnection;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * A dialogue of several connections with a server, as a text: each command behind the name of its
 * connection, and below it the reply. The same text must come out of every server.
 *
 * <pre>
 *   a> SET k 1
 *   +OK
 *   b> GET k
 *   "1"
 * </pre>
 *
 * <p>A connection's name and {@code <} stand above a message that it gets without asking. Messages
 * may come between other replies, and are kept until then. A connection with a capital letter
 * speaks RESP3. The word {@code @a} stands for the client id of connection a. Within a word, {@code
 * <SP>} stands for a space and {@code <LF>} for a line feed.
 *
 * <p>Stateless.
 */
public final class Dialogue {

  private Dialogue() {}

  /** Reads a dialogue that lies beside the class of a test. */
  public static String read(Class<?> beside, String name) throws IOException {
    try (InputStream in = Objects.requireNonNull(beside.getResourceAsStream(name), name)) {
      return new String(in.readAllBytes(), StandardCharsets.UTF_8);
    }
  }

  /** Sends the commands of a dialogue to a port, and returns the dialogue with its replies. */
  public static String with(int port, String expected) throws IOException {
    StringBuilder heard = new StringBuilder();
    Map<String, Speaker> speakers = new HashMap<>();
    try {
      for (String line : expected.lines().toList()) {
        int mark = line.indexOf("> ");
        boolean isCommand = mark > 0 && mark < 3;
        boolean isMessage = line.length() == 2 && line.endsWith("<");
        if (line.startsWith("#") || line.isBlank()) {
          heard.append(line).append('\n');
        } else if (isCommand || isMessage) {
          String name = line.substring(0, isCommand ? mark : 1);
          if (!speakers.containsKey(name)) {
            speakers.put(name, Speaker.open(port, Character.isUpperCase(name.charAt(0))));
          }
          Speaker speaker = speakers.get(name);
          heard.append(line).append('\n');
          if (isMessage) {
            heard.append(named(text(speaker.message()), speakers)).append('\n');
          } else {
            String[] words =
                Stream.of(line.substring(mark + 2).split(" ", -1))
                    .map(word -> isId(word) ? speakers.get(word.substring(1)).id : word)
                    .map(word -> word.replace("<SP>", " ").replace("<LF>", "\n"))
                    .toArray(String[]::new);
            speaker.call(words).forEach(reply -> heard.append(text(reply)).append('\n'));
          }
        }
      }
    } catch (IOException e) {
      throw new IOException("the dialogue has stopped after:\n" + heard, e);
    } finally {
      speakers.values().forEach(speaker -> speaker.connection.close());
    }
    return heard.toString();
  }

  /** The message with a client's id at its end as {@code @a}. */
  private static String named(String message, Map<String, Speaker> speakers) {
    String named = message;
    for (Map.Entry<String, Speaker> each : speakers.entrySet()) {
      String end = ", " + each.getValue().id + "]";
      if (message.endsWith(end)) {
        named = message.substring(0, message.length() - end.length()) + ", @" + each.getKey() + "]";
      }
    }
    return named;
  }

  private static boolean isId(String word) {
    return word.length() == 2 && word.startsWith("@") && Character.isLetter(word.charAt(1));
  }

  /** A connection, and the messages that have come between its replies. */
  private static final class Speaker {
    private static final Set<String> MESSAGES =
        Set.of("message", "pmessage", "smessage", "invalidate", "tracking-redir-broken");

    final RawConnection connection;
    private final ArrayDeque<Reply> messages = new ArrayDeque<>();

    final String id;

    private Speaker(RawConnection connection) throws IOException {
      this.connection = connection;
      this.id = text(connection.call("CLIENT", "ID"));
    }

    static Speaker open(int port, boolean isResp3) throws IOException {
      RawConnection connection = RawConnection.open(port);
      if (isResp3) {
        connection.call("HELLO", "3");
      }
      return new Speaker(connection);
    }

    /** All replies to a command: one for each channel that it names. */
    List<Reply> call(String... words) throws IOException {
      boolean isOfChannels = words[0].toUpperCase(Locale.ROOT).endsWith("SUBSCRIBE");
      int count = isOfChannels ? Math.max(1, words.length - 1) : 1;
      connection.send(words);
      connection.flush();
      List<Reply> replies = new ArrayList<>();
      while (replies.size() < count) {
        Reply next = connection.receive();
        if (isMessage(next)) {
          messages.add(next);
        } else {
          replies.add(next);
        }
        if (next instanceof Reply.SimpleError) {
          break;
        }
      }
      return replies;
    }

    Reply message() throws IOException {
      return messages.isEmpty() ? connection.receive() : messages.remove();
    }

    private static boolean isMessage(Reply reply) {
      List<Reply> elements =
          reply instanceof Reply.Push push
              ? push.elements()
              : reply instanceof Reply.Array array ? array.elements() : List.of();
      return !elements.isEmpty()
          && elements.get(0) instanceof Reply.BulkString word
          && MESSAGES.contains(word.value().utf8());
    }
  }

  private static String text(Reply reply) {
    if (reply instanceof Reply.SimpleString simple) {
      return "+" + simple.text();
    } else if (reply instanceof Reply.SimpleError error) {
      return "-" + error.message();
    } else if (reply instanceof Reply.BulkString bulk) {
      return '"' + bulk.value().utf8() + '"';
    } else if (reply instanceof Reply.IntegerReply integer) {
      return Long.toString(integer.value());
    } else if (reply instanceof Reply.Array array) {
      return list(array.elements());
    } else if (reply instanceof Reply.Push push) {
      return ">" + list(push.elements());
    } else if (reply instanceof Reply.SetReply set) {
      return "~" + list(set.elements());
    } else if (reply instanceof Reply.MapReply map) {
      return map.entries().stream()
          .map(entry -> text(entry.key()) + ": " + text(entry.value()))
          .collect(Collectors.joining(", ", "{", "}"));
    }
    return reply.toString();
  }

  private static String list(List<Reply> elements) {
    return elements.stream().map(Dialogue::text).collect(Collectors.joining(", ", "[", "]"));
  }
}
