"""Runs one step of a suite, and judges it by its exit code, its test reports and its processes."""

import re
import time
from dataclasses import dataclass, field
from fnmatch import fnmatchcase
from pathlib import Path
from string import Template
from xml.etree import ElementTree

import processes
from definitions import Failure


@dataclass
class Result:
    seconds: float = 0
    tests: int = 0
    faults: list[str] = field(default_factory=list)


def run(step: str, may_skip: list[str], environment: dict[str, str], log: Path) -> Result:
    kind, text = step.split(maxsplit=1)
    command = ["bash", "-c", text] if kind == "run" else _maven(kind, text.split(), environment)
    for report in _reports():
        report.unlink()
    start = time.monotonic()
    result = Result(faults=processes.run(command, environment, log))
    result.seconds = time.monotonic() - start
    for report in _reports():
        try:
            for case in ElementTree.parse(report).iter("testcase"):
                _judge(case, may_skip, result)
        except ElementTree.ParseError:
            result.faults.append(f"incomplete report: {report}")
    if kind != "run" and not result.tests:
        result.faults.append("no test ran")
    return result


def _judge(case: ElementTree.Element, may_skip: list[str], result: Result) -> None:
    name = case.get("classname", "").split(".")[-1] + "#" + re.split(r"\W", case.get("name", ""))[0]
    skipped = case.find("skipped")
    if skipped is None:
        result.tests += 1
        if case.find("failure") is not None or case.find("error") is not None:
            result.faults.append(f"failed: {name}")
    elif not any(fnmatchcase(name, pattern) for pattern in may_skip):
        reason = (skipped.get("message") or skipped.text or "").strip().split("\n")[0]
        result.faults.append(f"skipped: {name}: {reason}")


def _maven(kind: str, words: list[str], environment: dict[str, str]) -> list[str]:
    module = words[0]
    sources = Path(module, "src/test/java")
    options = ["-Dgroups=slow"] if kind == "slow" else []
    if module.endswith("cli"):
        # Replicas inherit this. Those of command tests end before the second compiler has paid.
        options.append("-Dlockstep.testCompilers=-XX:TieredStopAtLevel=1")
    # Full names, because the modules that this one depends on have tests of the same simple names.
    classes: list[str] = []
    for word in words[1:]:
        if word.startswith("-D"):
            options.append(Template(word).safe_substitute(environment))
        elif found := [file for file in sources.rglob(f"{word}.java") if file.stem.endswith("Test")]:
            classes += [str(file.relative_to(sources)) for file in found]
        else:
            raise Failure(f"{module} has no test {word}")
    if not classes:
        raise Failure(f"a step names no test of {module}")
    selection = [f"-Dtest={','.join(sorted(classes))}", "-Dsurefire.failIfNoSpecifiedTests=false"]
    return ["mvn", "-B", "-Dslow", "-pl", module, "-am", "test", *selection, *options]


def _reports() -> list[Path]:
    patterns = ["*/" * depth + "target/surefire-reports/TEST-*.xml" for depth in (1, 2, 3)]
    return [report for pattern in patterns for report in Path().glob(pattern)]
