"""Collects what a source reads while the previous batch waits for its ack."""

import threading
from collections.abc import Callable, Iterable
from typing import Any

from .payloads import to_json

BATCH_RECORDS = 500
BATCH_BYTES = 1 << 20
# A record has at most 8 MiB, with its id.
MAX_PAYLOAD_BYTES = (8 << 20) - 1024
STOP_POLL_SECONDS = 0.2

type Read = Callable[[int], Iterable[Any]]


class PendingBatch:
    def __init__(self) -> None:
        self.changed = threading.Condition()
        self.payloads: list[bytes] = []
        self.size = 0
        self.has_ended = False
        self.error: Exception | None = None

    def fill(self, read: Read, after: int) -> None:
        try:
            for value in read(after):
                if not self.add(to_json(value).encode()):
                    break
        except Exception as error:  # noqa: BLE001 - The user's function can raise anything.
            self.error = error
        finally:
            self.end()

    def add(self, payload: bytes) -> bool:
        """Waits while the batch is full. Returns False after the end."""
        if len(payload) > MAX_PAYLOAD_BYTES:
            raise ValueError(f"a payload is {len(payload)} bytes; the limit is {MAX_PAYLOAD_BYTES}")
        with self.changed:
            self.changed.wait_for(lambda: self.has_ended or self.has_room())
            if self.has_ended:
                return False
            self.payloads.append(payload)
            self.size += len(payload)
            self.changed.notify_all()
            return True

    def has_room(self) -> bool:
        return len(self.payloads) < BATCH_RECORDS and self.size < BATCH_BYTES

    def end(self) -> None:
        with self.changed:
            self.has_ended = True
            self.changed.notify_all()

    def take(self, stopped: threading.Event) -> list[bytes]:
        """Waits for payloads. After the last ones it returns none, or raises what ended the input."""
        with self.changed:
            while not (self.has_ended or self.payloads or stopped.is_set()):
                self.changed.wait(STOP_POLL_SECONDS)
            if stopped.is_set():
                self.end()
            if not self.payloads and self.error is not None:
                raise self.error
            payloads = self.payloads
            self.payloads = []
            self.size = 0
            self.changed.notify_all()
            return payloads
