"""A project in local time: migrations, the admin's user form, dumpdata and loaddata."""
import os
import sys
from datetime import datetime
from pathlib import Path

import django
from django.apps import apps
from django.conf import settings
from django.core.management import call_command
from django.test import Client

MIGRATIONS = [
    """
    CreateModel("Room", [("id", AutoField(primary_key=True))]),
    CreateModel("Event", [("id", AutoField(primary_key=True)), ("title", TextField(null=True)),
                          ("starts", DateTimeField())]),
    RunPython(lambda apps, _: apps.get_model("diary.Event").objects.create(starts="2024-01-01 08:00"))
    """,
    """
    AddField("Event", "room", ForeignKey("diary.Room", CASCADE, null=True)),
    AddField("Event", "spare", ForeignKey("diary.Room", CASCADE, null=True, related_name="+"))
    """,
    'RemoveField("Event", "spare")',
    'AlterField("Event", "title", TextField(default="Untitled"))',
]
Path("diary/migrations").mkdir(parents=True)
Path("diary/migrations/__init__.py").touch()
for number, operations in enumerate(MIGRATIONS):
    Path(f"diary/migrations/step{number}.py").write_text(f"""
from django.db.migrations import *
from django.db.models import *
class Migration(Migration):
    dependencies = {[("diary", f"step{number - 1}")] if number else []}
    operations = [{operations}]
""")
Path("diary/models.py").write_text("""
from django.db import models
class Event(models.Model):
    title = models.TextField(default="Untitled")
    starts = models.DateTimeField()
    room = models.ForeignKey("Room", models.CASCADE, null=True)
class Room(models.Model):
    pass
""")
Path("diary/urls.py").write_text("""
from django.contrib import admin
from django.urls import path
urlpatterns = [path("admin/", admin.site.urls)]
""")


def contrib(*names):
    return ["django.contrib." + name for name in names]


sys.path.insert(0, os.getcwd())
settings.configure(
    SECRET_KEY="test",
    ALLOWED_HOSTS=["testserver"],
    ROOT_URLCONF="diary.urls",
    STATIC_URL="/static/",
    USE_TZ=False,
    TIME_ZONE="Europe/Berlin",
    DEFAULT_AUTO_FIELD="django.db.models.AutoField",
    DATABASES={"default": {"ENGINE": "django.db.backends.postgresql", "NAME": os.environ["PGDATABASE"]}},
    PASSWORD_HASHERS=contrib("auth.hashers.MD5PasswordHasher"),
    INSTALLED_APPS=contrib("admin", "auth", "contenttypes", "sessions", "messages") + ["diary"],
    MIDDLEWARE=contrib("sessions.middleware.SessionMiddleware", "auth.middleware.AuthenticationMiddleware",
                       "messages.middleware.MessageMiddleware"),
    TEMPLATES=[{
        "BACKEND": "django.template.backends.django.DjangoTemplates",
        "APP_DIRS": True,
        "OPTIONS": {"context_processors": contrib("auth.context_processors.auth")},
    }],
)
del os.environ["PGTZ"]  # So that Django sets the session's zone itself.
django.setup()
call_command("migrate")
User, Group, Event, Room = map(apps.get_model, ["auth.User", "auth.Group", "diary.Event", "diary.Room"])

User.objects.create_superuser("admin", password="secret")
ada = User.objects.create_user("ada")
editors = Group.objects.create(name="editors")
browser = Client()
assert browser.post("/admin/login/", {"username": "admin", "password": "secret"}).status_code == 302
form = f"/admin/auth/user/{ada.pk}/change/"
print("choices", browser.get(form).content.count(b"<option"))
filled = {"username": "ada", "groups": [editors.pk], "date_joined_0": "2024-07-01", "date_joined_1": "09:00"}
assert browser.post(form, filled).status_code == 302
print("groups", [group.name for group in ada.groups.all()])

event = Event.objects.create(title="Talk", starts=datetime(2024, 7, 1, 9), room=Room.objects.create())
for _ in range(2):
    event.refresh_from_db()
    event.save()
print("at nine", Event.objects.filter(starts__hour=9).count())

# An event comes before its room, so loading depends on deferred constraints.
call_command("dumpdata", "diary", "auth.Group", output="data.json")
print(Path("data.json").read_text())
Event.objects.all().delete()
Room.objects.all().delete()
call_command("loaddata", "data.json")
print("starts", Event.objects.get(title="Talk").starts, "next room", Room.objects.create().pk)
