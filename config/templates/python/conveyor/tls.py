"""Reads certificates from the files that environment variables name."""

import os
from pathlib import Path
from typing import NamedTuple


class FileError(SystemExit):
    """Ends the service with its message, unless the caller has an earlier value."""


class TlsFiles(NamedTuple):
    ca: bytes | None
    key: bytes | None
    cert: bytes | None


def read_tls_files(prefix: str) -> TlsFiles:
    files = TlsFiles(*(read_file(prefix + part) for part in ("CA", "KEY", "CERT")))
    if (files.cert is None) != (files.key is None):
        raise FileError(f"set both {prefix}CERT and {prefix}KEY")
    return files


def read_file(variable: str) -> bytes | None:
    path = os.environ.get(variable)
    try:
        content = Path(path).read_bytes() if path else None
    except OSError as error:
        raise FileError(f"{variable}: {error}") from error
    if content == b"":
        raise FileError(f"{variable}: {path} is empty")
    return content
