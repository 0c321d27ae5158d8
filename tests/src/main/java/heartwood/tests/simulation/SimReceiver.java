package heartwood.tests.simulation;

import heartwood.server.dispatch.client.DispatchedClient;
import heartwood.server.replication.NoResult;

/** A client that gets replies from the apply thread of a process. Confined to the simulation. */
abstract class SimReceiver extends DispatchedClient {
  /** Passes a reply from the apply thread to the client loop. */
  final void answer(byte[] reply) {
    answerBy(() -> write(reply, 0, reply.length));
  }

  final void answer(NoResult why) {
    answerBy(() -> write(why, 1));
  }

  private void answerBy(Runnable writing) {
    loop()
        .execute(
            () -> {
              onAnswered(1, 0);
              writing.run();
              resume();
            });
  }
}
