"""One day of a Wagtail site: the migrations of the installed release, then the work of its editors."""

import os
import sys
from importlib.metadata import version
from typing import Any
from urllib.parse import urlsplit

import django
from django.apps import apps
from django.conf import settings
from django.core.management import call_command

CORE = "wagtail.core" if version("wagtail").startswith("2.") else "wagtail"
WAGTAIL_APPS = ["contrib.forms", "contrib.redirects", "embeds", "users", "documents", "images"]
DJANGO_APPS = ["auth", "contenttypes", "sessions", "postgres"]


def configure() -> None:
    url = urlsplit(os.environ["DATABASE_URL"])
    database = {
        "ENGINE": "django.db.backends.postgresql",
        "NAME": url.path.lstrip("/"),
        "USER": url.username,
        "HOST": url.hostname,
        "PORT": url.port,
    }
    settings.configure(
        ALLOWED_HOSTS=["localhost"],
        DATABASES={"default": database},
        INSTALLED_APPS=[
            *(f"wagtail.{name}" for name in [*WAGTAIL_APPS, "search", "admin"]),
            CORE,
            "taggit",
            *(f"django.contrib.{name}" for name in DJANGO_APPS),
        ],
        ROOT_URLCONF=f"{CORE}.urls",
        SECRET_KEY="only for tests",
        STATIC_URL="/static/",
        TIME_ZONE="Asia/Tokyo",
        USE_TZ=True,
    )
    django.setup()


def publish(page: Any, user: Any) -> None:
    page.save_revision(user=user, log_action=True).publish(user=user)


def edit(day: int) -> None:
    page_model = apps.get_model("wagtailcore.Page")
    users = apps.get_model("auth.User").objects
    # The same name comes back under a new id.
    users.filter(username=f"editor{day % 2}").delete()
    user = users.create(username=f"editor{day % 2}", email=f"é{day}@example.com", is_superuser=True)
    user.groups.add(apps.get_model("auth.Group").objects.get(name="Editors"))
    pages = page_model.objects
    for number in range(6):
        page = page_model(title=f"Day {day} 🌙 {number}", slug=f"day-{day}-{number}")
        publish(pages.get(depth=2).add_child(instance=page), user)
    if day < 2:
        return
    changed = pages.get(slug=f"day-{day - 1}-0")
    changed.title += ", it's corrected"
    publish(changed, user)
    pages.get(slug=f"day-{day - 1}-1").move(pages.get(slug=f"day-{day}-5"), pos="last-child")
    pages.get(slug=f"day-{day - 1}-2").unpublish(user=user)
    pages.get(slug=f"day-{day - 2}-5").delete()


configure()
call_command("migrate", verbosity=0, skip_checks=True)
edit(int(sys.argv[1]))
