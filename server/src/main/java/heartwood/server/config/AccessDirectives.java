package heartwood.server.config;

import static heartwood.server.config.ValueType.integer;
import static heartwood.server.config.ValueType.passwordHash;
import static heartwood.server.config.ValueType.secretLines;
import static heartwood.server.config.ValueType.text;
import static heartwood.server.config.ValueType.yesNo;

import java.util.List;

/** The directives about passwords, users and who may connect. */
public interface AccessDirectives {
  DirectiveGroup ACCESS_GROUP = new DirectiveGroup();

  Directive<Boolean> PROTECTED_MODE =
      ACCESS_GROUP
          .live("protected-mode", yesNo(), "yes")
          .help("Whether clients from other machines are refused while no password is set.");
  Directive<String> REQUIREPASS =
      ACCESS_GROUP
          .live("requirepass", text("PASSWORD"), "")
          .help("Password of the default user, or sha256: and its hash; empty: none.");
  Directive<List<List<String>>> USER =
      ACCESS_GROUP
          .atStart("user", secretLines("NAME RULE..."), "")
          .help("A user, as in the aclfile; one line for each.");
  Directive<String> ACLFILE =
      ACCESS_GROUP
          .atStart("aclfile", text("FILE"), "")
          .help(
              "The file of ACL LOAD and ACL SAVE, with the first users of a cluster. A node without peers applies its edits at a start. With peers, a start applies only removed lines.");
  Directive<Integer> ACLLOG_MAX_LEN =
      ACCESS_GROUP
          .live("acllog-max-len", integer(0, Integer.MAX_VALUE), "128")
          .help("The most entries of ACL LOG.");
  Directive<String> RESCUE_PASSWORD =
      ACCESS_GROUP
          .atStart("rescue-password", passwordHash(), "")
          .help(
              "Password of the user rescue, which has all rights and can log in only from this machine; empty: no such user.");
  Directive<Boolean> PEER_INSECURE =
      ACCESS_GROUP
          .atStart("peer-insecure", yesNo(), "no")
          .help("Whether members may connect to other machines without tls-peers require.");
}
