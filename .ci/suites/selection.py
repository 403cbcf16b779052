"""Turns the names on the command line into steps."""

from dataclasses import replace

import inputs
from definitions import Failure, Step, Suite


def select(suites: list[Suite], names: list[str], since: str) -> list[Step]:
    """Names of tests narrow the other names, which are then 'all' by default."""
    tests = [name for name in names if name[:1].isupper()]
    groups = [name for name in names if name not in tests] or ["all"]
    known = ["all", "changed", "release", *(suite.name for suite in suites)]
    for name in groups:
        if name not in known:
            raise Failure(f"there is no suite '{name}'; choose from {', '.join(known)}")
    changed = inputs.changed_since(since) if "changed" in groups else []
    steps: list[Step] = []
    for suite in suites:
        for number, line in enumerate(suite.steps, 1):
            step = Step(suite, f"{suite.name}-{number}", line)
            if suite.name in groups or suite.tier in groups or suite.tier == "all" and inputs.used(step, changed):
                step.tests()  # a wrong name is refused before the build
                steps.append(step)
    for test in tests:
        if not any(_has(step, test) for step in steps):
            raise Failure(f"there is no test '{test}' in {', '.join(groups)}")
    return [narrowed for step in steps if (narrowed := _narrow(step, tests))] if tests else steps


def _has(step: Step, test: str) -> bool:
    return test.partition("#")[0] in [name.rpartition(".")[2] for name in step.tests()]


def _narrow(step: Step, tests: list[str]) -> Step | None:
    own = [test for test in tests if _has(step, test)]
    line = " ".join([*step.line.split()[:2], *own, *step.options])
    return replace(step, name=f"{step.name}-part", line=line) if own else None
