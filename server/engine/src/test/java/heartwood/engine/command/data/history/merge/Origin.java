package heartwood.engine.command.data.history.merge;

import heartwood.engine.keyspace.author.SenderText;
import heartwood.storage.Sender;
import org.jspecify.annotations.NullMarked;

/** The connections of the oracles. Two come from each address. */
@NullMarked
enum Origin {
  A1("10.0.0.1", 1),
  A2("10.0.0.1", 2),
  B1("10.0.0.2", 3),
  B2("10.0.0.2", 4),
  C1("2001:db8::1", 5);

  final String address;
  private final long number;

  Origin(String address, long number) {
    this.address = address;
    this.number = SenderText.parseConnection("3f09a61c2-" + number);
  }

  Sender sender() {
    return new Sender(number, address);
  }

  String addressOption() {
    return " ADDRESS " + address;
  }

  String connectionOption() {
    return " CONNECTION " + SenderText.connection(number);
  }
}
