# Exporters that are programs or JARs. What needs Node.js, Go or Java is run by script/test-languages.
wg_test(spring SOURCES test_spring.c DEPS sim_scenario)
set(here ${CMAKE_CURRENT_SOURCE_DIR})
if(WG_SANITIZE)
  set(cases in_an_entry in_a_brokers_file metadata) # parts of their names
else()
  add_test(NAME programs_template COMMAND Python3::Interpreter ${here}/templates_suite.py $<TARGET_FILE:waggle> python)
  set_tests_properties(programs_template PROPERTIES TIMEOUT 300 LABELS integration)
endif()
add_test(NAME programs_keys COMMAND Python3::Interpreter ${here}/keys_suite.py $<TARGET_FILE:waggle> ${cases})
add_test(NAME programs_protocol COMMAND Python3::Interpreter ${here}/protocol_suite.py $<TARGET_FILE:waggle> ${cases})
set_tests_properties(programs_keys programs_protocol PROPERTIES TIMEOUT 300 LABELS integration)
