package heartwood.server.config;

import static heartwood.server.config.ValueType.port;
import static heartwood.server.config.ValueType.publicHosts;
import static heartwood.server.config.ValueType.text;
import static heartwood.server.config.ValueType.words;
import static heartwood.server.config.ValueType.yesNo;

import java.util.List;

/** The directives about the admin port. */
public interface AdminDirectives {
  DirectiveGroup ADMIN_GROUP = new DirectiveGroup();

  Directive<Boolean> DASHBOARD =
      ADMIN_GROUP
          .atStart("dashboard", yesNo(), "no")
          .help(
              "Whether the admin port opens for users with a password and the right +info. Its defaults are then port 7301, and the addresses and TLS mode of the clients.");
  Directive<Integer> ADMIN_PORT =
      ADMIN_GROUP
          .atStart("admin-port", port(), "0")
          .help(
              "HTTP port for status, metrics and the dashboard; 0: none. Default: the port in"
                  + " cluster-members.");
  Directive<List<String>> ADMIN_BIND =
      ADMIN_GROUP
          .atStart("admin-bind", words("ADDRESS …"), "127.0.0.1 -::1")
          .help(
              "Addresses for the admin port. An address with a leading minus is skipped if it does"
                  + " not exist. Addresses other than loopback need an admin-token, or dashboard yes.");
  Directive<List<PublicHost>> ADMIN_HOSTS =
      ADMIN_GROUP
          .atStart("admin-hosts", publicHosts(), "")
          .help(
              "Further host names under which the admin port is reached, through a proxy or a"
                  + " Kubernetes Service. They need an admin-token, or dashboard yes.");
  Directive<String> ADMIN_TOKEN =
      ADMIN_GROUP
          .live("admin-token", text("TOKEN"), "")
          .help(
              "Token that requests to the admin port must contain, or sha256: and its hash; empty:"
                  + " none.");
  Directive<String> ADMIN_TOKEN_EXTRA =
      ADMIN_GROUP
          .live("admin-token-extra", text("TOKEN"), "")
          .help("A second token that is accepted while admin-token is rotated; empty: none.");
  Directive<Boolean> DEV =
      ADMIN_GROUP
          .atStart("dev", yesNo(), "no")
          .help(
              "Whether the admin port allows fault injection, to try out failures."
                  + " Only allowed while the admin port listens on loopback.");
}
