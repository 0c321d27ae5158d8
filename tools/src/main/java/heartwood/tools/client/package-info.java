/**
 * A small client for tools: one blocking socket and the codec of {@code resp-codec}.
 *
 * <p>{@link heartwood.tools.client.RespConnection} sends and reads; {@link
 * heartwood.tools.client.RedisClient} above it logs in, reconnects and follows {@code MOVED}.
 * {@link heartwood.tools.client.RetryingClient} repeats commands at the other members, which {@link
 * heartwood.tools.client.ClusterAddresses} knows. {@link heartwood.tools.client.VersionFloor}
 * refuses a cluster that is too old. A subcommand takes its user, password and TLS from the mixin
 * {@link heartwood.tools.client.TargetOptions}. The clients are confined to one thread.
 */
@NullMarked
package heartwood.tools.client;

import org.jspecify.annotations.NullMarked;
