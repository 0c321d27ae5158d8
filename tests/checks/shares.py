"""Deals the rotating forms of the system checks into shares. Each run of CI takes one."""
import itertools
import zlib
from collections.abc import Mapping
from pathlib import Path

from cases import SYSTEM_CHECKS, Form
from rig import checkout

MAX_SECONDS = 300

Share = dict[Form, int]  # With the estimated seconds of each form.


def all_shares() -> list[Share]:
    return deal({Form(name, options): seconds for group in SYSTEM_CHECKS.values() for name, case in group.items()
                 for options, seconds in case.rotating.items()})


def deal(seconds: Mapping[Form, int]) -> list[Share]:
    """Gives each form, the longest first, to the shortest share. Adds shares until none is too long."""
    assert max(seconds.values()) <= MAX_SECONDS, "a form is longer than a share"
    for count in itertools.count(1):
        shares: list[Share] = [{} for _ in range(count)]
        for form in sorted(seconds, key=lambda form: -seconds[form]):
            min(shares, key=lambda share: sum(share.values()))[form] = seconds[form]
        if all(sum(share.values()) <= MAX_SECONDS for share in shares):
            break
    return shares


def number_for(root: Path, share_count: int) -> int:
    """Consecutive commits get consecutive shares, from 1 on. Without history, the name of the sources draws one."""
    return (checkout.commit_count(root) or zlib.crc32(checkout.describe(root).encode())) % share_count + 1
