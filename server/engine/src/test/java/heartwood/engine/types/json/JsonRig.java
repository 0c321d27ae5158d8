package heartwood.engine.types.json;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;

import heartwood.engine.command.Arguments;
import heartwood.engine.command.CommandSpec;
import heartwood.engine.command.DataServer;
import heartwood.engine.command.RespText;
import heartwood.engine.keyspace.event.KeyspaceEvent;
import heartwood.engine.keyspace.event.NotificationClass;
import heartwood.resp.RespVersion;
import java.util.Set;

/**
 * Runs commands in one protocol. A reply is its RESP on one line, without the lengths of bulk
 * strings, and with {@code nil} for null. The keyspace notifications of modules follow it.
 */
final class JsonRig {
  final DataServer server = new DataServer();
  private final RespVersion version;
  private final StringBuilder events = new StringBuilder();

  JsonRig(RespVersion version) {
    this.version = version;
    server.keyspace.events().want(Set.of(NotificationClass.MODULE));
    server.keyspace.events().listener(all -> all.forEach(this::onEvent));
  }

  private void onEvent(KeyspaceEvent event) {
    if (event instanceof KeyspaceEvent.OfKey each) {
      events.append(" (" + each.name() + " " + new String(each.key(), UTF_8) + ")");
    }
  }

  String call(String... words) {
    return call(Arguments.of(words));
  }

  String call(Arguments args) {
    CommandSpec spec = requireNonNull(server.table.lookup(args));
    RespText reply = new RespText(() -> version);
    events.setLength(0);
    if (!spec.accepts(args.count())) {
      reply.error(spec.wrongArgumentCount());
    } else if (spec.isRead()) {
      server.executor.read(
          spec.keyspaceCommand(), args, 0, server.store.read(), server.context(), reply);
    } else {
      server.write(spec, args, reply);
      server.endEntry();
    }
    String lines = new String(reply.toString().getBytes(ISO_8859_1), UTF_8);
    return lines
            .replaceAll("(?m)^(\\$-1|_)$", "nil")
            .replaceAll("(?m)^\\$\\d+\r\n", "\\$")
            .replace("\r\n", " ")
            .strip()
        + events;
  }
}
