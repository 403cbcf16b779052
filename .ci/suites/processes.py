"""Runs a command, and finds and ends every process that it leaves behind. Needs Linux."""

import ctypes
import os
import re
import signal
import subprocess
import time
from contextlib import suppress
from pathlib import Path

PR_SET_CHILD_SUBREAPER = 36
HUNG_SECONDS = 3600
EXIT_SECONDS = 3
PROGRESS = re.compile(r"Tests run:.* in |:: FAILED|\[measured\]|^== ")


def run(command: list[str], directory: str, environment: dict[str, str], log: Path) -> list[str]:
    """Returns what went wrong. The output goes to the log, and its progress lines are shown."""
    # Orphans become children of this process, even if they leave their session or change their user.
    if ctypes.CDLL(None).prctl(PR_SET_CHILD_SUBREAPER, 1, 0, 0, 0) != 0:
        raise OSError("cannot adopt orphaned processes")
    try:
        with log.open("w") as output:
            process = subprocess.Popen(command, cwd=directory, env=environment, stdout=output, stderr=output)
        code = _wait(process.pid, log)
        if code is None:
            return [f"no end after {HUNG_SECONDS // 60} minutes"]
        deadline = time.monotonic() + EXIT_SECONDS
        while _children() and time.monotonic() < deadline:
            time.sleep(0.05)
            _reap()
        left = [f"process left behind: {line}" for line in _children().values()]
        return ([f"exit code {code}"] if code else []) + left
    finally:
        while children := _children():
            for pid in children:
                os.kill(pid, signal.SIGKILL)
                os.waitpid(pid, 0)


def _wait(pid: int, log: Path) -> int | None:
    start = shown = time.monotonic()
    unfinished = ""
    with log.open(errors="replace") as output:
        while time.monotonic() - start < HUNG_SECONDS:
            time.sleep(0.05)
            ended = _reap()
            *complete, unfinished = (unfinished + output.read()).split("\n")
            lines = [line.strip() for line in complete if PROGRESS.search(line)]
            if not lines and time.monotonic() - shown > 60:
                lines = [f"running for {time.monotonic() - start:.0f} s"]
            for line in lines:
                print(f"    {log.stem}: {line}")
                shown = time.monotonic()
            if pid in ended:
                return ended[pid]
    return None


def _reap() -> dict[int, int]:
    codes: dict[int, int] = {}
    with suppress(ChildProcessError):
        while (ended := os.waitpid(-1, os.WNOHANG))[0]:
            codes[ended[0]] = os.waitstatus_to_exitcode(ended[1])
    return codes


def _children() -> dict[int, str]:
    children: dict[int, str] = {}
    for folder in Path("/proc").glob("[0-9]*"):
        with suppress(OSError):
            if int((folder / "stat").read_bytes().rsplit(b")", 1)[1].split()[1]) == os.getpid():
                words = (folder / "cmdline").read_text(errors="replace").split("\0")
                # Long words are class paths.
                children[int(folder.name)] = " ".join(word for word in words if 0 < len(word) < 200)
    return children
