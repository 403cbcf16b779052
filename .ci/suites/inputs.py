"""Finds the files on which the result of a step depends."""

import hashlib
import os
import subprocess
from functools import cache
from pathlib import Path
from xml.etree import ElementTree

from definitions import Failure, Step

BUILD = ("pom.xml", ".mvn", ".ci/suites")


def fingerprint(step: Step) -> str:
    """Covers the step's definition and files, committed or not, and the chosen JDK and seed."""
    seed = os.getenv("SEED") if "SEED" in step.line else None
    digest = hashlib.sha256(str([step.line, step.suite.settings, os.getenv("JAVA_HOME"), seed]).encode())
    for name in used(step, _git("ls-files", "-zco", "--exclude-standard")):
        digest.update(_digest(name))
    return digest.hexdigest()[:16]


def changed_since(commit: str) -> list[str]:
    try:
        changed = _git("diff", "-z", "--name-only", "--no-renames", "--merge-base", commit, "--")
    except Failure as failure:
        raise Failure(f"cannot compare with {commit}; name a commit with --since ({failure})") from None
    return changed + _git("ls-files", "-zo", "--exclude-standard")


def is_new_since(commit: str, step: Step) -> bool:
    difference = "".join(_git("diff", "--no-color", "--merge-base", commit, "--", ".ci/suites.txt"))
    return f"+{step.line}" in difference.splitlines()


def used(step: Step, files: list[str]) -> list[str]:
    roots = step.suite.settings["uses"] + ([step.module] if step.module else [])
    if not roots:
        return files
    for root in roots:
        if not Path(root).exists():
            raise Failure(f"the suite {step.suite.name} uses {root}, which does not exist")
    modules = {module for root in roots for module in _with_dependencies(root, root == step.module)}
    folders = tuple(f"{Path(path)}/" for path in [*modules, *BUILD])
    others_tests = tuple(f"{module}/src/test/java/" for module in modules - {step.module})
    return [name for name in files if f"{name}/".startswith(folders) and not name.startswith(others_tests)]


@cache
def _with_dependencies(path: str, for_tests: bool) -> frozenset[str]:
    found = {path}
    if Path(path, "pom.xml").exists():
        for dependency in _pom(path).iterfind("{*}dependencies/{*}dependency"):
            module = _modules().get(dependency.findtext("{*}artifactId", ""))
            if module and (for_tests or dependency.findtext("{*}scope") != "test"):
                found |= _with_dependencies(module, False)
    return frozenset(found)


@cache
def _modules() -> dict[str, str]:
    """The folder of each artifact."""
    folders = [module.text or "" for module in _pom(".").iterfind(".//{*}module")]
    return {_pom(folder).findtext("{*}artifactId", ""): folder for folder in folders}


def _pom(folder: str) -> ElementTree.Element:
    try:
        return ElementTree.parse(Path(folder, "pom.xml")).getroot()
    except ElementTree.ParseError as error:
        raise Failure(f"{folder}/pom.xml: {error}") from None


@cache
def _digest(name: str) -> bytes:
    file = Path(name)
    return os.fsencode(name) + hashlib.sha256(file.read_bytes()).digest() if file.is_file() else b""


@cache
def _git(*arguments: str) -> list[str]:
    done = subprocess.run(["git", *arguments], capture_output=True)
    if done.returncode:
        raise Failure(f"git {arguments[0]}: {os.fsdecode(done.stderr).strip().splitlines()[0]}")
    return sorted(os.fsdecode(name) for name in done.stdout.split(b"\0") if name)
