find_package(Python3 REQUIRED COMPONENTS Interpreter)
include(suites.cmake)

# The command over a simulator that does what a scenario's name asks for (crashes, hangs, ...). With link-time
# optimisation it takes as long to link as the command itself, so script/test lends that of the sanitizer build.
set(WG_FAKE_PROGRAM "" CACHE FILEPATH "waggle_fake of another build")
add_executable(waggle_fake ${PROJECT_SOURCE_DIR}/sim/cli/main.c suites/fake_run.c)
target_compile_definitions(waggle_fake PRIVATE _GNU_SOURCE)
target_link_libraries(waggle_fake PRIVATE sim_cli)
wg_link_as_is(waggle_fake)
set(waggle_fake $<TARGET_FILE:waggle_fake>)
if(WG_FAKE_PROGRAM)
  set(waggle_fake ${WG_FAKE_PROGRAM})
  set_target_properties(waggle_fake PROPERTIES EXCLUDE_FROM_ALL ON)
endif()

# Tests that cannot even be built are skipped like others.
foreach(library MICROHTTPD MSGPACK)
  if(NOT ${library}_FOUND)
    wg_suite(missing_${library} sh -c
             "printf 'tool\\t${library} is not installed\\tall that need it\\n' >>\"\${WAGGLE_SKIP_LOG:-/dev/stdout}\" && exit 77")
  endif()
endforeach()

# Test programs: one cmocka program per file under test, unit/<stage>.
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
add_subdirectory(bpmn)
add_subdirectory(conformance)
add_subdirectory(real-servers)

# The whole cluster, and the house itself.
set_property(DIRECTORY APPEND PROPERTY TEST_INCLUDE_FILES ${CMAKE_CURRENT_SOURCE_DIR}/sweeps/no_extra_runs.cmake)
add_subdirectory(sweeps)
add_subdirectory(own-storage)
add_subdirectory(file-faults)
add_subdirectory(tcp)
add_subdirectory(database)
add_subdirectory(storage-checks)
add_subdirectory(designs)
add_subdirectory(drawn)
add_subdirectory(reports)
add_subdirectory(programs)
add_subdirectory(services)
add_subdirectory(artifacts)
add_subdirectory(unit/feel)
add_subdirectory(inputs)
add_subdirectory(kit)
add_subdirectory(native)
add_subdirectory(search)

set(root ${PROJECT_SOURCE_DIR})
wg_suite(golden_traces golden/golden_traces.py ${waggle} SAMPLE extended)
wg_suite(faults_fire integration/faults_fire.py ${waggle} ${root} SANITIZED ONLY extended full)
wg_suite(exporter_metrics integration/exporter_metrics.py ${waggle} SANITIZED)
wg_suite(report_sums integration/report_sums.py ${waggle})
wg_suite(backup_schedule integration/backup_schedule.py ${waggle} SANITIZED)
wg_suite(cluster_changes integration/cluster_changes.py ${waggle} SANITIZED)
wg_suite(run_warnings integration/warnings_suite.py ${waggle})
wg_suite(operations integration/operations.py ${waggle} SANITIZED)
if(MICROHTTPD_FOUND)
  wg_suite(live_api integration/live_api.py ${waggle} SANITIZED)
endif()
wg_suite(gallery suites/gallery_suite.py ${waggle} ${root} PROCESSORS 2)
wg_suite(situations suites/situations_suite.py ${waggle} ${root})
wg_suite(coverage suites/coverage_suite.py ${waggle} ${root} ONLY full PROCESSORS 2)
wg_suite(backup_pace integration/backup_pace.py ${waggle} ONLY extended full)
wg_suite(verdicts integration/verdicts_suite.py ${waggle})
wg_suite(expectations integration/expectations_suite.py ${waggle})
wg_suite(scratch integration/scratch_suite.py ${waggle})
wg_suite(behaviour suites/behaviour_suite.py ${waggle} ${root} ONLY full PROCESSORS 2)
wg_suite(cli_pages package/cli_pages_suite.py ${waggle} SANITIZED)
wg_suite(scripts package/scripts_suite.py)
wg_suite(tiers package/tiers_suite.py)
wg_suite(test_map ${python_in_root} script/lib/changes.py PART lint NEEDS check)
wg_suite(skips lib/skips_suite.py ${waggle})

# The one simulation of `script/test --quick`.
add_test(NAME smoke_run COMMAND waggle run ${root}/scenarios/quickstart.yaml --seed 1 --quiet --out smoke)
set_tests_properties(smoke_run PROPERTIES TIMEOUT 120 LABELS "unit;from:${root}/sim")

set(run ${waggle} run --quiet --out)
wg_suite(large_variables ${run} large-variables ${root}/tests/integration/large-variables.yaml --seeds 3 SAMPLE extended)
wg_suite(rare_situations ${run} rare ${root}/scenarios/rare --seeds $<IF:$<BOOL:$<1:${WG_SANITIZE}>>,1,2>
         SAMPLE extended ONLY extended full PROCESSORS 2)
wg_suite(regressions ${run} regressions ${root}/scenarios/regressions --seeds 1 ONLY extended full PROCESSORS 2
         ENVIRONMENT MALLOC_PERTURB_=85)
wg_suite(membership ${run} membership ${root}/scenarios/membership --seeds 2 SAMPLE full)
wg_suite(hundred_brokers ${run} hundred-brokers ${root}/tests/integration/hundred-brokers.yaml --seed 1 SANITIZED
         ONLY extended full)
wg_suite(thousand_partitions ${run} thousand-partitions ${root}/tests/integration/thousand-partitions.yaml --seed 1
         ONLY full)
# Stored scenarios match on the bodies of responses, so rewording one breaks them. The full tier runs all scenarios.
wg_suite(response_bodies sh -c "rm -rf responses && grep -rl -E 'that: answer.*(body|json):' \"$0\" | sort | xargs -d '\\n' \"$@\""
         ${root}/scenarios ${run} responses --seeds 1 ONLY extended PROCESSORS 2)
wg_suite(reach_everything sh -c "rm -rf reached && exec \"$@\"" sh ${python_in_root} tests/integration/reach_everything.py
         ${waggle} $<TARGET_FILE:render_results> ${CMAKE_CURRENT_BINARY_DIR}/reached ONLY full PROCESSORS 2 TIMEOUT 1800)

# One scenario of each kind.
set(sample quickstart leader-killed-during-export follower-gets-snapshot torn-write-and-power-loss fsync-errors
           clock-jumps soft-pause-restart-resume nemesis-elections nemesis-storage nemesis-everything
           nemesis-exporters nemesis-replay old-process-still-runs processes/orders processes/loans
           processes/messages processes/nemesis-events processes/nemesis-listeners search/nemesis-search
           services/nemesis-services)
list(TRANSFORM sample REPLACE ".+" "scenarios/\\0.yaml")
set(determinism ${python_in_root} script/determinism --seeds 1..1)
set(short nemesis-storage torn-write-and-power-loss)
list(TRANSFORM short REPLACE ".+" "scenarios/\\0.yaml")
wg_suite(determinism_short ${determinism} --combined --presets check --warm-up 1 ${short} PART builds ONLY default
         PROCESSORS 2)
wg_suite(determinism ${determinism} --combined --presets release,asan-ubsan,check ${sample} PART builds
         ONLY extended full PROCESSORS 2 NEEDS asan-ubsan check)
wg_suite(determinism_variants ${determinism} --single-shortcuts --presets release,dev --warm-up 1 ${sample}
         PART builds ONLY full PROCESSORS 2 NEEDS dev)

# These write to the build folder or to Maven's local repository.
set(installs ONLY full LOCK installation TIMEOUT 1800)
set(build ${CMAKE_COMMAND} ${PROJECT_BINARY_DIR})
wg_suite(cmake_projects package/cmake_suite.py ${waggle} PART packaging ONLY extended full)
wg_suite(package package/package_suite.py ${build} PART packaging ${installs})
wg_suite(package_installed package/installed_suite.py ${build} PART packaging ${installs})
wg_suite(package_fetched package/installed_suite.py ${build} --fetch --program PART packaging ONLY full PROCESSORS 2)
wg_suite(junit ${python_in_root} tests/junit/junit_suite.py ${waggle} PART junit ${installs} SHARDS 3 PROCESSORS 2)
wg_suite(junit_order ${python_in_root} tests/junit/declared_order_suite.py ${waggle} PART junit ONLY full)
wg_suite(junit_tasks ${python_in_root} tests/junit/tasks_suite.py ${waggle} PART junit ${installs} SHARDS 2 PROCESSORS 2)
wg_suite(junit_platforms ${python_in_root} tests/junit/platforms_suite.py ${waggle} PART packaging ${installs}
         SHARDS 3 PROCESSORS 2)

get_property(libraries GLOBAL PROPERTY WG_PRODUCT_LIBRARIES)
wg_suite(tidy tidy/tidy.py ${root} --libraries ${libraries} PART lint SAMPLE full)
wg_suite(tidy_self_test tidy/tidy.py --self-test PART lint)
wg_suite(nemesis_words suites/nemesis_words.py ${root} PART lint)
wg_suite(cluster_keys suites/cluster_keys.py ${root} PART lint)
# Mutants go stale when their lines change: every patch has to apply.
wg_suite(planted_bugs ${python_in_root} script/mutants --patches PART lint)
wg_suite(manual env -C ${root} build/lint/bin/mkdocs build --strict PART lint)
wg_suite(linters_changed ${python_in_root} script/lint --changed PART lint ONLY default PROCESSORS 2)
wg_suite(linters ${python_in_root} script/lint PART lint ONLY extended PROCESSORS 2 NEEDS check)
wg_suite(analyzer ${python_in_root} script/lint --shallow PART lint ONLY full PROCESSORS 2 NEEDS check TIMEOUT 1800)
