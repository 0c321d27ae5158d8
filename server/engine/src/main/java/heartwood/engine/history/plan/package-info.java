/**
 * Plans an undo: computes what a key would be without some of its writes. It only reads, so no log
 * entry depends on it, and its rules may change in any release. It knows the data types only
 * through {@code UnitType}, {@code TreeType} and {@code QueueType}. Confined to the thread of the
 * keyspace.
 *
 * <pre>
 *   revision  writer  command                       real          folded
 *   10        good    HSET u city Rome visits 7     Rome   7
 *   11        bad     HSET u city none              none   7      Rome   7     skipped
 *   12        bad     HINCRBY u visits 50           none  57      Rome   7     skipped
 *   13        good    HSET u city Oslo              Oslo  57      Oslo   7     sets a part
 *   14        good    HINCRBY u visits 1            Oslo  58      Oslo   8     adds its amount
 * </pre>
 *
 * <p>Begin with {@code Fold}, which has the rules. The other classes serve it:
 *
 * <pre>
 *   Planner ─► KeyFold ─► WriteReader    a key's writes, oldest first. Each Write has two Versions
 *                      ─► Fold           takes them into a FoldedValue, and ends as a Plan
 *                      ─► ListFold       follows a queue's elements, and improves that Plan
 * </pre>
 *
 * <p>A <i>part</i> is what the fold judges separately: a field, a member, a stream entry, a
 * string's value or an expiry. Each type supplies its parts as a subclass of {@code Version}. A
 * part or a key is <i>unproven</i> if history cannot prove its value. The plan then <i>names</i> it
 * to the user.
 */
@NullMarked
package heartwood.engine.history.plan;

import org.jspecify.annotations.NullMarked;
