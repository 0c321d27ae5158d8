package heartwood.tests.life;

import java.util.List;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * What can happen to a node. A step starts or stops the node only if it has to, so the next step
 * meets the files as this one has left them.
 */
enum Step {
  WRITE(Life::write, Where.ANYWHERE),
  FLUSH(Life::flush, Where.ANYWHERE),
  AGE(Life::age, Where.ANYWHERE),
  USERS(Life::changeUsers, Where.ANYWHERE),
  STOP(Life::stop, Where.ANYWHERE),
  KILL(Life::kill, Where.ANYWHERE),
  DAMAGE(Life::damage, Where.ANYWHERE),
  VERIFY(Life::verify, Where.ANYWHERE),
  MOVE(Life::move, Where.ANYWHERE),
  COPY(Life::copy, Where.ALONE),
  PUT_BACK(Life::putCopyBack, Where.ALONE),
  CHOWN(Life::chown, Where.ANYWHERE),
  LINK(Life::link, Where.ANYWHERE),
  MOUNT(Life::mount, Where.ANYWHERE),
  SAVE(Life::save, Where.ANYWHERE),
  LOAD(Life::load, Where.ALONE),
  BACKUP(Life::backUp, Where.ANYWHERE),
  RESTORE(Life::restore, Where.ALONE),
  REPLACE(Life::replace, Where.ALONE),
  RECOVER(Life::recover, Where.ALONE),
  SALVAGE(Life::salvage, Where.ALONE),
  KILL_TOOL(Life::killTool, Where.ALONE),
  ERASE(Life::erase, Where.ANYWHERE),
  DEFRAG(Life::defrag, Where.ANYWHERE),
  UNDO(Life::undo, Where.ANYWHERE),
  LAST_RELEASE(Life::runLastRelease, Where.ALONE),
  REDIS(Life::runRedis, Where.ALONE),
  GROW(Life::grow, Where.ALONE),
  SHRINK(Life::shrink, Where.CLUSTER);

  /** These need root or another program. */
  static final List<Step> DEMANDING = List.of(CHOWN, MOUNT, LAST_RELEASE, REDIS);

  private enum Where {
    ALONE,
    CLUSTER,
    ANYWHERE
  }

  @SuppressWarnings("ImmutableEnumChecker") // A method reference.
  final Consumer<Life> action;

  private final Where where;

  Step(Consumer<Life> action, Where where) {
    this.action = action;
    this.where = where;
  }

  boolean isPossibleAfter(List<Step> earlier) {
    boolean isCluster = earlier.lastIndexOf(GROW) > earlier.lastIndexOf(SHRINK);
    return where != (isCluster ? Where.ALONE : Where.CLUSTER)
        && switch (this) {
          case PUT_BACK -> earlier.contains(COPY);
          case LOAD -> earlier.contains(SAVE);
          case RESTORE -> earlier.contains(BACKUP);
          case REPLACE -> earlier.contains(BACKUP) || earlier.contains(SAVE);
          default -> true;
        };
  }

  List<Step> after(List<Step> earlier) {
    return Stream.concat(earlier.stream(), Stream.of(this)).toList();
  }

  /** Whether any life can have the other step right after this one. */
  boolean canPrecede(Step next) {
    return Stream.of(List.of(COPY, SAVE, BACKUP), List.of(COPY, SAVE, BACKUP, GROW))
        .anyMatch(earlier -> isPossibleAfter(earlier) && next.isPossibleAfter(after(earlier)));
  }

  /** How often it is drawn. Processes and clusters are costly. */
  int weight() {
    return switch (this) {
      case LAST_RELEASE, GROW, AGE, REDIS -> 1;
      case DAMAGE, KILL -> 8;
      case SHRINK -> 20;
      default -> 4;
    };
  }
}
