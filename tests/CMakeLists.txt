# CTest runs the C tests, the linters, and the Python scripts that predate pytest. other_runners_suite.py queues them.
set(Python3_EXECUTABLE ${PROJECT_SOURCE_DIR}/build/venv/bin/python) # from script/bootstrap
set_property(DIRECTORY APPEND PROPERTY TEST_INCLUDE_FILES ${CMAKE_CURRENT_SOURCE_DIR}/sweeps/no_extra_runs.cmake)

# wg_command_test(NAME COMMAND... [LABELS slow sanitized costly]). The labels mean the same as pytest's markers.
function(wg_command_test name)
  cmake_parse_arguments(ARG "" "" "LABELS" ${ARGN})
  add_test(NAME ${name} COMMAND ${ARG_UNPARSED_ARGUMENTS})
  set_tests_properties(${name} PROPERTIES TIMEOUT ${WG_HANG_SECONDS} SKIP_RETURN_CODE 77 LABELS "${ARG_LABELS}")
endfunction()

# The command over a simulator that does what a scenario's name asks for (crashes, hangs, ...).
add_executable(waggle_fake ${PROJECT_SOURCE_DIR}/sim/cli/main.c cli/fake_run.c)
target_compile_definitions(waggle_fake PRIVATE _GNU_SOURCE)
target_link_libraries(waggle_fake PRIVATE sim_cli)
set(fake $<TARGET_FILE:waggle_fake>)

# Tests that cannot even be built are skipped like others.
if(NOT MSGPACK_FOUND)
  wg_command_test(missing_MSGPACK sh -c
    "printf 'tool\\tMSGPACK is not installed\\tall that need it\\n' >>\"\${WAGGLE_SKIP_LOG:-/dev/stdout}\" && exit 77")
endif()

add_subdirectory(unit/base)
add_subdirectory(unit/codec)
add_subdirectory(unit/journal)
add_subdirectory(unit/raft)
add_subdirectory(unit/stream)
add_subdirectory(unit/exporting)
add_subdirectory(unit/exporters)
add_subdirectory(unit/backup)
add_subdirectory(unit/store)
add_subdirectory(unit/partition)
add_subdirectory(unit/world)
add_subdirectory(unit/judges)
add_subdirectory(unit/run)
add_subdirectory(unit/scenario)
add_subdirectory(unit/workload)
add_subdirectory(conformance)
add_subdirectory(real-servers)
add_subdirectory(sweeps)
add_subdirectory(own-storage)
add_subdirectory(file-faults)
add_subdirectory(tcp)
add_subdirectory(database)
add_subdirectory(storage-checks)
add_subdirectory(reports)
add_subdirectory(programs)
add_subdirectory(services)
add_subdirectory(artifacts)
add_subdirectory(unit/feel)
add_subdirectory(kit)
add_subdirectory(search)

set(root ${PROJECT_SOURCE_DIR})
set(waggle $<TARGET_FILE:waggle>)
set(python ${Python3_EXECUTABLE} -B)
set(here ${CMAKE_CURRENT_SOURCE_DIR})
# From the root, and without the settings of sweeps/no_extra_runs.cmake.
set(python_in_root env -C ${root} -u WAGGLE_SHRINK -u WAGGLE_REPEAT ${python})

wg_command_test(golden_traces ${python} ${here}/golden/golden_traces.py ${waggle} LABELS sanitized)
wg_command_test(cli ${python} ${here}/cli/cli_suite.py ${fake} ${waggle} LABELS slow)
wg_command_test(wire ${python} ${here}/codec/wire_suite.py ${waggle} LABELS slow)
wg_command_test(exporter_metrics env WAGGLE=${waggle} ${python} ${here}/cluster/exporter_metrics.py)
wg_command_test(report_sums env WAGGLE=${waggle} ${python} ${here}/cluster/report_sums.py)
wg_command_test(faults_fire ${python} ${here}/cluster/faults_fire.py ${waggle} ${root} LABELS slow)
wg_command_test(scenario_errors ${here}/scenarios/run_suite.sh ${waggle} LABELS sanitized)
wg_command_test(schema ${python} ${here}/scenarios/schema_suite.py ${waggle} LABELS slow)
wg_command_test(gallery ${python} ${here}/scenarios/gallery_suite.py ${waggle} ${root} LABELS slow)
wg_command_test(coverage ${python} ${here}/scenarios/coverage_suite.py ${waggle} ${root} LABELS slow costly)
set(plugin_errors ${python} ${here}/native/plugin_suite.py ${waggle})
set(fixtures tests/unit/exporting/fixtures)
wg_command_test(plugin_errors ${plugin_errors} ${root}/build/release/${fixtures} LABELS slow)
if(WG_SANITIZE)
  wg_command_test(plugin_errors_sanitized ${plugin_errors} ${PROJECT_BINARY_DIR}/${fixtures} sanitized LABELS slow sanitized)
  wg_command_test(rare_sanitized ${waggle} run ${root}/scenarios/rare --seeds 1 --quiet --out rare LABELS slow sanitized)
endif()

# The one simulation of `script/test --quick`.
wg_command_test(smoke_run ${waggle} run ${root}/scenarios/quickstart.yaml --seed 1 --quiet --out smoke LABELS unit)

# `script/search determinism` draws from all.
set(sample nemesis-everything processes/nemesis-events search/nemesis-search)
list(TRANSFORM sample REPLACE ".+" "scenarios/\\0.yaml")
set(determinism ${python_in_root} script/determinism --seeds 1..1 --combined)
wg_command_test(determinism_short ${determinism} --presets release --warm-up 1 scenarios/torn-write-and-power-loss.yaml
                LABELS slow)
wg_command_test(determinism ${determinism} --presets release,asan-ubsan ${sample} LABELS slow costly)

get_property(libraries GLOBAL PROPERTY WG_PRODUCT_LIBRARIES)
wg_command_test(tidy ${python} ${here}/tidy/tidy.py ${root} --libraries ${libraries})
wg_command_test(tidy_self_test ${python} ${here}/tidy/tidy.py --self-test)
# Mutants go stale when their lines change: every patch has to apply.
wg_command_test(planted_bugs ${python_in_root} script/mutants --patches)
wg_command_test(manual env -C ${root} build/venv/bin/mkdocs build --strict)
wg_command_test(linters_changed ${python_in_root} script/lint --changed)
# All files passed at this commit. Move it forward at each release, after `script/lint`.
wg_command_test(linters env WAGGLE_CHANGED_SINCE=b3a8bd8d ${python_in_root} script/lint --changed LABELS slow)
