# `sink.database`: its parts alone, and against real servers.
wg_test(database_url SOURCES test_url.c DEPS sim_database)
add_test(NAME database COMMAND Python3::Interpreter ${CMAKE_CURRENT_SOURCE_DIR}/database_suite.py $<TARGET_FILE:waggle>)
set_tests_properties(database PROPERTIES TIMEOUT 600 LABELS integration)
add_test(NAME tcp_mongodb_database
         COMMAND Python3::Interpreter ${CMAKE_CURRENT_SOURCE_DIR}/mongodb_database_suite.py $<TARGET_FILE:waggle>)
set_tests_properties(tcp_mongodb_database PROPERTIES TIMEOUT 900 LABELS integration)
