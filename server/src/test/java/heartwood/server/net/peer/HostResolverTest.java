package heartwood.server.net.peer;

import static org.assertj.core.api.Assertions.assertThat;

import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** The resolver is a map, and a look-up hangs until the test runs it. */
class HostResolverTest {
  private final Map<String, InetAddress> names = new HashMap<>();
  private final ArrayDeque<Runnable> lookUps = new ArrayDeque<>();
  private final HostResolver resolver = new HostResolver(this::addressOf, lookUps::addLast);

  private InetAddress addressOf(String host) throws UnknownHostException {
    InetAddress address = names.get(host);
    if (address == null) {
      throw new UnknownHostException(host);
    }
    return address;
  }

  private static InetAddress loopback(int last) throws UnknownHostException {
    return InetAddress.getByAddress(new byte[] {127, 0, 0, (byte) last});
  }

  private CompletableFuture<InetAddress> resolveNow(String host) {
    CompletableFuture<InetAddress> result = resolver.resolve(host);
    lookUps.removeLast().run();
    return result;
  }

  @Test
  void anIpAddressNeedsNoLookUp() throws Exception {
    assertThat(resolver.resolve("127.0.0.2")).isCompletedWithValue(loopback(2));
    assertThat(resolver.resolve("::1")).isCompleted();
    assertThat(lookUps).isEmpty();
  }

  @Test
  void aHangingNameHasOneLookUpAndDelaysNoOtherName() throws Exception {
    names.put("quick", loopback(2));

    assertThat(resolver.resolve("slow")).isNotDone();
    assertThat(resolver.resolve("slow")).isNotDone();

    assertThat(resolveNow("quick")).isCompletedWithValue(loopback(2));
    assertThat(lookUps).hasSize(1);
  }

  @Test
  void aNameFailsUntilItExists() throws Exception {
    assertThat(resolveNow("peer")).isCompletedExceptionally();

    names.put("peer", loopback(2));

    assertThat(resolveNow("peer")).isCompletedWithValue(loopback(2));
  }

  @Test
  void theLastAddressServesWhileTheResolverFails() throws Exception {
    names.put("peer", loopback(2));
    resolveNow("peer");

    names.clear();

    assertThat(resolveNow("peer")).isCompletedWithValue(loopback(2));
  }

  @Test
  void theLastAddressServesUntilASlowLookUpFindsTheNewOne() throws Exception {
    names.put("peer", loopback(2));
    resolveNow("peer");
    names.put("peer", loopback(3));

    assertThat(resolver.resolve("peer").get()).isEqualTo(loopback(2));

    lookUps.removeFirst().run();
    assertThat(resolver.resolve("peer").get()).isEqualTo(loopback(3));
  }
}
