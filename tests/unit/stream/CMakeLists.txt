# logstream, state, processing and stream, over an in-memory log (fake_log.c).
set(stream_env ${PROJECT_SOURCE_DIR}/tests/lib/test_env.c)
wg_test(stream_state SOURCES test_state.c ${stream_env} DEPS wg_state)
wg_test(stream_reader SOURCES test_reader.c fake_log.c ${stream_env} DEPS wg_logstream)
wg_test(stream_sequences SOURCES test_sequences.c harness.c fake_log.c ${stream_env} DEPS wg_stream)
wg_test(stream_processes SOURCES test_processes.c models.c harness.c fake_log.c ${stream_env}
        DEPS wg_stream)
wg_test(stream_flow SOURCES test_flow.c models.c harness.c fake_log.c ${stream_env} DEPS wg_stream)
wg_test(stream_costs SOURCES test_costs.c models.c harness.c fake_log.c ${stream_env} DEPS wg_stream)
wg_test(stream_replay SOURCES test_replay.c models.c harness.c fake_log.c ${stream_env} DEPS wg_stream)
wg_test(stream_messages SOURCES test_messages.c peers.c models.c harness.c fake_log.c ${stream_env}
        DEPS wg_stream)
wg_test(stream_distribution SOURCES test_command_distribution.c peers.c models.c harness.c fake_log.c
        ${stream_env} DEPS wg_stream)
wg_test(stream_checkpoint SOURCES test_checkpoint.c peers.c models.c harness.c fake_log.c ${stream_env}
        DEPS wg_stream)
wg_test(stream_flow_control SOURCES test_flow_control.c harness.c fake_log.c ${stream_env} DEPS wg_stream)
wg_test(stream_write_limiter SOURCES test_write_limiter.c ${stream_env} DEPS wg_logstream)
wg_test(stream_variables SOURCES test_variables.c harness.c fake_log.c ${stream_env} DEPS wg_stream)
foreach(name bpmn_changes bpmn_elements bpmn_races)
    wg_test(stream_${name} SOURCES test_${name}.c bpmn_harness.c harness.c fake_log.c ${stream_env}
            DEPS wg_stream sim_scenario)
    target_compile_definitions(test_stream_${name} PRIVATE _GNU_SOURCE)
endforeach()
