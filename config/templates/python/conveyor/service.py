"""A service from its start to its stop."""

import os
import signal
import threading
import uuid
from collections.abc import Callable

from .failures import log
from .registration import Registration
from .router import Router
from .server import Handler, serve

STOP_SECONDS = 20

type Work = Callable[[Router, threading.Event], None]


def run_service(name: str, kind: str, handlers: dict[str, Handler], work: Work | None = None) -> None:
    """Returns after a signal or a drain. `work` runs in a thread, and ends once the event is set."""
    stopped = threading.Event()
    for number in (signal.SIGINT, signal.SIGTERM):
        # A handler runs in the main thread, which may hold the lock of the event.
        signal.signal(number, lambda *_: threading.Thread(target=stopped.set).start())
    router = Router()
    service_id = f"{name}-{uuid.uuid4().hex[:8]}"
    server, endpoint = serve(service_id, handlers, stopped)
    worker = threading.Thread(target=work, args=(router, stopped), daemon=True)
    worker.start()
    identity = {"service_id": service_id, "name": name, "service_type": kind}
    registration = Registration(router, identity, endpoint)
    try:
        registration.keep(stopped)
    finally:
        stopped.set()

    log.info("stopping")
    is_draining = registration.deregister(is_graceful=True)
    has_answered = server.stop(STOP_SECONDS + 1).wait(STOP_SECONDS)
    worker.join(STOP_SECONDS)
    if is_draining:
        registration.deregister(is_graceful=False)
    if not has_answered or worker.is_alive():
        log.error("work is unfinished after %ss; its records will be sent again", STOP_SECONDS)
        # A normal exit would wait for the user's function.
        os._exit(1)
