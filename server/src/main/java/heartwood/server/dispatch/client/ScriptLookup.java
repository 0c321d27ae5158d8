package heartwood.server.dispatch.client;

import heartwood.server.command.CommandSpec;
import heartwood.server.command.script.ScriptFlags;
import java.util.concurrent.CompletableFuture;

/**
 * A lookup of the flags of the script that a held command calls.
 *
 * @param subject the script's text or hash, or the function's name
 * @param flags completed on the client's event loop
 */
public record ScriptLookup(
    CommandSpec spec, byte[] subject, CompletableFuture<ScriptFlags> flags) {}
