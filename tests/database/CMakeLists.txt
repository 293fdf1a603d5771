# `sink.database`: its parts alone, and against real servers.
wg_test(database_url SOURCES test_url.c DEPS sim_database)
