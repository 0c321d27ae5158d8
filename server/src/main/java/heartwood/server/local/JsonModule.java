package heartwood.server.local;

import heartwood.resp.ReplySink;

/**
 * The JSON commands are built in, but clients look for the module that has them in Redis. Like
 * COMMAND, it describes this release, whatever the cluster version. Stateless.
 */
final class JsonModule {
  static final String NAME = "ReJSON";

  /** The group of its commands. */
  static final String GROUP = "json";

  /** RedisJSON 8.8.0, whose replies the commands have. */
  private static final int VERSION = 80800;

  private JsonModule() {}

  /** The list of modules, in MODULE LIST and HELLO. */
  static void list(ReplySink reply) {
    reply.array(1);
    reply.map(4);
    reply.bulk("name");
    reply.bulk(NAME);
    reply.bulk("ver");
    reply.integer(VERSION);
    reply.bulk("path");
    reply.bulk("");
    reply.bulk("args");
    reply.array(0);
  }

  static void info(InfoLines lines) {
    lines.put(
        "module",
        "name=" + NAME + ",ver=" + VERSION + ",api=1,filters=0,usedby=[],using=[],options=[]");
  }
}
