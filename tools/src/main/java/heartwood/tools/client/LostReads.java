package heartwood.tools.client;

import heartwood.engine.command.Arguments;
import heartwood.engine.command.CommandSpec;
import heartwood.engine.command.CommandTable;
import heartwood.engine.command.feed.FeedName;
import heartwood.engine.command.spec.AclCategory;
import heartwood.engine.command.spec.CommandTrait;
import heartwood.tools.console.Failure;
import java.io.IOException;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/**
 * Decides whether a request whose reply was lost may be sent again. Confined to one call of a
 * {@link RetryingClient}.
 *
 * <p>A client cannot tell whether its read has ended a node, or something else has. A {@linkplain
 * CommandTrait#HEAVY_READ heavy read} is the likeliest cause, and its tool has changed nothing yet,
 * so it is never repeated. Other reads of history belong to undos and feeds, which must outlast the
 * death of a node. They are given up only when a second node dies during the same request.
 */
final class LostReads {
  private static final String ADVICE =
      " The read may have been the cause, so it was not sent again. If the server's log shows"
          + " another cause, run the command again.";

  /** The address of the first node that has died during a read. */
  private @Nullable String dead;

  /**
   * Notes that a server has got a command, and has not replied.
   *
   * @throws Failure if the command must not be sent again
   */
  void onLost(List<byte[]> command, ClientOptions server) {
    Arguments request = Arguments.of(command.toArray(byte[][]::new));
    CommandSpec spec = Table.DESCRIPTIONS.lookup(request);
    if (spec == null || spec.isWrite()) {
      return;
    }
    String name = spec.name().toUpperCase(Locale.ROOT).replace('|', ' ');
    if (spec.has(CommandTrait.HEAVY_READ)) {
      throw Failure.unhealthy(
          "the connection to %s was lost during %s.%s".formatted(server.address(), name, ADVICE));
    }
    boolean readsHistory = spec.isIn(AclCategory.HISTORY) || FeedName.isReadBy(spec, request);
    if (!readsHistory || isAlive(server)) {
      return;
    } else if (dead != null) {
      throw Failure.unhealthy(
          "%s and then %s have stopped during the same %s.%s"
              .formatted(dead, server.address(), name, ADVICE));
    }
    dead = server.address();
  }

  private static boolean isAlive(ClientOptions server) {
    try (RedisClient probe = new RedisClient(server)) {
      probe.call("PING");
      return true;
    } catch (IOException e) {
      return false;
    }
  }

  /** Loaded at the first loss, because it would slow down each start of a tool. */
  private static final class Table {
    static final CommandTable DESCRIPTIONS = CommandTable.ofDescriptions();
  }
}
