wg_suite(bpmn_elements ../suites/bpmn_suite.py ${waggle} SAMPLE full calls_)
