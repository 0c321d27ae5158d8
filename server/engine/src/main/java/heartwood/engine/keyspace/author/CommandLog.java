package heartwood.engine.keyspace.author;

/** Builds the {@link CommandRecord} of one key, command by command. Confined to one revision. */
final class CommandLog {
  private final IntList commands = new IntList();
  private final IntList namedParts = new IntList();
  private final IntList addedParts = new IntList();
  private final IntList computedParts = new IntList();

  /** Whether a command may have written any part. */
  private boolean isOpaque;

  private boolean tellsParts = true;
  private boolean setsOthers = true;

  /** Whether a command's parts are known to be new to the revision. */
  boolean areNew(PartNames names) {
    boolean areNew = names.areKnown && !isOpaque;
    for (int i = 0; areNew && i < names.hashes.size(); i++) {
      areNew = !namedParts.contains(names.hashes.get(i));
    }
    return areNew;
  }

  void onCommand(int command) {
    if (commands.size() < CommandRecord.MAX_COMMANDS) {
      commands.add(command);
    }
  }

  /**
   * Takes a command that writes parts.
   *
   * @param isInScript whether it may depend on the replies of earlier commands
   * @param isRead whether one of those has read the key
   */
  void onParts(WriteMark mark, PartNames names, boolean isInScript, boolean isRead) {
    isOpaque |= !names.areKnown || namedParts.size() > PartNames.MAX_NAMES;
    setsOthers &= !isOpaque && !isRead;
    if (isOpaque) {
      tellsParts &= addedParts.size() == 0 && !mark.isIncrement();
      addedParts.clear();
      return;
    }
    for (int i = 0; i < names.hashes.size(); i++) {
      int part = names.hashes.get(i);
      boolean isNew = namedParts.add(part);
      if (mark.isIncrement() && (isNew || addedParts.contains(part))) {
        addedParts.add(part);
        if (isRead || (isInScript && !isNew)) {
          computedParts.add(part);
        }
      } else {
        tellsParts &= !mark.isIncrement() && !addedParts.contains(part);
        addedParts.remove(part);
        setsOthers &= mark.reach() == WriteMark.Reach.SETS_UNITS && (isNew || !isInScript);
      }
    }
  }

  boolean hasSeveralCommands() {
    return commands.size() > 1;
  }

  byte[] encode() {
    return CommandRecord.encode(commands, addedParts, computedParts, tellsParts, setsOthers);
  }
}
