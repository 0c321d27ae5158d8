package heartwood.tools.importing;

import heartwood.server.NodeControl;
import heartwood.server.ServerNode;
import heartwood.tools.client.RetryingClient;
import heartwood.tools.client.Words;
import heartwood.tools.console.Failure;
import heartwood.tools.console.Plural;
import heartwood.tools.console.Progress;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** An RDB file, an append-only file, or the files of a manifest. Confined to one thread. */
final class FileSource implements Source {
  private final Path path;
  private final @Nullable UnpackedFile unpacked;
  private final List<SourceFile> files;
  private final boolean loadsTruncated;
  private final Settings settings;

  /** Gets the progress in place of standard error. */
  @Nullable Consumer<String> log;

  /** The node, if it runs in this process and the import never resumes. */
  @Nullable ServerNode ownNode;

  /** Set by the check. */
  private boolean hasCommands;

  private boolean keepsEmptyRoot;

  /** The offset of the open MULTI during the check, or -1. */
  private long transactionOffset = -1;

  private long commandOffset;

  /**
   * @param loadsTruncated whether the last file may end inside a command or a transaction
   * @param destination names the spool
   */
  FileSource(Path path, boolean loadsTruncated, String destination, Settings settings)
      throws IOException {
    this.path = path;
    this.loadsTruncated = loadsTruncated;
    this.unpacked =
        UnpackedFile.isNeededFor(path)
            ? new UnpackedFile(path, new Spool(settings.spool(), "file-for-" + destination))
            : null;
    this.files =
        new ArrayList<>(unpacked == null ? SourceFile.allOf(path) : List.of(unpacked.file()));
    this.settings = settings;
  }

  @Override
  public String name() {
    return path.equals(UnpackedFile.STANDARD_INPUT)
        ? files.get(0).name()
        : path.toAbsolutePath().normalize().toString();
  }

  @Override
  public int shardCount() {
    return 1;
  }

  @Override
  public boolean isCheckedFirst() {
    return true;
  }

  @Override
  public void check(SourceCheck check) throws IOException {
    try (Progress progress = Progress.begin("checking", totalBytes(0)).loggedBy(log)) {
      for (int part = 0; part < files.size(); part++) {
        SourceFile file = files.get(part);
        boolean mayBeTruncated = loadsTruncated && part == files.size() - 1;
        commandOffset = file.readSnapshot(check, progress::add);
        file.readCommands(
            commandOffset,
            0,
            mayBeTruncated,
            (database, command, end) -> check(check, database, command, end),
            progress::add);
        if (mayBeTruncated) {
          files.set(part, withoutIncompleteEnd(file));
        } else if (transactionOffset >= 0) {
          throw Failure.failed(
              file.name()
                  + ": truncated: the input ends inside the transaction at offset "
                  + transactionOffset
                  + ". redis-check-aof --fix removes that transaction.");
        }
      }
    }
    keepsEmptyRoot = check.jsonRules().keepsEmptyRoot();
  }

  /** Known after the check. */
  boolean hasCommands() {
    return hasCommands;
  }

  /** To be called after the check of a file's commands. */
  private SourceFile withoutIncompleteEnd(SourceFile file) {
    long end = transactionOffset >= 0 ? transactionOffset : commandOffset;
    if (end < file.size()) {
      settings.report(
          "Warning: %s ends inside a command or a transaction. Its last %d bytes are left out.",
          file.name(), file.size() - end);
    }
    return new SourceFile(file.path(), file.name(), end);
  }

  private void check(SourceCheck check, int database, List<byte[]> command, long end) {
    String name = Words.name(command);
    if (name.equals("multi") || name.equals("exec")) {
      transactionOffset = name.equals("multi") ? commandOffset : -1;
    }
    commandOffset = end;
    if (!ReplicatedForms.isIgnored(name)) {
      hasCommands = true;
      check.command(database, command);
    }
  }

  @Override
  public void copy(BatchWriter writer, Unsupported unsupported) throws IOException {
    String origin = origin();
    if (writer.mark(0).equals(Mark.START)) {
      writer.setMark(0, Mark.startOf(origin, 0));
    } else if (!writer.mark(0).origin().equals(origin)) {
      throw Failure.failed(name() + " has changed since the import began. Use --restart.");
    }
    try (Progress progress =
        Progress.begin("importing", totalBytes(writer.mark(0).part())).loggedBy(log)) {
      for (int part = writer.mark(0).part(); part < files.size(); part++) {
        copy(files.get(part), writer, unsupported, progress);
        writer.setMark(0, Mark.startOf(origin, part + 1));
      }
      writer.flush();
    }
    if (hasCommands) {
      long keyCount = RemoteValues.keyCount(writer.cluster());
      settings.report("After these commands, Heartwood has %s.", Plural.of(keyCount, "key"));
      settings.report("The result of commands cannot be compared with a file.");
    } else if (settings.compares()) {
      compare(writer.cluster());
    }
  }

  private void copy(SourceFile file, BatchWriter writer, Unsupported unsupported, Progress progress)
      throws IOException {
    long offset = writer.mark(0).offset();
    List<String> done = new ArrayList<>();
    if (offset == 0) {
      RdbLoad load =
          new RdbLoad(writer, 0, unsupported, hasCommands ? 0 : System.currentTimeMillis());
      offset = file.readSnapshot(ownNode != null, load, progress::add);
      if (offset > 0) {
        done.add(load.summary());
      }
    } else {
      progress.add(offset);
    }
    CommandReplay replay = new CommandReplay(writer, 0, unsupported, keepsEmptyRoot);
    file.readCommands(offset, writer.mark(0).database(), false, replay, progress::add);
    writer.flush();
    if (done.isEmpty() || replay.commandCount() > 0) {
      done.add(RdbLoad.count(replay.commandCount(), "command", "commands"));
    }
    progress.close();
    // Redis begins with an empty base file. In a node's log, that would read like a loss.
    if (ownNode == null || !hasCommands || !done.equals(List.of("0 keys"))) {
      settings.report("Imported %s from %s.", String.join(" and ", done), file.name());
    }
  }

  private void compare(RetryingClient cluster) throws IOException {
    if (ownNode != null) {
      Comparison quick = new Comparison(cluster, settings);
      StringSum strings = quick.sumStrings();
      new NodeControl(ownNode).readKeys(strings::subtractAll);
      visitAll(quick);
      if (strings.isBalanced()) {
        quick.report();
        return;
      }
      settings.report("The digests of the strings differ. Comparing them one by one.");
    }
    Comparison comparison = new Comparison(cluster, settings);
    visitAll(comparison);
    comparison.report();
  }

  private void visitAll(Comparison comparison) throws IOException {
    try (Progress progress = Progress.begin("comparing", totalBytes(0)).loggedBy(log)) {
      for (SourceFile file : files) {
        file.readSnapshot(comparison, progress::add);
      }
      comparison.flush();
    }
  }

  private long totalBytes(int firstPart) {
    return files.stream().skip(firstPart).mapToLong(SourceFile::size).sum();
  }

  /** Changes if a file does. */
  private String origin() throws IOException {
    if (unpacked != null) {
      return unpacked.origin();
    }
    List<Long> facts = new ArrayList<>();
    for (SourceFile file : files) {
      facts.add(file.size());
      facts.add(Files.getLastModifiedTime(file.path()).toMillis());
    }
    return facts.toString();
  }

  @Override
  public void close() throws IOException {
    if (unpacked != null) {
      unpacked.close();
    }
  }
}
