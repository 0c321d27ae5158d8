package heartwood.server.config;

import static heartwood.server.config.ValueType.choice;
import static heartwood.server.config.ValueType.digits;
import static heartwood.server.config.ValueType.httpUrl;
import static heartwood.server.config.ValueType.integer;
import static heartwood.server.config.ValueType.memory;
import static heartwood.server.config.ValueType.text;

/** The directives about the process: its supervisor, its log, traces and slow commands. */
public interface ProcessDirectives {
  DirectiveGroup PROCESS_GROUP = new DirectiveGroup();

  Directive<String> PIDFILE =
      PROCESS_GROUP
          .atStart("pidfile", text("PATH"), "")
          .help("File that holds the process id while heartwood server runs; empty: none.");
  Directive<String> SUPERVISED =
      PROCESS_GROUP
          .atStart("supervised", choice("no", "systemd", "auto", "upstart"), "no")
          .help(
              "Whether heartwood server notifies systemd when it is ready and when it stops; auto: if"
                  + " NOTIFY_SOCKET is set. upstart is ignored.");
  Directive<String> LOGFILE =
      PROCESS_GROUP.atStart("logfile", text("PATH"), "").help("Log file; empty: standard output.");
  Directive<Long> LOGFILE_MAX_BYTES =
      PROCESS_GROUP
          .atStart("logfile-max-bytes", memory(0, Long.MAX_VALUE), "0")
          .help("Size at which the node renames the logfile and begins a new one; 0: never.");
  Directive<Integer> LOGFILE_BACKUPS =
      PROCESS_GROUP
          .atStart("logfile-backups", integer(1, 100), "5")
          .help("Number of renamed log files that the node keeps.");
  Directive<String> LOG_FORMAT =
      PROCESS_GROUP
          .atStart("log-format", choice("text", "json", "legacy"), "text")
          .help("Format of the lines in the logfile or on standard output; legacy means text.");
  Directive<String> LOGLEVEL =
      PROCESS_GROUP
          .live("loglevel", choice("debug", "verbose", "notice", "warning"), "notice")
          .help("Lowest level of messages in the log.");
  Directive<String> TRACE_OTLP_ENDPOINT =
      PROCESS_GROUP
          .atStart("trace-otlp-endpoint", httpUrl(), "")
          .help(
              "URL to which heartwood server sends the spans of writes, by OTLP over HTTP; empty: no tracing.");
  Directive<Integer> TRACE_SAMPLE_ONE_IN =
      PROCESS_GROUP
          .live("trace-sample-one-in", integer(0, Integer.MAX_VALUE), "1000")
          .help("One in this many writes of the node's clients is traced; 0: none.");
  Directive<Integer> TRACE_SLOWER_THAN_MS =
      PROCESS_GROUP
          .live("trace-slower-than-ms", integer(-1, Integer.MAX_VALUE), "100")
          .help(
              "The leader also traces writes that take at least this many milliseconds; -1: none.");
  Directive<Integer> SLOWLOG_LOG_SLOWER_THAN =
      PROCESS_GROUP
          .live("slowlog-log-slower-than", integer(-1, Integer.MAX_VALUE), "10000")
          .help("SLOWLOG records commands that take at least this many microseconds; -1: none.");
  Directive<Integer> SLOWLOG_MAX_LEN =
      PROCESS_GROUP
          .live("slowlog-max-len", integer(0, 100_000), "128")
          .help("Maximum number of commands in SLOWLOG.");
  Directive<String> LATENCY_MONITOR_THRESHOLD =
      PROCESS_GROUP
          .live("latency-monitor-threshold", digits(), "0")
          .help("LATENCY records events that take at least this many milliseconds; 0: none.");
}
