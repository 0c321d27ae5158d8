package heartwood.tests.simulation;

import heartwood.engine.command.Arguments;
import heartwood.tests.history.Operation;
import heartwood.tests.history.OperationKind;
import heartwood.tests.history.Outcome;
import heartwood.tests.history.QueueCall;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A command of a client, and the meaning of its reply for the history checker. Immutable.
 *
 * @param words the command as it is sent
 * @param kind what it does to its object; null if {@link ExpiryChecker} checks it instead
 * @param key the object: a key, or a field of a hash
 * @param value the value that it writes, which no other command writes; null if it writes none
 * @param form the form of the reply
 * @param queue the meaning of a command on queues; null for all others
 */
record KeyspaceRequest(
    List<String> words,
    @Nullable OperationKind kind,
    String key,
    @Nullable String value,
    Form form,
    @Nullable QueueCall queue) {
  /** The form of a reply. */
  enum Form {
    OK,
    INTEGER,
    BULK,
    HASH,
    /** OK if a SET NX has written its value, otherwise nothing. */
    OK_OR_NIL,
    /** The word QUEUED, from a command of a transaction. */
    QUEUED,
    /** The replies of a transaction that sets both keys of a pair. */
    PAIR_SET,
    /** The values of both keys of a pair. */
    PAIR,
    /** {@code [revision, milliseconds, reply]}. */
    WITH_REVISION,
    /** The queue and its elements, or nothing. */
    POPPED,
    /** An element, or nothing. */
    MOVED,
    /** Any number of elements. */
    ELEMENTS,
    /** All fields of a hash of {@link RewindRequests}, or none. */
    LARGE,
    /** REWIND has restored its one key. */
    RESTORED,
    /** A dry run of REWIND says whether its key has the value of the request. */
    COMPARED
  }

  /** Records an operation that has succeeded. */
  private interface Done {
    void add(OperationKind kind, String key, @Nullable String argument, @Nullable String result);
  }

  private static final String NIL = "$-1";

  private static final String CALL = "return redis.call(ARGV[1], KEYS[1], unpack(ARGV, 2))";

  /**
   * A script that increments a counter with GET and SET. It miscounts if another write runs in
   * between.
   */
  private static final String COUNT =
      "local next = (redis.call('GET', KEYS[1]) or 0) + 1 "
          + "redis.call('SET', KEYS[1], next) return next";

  /** A script that writes, and then returns an error of its client's choice. */
  static final String FORGE =
      "redis.call('SET', KEYS[1], ARGV[1]) return redis.error_reply(ARGV[2])";

  KeyspaceRequest(
      List<String> words,
      @Nullable OperationKind kind,
      String key,
      @Nullable String value,
      Form form) {
    this(words, kind, key, value, form, null);
  }

  /** A value that is never part of another, so that the pieces of a text can be told apart. */
  static String value(long id) {
    return "v" + id + ".";
  }

  static boolean isValue(String word) {
    return word.startsWith("v") && word.endsWith(".");
  }

  Arguments arguments() {
    return Arguments.of(words.toArray(new String[0]));
  }

  boolean isWrite() {
    return kind == null ? !words.get(0).endsWith("GET") : !kind.isRead();
  }

  /**
   * Wraps this request in a script with the same effect and reply. Returns the request unchanged
   * for reads of the past, blocking commands, and requests that {@link ExpiryChecker} checks.
   */
  KeyspaceRequest byScript() {
    if (kind == null
        || isScript()
        || words.get(0).equals("AT")
        || form == Form.POPPED
        || form == Form.MOVED) {
      return this;
    }
    List<String> script = new ArrayList<>();
    script.add(isWrite() ? "EVAL" : "EVAL_RO");
    script.add(kind == OperationKind.INCR ? COUNT : CALL);
    script.addAll(List.of("1", words.get(1), words.get(0)));
    script.addAll(words.subList(2, words.size()));
    return new KeyspaceRequest(script, kind, key, value, form, queue);
  }

  /** A write whose reply looks like an error of a node. Its value shows how often it has run. */
  static KeyspaceRequest forging(String value, String error) {
    List<String> words = List.of("EVAL", FORGE, "1", "forged", value, error);
    return new KeyspaceRequest(words, null, "forged", value, Form.OK);
  }

  boolean isForging() {
    return words.contains(FORGE);
  }

  boolean isScript() {
    return words.get(0).startsWith("EVAL");
  }

  /** Whether it is a REWIND. Its value is the old one, which another command has written. */
  boolean isRewind() {
    return words.get(0).equals("REWIND");
  }

  /** Whether it only prepares a transaction. */
  boolean isStep() {
    return form == Form.QUEUED || words.get(0).equals("MULTI");
  }

  /** Whether a reply that is no error says that the request has written its value. */
  boolean hasWritten(String reply) {
    return form != Form.OK_OR_NIL || !reply.equals(NIL);
  }

  /** The value in the reply to a GET; null if there was none. */
  static @Nullable String bulk(String reply) {
    return reply.equals(NIL) ? null : reply.substring(reply.indexOf(' ') + 1);
  }

  static String revision(String reply) {
    return reply.split(" ", -1)[1].substring(1);
  }

  /** Converts the reply to operations for the history checker. */
  List<Operation> operations(int client, String reply, long invokeNanos, long completeNanos) {
    List<Operation> told = new ArrayList<>();
    if (queue != null) {
      return QueueRequests.operations(queue, client, reply, invokeNanos, completeNanos);
    }
    if (kind == null) {
      return told;
    }
    Done done =
        (what, object, argument, result) ->
            told.add(
                new Operation(
                    client,
                    object,
                    what,
                    argument,
                    Outcome.OK,
                    result,
                    invokeNanos,
                    completeNanos));
    switch (form) {
      case POPPED, MOVED, ELEMENTS -> throw new IllegalStateException("only for queues");
      case QUEUED, PAIR_SET, PAIR -> throw new IllegalStateException("only for ExpiryChecker");
      case OK, RESTORED -> done.add(kind, key, value, null);
      case OK_OR_NIL -> {
        done.add(kind, key, value, null);
        told.set(0, told.get(0).ifAbsent(hasWritten(reply)));
      }
      case INTEGER -> done.add(kind, key, value, reply.substring(1));
      case BULK -> {
        String argument = kind == OperationKind.PAST ? words.get(1) : null;
        done.add(kind, key, argument, bulk(reply));
      }
      case WITH_REVISION -> {
        String[] lines = reply.split(" ", 4);
        String result = bulk(lines[3]);
        String revision = "@" + lines[1].substring(1);
        done.add(OperationKind.GET, key, null, result);
        done.add(OperationKind.PAST, key, revision, result);
      }
      case LARGE -> {
        String result = RewindRequests.valueOf(reply);
        done.add(kind, key, null, result);
      }
      case COMPARED -> {
        if (reply.contains("unchanged")) {
          done.add(kind, key, null, value);
        }
      }
      case HASH -> {
        List<String> lines = List.of(reply.split(" ", -1)); // *4 $2 f0 $5 value …
        for (String field : KeyspaceWorkload.FIELDS) {
          int at = lines.indexOf(field);
          String result = at < 0 ? null : lines.get(at + 2);
          done.add(OperationKind.GET, key + "." + field, null, result);
        }
      }
    }
    return told;
  }

  /** The operation of a write that was not acknowledged. */
  List<Operation> failed(int client, Outcome outcome, long invokeNanos, long completeNanos) {
    if (queue != null) {
      return queue.failed(client, outcome, invokeNanos, completeNanos);
    }
    return kind == null || kind.isRead()
        ? List.of()
        : List.of(
            new Operation(client, key, kind, value, outcome, null, invokeNanos, completeNanos));
  }

  @Override
  public String toString() {
    return String.join(" ", words);
  }
}
