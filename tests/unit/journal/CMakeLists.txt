# The journal over a disk in memory; the snapshot store and director over that and a fake state.
foreach(name journal crash damage stored)
  wg_test(journal_${name} SOURCES test_${name}.c harness.c
          ${PROJECT_SOURCE_DIR}/tests/lib/mem_disk.c
          ${PROJECT_SOURCE_DIR}/tests/lib/test_env.c DEPS wg_journal)
endforeach()
target_compile_definitions(test_journal_stored PRIVATE
                           STORED_DIR="${CMAKE_CURRENT_SOURCE_DIR}/stored-0.1.0")
foreach(name snapshot_store snapshot_reserve snapshot_director)
  wg_test(${name} SOURCES test_${name}.c harness.c fake_state.c
          ${PROJECT_SOURCE_DIR}/tests/lib/mem_disk.c ${PROJECT_SOURCE_DIR}/tests/lib/test_env.c
          DEPS wg_snapshot wg_journal)
endforeach()
wg_test(journal_verify SOURCES test_verify.c ${PROJECT_SOURCE_DIR}/tests/lib/test_env.c
        DEPS wg_journal)
wg_test(journal_cold SOURCES test_cold.c harness.c ${PROJECT_SOURCE_DIR}/tests/lib/mem_disk.c
        ${PROJECT_SOURCE_DIR}/tests/lib/test_env.c DEPS wg_journal sim_world)
