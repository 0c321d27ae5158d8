"""Two clusters under one name: more seeds of the model, and every combination of the tests with real nodes."""
from rig import Rig
from rig.surefire import junit


def rivals(rig: Rig) -> None:
    rig.option("--seeds", 5000, "of the model")
    options = rig.parse(runs_heartwood=False)
    junit(rig, "tests", "RivalsModelTest,RivalClustersTest", f"-Drivals.seeds={options.seeds}", "-Drivals.all=true")
