# Faults in exporters' own files.
wg_test(crash_model SOURCES test_crash_model.c DEPS sim_file_faults)
target_compile_definitions(test_crash_model PRIVATE _GNU_SOURCE)
add_executable(without_ptrace without_ptrace.c)
wg_link_as_is(without_ptrace)

set(programs $<TARGET_FILE:waggle> $<TARGET_FILE:without_ptrace>)
if(SQLITE_FOUND)
  list(APPEND programs $<TARGET_FILE:sqlite-exporter>)
else()
  list(APPEND programs none)
endif()
set(here ${CMAKE_CURRENT_SOURCE_DIR})
add_test(NAME file_faults COMMAND Python3::Interpreter ${here}/file_faults_suite.py ${programs})
add_test(NAME file_faults_sweep COMMAND Python3::Interpreter ${here}/file_sweep_suite.py ${programs})
add_test(NAME file_faults_languages COMMAND Python3::Interpreter ${here}/file_languages_suite.py ${programs})
set_tests_properties(file_faults file_faults_sweep file_faults_languages PROPERTIES TIMEOUT 900 LABELS integration)
set_tests_properties(file_faults_sweep PROPERTIES COST 300 TIMEOUT 1800) # slow with sanitizers
