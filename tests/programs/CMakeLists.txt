# Exporters that are programs or JARs. Most of what needs Node.js, Go or Java is run by script/test-languages.
wg_test(spring SOURCES test_spring.c DEPS sim_scenario)
set(here ${CMAKE_CURRENT_SOURCE_DIR})
if(WG_SANITIZE)
  set(cases in_an_entry in_a_brokers_file metadata) # parts of their names
else()
  add_test(NAME programs_template COMMAND Python3::Interpreter ${here}/templates_suite.py $<TARGET_FILE:waggle> python)
  add_test(NAME programs_init COMMAND Python3::Interpreter ${here}/init_suite.py $<TARGET_FILE:waggle> overwritten)
  # One JAR in the default tier; it fails instead of being skipped if the variable CI is set.
  add_test(NAME programs_jar COMMAND Python3::Interpreter ${here}/java_api_suite.py $<TARGET_FILE:waggle> a_jar_runs)
  set_tests_properties(programs_template programs_init programs_jar PROPERTIES TIMEOUT 300 LABELS integration)
endif()
add_test(NAME programs_keys COMMAND Python3::Interpreter ${here}/keys_suite.py $<TARGET_FILE:waggle> ${cases})
add_test(NAME programs_protocol COMMAND Python3::Interpreter ${here}/protocol_suite.py $<TARGET_FILE:waggle> ${cases})
add_test(NAME deployments COMMAND Python3::Interpreter ${here}/deployment_suite.py $<TARGET_FILE:waggle>)
set_tests_properties(programs_keys programs_protocol deployments PROPERTIES TIMEOUT 300 LABELS integration)
