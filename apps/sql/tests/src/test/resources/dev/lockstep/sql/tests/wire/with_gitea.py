"""Installs Gitea, makes a repository, files issues and comments concurrently, and reads pages."""
import http.client
import json
import os
import pwd
import shutil
import socket
import subprocess
import tempfile
import time
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

env = os.environ
program = shutil.which("gitea")
user = pwd.getpwuid(os.getuid())
if user.pw_uid == 0:
    # Gitea does not run as root, and another user may not reach root's folders.
    user = pwd.getpwnam("nobody")
    home = tempfile.TemporaryDirectory()
    program = shutil.copy(program, home.name)
    os.chown(home.name, user.pw_uid, user.pw_gid)
    os.chdir(home.name)
    os.setgroups([])
    os.setgid(user.pw_gid)
    os.setuid(user.pw_uid)
with socket.create_server(("127.0.0.1", 0)) as free:
    port = free.getsockname()[1]
Path("app.ini").write_text(f"""
RUN_USER = {user.pw_name}
[server]
HTTP_ADDR = 127.0.0.1
HTTP_PORT = {port}
DISABLE_SSH = true
OFFLINE_MODE = true
[database]
DB_TYPE = postgres
HOST = {env["PGHOST"]}:{env["PGPORT"]}
NAME = {env["PGDATABASE"]}
USER = {env["PGUSER"]}
PASSWD = {env["PGPASSWORD"]}
DB_RETRIES = 1
[security]
INSTALL_LOCK = true
[oauth2]
ENABLED = false
[indexer]
ISSUE_INDEXER_TYPE = db
[cron.update_checker]
ENABLED = false
[log]
LEVEL = Warn
""")
env.update(HOME=os.getcwd(), USER=user.pw_name)
GITEA = [program, "--work-path", os.getcwd(), "--config", os.path.abspath("app.ini")]


def admin(arguments):
    done = subprocess.run(GITEA + ["admin", *arguments.split()], capture_output=True, text=True)
    assert done.returncode == 0, done.stdout + done.stderr
    return done.stdout


def request(method, path, body=None, **headers):
    connection = http.client.HTTPConnection("127.0.0.1", port)
    connection.request(method, path, body, {"Content-Type": "application/json", **headers})
    response = connection.getresponse()
    text = response.read().decode()
    assert response.status < 300, (path, response.status, text[:500])
    return text


def await_start(server):
    while server.poll() is None:
        try:
            return request("GET", "/api/healthz")
        except ConnectionRefusedError:
            time.sleep(0.2)
    raise AssertionError("Gitea has ended")


def use():
    admin("user create --username ada --random-password --email ada@example.org --must-change-password=false")
    token = admin("user generate-access-token --username ada --scopes all --raw").split()[-1]

    def api(method, path, **body):
        return json.loads(request(method, "/api/v1" + path, json.dumps(body), Authorization="token " + token))

    print(api("POST", "/user/repos", name="notes", auto_init=True, readme="Default")["full_name"])
    issues = "/repos/ada/notes/issues"
    with ThreadPoolExecutor(2) as pool:
        print("numbers", sorted(pool.map(lambda n: api("POST", issues, title=f"Task {n}")["number"], range(4))))
        list(pool.map(lambda n: api("POST", issues + "/1/comments", body=f"Remark {n}"), range(4)))
    print("comments", len(api("GET", issues + "/1/comments")))
    print(api("PATCH", issues + "/2", state="closed")["state"])
    for page, text in [("", "README.md"), ("/issues", "Task"), ("/issues/1", "Remark 3")]:
        assert text in request("GET", "/ada/notes" + page), page


with open("web.log", "w") as log, subprocess.Popen(GITEA + ["web"], stdout=log, stderr=log) as web:
    try:
        await_start(web)
        use()
    except Exception:
        print(Path("web.log").read_text())
        raise
    finally:
        web.kill()
