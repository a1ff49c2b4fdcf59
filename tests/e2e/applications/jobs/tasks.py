"""A queue of Procrastinate that sends the invoices of tenants, on the database of DATABASE_URL."""

import os
from typing import Any, LiteralString

import procrastinate
import psycopg

URL = os.environ["DATABASE_URL"]

app = procrastinate.App(connector=procrastinate.PsycopgConnector(conninfo=URL))


def run(statement: LiteralString, *values: object, tenant: str = "") -> list[tuple[Any, ...]]:
    with psycopg.connect(URL) as connection:
        connection.execute("select set_config('app.tenant', %s, true)", [tenant])
        cursor = connection.execute(statement, values or None)
        return cursor.fetchall() if cursor.description else []


def add_invoice(tenant: str, amount: int) -> int:
    insert = "insert into billing.invoices (amount) values (%s) returning id"
    return int(run(insert, amount, tenant=tenant)[0][0])


def work(queue: str, delete_jobs: str = "never") -> None:
    """Runs the jobs that are due, and returns."""
    app.run_worker(queues=[queue], wait=False, listen_notify=False, delete_jobs=delete_jobs)
    # The worker has closed the connections.
    app.open()


@app.task(name="send")
def send(tenant: str, invoice: int) -> None:
    run("update billing.invoices set is_sent = true where id = %s", invoice, tenant=tenant)


@app.task(name="fail_once", retry=1, pass_context=True)
def fail_once(context: procrastinate.JobContext) -> None:
    if context.job.attempts == 0:
        raise RuntimeError("the first attempt fails")
