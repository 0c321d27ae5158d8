/**
 * Random commands, drawn from a seed, for the tests that compare Heartwood with a model or with a
 * real server. It knows no server. Begin with {@code CommandFamily}.
 */
@NullMarked
package heartwood.testsupport.commands;

import org.jspecify.annotations.NullMarked;
