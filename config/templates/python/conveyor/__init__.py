"""Connects a function to the router. You need not change this package.

It registers the service, renews its lease with heartbeats, answers health checks, and finishes its work
before it stops. Environment variables:

CONVEYOR_SERVER   nodes of the router, separated by commas; the default is 127.0.0.1:50051
CONVEYOR_TOKEN    token, if the router requires one
CONVEYOR_TOKEN_FILE or a file with it, which is read for each call
CONVEYOR_TLS__CA, CONVEYOR_TLS__CERT, CONVEYOR_TLS__KEY   files, if the router uses TLS
SERVICE_ADDR      where the router reaches this service; the default is 127.0.0.1 with a free port
SERVICE_TLS__CERT, SERVICE_TLS__KEY   files, to serve with TLS
SERVICE_TLS__CA   file, to accept only callers with a certificate of this authority
"""

from .failures import Unavailable
from .payloads import to_json
from .sink import run_sink
from .source import run_source
from .transform import run_transform

__all__ = ["Unavailable", "run_sink", "run_source", "run_transform", "to_json"]
