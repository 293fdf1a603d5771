# The parts of `script/test --full`. Each test has one as a label, and the tiers that run it.
set(WG_PARTS lint sanitized builds core reports card card-table postgresql redis mysql mongodb kafka
             designs services languages junit packaging)

# wg_suite(NAME COMMAND... [option...]) registers a test that is not a C unit test.
# A COMMAND that starts with a .py file, relative to the current folder, is run by Python.
#
#   PART part              one of WG_PARTS; the default is core
#   ONLY tier...           some of default, extended and full; without it, default and full.
#                          The extended tier also runs the cases in slow_cases.txt
#   SANITIZED              the full tier runs it in the sanitizer build instead of the release build
#   SAMPLE tier [case...]  from that tier on (extended or full), the sanitizer build runs it too, without
#                          WAGGLE_TEST_FULL
#   SHARDS n               divides its cases among the tests NAME_1 to NAME_n
#   PROCESSORS n           the cores that it keeps busy; the default is 1
#   TIMEOUT seconds        the default is 900
#   LOCK name              tests with the same lock do not overlap
#   NEEDS preset...        other builds that it uses
#   ENVIRONMENT NAME=VALUE...
function(wg_suite name)
  cmake_parse_arguments(ARG "SANITIZED" "PART;SHARDS;PROCESSORS;TIMEOUT;LOCK" "ONLY;SAMPLE;NEEDS;ENVIRONMENT" ${ARGN})
  wg_default(ARG_PART core)
  wg_default(ARG_ONLY default full)
  wg_default(ARG_SHARDS 1)
  wg_default(ARG_PROCESSORS 1)
  wg_default(ARG_TIMEOUT 900)
  if(NOT ARG_PART IN_LIST WG_PARTS OR NOT "${ARG_ONLY};" MATCHES "^((default|extended|full);)+$")
    message(FATAL_ERROR "${name}: unknown part or tier: ${ARG_PART}, ${ARG_ONLY}")
  endif()
  set(command ${ARG_UNPARSED_ARGUMENTS})
  if(command MATCHES "^[^;]*[.]py(;|$)")
    list(POP_FRONT command file)
    cmake_path(ABSOLUTE_PATH file NORMALIZE)
    list(PREPEND command ${Python3_EXECUTABLE} ${file})
  endif()

  set(tiers ${ARG_ONLY})
  if(NOT WG_SANITIZE)
    if(ARG_SANITIZED)
      list(REMOVE_ITEM tiers full)
    endif()
  elseif(ARG_SAMPLE)
    list(POP_FRONT ARG_SAMPLE tiers)
    list(APPEND tiers full)
    list(APPEND command ${ARG_SAMPLE})
    list(APPEND ARG_ENVIRONMENT WAGGLE_TEST_FULL=)
    set(ARG_SHARDS 1)
    list(APPEND tiers sanitized)
  elseif(ARG_SANITIZED)
    set(tiers full)
    if(ARG_PART STREQUAL core)
      list(APPEND tiers sanitized)
    endif()
  else()
    return()
  endif()
  if(WG_FAKE_PROGRAM AND WG_FAKE_PROGRAM IN_LIST command)
    list(APPEND ARG_NEEDS asan-ubsan)
  endif()
  list(TRANSFORM ARG_NEEDS PREPEND needs:)
  list(APPEND ARG_NEEDS from:${CMAKE_CURRENT_SOURCE_DIR})

  foreach(shard RANGE 1 ${ARG_SHARDS})
    set(test ${name})
    if(ARG_SHARDS GREATER 1)
      set(test ${name}_${shard})
    endif()
    add_test(NAME ${test} COMMAND ${command})
    set_tests_properties(${test} PROPERTIES TIMEOUT ${ARG_TIMEOUT} PROCESSORS ${ARG_PROCESSORS} SKIP_RETURN_CODE 77)
    set_property(TEST ${test} PROPERTY LABELS part:${ARG_PART} ${tiers} ${ARG_NEEDS})
    set_property(TEST ${test} PROPERTY RESOURCE_LOCK ${ARG_LOCK})
    set_property(TEST ${test} PROPERTY ENVIRONMENT WAGGLE_TEST_SHARD=${shard}/${ARG_SHARDS} ${ARG_ENVIRONMENT})
  endforeach()
endfunction()

macro(wg_default variable)
  if(NOT DEFINED ${variable})
    set(${variable} ${ARGN})
  endif()
endmacro()

set(waggle $<TARGET_FILE:waggle>)
# Starts a Python file from the root, and without the settings of sweeps/no_extra_runs.cmake.
set(python_in_root env -C ${PROJECT_SOURCE_DIR} -u WAGGLE_SHRINK -u WAGGLE_REPEAT ${Python3_EXECUTABLE})
