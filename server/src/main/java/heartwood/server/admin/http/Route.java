package heartwood.server.admin.http;

import java.util.stream.Stream;

/** All that the admin port serves, besides the files of {@link Page}. Immutable. */
enum Route {
  SIMULATOR("/sim"),
  LIVE("/livez"),
  READY("/readyz"),
  STATUS("/v1/status"),
  PAST("/v1/past"),
  DAYS("/v1/days"),
  EVENTS("/v1/events"),
  METRICS("/metrics"),
  COMMAND("/v1/command"),
  COMMANDS("/v1/commands"),
  EDIT("/v1/edit"),
  FAULT("/v1/fault"),
  /** Stands for any other path. */
  UNKNOWN("/unknown");

  final String path;

  Route(String path) {
    this.path = path;
  }

  static Route at(String path) {
    return Stream.of(values()).filter(route -> route.path.equals(path)).findAny().orElse(UNKNOWN);
  }
}
