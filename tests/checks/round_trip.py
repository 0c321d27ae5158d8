"""Goes from the last release to this build and back under load, as docs/operate/upgrading.md says.

If this build has a higher cluster version, cluster-version-max keeps the way back open. Otherwise it needs no setting.
"""
from rig import Rig, run
from rig.builds import BUILD_HELP, LAST_RELEASE, launcher_of
from rig.rollout import SHORT_LIVED, TYPES, Data, Rollout
from rig.servers import Node, cluster_version_of, start_server
from rig.writer import Writer


def three_nodes(rig: Rig, release: list[str], hold: list[str], keys: int) -> None:
    rollout = Rollout(rig, release)
    data = Data(rollout.nodes[0], keys, list(TYPES))
    for node in rollout.nodes:
        rollout.start_load(node)
    for program in rollout.new, rollout.old:
        for node in rollout.nodes:
            rollout.loads[node].finish()
            rollout.replace(node, program, *hold * (program is rollout.new))
            rollout.start_load(node)
        for node in rollout.nodes:
            node.await_version()
        print("three nodes run", *(node.info("heartwood_version") for node in rollout.nodes))
    rollout.end_load()
    data.require_in(rollout.nodes)


def append_to_all_types(node: Node, number: int) -> None:
    with node.client() as client, client.pipeline() as transaction:
        transaction.rpush("numbers", number)
        for name, (make, change, _) in TYPES.items():
            for command in make, change:
                transaction.execute_command(*command.format(f"{name}:{number}", number).split())
        transaction.execute()


def digest_after_start(node: Node, program: list[str]) -> str:
    node.start(program=program)
    node.await_reply()
    return str(node.info("raft_state_digest"))


def drop_in(rig: Rig, release: list[str], hold: list[str]) -> None:
    """The node ends with a write in flight. Both builds then open its volume in turn, and must reach the same digest."""
    old, new = [*SHORT_LIVED, *release, "redis-server"], [*SHORT_LIVED, *rig.heartwood, "redis-server", *hold]
    node = Node(rig, "drop-in", "--appendonly", "yes")
    node.directory.mkdir(mode=0o700)
    node.start(program=old)
    node.await_reply()
    with Writer(rig, lambda number: append_to_all_types(node, number), 0.002) as writer:
        for end in "stop", "kill":
            for former, following in (old, new), (new, old):
                writer.await_writes(200)
                getattr(node.process, end)()
                with writer.paused:
                    expected = digest_after_start(node, former)
                    getattr(node.process, end)()
                    assert digest_after_start(node, following) == expected, "the digests differ"
                    numbers = [int(number) for number in node.call("LRANGE", "numbers", 0, -1)]
                    assert numbers == sorted(set(numbers)), "a write was repeated"
                    assert set(numbers) >= {write.number for write in writer.acknowledged}, "a write was lost"
                    print(f"after a {end}, the drop-in runs {node.info('heartwood_version')} with all {len(writer.acknowledged)} writes")


def backup(rig: Rig, release: list[str], hold: list[str]) -> None:
    """After the way back, the user still has this build's backups."""
    node, file = start_server(rig, "saved", *hold, program=[*SHORT_LIVED, *rig.heartwood, "server"]), rig.directory / "backup"
    for number in range(20):
        append_to_all_types(node, number)
    run(*rig.heartwood, "backup", "--to", file, "-p", node.port)
    run(*release, "restore", file, "--dir", rig.directory / "restored")
    restored = start_server(rig, "restored", program=[*SHORT_LIVED, *release, "server"])
    reads = [read.format(f"{name}:7", 7).split() for name, (_, _, read) in TYPES.items()]
    for command in ["DBSIZE"], ["HISTORY", "numbers"], *reads:
        assert restored.call(*command) == node.call(*command), f"{command} differs after the restore"
    print(f"{restored.info('heartwood_version')} has restored a backup of {node.info('heartwood_version')}")
    rig.kill_all()


def round_trip(rig: Rig) -> None:
    rig.option("--release", LAST_RELEASE, BUILD_HELP)
    rig.option("--keys", 2000, "of each type, on three nodes")
    options = rig.parse()
    release = launcher_of(options.release)
    version = cluster_version_of(rig, release)
    hold = ["--cluster-version-max", str(version)] * (version < cluster_version_of(rig, rig.heartwood))
    backup(rig, release, hold)
    drop_in(rig, release, hold)
    three_nodes(rig, release, hold, options.keys)
