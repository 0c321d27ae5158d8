/**
 * The undo from before cluster version 13, which decides inside the state machine. It serves only
 * entries of version 12 or older, the jobs that those began, and a cluster that is held at 12. Old
 * logs must replay to the same state, so <b>do not change it</b>. {@code FrozenUndos} is its only
 * entrance. Confined to the thread of the keyspace.
 *
 * <p>Its goal is the data that the other writes alone would have left. Where history cannot prove
 * that value, it changes nothing and reports a <i>conflict</i>. Read {@code UndoScope} first, and
 * then follow this example.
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
 *   <li>Here there are two, so the key is <i>merged</i>: each field is judged alone. {@code
 *       UnitTrace} finds the bad writes of each field, and what followed them: its {@code
 *       WriteRun}.
 *   <li>{@code Verdict} decides. Only the bad client wrote {@code plan}, so it is restored. A good
 *       write replaced {@code city}, so it stays, as a conflict. The good write to {@code visits}
 *       only added, so {@code Increments} subtracts the 50.
 *   <li>A {@code Merge} builds the result, and the job's last revision gives it to the key. {@code
 *       UnitMerge} copies a collection, {@code SparseMerge} edits a few members in place, {@code
 *       TreeMerge} handles JSON, and {@code StringMerge} strings.
 * </ol>
 *
 * <h2>Terms</h2>
 *
 * <ul>
 *   <li>The <i>bad</i> writes are those that the undo selects, and their effect is the
 *       <i>damage</i>. All others are <i>good</i>. An undo is <i>selective</i> unless all writes of
 *       its interval are bad.
 *   <li>A <i>unit</i> is what a merge judges separately: a field, a member, a stream entry, a
 *       consumer group, a string's value or a key's expiry. The manual calls it a part.
 *   <li>A write <i>amends</i> a unit if it builds on its value, as HINCRBY does and HSET does not.
 *   <li>A <i>trace</i> reads the history of one key, usually from the revision {@code top} down to
 *       {@code floor}. The variable {@code past} is that history, an {@code UndoneKey}.
 *   <li>A <i>slice</i> is the limited work that a job does in one revision. Between slices the job
 *       is stored and clients write, so most classes can encode their state, and catch up.
 *   <li>A <i>page</i> is one call of a REWIND that walks the keys with a cursor. Each is one job.
 * </ul>
 *
 * <h2>Where to look</h2>
 *
 * <pre>
 *   which writes are bad               WriteSelector, Parts, ListedKeys
 *   what a write did to a key          RecordedWrites
 *   wrong although each unit is right  Doubts, MoveCheck
 *   REQUEUE of a deleted list          QueueTrace, QueueMerge, Companions
 *   ONEXPIRED                          OnExpired, RenewalTrace, FieldRenewal
 *   previews and reports               ConflictPage, KeyJudge, SelectedWrites, UndoneWrites
 *   older cluster versions             UndoRules, LegacyRules
 * </pre>
 *
 * <h2>Earlier undos</h2>
 *
 * Each undo leaves an {@code UndoRecord}, even if it changes nothing. {@code EarlierUndos} applies
 * these rules to a later one:
 *
 * <ul>
 *   <li>If the earlier undo took back the same writes or more, what it restored is right.
 *   <li>If it took back only some of them, its own write counts as a bad one. The unit then goes
 *       back further.
 *   <li>If it took back other writes, its write proves nothing about this undo. A value that one of
 *       those writes left is never restored, because that would bring their damage back. Nor does
 *       one of those writes resolve a conflict, or prove that a counter exists.
 * </ul>
 *
 * The last rule matters where the earlier undo wrote nothing. Take a bad {@code DECRBY 5} and a bad
 * {@code INCRBY 5}. An undo of both leaves the counter alone. A later undo of only the second must
 * not subtract 5, so it reports a conflict.
 *
 * <p>{@code OpenDamage} lets a selective undo skip the history that earlier undos have repaired.
 * Where an earlier undo still causes a conflict, {@code Obstacle} names it.
 */
@NullMarked
package heartwood.engine.history.frozen;

import org.jspecify.annotations.NullMarked;
