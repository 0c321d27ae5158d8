"""The commit's hash gives the first seed. So each commit tries other seeds, and a second run of one commit repeats them."""
import argparse

from rig import ROOT, Rig, Skipped, run

HASH_DIGITS = 12  # So many that two commits hardly ever share a seed.


def parse_with_seed(rig: Rig, flag: str = "--seed", runs_heartwood: bool = False) -> argparse.Namespace:
    rig.option(flag, None, "the first seed; default: from the commit's hash", type=int, dest="seed")
    options = rig.parse(runs_heartwood=runs_heartwood)
    if options.seed is None:
        if not (ROOT / ".git").exists():
            raise Skipped(f"it needs a git clone, or {flag}")
        options.seed = int(run("git", "-C", ROOT, "rev-parse", "HEAD")[:HASH_DIGITS], 16)
        print("To run these seeds again: tests/check", rig.name, *rig.arguments, flag, options.seed)
    return options
