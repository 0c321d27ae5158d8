package heartwood.engine.keyspace.author;

import heartwood.storage.Sender;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The numbers of connections, and the text of both parts of a {@link Sender}. Stateless.
 *
 * <p>A node draws a random <i>run</i> at each start. A connection's number is that run in the high
 * bits, plus its CLIENT ID, and is written as {@code 3f09a61c2-1742}. So it needs no agreement
 * between nodes, and nothing on disk that a restore could set back.
 *
 * <p>An address has one text, so equal addresses are equal strings. That of IPv6 follows RFC 5952.
 */
public final class SenderText {
  /** The address of all clients of a Unix socket. */
  public static final String UNIX_SOCKET = "unix";

  private static final int ID_BITS = 28;
  private static final long ID_MASK = (1L << ID_BITS) - 1;
  private static final int RUN_DIGITS = 9;

  /** Larger ids carry into the run, so the highest runs stay unused. */
  private static final long RUN_COUNT = (1L << (Long.SIZE - 1 - ID_BITS)) - (1 << 20);

  private static final int IPV6_GROUPS = 8;
  private static final String MAPPED_IPV4 = "::ffff:";
  private static final String OCTET = "(25[0-5]|2[0-4][0-9]|1[0-9][0-9]|[1-9]?[0-9])";
  private static final Pattern IPV4 = Pattern.compile(OCTET + "(\\." + OCTET + "){3}");
  private static final Pattern GROUP = Pattern.compile("[0-9a-f]{1,4}");
  private static final Pattern CONNECTION = Pattern.compile("([0-7][0-9a-fA-F]{8})-([0-9]{1,9})");

  private SenderText() {}

  /** The number to which a node adds the ids of its clients. */
  public static long firstConnection(long random) {
    return Math.floorMod(random, RUN_COUNT) << ID_BITS;
  }

  /** The run of a node that has opened a connection. */
  public static long runOf(long connection) {
    return connection >>> ID_BITS;
  }

  public static String connection(long connection) {
    String run = Long.toHexString(connection >>> ID_BITS);
    return "0".repeat(RUN_DIGITS - run.length()) + run + "-" + (connection & ID_MASK);
  }

  /** The text of a sender's connection; null if it is unknown. */
  public static @Nullable String connectionOf(Sender sender) {
    return sender.isKnown() ? connection(sender.connection()) : null;
  }

  /** The number of a connection; {@link Sender#NO_CONNECTION} if the text is invalid. */
  public static long parseConnection(String text) {
    Matcher parts = CONNECTION.matcher(text);
    if (!parts.matches() || Long.parseLong(parts.group(2)) > ID_MASK) {
      return Sender.NO_CONNECTION;
    }
    return Long.parseLong(parts.group(1), 16) << ID_BITS | Long.parseLong(parts.group(2));
  }

  /** The address of a client that CLIENT LIST shows as {@code host:port}; null if it is unknown. */
  public static @Nullable String addressOf(String hostAndPort) {
    String host = hostAndPort.substring(0, Math.max(0, hostAndPort.lastIndexOf(':')));
    if (host.isEmpty() || host.equals("?")) {
      return null;
    } else if (hostAndPort.endsWith(":0")) {
      return UNIX_SOCKET;
    } else if (host.indexOf(':') >= 0) {
      return parseAddress(host);
    }
    return host.length() <= Sender.MAX_ADDRESS_LENGTH ? host : null;
  }

  /** The address as history has it; null if the text is no address. It resolves no names. */
  public static @Nullable String parseAddress(String text) {
    String host = text.toLowerCase(Locale.ROOT);
    if (host.equals(UNIX_SOCKET) || IPV4.matcher(host).matches()) {
      return host;
    }
    if (host.startsWith("[") && host.endsWith("]")) {
      host = host.substring(1, host.length() - 1);
    }
    if (host.startsWith(MAPPED_IPV4)
        && IPV4.matcher(host.substring(MAPPED_IPV4.length())).matches()) {
      return host.substring(MAPPED_IPV4.length());
    }
    int zone = host.indexOf('%'); // It names an interface of one node.
    host = zone < 0 ? host : host.substring(0, zone);
    List<String> groups = host.length() > Sender.MAX_ADDRESS_LENGTH ? null : ipv6Groups(host);
    return groups == null ? null : ipv6Text(groups);
  }

  /** The eight groups without leading zeros; null if the text is invalid. */
  private static @Nullable List<String> ipv6Groups(String host) {
    String[] halves = host.split("::", -1);
    List<String> groups = new ArrayList<>();
    int gap = 0;
    for (String half : halves) {
      gap = groups.size();
      for (String group : half.isEmpty() ? new String[0] : half.split(":", -1)) {
        if (!GROUP.matcher(group).matches()) {
          return null;
        }
        groups.add(Integer.toHexString(Integer.parseInt(group, 16)));
      }
    }
    if (halves.length == 1) {
      return groups.size() == IPV6_GROUPS ? groups : null;
    } else if (halves.length > 2 || groups.size() >= IPV6_GROUPS) {
      return null;
    }
    while (groups.size() < IPV6_GROUPS) {
      groups.add(gap, "0");
    }
    return groups;
  }

  /** Replaces the first of the longest runs of two or more zero groups. */
  private static String ipv6Text(List<String> groups) {
    int end = 0;
    int longest = 1;
    int zeros = 0;
    for (int i = 0; i < IPV6_GROUPS; i++) {
      zeros = groups.get(i).equals("0") ? zeros + 1 : 0;
      if (zeros > longest) {
        longest = zeros;
        end = i + 1;
      }
    }
    return end == 0
        ? String.join(":", groups)
        : String.join(":", groups.subList(0, end - longest))
            + "::"
            + String.join(":", groups.subList(end, IPV6_GROUPS));
  }
}
