# What script/real-servers runs against servers that it starts.
add_executable(s3_checks EXCLUDE_FROM_ALL s3_checks.c ${PROJECT_SOURCE_DIR}/tests/lib/store_checks.c
                         ${PROJECT_SOURCE_DIR}/tests/lib/mem_disk.c
                         ${PROJECT_SOURCE_DIR}/tests/lib/test_env.c)
target_link_libraries(s3_checks PRIVATE sim_store)
target_compile_definitions(s3_checks PRIVATE _GNU_SOURCE)
