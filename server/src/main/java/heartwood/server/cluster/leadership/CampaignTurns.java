package heartwood.server.cluster.leadership;

import java.util.concurrent.TimeUnit;
import java.util.function.IntConsumer;

/**
 * Lets nodes campaign in turn until one leads, because a node whose log is behind cannot win. Its
 * owner need not wait for an election timeout. Not part of the API. Confined to one thread.
 */
public final class CampaignTurns {
  /** The time for the first election. Each further one gets a quarter more. */
  private static final long FIRST_TURN_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

  private final IntConsumer campaign;
  private int turnCount;
  private long turnNanos = FIRST_TURN_NANOS;
  private long nextTurnNanos = System.nanoTime();

  /**
   * @param campaign starts the election of a turn. Turns count from 0
   */
  public CampaignTurns(IntConsumer campaign) {
    this.campaign = campaign;
  }

  /** Starts an election if the previous one has had its time. Call it while no candidate leads. */
  public void maybeCampaign() {
    if (System.nanoTime() - nextTurnNanos >= 0) {
      campaign.accept(turnCount++);
      nextTurnNanos = System.nanoTime() + turnNanos;
      turnNanos += turnNanos / 4;
    }
  }
}
