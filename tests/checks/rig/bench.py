"""The command line of heartwood bench, for the checks that publish its figures."""
from rig import Rig


def bench(rig: Rig, load: str, clients: str, *, keys: int, rounds: int, seconds: int, warm_up_seconds: int) -> list[object]:
    """Each Heartwood warms up before the first round of each number of clients."""
    return [*rig.heartwood, "bench", "--markdown", "--dir", rig.directory, "--loads", load, "--clients", clients, "--keys", keys,
            "--rounds", rounds, "--for", f"{seconds}s", "--jit-warm-up", f"{warm_up_seconds}s", "--warm-up", "300ms",
            "--settle", f"{seconds}s"]
