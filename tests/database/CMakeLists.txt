# `sink.database`: its parts alone, and against real servers.
wg_test(database_url SOURCES test_url.c DEPS sim_database)
wg_test(mysql_names SOURCES test_mysql_names.c DEPS sim_wire)
foreach(suite mysql_database mysql_card)
  add_test(NAME ${suite} COMMAND Python3::Interpreter ${CMAKE_CURRENT_SOURCE_DIR}/${suite}_suite.py $<TARGET_FILE:waggle>)
  set_tests_properties(${suite} PROPERTIES TIMEOUT 3600 LABELS integration)
endforeach()
pkg_check_modules(LIBMARIADB QUIET IMPORTED_TARGET libmariadb)
if(LIBMARIADB_FOUND)
  add_library(mariadb_exporter MODULE mariadb_exporter.c)
  target_include_directories(mariadb_exporter PRIVATE ${PROJECT_SOURCE_DIR}/engine/include)
  target_link_libraries(mariadb_exporter PRIVATE PkgConfig::LIBMARIADB)
  wg_link_as_is(mariadb_exporter)
  set_tests_properties(mysql_card PROPERTIES COST 1500 ENVIRONMENT WAGGLE_MARIADB_EXPORTER=$<TARGET_FILE:mariadb_exporter>)
endif()
add_test(NAME database COMMAND Python3::Interpreter ${CMAKE_CURRENT_SOURCE_DIR}/database_suite.py $<TARGET_FILE:waggle>)
# The part of that suite which the default tier runs.
add_test(NAME database_basics COMMAND Python3::Interpreter ${CMAKE_CURRENT_SOURCE_DIR}/database_suite.py
                                      $<TARGET_FILE:waggle> postgres_gets redis_gets misses_the_proxy)
set_tests_properties(database database_basics PROPERTIES TIMEOUT 600 LABELS integration)
set_tests_properties(database PROPERTIES TIMEOUT 1800 ENVIRONMENT WITHOUT_PTRACE=$<TARGET_FILE:without_ptrace>)
add_test(NAME tcp_mongodb_database
         COMMAND Python3::Interpreter ${CMAKE_CURRENT_SOURCE_DIR}/mongodb_database_suite.py $<TARGET_FILE:waggle>)
set_tests_properties(tcp_mongodb_database PROPERTIES TIMEOUT 900 LABELS integration)
