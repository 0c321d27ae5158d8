package heartwood.tests.rig;

import static org.assertj.core.api.Assertions.assertThat;

import heartwood.resp.Reply;
import heartwood.tests.cluster.RawConnection;
import heartwood.tests.cluster.Replied;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/** One hash with very many fields. Immutable. */
public record HugeHash(String key, int fields) {
  private static final int FIELDS_A_COMMAND = 200;
  private static final int COMMANDS_AT_ONCE = 20;

  /** Sets all fields. */
  public void load(RawConnection connection) throws IOException {
    List<String[]> commands = new ArrayList<>();
    for (int first = 0; first < fields; first += FIELDS_A_COMMAND) {
      List<String> words = new ArrayList<>(List.of("HSET", key));
      for (int field = first; field < Math.min(fields, first + FIELDS_A_COMMAND); field++) {
        words.add(name(field));
        words.add(value(field));
      }
      commands.add(words.toArray(String[]::new));
      if (commands.size() == COMMANDS_AT_ONCE || first + FIELDS_A_COMMAND >= fields) {
        assertThat(Replied.pipelined(connection, commands))
            .allMatch(reply -> reply instanceof Reply.IntegerReply);
        commands.clear();
      }
    }
  }

  public static String name(int field) {
    return "field:" + field;
  }

  public static String value(int field) {
    return "value-of-field-" + field;
  }
}
