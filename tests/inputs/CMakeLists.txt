wg_suite(inputs inputs_suite.py ${waggle} SAMPLE full ENVIRONMENT PYTHONPATH=${PROJECT_SOURCE_DIR}/tests/suites)
