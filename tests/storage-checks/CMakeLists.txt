# Reference runs, emptying a sink, and the content of stored documents.
add_test(NAME storage_checks COMMAND Python3::Interpreter ${CMAKE_CURRENT_SOURCE_DIR}/storage_checks_suite.py
                                     $<TARGET_FILE:waggle>)
set_tests_properties(storage_checks PROPERTIES COST 20 TIMEOUT 300 LABELS integration)
wg_test(document_compare SOURCES test_document_compare.c DEPS sim_storage_checks)
wg_test(storage_patterns SOURCES test_patterns.c DEPS sim_storage_checks)
