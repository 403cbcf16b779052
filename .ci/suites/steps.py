"""Runs one step of a suite, and judges it by its exit code, its test reports and its processes."""

import os
import re
import shutil
import time
from dataclasses import dataclass, field
from fnmatch import fnmatchcase
from pathlib import Path
from string import Template
from xml.etree import ElementTree

import processes
import programs
from definitions import Step

TAGS = {
    "slow": "slow & !release",
    "release": "release",
    "large": "slow & !release",
    "every": "any() | none()",
    "quick": "!slow & !release",
}
# Replicas inherit these. Most end before the second compiler has paid.
# An assertion in the JDK's HTTP client fails on some responses of a real etcd.
JVM = ["-ea", "-da:jdk...", "-Xmx1g", "-XX:+UseParallelGC", "-XX:TieredStopAtLevel=1"]
JVM += ["--enable-native-access=ALL-UNNAMED", "-Dslf4j.internal.verbosity=ERROR"]


@dataclass
class Result:
    seconds: float = 0
    tests: int = 0
    faults: list[str] = field(default_factory=list)
    test_seconds: dict[str, float] = field(default_factory=dict)


def run(step: Step, environment: dict[str, str], log: Path) -> Result:
    folder = log.absolute().with_suffix("")
    shutil.rmtree(folder, ignore_errors=True)
    earlier = {report: report.stat().st_mtime_ns for report in _maven_reports()}
    command = _junit(step, environment, folder) if step.module else ["bash", "-c", step.line.split(maxsplit=1)[1]]
    start = time.monotonic()
    result = Result(faults=processes.run(command, step.module or ".", environment, log))
    result.seconds = time.monotonic() - start
    if step.module:
        reports = list(folder.glob("TEST-*.xml"))
    else:
        reports = [report for report in _maven_reports() if earlier.get(report) != report.stat().st_mtime_ns]
    for report in reports:
        try:
            for case in ElementTree.parse(report).iter("testcase"):
                _judge(case, step.suite.settings["may-skip"], result)
        except ElementTree.ParseError:
            result.faults.append(f"incomplete report: {report}")
    if step.module and not result.tests:
        result.faults.append("no test ran")
    if result.faults:
        result.faults.append(f"see {log}")
    return result


def _judge(case: ElementTree.Element, may_skip: list[str], result: Result) -> None:
    name = case.get("classname", "").split(".")[-1] + "#" + re.split(r"\W", case.get("name", ""))[0]
    skipped = case.find("skipped")
    if skipped is None:
        result.tests += 1
        seconds = float(case.get("time", "0").replace(",", ""))
        result.test_seconds[name] = result.test_seconds.get(name, 0) + seconds
        if case.find("failure") is not None or case.find("error") is not None:
            result.faults.append(f"failed: {name}")
    elif not any(fnmatchcase(name, pattern) for pattern in may_skip):
        reason = (skipped.get("message") or skipped.text or "").strip().split("\n")[0]
        result.faults.append(f"skipped: {name}: {reason}")


def _junit(step: Step, environment: dict[str, str], reports: Path) -> list[str]:
    target = Path(step.module or ".", "target").absolute()
    launcher = Path(environment["PROGRAMS"], f"{programs.LAUNCHER}.jar")
    path = [target / "test-classes", target / "classes", (target / programs.CLASS_PATH).read_text(), launcher]
    home = environment.get("JAVA_HOME")
    command = [f"{home}/bin/java" if home else "java", *JVM, f"-Dlarge={str(step.kind == 'large').lower()}"]
    command += [Template(option).safe_substitute(environment) for option in step.options]
    command += ["-cp", os.pathsep.join(map(str, path)), "org.junit.platform.console.ConsoleLauncher", "execute"]
    command += ["--details=testfeed", "--disable-ansi-colors", "--disable-banner", "--exclude-engine=junit-vintage"]
    command += [f"--reports-dir={reports}", f"--config=jqwik.database={reports}.jqwik"]
    command += [f"--include-tag={TAGS[step.kind]}"]
    for test in step.tests():
        name, _, method = test.partition("#")
        command += [f"--select-class={name}"]
        if "#" in step.line:
            command += [f"--include-methodname={name}.*#{re.escape(method) or '.*'}"]
    return command


def _maven_reports() -> list[Path]:
    patterns = ["*/" * depth + "target/surefire-reports/TEST-*.xml" for depth in (1, 2, 3)]
    return [report for pattern in patterns for report in Path().glob(pattern)]
