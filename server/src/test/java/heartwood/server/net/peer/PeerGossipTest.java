package heartwood.server.net.peer;

import static heartwood.engine.users.PasswordHash.hashed;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import heartwood.engine.users.PasswordChange;
import heartwood.engine.version.NodeLimits;
import heartwood.engine.version.NodeLimits.OldData;
import heartwood.raft.message.Frame;
import heartwood.raft.message.MalformedException;
import heartwood.raft.message.NodeId;
import heartwood.server.cluster.health.Problem;
import heartwood.server.cluster.health.Readiness;
import heartwood.server.cluster.health.Vitals;
import heartwood.server.report.BackupStatus;
import heartwood.server.report.FailedMembers;
import heartwood.server.report.NamedMaster;
import heartwood.server.report.ReplicationProgress;
import heartwood.server.report.ReplicationProgress.Position;
import heartwood.server.report.UserProgress;
import heartwood.server.space.Offer;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class PeerGossipTest {
  private static final Vitals VITALS =
      new Vitals(Problem.STATE, true, 1L << 37, 800, 150, Readiness.STOPPING);
  private static final NodeLimits LIMITS = new NodeLimits(12, 64 << 20, 1L << 33, OldData.RAISES);

  private static final PeerGossip NEWS =
      ofFollower(new PasswordChange(3, 1_600_000_000_000L, 2, hashed("secret")), LIMITS);

  private static PeerGossip ofFollower(@Nullable PasswordChange password, NodeLimits limits) {
    return new PeerGossip(
        1_700_000_000_000L,
        0,
        password,
        limits,
        null,
        26_379,
        null,
        null,
        0,
        new UserProgress(40, 38, Set.of(-7L, 1L << 40)),
        BackupStatus.NONE,
        null,
        VITALS,
        0,
        Set.of(),
        null,
        false,
        0);
  }

  @Test
  void vitalsOfTheLastReleaseHaveNoReadiness() {
    ByteBuffer bytes = ByteBuffer.allocate(Vitals.BYTES);
    VITALS.encode(bytes);

    assertThat(Vitals.decode(bytes.slice(0, 26)))
        .isEqualTo(new Vitals(Problem.STATE, true, 1L << 37, 800, 150, Readiness.READY));
  }

  @Test
  void gossipIsDecodedAsItWasEncoded() {
    PeerGossip withoutPassword = ofFollower(new PasswordChange(4, 5, 6, ""), LIMITS);
    PeerGossip waiting = ofFollower(null, new NodeLimits(11, 1 << 20, 1 << 21, OldData.WAITS));

    for (PeerGossip each : List.of(NEWS, withoutPassword, waiting)) {
      assertThat(PeerGossip.decode(each.encode(), Frame.PROTOCOL)).isEqualTo(each);
    }
  }

  @Test
  void aLeaderNamesTheFailedMembers() {
    for (Set<NodeId> failed :
        List.of(Set.<NodeId>of(), Set.of(new NodeId(2), new NodeId(70_000)))) {
      PeerGossip ofLeader =
          new PeerGossip(
              7,
              1L << 41,
              null,
              LIMITS,
              new FailedMembers(1L << 40, failed),
              65_535,
              new NamedMaster(1L << 40, new NodeId(70_000)),
              new NamedMaster(1L << 39, new NodeId(70_001)),
              65_534,
              UserProgress.NONE,
              new BackupStatus(1L << 41, 1L << 42, 1L << 35),
              new ReplicationProgress(
                  1L << 40,
                  1L << 41,
                  1L << 36,
                  Map.of(
                      new NodeId(1),
                      new Position(1L << 36, 0),
                      new NodeId(70_000),
                      new Position(0, 1L << 33))),
              VITALS,
              1000,
              Set.of(new NodeId(2), new NodeId(5)),
              new Offer(1L << 33, 1L << 40, 77, true),
              true,
              1L << 35);

      assertThat(PeerGossip.decode(ofLeader.encode(), Frame.PROTOCOL)).isEqualTo(ofLeader);
    }
  }

  @Test
  void previousReleaseServesOldDataAlthoughItWouldRaiseThemToItsOwnFloor() {
    assertThat(PeerGossip.decode(NEWS.encode(), Frame.PROTOCOL - 1).limits())
        .isEqualTo(new NodeLimits(12, 64 << 20, 1L << 33, OldData.SERVES));
  }

  @Test
  void fieldsOfALaterVersionAreSkipped() {
    ByteBuffer told = NEWS.encode();
    ByteBuffer more = ByteBuffer.allocate(told.remaining() + 7 + 4);
    more.putShort((short) 999).putShort((short) 3).put(new byte[] {1, 2, 3});
    more.put(told);
    more.putShort((short) -1).putShort((short) 0).flip();

    assertThat(PeerGossip.decode(more, Frame.PROTOCOL)).isEqualTo(NEWS);
  }

  @Test
  void truncatedGossipIsRefused() {
    ByteBuffer whole = NEWS.encode();
    List<Integer> starts = startsOfFacts(whole);
    List<Integer> complete = starts.subList(5, starts.size()); // The first five facts are required.
    for (int length = 0; length < whole.remaining(); length++) {
      if (!complete.contains(length)) {
        ByteBuffer part = whole.slice(0, length);

        assertThatThrownBy(() -> PeerGossip.decode(part, Frame.PROTOCOL))
            .isInstanceOf(MalformedException.class);
      }
    }
  }

  private static List<Integer> startsOfFacts(ByteBuffer body) {
    List<Integer> starts = new ArrayList<>();
    for (int at = 0; at < body.limit(); at += 4 + body.getShort(at + 2)) {
      starts.add(at);
    }
    return starts;
  }
}
