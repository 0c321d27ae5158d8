package heartwood.tools.copy;

import heartwood.engine.command.acl.CopyKeys;
import heartwood.engine.keyspace.name.GlobPattern;
import heartwood.resp.Reply;
import heartwood.tools.cli.UnknownKeys;
import heartwood.tools.client.ServerError;
import heartwood.tools.client.Words;
import heartwood.tools.console.ExitCode;
import heartwood.tools.console.Failure;
import heartwood.tools.console.Plural;
import heartwood.tools.console.Progress;
import heartwood.tools.importing.KeySizes;
import heartwood.tools.importing.RemoteValues;
import heartwood.tools.importing.ValuePages;
import java.io.IOException;
import java.io.PrintWriter;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.stream.Stream;

/** Finds what a copy would do with each chosen key, and whether it may. Confined to one thread. */
final class Preview {
  private final Source source;
  private final Target target;
  private final Journal journal;
  private final boolean replaces;
  private final boolean mayWriteAllKeys;

  private final KeyCount created = new KeyCount();
  private final KeyCount replaced = new KeyCount();
  private final KeyCount kept = new KeyCount();
  private final KeyCount writtenEarlier = new KeyCount();
  private final KeyCount expired = new KeyCount();
  private final KeyCount absent = new KeyCount();
  private final KeyCount unreadable = new KeyCount();
  private final KeyCount forbidden = new KeyCount();
  private final List<byte[]> unknown = new ArrayList<>();
  private long bytes;

  Preview(Source source, Target target, Journal journal, boolean replaces) {
    this.source = source;
    this.target = target;
    this.journal = journal;
    this.replaces = replaces;
    mayWriteAllKeys = mayWrite(List.of(new byte[0])).get(0); // Only the pattern * matches it.
  }

  void run(KeyChoice choice, Plan plan) throws IOException {
    List<List<byte[]>> listed = choice.listed();
    try (Progress progress = Progress.beginKeys("comparing", Progress.UNKNOWN)) {
      if (listed == null) {
        for (int shard = 0; shard < source.shardCount(); shard++) {
          scan(shard, choice.pattern(), plan, progress);
        }
      } else {
        GlobPattern glob = new GlobPattern(choice.pattern());
        for (List<byte[]> page : listed) {
          lookUp(page, glob, plan);
          progress.add(page.size());
        }
      }
    }
    source.requireSameShards();
  }

  private void scan(int shard, byte[] pattern, Plan plan, Progress progress) throws IOException {
    long cursor = 0;
    do {
      List<byte[]> page = new ArrayList<>();
      cursor =
          RemoteValues.scan(
              source.server(shard), source.database(), cursor, Words.of("MATCH", pattern), page);
      page.removeIf(CopyKeys::has); // The source may itself have been the target of a copy.
      judge(shard, page, plan);
      progress.add(page.size());
    } while (cursor != 0);
  }

  /**
   * Each shard is asked for the keys that no earlier one has. That includes those outside the
   * pattern, because a misread line may not match it.
   */
  private void lookUp(List<byte[]> keys, GlobPattern glob, Plan plan) throws IOException {
    List<byte[]> left = keys;
    for (int shard = 0; shard < source.shardCount(); shard++) {
      List<Reply> replies = askSource(shard, "EXISTS", left);
      List<byte[]> found = new ArrayList<>();
      List<byte[]> elsewhere = new ArrayList<>();
      for (int i = 0; i < left.size(); i++) {
        ServerError error = ServerError.of(replies.get(i));
        if (error.is("MOVED") || replies.get(i).equals(new Reply.IntegerReply(0))) {
          elsewhere.add(left.get(i));
        } else if (error.message().isEmpty()) {
          found.add(left.get(i));
        } else if (glob.matches(left.get(i))) {
          unreadable.add(left.get(i), error.message());
        } else {
          elsewhere.add(left.get(i));
        }
      }
      judge(shard, found.stream().filter(glob::matches).toList(), plan);
      left = elsewhere;
    }
    List<Reply> counts = target.callAll(left.stream().map(key -> Words.of("EXISTS", key)).toList());
    for (int i = 0; i < left.size(); i++) {
      if (!counts.get(i).equals(new Reply.IntegerReply(1))) {
        unknown.add(left.get(i));
      } else if (glob.matches(left.get(i))) {
        absent.add(left.get(i));
      }
    }
  }

  private void judge(int shard, List<byte[]> page, Plan plan) throws IOException {
    List<byte[]> keys = new ArrayList<>();
    for (byte[] key : page) {
      if (journal.has(key)) {
        writtenEarlier.add(key);
      } else {
        keys.add(key);
      }
    }
    keys = withoutUnsupported(shard, withoutExpired(shard, keys));
    if (!mayWriteAllKeys) {
      keys = withoutForbidden(keys);
    }
    addToPlan(shard, keys, plan);
  }

  private void addToPlan(int shard, List<byte[]> keys, Plan plan) throws IOException {
    Background<List<Boolean>> asking = Background.start(() -> isMissing(keys));
    long[] sizes = KeySizes.of(source.server(shard), source.database(), keys);
    List<Boolean> isMissing = asking.await();
    for (int i = 0; i < keys.size(); i++) {
      if (!isMissing.get(i) && !replaces) {
        kept.add(keys.get(i));
      } else if (plan.tryAdd(new Plan.Key(shard, keys.get(i), sizes[i]))) {
        (isMissing.get(i) ? created : replaced).add(keys.get(i));
        bytes += sizes[i] == Long.MAX_VALUE ? 0 : sizes[i];
      }
    }
  }

  /** Only the past has keys whose time is over, or that cannot be read. */
  private List<byte[]> withoutExpired(int shard, List<byte[]> keys) {
    if (!source.isFrozen()) {
      return keys;
    }
    List<Reply> expiries = askSource(shard, "PEXPIRETIME", keys);
    List<byte[]> live = new ArrayList<>();
    for (int i = 0; i < keys.size(); i++) {
      if (!(expiries.get(i) instanceof Reply.IntegerReply expiry)) {
        unreadable.add(keys.get(i), ServerError.of(expiries.get(i)).message());
      } else if (expiry.value() > 0 && !target.isLiveUntil(expiry.value())) {
        expired.add(keys.get(i));
      } else {
        live.add(keys.get(i));
      }
    }
    return live;
  }

  private List<byte[]> withoutUnsupported(int shard, List<byte[]> keys) {
    if (source.isHeartwood()) {
      return keys;
    }
    List<Reply> types = askSource(shard, "TYPE", keys);
    List<byte[]> supported = new ArrayList<>();
    for (int i = 0; i < keys.size(); i++) {
      String type = Words.text(types.get(i));
      if (ValuePages.typeNamed(type) != null) {
        supported.add(keys.get(i));
      } else if (!type.equals("none")) {
        unreadable.add(keys.get(i), ValuePages.describeType(type));
      }
    }
    return supported;
  }

  private List<Reply> askSource(int shard, String command, List<byte[]> keys) {
    return source
        .server(shard)
        .callAll(source.database(), keys.stream().map(key -> Words.of(command, key)).toList());
  }

  /** WATCH reads a key, so this asks about a command that both reads and writes. */
  private List<Boolean> mayWrite(List<byte[]> keys) {
    return target
        .callAll(keys.stream().map(key -> Words.of("ACL", "CHECK", "RENAME", key, key)).toList())
        .stream()
        .map(reply -> !(reply instanceof Reply.Array))
        .toList();
  }

  /** Most pages have only missing keys or only present ones, which one command shows. */
  private List<Boolean> isMissing(List<byte[]> keys) {
    List<byte[]> ofAll = Words.of("EXISTS");
    ofAll.addAll(keys);
    if (!keys.isEmpty()
        && target.call(ofAll.toArray()) instanceof Reply.IntegerReply count
        && count.value() % keys.size() == 0) {
      return Collections.nCopies(keys.size(), count.value() == 0);
    }
    return target.callAll(keys.stream().map(key -> Words.of("EXISTS", key)).toList()).stream()
        .map(reply -> Words.number(reply) == 0)
        .toList();
  }

  private List<byte[]> withoutForbidden(List<byte[]> keys) {
    List<Boolean> isAllowed = mayWrite(keys);
    List<byte[]> allowed = new ArrayList<>();
    for (int i = 0; i < keys.size(); i++) {
      if (isAllowed.get(i)) {
        allowed.add(keys.get(i));
      } else {
        forbidden.add(keys.get(i));
      }
    }
    return allowed;
  }

  private long foundCount() {
    return Stream.of(created, replaced, kept, writtenEarlier, expired, unreadable, forbidden)
        .mapToLong(KeyCount::count)
        .sum();
  }

  void print(PrintWriter out) {
    if (journal.isResumed()) {
      out.println("This continues an interrupted copy. " + journal.adviceToBeginAgain());
    }
    out.printf(
        "%s has %s of your choice in database %d.%n",
        source.name(), Plural.of(foundCount(), "key"), source.database());
    created.print("to create", out);
    replaced.print("to overwrite", out);
    kept.print("left as they are in the cluster (see --replace)", out);
    writtenEarlier.print("written by the interrupted run", out);
    expired.print("left out, because their TTL has passed", out);
    absent.print("listed, but not in the source", out);
    unreadable.print("cannot be copied", out);
    forbidden.print("forbidden to this user", out);
    if (created.count() + replaced.count() > 0) {
      out.println("The copy writes about " + Progress.bytesText(bytes) + ".");
    }
    out.flush();
    UnknownKeys.report(unknown, "neither in the source nor in the cluster").forEach(out::println);
    out.flush();
  }

  /** Fails if the copy would stop halfway, or if the choice is probably mistyped. */
  void requirePossible() {
    if (foundCount() == 0 && !journal.isResumed()) {
      List<Integer> others = source.otherDatabases();
      throw Failure.failed(
          "the source has no such key, so nothing was written."
              + (others.isEmpty() ? "" : " For its other databases " + others + ", give --db."));
    } else if (forbidden.count() > 0) {
      throw Failure.failed(
          "the user may not write "
              + Plural.of(forbidden.count(), "key")
              + ", so nothing was written. Choose fewer keys, or add a pattern for them with ACL SETUSER.");
    }

    if (bytes > 0) {
      TargetSpace.require(target, bytes);
    }
  }

  int exitCode() {
    if (unreadable.count() > 0) {
      return ExitCode.FAILED;
    }
    return unknown.isEmpty() ? ExitCode.OK : ExitCode.POSSIBLY_WRONG;
  }
}
