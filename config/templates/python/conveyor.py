"""Connects a function to the router. You need not change this file.

It registers the service, renews its lease with heartbeats, answers health checks, and finishes its work
before it stops. Environment variables:

CONVEYOR_SERVER   nodes of the router, separated by commas; the default is 127.0.0.1:50051
CONVEYOR_TOKEN    token, if the router requires one
CONVEYOR_TLS__CA, CONVEYOR_TLS__CERT, CONVEYOR_TLS__KEY   files, if the router uses TLS
SERVICE_ADDR      where the router reaches this service; the default is 127.0.0.1 with a free port
"""

import base64
import json
import logging
import os
import queue
import signal
import threading
import time
import traceback
import uuid
from collections.abc import Callable, Iterator
from concurrent import futures
from typing import Any
from urllib.parse import unquote

import grpc
from google.protobuf import descriptor_pb2, descriptor_pool, message_factory

HEARTBEAT_SECONDS = 5
# The lease of three heartbeats leaves time to try the other nodes.
HEARTBEAT_TIMEOUT_SECONDS = 3
RETRY_SECONDS = 0.5
STOP_SECONDS = 20
BATCH_RECORDS = 500
CHANNEL_OPTIONS = [
    # Pings end the streams to a node that hangs.
    ("grpc.keepalive_time_ms", 5_000),
    ("grpc.keepalive_timeout_ms", 5_000),
    ("grpc.http2.ping_timeout_ms", 5_000),
    ("grpc.http2.max_pings_without_data", 0),
    ("grpc.max_reconnect_backoff_ms", 2_000),
]

# The messages and services of the router, as protoc describes them.
DESCRIPTORS = "{{descriptors}}"

log = logging.getLogger("conveyor")
logging.basicConfig(level=logging.INFO, format="%(asctime)s %(levelname)s %(message)s")

pool = descriptor_pool.DescriptorPool()
for _file in descriptor_pb2.FileDescriptorSet.FromString(base64.b64decode(DESCRIPTORS)).file:
    pool.Add(_file)


def message(name):
    return message_factory.GetMessageClass(pool.FindMessageTypeByName(f"conveyor_etl.{name}"))


def run_transform(name, transform):
    """`transform` gets the JSON payload of a record. It returns the new one, a list of them, or None to
    drop the record. An exception makes the record fail."""
    response, result = message("transform.ProcessBatchResponse"), message("transform.TransformResult")
    has_returned_none = threading.Event()

    def process(record):
        output = transform(json.loads(record.payload))
        if output is None:
            if not has_returned_none.is_set():
                log.warning("%s returned None, so the record is filtered out; to keep a record, "
                            "return it (this is logged once)", getattr(transform, "__name__", name))
            has_returned_none.set()
            return result(original_id=record.id, status="TRANSFORM_STATUS_FILTERED")
        payloads = output if isinstance(output, list) else [output]
        status = "TRANSFORM_STATUS_SPLIT" if isinstance(output, list) else "TRANSFORM_STATUS_SUCCESS"
        results = result(original_id=record.id, status=status)
        for number, payload in enumerate(payloads):
            copy = results.output_records.add()
            copy.CopyFrom(record)
            copy.payload = encode(payload)
            if len(payloads) > 1:
                copy.id.idempotency_key += f"/{number}".encode()
        return results

    def process_batch(request, _context):
        results = []
        for record in request.input_batch.records:
            try:
                results.append(process(record))
            except Exception as error:  # The user's function can raise anything.
                log.warning("record %s failed", record.id.sequence_number, exc_info=True)
                failed = {"status": "TRANSFORM_STATUS_ERROR", "error_message": describe(error)}
                results.append(result(original_id=record.id, **failed))
        return response(batch_id=request.input_batch.batch_id, results=results)

    Service(name, "TRANSFORM").run({
        "transform.TransformService": {
            "ProcessBatch": process_batch,
            "GetCapabilities": lambda *_: message("transform.Capabilities")(transform_id=name),
        },
    })


def run_sink(name, write):
    """`write` gets a list of JSON payloads, in order. After an exception they are sent again, so that a
    payload can arrive twice."""
    response, result = message("sink.WriteBatchResponse"), message("sink.RecordWriteResult")

    def write_batch(request, _context):
        records, outcome, status = request.batch.records, {"success": True}, "WRITE_STATUS_SUCCESS"
        try:
            write([json.loads(record.payload) for record in records])
        except Exception as error:  # The user's function can raise anything.
            log.warning("%s records failed", len(records), exc_info=True)
            outcome, status = {"error": describe(error), "retryable": True}, "WRITE_STATUS_FAILED"
        results = [result(record_id=record.id, **outcome) for record in records]
        return response(batch_id=request.batch.batch_id, status=status, results=results)

    Service(name, "SINK").run({"sink.SinkService": {"WriteBatch": write_batch}})


def run_source(name, read):
    """`read(after)` yields the payloads that follow number `after`: the first one has the number
    `after + 1`. It is called again after a failure, and must then yield the same payloads."""
    service = Service(name, "SOURCE")
    threading.Thread(target=Pusher(service, read).run, daemon=True).start()
    service.run({})


def describe(error):
    """The error with the innermost line of this project that led to it."""
    folder = os.path.dirname(os.path.abspath(__file__))
    places = [
        f" ({os.path.basename(frame.filename)}:{frame.lineno})"
        for frame in traceback.extract_tb(error.__traceback__)
        if os.path.dirname(os.path.abspath(frame.filename)) == folder and frame.filename != __file__
    ]
    return f"{type(error).__name__}: {error}{''.join(places[-1:])}"


def encode(payload):
    return json.dumps(payload, separators=(",", ":"), ensure_ascii=False).encode()


def read_file(variable):
    path = os.environ.get(variable)
    if not path:
        return None
    with open(path, "rb") as file:
        return file.read()


def connect(address: str) -> grpc.Channel:
    files = [read_file(f"CONVEYOR_TLS__{part}") for part in ("CA", "KEY", "CERT")]
    if any(files):
        return grpc.secure_channel(address, grpc.ssl_channel_credentials(*files), CHANNEL_OPTIONS)
    return grpc.insecure_channel(address, CHANNEL_OPTIONS)


class Router:
    """The nodes of the router. After a failed call, the next call goes to the next node."""

    def __init__(self) -> None:
        addresses = os.environ.get("CONVEYOR_SERVER", "127.0.0.1:50051").split(",")
        self.channels = [connect(address.strip()) for address in addresses]
        self.current = 0
        token = os.environ.get("CONVEYOR_TOKEN")
        self.metadata = [("authorization", f"Bearer {token}")] if token else []

    def call(self, method: str, request: Any, timeout: float = 10) -> Any:
        """Calls a method such as `registry.ServiceRegistry/Register`."""
        node = self.current
        try:
            return self.start(node, method, request, timeout)
        except grpc.RpcError:
            self.skip(node)
            raise

    def stream(self, method: str, requests: Iterator[Any], timeout: float | None = None) -> Iterator[Any]:
        node = self.current
        try:
            yield from self.start(node, method, requests, timeout)
        except grpc.RpcError:
            self.skip(node)
            raise

    def start(self, node: int, method: str, request: Any, timeout: float | None) -> Any:
        path, name = method.split("/")
        found = pool.FindServiceByName(f"conveyor_etl.{path}").methods_by_name[name]
        channel = self.channels[node]
        kind = channel.stream_stream if found.client_streaming else channel.unary_unary
        call = kind(
            f"/conveyor_etl.{method}",
            request_serializer=lambda it: it.SerializeToString(),
            response_deserializer=message_factory.GetMessageClass(found.output_type).FromString,
        )
        return call(request, metadata=self.metadata, timeout=timeout)

    def skip(self, node: int) -> None:
        """Several calls can fail at one node, and must not skip the next one too."""
        if self.current == node:
            self.current = (node + 1) % len(self.channels)


class Service:
    """A registered service."""

    def __init__(self, name, kind):
        self.name, self.kind = name, kind
        self.id = f"{name}-{uuid.uuid4().hex[:8]}"
        self.stopped = threading.Event()
        self.router = Router()

    def run(self, services):
        """Serves until the process gets a signal."""
        for name in (signal.SIGINT, signal.SIGTERM):
            signal.signal(name, lambda *_: self.stopped.set())
        host, _, port = os.environ.get("SERVICE_ADDR", "127.0.0.1:0").rpartition(":")
        # By default, two processes could share a port, and each get calls for the other.
        options = [("grpc.so_reuseport", 0)]
        server = grpc.server(futures.ThreadPoolExecutor(max_workers=8), options=options)
        server.add_generic_rpc_handlers([handler(self.id, *entry) for entry in services.items()])
        server.add_generic_rpc_handlers([self.health_handler()])
        self.endpoint = {"host": host, "port": server.add_insecure_port(f"{host}:{port}")}
        server.start()
        heartbeats = threading.Thread(target=self.stay_registered)
        heartbeats.start()
        self.stopped.wait()
        log.info("stopping")
        heartbeats.join()
        server.stop(STOP_SECONDS).wait()

    def stay_registered(self) -> None:
        ids = None
        while not self.stopped.is_set():
            try:
                if ids is None or not self.send_heartbeat(ids):
                    ids = self.register()
                self.stopped.wait(HEARTBEAT_SECONDS)
            except grpc.RpcError as error:
                log.warning("a node of the router is not available: %s", error.details())
                self.stopped.wait(RETRY_SECONDS)
        if ids is not None:
            self.deregister(ids)

    def register(self) -> dict[str, str]:
        identity = {"service_id": self.id, "name": self.name, "service_type": f"SERVICE_TYPE_{self.kind}"}
        request = message("registry.RegisterRequest")(identity=identity, endpoint=self.endpoint)
        request.heartbeat_interval.seconds = HEARTBEAT_SECONDS
        registration = self.router.call("registry.ServiceRegistry/Register", request)
        log.info("registered %s at %s:%s", self.name, *self.endpoint.values())
        return {"service_id": self.id, "registration_id": registration.registration_id}

    def send_heartbeat(self, ids: dict[str, str]) -> bool:
        """Returns False if the lease has expired. Each heartbeat has its own stream, for the timeout."""
        request = message("registry.HeartbeatRequest")(**ids)
        request.health.status = 1  # HEALTH_STATUS_HEALTHY
        method = "registry.ServiceRegistry/Heartbeat"
        responses = list(self.router.stream(method, iter([request]), HEARTBEAT_TIMEOUT_SECONDS))
        return any(response.acknowledged for response in responses)

    def deregister(self, ids: dict[str, str]) -> None:
        request = message("registry.DeregisterRequest")(**ids)
        for _ in self.router.channels:
            try:
                self.router.call("registry.ServiceRegistry/Deregister", request, HEARTBEAT_TIMEOUT_SECONDS)
                return
            except grpc.RpcError as error:
                log.warning("cannot deregister: %s", error.details())

    def health_handler(self):
        """grpc.health.v1.Health, whose answer SERVING is the bytes 08 01."""
        def watch(_request, context):
            yield b"\x08\x01"
            while context.is_active() and not self.stopped.wait(1):
                pass

        return grpc.method_handlers_generic_handler("grpc.health.v1.Health", {
            "Check": grpc.unary_unary_rpc_method_handler(lambda *_: b"\x08\x01"),
            "Watch": grpc.unary_stream_rpc_method_handler(watch),
        })


def check_service_id(own: str, context: grpc.ServicerContext) -> None:
    """A call can be for an earlier service at this address. It lists percent-encoded ids, or none."""
    asked = dict(context.invocation_metadata()).get("conveyor-service-id")
    if asked is not None and own not in map(unquote, asked.split(",")):
        context.abort(grpc.StatusCode.UNAVAILABLE, f"this is service {own}, not {asked}")


def handler(service_id: str, service: str, methods: dict[str, Callable[..., Any]]) -> grpc.GenericRpcHandler:
    """Handles one request at a time, so that the user's function needs no locks."""
    lock = threading.Lock()
    known = pool.FindServiceByName(f"conveyor_etl.{service}").methods_by_name

    def one_at_a_time(function):
        def run(request, context):
            check_service_id(service_id, context)
            with lock:
                return function(request, context)
        return run

    return grpc.method_handlers_generic_handler(f"conveyor_etl.{service}", {
        name: grpc.unary_unary_rpc_method_handler(
            one_at_a_time(function),
            message_factory.GetMessageClass(known[name].input_type).FromString,
            lambda it: it.SerializeToString(),
        )
        for name, function in methods.items()
    })


class Pusher:
    """Pushes the payloads of a source, from the committed offset on."""

    def __init__(self, service, read):
        self.service, self.read = service, read

    def run(self):
        stopped = self.service.stopped
        while not stopped.is_set():
            try:
                self.push()
                return stopped.set()  # There is nothing more to read.
            except grpc.RpcError as error:
                log.warning("reading again from the committed offset: %s", error.details())
            except Exception as error:  # The user's function can raise anything.
                log.warning("reading again from the committed offset: %r", error)
            stopped.wait(1)

    def push(self):
        request = message("checkpoint.GetOffsetRequest")(source_id=self.service.name)
        method = "checkpoint.CheckpointService/GetSourceOffset"
        after = self.service.router.call(method, request).offsets.get(0, 0)
        log.info("reading after number %s", after)
        stream = PushStream(self.service, after)
        threading.Thread(target=stream.read, args=(self.read,), daemon=True).start()
        try:
            for response in self.service.router.stream("source.SourceRouter/PushRecords", stream.requests()):
                stream.receive(response)
        finally:
            stream.is_over = True
        if stream.error is not None:
            raise stream.error


class PushStream:
    """The payloads that follow one offset."""

    def __init__(self, service, after):
        self.service, self.after = service, after
        self.payloads = queue.Queue(BATCH_RECORDS)
        self.is_over, self.error, self.resume_at = False, None, 0

    def read(self, read):
        try:
            for payload in read(self.after):
                self.put(encode(payload))
                if self.is_over:
                    return
        except Exception as error:  # The user's function can raise anything.
            self.error = error
        self.put(None)

    def put(self, payload):
        while not self.is_over:
            try:
                return self.payloads.put(payload, timeout=1)
            except queue.Full:
                pass

    def take(self):
        """A batch of what has been read; None at the end."""
        while not self.is_over and not self.service.stopped.is_set():
            try:
                payloads = [self.payloads.get(timeout=1)]
                while payloads[-1] is not None and not self.payloads.empty():
                    payloads.append(self.payloads.get())
                return payloads
            except queue.Empty:
                pass
        return [None]

    def requests(self):
        number, resumed, is_last = self.after, {0: self.after}, False
        while not is_last:
            time.sleep(max(0, self.resume_at - time.monotonic()))
            payloads = self.take()
            is_last = payloads[-1] is None
            request = message("source.PushRequest")(resumed=resumed)
            request.batch.batch_id = str(number)
            for payload in payloads[:-1] if is_last else payloads:
                number += 1
                record = request.batch.records.add(payload=payload)
                record.id.source_id, record.id.sequence_number = self.service.name, number
            if request.batch.records:
                resumed = {}
                yield request

    def receive(self, response):
        if response.backpressure.pause:
            self.resume_at = time.monotonic() + response.backpressure.resume_after_ms / 1_000
        for ack in response.ack.record_acks:
            if ack.status == 3:  # ACK_STATUS_REJECTED
                raise RuntimeError(f"record {ack.record_id.sequence_number}: {ack.error_message}")
