# `sink.database`: its parts alone, and against real servers.
wg_test(database_url SOURCES test_url.c DEPS sim_database)
wg_test(sink_cells SOURCES test_cells.c DEPS sim_sink_model ${ZLIB_LINK_LIBRARIES})
wg_test(mysql_statements SOURCES test_mysql_statements.c DEPS sim_wire)
wg_test(database_scopes SOURCES test_scopes.c DEPS sim_wire)
wg_test(mysql_names SOURCES test_mysql_names.c DEPS sim_wire)
pkg_check_modules(LIBMARIADB QUIET IMPORTED_TARGET libmariadb)
if(LIBMARIADB_FOUND)
  add_library(mariadb_exporter MODULE mariadb_exporter.c)
  target_include_directories(mariadb_exporter PRIVATE ${PROJECT_SOURCE_DIR}/engine/include)
  target_link_libraries(mariadb_exporter PRIVATE PkgConfig::LIBMARIADB)
  wg_link_as_is(mariadb_exporter)
  set(mariadb_exporter WAGGLE_MARIADB_EXPORTER=$<TARGET_FILE:mariadb_exporter>)
endif()

set(basics postgres_gets redis_gets misses_the_proxy)
wg_suite(database_basics database_suite.py ${waggle} ${basics} PART postgresql ONLY default)
wg_suite(database database_suite.py ${waggle} PART postgresql ONLY full SANITIZED TIMEOUT 1800
         ENVIRONMENT WITHOUT_PTRACE=$<TARGET_FILE:without_ptrace>)
add_executable(reopen_database reopen_database.c)
target_link_libraries(reopen_database PRIVATE sim_database)
wg_link_as_is(reopen_database)
wg_suite(database_revert revert_suite.py ${waggle} PART postgresql ONLY extended full
         ENVIRONMENT REOPEN_DATABASE=$<TARGET_FILE:reopen_database>)
wg_suite(sink_model_basics model_suite.py ${waggle} correct_projection dropped_entities PART postgresql ONLY extended)
wg_suite(sink_model model_suite.py ${waggle} PART postgresql ONLY full SANITIZED)
wg_suite(any_sink any_sink_suite.py ${waggle} PART postgresql ONLY full SANITIZED)
wg_suite(database_safety_basics safety_suite.py ${waggle} stop_the_run one_database PART postgresql ONLY extended)
wg_suite(database_safety safety_suite.py ${waggle} PART postgresql ONLY full SANITIZED TIMEOUT 1800)

wg_suite(mysql_database mysql_database_suite.py ${waggle} PART mysql ONLY full SANITIZED TIMEOUT 1800)
wg_suite(mysql_card mysql_card_suite.py ${waggle} PART mysql ONLY full SHARDS 3 PROCESSORS 2 TIMEOUT 1800
         ENVIRONMENT ${mariadb_exporter})
wg_suite(tcp_mongodb_database mongodb_database_suite.py ${waggle} PART mongodb ONLY full SANITIZED TIMEOUT 1800)
