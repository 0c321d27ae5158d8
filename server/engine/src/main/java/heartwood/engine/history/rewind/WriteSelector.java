package heartwood.engine.history.rewind;

import heartwood.engine.history.StateWriter;
import heartwood.engine.keyspace.author.Author;
import heartwood.engine.keyspace.name.GlobPattern;
import heartwood.storage.Sender;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Says which writes of an interval are bad, so that an undo takes them back. A write must match
 * each kind that is given, and any value of that kind. What history has not recorded matches
 * nothing. Immutable.
 *
 * <p>The lists are stored only if one of them has a value, big endian:
 *
 * <pre>
 *   count 4 │ (length 4 │ address …) … │ count 4 │ {@link ConnectionRange} … │ count 4 │ command 4 …
 * </pre>
 *
 * @param user the user who made the write; null: any
 * @param client a pattern for the writer's client name; null: any
 * @param addresses sorted and distinct, like the other lists; empty: any
 * @param connections they are {@linkplain ConnectionRange#disjoint disjoint}
 * @param commands the ids of commands
 * @param removal a write must have removed its key in this way or a stronger one; NONE: any write
 */
public record WriteSelector(
    @Nullable String user,
    @Nullable String client,
    List<String> addresses,
    List<ConnectionRange> connections,
    List<Integer> commands,
    Removal removal) {
  /** The most values of one kind. Each slice and each page of an undo stores them. */
  public static final int MAX_VALUES = 256;

  static final WriteSelector ALL =
      new WriteSelector(null, null, List.of(), List.of(), List.of(), Removal.NONE);

  /** What a revision did to one key. Each fact may cost a search, so it is read only if needed. */
  public interface Write {
    @Nullable Author author();

    Sender sender();

    /** The id of the revision's last command on the key, which HISTORY shows. */
    int command();

    /** The ids of all its commands on the key, as far as history knows them. */
    List<Integer> commands();

    Removal removal();

    boolean isRewind();
  }

  /** Whether it takes every write. */
  public boolean isAll() {
    return user == null && client == null && !hasLists() && removal == Removal.NONE;
  }

  /** Whether it selects by address, connection or command. Those need cluster version 11. */
  public boolean hasLists() {
    return valueCount() > 0;
  }

  int valueCount() {
    return addresses.size() + connections.size() + commands.size();
  }

  /** Whether a write is bad. This is the only place that decides it. */
  public boolean matches(Write write) {
    return (!hasSenders() || matchesSender(write.sender(), false)) && matchesRest(write);
  }

  /** Whether it matches the writes of a REWIND. */
  public boolean matchesRewindOf(@Nullable Author author) {
    return !hasLists()
        && removal == Removal.NONE
        && ((user == null && client == null) || matchesAuthor(author));
  }

  /** Whether a write might match if history had recorded its address and connection. */
  public boolean mayMatch(Write write) {
    return hasSenders() && matchesSender(write.sender(), true) && matchesRest(write);
  }

  private boolean hasSenders() {
    return !addresses.isEmpty() || !connections.isEmpty();
  }

  private boolean matchesSender(Sender sender, boolean ifUnknown) {
    String address = sender.address();
    return (addresses.isEmpty() || (address == null ? ifUnknown : has(addresses, address)))
        && (connections.isEmpty()
            || (sender.connection() == Sender.NO_CONNECTION
                ? ifUnknown
                : ConnectionRange.of(sender.connection()).isIn(connections)));
  }

  /**
   * Checks all but the address and the connection. A selector with a list or a removal never
   * matches a REWIND: an operator often works on the application's host, and must not take back an
   * earlier undo by accident.
   */
  private boolean matchesRest(Write write) {
    return ((user == null && client == null) || matchesAuthor(write.author()))
        && (removal == Removal.NONE || write.removal().isAtLeast(removal))
        && (commands.isEmpty()
            || takesCommand(write.command())
            || write.commands().stream().anyMatch(this::takesCommand))
        && !((hasLists() || removal != Removal.NONE) && write.isRewind());
  }

  private boolean matchesAuthor(@Nullable Author author) {
    return author != null
        && (user == null || user.equals(author.user()))
        && matchesClient(author.client());
  }

  private boolean matchesClient(@Nullable String name) {
    return client == null
        || (name != null
            && new GlobPattern(client.getBytes(StandardCharsets.UTF_8))
                .matches(name.getBytes(StandardCharsets.UTF_8)));
  }

  /** Whether a command is selected. Only this can differ between the keys of one revision. */
  public boolean takesCommand(int command) {
    return commands.isEmpty() || has(commands, command);
  }

  /** Whether this selector certainly matches every write that the other one matches. */
  boolean contains(WriteSelector other) {
    boolean hasClients =
        client == null
            || client.equals(other.client)
            // A star matches all that a wildcard of the other pattern can stand for.
            || (client.matches("[^?\\[\\\\]*")
                && other.client != null
                && !other.client.contains("[")
                && matchesClient(other.client));
    return (user == null || user.equals(other.user))
        && hasClients
        && contains(addresses, other.addresses)
        && other.removal.isAtLeast(removal)
        && (connections.isEmpty()
            || (!other.connections.isEmpty()
                && other.connections.stream().allMatch(each -> each.isIn(connections))))
        && contains(commands, other.commands);
  }

  private static <T extends Comparable<T>> boolean contains(List<T> values, Collection<T> others) {
    return values.isEmpty()
        || (!others.isEmpty() && others.stream().allMatch(each -> has(values, each)));
  }

  private static <T extends Comparable<T>> boolean has(List<T> values, T value) {
    return Collections.binarySearch(values, value) >= 0;
  }

  void encodeLists(StateWriter out) {
    out.count(addresses.size());
    addresses.forEach(each -> out.bytes(each.getBytes(StandardCharsets.UTF_8)));
    out.count(connections.size());
    connections.forEach(each -> each.encode(out));
    out.count(commands.size());
    commands.forEach(out::count);
  }

  static WriteSelector decode(
      @Nullable String user,
      @Nullable String client,
      boolean hasLists,
      Removal removal,
      ByteBuffer in) {
    return new WriteSelector(
        user,
        client,
        Stream.generate(() -> new String(StateWriter.bytesIn(in), StandardCharsets.UTF_8))
            .limit(hasLists ? in.getInt() : 0)
            .toList(),
        Stream.generate(() -> ConnectionRange.decode(in))
            .limit(hasLists ? in.getInt() : 0)
            .toList(),
        Stream.generate(in::getInt).limit(hasLists ? in.getInt() : 0).toList(),
        removal);
  }
}
