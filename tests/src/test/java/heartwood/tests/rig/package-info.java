/**
 * What tests over running nodes share, and no test itself: clients and their records.
 *
 * <ul>
 *   <li>{@link heartwood.tests.rig.Ledger} writes while nodes fail, and says which values may be
 *       read afterwards.
 *   <li>{@link heartwood.tests.rig.PastLoad} writes a history; {@link
 *       heartwood.tests.rig.PastJudge} compares it with what nodes say about the past.
 *   <li>{@link heartwood.testsupport.NodeLogs} fails a test whose nodes log an error, and prints
 *       the nodes' logs after a failed test.
 * </ul>
 */
package heartwood.tests.rig;
