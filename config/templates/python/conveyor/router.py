"""Calls the nodes of the router."""

import os
import re
import threading
from collections.abc import Generator, Iterator
from typing import Any

import grpc

from .failures import log
from .messages import find_types
from .tls import FileError, TlsFiles, read_file, read_tls_files

# The lease of three heartbeats leaves time to try the other nodes.
CALL_SECONDS = 3
CHANNEL_OPTIONS = [
    # Pings end the connection to a node that hangs.
    ("grpc.keepalive_time_ms", 5_000),
    ("grpc.keepalive_timeout_ms", 5_000),
    ("grpc.http2.ping_timeout_ms", 5_000),
    ("grpc.http2.max_pings_without_data", 0),
    ("grpc.max_reconnect_backoff_ms", 2_000),
]


def read_token() -> str | None:
    content = read_file("CONVEYOR_TOKEN_FILE")
    if content is None:
        return os.environ.get("CONVEYOR_TOKEN")
    if not re.fullmatch(rb"[!-~]+", content.strip()):
        raise FileError("CONVEYOR_TOKEN_FILE: the file must have one token")
    return content.strip().decode()


def connect_all(files: TlsFiles) -> list[grpc.Channel]:
    addresses = (os.environ.get("CONVEYOR_SERVER") or "127.0.0.1:50051").split(",")
    return [connect(address.strip(), files) for address in addresses]


def connect(address: str, files: TlsFiles) -> grpc.Channel:
    if any(files):
        credentials = grpc.ssl_channel_credentials(*files)
        return grpc.secure_channel(address, credentials, CHANNEL_OPTIONS)
    return grpc.insecure_channel(address, CHANNEL_OPTIONS)


class Router:
    """After a failed call, all calls go to the next node."""

    def __init__(self) -> None:
        self.files = read_tls_files("CONVEYOR_TLS__")
        self.channels = connect_all(self.files)
        self.token = read_token()
        self.lock = threading.Lock()
        self.turn = 0
        self.open_stream: Any = None

    @property
    def metadata(self) -> list[tuple[str, str]]:
        try:
            self.token = read_token()
        except FileError as error:
            log.warning("%s; using the previous token", error)
        return [("authorization", f"Bearer {self.token}")] if self.token else []

    def call(self, method: str, request: Any) -> Any:
        """Sends one request and returns its response. On the wire, this is also a valid stream."""
        turn = self.turn
        call = self.prepare(turn, "unary_unary", method)
        try:
            return call(request, metadata=self.metadata, timeout=CALL_SECONDS)
        except grpc.RpcError:
            self.skip(turn)
            raise

    def stream(self, method: str, requests: Iterator[Any]) -> Generator[Any]:
        with self.lock:
            turn = self.turn
            call = self.prepare(turn, "stream_stream", method)
            responses = self.open_stream = call(requests, metadata=self.metadata)
        try:
            yield from responses
        except grpc.RpcError:
            self.skip(turn)
            raise
        finally:
            responses.cancel()

    def prepare(self, turn: int, kind: str, method: str) -> Any:
        request, response = find_types(method)
        create = getattr(self.channels[turn % len(self.channels)], kind)
        return create(f"/conveyor_etl.{method}", request.SerializeToString, response.FromString)

    def skip(self, turn: int) -> None:
        """Several calls can fail in one turn, and must not skip the next node too. The stream must not
        stay with a node that hangs or has no majority."""
        with self.lock:
            if self.turn == turn:
                self.turn += 1
                if self.open_stream is not None:
                    self.open_stream.cancel()
                self.renew_certificates()

    def renew_certificates(self) -> None:
        """A channel reconnects with the certificates that it was created with. Another thread can
        still use the previous channels, so they are left to the garbage collector."""
        try:
            files = read_tls_files("CONVEYOR_TLS__")
        except FileError as error:
            log.warning("%s; using the previous certificates", error)
            return
        if files != self.files:
            self.files = files
            self.channels = connect_all(files)
