"""The sections of the guides for Compose, and the Compose project in which cases follow them."""
from __future__ import annotations

import argparse
import os
import re
from pathlib import Path

from rig import ROOT, Rig, peer, require
from rig.compose import Project
from rig.image import isolated_image
from rig.manual import all_blocks

PAGE = "start/drop-in.md"
PAGES = PAGE, "start/three-nodes.md", "start/three-nodes-maintenance.md"
STEPS = {heading.lower().replace(" ", "-"): all_blocks(page, heading) for page in PAGES
         for heading in re.findall(r"(?m)^## (.+)", (ROOT / "docs" / page).read_text()) if all_blocks(page, heading)}
STEPS["the-way-back"] = STEPS.pop("the-way-back")  # After the three nodes have shrunk to one.
PASSWORDS = {"REDIS_PASSWORD": "the-redis-password", "APP_PASSWORD": "the-app-password"}


def isolated_project(rig: Rig, options: argparse.Namespace) -> Project | None:
    """Only the inner run of isolated_image gets a project. The option --keep may name its folder."""
    require("setpriv", "socat", "redis-server", peer("compose", "docker-compose"))
    if not (image := isolated_image(rig, options.packages)):
        return None
    os.environ.update(PASSWORDS)
    return Project(rig, image, Path(options.keep or rig.directory).resolve() / "shop")
