"""Collects what the measurements of a case have shown, so that one miss does not hide the next."""
import os

MAX_TASKS_A_CORE = 2


class Verdict:
    def __init__(self) -> None:
        self.judges_targets = False
        self.failures: list[str] = []
        self.doubts: list[str] = []  # They make the case inconclusive.
        self.notes: list[str] = []

    def expect(self, holds: bool, otherwise: str) -> None:
        """For counts, bytes and CPU time."""
        if not holds:
            self.failures.append(otherwise)

    def expect_in_time(self, holds: bool, otherwise: str) -> None:
        """For a stall of seconds, which uses no CPU time. An overloaded machine can cause one too."""
        load = os.getloadavg()[0]
        if not holds and not self.judges_targets and load > MAX_TASKS_A_CORE * (os.cpu_count() or 1):
            self.doubts.append(f"{otherwise}, at a load average of {load:.0f}")
        else:
            self.expect(holds, otherwise)

    def target(self, is_reached: bool, otherwise: str) -> None:
        """For a rate, a latency or a comparison with another product. These depend on the machine."""
        if self.judges_targets:
            self.expect(is_reached, otherwise)
        elif not is_reached:
            self.notes.append(f"missed target: {otherwise}")
