package heartwood.engine.command.script;

import static java.util.Objects.requireNonNull;

import heartwood.engine.command.Arguments;
import heartwood.engine.command.CommandException;
import heartwood.engine.command.CommandSpec;
import heartwood.engine.keyspace.Keyspace;
import heartwood.engine.keyspace.script.FunctionLibraries;
import heartwood.engine.keyspace.script.ScriptBodies;
import java.nio.ByteBuffer;

/**
 * The flags of a script or function that decide whether it is admitted. Immutable.
 *
 * @param isReadOnly whether it has {@code no-writes}
 * @param allowsOom whether it has {@code allow-oom}
 * @param isStored whether the cluster has its text already. Otherwise EVAL stores it
 */
public record ScriptFlags(boolean isReadOnly, boolean allowsOom, boolean isStored) {
  private static final ScriptFlags NONE = new ScriptFlags(false, false, false);

  /**
   * The flags of what EVAL, EVALSHA or FCALL would run; none if that is unknown or invalid.
   *
   * @param subject the command's first argument: a script, its SHA-1, or the name of a function
   */
  public static ScriptFlags find(CommandSpec command, byte[] subject, Keyspace keyspace) {
    return switch (command.name()) {
      case "eval" -> {
        byte[] sha1 = Sha1.of(subject, 0, subject.length);
        yield ofScript(subject, new ScriptBodies(keyspace).find(sha1) != null);
      }
      case "evalsha" -> {
        byte[] sha1 = Sha1.parse(subject, 0, subject.length);
        yield sha1 == null ? NONE : ofSha1(sha1, keyspace);
      }
      case "fcall" -> ofFunction(FunctionCommands.nameAt(Arguments.of(subject), 0), keyspace);
      default -> NONE;
    };
  }

  private static ScriptFlags ofSha1(byte[] sha1, Keyspace keyspace) {
    ByteBuffer stored = new ScriptBodies(keyspace).find(sha1);
    byte[] text =
        stored == null
            ? keyspace.participants().scripts().findUnstored(sha1)
            : CompiledScripts.copyOf(stored);
    return text == null ? NONE : ofScript(text, stored != null);
  }

  private static ScriptFlags ofScript(byte[] text, boolean isStored) {
    try {
      return Script.hasShebang(text) ? ofBits(Script.flagsOf(text), isStored) : NONE;
    } catch (CommandException invalid) {
      return NONE;
    }
  }

  private static ScriptFlags ofFunction(String name, Keyspace keyspace) {
    FunctionLibraries libraries = new FunctionLibraries(keyspace);
    String library = libraries.libraryOf(name);
    return library == null
        ? NONE
        : requireNonNull(libraries.find(library)).functions().stream()
            .filter(each -> each.name().equalsIgnoreCase(name))
            .map(each -> ofBits(each.flags(), true))
            .findAny()
            .orElse(NONE);
  }

  private static ScriptFlags ofBits(int bits, boolean isStored) {
    return new ScriptFlags(
        (bits & Script.NO_WRITES_BIT) != 0, (bits & Script.ALLOW_OOM_BIT) != 0, isStored);
  }
}
