add_test(NAME inputs COMMAND Python3::Interpreter ${CMAKE_CURRENT_SOURCE_DIR}/inputs_suite.py
                             $<TARGET_FILE:waggle>)
set_tests_properties(inputs PROPERTIES TIMEOUT 900 ENVIRONMENT PYTHONPATH=${PROJECT_SOURCE_DIR}/tests/suites)
