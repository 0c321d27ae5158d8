package heartwood.engine.command.data.history;

import static org.assertj.core.api.Assertions.assertThat;

import heartwood.engine.command.data.SteppedServer;
import heartwood.storage.TableCursor;
import heartwood.storage.Tables;
import heartwood.storage.TablesReader;
import heartwood.storage.memory.MemoryTables;
import heartwood.testsupport.Proxies;
import java.lang.reflect.InvocationHandler;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

/** Counts what the history of a key costs, in calls of the tables' readers and cursors. */
class HistoryCostTest extends SteppedServer {
  private static final int VERSIONS = 20_000;
  private static final int MAX_RATIO = 10;

  private static final AtomicLong CALLS = new AtomicLong();

  HistoryCostTest() {
    super(counting(Tables.class, new MemoryTables()));
  }

  @Test
  void keyWithManyVersionsCostsAboutAsMuchAsAKeyWithOne() {
    run("SET cold 1");
    for (int i = 1; i <= VERSIONS; i++) {
      run("SET hot " + i);
      if (i % 1000 == 0) {
        quiet();
      }
    }
    String middle = "@" + VERSIONS / 2;

    for (String command :
        List.of("GET k", "HISTORY k COUNT 1", "HISTORY k TO " + middle + " COUNT 1")) {
      long limit = MAX_RATIO * costOf(command.replace("k", "cold"));
      assertThat(costOf(command.replace("k", "hot"))).as(command).isLessThan(limit);
      assertThat(costOf("HISTORY hot COUNT 1000")).as("many versions").isGreaterThan(limit);
    }
  }

  private long costOf(String command) {
    long before = CALLS.get();
    assertThat(call(command)).doesNotStartWith("-");
    return CALLS.get() - before;
  }

  private static <T> T counting(Class<T> type, Object target) {
    InvocationHandler handler =
        (proxy, method, arguments) -> {
          CALLS.incrementAndGet();
          Object result = method.invoke(target, arguments);
          Class<?> returned = method.getReturnType();
          boolean reads = returned == TablesReader.class || returned == TableCursor.class;
          return reads ? counting(returned, result) : result;
        };
    return Proxies.proxy(type, handler);
  }
}
