package heartwood.server.command;

import heartwood.resp.ReplySink;
import heartwood.resp.Request;
import heartwood.server.command.CommandAction.Write;
import heartwood.server.command.spec.AsciiWords;
import heartwood.server.command.spec.CommandFlag;
import heartwood.server.command.spec.CommandTrait;
import heartwood.server.keyspace.Keyspace;
import heartwood.server.keyspace.SharedLimit;
import java.util.Arrays;
import java.util.EnumSet;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** CONFIG SET and CONFIG GET of a {@link SharedLimit}. Stateless. */
public final class SharedLimitText {
  /** The id of the internal command that sets a limit on all nodes. */
  static final int SET = 1681;

  public static final List<String> NAMES =
      Arrays.stream(SharedLimit.values()).map(SharedLimit::setting).toList();

  private static final long MIN_RETENTION_MILLIS = 1000;

  private SharedLimitText() {}

  public static void register(CommandTable table) {
    EnumSet<CommandFlag> flags = EnumSet.of(CommandFlag.WRITE, CommandFlag.ADMIN);
    table.internal(
        SET,
        3,
        "config|set",
        flags,
        EnumSet.of(CommandTrait.TAKES_EFFECT_LOCALLY),
        new Write(SharedLimitText::set));
  }

  /** The limit that a CONFIG SET request names first; null if it names another setting. */
  static @Nullable SharedLimit namedBy(Request request) {
    for (SharedLimit limit : SharedLimit.values()) {
      if (AsciiWords.equal(request, 2, limit.setting())) {
        return limit;
      }
    }
    return null;
  }

  /** The value of one of the {@link #NAMES}, as CONFIG SET accepts it. */
  public static String get(SharedLimit.Values values, String name) {
    SharedLimit limit =
        Arrays.stream(SharedLimit.values())
            .filter(each -> each.setting().equals(name))
            .findAny()
            .orElseThrow();
    long value = values.get(limit);
    return limit == SharedLimit.ONCE_RETENTION
        ? HistorySettingsText.duration(value)
        : Long.toString(value);
  }

  /** CONFIG SET limit value: applies to all nodes. */
  private static void set(Arguments args, Keyspace keyspace, ReplySink reply) {
    SharedLimit limit = Objects.requireNonNull(namedBy(args));
    long value =
        switch (limit) {
          case ONCE_RETENTION -> retention(args.text(3));
          case ONCE_MAX_TOKENS -> count(args);
          case MAX_DATA_BYTES -> HistorySettingsText.bytes(args.text(3));
        };
    limit.write(keyspace, value);
    reply.ok();
  }

  private static long retention(String text) {
    long millis = HistorySettingsText.duration(text);
    if (millis < MIN_RETENTION_MILLIS) {
      throw new CommandException("ERR once-retention must be at least 1s");
    }
    return millis;
  }

  private static long count(Arguments args) {
    String invalid = "ERR invalid number '" + args.text(3) + "': expected 0 or more";
    long count = Numbers.requireLong(args, 3, invalid);
    if (count < 0) {
      throw new CommandException(invalid);
    }
    return count;
  }
}
