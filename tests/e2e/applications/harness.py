"""How an application talks to its test; application.ts is the other side."""

import json
import sys
import threading
import traceback
from collections.abc import Callable, Iterable
from itertools import count


def write_until_stopped(write_round: Callable[[int], None]) -> None:
    """Prints a line after each round, and returns once the standard input is closed."""
    stopped = threading.Event()

    def wait_for_end() -> None:
        sys.stdin.read()
        stopped.set()

    threading.Thread(target=wait_for_end, daemon=True).start()
    for number in count():
        write_round(number)
        print(number, flush=True)
        if stopped.wait(0.05):
            return


def run_actions(actions: Iterable[Callable[[], None]]) -> None:
    """Prints the error of each action by its name, or null if it works."""
    errors: dict[str, str | None] = {}
    for action in actions:
        try:
            action()
            errors[action.__name__] = None
        except Exception:  # noqa: BLE001 - every failure is a result
            errors[action.__name__] = traceback.format_exc(limit=-4)
    print(json.dumps(errors))


def expect(found: object, wanted: object) -> None:
    if found != wanted:
        raise AssertionError(f"found {found!r}, but expected {wanted!r}")
