add_executable(render_results render_results.c)
target_link_libraries(render_results PRIVATE wg_reports)
wg_link_as_is(render_results)
add_executable(print_decisions print_decisions.c)
target_link_libraries(print_decisions PRIVATE sim_kit)
wg_link_as_is(print_decisions)

function(wg_report_suite name)
  add_test(NAME reports_${name} COMMAND Python3::Interpreter ${CMAKE_CURRENT_SOURCE_DIR}/${name}_suite.py
                                        $<TARGET_FILE:waggle> $<TARGET_FILE:render_results>)
  set_tests_properties(reports_${name} PROPERTIES TIMEOUT 900 LABELS suite SKIP_RETURN_CODE 77)
endfunction()

wg_report_suite(pages)
wg_report_suite(audit)
wg_report_suite(tool_dumps)
if(NOT WG_SANITIZE)
  wg_report_suite(figures)
  wg_report_suite(records)
  wg_report_suite(usage)
  wg_report_suite(growth)
  wg_report_suite(headlines)
  add_test(NAME capacity COMMAND Python3::Interpreter ${CMAKE_CURRENT_SOURCE_DIR}/capacity_suite.py
                                 $<TARGET_FILE:waggle> $<TARGET_FILE:render_results>)
  wg_report_suite(capacity_shapes)
  wg_report_suite(capacity_property)
  set_tests_properties(reports_capacity_property PROPERTIES TIMEOUT 1800)
  add_test(NAME calibration COMMAND Python3::Interpreter ${PROJECT_SOURCE_DIR}/script/calibration $<TARGET_FILE:waggle>)
  set_tests_properties(capacity calibration PROPERTIES TIMEOUT 900 LABELS suite)
  wg_report_suite(reasons)
  wg_report_suite(failures)
  wg_report_suite(browser) # where Chromium is installed
  wg_report_suite(large)   # only with WAGGLE_TEST_FULL=1
endif()
