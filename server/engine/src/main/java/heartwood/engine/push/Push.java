package heartwood.engine.push;

import heartwood.resp.ReplySink;

/** Something that a client gets without asking (RESP3 "Push"). Immutable. */
public interface Push {
  /** Writes it in the protocol of the sink. */
  void writeTo(ReplySink sink);

  /** How much memory it uses, roughly. */
  int bytes();
}
