package heartwood.server.admin.http;

import heartwood.engine.command.Arguments;
import heartwood.engine.command.Caller;
import heartwood.engine.command.Login;
import heartwood.engine.command.acl.Denial;
import heartwood.engine.command.acl.Logins;
import heartwood.engine.command.acl.User;
import heartwood.engine.keyspace.Rights;
import io.netty.util.NetUtil;
import java.net.InetSocketAddress;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Decides whether a user may come in without the admin-token. The user needs a password, and the
 * right to run INFO. This node's copy of the users decides, so no quorum is needed. Thread-safe.
 */
final class UserAccess {
  private static final Arguments INFO = Arguments.of("info");
  private static final Arguments CLIENT_LIST = Arguments.of("client", "list");

  private record HttpCaller(String address, String name) implements Caller {}

  private final Logins logins;
  private final BooleanSupplier needsCertificate;

  /**
   * @param needsCertificate whether every client of this node must present a certificate
   */
  UserAccess(Logins logins, BooleanSupplier needsCertificate) {
    this.logins = logins;
    this.needsCertificate = needsCertificate;
  }

  /** Why the user may not see the status; null if it may. A refusal goes into ACL LOG. */
  @Nullable String refusal(BasicLogin login, InetSocketAddress from) {
    User user = logins.provenUser(login.user(), login.password());
    Denial denial =
        user == null
            ? new Denial(Denial.Reason.AUTH, "AUTH", 0)
            : logins.users().check(user, INFO, false);
    if (denial == null) {
      return null;
    }
    Caller caller = new HttpCaller(NetUtil.toSocketAddressString(from), "heartwood-http");
    logins.users().report(denial, login.user(), Rights.Place.TOPLEVEL, caller);
    return user == null
        ? "The user or the password is wrong, or the user is disabled or has no password.\n"
        : "This user may not see the status: it needs the right +info, or the admin-token.\n";
  }

  /** Whether the user may see the names, users and addresses of clients. */
  boolean maySeeClients(BasicLogin login) {
    User user = logins.provenUser(login.user(), login.password());
    return user != null && logins.users().check(user, CLIENT_LIST, false) == null;
  }

  /** Whether AUTH would accept a login. That is enough on a node without a token. */
  boolean accepts(BasicLogin login) {
    return logins.check(login.user(), login.password()) != null;
  }

  /** Whether clients need no password. The default user then cannot log in here. */
  boolean lacksPassword() {
    return logins.check(Login.DEFAULT_NAME, new byte[0]) != null;
  }

  /** The admin port asks for no certificate, so it must not be a way around that. */
  boolean allowsCommands() {
    return !needsCertificate.getAsBoolean();
  }
}
