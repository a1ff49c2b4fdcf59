"""Prints how copies differ from a PostgreSQL database. Each is read by the driver of its own system."""

import json
import sqlite3
import sys
from collections import Counter
from collections.abc import Callable
from datetime import UTC, datetime
from typing import Any
from urllib.parse import urlsplit

import duckdb
import psycopg2
import psycopg2.extras
import pymysql

Read = Callable[[str], list[dict[str, Any]]]

COLUMNS = """
    select table_name, column_name, data_type from information_schema.columns
    where table_schema = 'public'"""


def fetch(cursor: Any, select: str) -> list[dict[str, Any]]:
    cursor.execute(select)
    names = [column[0] for column in cursor.description]
    return [dict(zip(names, row, strict=True)) for row in cursor.fetchall()]


def open_database(location: str) -> Read:
    url = urlsplit(location)
    if location.endswith("/"):
        lake = duckdb.connect()
        return lambda table: fetch(lake, f"select * from '{location}{table}.parquet'")
    connection: Any
    if url.scheme == "postgres":
        connection = psycopg2.connect(location)
    elif url.scheme == "mysql":
        port = url.port or 3306
        database = url.path.lstrip("/")
        connection = pymysql.connect(host=url.hostname, port=port, user="root", database=database)
    else:
        connection = sqlite3.connect(location)
    return lambda table: fetch(connection.cursor(), f"select * from {table}")


def text_of(value: Any, source_type: str) -> str | None:
    if value is None:
        return None
    if source_type == "boolean":
        return str(int(value))
    if source_type == "jsonb":
        return json.dumps(json.loads(value), sort_keys=True)
    if source_type.startswith("timestamp"):
        time = datetime.fromisoformat(value) if isinstance(value, str) else value
        return str(time.replace(tzinfo=time.tzinfo or UTC).astimezone(UTC))
    return repr(value) if isinstance(value, int | float) else repr(str(value))


def count_rows(rows: list[dict[str, Any]], types: dict[str, str]) -> Counter[str]:
    return Counter(
        str(sorted((name, text_of(value, types.get(name, ""))) for name, value in row.items()))
        for row in rows
    )


def main(source: str, *copies: str) -> None:
    psycopg2.extras.register_default_jsonb(globally=True, loads=str)
    tables: dict[str, dict[str, str]] = {}
    for column in fetch(psycopg2.connect(source).cursor(), COLUMNS):
        tables.setdefault(column["table_name"], {})[column["column_name"]] = column["data_type"]
    read_source = open_database(source)
    for location in copies:
        read = open_database(location)
        for table, types in tables.items():
            wanted = count_rows(read_source(table), types)
            found = count_rows(read(table), types)
            if found != wanted:
                print(location, table, list(wanted - found)[:1], list(found - wanted)[:1])
    print(len(tables), "tables")


main(*sys.argv[1:])
