# Stores for real use.
wg_test(store_folder SOURCES test_folder.c ${PROJECT_SOURCE_DIR}/tests/lib/store_checks.c
        ${PROJECT_SOURCE_DIR}/tests/lib/mem_disk.c ${PROJECT_SOURCE_DIR}/tests/lib/test_env.c
        DEPS sim_store)
wg_test(store_s3 SOURCES test_s3.c ${PROJECT_SOURCE_DIR}/tests/lib/test_env.c DEPS sim_store)
target_compile_definitions(test_store_s3 PRIVATE _GNU_SOURCE)
