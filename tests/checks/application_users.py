"""Creates each user that the manual's guides create for an application, and runs BullMQ, Sidekiq and Celery as that user.

The frameworks have their default settings. They must get no refusal, and must not appear among the failing clients.
"""
import itertools
import re
from typing import NamedTuple

from rig import ROOT, Rig
from rig.libraries import Run, command_of
from rig.servers import start_server

FRAMEWORKS = "bullmq", "sidekiq", "celery"
PEOPLE = "admin", "support"  # These users are not for applications.
PASSWORD = "a-password-for-this-check"


class User(NamedTuple):
    page: str
    name: str
    rules: list[str]  # Without the password.


def users_of_the_manual() -> list[User]:
    """The reference is left out, because its users are those of tools, or show what a command refuses."""
    users = []
    for page in sorted(ROOT.glob("docs/*/*.md")):
        for name, rest in re.findall(r"ACL SETUSER (\w+) on (.*)", page.read_text()):
            words = itertools.takewhile(re.compile("[>~%&+-]|reset|all").match, (word.strip("'\"`") for word in rest.split()))
            if name not in PEOPLE and page.parent.name != "reference":
                users.append(User(str(page.relative_to(ROOT / "docs")), name, [word for word in words if word[0] != ">"]))
    return users


def application_users(rig: Rig) -> None:
    users = users_of_the_manual()
    pages = [user.page for user in users]
    assert {"operate/security.md", "start/connect.md", "start/secured-cluster.md"} <= set(pages), f"a user is missing: {pages}"
    rig.option("--pages", pages, "the pages whose users run", choices=pages)
    options = rig.parse()
    commands = {framework: command_of(rig, framework) for framework in FRAMEWORKS}
    node = start_server(rig, "node", "--proxy-port", proxy_port := next(rig.ports))
    node.call("ACL", "SETUSER", "admin", "on", f">{PASSWORD}", "~*", "&*", "+@all")
    node.login = {"username": "admin", "password": PASSWORD}
    for number, user in enumerate(user for user in users if user.page in options.pages):
        for reset in "ACL SETUSER default reset", "ACL LOG RESET", "FLUSHALL", "SCRIPT FLUSH", "CONFIG RESETSTAT":
            node.call(*reset.split())
        node.call("ACL", "SETUSER", user.name, "reset", "on", f">{PASSWORD}", *user.rules)
        failures = []
        for framework, command in commands.items():
            run = Run(rig, framework, str(number), command, proxy_port, login=f"{user.name}:{PASSWORD}@")
            failure = run.finish()
            print(f"{user.page}: {framework} as {user.name}: {failure or f'{run.steps()} jobs'}")
            failures += [f"{framework}: {failure}"] * bool(failure)
        failures += [f"refused: {entry}" for entry in node.call("ACL", "LOG")]
        failures += [f"failing client: {source}" for source in node.call("INFO", "errorsources").values()]
        rig.verdict.failures += [f"{user.page}: {failure}" for failure in failures]
