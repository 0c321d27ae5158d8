package heartwood.engine.command.spec;

import java.util.EnumSet;
import java.util.Locale;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** A category of commands, which an ACL rule can allow or forbid as a whole. In Redis' order. */
public enum AclCategory {
  KEYSPACE,
  READ,
  WRITE,
  SET,
  SORTEDSET,
  LIST,
  HASH,
  STRING,
  BITMAP,
  HYPERLOGLOG,
  GEO,
  STREAM,
  PUBSUB,
  ADMIN,
  FAST,
  SLOW,
  BLOCKING,
  DANGEROUS,
  CONNECTION,
  TRANSACTION,
  SCRIPTING,
  JSON,
  SEARCH,
  /** Commands that read or change the past. Redis has no such category. */
  HISTORY;

  private final String word = name().toLowerCase(Locale.ROOT);

  /** The category's name without the leading {@code @}. */
  public String word() {
    return word;
  }

  /** Finds a category by name, ignoring case. Returns null if there is none. */
  public static @Nullable AclCategory named(String word) {
    for (AclCategory category : values()) {
      if (category.word.equalsIgnoreCase(word)) {
        return category;
      }
    }
    return null;
  }

  /** The categories that follow from a command's flags, as Redis derives them. */
  static EnumSet<AclCategory> impliedBy(Set<CommandFlag> flags) {
    EnumSet<AclCategory> categories = EnumSet.noneOf(AclCategory.class);
    if (flags.contains(CommandFlag.WRITE)) {
      categories.add(WRITE);
    }
    if (flags.contains(CommandFlag.READONLY)) {
      categories.add(READ);
    }
    if (flags.contains(CommandFlag.ADMIN)) {
      categories.add(ADMIN);
      categories.add(DANGEROUS);
    }
    if (flags.contains(CommandFlag.PUBSUB)) {
      categories.add(PUBSUB);
    }
    if (flags.contains(CommandFlag.BLOCKING)) {
      categories.add(BLOCKING);
    }
    categories.add(flags.contains(CommandFlag.FAST) ? FAST : SLOW);
    return categories;
  }
}
