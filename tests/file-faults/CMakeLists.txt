# Faults in exporters' own files.
wg_test(crash_model SOURCES test_crash_model.c DEPS sim_file_faults)
target_compile_definitions(test_crash_model PRIVATE _GNU_SOURCE)
add_executable(without_ptrace without_ptrace.c)
add_library(fixture_bad_write MODULE ../unit/exporting/fixtures/bad_so.c)
target_include_directories(fixture_bad_write PRIVATE ${PROJECT_SOURCE_DIR}/engine/include)
target_compile_definitions(fixture_bad_write PRIVATE BAD_WRITE)
