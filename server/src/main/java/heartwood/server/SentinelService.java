package heartwood.server;

import heartwood.raft.message.Configuration;
import heartwood.raft.message.Member;
import heartwood.raft.message.NodeId;
import heartwood.server.command.CommandTable;
import heartwood.server.command.node.NodeCommands;
import heartwood.server.command.node.NodePorts;
import heartwood.server.command.pubsub.PubSubCommands;
import heartwood.server.config.Directives;
import heartwood.server.config.LiveConfig;
import heartwood.server.net.ClientService;
import heartwood.server.net.News;
import heartwood.server.pubsub.Hub;
import heartwood.server.pubsub.Message;
import heartwood.server.report.NamedMaster;
import heartwood.server.status.MasterChoice;
import java.nio.charset.StandardCharsets;
import org.jspecify.annotations.Nullable;

/**
 * Answers like Redis Sentinel, so that plain clients find a live node by themselves. Confined to
 * the raft loop after the start.
 */
final class SentinelService {
  private static final byte[] SWITCH = "+switch-master".getBytes(StandardCharsets.UTF_8);

  private final LiveConfig config;
  private final MasterChoice choice;
  private final Runnable tellNews;
  private final ClientService service = new ClientService(CommandTable.ofSentinel(), new Hub());

  /** The master that subscribers currently know, or null until one is chosen. */
  private @Nullable Member told;

  /**
   * @param tellNews tells the peers this node's choice at once
   */
  SentinelService(LiveConfig config, MasterChoice choice, Runnable tellNews) {
    this.config = config;
    this.choice = choice;
    this.tellNews = tellNews;
  }

  ClientService clients() {
    return service;
  }

  /**
   * @param node the node's services, with the client registry of the sentinel port
   */
  void register(NodePorts node) {
    PubSubCommands.registerSubscribing(service.commands(), service.hub());
    NodeCommands.registerAtSentinel(service.commands(), node, choice);
  }

  /** To be called once a tick. */
  void tick(Configuration configuration) {
    if (choice.look(configuration)) {
      tellNews.run();
    }
    NodeId node = choice.node();
    Member master = node == null ? null : configuration.member(node);
    if (master != null && !master.equals(told)) {
      if (told != null) {
        announceSwitch(told, master);
      }
      told = master;
    }
  }

  private void announceSwitch(Member from, Member to) {
    String payload =
        String.join(
            " ", config.get(Directives.SENTINEL_MASTER_NAME), plainAddress(from), plainAddress(to));
    service.hub().deliver(new Message(false, SWITCH, payload.getBytes(StandardCharsets.UTF_8)));
  }

  private static String plainAddress(Member member) {
    int port = member.proxyPort() == 0 ? member.redirectPort() : member.proxyPort();
    return member.host() + " " + port;
  }

  /**
   * Handles a peer's news. A leader that runs an earlier release names no master, so it is treated
   * as the master itself.
   */
  void heard(NodeId from, News news) {
    NamedMaster master = news.master();
    choice.heardPort(from, news.sentinelPort());
    if (master != null) {
      choice.heard(master);
    } else if (news.failed() != null) {
      choice.heard(new NamedMaster(news.failed().term(), from));
    }
  }
}
