"""The query for the columns of a PostgreSQL database is planned once for each connection."""

import database_suite
import pytest
import sink_servers
from tcp_runs import Run

pytestmark = [pytest.mark.slow, pytest.mark.usefixtures("own_servers")]
STATISTICS = ("shared_preload_libraries=pg_stat_statements", "pg_stat_statements.track_planning=on")
COUNTS = """SELECT sum(plans), sum(calls), count(*) FILTER (WHERE query ~ '^PREPARE')
    FROM pg_stat_statements WHERE query ~ 'only_if_key'"""


@pytest.mark.parametrize("through_a_pooler", [False, True])
def test_the_plan_is_reused_but_never_left_in_a_pooled_session(through_a_pooler):
    server = sink_servers.postgres(*STATISTICS)
    server.query("CREATE EXTENSION IF NOT EXISTS pg_stat_statements")
    server.query(f"CREATE DATABASE pooled_{through_a_pooler}")
    server.query("SELECT pg_stat_statements_reset()")
    entrance = sink_servers.pgbouncer(server) if through_a_pooler else server
    url = f"postgresql://postgres@{entrance.address}/pooled_{through_a_pooler}".lower()
    Run(database_suite.exporter(url, types=["JOB"])).passes()
    plans, calls, prepared = map(int, server.query(COUNTS).split())
    if through_a_pooler:
        assert calls > 0 and prepared == 0
    else:
        assert 2 * plans < calls and prepared > 0
