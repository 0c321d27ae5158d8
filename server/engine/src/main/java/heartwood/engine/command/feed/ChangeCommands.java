package heartwood.engine.command.feed;

import heartwood.engine.command.WriteKinds;
import heartwood.engine.history.diff.Change;
import heartwood.engine.keyspace.author.CommandRecord;
import heartwood.engine.keyspace.author.PartNames;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Says which command made a change, if a transaction or script ran several on one key. History has
 * only their names, and the parts that increments wrote. So this leaves out the commands that
 * cannot have made the change, and names all others. Immutable.
 *
 * @param names each command once, in the order of their first writes
 * @param last the command that wrote the key last
 * @param isDeleted whether that command has removed the key
 * @param record null if it is not at hand
 */
public record ChangeCommands(
    List<String> names, String last, boolean isDeleted, @Nullable CommandRecord record) {
  private static final Set<String> ONLY_ADD =
      setOf(
          "hset hmset hsetnx hsetex hincrby hincrbyfloat sadd zadd zincrby geoadd lpush lpushx"
              + " rpush rpushx linsert lset append setrange setbit bitfield pfadd incr incrby decr"
              + " decrby incrbyfloat json.arrappend json.arrinsert json.strappend json.toggle"
              + " json.numincrby json.nummultby json.numpowby xgroup|create xgroup|createconsumer");
  private static final Set<String> ONLY_REMOVE =
      setOf(
          "del unlink getdel delex delifeq hdel hgetdel srem spop zrem zpopmin zpopmax zmpop"
              + " bzpopmin bzpopmax bzmpop zremrangebylex zremrangebyrank zremrangebyscore lpop rpop"
              + " lmpop blpop brpop blmpop lrem ltrim xdel xdelex xtrim xack xackdel xgroup|destroy"
              + " xgroup|delconsumer json.del json.forget json.arrpop json.arrtrim");
  private static final Set<String> OF_GROUPS =
      setOf(
          "xreadgroup xack xnack xclaim xautoclaim xgroup|create xgroup|createconsumer"
              + " xgroup|delconsumer xgroup|destroy xgroup|setid");
  private static final Set<String> OF_ENTRIES = setOf("xadd xdel xdelex xtrim xsetid");

  /** They write a value, and may give it an expiry. */
  private static final Set<String> WITH_EXPIRY =
      setOf("set setex psetex msetex increx restore copy move rename renamenx rewind");

  private static Set<String> setOf(String names) {
    return Set.of(names.split(" "));
  }

  /** One name, or several with spaces between them. */
  public String of(Change change) {
    List<String> possible = narrow(names, name -> mayMake(name, change));
    if (change.kind().equals("expiry")) {
      possible = withoutOverruled(possible);
    } else if (record != null && record.tellsParts() && change.name() != null) {
      boolean isAdded = record.addedParts().contains(hashOf(change.kind(), change.name()));
      possible = narrow(possible, name -> WriteKinds.isIncrement(name) == isAdded);
    }
    return String.join(" ", possible);
  }

  private boolean mayMake(String name, Change change) {
    boolean isRemoved = change.after() == null;
    if (isDeleted && name.equals(last)) {
      return true;
    }
    return switch (change.kind()) {
      case "expiry" ->
          isRemoved
              ? !ONLY_ADD.contains(name) && !name.contains("expire")
              : WITH_EXPIRY.contains(name)
                  || (WriteKinds.isOfExpiry(name) && !name.equals("persist"));
      case "field-expiry" ->
          isRemoved
              ? !WriteKinds.isOfExpiry(name)
              : name.equals("hsetex")
                  || (WriteKinds.isOfFieldExpiry(name) && !name.equals("hpersist"));
      case "group", "consumer", "pending" -> !OF_ENTRIES.contains(name) && mayWrite(name, change);
      default -> !OF_GROUPS.contains(name) && mayWrite(name, change);
    };
  }

  private static boolean mayWrite(String name, Change change) {
    if (WriteKinds.isOfExpiry(name) || WriteKinds.isOfFieldExpiry(name)) {
      return false;
    } else if (change.after() == null) {
      return !ONLY_ADD.contains(name);
    }
    // Removing an element shifts the others, which a diff may show as changed.
    boolean mayBeShifted = change.before() != null && change.kind().equals("element");
    return mayBeShifted || !ONLY_REMOVE.contains(name);
  }

  /** An EXPIRE or PERSIST overrules the expiry that an earlier command has left. */
  private List<String> withoutOverruled(List<String> possible) {
    int first = possible.stream().map(WriteKinds::isOfExpiry).toList().indexOf(true);
    return narrow(possible, name -> possible.indexOf(name) >= first || name.equals(last));
  }

  private static int hashOf(String kind, byte[] name) {
    return kind.equals("path") ? PartNames.hashOfPathTo(name) : PartNames.hashOfField(name);
  }

  /** All of them, if none fits. */
  private static List<String> narrow(List<String> names, Predicate<String> fits) {
    List<String> fitting = names.stream().filter(fits).toList();
    return fitting.isEmpty() ? names : fitting;
  }
}
