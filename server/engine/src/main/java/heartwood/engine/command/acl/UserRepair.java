package heartwood.engine.command.acl;

import heartwood.engine.command.Login;
import heartwood.engine.keyspace.Keyspace;
import heartwood.engine.keyspace.LostRows;
import heartwood.engine.users.PasswordHash;
import heartwood.storage.ReadTxn;
import java.util.HexFormat;
import java.util.List;

/** Makes sure that lost, outdated or copied rows of users open no access. Stateless. */
public final class UserRepair {
  /** Leaves out the numbers of lost users, because logged commands still carry them. */
  private static final int SKIPPED_NUMBERS = 1 << 20;

  private UserRepair() {}

  /**
   * Whether the default user's row may be lost. Without it, that user would have all rights and no
   * password of its own.
   */
  public static boolean mayLackDefault(LostRows lost) {
    return lost.covers(UserRows.keyOf(Login.DEFAULT_NAME));
  }

  /** Rewrites the head row of the users, without which a node would ignore all stored users. */
  public static void restoreHead(ReadTxn rows, long revision, LostRows.Editor editor) {
    int last = lastNumber(rows);
    UserRows.Head head = UserRows.head(rows);
    editor.write(
        UserRows.headKey(),
        UserRows.encode(
            new UserRows.Head(
                revision, head.revision() > 0 ? head.nextNumber() : last + SKIPPED_NUMBERS, null)));
  }

  /** Turns the default user off, or all users. */
  public static void turnOff(Keyspace keyspace, boolean isForAll) {
    // An outdated head would hide users, or give their numbers and rights to new ones.
    int nextNumber =
        Math.max(UserRows.head(keyspace).nextNumber(), lastNumber(keyspace.reads()) + 1);
    UserRows.markChanged(keyspace, nextNumber, null);
    for (User user : UserTable.of(keyspace.reads()).all()) {
      if (isForAll || user.number() == Login.DEFAULT_NUMBER) {
        UserRows.put(keyspace, user.name(), UserFormat.encode(user.with(List.of("off"))));
      }
    }
  }

  /**
   * Makes every access need a password. Users without one are turned off, and the default user gets
   * all rights.
   *
   * @param requirepass the default user's password, or its hash
   */
  public static void requirePasswords(Keyspace keyspace, String requirepass) {
    UserRows.markChanged(keyspace, UserRows.head(keyspace).nextNumber(), null);
    for (User user : UserTable.of(keyspace.reads()).all()) {
      if (user.needsNoPassword()) {
        UserRows.put(keyspace, user.name(), UserFormat.encode(user.with(List.of("off"))));
      }
    }
    String hash = "#" + HexFormat.of().formatHex(PasswordHash.of(requirepass));
    UserRows.put(keyspace, Login.DEFAULT_NAME, UserFormat.encode(User.DEFAULT.with(List.of(hash))));
  }

  private static int lastNumber(ReadTxn rows) {
    return UserRows.all(rows).entrySet().stream()
        .mapToInt(row -> UserFormat.decode(row.getKey(), row.getValue()).number())
        .max()
        .orElse(0);
  }
}
