package heartwood.server.command.settings;

import heartwood.resp.Request;
import heartwood.server.command.Arguments;
import heartwood.server.command.CommandException;
import heartwood.server.command.CommandSpec;
import heartwood.server.keyspace.settings.PatternList;
import java.util.Locale;

/** Checks the list of patterns in a CONFIG SET before it is logged. Stateless. */
public final class ListCheck {
  private ListCheck() {}

  /**
   * Takes a request with a valid number of arguments.
   *
   * @param command the one that runs for the request
   * @throws CommandException if the list would be misread
   */
  public static void requireReadable(CommandSpec command, Request request) {
    if (!command.name().equals(SharedSetting.TIMELINE_SET)) {
      return;
    }
    Arguments args = Arguments.from(request);
    SharedSetting setting = SharedSetting.named(args.text(2).toLowerCase(Locale.ROOT));
    if (setting != null && setting.hasPatterns()) {
      SettingText.requireNoLoneStar(setting.setting(), PatternList.parse(args.bytes(3)));
    }
  }
}
