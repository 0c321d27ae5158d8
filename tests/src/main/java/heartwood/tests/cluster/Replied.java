package heartwood.tests.cluster;

import heartwood.resp.Reply;
import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** Takes replies apart. Stateless. */
public final class Replied {
  private Replied() {}

  public static List<Reply> elements(Reply reply) {
    if (reply instanceof Reply.Array array) {
      return array.elements();
    }
    throw new AssertionError("no array: " + reply);
  }

  public static long number(Reply reply) {
    if (reply instanceof Reply.IntegerReply integer) {
      return integer.value();
    }
    throw new AssertionError("no integer: " + reply);
  }

  /** A bulk string's text; of any other reply what tells it apart. */
  public static String text(Reply reply) {
    return reply instanceof Reply.BulkString bulk ? bulk.value().utf8() : String.valueOf(reply);
  }

  /**
   * Like {@link #text}, but also gives numbers, statuses, errors and arrays without their types.
   */
  public static String plain(Reply reply) {
    if (reply instanceof Reply.Array array) {
      return array.elements().stream().map(Replied::plain).toList().toString();
    } else if (reply instanceof Reply.IntegerReply integer) {
      return Long.toString(integer.value());
    } else if (reply instanceof Reply.SimpleString status) {
      return status.text();
    }
    return reply instanceof Reply.SimpleError error ? error.message() : text(reply);
  }

  public static List<String> texts(Reply reply) {
    return elements(reply).stream().map(Replied::text).toList();
  }

  /** The revision of the present, by a connection whose node leads or forwards. */
  public static long lastRevision(RawConnection connection) throws IOException {
    return number(elements(connection.call("AT", "now", "WITHREV")).get(0));
  }

  /** Sends all commands at once. */
  public static List<Reply> pipelined(RawConnection connection, List<String[]> commands)
      throws IOException {
    for (String[] command : commands) {
      connection.send(command);
    }
    connection.flush();
    List<Reply> replies = new ArrayList<>(commands.size());
    for (int i = 0; i < commands.size(); i++) {
      replies.add(connection.receive());
    }
    return replies;
  }

  /** The fields in a reply to INFO; none for an error. */
  public static Map<String, String> fields(Reply info) {
    Map<String, String> fields = new LinkedHashMap<>();
    if (info instanceof Reply.BulkString) {
      text(info)
          .lines()
          .map(line -> line.split(":", 2))
          .filter(parts -> parts.length == 2)
          .forEach(parts -> fields.put(parts[0], parts[1]));
    }
    return fields;
  }
}
