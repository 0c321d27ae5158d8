package heartwood.engine.command.settings;

import heartwood.engine.command.Arguments;
import heartwood.engine.command.CommandException;
import heartwood.engine.command.CommandSpec;
import heartwood.engine.keyspace.settings.PatternList;
import heartwood.resp.Request;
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
