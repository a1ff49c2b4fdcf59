"""The entry of a service in the registry."""

import threading
from typing import Any

import grpc

from .failures import log
from .messages import message
from .router import Router

HEARTBEAT_SECONDS = 5
RETRY_SECONDS = 0.5
REFUSALS = (
    grpc.StatusCode.UNAUTHENTICATED,
    grpc.StatusCode.PERMISSION_DENIED,
    grpc.StatusCode.INVALID_ARGUMENT,
)


class Registration:
    def __init__(self, router: Router, identity: dict[str, str], endpoint: dict[str, Any]) -> None:
        self.router = router
        self.identity = identity
        self.endpoint = endpoint
        # Empty until the first registration.
        self.ids: dict[str, str] = {}

    def keep(self, stopped: threading.Event) -> None:
        """Registers and sends heartbeats, until the service is stopped or drained. Exits if every
        node refuses the first registration."""
        refusals = 0
        while not stopped.is_set():
            try:
                if not self.ids or not self.send_heartbeat(stopped):
                    self.register()
                stopped.wait(HEARTBEAT_SECONDS)
            except grpc.RpcError as error:
                details = error.details()
                if not self.ids and error.code() in REFUSALS:
                    refusals += 1
                if refusals >= len(self.router.channels):
                    raise SystemExit(f"the router refuses the registration: {details}") from None
                log.warning("a call to the router failed; trying the next node: %s", details)
                stopped.wait(RETRY_SECONDS)

    def register(self) -> None:
        request = message("registry.RegisterRequest", identity=self.identity, endpoint=self.endpoint)
        request.heartbeat_interval.seconds = HEARTBEAT_SECONDS
        response = self.router.call("registry.ServiceRegistry/Register", request)
        self.ids = {
            "service_id": self.identity["service_id"],
            "registration_id": response.registration_id,
        }
        endpoint = request.endpoint
        log.info("registered %s at %s:%s", request.identity.name, endpoint.host, endpoint.port)

    def send_heartbeat(self, stopped: threading.Event) -> bool:
        """Returns False if the lease has expired. Each heartbeat has its own stream, for the timeout."""
        health = {"status": "HEALTH_STATUS_HEALTHY"}
        request = message("registry.HeartbeatRequest", health=health, **self.ids)
        response = self.router.call("registry.ServiceRegistry/Heartbeat", request)
        if any(command.HasField("drain") for command in response.commands):
            log.info("the router asks this service to drain")
            stopped.set()
        return response.acknowledged

    def deregister(self, is_graceful: bool) -> bool:
        """Returns whether a node has confirmed it. With `is_graceful`, the nodes start no more calls but
        wait for those that run."""
        if not self.ids:
            return False
        request = message("registry.DeregisterRequest", graceful=is_graceful, **self.ids)
        for _ in self.router.channels:
            try:
                self.router.call("registry.ServiceRegistry/Deregister", request)
                return True
            except grpc.RpcError as error:
                if error.code() == grpc.StatusCode.NOT_FOUND:
                    return True
                log.warning("cannot deregister: %s", error.details())
        return False
