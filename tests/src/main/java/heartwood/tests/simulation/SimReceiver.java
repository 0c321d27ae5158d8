package heartwood.tests.simulation;

import heartwood.server.dispatch.DispatchedClient;

/** A client that gets replies from the apply thread of a process. Confined to the simulation. */
abstract class SimReceiver extends DispatchedClient {
  /** Passes a reply from the apply thread to the client loop. */
  final void answer(byte[] reply) {
    loop()
        .execute(
            () -> {
              onAnswered(1, 0);
              write(reply, 0, reply.length);
              resume();
            });
  }
}
