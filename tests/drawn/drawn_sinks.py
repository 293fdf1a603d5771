"""Prepares the sink of a drawn exporter, as its user would."""

import contextlib
import shlex
import sys
import threading
from collections.abc import Iterator
from pathlib import Path
from typing import Any

from drawn_sql import Dialect

sys.path.append(str(Path(__file__).resolve().parents[1] / "lib"))
import mysql_servers  # type: ignore
import sink_servers  # type: ignore

Json = dict[str, Any]
Setup = tuple[list[str], dict[str, str]]  # Waggle's options, and the exporter's args

GENERATED = ("surrogate", "created", "updated")
SERVER_ARGS = {
    name: f"${{sink.{name}}}" for name in ("host", "port", "database", "user", "password")
}
STARTING = threading.Lock()


def is_bytes(table: Json, role: str) -> bool:
    if role == "payload":
        return table["encoding"] in ("gzip", "binary")
    return role == "surrogate" and table["surrogate"] == "uuid-bytes"


def rows_query(sql: Dialect, table: Json) -> str:
    def names(roles: list[str]) -> str:
        return f"ARRAY[{', '.join(sql.literal(table['columns'][role]) for role in roles)}]::text[]"

    def cell(role: str) -> str:
        column = sql.column(table, role)
        value = f"encode({column}, 'hex')" if is_bytes(table, role) else column
        return f"{sql.literal(table['columns'][role])}, {value}"

    roles = list(table["columns"])
    members = {
        "table": sql.literal(table["name"]),
        "row": f"json_build_object({', '.join(map(cell, roles))})",
        "key": names(table["key"] or ["surrogate"]),
        "hex": names([role for role in roles if is_bytes(table, role)]),
        "generated": names([role for role in roles if role in GENERATED]),
    }
    pairs = ", ".join(f"'{name}', {value}" for name, value in members.items())
    return f"SELECT json_build_object({pairs}) FROM {sql.quoted(table['name'])}"


def sqlite_rows_query(sql: Dialect, table: Json) -> str:
    names = {role: sql.literal(name) for role, name in table["columns"].items()}
    cells = [
        f"{name}, {'hex' * is_bytes(table, role)}({sql.column(table, role)})"
        for role, name in names.items()
    ]
    lists = {
        "key": table["key"] or ["surrogate"],
        "hex": [role for role in names if is_bytes(table, role)],
        "generated": [role for role in names if role in GENERATED],
    }
    pairs = [f"'table', {sql.literal(table['name'])}", f"'row', json_object({', '.join(cells)})"]
    for member, roles in lists.items():
        pairs.append(f"'{member}', json_array({', '.join(names[role] for role in roles)})")
    return f"SELECT json_object({', '.join(pairs)}) FROM {sql.quoted(table['name'])}"


def state_query(sql: Dialect, table: Json) -> str:
    cells = [
        f"hex({sql.column(table, role)})" if is_bytes(table, role) else sql.column(table, role)
        for role in table["columns"]
        if role not in GENERATED
    ]
    name = table["name"]
    return f"SELECT {sql.literal(name)}, {', '.join(cells)} FROM {sql.quoted(name)}"


def in_files(description: Json) -> Setup:
    args, sql = {"folder": "${run.folder}"}, Dialect(description)
    if description["server"] == "files":
        command = "find \"${run.folder}\" -name '*.ndjson' -exec cat {} +"
        return ["--contents", command], args
    first = description["tables"][0]
    if description["read_by"] == "contents":
        queries = [f"SELECT {sql.column(first, 'payload')} FROM {sql.quoted(first['name'])}"]
    else:
        query = sqlite_rows_query if description["read_by"] == "rows" else state_query
        queries = [query(sql, table) for table in sql.tables()]
    file = '"${run.folder}/sink.db"'
    is_empty = f'test ! -s {file} || test -z "$(sqlite3 {file} .tables)"'
    command = f"{is_empty} || sqlite3 {file} {shlex.quote(';'.join(queries))}"
    return [f"--{description['read_by']}", command], args


def through_rows(description: Json, server: sink_servers.Server, database: str) -> Setup:
    sql = Dialect(description)
    client = [server.client[0], "-d", database, *server.client[1:]]
    rows = " UNION ALL ".join(rows_query(sql, table) for table in sql.tables())
    clear = ";".join(f"DELETE FROM {sql.quoted(table['name'])}" for table in sql.tables())
    options = ["--proxy", server.address, "--rows", shlex.join([*client, rows])]
    options += ["--clear", shlex.join([*client, clear])]
    return options, SERVER_ARGS | {"database": database, "user": "postgres", "password": ""}


def users_schema(description: Json) -> list[str]:
    return Dialect(description).schema() if description["schema_by"] == "user" else []


@contextlib.contextmanager
def in_postgresql(description: Json, database: str) -> Iterator[Setup]:
    with STARTING:
        server = sink_servers.postgres()
    statements = [word for sql in users_schema(description) for word in ("-c", sql)]
    server.query(f"CREATE DATABASE {database}", "-c", f"\\connect {database}", *statements)
    url = f"postgresql://postgres:{description['password']}@{server.address}/{database}"
    if description["read_by"] == "rows":
        yield through_rows(description, server, database)
    else:
        yield ["--database", url], SERVER_ARGS
    server.query(f"DROP DATABASE {database} WITH (FORCE)")


@contextlib.contextmanager
def in_mariadb(description: Json, database: str) -> Iterator[Setup]:
    with STARTING:
        server = mysql_servers.mariadb("max-allowed-packet=16M")  # its default
    password, user = description["password"], f"{database}@localhost"
    statements = [f"CREATE USER {user} IDENTIFIED BY '{password}'", f"GRANT ALL ON *.* TO {user}"]
    statements += [f"CREATE DATABASE {database}", f"USE {database}", *users_schema(description)]
    server.query(";".join(statements))
    url = f"mariadb://{database}:{password}@{server.address}/{database}"
    yield ["--database", url], SERVER_ARGS
    server.query(f"DROP DATABASE {database}; DROP USER {user}")


@contextlib.contextmanager
def in_redis(description: Json, user: str) -> Iterator[Setup]:
    with STARTING:
        server = sink_servers.redis()
    server.query("ACL", "SETUSER", user, "on", f">{description['password']}", "~*", "&*", "+@all")
    yield ["--database", f"redis://{user}:{description['password']}@{server.address}"], SERVER_ARGS
    server.query("ACL", "DELUSER", user)


def prepared(description: Json) -> contextlib.AbstractContextManager[Setup]:
    """Each server is started once, when the first draw needs it."""
    servers = {"postgresql": in_postgresql, "mariadb": in_mariadb, "redis": in_redis}
    if description["server"] in servers:
        return servers[description["server"]](description, f"orders{description['seed']}")
    return contextlib.nullcontext(in_files(description))
