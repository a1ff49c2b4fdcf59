"""What the site has before the move, and what its users write meanwhile."""

import io
import json
from datetime import UTC, datetime, timedelta
from decimal import Decimal
from pathlib import Path
from uuid import UUID

from app.models import Article, Task
from django.apps import apps
from django.contrib.auth.models import Group, User
from django.core.files.base import ContentFile
from django.core.files.images import ImageFile
from django.db import transaction
from django.test import Client
from PIL import Image as Picture
from wagtail.contrib.redirects.models import Redirect
from wagtail.documents.models import Document
from wagtail.images.models import Image
from wagtail.models import GroupCollectionPermission, Page, Site

PASSWORD = "only for tests"
SESSION_FILE = Path("session")
DUE = datetime(2026, 3, 29, 1, 30, 0, 123456, UTC)
TASK = {
    "title": "Grüße 🙂",
    "token": UUID("00112233-4455-6677-8899-aabbccddeeff"),
    "duration": timedelta(seconds=90),
    "details": {"size": 3, "tags": ["a", "é"], "note": 'a "b" \\ c', "none": None},
    "is_done": True,
    "address": "2001:db8::1",
    "price": Decimal("1234567890.10"),
    "attachment": bytes(range(256)),
    "due": DUE,
}
EDGES: list[dict[str, object]] = [
    {"duration": timedelta(microseconds=-1), "details": "a string", "address": "192.0.2.1"},
    {"duration": timedelta(days=40_000, microseconds=1), "details": [1, 2.5], "attachment": b""},
    {"duration": timedelta(0), "details": '{"looks": "like JSON"}', "price": Decimal("-0.01")},
    # SQLite takes these digits for a number unless the column is text.
    {"token": UUID("12345678901234567890123456789012"), "details": 7},
    {"details": True, "address": "::ffff:192.0.2.1"},
]


def publish(parent: Page, slug: str, text: str) -> Article:
    page = Article(title=slug.title(), slug=slug, body=[("text", text)], live=False)
    parent.add_child(instance=page)
    page.save_revision(log_action=True).publish()
    return Article.objects.get(pk=page.pk)


def create_picture(name: str) -> ImageFile:
    data = io.BytesIO()
    Picture.new("RGB", (40, 20), "teal").save(data, "PNG")
    return ImageFile(data, name=name)


def change_seeded_rows() -> None:
    """Makes the rows that migrations insert conflict with those of a new installation."""
    for old, new in [("Editors", "-"), ("Moderators", "Editors"), ("-", "Moderators")]:
        Group.objects.filter(name=old).update(name=new)
    GroupCollectionPermission.objects.all().delete()


def seed() -> None:
    change_seeded_rows()
    admin = User.objects.create_superuser("admin", "admin@example.com", PASSWORD)
    client = Client()
    client.force_login(admin)
    SESSION_FILE.write_text(client.cookies["sessionid"].value)

    home = Site.objects.get().root_page
    news = publish(home, "news", "Aardvarks are back")
    for slug in ["spring", "summer", "autumn"]:
        publish(news, slug, f"All about {slug}")
    publish(home, "diary", "Changes all the time")
    Redirect.add_redirect("/old-news", news)
    Image.objects.create(title="Logo", file=create_picture("logo.png")).tags.add("brand")
    Document.objects.create(title="Terms", file=ContentFile(b"No refunds", name="terms.txt"))

    Task.objects.create(**TASK, owner=admin)
    for fields in EDGES:
        Task.objects.create(title="edge", due=DUE + timedelta(days=1), **fields)
    # Enough rows for more than one batch.
    Task.objects.bulk_create(
        Task(title="bulk", due=DUE + timedelta(days=2), duration=timedelta(hours=n), details=[n])
        for n in range(3000)
    )


@transaction.atomic
def write_round(number: int) -> None:
    user = User.objects.create_user(f"visitor{number}")
    due = DUE + timedelta(days=3, seconds=number)
    Task.objects.create(title="live", due=due, duration=timedelta(minutes=number), owner=user)
    Task.objects.filter(owner__username=f"visitor{number - 1}").update(details={"round": number})
    diary = Article.objects.get(slug="diary")
    publish(diary, f"day-{number}", f"Round {number}")
    if number % 3 == 2:
        User.objects.get(username=f"visitor{number - 2}").delete()
        Article.objects.get(slug=f"day-{number - 2}").delete()


def to_json(value: object) -> object:
    if isinstance(value, bytes | memoryview):
        return bytes(value).hex()
    if hasattr(value, "raw_data"):
        return list(value.raw_data)
    return repr(value)


def dump() -> None:
    """Prints every row as the ORM reads it, except for the search index."""
    for model in apps.get_models(include_auto_created=True):
        if model._meta.app_label == "wagtailsearch":
            continue
        for row in model._base_manager.values():
            print(model._meta.label, json.dumps(row, default=to_json, sort_keys=True))
