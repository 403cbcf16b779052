"""Runs steps side by side. Each has a process of its own, which adopts the step's orphans."""

import multiprocessing
import signal
from collections.abc import Callable, Iterator
from multiprocessing.connection import Connection, wait
from multiprocessing.process import BaseProcess

from definitions import Failure, Step
from steps import Result


def run(steps: list[Step], jobs: int, action: Callable[[Step], Result]) -> Iterator[tuple[Step, Result]]:
    """Starts the steps in their order, and yields each when it has ended."""
    waiting = list(steps)
    running: dict[Connection, tuple[Step, BaseProcess]] = {}
    try:
        while waiting or running:
            while waiting and len(running) < jobs:
                step = waiting.pop(0)
                reader, writer = multiprocessing.Pipe(duplex=False)
                worker = multiprocessing.get_context("fork").Process(target=_work, args=(action, step, writer))
                worker.start()
                writer.close()
                running[reader] = step, worker
            for reader in wait(running):
                try:
                    result = reader.recv()
                except EOFError:
                    result = Result(faults=["the step was killed"])
                step, worker = running.pop(reader)
                worker.join()
                yield step, result
    finally:
        for _, worker in running.values():
            worker.terminate()
        for _, worker in running.values():
            worker.join()


def on_stop(handler: Callable[..., None]) -> None:
    """A signal that is ignored, as under nohup, stays so."""
    for number in (signal.SIGINT, signal.SIGTERM, signal.SIGHUP):
        if signal.getsignal(number) != signal.SIG_IGN:
            signal.signal(number, handler)


def _work(action: Callable[[Step], Result], step: Step, writer: Connection) -> None:
    # Only the first request to stop counts, because a second one would interrupt the clean-up.
    on_stop(_stop)
    try:
        writer.send(action(step))
    except (Failure, OSError) as error:
        writer.send(Result(faults=[str(error)]))


def _stop(*_: object) -> None:
    on_stop(lambda *_: None)
    raise SystemExit(1)
