package heartwood.server.config;

import static heartwood.server.config.Directive.Change.LIVE;
import static heartwood.server.config.Directive.Scope.NODE;

import java.util.List;

/** The directives that limit clients. All are off by default. Immutable. */
public final class LimitDirectives {
  public static final Directive<Integer> LOGIN_TIMEOUT =
      new Directive<>(
          "login-timeout",
          ValueType.integer(0, Integer.MAX_VALUE),
          "0",
          LIVE,
          NODE,
          "Seconds after which the node disconnects a client that has not logged in; 0: never.");
  public static final Directive<Long> LOGIN_BUFFER_LIMIT =
      new Directive<>(
          "login-buffer-limit",
          ValueType.memory(0, Integer.MAX_VALUE),
          "0",
          LIVE,
          NODE,
          "Maximum bytes of an incomplete request, or of unread replies, for a client that has not"
              + " logged in; 0: the usual limits.");
  public static final Directive<RateLimits> USER_RATE_LIMIT =
      new Directive<>(
          "user-rate-limit",
          RateLimits.TYPE,
          "",
          LIVE,
          NODE,
          "Commands and bytes a second that a user gets on this node; further commands wait. The"
              + " user * stands for each other user; 0: no limit.");

  static final List<Directive<?>> ALL = List.of(LOGIN_TIMEOUT, LOGIN_BUFFER_LIMIT, USER_RATE_LIMIT);

  private LimitDirectives() {}
}
