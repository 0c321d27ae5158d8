package heartwood.rdb;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.util.ArrayList;
import java.util.List;

/**
 * The definition of a search index. Its strings have one char for each byte. Immutable.
 *
 * <p>Heartwood writes each into an auxiliary field, which other servers ignore. Module data would
 * stop a server that lacks the module. The field's value has RDB lengths and strings:
 *
 * <pre>
 *   database │ count │ arguments … │ count │ aliases …
 * </pre>
 *
 * @param arguments those of FT.CREATE, from the index's name on
 */
public record SavedIndex(int database, List<String> arguments, List<String> aliases) {
  static final String FIELD = "heartwood-index";

  public SavedIndex {
    arguments = List.copyOf(arguments);
    aliases = List.copyOf(aliases);
  }

  /** Names an index in a message. */
  public static String describe(String name) {
    return "the index " + KeyText.quote(name.getBytes(ISO_8859_1));
  }

  public String name() {
    return arguments.get(0);
  }

  /** FT.CREATE, and then a command for each alias. */
  public List<List<byte[]>> commands() {
    List<List<byte[]>> commands = new ArrayList<>();
    commands.add(command("FT.CREATE", arguments));
    aliases.forEach(alias -> commands.add(command("FT.ALIASUPDATE", List.of(alias, name()))));
    return commands;
  }

  private static List<byte[]> command(String name, List<String> arguments) {
    List<byte[]> words = new ArrayList<>(List.of(name.getBytes(ISO_8859_1)));
    arguments.forEach(each -> words.add(each.getBytes(ISO_8859_1)));
    return words;
  }

  byte[] encode() {
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    RdbOutput output = new RdbOutput(bytes);
    output.number(database);
    for (List<String> strings : List.of(arguments, aliases)) {
      output.number(strings.size());
      strings.forEach(each -> output.string(each.getBytes(ISO_8859_1)));
    }
    output.drain();
    return bytes.toByteArray();
  }

  static SavedIndex decode(byte[] value, MemoryLimit memory) throws RdbException {
    RdbInput input = new RdbInput(new ByteArrayInputStream(value), value.length, memory);
    SavedIndex index = new SavedIndex((int) input.number(), strings(input), strings(input));
    if (index.database < 0 || index.arguments.isEmpty() || !input.isAtEnd()) {
      throw input.damaged("a malformed field " + FIELD);
    }
    return index;
  }

  private static List<String> strings(RdbInput input) throws RdbException {
    List<String> strings = new ArrayList<>();
    for (long rest = input.count(); rest > 0; rest--) {
      strings.add(new String(input.string(), ISO_8859_1));
    }
    return strings;
  }
}
