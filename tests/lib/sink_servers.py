"""Servers for tests: private instances on free loopback ports, started on first use.

They end with the current `scope`, or else with the process.
If the server is not installed, the test is skipped."""

import atexit
import contextlib
import functools
import os
import pwd
import random
import shutil
import signal
import socket
import subprocess
import tempfile
import time
from collections.abc import Callable, Iterator
from dataclasses import dataclass, field
from pathlib import Path
from typing import Any
from unittest import SkipTest

HOST = "127.0.0.1"
START_ATTEMPTS = 3  # another process may take the free port first
START_SECONDS = 60
# A shell makes its background jobs ignore SIGINT, and some servers keep that setting.
_ENDS_ON_INTERRUPT = ("env", "--default-signal=INT")


@dataclass(frozen=True)
class Server:
    port: int
    client: tuple[str, ...]  # a command that takes a query as further arguments

    @property
    def address(self) -> str:
        return f"{HOST}:{self.port}"

    def query(self, *words: str) -> str:
        done = subprocess.run([*self.client, *words], capture_output=True, text=True, check=False)
        if done.returncode != 0:
            raise RuntimeError(done.stderr + done.stdout)
        return done.stdout


@dataclass
class _Scope:
    results: dict[Any, Any] = field(default_factory=dict)
    cleanup: contextlib.ExitStack = field(default_factory=contextlib.ExitStack)


_scopes = [_Scope()]
atexit.register(_scopes[0].cleanup.close)


@contextlib.contextmanager
def scope() -> Iterator[None]:
    """Servers that are started inside it are new, and end with it."""
    _scopes.append(_Scope())
    try:
        yield
    finally:
        _scopes.pop().cleanup.close()


def once[**P, R](function: Callable[P, R]) -> Callable[P, R]:
    """Like functools.cache, for a function that starts or prepares a server of the scope."""

    @functools.wraps(function)
    def cached(*arguments: P.args, **options: P.kwargs) -> R:
        results, key = _scopes[-1].results, (function, arguments, *options.items())
        if key not in results:
            results[key] = function(*arguments, **options)
        result: R = results[key]
        return result

    return cached


def at_end(function: Callable[..., object], *arguments: object) -> None:
    """Calls it when the scope ends. Later ones are called first."""
    _scopes[-1].cleanup.callback(function, *arguments)


# Below Linux's ephemeral ports, which any connection could take before a slow server listens.
_UNTRIED_PORTS = iter(random.Random().sample(range(10000, 32768), 2000))


def free_port() -> int:
    for port in _UNTRIED_PORTS:
        with socket.socket() as probe, contextlib.suppress(OSError):
            probe.bind((HOST, port))
            return port
    raise RuntimeError("no free port was found")


def _account() -> dict[str, Any]:
    """Options for subprocess. PostgreSQL refuses to run as root."""
    if os.geteuid() != 0:
        return {}
    nobody = pwd.getpwnam("nobody")
    return {"user": nobody.pw_uid, "group": nobody.pw_gid, "extra_groups": []}


def _new_folder(owner: _Scope | None = None) -> Path:
    folder = Path(tempfile.mkdtemp(prefix="waggle-server-"))
    (owner or _scopes[-1]).cleanup.callback(shutil.rmtree, folder, ignore_errors=True)
    if _account():
        os.chown(folder, _account()["user"], _account()["group"])
    return folder


def _stop(process: subprocess.Popen[bytes]) -> None:
    process.send_signal(signal.SIGINT)  # PostgreSQL would wait for its clients after SIGTERM
    process.wait()


def _start(
    folder: Path, command: Callable[[int], list[str]], ready: str, *, as_caller: bool = False
) -> int:
    """Returns the port once the server has logged `ready`.

    `as_caller` is for a program in the caller's home folder, which other accounts may not read."""
    account = {} if as_caller else _account()
    log = folder / "log"
    for _ in range(START_ATTEMPTS):
        port = free_port()
        # The parent-death signal also ends the server if the test is killed.
        words = ["setpriv", "--pdeathsig", "INT", *command(port)]
        with log.open("wb") as out:
            process = subprocess.Popen(words, cwd=folder, stdout=out, stderr=out, **account)
        at_end(_stop, process)
        deadline = time.monotonic() + START_SECONDS
        while process.poll() is None and time.monotonic() < deadline:
            if ready in log.read_text(errors="replace"):
                return port
            time.sleep(0.02)
    raise RuntimeError(f"the server did not start:\n{log.read_text(errors='replace')}")


def postgres_program(name: str) -> str:
    packaged = sorted(Path("/usr/lib/postgresql").glob(f"*/bin/{name}"))
    found = str(packaged[-1]) if packaged else shutil.which(name)
    if found is None:
        raise SkipTest("tool: PostgreSQL is missing")
    return found


@functools.cache
def _original(create: Callable[[Path], object]) -> Path:
    folder = _new_folder(_scopes[0])
    create(folder)
    return folder


def _folder_from(create: Callable[[Path], object]) -> Path:
    """A new folder with the `data` that `create` puts into one. It runs once in each process."""
    folder = _new_folder()
    subprocess.run(["cp", "-a", _original(create) / "data", folder], check=True)
    return folder


def _initdb(folder: Path) -> None:
    create = ["-D", "data", "-U", "postgres", "-A", "trust", "-E", "UTF8", "--no-locale", "-N"]
    initdb = [postgres_program("initdb"), *create]
    subprocess.run(initdb, cwd=folder, stdout=subprocess.DEVNULL, check=True, **_account())


@once
def postgres(*settings: str) -> Server:
    """User and database are `postgres`, without a password. `settings` are NAME=VALUE.

    Example: `postgres().query("SELECT 1, 2")` returns the line "1 2"."""
    folder = _folder_from(_initdb)
    usual = [f"listen_addresses={HOST}", "unix_socket_directories=", "fsync=off", "autovacuum=off"]
    usual += ["wal_level=minimal", "max_wal_senders=0", "full_page_writes=off"]  # cheaper copies
    options = [f"--{setting}" for setting in (*usual, *settings)]
    program = [postgres_program("postgres"), "-D", "data", *options]
    port = _start(folder, lambda port: [*program, "-p", str(port)], "ready to accept connections")
    login = ("-h", HOST, "-p", str(port), "-U", "postgres")
    return Server(port, (postgres_program("psql"), *login, "-XAtq", "-F", " ", "-c"))


@once
def postgres_tls() -> tuple[str, ...]:
    """Settings for `postgres` that turn on TLS with a self-signed certificate."""
    folder = _new_folder()
    key = ["-newkey", "ec", "-pkeyopt", "ec_paramgen_curve:P-256", "-nodes", "-keyout", "key"]
    command = ["openssl", "req", "-x509", *key, "-subj", f"/CN={HOST}", "-out", "certificate"]
    subprocess.run(command, cwd=folder, capture_output=True, check=True, **_account())
    return ("ssl=on", f"ssl_key_file={folder}/key", f"ssl_cert_file={folder}/certificate")


@once
def pgbouncer(server: Server, target: str = "") -> Server:
    """It pools transactions for all databases. `target` may add settings such as `dbname=NAME`."""
    program = shutil.which("pgbouncer") or shutil.which("/usr/sbin/pgbouncer")
    if program is None:
        raise SkipTest("tool: PgBouncer is missing")
    folder = _new_folder()

    def command(port: int) -> list[str]:
        (folder / "ini").write_text(
            f"[databases]\n* = host={HOST} port={server.port} user=postgres {target}\n"
            f"[pgbouncer]\nlisten_addr = {HOST}\nlisten_port = {port}\nunix_socket_dir =\n"
            "auth_type = any\npool_mode = transaction\n"
        )
        return [program, "ini"]

    port = _start(folder, command, "process up")
    return Server(port, tuple(str(port) if x == str(server.port) else x for x in server.client))


@once
def redis() -> Server:
    """It also listens on ::1 if the machine has IPv6. Example: `redis().query("GET", "key")`."""
    if shutil.which("redis-server") is None or shutil.which("redis-cli") is None:
        raise SkipTest("tool: Redis is missing")
    program = ["redis-server", "--bind", HOST, "-::1", "--save", ""]
    port = _start(_new_folder(), lambda port: [*program, "--port", str(port)], "Ready to accept")
    return Server(port, ("redis-cli", "-h", HOST, "-p", str(port), "--raw"))


@once
def h2(*java: str) -> Server:
    """`java` has H2 on its class path. The database is `mem:test`, and the user `sa`."""
    program = [*java, f"-Dh2.bindAddress={HOST}", "org.h2.tools.Server", "-tcp", "-ifNotExists"]

    def command(port: int) -> list[str]:
        return [*_ENDS_ON_INTERRUPT, *program, "-tcpPort", str(port)]

    port = _start(_new_folder(), command, "TCP server running", as_caller=True)
    url = f"jdbc:h2:tcp://{HOST}:{port}/mem:test;DB_CLOSE_DELAY=-1"
    login = ("-url", url, "-user", "sa", "-password", "")
    return Server(port, (*java, "org.h2.tools.Shell", *login, "-sql"))


@once
def rabbitmq() -> Server:
    """User and password are `guest`. It has its own port mapper, and no command for queries."""
    program = Path("/usr/lib/rabbitmq/bin/rabbitmq-server")
    if not program.exists():
        raise SkipTest("tool: RabbitMQ is missing")
    folder = _new_folder()
    epmd = [*_ENDS_ON_INTERRUPT, "epmd", "-d", "-address", HOST, "-port"]
    mapper = _start(_new_folder(), lambda port: [*epmd, str(port)], "epmd running")
    erlang = "+S 1 +sbwt none +sbwtdcpu none +sbwtdio none -start_epmd false"

    def command(port: int) -> list[str]:
        settings = {
            "NODENAME": "waggle@localhost",
            "NODE_IP_ADDRESS": HOST,
            "NODE_PORT": port,
            "DIST_PORT": free_port(),
            "SERVER_ADDITIONAL_ERL_ARGS": f"{erlang} -kernel inet_dist_use_interface {{127,0,0,1}}",
            "LOGS": "-",
        }
        paths = ("MNESIA_BASE", "LOG_BASE", "ENABLED_PLUGINS_FILE", "CONFIG_FILE", "CONF_ENV_FILE")
        settings |= {name: folder / name.lower() for name in paths}
        variables = [f"RABBITMQ_{name}={value}" for name, value in settings.items()]
        variables += [f"HOME={folder}", f"ERL_EPMD_PORT={mapper}"]
        return [*_ENDS_ON_INTERRUPT, *variables, str(program)]

    return Server(_start(folder, command, "Server startup complete"), ())
