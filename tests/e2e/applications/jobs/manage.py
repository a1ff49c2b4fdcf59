"""The commands `install`, `write`, `dump` and `act` for the test."""

import logging
import sys
from pathlib import Path

import psycopg
from actions import ACTIONS
from tasks import URL, add_invoice, app, run, send, work

from harness import run_actions, write_until_stopped


def install() -> None:
    app.schema_manager.apply_schema()
    with psycopg.connect(URL) as connection:
        connection.execute(Path(__file__).with_name("billing.sql").read_bytes())
    for tenant, amount in [("acme", 10), ("acme", 20), ("bolt", 30)]:
        invoice = add_invoice(tenant, amount)
        send.configure(queue=tenant, queueing_lock=f"invoice {invoice}").defer(
            tenant=tenant, invoice=invoice
        )
    run("refresh materialized view billing.job_counts")


def write_round(number: int) -> None:
    send.configure(queue="busy").defer(tenant="busy", invoice=add_invoice("busy", number + 1))
    if number % 2 == 1:
        work("busy", delete_jobs="successful" if number % 4 == 1 else "never")


def dump() -> None:
    """Prints every row that the application can see."""
    tables = "select schemaname, tablename from pg_tables where tableowner = current_user"
    for schema, name in run(tables):
        tenants = ["acme", "bolt", "busy"] if name == "invoices" else [""]
        for tenant in tenants:
            for (row,) in run(f"select t::text from {schema}.{name} t", tenant=tenant):
                print(schema, name, tenant, row)


logging.disable()
with app.open():
    match sys.argv[1]:
        case "install":
            install()
        case "write":
            write_until_stopped(write_round)
        case "dump":
            dump()
        case "act":
            run_actions(ACTIONS)
