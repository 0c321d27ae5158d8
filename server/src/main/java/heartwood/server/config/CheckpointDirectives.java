package heartwood.server.config;

import static heartwood.server.config.Directive.Change.LIVE;
import static heartwood.server.config.Directive.Scope.NODE;

import java.util.List;

/** The directives that say when a node checkpoints, apart from the size of its overlay. */
public final class CheckpointDirectives {
  public static final Directive<Integer> REPLAY_MAX_SECONDS =
      new Directive<>(
          "replay-max-seconds",
          ValueType.integer(0, 86_400),
          "15",
          LIVE,
          NODE,
          "Seconds that the replay of the log should take at most after a crash. The node checkpoints, and slows writes down, to stay below this; 0: no limit.");
  public static final Directive<Integer> CHECKPOINT_IDLE_SECONDS =
      new Directive<>(
          "checkpoint-idle-seconds",
          ValueType.integer(0, 86_400),
          "30",
          LIVE,
          NODE,
          "Seconds without a write after which the node checkpoints; 0: never for that reason.");

  static final List<Directive<?>> ALL = List.of(REPLAY_MAX_SECONDS, CHECKPOINT_IDLE_SECONDS);

  private CheckpointDirectives() {}
}
