package heartwood.server.replication;

import heartwood.resp.ReplySink;
import heartwood.resp.RespVersion;

/** Turns one reply at a time into bytes. Confined to one thread. */
public interface ReplyCapture {
  /** Begins a reply, and drops one that was not ended. */
  ReplySink begin(RespVersion version, long maxBytes);

  /** The reply. If it was too large, this is an error which says that the command was executed. */
  byte[] end();
}
