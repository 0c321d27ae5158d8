package heartwood.server.config;

import heartwood.server.config.Directive.Scope;
import java.util.List;
import java.util.Locale;

/** Writes the directives as text, for {@code --help} and for docs/reference/configuration.md. */
public final class ConfigHelp {
  /** Follows the help of a directive of {@link FirstValues}. */
  public static final String FOUNDING_NOTE =
      " Only a new cluster or a drop-in takes it; later, use CONFIG SET.";

  private ConfigHelp() {}

  /** The directives that a user can set. */
  public static List<Directive<?>> settable() {
    return Directives.all().stream()
        .filter(directive -> directive.change() != Directive.Change.FIXED)
        .toList();
  }

  /** As in {@code --port N}. */
  public static String flag(Directive<?> directive) {
    return "--" + directive.name() + " " + directive.placeholder();
  }

  /** What a directive does, and its default. */
  public static String meaning(Directive<?> directive) {
    return directive.help()
        + (directive.change() == Directive.Change.AT_FOUNDING ? FOUNDING_NOTE : "")
        + (" Default: " + shownDefault(directive) + ".");
  }

  public static String markdown() {
    StringBuilder text = new StringBuilder("| Directive | Value | Default | Change | Meaning |\n");
    text.append("|---|---|---|---|---|\n");
    for (Directive<?> directive : Directives.all()) {
      text.append("| `").append(directive.name()).append("` | ");
      text.append(directive.placeholder().replace("|", "\\|")).append(" | ");
      text.append(shownDefault(directive)).append(" | ");
      text.append(directive.change().name().toLowerCase(Locale.ROOT).replace('_', ' '));
      text.append(" | ").append(directive.help());
      text.append(directive.scope() == Scope.CLUSTER ? " The same on all nodes. |\n" : " |\n");
    }
    text.append("\nSettings without effect: `").append(String.join("`, `", InertSettings.names()));
    return text.append("`.\n").toString();
  }

  private static String shownDefault(Directive<?> directive) {
    return directive.defaultText().isEmpty() ? "none" : directive.defaultText();
  }
}
