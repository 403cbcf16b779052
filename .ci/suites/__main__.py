"""Runs slow suites. A step that has passed is left out until a file that it uses changes."""

import argparse
import fcntl
import json
import os
import random
import signal
import sys
import time
from dataclasses import asdict
from pathlib import Path

import definitions
import inputs
import programs
import selection
import steps
import workers
from definitions import Failure, Step
from steps import Result

FOLDER = Path("target/suites")
SLOWEST = 10


def parse() -> argparse.Namespace:
    parser = argparse.ArgumentParser(prog=".ci/slow", description=__doc__)
    add = parser.add_argument
    add("names", nargs="*", metavar="NAME", help="all, changed, release, a suite or CLASS[#METHOD]; none lists the suites")
    add("--again", action="store_true", help="also run the steps that have passed")
    add("--since", metavar="COMMIT", help="what 'changed' compares with (default: the upstream branch)")
    add("--jobs", type=int, default=2, metavar="N", help="steps that run at once (default: %(default)s)")
    add("--list", action="store_true", help="only print the steps that would run")
    add("-D", action="append", default=[], dest="properties", metavar="KEY=VALUE", help="a system property for the tests")
    arguments = parser.parse_intermixed_args()
    if arguments.jobs < 1:
        raise Failure("--jobs must be at least 1")
    if arguments.since and "changed" not in arguments.names:
        raise Failure("--since goes with 'changed'")
    if arguments.properties and not arguments.names:
        raise Failure("name a suite or a test class")
    return arguments


def main() -> int:
    arguments = parse()
    suites = definitions.read(Path(".ci/suites.txt"))
    if not arguments.names:
        for suite in suites:
            print(f"{suite.name:20}{suite.tier:9}{suite.description}")
        return 0
    if sys.platform != "linux":
        raise Failure("the suites need Linux; HACKING.md says how to run a slow test with Maven")
    chosen = selection.select(suites, arguments.names, arguments.since or "@{upstream}")
    for step in chosen:
        if step.module:
            step.line += "".join(f" -D{each}" if "=" in each else f" -D{each}=true" for each in arguments.properties)
    records = {step.name: FOLDER / f"{step.name}-{inputs.fingerprint(step)}.passed" for step in chosen}
    due = [step for step in chosen if arguments.again or not records[step.name].exists()]
    if arguments.list:
        for step in due:
            print(f"{step.name:22}{step.line}")
        return 0
    print(f"{len(due)} steps to run; {len(chosen) - len(due)} have passed already")
    FOLDER.mkdir(parents=True, exist_ok=True)
    start = time.monotonic()
    with (FOLDER / "lock").open("w") as lock:
        try:
            fcntl.flock(lock, fcntl.LOCK_EX | fcntl.LOCK_NB)
        except BlockingIOError:
            raise Failure("another suite is running in this folder") from None
        results = run(due, records, arguments.jobs)
    for name in records.keys() - results.keys():
        results[name] = Result(**json.loads(records[name].read_text()))
    report(chosen, results)
    print(f"This run took {(time.monotonic() - start) / 60:.1f} min.")
    return 1 if any(result.faults for result in results.values()) else 0


def run(due: list[Step], records: dict[str, Path], jobs: int) -> dict[str, Result]:
    folder = FOLDER.absolute() / "programs"
    if any(step.module or "./lockstep" in step.line for step in due):
        programs.build(folder)
    seed = {"SEED": str(random.randrange(10**6, 10**9))}
    environments: dict[str, dict[str, str] | Failure] = {}
    for name, suite in {step.suite.name: step.suite for step in due}.items():
        try:
            environments[name] = seed | programs.install(suite, folder)
        except Failure as failure:
            environments[name] = failure

    def run_step(step: Step) -> Result:
        records[step.name].unlink(missing_ok=True)
        environment = environments[step.suite.name]
        if isinstance(environment, Failure):
            raise environment
        print(f"{step.name}: {step.line}" + (f" (SEED={environment['SEED']})" if "SEED" in step.line else ""))
        return steps.run(step, environment, FOLDER / f"{step.name}.log")

    results: dict[str, Result] = {}
    for alone in (False, True):
        batch = [step for step in due if step.suite.alone == alone]
        for step, result in workers.run(batch, 1 if alone else jobs, run_step):
            results[step.name] = result
            if not result.faults:
                records[step.name].write_text(json.dumps(asdict(result)))
            for line in result.faults or [f"passed in {result.seconds:.0f} s"]:
                print(f"[{len(results)}/{len(due)}] {step.name}: {line}")
    return results


def report(chosen: list[Step], results: dict[str, Result]) -> None:
    times = [(seconds, test, step) for step, result in results.items() for test, seconds in result.test_seconds.items()]
    if times:
        print("\nThe slowest tests:")
    for seconds, test, step in sorted(times, reverse=True)[:SLOWEST]:
        print(f"{seconds:6.0f} s  {test} ({step})")
    print()
    for name in dict.fromkeys(step.suite.name for step in chosen):
        own = [results[step.name] for step in chosen if step.suite.name == name]
        faults = [fault for result in own for fault in result.faults]
        minutes, tests = sum(result.seconds for result in own) / 60, sum(result.tests for result in own)
        print(f"{name:20}{'FAILED' if faults else 'passed'}{minutes:6.1f} min{tests:6} tests")
        for fault in faults:
            print(f"  {fault}")


if __name__ == "__main__":
    workers.on_stop(signal.default_int_handler)
    # Whole lines, because several steps print at once.
    sys.stdout.reconfigure(line_buffering=True, write_through=False)
    try:
        sys.exit(main())
    except (Failure, OSError) as error:
        sys.exit(f".ci/slow: {error}")
    except KeyboardInterrupt:
        sys.exit(".ci/slow: interrupted; the same command resumes")
