package heartwood.tests.simulation;

import static heartwood.simulation.SimulationFailure.require;

import heartwood.engine.keyspace.name.Slots;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Checks that each reply answers the oldest unanswered request of its connection. A reply does not
 * name its request, but it must have the right form, its values must belong to the right key, and a
 * redirect must name the slot of that key. Confined to the simulation.
 */
final class ReplyOrderChecker {
  private static final Pattern VALUE = Pattern.compile("v\\d+\\.");

  /** The key that each value was written to. */
  private final Map<String, String> keys = new HashMap<>();

  /** Records the key to which a request writes its values. */
  void onSent(KeyspaceRequest request) {
    String value = request.value();
    if (request.queue() != null) {
      request.queue().pushed().forEach(element -> keys.put(element, request.key()));
    } else if (value != null) {
      keys.put(value, request.key());
    }
  }

  /** Checks a reply against the oldest unanswered request of its connection. */
  void requireFits(KeyspaceRequest request, String reply) {
    require(fits(request, reply), () -> request + " is answered by another's reply: " + reply);
  }

  private boolean fits(KeyspaceRequest request, String reply) {
    if (reply.startsWith("-MOVED ")) {
      return reply.split(" ", 3)[1].equals(Integer.toString(slotOf(request)));
    }
    return reply.startsWith("-")
        || (hasForm(request.form(), reply) && hasOwnValues(request, reply));
  }

  private static boolean hasForm(KeyspaceRequest.Form form, String reply) {
    return switch (form) {
      case OK -> reply.equals("+OK");
      case OK_OR_NIL -> reply.equals("+OK") || reply.equals("$-1");
      case INTEGER -> reply.startsWith(":");
      case BULK -> reply.startsWith("$");
      case QUEUED -> reply.equals("+QUEUED");
      case PAIR_SET -> reply.equals("*2 +OK +OK");
      case PAIR -> reply.startsWith("*2 ") && !reply.contains("+");
      case HASH -> reply.startsWith("*") && !reply.startsWith("*3 :");
      case WITH_REVISION -> reply.startsWith("*3 :");
      case POPPED -> reply.equals("*-1") || reply.matches("(\\*1 )?\\*[23] \\$4 \\{q}.*");
      case MOVED -> reply.equals("*-1") || reply.startsWith("$");
      case RESTORED -> reply.matches("\\*1 \\*3 .* restored :\\d+|\\*3 :1 \\$1 0 :\\d+");
      case COMPARED -> reply.matches("\\*1 \\*3 .* (restored|unchanged) :\\d+");
      case ELEMENTS, LARGE -> reply.equals("*0") || reply.matches("\\*\\d+ \\$.*");
    };
  }

  private boolean hasOwnValues(KeyspaceRequest request, String reply) {
    Matcher values = VALUE.matcher(reply);
    while (values.find()) {
      String key = keys.get(values.group());
      if (key == null || !isOwn(request, key)) {
        return false;
      }
    }
    return true;
  }

  private static boolean isOwn(KeyspaceRequest request, String key) {
    if (request.queue() != null) {
      return QueueRequests.isQueue(key); // Elements are moved from one to another.
    }
    return request.form() == KeyspaceRequest.Form.HASH
        ? key.startsWith(request.key() + ".")
        : request.key().equals(key);
  }

  /** The slot of a request's key. For a field, the key is the part before the dot. */
  private static int slotOf(KeyspaceRequest request) {
    byte[] key = request.key().split("\\.", 2)[0].getBytes(StandardCharsets.UTF_8);
    return Slots.slotOf(key, 0, key.length);
  }
}
