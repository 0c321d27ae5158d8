/**
 * Gives keys their old values back. It names no type. Confined to the thread of the keyspace.
 *
 * <p>A <i>restore</i> copies the values of a moment: see {@code RestoreJob} and {@code
 * ValueRestorer}. An <i>undo</i> takes back only the bad writes, those of an interval that a {@code
 * WriteSelector} takes. Its goal is the data that the good writes alone would have left. Where
 * history cannot prove that value, the undo changes nothing and reports a <i>conflict</i>.
 *
 * <h2>An example</h2>
 *
 * <pre>
 *   revision  writer  command                          plan   city   visits
 *   10        good    HSET u plan gold city Rome …     gold   Rome   7
 *   11        bad     HSET u plan none city none       none   none   7
 *   12        bad     HINCRBY u visits 50              none   none   57
 *   13        good    HSET u city Oslo                 none   Oslo   57
 *   14        good    HINCRBY u visits 1               none   Oslo   58
 *   15        REWIND u TO @10 UNTIL @14 CLIENT bad
 *             ONCONFLICT SUBTRACT                      gold   Oslo   8
 * </pre>
 *
 * <ol>
 *   <li>{@code UndoJob} has a {@code KeyUndo} for each key. Its {@code WholeTrace} reads the key's
 *       versions, newest first. Without a good write after the first bad one, the whole key would
 *       go back to revision 10.
 *   <li>Here there are two, so each field is judged alone. Such a part is a <i>unit</i>. {@code
 *       UnitTrace} finds the bad writes of each unit, and what followed them: its {@code WriteRun}.
 *   <li>{@code Verdict} decides. Only the bad client wrote {@code plan}, so it is restored. A good
 *       write replaced {@code city}, so it stays, as a conflict. The good write to {@code visits}
 *       only added, so {@code Increments} subtracts the 50.
 *   <li>{@code UnitMerge} builds the result in slices, and switches the key in one revision. {@code
 *       TreeMerge} does that for JSON, and {@code StringMerge} for strings.
 * </ol>
 *
 * <h2>Earlier undos</h2>
 *
 * Each undo leaves an {@code UndoRecord}, also if it changes nothing. {@code EarlierUndos} applies
 * these rules to a later one:
 *
 * <ul>
 *   <li>If the earlier undo took back the same writes or more, what it restored is right.
 *   <li>If it took back only some of them, its own write counts as a bad one. The unit then goes
 *       back further.
 *   <li>If it took back other writes, its write proves nothing about this undo. And a value that
 *       one of those writes left is never restored: that would bring their damage back. Nor does
 *       one of those writes settle a conflict, or prove that a counter exists.
 * </ul>
 *
 * The last rule matters where the earlier undo wrote nothing. Take a bad {@code DECRBY 5} and a bad
 * {@code INCRBY 5}. An undo of both leaves the counter alone. A later undo of only the second must
 * not subtract 5, so it reports a conflict.
 *
 * <p>These rules apply only to the part of a key's history that is still open. {@code OpenDamage}
 * finds where it starts, so an undo by author never reads the incidents that finished undos have
 * closed. Where an earlier undo still causes a conflict, {@code Obstacle} names it.
 *
 * <h2>Parts</h2>
 *
 * With {@code Parts}, every key is merged, and the other units stay. While a trace judges one
 * {@code Part}, only the commands and the earlier undos that concern this part count. So a sale
 * that adds to one field and sets another is an increment for the first. {@code SparseMerge} edits
 * a key in place if it knows the few members that may change, and {@code MemberEdits} does so for a
 * whole key.
 *
 * <h2>Queues</h2>
 *
 * A list is one unit, except with REQUEUE. Then {@code QueueTrace} finds its deletions, and {@code
 * QueueMerge} joins the old elements with the new ones.
 *
 * <h2>Expired values</h2>
 *
 * {@code OnExpired} says what becomes of a key whose old value has expired since. Such a key gets a
 * {@code Substitute}: its absence, or its old value with another expiry. {@code RenewalTrace} finds
 * out whether a key may be renewed, and {@code FieldRenewal} does so for a field in a merge.
 *
 * <h2>The rest</h2>
 *
 * {@code RecordedWrites} says whether a write replaced a value or built on it; {@code LegacyRules}
 * does so for old entries. {@code Doubts} and {@code MoveCheck} find what can be wrong in a key
 * although each unit is right. {@code ConflictPage}, {@code UndoSums} and {@code UndoneWrites}
 * report conflicts. {@code UndoRules} names what differs between cluster versions. All rules, for
 * users, are in {@code docs/reference/undo-rules.md}.
 */
@NullMarked
package heartwood.engine.history.rewind;

import org.jspecify.annotations.NullMarked;
