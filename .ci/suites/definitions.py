"""Reads suites.txt, whose first lines describe its format."""

from dataclasses import dataclass, field
from pathlib import Path

STEPS = ("slow", "all", "run")
SETTINGS = ("debian", "conda", "npm", "maven", "release", "java", "may-skip")


class Failure(Exception):
    """A reason why a suite cannot run, as one message for the user."""


@dataclass
class Suite:
    name: str
    description: str
    steps: list[str] = field(default_factory=list)
    settings: dict[str, list[str]] = field(default_factory=lambda: {key: [] for key in SETTINGS})


def read(file: Path) -> dict[str, Suite]:
    suites: list[Suite] = []
    for number, line in enumerate(file.read_text("utf-8-sig", "replace").splitlines(), 1):
        keyword, *words = line.split() or ["#"]
        if keyword.startswith("#"):
            continue
        if keyword == "suite" and words and all(suite.name != words[0] for suite in suites):
            suites.append(Suite(words[0], " ".join(words[1:])))
        elif keyword in STEPS and words and suites:
            suites[-1].steps.append(line.strip())
        elif keyword in SETTINGS and words and suites:
            suites[-1].settings[keyword] += words
        else:
            raise Failure(f"{file}, line {number}: expected a new suite, a setting or a step, in UTF-8")
    for suite in suites:
        if not suite.steps:
            raise Failure(f"{file}: the suite {suite.name} has no step")
    return {suite.name: suite for suite in suites}
