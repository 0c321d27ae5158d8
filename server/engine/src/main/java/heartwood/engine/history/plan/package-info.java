/**
 * Plans an undo: computes what a key would be without some of its writes. It only reads, and the
 * log gets only its result, which {@code history.patch} writes. So its rules may change in any
 * release. It knows the data types only through interfaces such as {@code UnitType}. Confined to
 * the thread of the keyspace.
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
 *   Planner ─► KeyFold ─► EarlierPatches what earlier undos have decided, and where to start
 *                      ─► WriteReader    a key's writes, oldest first. Each Write has two Versions
 *                      ─► Fold           takes them into a FoldedValue, and ends as a Plan
 *                      ─► ListFold       follows a queue's elements, and improves that Plan
 *   Plan    ─► PatchMaker                the KeyPatch for the log, with the Decisions as its record
 *           ─► Conflicts, NetTotals      what the replies say of it
 * </pre>
 *
 * <p>A <i>part</i> is what the fold judges separately: a field, a member, a stream entry, a
 * string's value or an expiry. Each type supplies its parts as a subclass of {@code Version}. A
 * part or a key is <i>unproven</i> if history cannot prove its value. The plan then <i>names</i> it
 * to the user.
 *
 * <p>A fold <i>obeys</i> the records of earlier undos: it leaves out or scales their writes again.
 * Such an earlier patch is <i>live</i>. A patch that an undo takes back is <i>withdrawn</i>, and
 * its writes stand again. An <i>ordinary</i> patch, such as a renewal, cannot be replayed, and
 * counts as a write. {@code docs/reference/undo-rules.md} has the rules as users see them.
 */
@NullMarked
package heartwood.engine.history.plan;

import org.jspecify.annotations.NullMarked;
