package heartwood.server.admin;

import heartwood.resp.Reply;
import io.netty.handler.codec.http.FullHttpRequest;
import io.netty.handler.codec.http.QueryStringDecoder;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * A request to {@code POST /v1/command}. It is a form: {@code word=GET&word=key}, with optional
 * fields {@code database}, {@code at} (a moment) and {@code password} (the password for Redis
 * clients). Immutable.
 *
 * @param commands the commands to run in this order; the reply is that of the last one
 */
record CommandRequest(List<List<String>> commands) {

  /** Parses a request. Returns null if it is not a form or contains no command. */
  static @Nullable CommandRequest of(FullHttpRequest request) {
    String form = request.content().toString(StandardCharsets.UTF_8);
    Map<String, List<String>> fields;
    try {
      // The field limit exceeds the form's length, so no word of the command is dropped.
      fields =
          new QueryStringDecoder(form, StandardCharsets.UTF_8, false, form.length() + 1)
              .parameters();
    } catch (IllegalArgumentException e) { // a percent sign without two digits
      return null;
    }
    List<String> words = fields.getOrDefault("word", List.of());
    if (words.isEmpty()) {
      return null;
    }
    List<List<String>> commands = new ArrayList<>();
    first(fields, "password").forEach(password -> commands.add(List.of("AUTH", password)));
    first(fields, "database").forEach(database -> commands.add(List.of("SELECT", database)));
    List<String> command = new ArrayList<>();
    first(fields, "at").forEach(moment -> command.addAll(List.of("AT", moment)));
    command.addAll(words);
    commands.add(command);
    return new CommandRequest(commands);
  }

  private static List<String> first(Map<String, List<String>> fields, String name) {
    return fields.getOrDefault(name, List.of()).stream()
        .filter(value -> !value.isEmpty())
        .limit(1)
        .toList();
  }

  /** A reply as JSON: {@code {"reply": …}} or {@code {"error": …}}. */
  static String json(Reply reply) {
    if (reply instanceof Reply.SimpleError error) {
      return JsonText.of(Map.of("error", error.message()));
    }
    return "{\"reply\":" + JsonText.of(value(reply)) + "}";
  }

  /**
   * Converts a reply to a JSON value. Maps and sets arrive as lists, as they do for any RESP2
   * client.
   */
  private static @Nullable Object value(Reply reply) {
    if (reply instanceof Reply.Null) {
      return null;
    } else if (reply instanceof Reply.BulkString text) {
      return text.value().utf8();
    } else if (reply instanceof Reply.SimpleString text) {
      return text.text();
    } else if (reply instanceof Reply.IntegerReply number) {
      return number.value();
    } else if (reply instanceof Reply.Array array) {
      List<@Nullable Object> values = new ArrayList<>();
      array.elements().forEach(element -> values.add(value(element)));
      return values;
    } else if (reply instanceof Reply.SimpleError error) {
      return "(error) " + error.message();
    }
    return reply.toString(); // The command was HELLO 3.
  }
}
