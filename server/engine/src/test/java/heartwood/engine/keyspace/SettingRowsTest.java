package heartwood.engine.keyspace;

import static org.assertj.core.api.Assertions.assertThat;

import heartwood.engine.command.Arguments;
import heartwood.engine.command.CommandSpec;
import heartwood.engine.command.CommandTable;
import heartwood.engine.command.DataServer;
import heartwood.engine.command.settings.SharedSetting;
import heartwood.engine.keyspace.settings.SettingRow;
import heartwood.engine.types.DataCommands;
import java.lang.reflect.Field;
import java.util.HexFormat;
import java.util.Objects;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** A new setting must not change what the entries of release 0.2.0 write, or who can apply them. */
class SettingRowsTest {
  private final CommandTable table = new CommandTable();
  private final DataServer server = new DataServer();

  SettingRowsTest() {
    DataCommands.register(table);
    table.connection("config|set", (args, connection, reply) -> reply.ok());
  }

  @Test
  void entriesOfClusterVersion3WriteTheReleasedBytes() {
    server.store.rules = 3;

    set("once-max-tokens", "255");
    set("stream-node-max-entries", "16");
    set("notify-keyspace-events", "KEA");
    set("history-exclude-pattern", "a*");

    assertThat(row("0119"))
        .isEqualTo("01 00000000000927c0 00000000000000ff 0000000000000000".replace(" ", ""));
    assertThat(row("0110")).isEqualTo("010000000000000010");
    assertThat(row("0109")).isEqualTo("414b45");
    assertThat(row("0107"))
        .isEqualTo(
            "01 0000000005265c00 0000000280000000 0000000000000000 0002612a".replace(" ", ""));
  }

  @Test
  void commandsOfClusterVersion3SetOnlyTheReleasedSettings() {
    assertThat(
            Stream.of(SharedSetting.values())
                .map(SharedSetting::setting)
                .filter(name -> commandFor(name).facts().clusterVersion() <= 3)
                .filter(name -> !isUnknownInVersion9(name))
                .map(name -> name + " " + commandFor(name).id()))
        .containsExactly(
            "history-retention 921",
            "history-max-bytes 921",
            "history-max-versions-per-key 921",
            "history-exclude-pattern 921",
            "stream-node-max-entries 1509",
            "once-retention 1681",
            "once-max-tokens 1681",
            "max-data-bytes 1681",
            "notify-keyspace-events 1340");
  }

  /** Whether its entry fails with the error that release 0.9.0 has for any unknown setting. */
  private boolean isUnknownInVersion9(String name) {
    server.store.rules = 9;
    String unknown = server.ask("TIMELINE SET other 1").toString();
    return commandFor(name).name().equals("timeline|set")
        && server
            .ask("TIMELINE SET " + name + " 1")
            .toString()
            .equals(unknown.replace("other", name));
  }

  @Test
  void noOtherRowHasTheKeyOfASetting() throws IllegalAccessException {
    for (Field field : KeyLayout.class.getDeclaredFields()) {
      if (field.getName().startsWith("META_")) {
        field.setAccessible(true);
        assertThat(SettingRow.values())
            .extracting(SettingRow::rawKey)
            .as(field.getName())
            .doesNotContain(new byte[] {KeyLayout.META, field.getByte(null)});
      }
    }
  }

  private CommandSpec commandFor(String name) {
    return Objects.requireNonNull(table.lookup(Arguments.of("CONFIG", "SET", name, "1")));
  }

  private void set(String name, String value) {
    server.write(commandFor(name).id(), Arguments.of("CONFIG", "SET", name, value));
  }

  private String row(String key) {
    HexFormat hex = HexFormat.of();
    return hex.formatHex(
        KeyLayout.bytes(
            Objects.requireNonNull(server.store.read().get(hex.parseHex(key))).value()));
  }
}
