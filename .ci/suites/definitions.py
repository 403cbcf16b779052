"""Reads suites.txt, whose first lines describe its format."""

from dataclasses import dataclass, field
from pathlib import Path

TIERS = {"suite": "all", "release-suite": "release"}
STEPS = ("slow", "release", "large", "every", "quick", "run")
SETTINGS = ("debian", "conda", "npm", "maven", "earlier", "may-skip", "uses")


class Failure(Exception):
    """A reason why a suite cannot run, as one message for the user."""


@dataclass
class Suite:
    name: str
    tier: str
    description: str
    alone: bool = False
    steps: list[str] = field(default_factory=list)
    settings: dict[str, list[str]] = field(default_factory=lambda: {key: [] for key in SETTINGS})


@dataclass
class Step:
    suite: Suite
    name: str
    line: str

    @property
    def kind(self) -> str:
        return self.line.split()[0]

    @property
    def module(self) -> str | None:
        return None if self.kind == "run" else self.line.split()[1]

    @property
    def options(self) -> list[str]:
        return [word for word in self.line.split()[2:] if word.startswith("-")]

    def tests(self) -> list[str]:
        """The full names of its classes, each with #METHOD if the step names one."""
        if not self.module:
            return []
        sources = Path(self.module, "src/test/java")
        tests: set[str] = set()
        for word in self.line.split()[2:]:
            if not word.startswith("-"):
                pattern, mark, method = word.partition("#")
                found = [file for file in sources.rglob(f"{pattern}.java") if file.stem.endswith("Test")]
                if not found:
                    raise Failure(f"{self.module} has no test {word}")
                tests |= {".".join(file.relative_to(sources).with_suffix("").parts) + mark + method for file in found}
        if not tests:
            raise Failure(f"a step names no test of {self.module}")
        return sorted(tests)


def read(file: Path) -> list[Suite]:
    suites: list[Suite] = []
    for number, line in enumerate(file.read_text("utf-8-sig", "replace").splitlines(), 1):
        keyword, *words = line.split() or ["#"]
        if keyword.startswith("#"):
            continue
        if keyword in TIERS and words and all(suite.name != words[0] for suite in suites):
            suites.append(Suite(words[0], TIERS[keyword], " ".join(words[1:])))
        elif keyword in STEPS and words and suites:
            suites[-1].steps.append(line.strip())
        elif keyword in SETTINGS and words and suites:
            suites[-1].settings[keyword] += words
        elif keyword == "alone" and not words and suites:
            suites[-1].alone = True
        else:
            raise Failure(f"{file}, line {number}: expected a new suite, a setting or a step, in UTF-8")
    if not suites:
        raise Failure(f"{file} has no suite")
    for suite in suites:
        if not suite.steps:
            raise Failure(f"{file}: the suite {suite.name} has no step")
    return suites
