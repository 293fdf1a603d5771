# cmake -B build && cmake --build build && ctest --test-dir build --output-on-failure
# cmake --build build --target fuzz
# waggle run scenario.yaml --set exporters.mine.path=build/libmine.so
cmake_minimum_required(VERSION 3.20)
find_program(CLANG clang) # libFuzzer needs it
if(CLANG AND NOT CMAKE_C_COMPILER AND NOT DEFINED ENV{CC})
  set(CMAKE_C_COMPILER ${CLANG})
endif()
project(my-exporter LANGUAGES C)

find_package(waggle REQUIRED)
waggle_add_exporter(mine exporter.c)
waggle_add_fuzzer(mine-fuzz exporter.c) # the same, with sanitizers and libFuzzer

set(options --args "batch: 10")

enable_testing()
waggle_add_test(smoke mine-fuzz SMOKE OPTIONS ${options}) # QUICK or CARD runs more cases
waggle_add_test(corpus mine-fuzz REPLAY corpus OPTIONS ${options})
waggle_add_fuzz_target(fuzz mine-fuzz CORPUS corpus OPTIONS ${options})

find_library(CMOCKA cmocka)
if(CMOCKA)
  add_executable(cluster_test cluster_test.c)
  target_link_libraries(cluster_test PRIVATE waggle::harness ${CMOCKA})
  target_compile_definitions(cluster_test PRIVATE SCENARIO="${CMAKE_CURRENT_SOURCE_DIR}/orders.yaml"
                                                  PLUGIN="$<TARGET_FILE:mine-fuzz>")
  add_dependencies(cluster_test mine-fuzz)
  add_test(NAME cluster COMMAND cluster_test)
else()
  message(STATUS "cluster_test.c is left out, because cmocka is not installed")
endif()
