# Tests and fuzzing for a target of waggle_add_exporter or waggle_add_fuzzer. Waggle runs in the current
# source folder, so paths are relative to that. It writes to waggle-out/NAME in the build folder.

# A project that has fetched Waggle's source builds the program only if it has tests.
function(_waggle_build_program)
  if(TARGET waggle AND NOT TARGET waggle-for-tests)
    add_custom_target(waggle-for-tests ALL)
    add_dependencies(waggle-for-tests waggle)
  endif()
endfunction()

function(_waggle_check_arguments function target unknown without_value)
  if(NOT TARGET "${target}")
    message(FATAL_ERROR "${function}: `${target}` is no target; add it with waggle_add_exporter first")
  elseif(unknown)
    message(FATAL_ERROR "${function}: unknown arguments: ${unknown}; Waggle's own options follow OPTIONS")
  elseif(without_value AND NOT without_value STREQUAL "OPTIONS")
    message(FATAL_ERROR "${function}: a value is missing after: ${without_value}")
  endif()
endfunction()

# waggle_add_test(NAME TARGET [KIND] [OPTIONS word...]): a test for CTest, which writes waggle-out/NAME.xml.
#
#   SMOKE, QUICK, CARD   the first pass, the quick card, or the whole report card (the default)
#   SCENARIOS path...    these scenarios, BPMN files or folders in place of the card's cases
#   REPLAY path          the inputs of a corpus
#   FUZZ duration        a search for that long, such as 30s
function(waggle_add_test name target)
  cmake_parse_arguments(PARSE_ARGV 2 ARG "SMOKE;QUICK;CARD" "REPLAY;FUZZ" "SCENARIOS;OPTIONS")
  _waggle_check_arguments(waggle_add_test "${target}" "${ARG_UNPARSED_ARGUMENTS}" "${ARG_KEYWORDS_MISSING_VALUES}")
  set(kinds "")
  foreach(kind SMOKE QUICK CARD SCENARIOS REPLAY FUZZ)
    if(ARG_${kind})
      list(APPEND kinds ${kind})
    endif()
  endforeach()
  if(kinds MATCHES ";")
    list(JOIN kinds " and " kinds)
    message(FATAL_ERROR "waggle_add_test: ${kinds} need separate tests")
  endif()

  set(words test $<TARGET_FILE:${target}>)
  if(ARG_SMOKE)
    list(APPEND words --smoke)
  elseif(ARG_QUICK)
    list(APPEND words --quick)
  elseif(ARG_REPLAY)
    set(words fuzz $<TARGET_FILE:${target}> --replay ${ARG_REPLAY})
  elseif(ARG_FUZZ)
    set(words fuzz $<TARGET_FILE:${target}> --time-budget ${ARG_FUZZ})
  endif()
  foreach(scenario IN LISTS ARG_SCENARIOS)
    list(APPEND words --scenario ${scenario})
  endforeach()
  set(out ${CMAKE_CURRENT_BINARY_DIR}/waggle-out/${name})
  add_test(NAME ${name} COMMAND waggle::waggle ${words} --out ${out} --junit ${out}.xml ${ARG_OPTIONS}
           WORKING_DIRECTORY ${CMAKE_CURRENT_SOURCE_DIR})
  _waggle_build_program()
endfunction()

# waggle_add_fuzz_target(NAME TARGET [CORPUS folder] [OPTIONS word...]): `cmake --build . --target NAME` fuzzes.
# The corpus keeps the inputs that reach new code, and any finding, for a test with REPLAY.
function(waggle_add_fuzz_target name target)
  cmake_parse_arguments(PARSE_ARGV 2 ARG "" "CORPUS" "OPTIONS")
  _waggle_check_arguments(waggle_add_fuzz_target "${target}" "${ARG_UNPARSED_ARGUMENTS}"
                          "${ARG_KEYWORDS_MISSING_VALUES}")
  set(words fuzz $<TARGET_FILE:${target}> --out ${CMAKE_CURRENT_BINARY_DIR}/waggle-out/${name})
  if(ARG_CORPUS)
    list(APPEND words --save ${ARG_CORPUS})
  endif()
  get_target_property(flags ${target} COMPILE_OPTIONS)
  if(ARG_CORPUS AND flags MATCHES "fuzzer-no-link") # without libFuzzer, there are only findings to keep
    list(APPEND words --corpus ${ARG_CORPUS})
  endif()
  add_custom_target(${name} COMMAND waggle::waggle ${words} ${ARG_OPTIONS}
                    WORKING_DIRECTORY ${CMAKE_CURRENT_SOURCE_DIR} USES_TERMINAL VERBATIM)
  add_dependencies(${name} ${target})
endfunction()
