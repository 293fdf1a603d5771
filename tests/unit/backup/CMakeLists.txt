# Tasks of the backup service over a store and a disk in memory.
foreach(name failing_store restore store_kit)
  wg_test(backup_${name} SOURCES test_${name}.c harness.c
          ${PROJECT_SOURCE_DIR}/tests/lib/mem_disk.c ${PROJECT_SOURCE_DIR}/tests/lib/mem_store.c
          ${PROJECT_SOURCE_DIR}/tests/lib/test_env.c DEPS wg_backup)
endforeach()
set_property(TEST backup_failing_store APPEND PROPERTY LABELS slow)
wg_test(backup_service SOURCES test_service.c harness.c
        ${PROJECT_SOURCE_DIR}/tests/lib/mem_disk.c ${PROJECT_SOURCE_DIR}/tests/lib/mem_store.c
        ${PROJECT_SOURCE_DIR}/tests/lib/test_env.c DEPS wg_backup wg_snapshot wg_state)
