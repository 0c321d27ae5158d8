/**
 * What messages and invalidations have in common: a client gets them without asking, and many
 * clients may get the same one. {@link heartwood.engine.push.Push} is what is sent, and {@link
 * heartwood.engine.push.Receiver} is where it goes.
 *
 * <p>This package knows no thread or socket. The connection supplies the receivers.
 */
@NullMarked
package heartwood.engine.push;

import org.jspecify.annotations.NullMarked;
