"""Answers the calls of the nodes."""

import os
import sys
import threading
from collections.abc import Callable, Iterator
from concurrent import futures
from typing import Any
from urllib.parse import unquote

import grpc

from .messages import find_types
from .tls import read_tls_files

type Handler = Callable[[Any, grpc.ServicerContext], Any]

OPTIONS = [
    # By default, two processes could share a port, and each get calls for the other.
    ("grpc.so_reuseport", 0),
    # The default of 4 MiB would turn larger records into dead letters.
    ("grpc.max_receive_message_length", 64 << 20),
]
# The answer SERVING of grpc.health.v1.Health.
SERVING = b"\x08\x01"


def serve(
    service_id: str, handlers: dict[str, Handler], stopped: threading.Event
) -> tuple[grpc.Server, dict[str, Any]]:
    """Returns the server and its endpoint. `handlers` has keys such as `sink.SinkService/WriteBatch`."""
    server = grpc.server(futures.ThreadPoolExecutor(max_workers=32), options=OPTIONS)
    server.add_generic_rpc_handlers([health_handler(stopped)])
    for method, handler in handlers.items():
        server.add_generic_rpc_handlers([method_handler(service_id, method, handler)])
    address = os.environ.get("SERVICE_ADDR") or "127.0.0.1:0"
    credentials = server_credentials()
    try:
        if credentials is None:
            port = server.add_insecure_port(address)
        else:
            port = server.add_secure_port(address, credentials)
    except RuntimeError as error:
        sys.exit(f"SERVICE_ADDR: {error}")
    server.start()
    host = address.rpartition(":")[0].strip("[]")
    return server, {"host": host, "port": port, "use_tls": credentials is not None}


def server_credentials() -> grpc.ServerCredentials | None:
    ca, key, cert = read_tls_files("SERVICE_TLS__")
    if cert is not None:
        return grpc.ssl_server_credentials([(key, cert)], ca, require_client_auth=ca is not None)
    if ca is not None:
        sys.exit("set both SERVICE_TLS__CERT and SERVICE_TLS__KEY")
    return None


def method_handler(service_id: str, method: str, handler: Handler) -> grpc.GenericRpcHandler:
    """Handles one request at a time, so that the user's function needs no locks."""
    lock = threading.Lock()

    def answer(request: Any, context: grpc.ServicerContext) -> Any:
        check_service_id(service_id, context)
        with lock:
            # The node sends the records of a cancelled call again.
            if not context.is_active():
                context.abort(grpc.StatusCode.CANCELLED, "the call is cancelled")
            return handler(request, context)

    request, response = find_types(method)
    service, name = method.split("/")
    unary = grpc.unary_unary_rpc_method_handler(answer, request.FromString, response.SerializeToString)
    return grpc.method_handlers_generic_handler(f"conveyor_etl.{service}", {name: unary})


def check_service_id(own: str, context: grpc.ServicerContext) -> None:
    """A call can be for an earlier service at this address. It lists percent-encoded ids, or none."""
    asked = dict(context.invocation_metadata()).get("conveyor-service-id")
    if asked is not None and own not in map(unquote, asked.split(",")):
        context.abort(grpc.StatusCode.UNAVAILABLE, f"this is service {own}, not {asked}")


def health_handler(stopped: threading.Event) -> grpc.GenericRpcHandler:
    def watch(_request: bytes, context: grpc.ServicerContext) -> Iterator[bytes]:
        yield SERVING
        while context.is_active() and not stopped.wait(1):
            pass

    methods = {
        "Check": grpc.unary_unary_rpc_method_handler(lambda *_: SERVING),
        "Watch": grpc.unary_stream_rpc_method_handler(watch),
    }
    return grpc.method_handlers_generic_handler("grpc.health.v1.Health", methods)
