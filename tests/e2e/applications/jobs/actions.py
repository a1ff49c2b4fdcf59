"""What the application does every day. Each action raises an error if it fails."""

from collections.abc import Callable
from decimal import Decimal

import psycopg
from procrastinate.exceptions import AlreadyEnqueued
from psycopg import errors
from tasks import URL, add_invoice, app, fail_once, run, send, work

from harness import expect

AMOUNTS = "select amount from billing.invoices order by id"


def expect_error(kind: type[Exception], action: Callable[[], object]) -> None:
    try:
        action()
    except kind:
        return
    raise AssertionError(f"no {kind.__name__} was raised")


def events_of(job: int) -> list[str]:
    select = "select type from procrastinate_events where job_id = %s order by id"
    return [kind for (kind,) in run(select, job)]


def see_only_own_rows() -> None:
    expect(run(AMOUNTS, tenant="acme"), [(10,), (20,)])
    expect(run(AMOUNTS, tenant="bolt"), [(30,)])
    expect(run(AMOUNTS), [])


def write_only_own_rows() -> None:
    insert = "insert into billing.invoices (tenant, amount) values ('bolt', 1)"
    expect_error(errors.InsufficientPrivilege, lambda: run(insert, tenant="acme"))
    expect(run("delete from billing.invoices where amount = 30 returning id", tenant="acme"), [])


def read_a_view() -> None:
    expect(run("select name from billing.unsent", tenant="bolt"), [("bolt",)])


def read_a_materialized_view() -> None:
    expect(run("select jobs from billing.job_counts where queue_name = 'acme'"), [(2,)])


def refresh_a_materialized_view() -> None:
    send.configure(queue="counted").defer(tenant="acme", invoice=0)
    run("refresh materialized view concurrently billing.job_counts")
    expect(run("select jobs from billing.job_counts where queue_name = 'counted'"), [(1,)])


def refuse_a_job_that_is_queued() -> None:
    again = send.configure(queueing_lock="invoice 1")
    expect_error(AlreadyEnqueued, lambda: again.defer(tenant="acme", invoice=1))


def run_the_jobs_that_were_queued() -> None:
    work("acme")
    expect(run("select is_sent from billing.invoices", tenant="acme"), [(True,), (True,)])
    expect(events_of(1), ["deferred", "started", "succeeded"])


def queue_and_run_a_job() -> None:
    invoice = add_invoice("bolt", 50)
    job = send.configure(queue="new").defer(tenant="bolt", invoice=invoice)
    work("new")
    select = "select is_sent, tax from billing.invoices where id = %s"
    expect(run(select, invoice, tenant="bolt"), [(True, Decimal(10))])
    expect(events_of(job), ["deferred", "started", "succeeded"])


def notify_workers() -> None:
    with psycopg.connect(URL, autocommit=True) as listener:
        listener.execute("listen procrastinate_any_queue_v1")
        send.configure(queue="notified").defer(tenant="acme", invoice=0)
        expect(len(list(listener.notifies(timeout=30, stop_after=1))), 1)


def retry_a_job() -> None:
    job = fail_once.configure(queue="retried").defer()
    work("retried")
    work("retried")
    expect(
        run("select status, attempts from procrastinate_jobs where id = %s", job),
        [("succeeded", 2)],
    )


def schedule_and_cancel_a_job() -> None:
    job = send.configure(queue="later", schedule_in={"hours": 1}).defer(tenant="acme", invoice=0)
    work("later")
    expect(app.job_manager.cancel_job_by_id(job), True)
    expect(sorted(events_of(job)), ["cancelled", "deferred", "scheduled"])


def delete_a_job_with_its_events() -> None:
    expect(app.job_manager.cancel_job_by_id(3, delete_job=True), True)
    expect(events_of(3), [])


def refuse_invalid_invoices() -> None:
    expect_error(errors.CheckViolation, lambda: add_invoice("acme", 0))
    expect_error(errors.ForeignKeyViolation, lambda: add_invoice("unknown", 1))


def run_a_migration() -> None:
    run("alter index billing.by_time rename to by_creation")
    run("drop index billing.by_creation")
    run("alter table billing.invoices add note varchar(5) not null default 'none'")
    run("alter table billing.invoices alter note type text")
    run("alter type procrastinate_job_event_type add value 'archived'")
    run("alter policy own_rows on billing.invoices rename to by_tenant")
    expect(run("select distinct note from billing.invoices", tenant="acme"), [("none",)])


ACTIONS = [
    see_only_own_rows,
    write_only_own_rows,
    read_a_view,
    read_a_materialized_view,
    refresh_a_materialized_view,
    refuse_a_job_that_is_queued,
    run_the_jobs_that_were_queued,
    queue_and_run_a_job,
    notify_workers,
    retry_a_job,
    schedule_and_cancel_a_job,
    delete_a_job_with_its_events,
    refuse_invalid_invoices,
    run_a_migration,
]
