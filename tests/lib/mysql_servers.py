"""MariaDB for tests, started like the servers of sink_servers.py.

If WAGGLE_TEST_MYSQLD names the program of a MySQL server, that one is started instead."""

import contextlib
import os
import shutil
import signal
import subprocess
from pathlib import Path
from unittest import SkipTest

from sink_servers import HOST, Server, _account, _folder_from, _start, at_end, once

MYSQLD = os.environ.get("WAGGLE_TEST_MYSQLD")
USUAL = (
    f"bind-address={HOST}",
    "socket=socket",
    "skip-log-bin",
    "innodb-flush-log-at-trx-commit=0",
    "innodb-buffer-pool-size=64M",
    "max-allowed-packet=64M",
    "local-infile=1",
    *(("mysqlx=off", "performance-schema=off") if MYSQLD else ("innodb-log-file-size=32M",)),
)


def _program(name: str) -> str:
    found = shutil.which(name) or shutil.which(name, path="/usr/sbin")
    if found is None:
        raise SkipTest("tool: MariaDB is missing")
    return found


def _kill(pid_file: Path) -> None:
    with contextlib.suppress(FileNotFoundError, ProcessLookupError):  # a test may have stopped it
        os.kill(int(pid_file.read_text()), signal.SIGKILL)


def _options(folder: Path, *settings: str) -> list[str]:
    options = ["--no-defaults", f"--datadir={folder}/data", f"--pid-file={folder}/pid"]
    options += [f"--tmpdir={folder}"]  # a server that starts deletes temporary tables there
    return options + [f"--{setting}" for setting in (*USUAL, *settings)]


def _install(folder: Path) -> None:
    if MYSQLD:
        create = [MYSQLD, *_options(folder), "--initialize-insecure"]
    else:
        accounts = ["--auth-root-authentication-method=normal", "--skip-test-db"]
        create = [_program("mariadb-install-db"), *_options(folder), *accounts]
    subprocess.run(create, cwd=folder, capture_output=True, check=True, **_account())


@once
def mariadb(*settings: str) -> Server:
    """The user `root` has no password. `settings` are NAME=VALUE.

    Example: `mariadb().query("SELECT 1, 2")` returns a line with a tab between the numbers."""
    folder = _folder_from(_install)
    options = _options(folder, *settings)
    # The server ignores the SIGINT that ends the other ones.
    program = ["setpriv", "--pdeathsig", "KILL", MYSQLD or _program("mariadbd"), *options]
    port = _start(folder, lambda port: [*program, f"--port={port}"], "ready for connections")
    at_end(_kill, folder / "pid")
    login = ("--no-defaults", "-h", HOST, "-P", str(port), "-u", "root")
    return Server(port, (_program("mariadb"), *login, "-NBe"))
