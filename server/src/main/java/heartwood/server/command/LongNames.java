package heartwood.server.command;

import heartwood.engine.command.ClientState;
import heartwood.engine.command.CommandException;

/**
 * Limits the memory of the texts from CLIENT SETNAME and SETINFO. Short ones are always accepted,
 * because {@code maxclients} bounds them. Long ones are rare, so they are summed when another
 * arrives. Stateless.
 */
final class LongNames {
  /** The limit for the long texts of all clients together. */
  static final long MAX_BYTES = Runtime.getRuntime().maxMemory() / 64;

  static final int SHORT_NAME_BYTES = 4096;
  private static final int SHORT_INFO_BYTES = 512;

  private LongNames() {}

  /** Throws unless a client may replace its name. */
  static void requireSpace(ClientRegistry clients, String former, String name) {
    if (!fits(clients, former, name, SHORT_NAME_BYTES)) {
      throw new CommandException(
          "OOM command not allowed when long client names would exceed 1/64 of this node's memory");
    }
  }

  /** A library's name and version are only shown, so they are truncated if they do not fit. */
  static String fitInfo(ClientRegistry clients, String former, String info) {
    return fits(clients, former, info, SHORT_INFO_BYTES)
        ? info
        : info.substring(0, SHORT_INFO_BYTES);
  }

  private static boolean fits(ClientRegistry clients, String former, String text, int shortBytes) {
    if (text.length() <= shortBytes) {
      return true;
    }
    long[] bytes = {text.length() - countedBytes(former, shortBytes)};
    clients.forEach(client -> bytes[0] += countedBytes(client.state()));
    return bytes[0] <= MAX_BYTES;
  }

  private static long countedBytes(ClientState client) {
    return countedBytes(client.name(), SHORT_NAME_BYTES)
        + countedBytes(client.libraryName(), SHORT_INFO_BYTES)
        + countedBytes(client.libraryVersion(), SHORT_INFO_BYTES);
  }

  private static long countedBytes(String text, int shortBytes) {
    return text.length() > shortBytes ? text.length() : 0;
  }
}
