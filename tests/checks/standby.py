"""Three voters, and a standby behind a slow link.

Compares the speed of writes with and without the delay. Then it kills the voters under load, promotes the standby,
and compares the loss with the standby's status.
"""
import statistics
import time

from rig import Rig, require, run
from rig.cluster import Cluster, three_members
from rig.servers import DelayProxy, Member

ROUND_TRIP_MILLIS = 160


def compare_speed(leader: Member, link: DelayProxy, rounds: int, requests: int) -> float:
    rates: dict[int, list[int]] = {0: [], ROUND_TRIP_MILLIS: []}
    for turn in range(rounds + 1):
        for delay in sorted(rates, reverse=turn % 2 == 1):
            link.set_round_trip(delay)
            rate = leader.benchmark(f"-t set -c 10 -r 10000 -n {requests}")["rps"]
            if turn > 0:  # The first turn warms up.
                rates[delay].append(round(rate))
    ratio = statistics.median(rates[ROUND_TRIP_MILLIS]) / statistics.median(rates[0])
    print(f"SETs a second, by round trip: {rates}; ratio of medians {ratio:.2f}")
    return ratio


def lose_region(rig: Rig, voters: Cluster[Member], learner: Member, link: DelayProxy) -> None:
    link.set_round_trip(ROUND_TRIP_MILLIS)
    writer = voters[0].client()
    acknowledged = []  # The time of each reply.
    end = time.time() + 3
    while time.time() < end:
        writer.incr("counter")
        acknowledged.append(time.time() * 1000)
    link.kill()  # The bytes in flight never arrive.
    for voter in voters:
        voter.process.kill()
    lag = learner.info("raft_replication_lag_ms")
    rig.until("the standby has no leader", lambda: not learner.info("raft_has_leader"))
    point = learner.info("raft_recovery_point_ms")
    print(learner.call("RAFT", "EXPLAIN").decode())

    learner.process.stop()
    config = rig.directory / "standby.conf"
    config.write_text(f'dir "{learner.directory}" ' + " ".join(map(str, learner.flags)).replace("--", "\n"))
    run(*rig.heartwood, "recover", config, "--new-cluster-id", "west", "--yes")
    learner.start("--cluster-id", "west")
    learner.await_reply()
    kept = learner.call("INCR", "counter") - 1
    lost, at_risk = acknowledged[kept:], [millis for millis in acknowledged if millis >= point]
    span = lost[-1] - lost[0] if lost else 0
    print(f"{len(lost)} of {len(acknowledged)} writes are lost, those of {span:.0f} ms."
          f" The status said: a lag of {lag} ms, and {len(at_risk)} writes after the recovery point")
    assert len(lost) <= len(at_risk) and span <= lag, "the loss is larger than the status said"


def standby(rig: Rig) -> None:
    rig.option("--rounds", 9, "with and without the delay", least=3)
    rig.option("--requests", 20_000, "in each round")
    options = rig.parse()
    require("redis-benchmark")
    voters, learner, hidden_port = three_members(rig), Member(rig, 4), next(rig.ports)
    learner.enrol([learner], "join", "--cluster-port", hidden_port)
    link = DelayProxy(rig, {learner.peer_port: hidden_port})
    for node in *voters, learner:
        node.start("--election-timeout-ms", 1500)
    voters.await_ready()
    voters[0].call("RAFT", "ADD", learner.address, "LEARNER")
    learner.await_reply()
    ratio = compare_speed(voters.leader(), link, options.rounds, options.requests)
    lose_region(rig, voters, learner, link)
    rig.verdict.expect_in_time(ratio > 0.5, "the writes wait for the learner")
    rig.verdict.target(ratio > 0.85, "the delay slows the writes down")
