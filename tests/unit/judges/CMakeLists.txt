# Judges against hand-made facts and claims: each fires on its fault and is silent otherwise.
foreach(name log_judges record_judges rejections limits export_judges enabled_judges state_judges wire
             gathered_writes raft_checkers controller_checkers commands causes membership)
  wg_test(invariants_${name} SOURCES judge_world.c test_${name}.c DEPS sim_judges)
endforeach()
foreach(identity 0 1) # see judge_world.c
  wg_unit_test(invariants_log_judges_identity_${identity} test_invariants_log_judges)
  set_tests_properties(invariants_log_judges_identity_${identity} PROPERTIES LABELS unit
                       ENVIRONMENT WAGGLE_TEST_IDENTITY=${identity})
endforeach()
wg_test(invariants_sink_content SOURCES judge_world.c test_sink_content.c DEPS sim_judges)
wg_test(invariants_lag_and_damage SOURCES judge_world.c test_lag_and_damage.c DEPS sim_judges)
wg_test(invariants_scopes SOURCES test_scopes.c DEPS sim_judges)
wg_test(invariants_message_judges SOURCES test_message_judges.c DEPS sim_judges)
wg_test(invariants_backup_judges SOURCES judge_world.c test_backup_judges.c DEPS sim_judges)
wg_test(invariants_restore_judges SOURCES judge_world.c test_restore_judges.c DEPS sim_judges)
wg_test(invariants_pause_judges SOURCES judge_world.c test_pause_judges.c DEPS sim_judges)
wg_test(invariants_management_status SOURCES judge_world.c test_management_status.c DEPS sim_judges)
wg_test(invariants_output_judges SOURCES test_output_judges.c DEPS sim_judges)
wg_test(invariants_process_checkers SOURCES test_process_checkers.c DEPS sim_judges)
wg_test(invariants_element_checkers SOURCES test_element_checkers.c DEPS sim_judges)
wg_test(invariants_instance_changes SOURCES test_instance_changes.c DEPS sim_judges)
wg_test(invariants_old_process SOURCES judge_world.c test_old_process.c DEPS sim_judges)
