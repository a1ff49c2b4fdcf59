"""What editors, visitors and developers do every day. Each action raises an error if it fails."""

from datetime import timedelta
from decimal import Decimal
from typing import Any
from uuid import uuid4

from app.models import Article, Task
from content import DUE, PASSWORD, SESSION_FILE, TASK, create_picture
from django.contrib.auth.models import Group, User
from django.db import IntegrityError, connection, migrations, models, transaction
from django.db.migrations.executor import MigrationExecutor
from django.db.models import F, Sum
from django.test import Client
from wagtail.documents.models import Document
from wagtail.images.models import Image
from wagtail.models import Page

from harness import expect


def editor() -> Client:
    client = Client()
    client.force_login(User.objects.get(username="admin"))
    return client


def expect_text(client: Client, path: str, text: str) -> None:
    response = client.get(path, follow=True)
    expect((path, response.status_code, text in response.getvalue().decode()), (path, 200, True))


def submit(path: str, fields: dict[str, object]) -> None:
    """A form that is accepted answers with a redirect."""
    expect((path, editor().post(path, fields).status_code), (path, 302))


def id_of(slug: str) -> int:
    return int(Page.objects.get(slug=slug).pk)


def article_form(slug: str, text: str, action: str = "publish") -> dict[str, object]:
    block = {"type": "text", "value": text, "order": 0, "deleted": ""}
    body = {f"body-0-{name}": value for name, value in block.items()}
    return {"title": slug.title(), "slug": slug, "body-count": 1, **body, f"action-{action}": "1"}


def log_in() -> None:
    client = Client()
    client.post("/admin/login/", {"username": "admin", "password": PASSWORD})
    expect_text(client, "/admin/account/", "admin@example.com")


def continue_a_session() -> None:
    client = Client()
    client.cookies["sessionid"] = SESSION_FILE.read_text()
    expect_text(client, "/admin/account/", "admin@example.com")


def read_a_page() -> None:
    expect_text(Client(), "/news/spring/", "All about spring")


def follow_a_redirect() -> None:
    expect_text(Client(), "/old-news/", "Aardvarks are back")


def search_pages() -> None:
    expect([page.slug for page in Page.objects.live().search("autumn")], ["autumn"])


def browse_the_admin() -> None:
    expect_text(editor(), f"/admin/pages/{id_of('news')}/", "Summer")
    expect_text(editor(), f"/admin/pages/{id_of('news')}/history/", "Published")
    expect_text(editor(), "/admin/reports/site-history/", "Published")


def publish_a_page() -> None:
    submit(f"/admin/pages/add/app/article/{id_of('news')}/", article_form("winter", "Snow"))
    expect_text(Client(), "/news/winter/", "Snow")


def edit_and_revert_a_page() -> None:
    first = Article.objects.get(slug="spring").latest_revision
    submit(f"/admin/pages/{id_of('spring')}/edit/", article_form("spring", "Rain"))
    expect_text(Client(), "/news/spring/", "Rain")
    first.publish()
    expect_text(Client(), "/news/spring/", "All about spring")


def approve_a_change() -> None:
    submit(f"/admin/pages/{id_of('news')}/edit/", article_form("news", "Approved", "submit"))
    state = Article.objects.get(slug="news").current_workflow_task_state
    state.approve(User.objects.get(username="admin"))
    expect_text(Client(), "/news/", "Approved")


def copy_and_move_a_page() -> None:
    copy = Article.objects.get(slug="summer").copy(update_attrs={"slug": "heat"})
    submit(f"/admin/pages/{copy.pk}/move/{id_of('diary')}/confirm/", {})
    expect_text(Client(), "/diary/heat/", "All about summer")


def delete_a_page() -> None:
    submit(f"/admin/pages/{id_of('autumn')}/delete/", {})
    expect(Article.objects.filter(slug="autumn").count(), 0)
    expect([list(problems) for problems in Page.find_problems()], [[]] * 5)


def use_images_and_documents() -> None:
    Image.objects.create(title="Banner", file=create_picture("banner.png")).tags.add("brand", "new")
    tagged = Image.objects.filter(tags__name="brand")
    expect([image.get_rendition("width-10").height for image in tagged], [5, 5])
    expect_text(Client(), Document.objects.get(title="Terms").url, "No refunds")


def add_a_user() -> None:
    names = {"username": "eve", "email": "eve@example.com", "first_name": "E", "last_name": "V"}
    passwords = {"password1": PASSWORD, "password2": PASSWORD}
    group = Group.objects.get(name="Editors")
    submit("/admin/users/new/", {**names, **passwords, "groups": [group.pk]})
    expect(User.objects.get(username="eve").has_perm("wagtailadmin.access_admin"), True)


def read_task(**filters: object) -> dict[str, Any]:
    row = Task.objects.values(*TASK).get(**filters)
    return {**row, "attachment": bytes(row["attachment"])}


def find_a_task_by_each_field() -> None:
    for name, value in TASK.items():
        expect(read_task(**{name: value}), TASK)
    expect(read_task(details__size__gt=2, details__tags__contains=["é"]), TASK)


def compute_with_tasks() -> None:
    tasks = Task.objects.filter(due__date=DUE.date(), due__hour=10)
    totals = tasks.aggregate(time=Sum("duration"), price=Sum("price"))
    expect(totals, {"time": timedelta(seconds=90), "price": Decimal("1234567890.10")})
    expect(tasks.annotate(end=F("due") + F("duration")).get().end, DUE + timedelta(seconds=90))


def create_a_task() -> None:
    highest = Task.objects.latest("pk").pk
    fields = {**TASK, "token": uuid4()}
    task = Task.objects.create(**fields)
    expect((task.pk > highest, read_task(pk=task.pk)), (True, fields))


def refuse_invalid_tasks() -> None:
    for name, value in {"token": TASK["token"], "owner_id": 999_999, "is_done": None}.items():
        try:
            with transaction.atomic():
                Task.objects.create(title="invalid", due=DUE, **{name: value})
        except IntegrityError:
            continue
        raise AssertionError(f"a task with {name}={value} was stored")


def migrate(name: str, *operations: object) -> None:
    """The state of the project is that of 0001_initial, so each migration stands alone."""
    migration = migrations.Migration(name, "app")
    migration.operations = list(operations)
    executor = MigrationExecutor(connection)
    expect(executor.migration_plan(executor.loader.graph.leaf_nodes()), [])
    executor.apply_migration(executor.loader.project_state(), migration)


def indexes_of_due() -> list[str]:
    with connection.cursor() as cursor:
        found = connection.introspection.get_constraints(cursor, "app_task")
    return [name for name, it in found.items() if it["index"] and it["columns"] == ["due"]]


def rename_and_drop_an_index() -> None:
    expect(indexes_of_due(), ["by_time"])
    rename = migrations.RenameIndex("task", new_name="by_due", old_name="by_time")
    migrate("0002_index", rename, migrations.RemoveIndex("task", "by_due"))
    expect(indexes_of_due(), [])


def add_and_alter_fields() -> None:
    migrate(
        "0003_fields",
        migrations.AddField("task", "rank", models.IntegerField(db_default=7)),
        migrations.AlterField("task", "title", models.CharField(max_length=200)),
        migrations.AlterField("task", "token", models.UUIDField()),
    )
    task = Task.objects.create(title="x" * 200, token=TASK["token"], due=DUE)
    expect(Task.objects.raw("select id, rank from app_task where id = %s", [task.pk])[0].rank, 7)


ACTIONS = [
    log_in,
    continue_a_session,
    read_a_page,
    follow_a_redirect,
    search_pages,
    browse_the_admin,
    publish_a_page,
    edit_and_revert_a_page,
    approve_a_change,
    copy_and_move_a_page,
    delete_a_page,
    use_images_and_documents,
    add_a_user,
    find_a_task_by_each_field,
    compute_with_tasks,
    create_a_task,
    refuse_invalid_tasks,
    rename_and_drop_an_index,
    add_and_alter_fields,
]
