package heartwood.engine.command.data.history;

import heartwood.engine.command.CommandTable;
import heartwood.engine.command.RevisionCauses;
import heartwood.engine.command.SlicedRewind;
import heartwood.engine.command.WriteKinds;
import heartwood.engine.history.plan.Verb;
import heartwood.engine.keyspace.author.AmendingMark;
import heartwood.engine.keyspace.author.WriteMark;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/** Tells the planner what the commands in the history are. Thread-safe. */
final class TableVerbs implements Verb.Table {
  private final CommandTable table;

  /** A fold asks several times for each write. */
  private final Map<Integer, Verb> known = new ConcurrentHashMap<>();

  TableVerbs(CommandTable table) {
    this.table = table;
  }

  @Override
  public Verb verbOf(int command) {
    return known.computeIfAbsent(command, this::find);
  }

  private Verb find(int command) {
    String name = RevisionCauses.name(command, table);
    if (command == RevisionCauses.EXPIRED) {
      return Verb.SWEEP;
    } else if (SlicedRewind.isRewind(command)) {
      return Verb.REWIND;
    } else if (WriteKinds.isOfExpiry(name)) {
      return Verb.EXPIRE;
    } else if (WriteKinds.isOfFieldExpiry(name)) {
      return Verb.EXPIRE_FIELDS;
    }
    return switch (name) {
      case "set", "json.set", "json.mset" -> Verb.SET_VALUE;
      case "json.merge" -> Verb.MERGE;
      case "incr", "incrby", "decr", "decrby", "hincrby" -> Verb.ADD_INTEGER;
      case "zincrby", "json.numincrby" -> Verb.ADD_NUMBER;
      case "incrbyfloat", "hincrbyfloat" -> Verb.ADD_FLOAT;
      case "lpush" -> Verb.PUSH_LEFT;
      case "rpush" -> Verb.PUSH_RIGHT;
      case "lpushx" -> Verb.EXTEND_LEFT;
      case "rpushx" -> Verb.EXTEND_RIGHT;
      case "lpop", "blpop" -> Verb.POP_LEFT;
      case "rpop", "brpop", "rpoplpush", "brpoplpush" -> Verb.POP_RIGHT;
      case "lmpop", "blmpop", "lmove", "blmove" -> Verb.POP;
      case "ltrim", "xtrim", "zremrangebyrank", "zremrangebyscore", "zremrangebylex" -> Verb.TRIM;
      case "swapdb" -> Verb.SWAP;
      default -> Verb.OTHER;
    };
  }

  @Override
  public WriteMark markIn(int operation) {
    WriteMark recorded = WriteMark.in(operation);
    if (recorded != null) {
      return recorded;
    }
    boolean isMove =
        WriteKinds.isMove(RevisionCauses.name(AmendingMark.removeFrom(operation), table));
    return new WriteMark(WriteMark.Reach.READS_KEY, false, isMove, isMove);
  }

  @Override
  public boolean mayLeave(int command, WriteMark mark) {
    return WriteKinds.mayLeave(RevisionCauses.name(command, table), mark);
  }
}
