package heartwood.lua.library;

/** Formats the name of a chunk that a script compiles, for use in error messages. */
final class ChunkNames {
  /** Lua's size limits for a chunk name: one for runtime errors and one for compile errors. */
  static final int RUNNING = 60;

  static final int COMPILING = 80;

  private ChunkNames() {}

  static String of(String name, int room) {
    if (name.startsWith("=")) {
      return name.substring(1, Math.min(name.length(), room));
    }
    if (name.startsWith("@")) {
      String file = name.substring(1);
      int most = room - 8;
      return file.length() > most ? "..." + file.substring(file.length() - most) : file;
    }
    int lineEnd = 0;
    while (lineEnd < name.length()
        && name.charAt(lineEnd) != '\n'
        && name.charAt(lineEnd) != '\r') {
      lineEnd++;
    }
    int shown = Math.min(lineEnd, room - 17);
    return "[string \"" + name.substring(0, shown) + (shown < name.length() ? "..." : "") + "\"]";
  }
}
