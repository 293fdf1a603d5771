# `waggle plugin`, and what leads an exporter's author to his line of code.
wg_test(kit_records SOURCES test_records.c DEPS sim_kit)
wg_test(kit_lcov SOURCES test_lcov.c DEPS sim_kit)
wg_test(kit_memory_growth SOURCES test_memory_growth.c DEPS sim_kit)
wg_test(kit_plans SOURCES test_plans.c DEPS sim_kit)

function(wg_kit_suite name)
  add_test(NAME kit_${name} COMMAND Python3::Interpreter ${CMAKE_CURRENT_SOURCE_DIR}/${name}_suite.py ${ARGN})
  set_tests_properties(kit_${name} PROPERTIES TIMEOUT 3600 LABELS integration
                       ENVIRONMENT "WAGGLE=$<TARGET_FILE:waggle>;WAGGLE_SHRINK=off;PYTHONDONTWRITEBYTECODE=1")
endfunction()

wg_kit_suite(verdict)
if(WG_SANITIZE)
  wg_kit_suite(card Usage)
else()
  foreach(suite card concurrency conditions contract evidence examples fuzz gateway histories order
                real_time storage storage_card table time tutorial)
    wg_kit_suite(${suite})
  endforeach()
  wg_kit_suite(code_coverage $<TARGET_FILE:waggle>)
  set_tests_properties(kit_examples kit_storage_card kit_table PROPERTIES COST 300)
endif()
