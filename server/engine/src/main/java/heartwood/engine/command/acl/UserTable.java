package heartwood.engine.command.acl;

import heartwood.engine.command.Login;
import heartwood.storage.ReadTxn;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.ToIntFunction;
import org.jspecify.annotations.Nullable;

/**
 * The users at one revision. It always has the default user. Immutable.
 *
 * <p>Each change makes a new table. So the users are in sorted lists, which take far less time to
 * copy than maps.
 */
public final class UserTable {
  /** The users of a cluster that has never changed them. */
  static final UserTable UNCHANGED = decode(UserRows.Head.UNCHANGED, Map.of());

  private final UserRows.Head head;
  private final List<User> byName;
  private final List<User> byNumber;
  private final User defaultUser;

  private UserTable(UserRows.Head head, List<User> byName, List<User> byNumber) {
    this.head = head;
    this.byName = byName;
    this.byNumber = byNumber;
    defaultUser = Objects.requireNonNull(named(Login.DEFAULT_NAME));
  }

  private static UserTable decode(UserRows.Head head, Map<String, byte[]> rows) {
    Map<String, User> users = new TreeMap<>(Map.of(Login.DEFAULT_NAME, User.DEFAULT));
    rows.forEach((name, row) -> users.put(name, UserFormat.decode(name, row)));
    List<User> byNumber = new ArrayList<>(users.values());
    byNumber.add(User.RESCUE);
    byNumber.sort(Comparator.comparingInt(User::number));
    return new UserTable(head, new ArrayList<>(users.values()), byNumber);
  }

  public static UserTable of(ReadTxn txn) {
    return UNCHANGED.reloaded(txn, null);
  }

  /**
   * The users of a state: this table if they have not changed.
   *
   * @param names the only users that may differ from this table's; null if any may
   */
  UserTable reloaded(ReadTxn txn, @Nullable Collection<String> names) {
    UserRows.Head stored = UserRows.head(txn);
    if (stored.equals(head)) {
      return this;
    } else if (names == null) {
      return decode(stored, UserRows.all(txn));
    }
    Map<String, byte[]> rows = UserRows.named(txn, names);
    List<User> newByName = new ArrayList<>(byName);
    List<User> newByNumber = new ArrayList<>(byNumber);
    for (String name : names) {
      byte[] row = rows.get(name);
      User user = row == null ? null : UserFormat.decode(name, row);
      User any = user == null ? named(name) : user; // A user keeps its number.
      if (any != null) {
        replace(newByName, searchFor(name), user);
        replace(newByNumber, searchFor(any.number()), user);
      }
    }
    return new UserTable(stored, newByName, newByNumber);
  }

  /** The revision of the last change; 0 if there was none. */
  public long revision() {
    return head.revision();
  }

  public User defaultUser() {
    return defaultUser;
  }

  public @Nullable User named(String name) {
    return find(byName, searchFor(name));
  }

  /** The user with a number; null if it is deleted, or {@link #isLater}. */
  public @Nullable User numbered(int number) {
    return number == Login.DEFAULT_NUMBER ? defaultUser : find(byNumber, searchFor(number));
  }

  /** Whether a user was created after this table. */
  public boolean isLater(int number) {
    return number >= head.nextNumber();
  }

  /** All users, sorted by name. */
  public Collection<User> all() {
    return Collections.unmodifiableCollection(byName);
  }

  /**
   * The names of the users that were created, changed or deleted since an earlier table. If all
   * users were read again in between, unchanged ones are among them.
   */
  @SuppressWarnings("ReferenceEquality") // The next table keeps the objects of unchanged users.
  public List<String> namesChangedSince(UserTable former) {
    List<String> names = new ArrayList<>();
    int here = 0;
    int there = 0;
    while (here < byName.size() && there < former.byName.size()) {
      User is = byName.get(here);
      User was = former.byName.get(there);
      int order = is == was ? 0 : is.name().compareTo(was.name());
      if (is != was) {
        names.add(order <= 0 ? is.name() : was.name());
      }
      here += order <= 0 ? 1 : 0;
      there += order >= 0 ? 1 : 0;
    }
    byName.listIterator(here).forEachRemaining(user -> names.add(user.name()));
    former.byName.listIterator(there).forEachRemaining(user -> names.add(user.name()));
    return names;
  }

  private static ToIntFunction<User> searchFor(String name) {
    return user -> user.name().compareTo(name);
  }

  private static ToIntFunction<User> searchFor(int number) {
    return user -> Integer.compare(user.number(), number);
  }

  private static @Nullable User find(List<User> users, ToIntFunction<User> search) {
    int position = position(users, search);
    return position < 0 ? null : users.get(position);
  }

  /** Inserts or replaces a user, or removes one if the new user is null. */
  private static void replace(List<User> users, ToIntFunction<User> search, @Nullable User user) {
    int position = position(users, search);
    if (user != null && position < 0) {
      users.add(-position - 1, user);
    } else if (user != null) {
      users.set(position, user);
    } else if (position >= 0) {
      users.remove(position);
    }
  }

  /** Like {@link Collections#binarySearch}, which would need a whole user as its key. */
  private static int position(List<User> users, ToIntFunction<User> search) {
    int low = 0;
    int high = users.size() - 1;
    while (low <= high) {
      int middle = (low + high) >>> 1;
      int order = search.applyAsInt(users.get(middle));
      if (order == 0) {
        return middle;
      } else if (order < 0) {
        low = middle + 1;
      } else {
        high = middle - 1;
      }
    }
    return -low - 1;
  }
}
