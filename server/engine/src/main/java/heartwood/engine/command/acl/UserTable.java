package heartwood.engine.command.acl;

import heartwood.engine.command.Login;
import heartwood.storage.ReadTxn;
import java.util.Arrays;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** The users at one revision. It always has the default user. Immutable. */
public final class UserTable {
  /** The users of a cluster that has never changed them. */
  static final UserTable UNCHANGED = new UserTable(UserRows.Head.UNCHANGED, Map.of(), null);

  private final UserRows.Head head;
  private final Map<String, byte[]> rows;
  private final SortedMap<String, User> byName = new TreeMap<>();
  private final Map<Integer, User> byNumber = new HashMap<>();
  private final User defaultUser;

  /**
   * @param former its users are reused where their rows are the same
   */
  private UserTable(UserRows.Head head, Map<String, byte[]> rows, @Nullable UserTable former) {
    this.head = head;
    this.rows = rows;
    byName.put(Login.DEFAULT_NAME, User.DEFAULT);
    rows.forEach(
        (name, row) -> {
          boolean isSame = former != null && Arrays.equals(former.rows.get(name), row);
          User known = former != null && isSame ? former.named(name) : null;
          byName.put(name, known == null ? UserFormat.decode(name, row) : known);
        });
    byName.values().forEach(user -> byNumber.put(user.number(), user));
    byNumber.put(User.RESCUE.number(), User.RESCUE);
    defaultUser = Objects.requireNonNull(byName.get(Login.DEFAULT_NAME));
  }

  public static UserTable of(ReadTxn txn) {
    return UNCHANGED.reloaded(txn);
  }

  /** The users of a state: this table if they have not changed. */
  UserTable reloaded(ReadTxn txn) {
    UserRows.Head stored = UserRows.head(txn);
    return stored.equals(head) ? this : new UserTable(stored, UserRows.all(txn), this);
  }

  /** The revision of the last change; 0 if there was none. */
  public long revision() {
    return head.revision();
  }

  public User defaultUser() {
    return defaultUser;
  }

  public @Nullable User named(String name) {
    return byName.get(name);
  }

  /** The user with a number; null if it is deleted, or {@link #isLater}. */
  public @Nullable User numbered(int number) {
    return number == Login.DEFAULT_NUMBER ? defaultUser : byNumber.get(number);
  }

  /** Whether a user was created after this table. */
  public boolean isLater(int number) {
    return number >= head.nextNumber();
  }

  /** All users, sorted by name. */
  public Collection<User> all() {
    return Collections.unmodifiableCollection(byName.values());
  }
}
