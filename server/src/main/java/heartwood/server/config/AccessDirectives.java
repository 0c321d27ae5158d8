package heartwood.server.config;

import static heartwood.server.config.Directive.Change.AT_START;
import static heartwood.server.config.Directive.Change.LIVE;
import static heartwood.server.config.Directive.Scope.NODE;

import java.util.List;

/** The directives about ACL users. */
public final class AccessDirectives {
  public static final Directive<List<List<String>>> USER =
      new Directive<>(
          "user",
          ValueType.secretLines("NAME RULE..."),
          "",
          AT_START,
          NODE,
          "A user for a cluster whose users were never changed; one line for each.");
  public static final Directive<String> ACLFILE =
      new Directive<>(
          "aclfile",
          ValueType.text("FILE"),
          "",
          AT_START,
          NODE,
          "The file of ACL LOAD and ACL SAVE. It also has the users for a cluster whose users were never changed.");
  public static final Directive<Integer> ACLLOG_MAX_LEN =
      new Directive<>(
          "acllog-max-len",
          ValueType.integer(0, Integer.MAX_VALUE),
          "128",
          LIVE,
          NODE,
          "The most entries of ACL LOG.");
  public static final Directive<String> RESCUE_PASSWORD =
      new Directive<>(
          "rescue-password",
          ValueType.passwordHash(),
          "",
          AT_START,
          NODE,
          "Password of the user rescue, which has all rights and can log in only from this machine; empty: no such user.");

  static final List<Directive<?>> ALL = List.of(USER, ACLFILE, ACLLOG_MAX_LEN, RESCUE_PASSWORD);

  private AccessDirectives() {}
}
