package heartwood.engine.command.data.history;

import heartwood.engine.command.CommandSpec;
import heartwood.engine.command.CommandTable;
import heartwood.engine.history.writers.WriteLog;
import java.util.BitSet;
import java.util.regex.Pattern;

/** Tells the list of writers what the commands in the history are. Confined to one thread. */
final class WriterOperations implements WriteLog.Operations {
  private final CommandTable table;
  private final TableOperations operations;
  private final Names deleting = new Names("del|unlink|getdel|delex");
  private final Names removing = new Names(".*(del|unlink|expire|pop|rem|trim|getex|forget).*");
  private final Names incrementing = new Names("(incr|decr)(by)?|[hz]incrby|json.numincrby");

  /**
   * The commands whose names match a regular expression. It caches the result for each command id.
   */
  private final class Names {
    private final Pattern pattern;
    private final BitSet tested = new BitSet();
    private final BitSet matching = new BitSet();

    Names(String regex) {
      pattern = Pattern.compile(regex);
    }

    boolean includes(int operation) {
      if (!tested.get(operation)) {
        tested.set(operation);
        CommandSpec spec = table.byId(operation);
        matching.set(operation, spec != null && pattern.matcher(spec.name()).matches());
      }
      return matching.get(operation);
    }
  }

  WriterOperations(CommandTable table) {
    this.table = table;
    operations = new TableOperations(table);
  }

  @Override
  public boolean isHousekeeping(int operation) {
    return !operations.isCommand(operation);
  }

  @Override
  public boolean isRewind(int operation) {
    return operations.isRewind(operation);
  }

  @Override
  public boolean isSelectable(int operation) {
    CommandSpec spec = table.byId(operation);
    return spec != null && SelectorLists.isSelectable(spec);
  }

  @Override
  public boolean isOfWholeKeys(int operation) {
    return operations.isOfWholeKeys(operation);
  }

  @Override
  public boolean alwaysRemoves(int operation) {
    return deleting.includes(operation);
  }

  @Override
  public boolean mayRemove(int operation) {
    return removing.includes(operation);
  }

  @Override
  public boolean isIncrement(int operation) {
    return incrementing.includes(operation);
  }
}
