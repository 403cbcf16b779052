"""Turns the names on the command line into steps."""

from dataclasses import replace
from pathlib import Path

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
            is_changed = changed and suite.tier == "all" and (inputs.used(step, changed) or inputs.is_new_since(since, step))
            if suite.name in groups or suite.tier in groups or is_changed:
                step.tests()  # a wrong name is refused before the build
                steps.append(step)
    for test in tests:
        if not any(_has(step, test) for step in steps):
            raise Failure(f"there is no test '{test}' in {', '.join(groups)}; it may be one of 'release', or one that Maven runs")
    return [narrowed for step in steps if (narrowed := _narrow(step, tests))] if tests else steps


def _has(step: Step, test: str) -> bool:
    wanted, _, method = test.partition("#")
    for name in step.tests():
        if name.rpartition(".")[2] == wanted:
            source = Path(f"{step.module}/src/test/java/{name.replace('.', '/')}.java").read_text("utf-8")
            is_tagged = step.kind == "every" or ('"release")' if step.kind == "release" else '"slow")') in source
            if is_tagged and step.kind != "quick" and (f"{method}(" in source or f"{wanted} extends " in source):
                return True
    return False


def _narrow(step: Step, tests: list[str]) -> Step | None:
    own = [test for test in tests if _has(step, test)]
    line = " ".join([*step.line.split()[:2], *own, *step.options])
    return replace(step, name=f"{step.name}-part", line=line) if own else None
