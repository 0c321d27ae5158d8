package heartwood.tools.client;

import java.util.List;
import java.util.function.ToIntFunction;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Where a tool looks for its cluster: first at the addresses that the user has given, and then at
 * those that it has learned. So a tool outlives the nodes that it was told of. Thread-safe.
 */
public final class ClusterAddresses {
  private List<ClientOptions> given;
  private List<ClientOptions> learned = List.of();

  public ClusterAddresses(List<ClientOptions> given) {
    this.given = List.copyOf(given);
  }

  public synchronized List<ClientOptions> given() {
    return given;
  }

  public synchronized List<ClientOptions> all() {
    return Stream.concat(given.stream(), learned.stream()).toList();
  }

  /** Replaces the learned addresses by those of the members. Skips members without that port. */
  public synchronized void learn(List<Member> members, ToIntFunction<Member> port) {
    learned = List.of();
    members.stream()
        .filter(member -> port.applyAsInt(member) != 0)
        .forEach(member -> learn(member.host(), port.applyAsInt(member)));
  }

  /** Adds an address if it is new. Returns its position in {@link #all}. */
  public synchronized int learn(String host, int port) {
    ClientOptions member = given.get(0).at(host, port);
    int position = all().stream().map(ClientOptions::address).toList().indexOf(member.address());
    if (position >= 0) {
      return position;
    }
    learned = Stream.concat(learned.stream(), Stream.of(member)).toList();
    return all().size() - 1;
  }

  /** Makes new connections use other certificates. */
  public synchronized void renewTls(@Nullable ClientTls tls) {
    given = given.stream().map(each -> each.withTls(tls)).toList();
    learned = learned.stream().map(each -> each.withTls(tls)).toList();
  }
}
