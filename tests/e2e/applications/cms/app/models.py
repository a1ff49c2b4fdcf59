import uuid

from django.conf import settings
from django.db import models
from wagtail import blocks
from wagtail.fields import StreamField
from wagtail.models import Page


class Article(Page):
    body = StreamField([("text", blocks.CharBlock())], blank=True)

    content_panels = (*Page.content_panels, "body")


class Task(models.Model):
    """Has the fields that Django stores differently in each database."""

    title = models.CharField(max_length=40)
    token = models.UUIDField(unique=True, default=uuid.uuid4)
    duration = models.DurationField(null=True)
    details = models.JSONField(null=True)
    is_done = models.BooleanField(default=False)
    address = models.GenericIPAddressField(null=True)
    price = models.DecimalField(max_digits=12, decimal_places=2, default=0)
    attachment = models.BinaryField(null=True)
    due = models.DateTimeField()
    owner = models.ForeignKey(settings.AUTH_USER_MODEL, models.CASCADE, null=True)

    class Meta:
        indexes = (models.Index(fields=["due"], name="by_time"),)
