package heartwood.tools.cluster;

import heartwood.resp.Reply;
import heartwood.server.report.NodeReport;
import heartwood.tools.client.ClientOptions;
import heartwood.tools.client.Member;
import heartwood.tools.client.PlainAddresses;
import heartwood.tools.client.RedisClient;
import heartwood.tools.client.ToolRights;
import heartwood.tools.client.Words;
import heartwood.tools.status.ClusterReports;
import heartwood.tools.status.ClusterReports.NodeSight;
import heartwood.tools.status.StatusSource;
import java.io.IOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The requests of one run of {@code heartwood status}. Thread-safe.
 *
 * <p>Each port is asked once, as soon as the caller or a member names it, and its answer is kept.
 * So the timeouts of all silent ports run at the same time, in whichever order the answers are
 * read.
 */
final class Survey {
  /**
   * What a port for clients has answered.
   *
   * @param hasReplied true also for an error reply
   * @param info empty after an error
   */
  private record Answer(
      MemberStatus status,
      boolean hasReplied,
      Map<String, String> info,
      @Nullable String adminAddress) {}

  private final StatusSource adminPorts;
  private final Duration timeout;

  /** By address. Guarded by this, which no thread holds while it waits. */
  private final Map<String, CompletableFuture<Answer>> answers = new HashMap<>();

  /** By the address of the admin port. Guarded by this. */
  private final Map<String, CompletableFuture<NodeSight>> reports = new HashMap<>();

  /**
   * @param adminPorts if it has no addresses, the seeds name their admin ports
   */
  Survey(StatusSource adminPorts, Duration timeout) {
    this.adminPorts = adminPorts;
    this.timeout = timeout;
  }

  /** Begins to ask these nodes and the members that they name. Does not wait. */
  synchronized void start(List<ClientOptions> seeds) {
    List<String> known = adminPorts.addresses();
    for (ClientOptions seed : seeds) {
      answer(seed)
          .thenAccept(
              answer -> {
                if (known.isEmpty() && answer.adminAddress() != null) {
                  report(answer.adminAddress(), seed);
                }
              });
    }
    known.forEach(address -> report(address, seeds.get(0)));
  }

  /** Waits a fifth of the timeout at most. A closed port counts as an answer. */
  boolean answersSoon(ClientOptions seed) {
    start(List.of(seed));
    return answer(seed)
        .thenApply(answer -> true)
        .completeOnTimeout(false, timeout.toMillis() / 5, TimeUnit.MILLISECONDS)
        .join();
  }

  /** The seeds at which a server answers, even with a refusal. All of them if there is none. */
  List<ClientOptions> present(List<ClientOptions> seeds) {
    start(seeds);
    List<ClientOptions> present =
        seeds.stream()
            .filter(seed -> await(seed).hasReplied() || await(seed).status().isLocked())
            .toList();
    return present.isEmpty() ? seeds : present;
  }

  /** Prefers the reports of the admin ports, because those know more than INFO. */
  ClusterStatus status(List<ClientOptions> seeds, Map<String, Integer> numbers) {
    start(seeds);
    List<String> addresses = adminPorts.addresses();
    if (addresses.isEmpty()) {
      addresses =
          seeds.stream().map(seed -> await(seed).adminAddress()).filter(Objects::nonNull).toList();
    }
    ClusterReports sight = adminPorts.look(addresses, address -> report(address, seeds.get(0)));
    ClusterStatus status = ClusterStatus.collect(seeds, numbers, sight, at -> await(at).status());
    if (!status.hasReachableMember()) { // Members that refuse the user look like they are down.
      ToolRights.STATUS.require(replying(seeds), timeout);
    }
    ClientOptions login = seeds.get(0);
    if (status.hasUnlistedSilentAddress()) {
      for (Member member : listedMembers(status, login)) {
        status = status.countingOnce(member.host(), member.redirectPort(), member.proxyPort());
      }
    }
    return status;
  }

  /** The members with their proxy ports, which INFO lacks. Empty if no node lists them. */
  private List<Member> listedMembers(ClusterStatus status, ClientOptions login) {
    NodeReport report = status.reports().main();
    if (report != null) {
      return report.members().stream()
          .map(
              each ->
                  new Member(
                      each.node(), each.vote(), each.host(), each.redirectPort(), each.proxyPort()))
          .toList();
    }
    return status.reachable(List.of(login)).stream()
        .map(this::askMembers)
        .filter(members -> !members.isEmpty())
        .findFirst()
        .orElse(List.of());
  }

  /** Empty if the node does not reply, or refuses the command. */
  private List<Member> askMembers(ClientOptions node) {
    if (!await(node).hasReplied()) {
      return List.of();
    }
    try (RedisClient client = new RedisClient(node.withTimeout(timeout))) {
      return Member.allOf(Words.requireNoError(client.call("RAFT", "MEMBERS")));
    } catch (IOException e) {
      return List.of();
    }
  }

  /** Where applications connect to these members. */
  PlainAddresses plainAddresses(List<ClientOptions> members) {
    return PlainAddresses.of(members, member -> await(member).info());
  }

  /** The fields of {@code INFO history cache} from each of these nodes that has replied so far. */
  List<Map<String, String>> histories(List<ClientOptions> nodes) {
    List<CompletableFuture<Map<String, String>>> asked =
        replying(nodes).stream()
            .map(node -> inBackground(() -> HistoryLines.ask(node.withTimeout(timeout))))
            .toList();
    return asked.stream().map(CompletableFuture::join).toList();
  }

  private List<ClientOptions> replying(List<ClientOptions> nodes) {
    return nodes.stream().filter(node -> await(node).hasReplied()).toList();
  }

  private Answer await(ClientOptions node) {
    return answer(node).join();
  }

  private synchronized CompletableFuture<Answer> answer(ClientOptions node) {
    return answers.computeIfAbsent(
        node.address(), address -> inBackground(() -> follow(node, ask(node))));
  }

  private Answer ask(ClientOptions node) {
    try (RedisClient client = new RedisClient(node.withTimeout(timeout))) {
      Reply reply = MemberStatus.askInfo(client);
      return new Answer(
          MemberStatus.of(node, reply),
          true,
          reply instanceof Reply.SimpleError ? Map.of() : Words.infoFields(reply),
          MemberStatus.adminAddress(node, reply));
    } catch (IOException e) {
      return new Answer(MemberStatus.unreachable(node, e), false, Map.of(), null);
    }
  }

  private Answer follow(ClientOptions login, Answer answer) {
    answer.status().membersWith(login).forEach(this::answer);
    return answer;
  }

  private synchronized CompletableFuture<NodeSight> report(String address, ClientOptions login) {
    CompletableFuture<NodeSight> report = reports.get(address);
    if (report == null) {
      report = adminPorts.ask(address);
      reports.put(address, report);
      report.thenAccept(sight -> follow(login, sight));
    }
    return report;
  }

  private void follow(ClientOptions login, NodeSight sight) {
    NodeReport report = sight.report();
    if (report == null) {
      return;
    }
    MemberStatus.of(sight.host(), report).membersWith(login).forEach(this::answer);
    for (NodeReport.Member member : report.members()) {
      if (member.adminPort() != 0 && !member.node().equals(report.node())) {
        report(StatusSource.adminAddress(member), login);
      }
    }
  }

  /** The thread is a daemon, because the command may end without needing its answer. */
  private static <T> CompletableFuture<T> inBackground(Supplier<T> request) {
    return CompletableFuture.supplyAsync(
        request,
        task -> {
          Thread thread = new Thread(task, "status-request");
          thread.setDaemon(true);
          thread.start();
        });
  }
}
