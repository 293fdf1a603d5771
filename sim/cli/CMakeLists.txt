wg_library(sim_cli
  SOURCES exit_codes.c units.c cli.c options.c selection.c run_arguments.c worker_process.c sweep.c run_here.c progress.c run_dir.c divergence.c
          outcome.c reached_names.c reporters.c refused_args.c schema_fields.c schema_json.c schema_page.c invariants_page.c explain_errors.c
          cmd_run.c cmd_live_api.c cmd_replay.c cmd_check.c cmd_list.c cmd_explain.c cmd_schema.c cmd_init.c
          cmd_shrink.c shrinking.c sweep_shrink.c cmd_merge.c shards.c shard_auto.c files.c fingerprint.c
          exporter_files.c provenance.c run_dir_guard.c sweep_plan.c sweep_jobs.c sweep_ledger.c sweep_report.c
          words.c cmd_pages.c man_page.c completion.c
          cmd_diff.c cmd_doctor.c cmd_version.c cmd_worker.c cmd_exporters.c
          cmd_backup.c cmd_restore.c restore_plan.c restore_stage.c tree_disk.c backup_states.c backup_scratch.c backup_verify.c backup_journal.c backup_snapshot.c
          cmd_record.c record_raft.c cmd_journal.c journal_files.c journal_print.c journal_writer.c json_stream.c json_value.c
          preload.c cmd_plugin.c cmd_plugin_bench.c cmd_plugin_info.c cmd_plugin_test.c cmd_plugin_fuzz.c
          cmd_plugin_libfuzzer.c
          utf16.c hex_dump.c bytes_io.c host_env.c file_disk.c
          cmd_report.c report_page.c run_files.c cmd_audit.c audit_files.c journal_audit.c gunzip.c
  DEPS sim_kit sim_shrink sim_scenario sim_live wg_reports wg_html wg_audit wg_import wg_journal sim_store wg_exporter_process)
target_compile_definitions(sim_cli PRIVATE WG_VERSION="${PROJECT_VERSION}" _GNU_SOURCE)

# The runner is linked by name last: sim_cli calls sim_run() and nothing calls back.
if(TARGET sim_run)
  add_executable(waggle main.c)
  target_link_libraries(waggle PRIVATE sim_cli sim_run)
  set_target_properties(waggle PROPERTIES RUNTIME_OUTPUT_DIRECTORY ${PROJECT_BINARY_DIR})
  # Manual page and completion say what the program knows of its commands.
  add_custom_command(TARGET waggle POST_BUILD
                     COMMAND waggle __pages man > ${PROJECT_BINARY_DIR}/waggle.1
                     COMMAND waggle __pages bash > ${PROJECT_BINARY_DIR}/waggle.bash VERBATIM)
endif()
