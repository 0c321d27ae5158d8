package heartwood.server.command;

import static heartwood.engine.command.ReplyParts.field;

import heartwood.engine.command.Arguments;
import heartwood.engine.command.CommandException;
import heartwood.engine.command.CommandTable;
import heartwood.engine.command.Connection;
import heartwood.resp.ReplySink;
import heartwood.server.report.LatencyEvents;
import heartwood.server.report.LatencyEvents.Sample;
import heartwood.server.report.LatencyEvents.Series;
import heartwood.server.report.NodeStatistics;
import heartwood.server.report.NodeStatistics.CommandStatistics;
import java.time.Clock;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** LATENCY: shows how long commands took, and the latency events of this node. */
final class LatencyCommands {
  private final NodeStatistics statistics;
  private final LatencyEvents events;
  private final Clock clock;

  LatencyCommands(NodeServices node) {
    this.statistics = node.statistics();
    this.events = node.controls().observer().latency();
    this.clock = node.clock();
  }

  void register(CommandTable table) {
    table.connection("latency|latest", this::latest);
    table.connection("latency|history", this::history);
    table.connection("latency|reset", this::reset);
    table.connection("latency|graph", this::graph);
    table.connection("latency|doctor", this::doctor);
    table.connection("latency|histogram", this::histogram);
  }

  /** LATENCY LATEST: replies with each event's name, last time, last and longest duration. */
  private void latest(Arguments args, Connection connection, ReplySink reply) {
    List<Series> all = events.all();
    reply.array(all.size());
    for (Series series : all) {
      reply.array(4);
      reply.bulk(series.event().word());
      reply.integer(series.latest().unixSeconds());
      reply.integer(series.latest().millis());
      reply.integer(series.maxMillis());
    }
  }

  /** LATENCY HISTORY event: replies with the time and duration of each sample. */
  private void history(Arguments args, Connection connection, ReplySink reply) {
    Series series = named(args.text(2));
    List<Sample> samples = series == null ? List.of() : series.samples();
    reply.array(samples.size());
    for (Sample sample : samples) {
      reply.array(2);
      reply.integer(sample.unixSeconds());
      reply.integer(sample.millis());
    }
  }

  private @Nullable Series named(String word) {
    return events.all().stream()
        .filter(series -> series.event().word().equals(word))
        .findAny()
        .orElse(null);
  }

  /** LATENCY RESET [event ...]: replies with the number of events that had samples. */
  private void reset(Arguments args, Connection connection, ReplySink reply) {
    List<String> words = IntStream.range(2, args.count()).mapToObj(args::text).toList();
    reply.integer(events.reset(event -> words.isEmpty() || words.contains(event.word())));
  }

  /** LATENCY GRAPH event. */
  private void graph(Arguments args, Connection connection, ReplySink reply) {
    Series series = named(args.text(2));
    if (series == null) {
      throw new CommandException("ERR No samples available for event '" + args.text(2) + "'");
    }
    reply.verbatim("txt", LatencyReports.graph(series, clock.millis() / 1000));
  }

  private void doctor(Arguments args, Connection connection, ReplySink reply) {
    reply.verbatim(
        "txt", LatencyReports.doctor(events.all(), events.isOn(), clock.millis() / 1000));
  }

  /** LATENCY HISTOGRAM [command ...]: a container selects all of its subcommands. */
  private void histogram(Arguments args, Connection connection, ReplySink reply) {
    Set<String> wanted = new HashSet<>();
    for (int i = 2; i < args.count(); i++) {
      wanted.add(args.text(i).toLowerCase(Locale.ROOT));
    }
    List<CommandStatistics> found = new ArrayList<>();
    for (CommandStatistics command : statistics.commands()) {
      if (command.calls() > 0 && isWanted(wanted, command.name())) {
        found.add(command);
      }
    }
    reply.map(found.size());
    for (CommandStatistics command : found) {
      reply.bulk(command.name());
      reply.map(2);
      field(reply, "calls", command.calls());
      reply.bulk("histogram_usec");
      reply.map(command.callsUpToMicros().size());
      command
          .callsUpToMicros()
          .forEach(
              (micros, calls) -> {
                reply.integer(micros);
                reply.integer(calls);
              });
    }
  }

  private static boolean isWanted(Set<String> wanted, String name) {
    String container = name.substring(0, (name + "|").indexOf('|'));
    return wanted.isEmpty() || wanted.contains(name) || wanted.contains(container);
  }
}
