"""Django's commands, and `install`, `write`, `dump` and `act` for the test."""

import os
import sys

import django
from django.core.management import call_command, execute_from_command_line

from harness import run_actions, write_until_stopped


def main() -> None:
    os.environ["DJANGO_SETTINGS_MODULE"] = "settings"
    django.setup()
    # Models can be imported only after the setup.
    import actions
    import content

    match sys.argv[1]:
        case "install":
            call_command("migrate", verbosity=0)
            content.seed()
        case "write":
            write_until_stopped(content.write_round)
        case "dump":
            content.dump()
        case "act":
            run_actions(actions.ACTIONS)
        case _:
            execute_from_command_line()


main()
