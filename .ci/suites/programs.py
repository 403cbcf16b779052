"""Installs what a suite needs. All but Debian's packages go into one folder, and are kept."""

import hashlib
import os
import re
import shutil
import subprocess
import tempfile
from pathlib import Path

from definitions import Failure, Suite

LAUNCHER = "junit-platform-console-standalone"
CLASS_PATH = "test.classpath"


def build(folder: Path) -> None:
    """Builds every module once, with its tests and their class path, and fetches JUnit's launcher."""
    class_paths = ["dependency:build-classpath", f"-Dmdep.outputFile=target/{CLASS_PATH}"]
    _call(["mvn", "-B", "-q", "-DskipTests", "-Dmaven.source.skip", "verify", *class_paths])
    version = re.findall(r"junit-platform-engine-([\d.]+)\.jar", Path("target", CLASS_PATH).read_text())[0]
    _fetch(f"org.junit.platform:{LAUNCHER}:{version}", folder)


def install(suite: Suite, folder: Path) -> dict[str, str]:
    """Returns the environment in which the suite's steps find their programs."""
    folder.mkdir(parents=True, exist_ok=True)
    needs = suite.settings
    environment = dict(os.environ, PROGRAMS=str(folder))
    path: list[Path] = []
    if needs["debian"]:
        _call([".ci/install", *needs["debian"]])
    if needs["conda"]:
        path.append(_conda(folder, needs["conda"]) / "bin")
    if needs["npm"]:
        modules = _once(folder, ["npm", "install", "--ignore-scripts", *needs["npm"]]) / "node_modules"
        environment["NODE_MODULES"] = str(modules)
        path.append(modules / ".bin")
    for artifact in needs["maven"]:
        _fetch(artifact, folder)
    for commit in needs["earlier"]:
        _build_release(commit, folder / f"{commit}.jar")
    environment["PATH"] = os.pathsep.join([*map(str, path), environment["PATH"]])
    return environment


def _fetch(artifact: str, folder: Path) -> None:
    options = [f"-Dartifact={artifact}", "-Dmdep.stripVersion", f"-DoutputDirectory={folder}"]
    _call(["mvn", "-B", "-q", "-N", "dependency:copy", "-Dmdep.overWriteReleases", *options])


def _conda(folder: Path, packages: list[str]) -> Path:
    return _once(folder, ["micromamba", "create", "-y", "--override-channels", "-c", "conda-forge", *packages])


def _once(folder: Path, command: list[str]) -> Path:
    prefix = folder / f"{command[0]}-{hashlib.sha256(str(command).encode()).hexdigest()[:8]}"
    if not (prefix / "complete").exists():
        shutil.rmtree(prefix, ignore_errors=True)
        _call([*command, "--prefix", str(prefix)])
        (prefix / "complete").touch()
    return prefix


def _build_release(commit: str, jar: Path) -> None:
    if not jar.exists():
        with tempfile.TemporaryDirectory() as tree:
            _call(["git", "clone", "-q", "--shared", "--no-checkout", ".", tree])
            _call(["git", "checkout", "-q", commit], tree)
            _call(["mvn", "-B", "-q", "-Dmaven.test.skip=true", "package"], tree)
            Path(shutil.copy(f"{tree}/cli/target/lockstep.jar", f"{jar}.part")).rename(jar)


def _call(command: list[str], directory: str = ".") -> None:
    if not shutil.which(command[0]):
        raise Failure(f"{command[0]} is needed; please install it")
    print(f"  {' '.join(command)}")
    done = subprocess.run(command, cwd=directory, capture_output=True, text=True, errors="replace")
    if done.returncode:
        raise Failure(f"{command[0]} failed:\n{(done.stdout + done.stderr)[-2000:].strip()}")
