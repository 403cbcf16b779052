"""Runs slow suites. Steps that have passed on the same sources are not run again."""

import argparse
import fcntl
import hashlib
import json
import os
import random
import signal
import subprocess
import sys
from dataclasses import asdict
from pathlib import Path

import definitions
import programs
import steps
from definitions import Failure, Suite
from steps import Result

FOLDER = Path("target/suites")


def main() -> int:
    parser = argparse.ArgumentParser(prog=".ci/slow", description=__doc__)
    parser.add_argument("names", nargs="*", metavar="SUITE", help="a suite, or 'all'; none lists them")
    parser.add_argument("--again", action="store_true", help="also run the steps that have passed")
    arguments = parser.parse_args()
    suites = definitions.read(Path(".ci/suites.txt"))
    if not arguments.names:
        for suite in suites.values():
            print(f"{suite.name:20}{suite.description}")
        return 0
    for name in arguments.names:
        if name not in suites and name != "all":
            raise Failure(f"there is no suite '{name}'; choose from all, {', '.join(suites)}")
    if sys.platform != "linux":
        raise Failure("the suites need Linux; HACKING.md says how to run a slow test by itself")
    FOLDER.mkdir(parents=True, exist_ok=True)
    with (FOLDER / "lock").open("w") as lock:
        try:
            fcntl.flock(lock, fcntl.LOCK_EX | fcntl.LOCK_NB)
        except BlockingIOError:
            raise Failure("another suite is running in this folder") from None
        names = suites if "all" in arguments.names else arguments.names
        results = {name: run_suite(suites[name], arguments.again) for name in names}
    print()
    for name, result in results.items():
        verdict = "FAILED" if result.faults else "passed"
        print(f"{name:20}{verdict}{result.seconds / 60:6.1f} min{result.tests:6} tests")
        for fault in result.faults:
            print(f"  {fault}")
    return 1 if any(result.faults for result in results.values()) else 0


def run_suite(suite: Suite, again: bool) -> Result:
    print(f"{suite.name}: {suite.description}", flush=True)
    total = Result()
    try:
        environment = programs.install(suite, FOLDER.absolute() / "programs")
        environment.setdefault("SEED", str(random.randrange(10**6, 10**9)))
        for number in range(1, len(suite.steps) + 1):
            result = run_step(suite, number, environment, again)
            total.seconds += result.seconds
            total.tests += result.tests
            total.faults += result.faults
    except Failure as failure:
        print(f"  {failure}", flush=True)
        total.faults.append(str(failure))
    return total


def run_step(suite: Suite, number: int, environment: dict[str, str], again: bool) -> Result:
    step = suite.steps[number - 1]
    print(f"  [{number}/{len(suite.steps)}] {step}", flush=True)
    log = FOLDER / f"{suite.name}-{number}.log"
    passed = FOLDER / f"{suite.name}-{number}-{fingerprint()}.passed"
    if passed.exists() and not again:
        print("    has passed already", flush=True)
        return Result(**json.loads(passed.read_text()))
    passed.unlink(missing_ok=True)
    if "SEED" in step:
        print(f"    SEED={environment['SEED']}", flush=True)
    result = steps.run(step, suite.settings["may-skip"], environment, log)
    if result.faults:
        result.faults.append(f"see {log}")
    else:
        passed.write_text(json.dumps(asdict(result)))
    for line in result.faults or [f"passed in {result.seconds:.0f} s"]:
        print(f"    {line}", flush=True)
    return result


def fingerprint() -> str:
    """Covers the files that git does not ignore, committed or not, and the chosen JDK and seed."""
    listing = subprocess.run(["git", "ls-files", "-zco", "--exclude-standard"], capture_output=True)
    if listing.returncode:
        raise Failure("the suites need a git clone")
    digest = hashlib.sha256(str([os.getenv("JAVA_HOME"), os.getenv("SEED")]).encode())
    for name in sorted(listing.stdout.split(b"\0")):
        if (file := Path(os.fsdecode(name))).is_file():
            digest.update(name + hashlib.sha256(file.read_bytes()).digest())
    return digest.hexdigest()[:16]


if __name__ == "__main__":
    signal.signal(signal.SIGTERM, signal.default_int_handler)
    try:
        sys.exit(main())
    except (Failure, OSError) as error:
        sys.exit(f".ci/slow: {error}")
    except KeyboardInterrupt:
        sys.exit(".ci/slow: interrupted; the same command resumes")
