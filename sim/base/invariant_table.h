/* Every invariant that a violation can name, with the words and traits that its reasons share
 * (reasons.h). What an invariant demands is in its checker. Included once for each use of
 * INVARIANT(constant, name, members of struct sim_invariant_row...). */

INVARIANT(ACK_SOUNDNESS, "ack-soundness",
          .phrase = "an exporter acknowledged records that its sink had not stored",
          .deed = "acknowledged records that were not in its sink",
          .advice = "Acknowledge a position only when every record up to it is durable or "
                    "deliberately skipped.",
          .advice_on_configuration = "Empty the exporter's storage before each run with "
                                     "`sink.clear`, or name it after ${run.id}.",
          .traits = TRAIT_MISSING_DATA | TRAIT_ONE_RECORD | TRAIT_PLAIN_DAMAGE | TRAIT_IN_SINK)
INVARIANT(AD_HOC_SUB_PROCESSES, "ad-hoc-sub-processes",
          .phrase = "an ad-hoc sub-process did not do what was requested")
INVARIANT(ANSWERS, "answers", .phrase = "a request timed out in a healthy cluster")
INVARIANT(ASSERTION, "assertion", .phrase = "an assertion of the engine failed")
INVARIANT(BACKUP_CONFIRMATION, "backup-confirmation",
          .phrase = "the log confirmed a backup wrongly or not at all")
INVARIANT(BACKUP_CUT, "backup-cut", .phrase = "a checkpoint was inconsistent across partitions")
INVARIANT(BACKUP_DELETION, "backup-deletion",
          .phrase = "a deletion removed too much or too little of the backups")
INVARIANT(BACKUP_END, "backup-end", .phrase = "a backup never finished")
INVARIANT(BACKUP_FAILURE, "backup-failure",
          .phrase = "a backup or a restore failed without a cause")
INVARIANT(BACKUP_KEPT, "backup-kept", .phrase = "the newest good backup was deleted")
INVARIANT(BACKUP_RESERVED, "backup-reserved",
          .phrase = "files were deleted while a backup needed them")
INVARIANT(BACKUP_RESTORABLE, "backup-restorable", .phrase = "a completed backup cannot be restored")
INVARIANT(BACKUP_STATES, "backup-states", .phrase = "a backup made an invalid state transition")
INVARIANT(BACKUP_STATUS, "backup-status", .phrase = "the reported status of a backup was wrong")
INVARIANT(CATCH_EVENTS, "catch-events",
          .phrase = "an event was not awaited or caught as its process specifies")
INVARIANT(CHECKPOINT_IDS, "checkpoint-ids", .phrase = "checkpoint IDs did not increase")
INVARIANT(CLIENT_MODEL, "client-model",
          .phrase = "the log contradicts a client's response or the process model")
INVARIANT(COMMAND_EFFECTS, "command-effects", .phrase = "an event does not match its command")
INVARIANT(COMMAND_RESULTS, "command-results",
          .phrase = "a command was skipped, or failed without a cause")
INVARIANT(COMMIT_MONOTONE, "commit-monotone", .phrase = "a commit index decreased")
INVARIANT(COMMIT_PROGRESS, "commit-progress",
          .phrase = "a leader did not commit what a majority had stored")
INVARIANT(COMMITTED_DURABLE, "committed-durable",
          .phrase = "an entry was committed before a majority had stored it")
INVARIANT(COMMITTED_STABLE, "committed-stable",
          .phrase = "a committed entry changed or disappeared")
INVARIANT(COMPACTION, "compaction",
          .phrase = "a replica compacted log entries that were still needed")
INVARIANT(COMPENSATION, "compensation",
          .phrase = "an activity was not compensated as its process specifies")
INVARIANT(CONFIGURATION_FIDELITY, "configuration-fidelity",
          .phrase = "the running exporters differ from those configured and enabled")
INVARIANT(DISK_LEAKS, "disk-leaks", .phrase = "a replica kept files that it no longer needed")
INVARIANT(DISK_SPACE, "disk-space", .phrase = "a leader did not respect its disk watermark")
INVARIANT(DISTRIBUTION, "distribution", .phrase = "a deployment did not reach every partition once")
INVARIANT(DUPLICATES, "duplicates",
          .phrase = "a record was delivered again without a cause",
          .traits = TRAIT_ONE_RECORD)
INVARIANT(DURABLE_LOG, "durable-log", .phrase = "a disk did not contain the committed log")
INVARIANT(ELECTION_PROTOCOL, "election-protocol",
          .phrase = "a replica broke a rule of Raft's elections")
INVARIANT(ELECTION_SAFETY, "election-safety", .phrase = "a partition had two leaders in one term")
INVARIANT(ELEMENT_PROPERTIES, "element-properties",
          .phrase = "a task or a subscription does not match its model")
INVARIANT(ERROR_RESPONSES, "error-responses", .phrase = "a request got an error without a cause")
INVARIANT(EXPECTATION, "expectation",
          .phrase = "an expectation of the scenario was not met",
          .advice = "The run does not meet an entry of the scenario's `expect`. Fix the cause, or "
                    "correct the entry.")
INVARIANT(EXPORT_AT_LEAST_ONCE, "export-at-least-once",
          .phrase = "records were missing from a sink",
          .deed = "did not store all records",
          .advice = "Accept every record eventually, and write every accepted record to the sink.",
          .advice_on_configuration = BACKLOG,
          .traits = TRAIT_MISSING_DATA | TRAIT_ONE_RECORD | TRAIT_PLAIN_DAMAGE)
INVARIANT(EXPORT_COMMITTED, "export-committed",
          .phrase = "an exported record differs from the committed one",
          .deed = "stored different contents for the same record",
          .advice = "Store the same document each time a record is delivered.",
          .traits = TRAIT_ONE_RECORD | TRAIT_REWRITTEN | TRAIT_OWN_ADVICE)
INVARIANT(EXPORT_ORDER, "export-order", .phrase = "records were exported out of order")
INVARIANT(EXPORT_POSITION, "export-position",
          .phrase = "an exporter's stored position changed incorrectly")
INVARIANT(EXPORTER_CHANGES, "exporter-changes",
          .phrase = "a change of exporters was accepted or described wrongly")
INVARIANT(EXPORTER_CONTROLLER, "exporter-controller",
          .phrase = "an exporter's timer, retry or start position was wrong")
INVARIANT(EXPORTER_FILTER, "exporter-filter",
          .phrase = "an exporter's filter was not applied consistently",
          .deed = "accepted a record at one time and filtered it out at another",
          .advice = SAME_FILTER,
          .traits = TRAIT_WITHOUT_FAULT)
INVARIANT(EXPORTER_ISOLATION, "exporter-isolation",
          .phrase = "an exporter received the wrong metadata")
INVARIANT(EXPORTER_LIFECYCLE, "exporter-lifecycle",
          .phrase = "an exporter's functions were called in the wrong order")
INVARIANT(EXPORTER_PURGE, "exporter-purge",
          .phrase = "an exporter's purge failed or left records behind",
          .deed = "did not delete all its records when it was purged",
          .advice = "Connect in purge itself, because open is not called. Delete the records of "
                    "all partitions, and do not fail if there are none.",
          .traits = TRAIT_WITHOUT_FAULT)
INVARIANT(EXPORTER_REPLAY, "exporter-replay", .phrase = "a replay was refused or incomplete")
INVARIANT(EXPORTER_UPGRADE, "exporter-upgrade",
          .phrase = "a new build of an exporter cannot read its old metadata",
          .advice = "Make `open` accept every format of metadata that earlier builds stored. A "
                    "broker keeps the metadata across upgrades, and retries `open` with it for "
                    "ever.",
          .traits = TRAIT_WITHOUT_FAULT)
INVARIANT(FAULT_TARGET, "fault-target",
          .phrase = "a fault or step could not start",
          .advice = "The fault was not injected, so it tested nothing. Change its time, trigger "
                    "or target.")
INVARIANT(FLOW_CONTROL, "flow-control", .phrase = "a leader exceeded its flow control limits")
INVARIANT(FOLLOWER_PROGRESS, "follower-progress",
          .phrase = "a follower stopped committing or replaying")
INVARIANT(GIVING_UP, "giving-up", .phrase = "a replica failed although its disk was healthy")
INVARIANT(HEARTBEAT, "heartbeat",
          .phrase = "a heartbeat alert did not arrive in time",
          .advice = "Check each stage from the incident to the receiver: exporter filter, webhook "
                    "URL and receiver. Raise `silence` if an outage of this length is acceptable.")
INVARIANT(JOB_ACTIVATION, "job-activation",
          .phrase = "a job was withheld from workers, or given out wrongly")
INVARIANT(KEYS, "keys", .phrase = "a key was assigned twice or by the wrong partition")
INVARIANT(LEADER_APPEND_ONLY, "leader-append-only", .phrase = "a leader overwrote its own log")
INVARIANT(LEADER_STABILITY, "leader-stability",
          .phrase = "a partition lost or lacked its leader without a cause")
INVARIANT(LISTENERS, "listeners",
          .phrase = "a transition did not run its listeners as its process specifies")
INVARIANT(LIVENESS, "liveness",
          .phrase = "the cluster did not converge",
          .deed = "got stuck, and did not catch up although no fault was active",
          .advice = "Flush and acknowledge the last records too, schedule the timer again after a "
                    "failure, and make sure that every call returns.",
          .advice_on_configuration = BACKLOG,
          .advice_on_sink = "The sink did not recover. Check its limits and the faults that "
                            "target it.",
          .traits = TRAIT_SYMPTOM | TRAIT_NO_PROGRESS | TRAIT_WAITS)
INVARIANT(LOG_LIMITS, "log-limits",
          .phrase = "a segment, an entry or a message exceeded its size limit")
INVARIANT(LOG_MATCHING, "log-matching", .phrase = "the logs of two replicas disagree")
INVARIANT(MANAGEMENT_REQUESTS, "management-requests",
          .phrase = "a management request failed without a cause or had no effect")
INVARIANT(MANAGEMENT_STATUS, "management-status",
          .phrase = "the reported status of a partition or an exporter was wrong")
INVARIANT(MEMBERSHIP_CHANGE, "membership-change",
          .phrase = "the members of a partition were changed unsafely")
INVARIANT(MESSAGE_CORRELATION, "message-correlation",
          .phrase = "a message did not reach its instance exactly once")
INVARIANT(MESSAGE_STARTS, "message-starts",
          .phrase = "a message did not start exactly the instances that it should")
INVARIANT(MIGRATION, "migration",
          .phrase = "a migration did not follow its plan, or was wrongly accepted or rejected")
INVARIANT(MODIFICATION, "modification",
          .phrase = "a modification did not do what was requested, or was wrongly rejected")
INVARIANT(MULTI_INSTANCE, "multi-instance",
          .phrase = "a multi-instance activity had wrong instances or results")
INVARIANT(ONCE, "once", .phrase = "a command took effect twice or out of order")
INVARIANT(OPERATOR_VIEW, "operator-view",
          .phrase = "the search indices differ from the log",
          .advice = "Make updates and archiving idempotent, so that a late or repeated write "
                    "cannot undo a newer one.",
          .advice_on_configuration = "Set the exporter's `index.prefix` to the `indexPrefix` of "
                                     "the service.",
          .advice_on_sink = "The search engine lost documents. Check its durability settings and "
                            "the faults that target it.")
INVARIANT(OUTPUT_COLLECTIONS, "output-collections",
          .phrase = "a multi-instance body had the wrong items or results")
INVARIANT(PAUSE_FIDELITY, "pause-fidelity",
          .phrase = "exporting did not pause or resume as requested")
INVARIANT(PLUGIN_CONTRACT, "plugin-contract",
          .phrase = "an exporter violated the exporter interface contract",
          .deed = "broke a rule of the exporter interface",
          .advice = "Check the call against the rules in docs/reference/exporter-api.md. A "
                    "program must also follow docs/reference/programs.md, and log to standard "
                    "error only.",
          .traits = TRAIT_IN_CALL)
INVARIANT(PLUGIN_CRASH, "plugin-crash",
          .phrase = "an exporter crashed",
          .deed = "crashed",
          .advice = "A crash terminates the broker. For a program or a JAR, read exporters.txt in "
                    "the run's folder. For a shared object, use --debug, or build it with -g "
                    "-fsanitize=address.",
          .traits = TRAIT_IN_CALL)
INVARIANT(PLUGIN_HANG, "plugin-hang",
          .phrase = "an exporter call never returned",
          .deed = "never returned from a call",
          .advice = "Make sure that every loop in the call ends, and that every wait has a "
                    "timeout.",
          .traits = TRAIT_IN_CALL | TRAIT_WAITS)
INVARIANT(PLUGIN_MEMORY, "plugin-memory",
          .phrase = "an exporter leaked or exhausted memory",
          .deed = "leaked or exhausted memory",
          .advice = "A broker runs for months: free what each call allocates.",
          .traits = TRAIT_IN_CALL)
INVARIANT(POSITION_DISTRIBUTION, "position-distribution",
          .phrase = "a follower did not learn the exporters' positions")
INVARIANT(POSITION_PROGRESS, "position-progress",
          .phrase = "an exporter's position did not follow its acknowledgements")
INVARIANT(POSITIONS, "positions", .phrase = "log positions were not consecutive")
INVARIANT(PROCESS_FLOW, "process-flow", .phrase = "an instance did not follow its process model")
INVARIANT(PROCESS_VARIABLES, "process-variables",
          .phrase = "an instance's variables differ from what its model prescribes")
INVARIANT(PROCESS_VERSIONS, "process-versions",
          .phrase = "a wrong version of a process was deployed or started")
INVARIANT(PROCESSING_PAUSE, "processing-pause",
          .phrase = "processing did not pause or resume as requested")
INVARIANT(RECORD_FIELDS, "record-fields", .phrase = "a record has a wrong property")
INVARIANT(RECORD_SEQUENCE, "record-sequence",
          .phrase = "the sequence numbers of stored records have gaps or repeats",
          .advice = "Advance a sequence counter once per record, also on retries, and save the "
                    "counters with each acknowledgement.")
INVARIANT(RECOVERY, "recovery", .phrase = "a replica started from the wrong state")
INVARIANT(REFUSED_REQUESTS, "refused-requests",
          .phrase = "a request was wrongly rejected, or took effect despite its rejection")
INVARIANT(REJECTIONS, "rejections", .phrase = "a command was wrongly executed or rejected")
INVARIANT(REMOVED_REPLICA, "removed-replica",
          .phrase = "a replica kept working after it had left, or was deleted too early")
INVARIANT(REPLAY_EQUAL, "replay-equal",
          .phrase = "replicas had different states after the same command")
INVARIANT(REPLICATION_PROGRESS, "replication-progress", .phrase = "a follower did not catch up")
INVARIANT(REPLICATION_PROTOCOL, "replication-protocol",
          .phrase = "a replica broke a rule of Raft's log replication")
INVARIANT(RESTORED_LOG, "restored-log", .phrase = "a restored log differs from its backup")
INVARIANT(RESTORED_SINKS, "restored-sinks", .phrase = "a restored sink was ahead of the backup")
INVARIANT(RETENTION, "retention",
          .phrase = "the log was not compacted although it was no longer needed")
INVARIANT(ROLE_TRANSITION, "role-transition",
          .phrase = "a replica did not finish starting, stopping or changing its role")
INVARIANT(SAFE_OPERATIONS, "safe-operations",
          .phrase = "an operator's action was unsafe",
          .advice = "Delete one volume at a time, and let its broker catch up. If all are lost, "
                    "restore the brokers and the sinks from a backup before any broker starts, or "
                    "empty the sinks too.")
INVARIANT(SEARCH_LAYOUT, "search-layout",
          .phrase = "the search indices differ from the exporter's arguments",
          .advice = "Compare the exporter's templates, policies and requests with its arguments.")
INVARIANT(SEQUENCE_FLOWS, "sequence-flows", .phrase = "an element took the wrong sequence flows")
INVARIANT(SIGNAL_DELIVERY, "signal-delivery",
          .phrase = "a signal did not reach exactly those who waited for it")
INVARIANT(SINGLE_DIRECTOR, "single-director",
          .phrase = "a replica exported without being the only active exporter director")
INVARIANT(SINGLE_VOTE, "single-vote", .phrase = "a replica voted twice in one term")
INVARIANT(SINK_CONTENT, "sink-content",
          .phrase = "a record was stored with the wrong content",
          .deed = "stored a record with the wrong content",
          .advice = "Store each value as it is in the record, also when the record is delivered "
                    "again.",
          .traits = TRAIT_ONE_RECORD | TRAIT_IN_SINK | TRAIT_ISOLATED | TRAIT_WITHOUT_FAULT)
INVARIANT(SINK_DUPLICATES, "sink-duplicates",
          .phrase = "a sink contains a record twice",
          .deed = "stored records twice in a sink that must not have duplicates",
          .advice = "Give each document an ID made of partition and position, so that a repeated "
                    "write replaces the first.",
          .advice_on_configuration = "An ID is unique only within one index, and a repeated "
                                     "record can reach a successor, or the indices of two "
                                     "versions after an upgrade. Readers must deduplicate by "
                                     "partition and position. Once they do, set `duplicates: "
                                     "allowed` for the service.",
          .traits = TRAIT_IN_SINK | TRAIT_ONE_RECORD | TRAIT_REWRITTEN | TRAIT_OWN_ADVICE)
INVARIANT(SINK_LOSS, "sink-loss",
          .phrase = "a service lost a record that it had confirmed",
          .deed = "caused stored records to disappear from its sink",
          .advice = "Give each record its own ID, made of partition and position, and do not "
                    "delete stored records.",
          .advice_on_sink = "The service dropped records after confirming them. Check its "
                            "durability and capacity settings, and that different records never "
                            "share an ID.",
          .traits = TRAIT_MISSING_DATA | TRAIT_ONE_RECORD | TRAIT_PLAIN_DAMAGE | TRAIT_IN_SINK)
INVARIANT(SINK_STATE, "sink-state",
          .phrase = "a sink differs from that of a fault-free run",
          .deed = "left wrong rows in its sink",
          .advice = "Keep each record until it is stored, and make writes idempotent: the sink "
                    "must end up as if every record had been exported exactly once.",
          .traits = TRAIT_IN_SINK)
INVARIANT(SNAPSHOT, "snapshot", .phrase = "a snapshot is inconsistent with its log")
INVARIANT(SNAPSHOT_INSTALL, "snapshot-install",
          .phrase = "a snapshot transfer to a follower went wrong")
INVARIANT(SNAPSHOT_PROGRESS, "snapshot-progress", .phrase = "a replica stopped taking snapshots")
INVARIANT(SNAPSHOT_STATE, "snapshot-state", .phrase = "snapshots of one position differ")
INVARIANT(SNAPSHOT_TRANSFER, "snapshot-transfer",
          .phrase = "a snapshot's chunks were sent out of order or rejected")
INVARIANT(STATE_LEAKS, "state-leaks", .phrase = "the state kept a row of something that had ended")
INVARIANT(TIMER_DATES, "timer-dates", .phrase = "a timer's due date contradicts its process")
INVARIANT(TIMERS, "timers", .phrase = "a timer, timeout or retry triggered early or late")
INVARIANT(USER_TASKS, "user-tasks", .phrase = "a user task has the wrong attributes")
