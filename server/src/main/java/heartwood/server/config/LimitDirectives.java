package heartwood.server.config;

import static heartwood.server.config.ValueType.integer;
import static heartwood.server.config.ValueType.memory;

/** The directives that limit clients. All are off by default. */
public interface LimitDirectives {
  DirectiveGroup LIMIT_GROUP = new DirectiveGroup();

  Directive<Integer> LOGIN_TIMEOUT =
      LIMIT_GROUP
          .live("login-timeout", integer(0, Integer.MAX_VALUE), "0")
          .help(
              "Seconds after which the node disconnects a client that has not logged in; 0: never.");
  Directive<Long> LOGIN_BUFFER_LIMIT =
      LIMIT_GROUP
          .live("login-buffer-limit", memory(0, Integer.MAX_VALUE), "0")
          .help(
              "Maximum bytes of an incomplete request, or of unread replies, for a client that has not"
                  + " logged in; 0: the usual limits.");
  Directive<RateLimits> USER_RATE_LIMIT =
      LIMIT_GROUP
          .live("user-rate-limit", RateLimits.TYPE, "")
          .help(
              "Commands and bytes a second that a user gets on this node; further commands wait. The"
                  + " user * stands for each other user; 0: no limit.");
}
