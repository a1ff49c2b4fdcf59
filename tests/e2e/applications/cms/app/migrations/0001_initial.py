import uuid

from django.conf import settings
from django.db import migrations, models
from wagtail import blocks
from wagtail.fields import StreamField

PAGE = models.OneToOneField(
    "wagtailcore.page", models.CASCADE, auto_created=True, parent_link=True, primary_key=True
)


class Migration(migrations.Migration):
    initial = True
    dependencies = (
        ("wagtailcore", "0094_alter_page_locale"),
        migrations.swappable_dependency(settings.AUTH_USER_MODEL),
    )
    operations = (
        migrations.CreateModel(
            "Article",
            [("page_ptr", PAGE), ("body", StreamField([("text", blocks.CharBlock())], blank=True))],
            bases=("wagtailcore.page",),
        ),
        migrations.CreateModel(
            "Task",
            [
                ("id", models.BigAutoField(primary_key=True)),
                ("title", models.CharField(max_length=40)),
                ("token", models.UUIDField(unique=True, default=uuid.uuid4)),
                ("duration", models.DurationField(null=True)),
                ("details", models.JSONField(null=True)),
                ("is_done", models.BooleanField(default=False)),
                ("address", models.GenericIPAddressField(null=True)),
                ("price", models.DecimalField(max_digits=12, decimal_places=2, default=0)),
                ("attachment", models.BinaryField(null=True)),
                ("due", models.DateTimeField()),
                ("owner", models.ForeignKey(settings.AUTH_USER_MODEL, models.CASCADE, null=True)),
            ],
        ),
        migrations.AddIndex("Task", models.Index(fields=["due"], name="by_time")),
    )
