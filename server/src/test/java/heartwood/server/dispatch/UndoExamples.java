package heartwood.server.dispatch;

import static heartwood.testsupport.Texts.joined;
import static org.assertj.core.api.Assertions.assertThat;

import heartwood.storage.Cursor;
import java.util.function.IntFunction;
import org.junit.jupiter.api.AfterEach;

/** Lets a test do damage, undo it and list its conflicts, in a few words. */
public abstract class UndoExamples {
  protected static final String BY = "CLIENT bad*";
  protected static final String BAD = "CLIENT SETNAME bad-1|";
  private static final byte JOBS = 0x45;

  protected final DispatchRig rig;

  /** The moments before and after the damage. */
  protected String to = "";

  protected String until = "";

  protected UndoExamples(DispatchRig rig) {
    this.rig = rig;
  }

  @AfterEach
  void noJobLeavesARow() {
    rig.tick(5);
    try (Cursor rows = rig.state.store().read().scan(new byte[] {JOBS}, new byte[] {JOBS + 1})) {
      assertThat(rows.next()).isFalse();
    }
  }

  protected void damage(String... connections) {
    to = "@" + rig.state.revision();
    for (String commands : connections) {
      call(commands);
    }
    until = "@" + rig.state.revision();
  }

  protected String rewind(String keys, String options) {
    return call("REWIND " + keys + " TO " + to + " UNTIL " + until + " " + options);
  }

  /** Returns each key with its result and its number of conflicts. */
  protected String undo(String keys) {
    return rewind(keys, BY).replaceAll("(\\S+ \\w+) \\d+ \\S+ (\\d+) \\d+ \\d", "$1 $2");
  }

  protected static String each(int count, String template) {
    return joined(count, "", i -> template.replace("#", "" + i));
  }

  protected String conflicts(String key, String options) {
    return call(String.join(" ", "TIMELINE CONFLICTS", key, to, until, options).strip());
  }

  protected void fill(int count, IntFunction<String> command) {
    ScriptedClient writer = rig.proxiedClient();
    for (int i = 0; i < count; i++) {
      writer.send(command.apply(i));
    }
    rig.settle();
  }

  /** Sends commands, separated by bars, on a new connection. Returns the last reply's words. */
  protected String call(String commands) {
    return plain(rig.proxiedClient().run(commands.split("\\|", -1)).lastHeard());
  }

  /** Leaves out the lengths and the marks of integers. A regex would be slow on long replies. */
  public static String plain(String reply) {
    char[] text = reply.replace("*-1", "nil").replace("$-1", "nil").toCharArray();
    char[] kept = new char[text.length];
    int count = 0;
    int at = 0;
    while (at < text.length) {
      char next = text[at++];
      if ((next == '*' || next == '$') && at < text.length && isDigit(text[at])) {
        while (at < text.length && isDigit(text[at])) {
          at++;
        }
        if (at < text.length && text[at] == ' ') {
          at++;
        }
      } else if (next != ':' || (at > 1 && isInWord(text[at - 2]))) {
        kept[count++] = next;
      }
    }
    return new String(kept, 0, count).strip();
  }

  private static boolean isDigit(char c) {
    return c >= '0' && c <= '9';
  }

  private static boolean isInWord(char c) {
    return isDigit(c) || c == '_' || (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z');
  }
}
