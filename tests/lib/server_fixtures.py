"""Fixtures for tests with real servers. tests/conftest.py loads them.

Each server is new for the file that asks for it, and ends with that file."""

import mongodb_server
import mysql_servers
import pytest
import sink_servers


@pytest.fixture(scope="module")
def own_servers():
    """For a file that calls sink_servers.py itself: it shares no server with other files."""
    with sink_servers.scope():
        yield


@pytest.fixture
def postgresql(own_servers):
    return sink_servers.postgres()


@pytest.fixture
def redis(own_servers):
    return sink_servers.redis()


@pytest.fixture
def mariadb(own_servers):
    return mysql_servers.mariadb()


@pytest.fixture
def mongodb(own_servers):
    return mongodb_server.replica_set()
