package heartwood.server.admin.http;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import heartwood.engine.command.acl.User;
import heartwood.resp.Bytes;
import heartwood.resp.Reply;
import heartwood.server.report.PageRequests;
import io.netty.handler.codec.http.FullHttpRequest;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.QueryStringDecoder;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * A request to {@code POST /v1/command}. It is a form: {@code word=GET&word=key}, with optional
 * fields {@code database}, {@code at} (a moment), {@code user} and {@code password} (as for Redis
 * clients) and {@code reply=exact} or {@code reply=typed}. Words are bytes, and need not be UTF-8.
 * Immutable.
 *
 * <p>{@code POST /v1/commands} takes a batch, which runs on one connection. Its fields {@code
 * length} divide the words into commands, and {@code timeout} is in seconds.
 *
 * @param commands the commands to run in this order
 * @param setupCount how many of them only log in and select the database
 * @param clientName the connection's name, which history shows for its writes
 * @param isExact whether the reply must lose nothing in JavaScript: its strings have one character
 *     for each byte, and integers that a double cannot hold are strings
 * @param isTyped whether the reply is exact, and only its bulk strings are strings. A simple
 *     string, an error in an array and a large integer are then objects, such as {@code {"status":
 *     "OK"}}
 */
record CommandRequest(
    List<List<byte[]>> commands,
    int setupCount,
    String clientName,
    boolean isBatch,
    boolean isExact,
    boolean isTyped,
    int timeoutSeconds) {
  private static final int DEFAULT_TIMEOUT_SECONDS = 20;
  private static final int MAX_TIMEOUT_SECONDS = 600;
  private static final int MAX_EDIT_FIELDS = 1000;
  private static final Pattern NUMBER = Pattern.compile("[1-9][0-9]{0,5}");

  /** JavaScript's Number.MAX_SAFE_INTEGER. */
  private static final long MAX_SAFE_INTEGER = (1L << 53) - 1;

  /** Callers may separate fields with a semicolon. Any other semicolon belongs to a value. */
  private static final Pattern SEPARATOR =
      Pattern.compile(";(?=(?:word|database|at|user|password)=)");

  /** Parses a request. Returns null if it is not a form or contains no command. */
  static @Nullable CommandRequest of(FullHttpRequest request, boolean isBatch) {
    // ISO 8859-1 maps each byte to one character. The decoder is made for URIs, where # ends all.
    String body = request.content().toString(ISO_8859_1);
    String form = SEPARATOR.matcher(body).replaceAll("&").replace(";", "%3B").replace("#", "%23");
    if (request.uri().equals(EditBodies.PATH)
        && form.chars().filter(each -> each == '&').count() >= MAX_EDIT_FIELDS) {
      return null;
    }
    Map<String, List<String>> fields;
    try {
      // The field limit exceeds the form's length, so no word of the command is dropped.
      fields = new QueryStringDecoder(form, ISO_8859_1, false, form.length() + 1).parameters();
    } catch (IllegalArgumentException e) { // a percent sign without two digits
      return null;
    }
    List<String> words = fields.getOrDefault("word", List.of());
    List<String> lengths = isBatch ? fields.get("length") : null;
    List<List<String>> asked = lengths == null ? List.of(words) : divide(words, lengths);
    List<String> timeout = isBatch ? first(fields, "timeout") : List.of();
    int timeoutSeconds = timeout.isEmpty() ? DEFAULT_TIMEOUT_SECONDS : positive(timeout.get(0));
    if (words.isEmpty()
        || !fields.entrySet().stream().allMatch(field -> isValid(field.getKey(), field.getValue()))
        || asked.isEmpty()
        || timeoutSeconds == 0
        || timeoutSeconds > MAX_TIMEOUT_SECONDS) {
      return null;
    }
    List<List<String>> commands = new ArrayList<>();
    List<String> password = first(fields, "password");
    if (first(fields, "user").isEmpty()) {
      password.forEach(given -> commands.add(List.of("AUTH", given)));
    } else {
      commands.add(List.of("AUTH", first(fields, "user").get(0), String.join("", password)));
    }
    first(fields, "database").forEach(database -> commands.add(List.of("SELECT", database)));
    int setupCount = commands.size();
    for (List<String> each : asked) {
      List<String> command = new ArrayList<>();
      first(fields, "at").forEach(moment -> command.addAll(List.of("AT", moment)));
      command.addAll(each);
      commands.add(command);
    }
    boolean isTyped = first(fields, "reply").contains("typed");
    return new CommandRequest(
        commands.stream().map(CommandRequest::bytesOf).toList(),
        setupCount,
        request.headers().contains(HttpHeaderNames.ORIGIN)
            ? PageRequests.CLIENT_NAME
            : "heartwood-http",
        isBatch,
        isTyped || first(fields, "reply").contains("exact"),
        isTyped,
        timeoutSeconds);
  }

  /**
   * To ignore a field such as db=3 would run the command in another database than the caller means.
   */
  private static boolean isValid(String field, List<String> values) {
    return switch (field) {
      case "word", "length" -> true;
      case "database", "at", "user", "password", "reply", "timeout" ->
          values.stream().distinct().count() == 1;
      default -> false;
    };
  }

  /** Divides words into commands. Returns none unless the lengths add up to the number of words. */
  private static List<List<String>> divide(List<String> words, List<String> lengths) {
    List<List<String>> commands = new ArrayList<>();
    int start = 0;
    for (String length : lengths) {
      int end = start + positive(length);
      if (end == start || end > words.size()) {
        return List.of();
      }
      commands.add(words.subList(start, end));
      start = end;
    }
    return start == words.size() ? commands : List.of();
  }

  /** The positive number in a field; 0 if it has none. */
  private static int positive(String field) {
    return NUMBER.matcher(field).matches() ? Integer.parseInt(field) : 0;
  }

  /**
   * Whether a command tries {@code rescue-password}. It must not work here: the node would take the
   * admin port's own connection for a local client.
   */
  boolean logsInAsRescue() {
    return commands.stream()
        .map(CommandRequest::textOf)
        .anyMatch(
            words ->
                (words.get(0).equalsIgnoreCase("auth") || words.get(0).equalsIgnoreCase("hello"))
                    && words.contains(User.RESCUE.name()));
  }

  /**
   * This request on a connection that logs in first. Null if a command could leave that user: the
   * default user may need no password, and only the token gives access to it.
   */
  @Nullable CommandRequest confinedTo(BasicLogin login) {
    List<String> auth =
        List.of(
            "AUTH",
            new String(login.user().getBytes(UTF_8), ISO_8859_1),
            new String(login.password(), ISO_8859_1));
    if (commands.stream()
        .map(CommandRequest::textOf)
        .anyMatch(words -> changesUser(words) && !words.equals(auth))) {
      return null;
    }
    List<List<byte[]>> all = new ArrayList<>(commands);
    all.add(0, bytesOf(auth));
    return new CommandRequest(
        all, setupCount + 1, clientName, isBatch, isExact, isTyped, timeoutSeconds);
  }

  /** How many commands must run before the connection can get its name. */
  int loginCount() {
    return (int)
        commands.stream().limit(setupCount).filter(words -> changesUser(textOf(words))).count();
  }

  /** Whether a page sends this by itself, and without a login. What a person enters is typed. */
  boolean isOfAnonymousPage() {
    return clientName.equals(PageRequests.CLIENT_NAME)
        && !isTyped
        && commands.stream()
            .noneMatch(words -> changesUser(textOf(words.subList(0, Math.min(3, words.size())))));
  }

  private static boolean changesUser(List<String> words) {
    String name = words.get(0);
    return name.equalsIgnoreCase("auth")
        || name.equalsIgnoreCase("reset")
        || (name.equalsIgnoreCase("hello") && words.size() > 2);
  }

  private static List<String> textOf(List<byte[]> words) {
    return words.stream().map(word -> new String(word, ISO_8859_1)).toList();
  }

  private static List<byte[]> bytesOf(List<String> words) {
    return words.stream().map(word -> word.getBytes(ISO_8859_1)).toList();
  }

  private static List<String> first(Map<String, List<String>> fields, String name) {
    return fields.getOrDefault(name, List.of()).stream()
        .filter(value -> !value.isEmpty())
        .limit(1)
        .toList();
  }

  /**
   * The answer as JSON: {@code {"reply": …}} or {@code {"error": …}}. A batch has a list of those
   * in {@code {"results": […]}}, unless the login or the database was refused.
   */
  String json(List<Reply> replies) {
    if (!isBatch || replies.size() <= setupCount) {
      return JsonText.of(result(replies.get(replies.size() - 1)));
    }
    return JsonText.of(
        Map.of("results", replies.stream().skip(setupCount).map(this::result).toList()));
  }

  private Map<String, @Nullable Object> result(Reply reply) {
    return reply instanceof Reply.SimpleError error
        ? Collections.singletonMap("error", error.message())
        : Collections.singletonMap("reply", value(reply));
  }

  /**
   * Converts a reply to a JSON value. Maps and sets arrive as lists, as they do for any RESP2
   * client.
   */
  private @Nullable Object value(Reply reply) {
    if (reply instanceof Reply.Null) {
      return null;
    } else if (reply instanceof Reply.BulkString text) {
      return string(text.value());
    } else if (reply instanceof Reply.SimpleString text) {
      return typed("status", string(Bytes.utf8(text.text())));
    } else if (reply instanceof Reply.IntegerReply number) {
      long value = number.value();
      boolean isSafe = value >= -MAX_SAFE_INTEGER && value <= MAX_SAFE_INTEGER;
      return isExact && !isSafe ? typed("integer", String.valueOf(value)) : value;
    } else if (reply instanceof Reply.Array array) {
      List<@Nullable Object> values = new ArrayList<>();
      array.elements().forEach(element -> values.add(value(element)));
      return values;
    } else if (reply instanceof Reply.SimpleError error) {
      return typed("error", string(Bytes.utf8((isTyped ? "" : "(error) ") + error.message())));
    }
    return reply.toString(); // The command was HELLO 3.
  }

  private Object typed(String type, String text) {
    return isTyped ? Map.of(type, text) : text;
  }

  private String string(Bytes bytes) {
    return isExact ? new String(bytes.toArray(), ISO_8859_1) : bytes.utf8();
  }
}
