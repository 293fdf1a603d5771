add_test(NAME bpmn_elements COMMAND Python3::Interpreter ${PROJECT_SOURCE_DIR}/tests/suites/bpmn_suite.py
                                    $<TARGET_FILE:waggle> $<$<BOOL:$<1:${WG_SANITIZE}>>:calls_>)
set_tests_properties(bpmn_elements PROPERTIES TIMEOUT 900 LABELS suite)
