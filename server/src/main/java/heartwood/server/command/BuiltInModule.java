package heartwood.server.command;

import static heartwood.engine.command.ReplyParts.field;

import heartwood.resp.ReplySink;
import java.util.List;

/**
 * JSON and search are built in, but clients look for the modules that have them in Redis. Like
 * COMMAND, this describes the release, whatever the cluster version. Immutable.
 *
 * @param group the group of its commands
 * @param version that of the module whose replies the commands have
 */
record BuiltInModule(String name, String group, int version) {
  private static final List<BuiltInModule> ALL =
      List.of(
          new BuiltInModule("ReJSON", "json", 80800), new BuiltInModule("search", "search", 21020));

  /** Whether the module with this name has a group of commands. */
  static boolean has(String name, String group) {
    return ALL.stream().anyMatch(each -> each.name.equals(name) && each.group.equals(group));
  }

  /** The list of modules, in MODULE LIST and HELLO. */
  static void list(ReplySink reply) {
    reply.array(ALL.size());
    for (BuiltInModule module : ALL) {
      reply.map(4);
      field(reply, "name", module.name);
      field(reply, "ver", module.version);
      field(reply, "path", "");
      reply.bulk("args");
      reply.array(0);
    }
  }

  static void info(InfoLines lines) {
    for (BuiltInModule module : ALL) {
      String identity = "name=" + module.name + ",ver=" + module.version;
      lines.put("module", identity + ",api=1,filters=0,usedby=[],using=[],options=[]");
    }
  }
}
