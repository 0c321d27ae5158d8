"""Data of 0.11.0 keeps its mode, its passwords and its users' rights through an upgrade and a restore. New data gets the new defaults."""
from pathlib import Path

from rig import Rig, run
from rig.builds import RELEASE_0_11, launcher_of
from rig.rollout import SHORT_LIVED
from rig.servers import Node, Server

APP = "user app on >pw ~* +@all -@dangerous\n"
ROTATED = "user rotated on >file ~* +@all\n"
GONE = "user gone on >pw ~* +@all\n"


def logs_in(node: Server, user: str, password: str) -> bool:
    return node.accepts("PING", username=user, password=password)


def reads_history(node: Server) -> bool:
    return node.accepts("HISTORY", "code", username="app", password="pw")


def restart(node: Node, program: list[str], *flags: object) -> None:
    node.process.stop()
    node.start(*flags, program=program)
    node.await_reply()


def start_alone(rig: Rig, name: str, program: list[str], file: Path) -> Node:
    node = Node(rig, name, "--aclfile", file)
    node.directory.mkdir(mode=0o700, exist_ok=True)
    node.start(program=program)
    node.await_reply()
    return node


def alone(rig: Rig, release: list[str], command: str, mode: str) -> None:
    new, file = [*SHORT_LIVED, *rig.heartwood, command], rig.directory / f"{command}.acl"
    backup = rig.directory / f"{command}.backup"
    file.write_text(APP + ROTATED + GONE)
    node = start_alone(rig, command, [*SHORT_LIVED, *release, command], file)
    node.call("SET", "code", "4711")
    node.call("ACL", "SETUSER", "rotated", "resetpass", ">command")
    node.call("ACL", "SETUSER", "made", "on", ">pw", "+ping")
    users = node.call("ACL", "LIST")
    assert node.info("redis_mode") == mode and reads_history(node)
    run(*release, "backup", "--to", backup, "-p", node.port)
    run(*rig.heartwood, "restore", backup, "--dir", rig.directory / f"{command}-restored")
    restored = start_alone(rig, f"{command}-restored", new, file)
    for each in node, node, restored:  # The second start has a record of the first.
        restart(each, new)
        each.await_version()
        assert each.call("ACL", "LIST") == users, "the users have changed"
        assert each.info("redis_mode") == mode and reads_history(each)
    print(f"ok: an upgrade and a restore keep the mode and the users of {command}")

    file.write_text(APP.replace("\n", " -keys\n") + ROTATED)
    restart(node, new)
    assert not logs_in(node, "gone", "pw") and logs_in(node, "made", "pw") and logs_in(node, "rotated", "command")
    assert reads_history(node)
    print(f"ok: the upgraded {command} applies an edit, and its users keep history")
    rig.kill_all()


def new_drop_in(rig: Rig) -> None:
    """A private node imports Redis' dump, and so founds the data."""
    new, file, backup = [*SHORT_LIVED, *rig.heartwood, "redis-server"], rig.directory / "redis.acl", rig.directory / "new.backup"
    file.write_text(APP)
    node = start_alone(rig, "redis", ["redis-server"], file)
    node.call("SET", "code", "4711")
    node.call("SAVE")
    restart(node, new)
    assert node.call("GETDEL", "code", username="app", password="pw") == b"4711" and not reads_history(node)
    run(*rig.heartwood, "backup", "--to", backup, "-p", node.port)
    run(*rig.heartwood, "restore", backup, "--dir", rig.directory / "new-restored")
    restored = start_alone(rig, "new-restored", new, file)
    restored.call("ACL", "LOAD")
    assert logs_in(restored, "app", "pw") and not reads_history(restored)
    print("ok: a user of Redis reads no history at a new drop-in, also after a restore and ACL LOAD")
    rig.kill_all()


def kept_defaults(rig: Rig) -> None:
    rig.parse()
    release = launcher_of(RELEASE_0_11)
    alone(rig, release, "server", "cluster")
    alone(rig, release, "redis-server", "standalone")
    new_drop_in(rig)
