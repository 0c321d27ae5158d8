package heartwood.tools.history;

import static java.util.Objects.requireNonNull;

import heartwood.engine.history.summary.Listing;
import heartwood.rdb.KeyText;
import heartwood.resp.ByteText;
import heartwood.tools.client.MomentOption;
import heartwood.tools.client.RetryingClient;
import heartwood.tools.client.TargetOptions;
import heartwood.tools.client.ToolRights;
import heartwood.tools.console.ExitCode;
import heartwood.tools.console.Failure;
import heartwood.tools.console.Stdio;
import heartwood.tools.help.Page;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** {@code heartwood diff}: what has changed in an interval, with the undo of each row. */
@Command(
    name = "diff",
    description =
        "Shows what has changed, by key pattern and field, each row with its undo command.",
    customSynopsis = "heartwood diff --from MOMENT [--to MOMENT] [OPTIONS]",
    footer = {
      "The exit code is 4 if a key of --keys does not exist.",
      "A moment is a time ago (-5m), a revision (@48213), a timestamp (2026-11-21T03:15:55Z) or the name of a pin (#before-deploy).",
      "Without an address, it uses the local cluster if nothing listens on 6379."
    })
@Page(
    examples = {
      "heartwood diff --from -1h",
      "heartwood diff -p 6379 --from -1h --match 'product:*' --field price --list"
    },
    groups = {
      "The interval: --from --to",
      "Which keys (default: all): --match --db --all --exclude --keys --escaped",
      "Which parts: --field --path",
      "Which writes: --by --client --address --connection --command --deleted --only-rewound",
      "The output: --list --names --json"
    })
public final class DiffCommand implements Callable<Integer> {
  /** The undo of each row repeats these options. */
  private static final List<String> SELECTORS =
      List.of(
          "--keys",
          "--by",
          "--client",
          "--address",
          "--connection",
          "--command",
          "--deleted",
          "--only-rewound");

  @Spec private @Nullable CommandSpec spec;

  @Mixin private TargetOptions connect = new TargetOptions.WithDir();

  @Option(
      names = "--from",
      required = true,
      paramLabel = "MOMENT",
      description = "The start of the interval: a moment at which the data was right.")
  private String from = "";

  @Option(names = "--to", paramLabel = "MOMENT", description = "Its end. Default: now.")
  private String to = "now";

  @Mixin private Selection selection = new Selection();

  @Option(names = "--list", description = "Print each key with its old and new value instead.")
  private boolean isList;

  @Option(
      names = "--names",
      description =
          "Print only the names of the keys, as a file for --keys of rewind and copy. Needs --db.")
  private boolean isNames;

  @Option(names = "--json", description = "Print each row or change as a line of JSON.")
  private boolean isJson;

  @Override
  public Integer call() throws IOException {
    // Unlike a rewind, it needs no selection.
    if (selection.isSelective() || !selection.databases().equals(Selection.ALL_DATABASES)) {
      selection.requireValid();
    }
    if (isNames && (isList || isJson)) {
      throw Failure.usage("--names does not go with --list or --json");
    } else if (isNames && selection.databases().size() > 1) {
      throw Failure.usage("--names needs --db, because a list of names is for one database");
    }
    MomentOption.requirePlausible("--from", from);
    MomentOption.requirePlausible("--to", to);
    selection.readKeys();
    connect.fallBackToLocalCluster();
    ToolRights rights = ToolRights.DIFF.in(Collections.max(selection.databases()));
    (selection.hasAddresses() ? rights.and("CLIENT LIST") : rights).require(connect.all());
    PrintWriter out = Stdio.outWriter();
    List<String> notes;
    List<String> listWarnings;
    try (RetryingClient cluster = RetryingClient.connectToNode(connect.all())) {
      cluster.waitWhileAlive(RetryingClient.TIMEOUT);
      SummaryPages pages = new SummaryPages(cluster, from, to, selection, List.of());
      SummaryTable table =
          isNames ? printNames(pages, out) : isList ? printList(pages, out) : pages.table();
      notes = isNames || isList ? table.notes() : printRows(table, out);
      listWarnings = ListedKeys.warnings(cluster, selection, table.number("from"), "--from");
    }
    out.flush();
    notes.forEach(Stdio.err()::println);
    listWarnings.forEach(Stdio.err()::println);
    return listWarnings.isEmpty() ? ExitCode.OK : ExitCode.POSSIBLY_WRONG;
  }

  private SummaryTable printList(SummaryPages pages, PrintWriter out) {
    return pages.list(
        each -> out.println(isJson ? lineOf(each.json()) : each.line(each.number("db") != 0)));
  }

  /** The changes of a key follow each other. */
  private static SummaryTable printNames(SummaryPages pages, PrintWriter out) {
    byte[][] last = {null};
    return pages.list(
        each -> {
          byte[] key = requireNonNull(each.bytes("key"));
          if (key.length >= Listing.MAX_VALUE_BYTES && each.number("cut") != 0) {
            throw Failure.failed("the name " + KeyText.quote(key) + " is too long for a list");
          } else if (!Arrays.equals(key, last[0])) {
            out.println('"' + ByteText.QUOTED.of(key) + '"');
          }
          last[0] = key;
        });
  }

  private List<String> printRows(SummaryTable table, PrintWriter out) {
    Map<String, List<String>> selectors = selectors();
    List<SummaryRow> rows = table.rows();
    if (isJson) {
      List<String> program = new ArrayList<>(List.of("rewind"));
      program.addAll(connect.words());
      rows.forEach(row -> out.println(lineOf(row.json(program, selectors))));
    } else {
      out.print(table.withUndos("heartwood rewind " + connect.arguments(), selectors));
    }
    List<String> notes = new ArrayList<>(table.notes());
    if (rows.stream().anyMatch(SummaryRow::hasUndo)) {
      notes.add(
          "A row's command takes back every "
              + (selection.hasAuthor() ? "selected " : "")
              + "write of its field in the interval, good ones too. It shows a preview, and asks first.");
    }
    if (rows.stream().anyMatch(row -> !row.hasUndo())) {
      notes.add(
          "A row has no command if no undo can single it out. --names lists its keys, for rewind --keys.");
    }
    return notes;
  }

  private Map<String, List<String>> selectors() {
    Map<String, List<String>> selectors = new LinkedHashMap<>();
    for (String name : SELECTORS) {
      OptionSpec option = requireNonNull(spec).commandLine().getParseResult().matchedOption(name);
      if (option != null) {
        selectors.put(name, option.arity().max() == 0 ? List.of() : option.stringValues());
      }
    }
    return selectors;
  }

  private static String lineOf(Map<String, @Nullable Object> members) {
    try {
      return JsonLine.of(members);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
