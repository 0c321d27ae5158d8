package heartwood.engine.command.acl;

import heartwood.engine.command.ClientState;
import heartwood.engine.command.Login;
import heartwood.engine.command.acl.UserSpread.Standing;
import heartwood.engine.users.PasswordChange;
import heartwood.engine.users.PasswordHash;
import java.security.MessageDigest;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Checks passwords against this node's copy of the users, so a login needs no quorum. Thread-safe.
 *
 * <p>A node without a leader may have outdated users. A login there stays <i>unconfirmed</i>, and
 * is checked again before each command, until the node has caught up. So an old password never
 * leads to a connection that outlasts the partition.
 */
public final class Logins {
  public static final String LOADING = "LOADING this node does not have the cluster's users yet";

  private static final String NO_PASSWORD = "";

  /**
   * The node's own settings.
   *
   * @param requirepass the last change of that directive
   * @param rescuePassword the value of that directive
   */
  public record Sources(
      Supplier<PasswordChange> requirepass, Supplier<String> rescuePassword, UserSpread spread) {}

  /** The default user as it is stored, and with the password that it has under a change. */
  private record Resolved(User stored, PasswordChange requirepass, User user) {}

  private final Users users;
  private volatile Sources sources =
      new Sources(() -> new PasswordChange(0, 0, 0, ""), () -> "", UserSpread.ALONE);
  private volatile @Nullable Resolved resolved;

  public Logins(Users users) {
    this.users = users;
  }

  /** To be called before clients connect. Until then there is no password. */
  public void attachTo(Sources newSources) {
    sources = newSources;
  }

  public Users users() {
    return users;
  }

  public UserSpread spread() {
    return sources.spread();
  }

  public PasswordChange requirepass() {
    return sources.requirepass().get();
  }

  /** A user with the passwords that are in effect. */
  @SuppressWarnings("ReferenceEquality") // A changed user is another object.
  public User resolve(User stored) {
    if (stored.number() != Login.DEFAULT_NUMBER) {
      return stored;
    }
    PasswordChange requirepass = requirepass();
    Resolved last = resolved;
    if (last == null || last.stored() != stored || !last.requirepass().equals(requirepass)) {
      last = new Resolved(stored, requirepass, stored.under(requirepass));
      resolved = last;
    }
    return last.user();
  }

  public User defaultUser() {
    return resolve(users.table().defaultUser());
  }

  /** Whether clients need not log in. Configured users count before the cluster has taken them. */
  public boolean isOpen() {
    List<String> configured =
        users.table().revision() == 0 ? spread().configuredUsers().get(Login.DEFAULT_NAME) : null;
    if (configured == null) {
      return defaultUser().accepts(NO_PASSWORD);
    }
    // With nopass, the user keeps requirepass: see UserWrites.loadRequest.
    return User.empty(Login.DEFAULT_NUMBER, Login.DEFAULT_NAME)
            .with(configured)
            .accepts(NO_PASSWORD)
        && requirepass().requirepass().isEmpty();
  }

  /** Logs a new or reset connection in as the default user, or out if that needs a password. */
  public void greet(ClientState state) {
    Login login = check(Login.DEFAULT_NAME, NO_PASSWORD);
    state.logIn(login == null ? Login.DEFAULT : login);
    if (login == null) {
      state.logOut();
    }
  }

  /** Returns null if the password is wrong, or the user is unknown or off. */
  public @Nullable Login check(String name, byte[] password) {
    return check(name, Rules.hashOf(password));
  }

  private @Nullable Login check(String name, String passwordHash) {
    boolean isCurrent = spread().standing() == Standing.CURRENT;
    User user = users.table().named(name);
    if (user == null || !resolve(user).accepts(passwordHash)) {
      return null;
    }
    Login.Unconfirmed unconfirmed = isCurrent ? null : new Login.Unconfirmed(passwordHash);
    return new Login(user.number(), name, unconfirmed);
  }

  /**
   * The enabled user that has this password, or null. An empty password proves nothing, and neither
   * does a user that accepts any. Configured users count before the cluster has taken them.
   */
  public @Nullable User provenUser(String name, byte[] password) {
    String hash = Rules.hashOf(password);
    User stored = users.table().named(name);
    User user = stored == null ? null : resolve(stored);
    List<String> configured = spread().configuredUsers().get(name);
    if (configured != null && users.table().revision() == 0) {
      user = User.empty(Login.DEFAULT_NUMBER, name).with(configured);
    }
    return user != null && password.length > 0 && !user.needsNoPassword() && user.accepts(hash)
        ? user
        : null;
  }

  /** Returns null unless the password is that of {@code rescue-password}. */
  public @Nullable Login checkRescue(byte[] password) {
    String wanted = sources.rescuePassword().get();
    if (wanted.isEmpty()
        || !MessageDigest.isEqual(PasswordHash.of(wanted), PasswordHash.of(password))) {
      return null;
    }
    return new Login(User.RESCUE.number(), User.RESCUE.name(), null);
  }

  /**
   * Checks an unconfirmed login against the present users. It is logged out if they refuse it.
   * Called on the connection's thread.
   */
  public void review(ClientState state) {
    Login login = state.login();
    Login.Unconfirmed unconfirmed = login.unconfirmed();
    if (unconfirmed == null || !state.isAuthenticated()) {
      return;
    }
    Login again = check(login.name(), unconfirmed.passwordHash());
    if (again == null || again.number() != login.number()) {
      state.logOut();
    } else {
      state.logIn(again);
    }
  }
}
