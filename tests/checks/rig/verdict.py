"""Collects what the measurements of a case have shown, so that one miss does not hide the next."""
import os

MAX_TASKS_A_CORE = 2
PASSES = "passed", "reported"


class Verdict:
    def __init__(self) -> None:
        self.judges_targets = False
        self.judges_stalls = True  # A share of CI runs beside other work, so it only doubts.
        self.is_report = False  # Then its figures are its result.
        self.failures: list[str] = []
        self.unjudged: list[str] = []
        self.lacks: list[str] = []  # They make the case skipped.
        self.doubts: list[str] = []  # They make the case inconclusive.
        self.notes: list[str] = []

    def expect(self, holds: bool, otherwise: str) -> None:
        """For counts, bytes and CPU time."""
        if not holds:
            self.failures.append(otherwise)

    def expect_judged(self, has_samples: bool, otherwise: str) -> None:
        """For a comparison that could not fail, because it had too little to compare."""
        if not has_samples:
            self.unjudged.append(otherwise)

    def expect_in_time(self, holds: bool, otherwise: str) -> None:
        """For a stall of seconds, which uses no CPU time. An overloaded machine can cause one too."""
        load = os.getloadavg()[0]
        if not holds and not self.judges_targets and (not self.judges_stalls or load > MAX_TASKS_A_CORE * (os.cpu_count() or 1)):
            self.doubts.append(f"{otherwise}, at a load average of {load:.0f}")
        else:
            self.expect(holds, otherwise)

    def target(self, is_reached: bool, otherwise: str) -> None:
        """For a rate, a latency or a comparison with another product. These depend on the machine."""
        if self.judges_targets:
            self.expect(is_reached, otherwise)
        elif not is_reached:
            self.notes.append(f"missed target: {otherwise}")

    def findings(self) -> dict[str, list[str]]:
        """By the word that they give the verdict, the worst first."""
        return {"FAILED": self.failures, "unjudged": self.unjudged, "inconclusive": self.doubts, "skipped": self.lacks,
                "reported" if self.is_report else "passed": self.notes}

    def word(self) -> str:
        return next(word for word, found in self.findings().items() if found or word in PASSES)

    def reasons(self) -> list[str]:
        return [*self.failures, *(f"judged nothing: {each}" for each in self.unjudged),
                *(f"inconclusive: {each}" for each in self.doubts), *self.lacks, *self.notes]
