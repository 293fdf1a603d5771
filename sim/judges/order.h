/* All judges, in the order in which they hear an event (and in which their unlisted violations are
 * summed up at the end). Who must speak first stands first: a judge of one record before those of
 * what follows from it. A new judge takes one row here: its number is
 * RULE_NAME, its file rules/name.c. What follows X is handed on to it. */
#ifndef SIM_JUDGES_ORDER_H
#define SIM_JUDGES_ORDER_H

#define JUDGE_RULES(X, ...)                                                                        \
    /* raft and the disks under it */                                                              \
    X(ELECTION_SAFETY, election_safety, __VA_ARGS__)                                               \
    X(SINGLE_VOTE, single_vote, __VA_ARGS__)                                                       \
    X(LEADER_APPEND_ONLY, leader_append_only, __VA_ARGS__)                                         \
    X(LOG_MATCHING, log_matching, __VA_ARGS__)                                                     \
    X(COMMITTED_DURABLE, committed_durable, __VA_ARGS__)                                           \
    X(COMMITTED_STABLE, committed_stable, __VA_ARGS__)                                             \
    X(COMMIT_MONOTONE, commit_monotone, __VA_ARGS__)                                               \
    X(DURABLE_LOG, durable_log, __VA_ARGS__)                                                       \
    X(COMMIT_PROGRESS, commit_progress, __VA_ARGS__)                                               \
    X(REPLICATION_PROGRESS, replication_progress, __VA_ARGS__)                                     \
    /* committed records and the state that follows from them */                                   \
    X(POSITIONS, positions, __VA_ARGS__)                                                           \
    X(KEYS, keys, __VA_ARGS__)                                                                     \
    X(ONCE, once, __VA_ARGS__)                                                                     \
    X(REPLAY_EQUAL, replay_equal, __VA_ARGS__)                                                     \
    X(RECOVERY, recovery, __VA_ARGS__)                                                             \
    X(RESTORED_LOG, restored_log, __VA_ARGS__)                                                     \
    X(RESTORED_SINKS, restored_sinks, __VA_ARGS__)                                                 \
    /* snapshots, and what may leave the log */                                                    \
    X(COMPACTION, compaction, __VA_ARGS__)                                                         \
    X(EXPORT_AT_LEAST_ONCE, export_at_least_once, __VA_ARGS__)                                     \
    X(RETENTION, retention, __VA_ARGS__)                                                           \
    X(SNAPSHOT, snapshot, __VA_ARGS__)                                                             \
    X(SNAPSHOT_STATE, snapshot_state, __VA_ARGS__)                                                 \
    X(SNAPSHOT_INSTALL, snapshot_install, __VA_ARGS__)                                             \
    X(GIVING_UP, giving_up, __VA_ARGS__)                                                           \
    /* exporting */                                                                                \
    X(SINGLE_DIRECTOR, single_director, __VA_ARGS__)                                               \
    X(EXPORT_COMMITTED, export_committed, __VA_ARGS__)                                             \
    X(EXPORT_ORDER, export_order, __VA_ARGS__)                                                     \
    X(DUPLICATES, duplicates, __VA_ARGS__)                                                         \
    X(EXPORTER_LIFECYCLE, exporter_lifecycle, __VA_ARGS__)                                         \
    X(EXPORT_POSITION, export_position, __VA_ARGS__)                                               \
    X(POSITION_PROGRESS, position_progress, __VA_ARGS__)                                           \
    X(ACK_SOUNDNESS, ack_soundness, __VA_ARGS__)                                                   \
    X(SINK_CONTENT, sink_content, __VA_ARGS__)                                                     \
    X(SINK_DUPLICATES, sink_duplicates, __VA_ARGS__)                                               \
    X(SINK_LOSS, sink_loss, __VA_ARGS__)                                                           \
    X(PLUGIN_CONTRACT, plugin_contract, __VA_ARGS__)                                               \
    /* what clients and processes see */                                                           \
    X(CLIENT_MODEL, client_model, __VA_ARGS__)                                                     \
    X(PROCESS_FLOW, process_flow, __VA_ARGS__)                                                     \
    X(PROCESS_VARIABLES, process_variables, __VA_ARGS__)                                           \
    X(REJECTIONS, rejections, __VA_ARGS__)                                                         \
    X(ANSWERS, answers, __VA_ARGS__)                                                               \
    X(TIMERS, timers, __VA_ARGS__)                                                                 \
    X(OUTPUT_COLLECTIONS, output_collections, __VA_ARGS__)                                         \
    X(MESSAGE_CORRELATION, message_correlation, __VA_ARGS__)                                       \
    X(DISTRIBUTION, distribution, __VA_ARGS__)                                                     \
    /* what operators and full disks ask for */                                                    \
    X(LOG_LIMITS, log_limits, __VA_ARGS__)                                                         \
    X(FLOW_CONTROL, flow_control, __VA_ARGS__)                                                     \
    X(DISK_SPACE, disk_space, __VA_ARGS__)                                                         \
    X(PAUSE_FIDELITY, pause_fidelity, __VA_ARGS__)                                                 \
    X(CONFIGURATION_FIDELITY, configuration_fidelity, __VA_ARGS__)                                 \
    X(EXPORTER_ISOLATION, exporter_isolation, __VA_ARGS__)                                         \
    X(PROCESSING_PAUSE, processing_pause, __VA_ARGS__)                                             \
    X(REFUSED_REQUESTS, refused_requests, __VA_ARGS__)                                             \
    /* backups */                                                                                  \
    X(CHECKPOINT_IDS, checkpoint_ids, __VA_ARGS__)                                                 \
    X(BACKUP_CUT, backup_cut, __VA_ARGS__)                                                         \
    X(BACKUP_RESERVED, backup_reserved, __VA_ARGS__)                                               \
    X(BACKUP_RESTORABLE, backup_restorable, __VA_ARGS__)                                           \
    X(BACKUP_STATES, backup_states, __VA_ARGS__)                                                   \
    X(BACKUP_END, backup_end, __VA_ARGS__)                                                         \
    X(BACKUP_KEPT, backup_kept, __VA_ARGS__)                                                       \
    /* Stored results count by these numbers, so later additions follow here. */                   \
    X(SINK_STATE, sink_state, __VA_ARGS__)                                                         \
    X(EXPORTER_UPGRADE, exporter_upgrade, __VA_ARGS__)                                             \
    X(EXPORTER_FILTER, exporter_filter, __VA_ARGS__)                                               \
    X(EXPORTER_REPLAY, exporter_replay, __VA_ARGS__)                                               \
    X(EXPORTER_PURGE, exporter_purge, __VA_ARGS__)                                                 \
    X(ELECTION_PROTOCOL, election_protocol, __VA_ARGS__)                                           \
    X(REPLICATION_PROTOCOL, replication_protocol, __VA_ARGS__)                                     \
    X(SNAPSHOT_TRANSFER, snapshot_transfer, __VA_ARGS__)                                           \
    X(LEADER_STABILITY, leader_stability, __VA_ARGS__)                                             \
    X(ROLE_TRANSITION, role_transition, __VA_ARGS__)                                               \
    X(FOLLOWER_PROGRESS, follower_progress, __VA_ARGS__)                                           \
    X(SNAPSHOT_PROGRESS, snapshot_progress, __VA_ARGS__)                                           \
    X(DISK_LEAKS, disk_leaks, __VA_ARGS__)                                                         \
    X(COMMAND_RESULTS, command_results, __VA_ARGS__)                                               \
    X(ERROR_RESPONSES, error_responses, __VA_ARGS__)                                               \
    X(JOB_ACTIVATION, job_activation, __VA_ARGS__)                                                 \
    X(STATE_LEAKS, state_leaks, __VA_ARGS__)                                                       \
    X(PROCESS_VERSIONS, process_versions, __VA_ARGS__)                                             \
    X(BACKUP_STATUS, backup_status, __VA_ARGS__)                                                   \
    X(BACKUP_DELETION, backup_deletion, __VA_ARGS__)                                               \
    X(BACKUP_FAILURE, backup_failure, __VA_ARGS__)                                                 \
    X(MANAGEMENT_REQUESTS, management_requests, __VA_ARGS__)                                       \
    X(MANAGEMENT_STATUS, management_status, __VA_ARGS__)                                           \
    X(POSITION_DISTRIBUTION, position_distribution, __VA_ARGS__)                                   \
    X(TIMER_DATES, timer_dates, __VA_ARGS__)                                                       \
    X(SIGNAL_DELIVERY, signal_delivery, __VA_ARGS__)                                               \
    X(CATCH_EVENTS, catch_events, __VA_ARGS__)                                                     \
    X(SEQUENCE_FLOWS, sequence_flows, __VA_ARGS__)                                                 \
    X(MESSAGE_STARTS, message_starts, __VA_ARGS__)                                                 \
    X(MULTI_INSTANCE, multi_instance, __VA_ARGS__)                                                 \
    X(RECORD_FIELDS, record_fields, __VA_ARGS__)                                                   \
    X(COMMAND_EFFECTS, command_effects, __VA_ARGS__)                                               \
    X(ELEMENT_PROPERTIES, element_properties, __VA_ARGS__)                                         \
    X(EXPORTER_CONTROLLER, exporter_controller, __VA_ARGS__)                                       \
    X(EXPORTER_CHANGES, exporter_changes, __VA_ARGS__)                                             \
    X(BACKUP_CONFIRMATION, backup_confirmation, __VA_ARGS__)                                       \
    X(LISTENERS, listeners, __VA_ARGS__)                                                           \
    X(USER_TASKS, user_tasks, __VA_ARGS__)                                                         \
    X(COMPENSATION, compensation, __VA_ARGS__)                                                     \
    X(AD_HOC_SUB_PROCESSES, ad_hoc_sub_processes, __VA_ARGS__)                                     \
    /* in sim/sinks/search_checks; their entries are in rules/exporting/search_checks.c */         \
    X(OPERATOR_VIEW, operator_view, __VA_ARGS__)                                                   \
    X(SEARCH_LAYOUT, search_layout, __VA_ARGS__)                                                   \
    X(RECORD_SEQUENCE, record_sequence, __VA_ARGS__)                                               \
    /* changing members */                                                                         \
    X(MEMBERSHIP_CHANGE, membership_change, __VA_ARGS__)                                           \
    X(REMOVED_REPLICA, removed_replica, __VA_ARGS__)                                               \
    /* changing process instances */                                                               \
    X(MIGRATION, migration, __VA_ARGS__)                                                           \
    X(MODIFICATION, modification, __VA_ARGS__)

#endif
