/* Every reason of the invariants that users can violate (reasons.h). A released name never changes.
 * Included once for each use of REASON(constant, invariant, name, members of struct
 * sim_reason_row...). A constant begins with its invariant if two reasons have the same name. */

REASON(UNLISTED, NONE, "unlisted",
       .meaning = "The invariant was violated more often than the result lists.")

REASON(ACK_BEFORE_DURABLE, ACK_SOUNDNESS, "ack-before-durable",
       .meaning = "The exporter acknowledged a position before a record up to it was durable.")
REASON(ACK_BEFORE_DELIVERY, ACK_SOUNDNESS, "ack-before-delivery",
       .meaning = "The exporter acknowledged a position beyond the last record that it had "
                  "received.")
REASON(ACKED_RECORD_LOST, ACK_SOUNDNESS, "acked-record-lost",
       .meaning = "A record that the exporter had acknowledged was missing when its sink was "
                  "read.")
REASON(STORED_RECORD_DISAPPEARED, ACK_SOUNDNESS, "stored-record-disappeared",
       .deed = "stored records that later disappeared")
REASON(STORAGE_NOT_EMPTY, ACK_SOUNDNESS, "storage-not-empty",
       .meaning = "The exporter's storage held records of an earlier run.")

REASON(COMPACTED_BEFORE_DURABLE, EXPORT_AT_LEAST_ONCE, "compacted-before-durable",
       .meaning = "A broker compacted a record that was not yet durable in the sink.")
REASON(MISSING_AT_END, EXPORT_AT_LEAST_ONCE, "missing-at-end",
       .meaning = "A record was missing from the sink at the end of the run.",
       .traits = TRAIT_NO_PROGRESS)
REASON(EXPORT_DISKS_FULL, EXPORT_AT_LEAST_ONCE, "disks-full",
       .meaning = "Records were not exported because the brokers' disks were full.")
REASON(EXPORT_CAPABILITY_MISSING, EXPORT_AT_LEAST_ONCE, "capability-missing",
       .meaning = "Records were not exported because the simulated version of Zeebe lacks a "
                  "feature that the exporter uses.",
       .advice = NEWER_ZEEBE)

REASON(STORED_CONTENT_CHANGED, EXPORT_COMMITTED, "stored-content-changed",
       .meaning = "The exporter stored a record again with different content.")
REASON(CONTENT_DIFFERS, EXPORT_COMMITTED, "content-differs",
       .meaning = "A broker exported a record that differs from the committed one.")
REASON(NOT_COMMITTED, EXPORT_COMMITTED, "not-committed",
       .meaning = "A broker exported a record that was not committed.")

REASON(ACCEPTED_RECORD_FILTERED, EXPORTER_FILTER, "accepted-record-filtered",
       .meaning = "The exporter's filter rejected a record that it had accepted before, and that "
                  "was not yet stored.",
       .advice = SAME_FILTER)
REASON(REJECTED_INTENT_DELIVERED, EXPORTER_FILTER, "rejected-intent-delivered",
       .meaning = "A broker delivered a record whose intent the exporter's filter rejects.")

REASON(PURGE_FAILS, EXPORTER_PURGE, "purge-fails", .meaning = "The exporter's purge failed.")
REASON(REPEATED_PURGE_FAILS, EXPORTER_PURGE, "repeated-purge-fails",
       .meaning = "A second purge failed, when nothing was left to delete.")
REASON(RECORDS_LEFT, EXPORTER_PURGE, "records-left",
       .meaning = "The sink still held records after the purge.")

REASON(OLD_METADATA_UNREADABLE, EXPORTER_UPGRADE, "old-metadata-unreadable",
       .meaning = "The new build failed to open with the metadata that its predecessor had "
                  "stored.")

REASON(NEVER_ACKNOWLEDGES, LIVENESS, "never-acknowledges",
       .meaning = "The exporter accepted records, but never acknowledged one.",
       .advice = "The exporter never acknowledges, so the brokers' disks fill up. Acknowledge "
                 "after each flush, and check that flushes happen with these args.")
REASON(RECORD_REJECTED, LIVENESS, "record-rejected",
       .meaning = "The exporter rejected the same record again and again.",
       .advice = "A rejected record is retried forever and blocks all exporters of its partition. "
                 "Fix the error. Skipping the record loses it, and is right only if the sink can "
                 "never take it.")
REASON(RECORD_PENDING, LIVENESS, "record-pending",
       .meaning = "The exporter returned PENDING for a record, and never completed it.",
       .advice = "Call complete for every export that returned PENDING.")
REASON(CALL_FAILS, LIVENESS, "call-fails",
       .meaning = "A call of the exporter, such as open, kept failing.",
       .advice = "No exporter of the partition makes progress until this call succeeds. Look for "
                 "the error in the exporter's log.")
REASON(LIVENESS_NO_TIMEOUT, LIVENESS, "no-timeout",
       .deed = "waited for a response without a timeout",
       .advice = "Set connect and read timeouts in the exporter's client. If they are longer than "
                 "this wait, raise `sink.stallLimit`.")
REASON(EXPORTER_LAGS, LIVENESS, "exporter-lags",
       .meaning = "The exporter had not acknowledged all records when the run ended.")
REASON(RECORDS_MISSING, LIVENESS, "records-missing",
       .meaning = "Records had not reached the exporter or its sink in time.")
REASON(FAILURE_WITHOUT_CAUSE, LIVENESS, "failure-without-cause",
       .meaning = "A built-in search exporter failed a call although no fault or limit explains "
                  "it.")
REASON(SERVICE_UNSETTLED, LIVENESS, "service-unsettled",
       .meaning = "An exporter still had unfinished work in a simulated service.")
REASON(LIVENESS_CAPABILITY_MISSING, LIVENESS, "capability-missing",
       .meaning = "The exporter kept failing because the simulated version of Zeebe lacks a "
                  "feature that it uses.",
       .advice = NEWER_ZEEBE)
REASON(LIVENESS_DISKS_FULL, LIVENESS, "disks-full",
       .meaning = "The cluster made no progress because the brokers' disks were full.")
REASON(NO_LEADER, LIVENESS, "no-leader", .meaning = "A partition had no leader.")
REASON(BROKER_DOWN, LIVENESS, "broker-down", .meaning = "A broker was still down.")
REASON(REPLICA_FAILED, LIVENESS, "replica-failed", .meaning = "A replica had failed.")
REASON(REPLICA_NOT_INSTALLED, LIVENESS, "replica-not-installed",
       .meaning = "A broker had not started one of its replicas.")
REASON(REPLICA_LAGS, LIVENESS, "replica-lags",
       .meaning = "A replica had not caught up with its leader.")
REASON(ENTRIES_UNCOMMITTED, LIVENESS, "entries-uncommitted",
       .meaning = "A leader still had uncommitted entries.")
REASON(JOBS_ABANDONED, LIVENESS, "jobs-abandoned",
       .meaning = "Jobs were not given to the workers that polled for them.")
REASON(BACKUP_IN_PROGRESS, LIVENESS, "backup-in-progress", .meaning = "A backup had not finished.")
REASON(OPERATION_PENDING, LIVENESS, "operation-pending",
       .meaning = "An operator's request had not finished.")
REASON(WORKLOAD_UNFINISHED, LIVENESS, "workload-unfinished",
       .meaning = "The workload had not finished.")

REASON(CALL_NOT_ALLOWED, PLUGIN_CONTRACT, "call-not-allowed",
       .meaning = "The exporter called a host function at a time when it is not allowed.")
REASON(INVALID_RESULT, PLUGIN_CONTRACT, "invalid-result",
       .meaning = "A call of the exporter returned a value that is not valid for it.")
REASON(RETURNED_FATAL, PLUGIN_CONTRACT, "returned-fatal",
       .deed = "failed in a way that a broker does not retry",
       .advice = "A scheduled task must catch its errors and try again later: an exception from "
                 "it stops all exporters of the partition on a real broker.")
REASON(NEGATIVE_POSITION, PLUGIN_CONTRACT, "negative-position",
       .meaning = "The exporter acknowledged a negative position.")
REASON(CONTRACT_LIMIT_EXCEEDED, PLUGIN_CONTRACT, "limit-exceeded",
       .meaning = "The exporter exceeded a limit of the exporter interface.")
REASON(INVALID_ARGUMENT, PLUGIN_CONTRACT, "invalid-argument",
       .meaning = "The exporter passed an invalid argument to a host function.")
REASON(FORKED, PLUGIN_CONTRACT, "forked",
       .meaning = "The exporter called fork() in Waggle's own process.")
REASON(TOO_MANY_ACTIONS, PLUGIN_CONTRACT, "too-many-actions",
       .meaning = "The exporter acknowledged or scheduled more often in one call than the "
                  "interface allows.")
REASON(METADATA_TOO_LARGE, PLUGIN_CONTRACT, "metadata-too-large",
       .meaning = "The exporter's metadata exceeded the size limit.")
REASON(INVALID_FILTER, PLUGIN_CONTRACT, "invalid-filter",
       .meaning = "The exporter set an invalid record filter.")
REASON(INVALID_DELAY, PLUGIN_CONTRACT, "invalid-delay",
       .meaning = "The exporter scheduled a task with an invalid delay.")
REASON(NOTHING_PENDING, PLUGIN_CONTRACT, "nothing-pending",
       .meaning = "The exporter completed a position that was not pending.")
REASON(WRONG_RECORD_SKIPPED, PLUGIN_CONTRACT, "wrong-record-skipped",
       .meaning = "The exporter skipped a record other than the one that it was given.")
REASON(WRONG_RECORD_JSON, PLUGIN_CONTRACT, "wrong-record-json",
       .meaning = "The exporter asked for the JSON of a record other than the one that it was "
                  "given.")
REASON(INVALID_FILE_NAME, PLUGIN_CONTRACT, "invalid-file-name",
       .meaning = "The exporter used an invalid file name.")
REASON(INVALID_HTTP_REQUEST, PLUGIN_CONTRACT, "invalid-http-request",
       .meaning = "The exporter passed an invalid HTTP request to the host.")
REASON(INVALID_HTTP_RESPONSE, PLUGIN_CONTRACT, "invalid-http-response",
       .meaning = "The exporter asked for an HTTP response without setting the size of its "
                  "structure.")
REASON(EXCHANGE_IN_USE, PLUGIN_CONTRACT, "exchange-in-use",
       .meaning = "The exporter reused the number of an HTTP exchange before it had collected "
                  "the response.")
REASON(TOO_MANY_METRICS, PLUGIN_CONTRACT, "too-many-metrics",
       .meaning = "The exporter registered more metrics than the interface allows.")
REASON(INVALID_METRIC, PLUGIN_CONTRACT, "invalid-metric",
       .meaning = "The exporter registered or updated a metric incorrectly.")
REASON(HOST_MISUSED, PLUGIN_CONTRACT, "host-misused",
       .meaning = "The exporter misused a host function while it was fuzzed in its own process.")
REASON(LINE_PROTOCOL_BROKEN, PLUGIN_CONTRACT, "line-protocol-broken",
       .meaning = "A program wrote something to its standard output that the protocol does not "
                  "allow.")
REASON(MISCONFIGURED, PLUGIN_CONTRACT, "misconfigured",
       .meaning = "The exporter needs a library or a part of the API that is missing.",
       .advice = "Test with the version of Zeebe that the exporter was built for "
                 "(`cluster.version`), and name the libraries that your brokers provide in "
                 "`classPath`.")
REASON(CONTRACT_NO_TIMEOUT, PLUGIN_CONTRACT, "no-timeout",
       .deed = "waited for a response without a timeout",
       .advice = "Set a timeout on every request: without one, it can block the partition "
                 "forever. If its timeout is longer than this wait, raise `sink.stallLimit` in "
                 "the scenario.",
       .traits = TRAIT_WAITS)
REASON(BACKLOG_UNBOUNDED, PLUGIN_CONTRACT, "backlog-unbounded",
       .deed = "kept accepting records that it could not store",
       .advice = "Limit the buffer and fail export when it is full. Otherwise a long outage "
                 "exhausts the broker's memory or loses records. Pass records that the exporter "
                 "never stores to skip. If its buffer holds more than 64 MiB of records by design, "
                 "give their number as `maxBacklog` (--max-backlog).",
       .traits = TRAIT_SYMPTOM)
REASON(DATABASE_FORGOTTEN, PLUGIN_CONTRACT, "database-forgotten",
       .deed = "wrote to another database after reconnecting",
       .advice = "Send SELECT on every new connection, or name the database in the client's "
                 "configuration.",
       .traits = TRAIT_NAMES_CAUSE)
REASON(STACK_GROWS, PLUGIN_CONTRACT, "stack-grows",
       .deed = "retried recursively, so its stack grew with each attempt",
       .advice = "Retry in a loop with a pause, or fail the call so that the broker retries it. "
                 "Recursion overflows the stack in a long outage.")
REASON(CONTRACT_RETRY_GROWS, PLUGIN_CONTRACT, "retry-grows",
       .deed = "sent a larger request with each retry",
       .advice = ADD_ONCE)
REASON(RETRIES_WITHOUT_PAUSE, PLUGIN_CONTRACT, "retries-without-pause",
       .deed = "kept retrying without a pause while its sink was down",
       .advice = "Wait between attempts, or fail the call so that the broker retries it. Such a "
                 "loop takes a processor from the broker, and floods a sink that is starting.")
REASON(BACK_OFF_GROWS, PLUGIN_CONTRACT, "back-off-grows",
       .deed = "kept increasing the pause between its retries",
       .advice = "Cap the back-off at five minutes or less. Otherwise exporting resumes long after "
                 "the sink is back, and the broker cannot compact its log until then.")
REASON(CLOSE_BLOCKS, PLUGIN_CONTRACT, "close-blocks",
       .deed = "did not return from close in time",
       .advice = "Limit how long close waits for the sink. It holds up the broker's shutdown and "
                 "every change of leader, and unacknowledged records are delivered again anyway.")
REASON(MEMORY_GROWS, PLUGIN_CONTRACT, "memory-grows",
       .deed = "used more memory with every record",
       .advice = "Forget records once they are stored: an instance may live for months. If a "
                 "cache holds more records by design, give that number as `maxBacklog` "
                 "(--max-backlog).",
       .traits = TRAIT_SIDE_ISSUE)
REASON(RESOURCES_OUTLIVE_CLOSE, PLUGIN_CONTRACT, "resources-outlive-close",
       .deed = "left threads or files open after close",
       .advice = "Release threads and connections in close: a broker opens a new instance at "
                 "every change of leader.",
       .traits = TRAIT_SIDE_ISSUE)
REASON(LEAK_AT_ERRORS, PLUGIN_CONTRACT, "leak-at-errors",
       .deed = "leaked a connection, file or thread at each error of its sink",
       .advice = "Release what an attempt has opened or borrowed also when it fails. If a bounded "
                 "pool is filling up, give its size as `sink.poolSize` in the scenario.")
REASON(CLOSE_WITHOUT_OPEN_FAILS, PLUGIN_CONTRACT, "close-without-open-fails",
       .meaning = "The exporter's close failed for an instance that was never opened.",
       .advice = "Make close succeed when open was never called. The broker logs this error at "
                 "every start.",
       .traits = TRAIT_SIDE_ISSUE)
REASON(UNKNOWN_ARGUMENT_ACCEPTED, PLUGIN_CONTRACT, "unknown-argument-accepted",
       .meaning = "The exporter accepted an unknown argument although its configuration is "
                  "strict.",
       .advice = "Report every argument that the exporter does not know.",
       .traits = TRAIT_SIDE_ISSUE)
REASON(LICENSE_KEY_LOGGED, PLUGIN_CONTRACT, "license-key-logged",
       .meaning = "The exporter logged the licence key.",
       .advice = "Keep the licence key out of log messages.",
       .traits = TRAIT_SIDE_ISSUE)

REASON(CRASH_IN_CALL, PLUGIN_CRASH, "crash-in-CALL",
       .meaning = "The process ended during that call of the exporter, as in `crash-in-export`.")
REASON(CRASH_OUTSIDE_CALL, PLUGIN_CRASH, "crash-outside-call",
       .meaning = "The exporter crashed between its calls, for example in a thread of its own.")

REASON(TIMEOUT_IN_CALL, PLUGIN_HANG, "timeout-in-CALL",
       .meaning = "That call of the exporter did not return within the limit on real time, as in "
                  "`timeout-in-close`.")
REASON(CALL_NEVER_RETURNS, PLUGIN_HANG, "call-never-returns",
       .meaning = "A call of the exporter never returned in simulated time.")

REASON(LEAK, PLUGIN_MEMORY, "leak",
       .meaning = "The exporter did not free memory that had become unreachable.")
REASON(MEMORY_LIMIT_EXCEEDED, PLUGIN_MEMORY, "limit-exceeded",
       .meaning = "The exporter allocated more memory than the limit allows.")

REASON(VALUE_DIFFERS, SINK_CONTENT, "value-differs",
       .meaning = "A stored value differs from that of the record.",
       .advice = "Store each value as it is in the record. For exporters that change values by "
                 "design, such as by redacting them, see docs/reference/sink-checks.md.")
REASON(COPY_DIFFERS, SINK_CONTENT, "copy-differs",
       .meaning = "The exporter stored a second copy of a record, with different content.")
REASON(CONTENT_OVERWRITTEN, SINK_CONTENT, "overwritten",
       .meaning = "The exporter replaced a stored record with different content.")

REASON(STORED_TWICE, SINK_DUPLICATES, "stored-twice",
       .meaning = "The sink contains a record more than once.")
REASON(WAS_STORED_TWICE, SINK_DUPLICATES, "was-stored-twice",
       .meaning = "The sink contained a record more than once, until retention, a fault or a "
                  "restore removed the copies.")
REASON(COPY_WITHOUT_CAUSE, SINK_DUPLICATES, "copy-without-cause",
       .deed = "stored records twice without any fault, error or second delivery",
       .advice = "Empty a batch once it is stored. If a record has several rows on purpose, let "
                 "`sink.contents` list it once.")
REASON(INDEX_ROLLED_OVER, SINK_DUPLICATES, "index-rolled-over",
       .meaning = "A repeated record reached another index after a rollover.")
REASON(INDICES_OF_TWO_VERSIONS, SINK_DUPLICATES, "indices-of-two-versions",
       .meaning = "A repeated record is in the indices of two versions after an upgrade.")

REASON(LOSS_OVERWRITTEN, SINK_LOSS, "overwritten",
       .meaning = "Other records with the same ID overwrote a record.",
       .advice = "Give each record its own ID, made of partition and position. If the index "
                 "should keep only the last record of each entity, declare that: `sink.roles: "
                 "[INDEX=projection]`.")
REASON(DELETED, SINK_LOSS, "deleted", .meaning = "An exporter deleted a stored record.")
REASON(TEMPORARILY_LOST, SINK_LOSS, "temporarily-lost",
       .meaning = "The exporter deleted or overwrote an acknowledged record, and a later "
                  "delivery, restore or purge hid the loss.")
REASON(DROPPED_AS_DUPLICATE, SINK_LOSS, "dropped-as-duplicate",
       .meaning = "The service mistook a record for a duplicate of another one, and dropped it.")
REASON(LOST_AFTER_RESPONSE, SINK_LOSS, "lost-after-response",
       .meaning = "The service lost a record after confirming it.")
REASON(OVERWRITTEN_UNREAD, SINK_LOSS, "overwritten-unread",
       .meaning = "The service overwrote a record before it was read.")

REASON(LINES_MISSING, SINK_STATE, "lines-missing",
       .meaning = "Rows that a run without faults stores are missing from the sink, or have other "
                  "values.",
       .traits = TRAIT_MISSING_DATA | TRAIT_PLAIN_DAMAGE)
REASON(LINES_EXTRA, SINK_STATE, "lines-extra",
       .meaning = "The sink has rows that a run without faults does not store.",
       .traits = TRAIT_PLAIN_DAMAGE | TRAIT_REWRITTEN)
REASON(ACKED_ENTITY_LOST, SINK_STATE, "acked-entity-lost",
       .meaning = "The entity of an acknowledged record lacks its row or its final state. This "
                  "is checked when the exporter's process ends, and at some acknowledgements.",
       .deed = "acknowledged records whose rows were not in its sink",
       .traits = TRAIT_MISSING_DATA | TRAIT_PLAIN_DAMAGE)
REASON(ASSERTION, SINK_STATE, "assertion",
       .deed = "failed an assertion about its sink",
       .traits = TRAIT_OWN_ADVICE)
REASON(DIFFERS_FROM_APPROVED, SINK_STATE, "differs-from-approved",
       .deed = "stored something other than the approved state",
       .advice = "If the change is intended, approve it with `waggle plugin approve`, and commit "
                 "the changed file.")
REASON(NOT_APPROVED, SINK_STATE, "not-approved",
       .deed = "has no approved state yet",
       .advice = "Run `waggle plugin approve`; then review its files and commit them.")
REASON(BLOCKING_RECORD, SINK_STATE, "blocking-record",
       .deed = "could not export a record of the stored history",
       .advice = "A broker would offer this record for ever. Store it, or skip and acknowledge "
                 "it.")
REASON(LOST_IN_UPGRADE, SINK_STATE, "lost-in-upgrade", .deed = "lost data when it was upgraded")
REASON(DROPPED_BY_UPGRADE, SINK_STATE, "dropped-by-upgrade",
       .deed = "no longer stores what its previous build stored",
       .advice = "If the new build filters on purpose, name the field in `sink.selectsBy` "
                 "(--selects-by), or accept this as a known failure.")
REASON(FAILS_WITHOUT_FAULTS, SINK_STATE, "fails-without-faults",
       .meaning = "The exporter crashed or kept failing in a reference run or in the sample log.",
       .deed = "failed although no fault was injected",
       .traits = TRAIT_SYMPTOM)
REASON(OUT_OF_ORDER, SINK_STATE, "out-of-order",
       .deed = "stored records out of order",
       .advice = "Send the records of a partition in the order of their positions. If consumers "
                 "do not depend on that, set `sink.order: any` (--order any).")
REASON(SPLIT_INSTANCE, SINK_STATE, "split-instance",
       .deed = "spread an instance over several partitions of a topic",
       .advice = "Choose a message's partition by its process instance key, or by its Zeebe "
                 "partition.")
REASON(STATE_RETRY_GROWS, SINK_STATE, "retry-grows",
       .meaning = "The exporter added a record to its batch again with each retry. If its "
                  "requests show that, the invariant is `plugin-contract`.",
       .deed = "added a record to its batch again with each retry",
       .advice = ADD_ONCE)
REASON(EMPTY_MESSAGES, SINK_STATE, "empty-messages",
       .meaning = "An empty message, such as `{}`, or a constant placeholder is stored in place "
                  "of an omitted record.",
       .deed = "stored empty messages in place of records",
       .advice = "Check that the converter knows this kind of record. To omit it, send nothing.")
REASON(PARTITIONS_COLLIDE, SINK_STATE, "partitions-collide",
       .meaning = "The exporter stores less if partitions use the same positions.",
       .deed = "confused the records of different partitions",
       .advice = "Identify a record by its partition and its position.",
       .traits = TRAIT_NAMES_CAUSE)
REASON(PARTITION_ORDER, SINK_STATE, "partition-order",
       .meaning = "With `contract: partitionOrder`, the rows depend on which partition exports "
                  "first.",
       .deed = "stored data that depends on which partition lags",
       .advice = "Several partitions write this row, each at its own pace. If the column only "
                 "names the last writer, exclude it with `sink.stateIgnore` (--state-ignore).")
REASON(BATCH_ENDS, SINK_STATE, "batch-ends",
       .meaning = "With `contract: batchEnds`, the rows depend on where batches end.",
       .deed = "stored data that depends on where its batches end")
REASON(TIMESTAMP_ORDER, SINK_STATE, "timestamp-order",
       .meaning = "The exporter stores less if timestamps repeat or go backwards, as a broker's "
                  "can. Numbers are not compared.",
       .deed = "lost data when timestamps repeated or went backwards",
       .advice = "Timestamps do not rise with positions: order and deduplicate records by "
                 "position.")
REASON(NOT_REPEATABLE, SINK_STATE, "not-repeatable",
       .meaning = "Two equal runs without faults left different rows.",
       .deed = "stored different rows when it got the same records again")
REASON(WRONG_EXPIRY, SINK_STATE, "wrong-expiry",
       .meaning = "With today's date, the exporter's data expires at once.",
       .deed = "deleted its data at once, as if it had expired")
REASON(INCOMPLETE, SINK_STATE, "incomplete",
       .meaning = "The exporter stores less for some instances than for similar ones: other "
                  "rows, text values or counts.",
       .deed = "stored only some of several equal records or entities",
       .advice = "If the exporter filters on purpose, name the field in `sink.selectsBy` "
                 "(--selects-by).")
REASON(SWAPPED_COLUMNS, SINK_STATE, "swapped-columns",
       .meaning = "Judging by their names, two columns hold each other's fields.",
       .deed = "stored two fields in each other's columns",
       .advice = "Compare the order of the statement's columns with that of its parameters. If "
                 "the names are intended, list both fields in `sink.contentIgnore` "
                 "(--content-ignore).")
REASON(CHANGED_BY_COMMAND, SINK_STATE, "changed-by-command",
       .meaning = "A rejected command changed an entity's row, which does not show the "
                  "rejection.",
       .deed = "changed an entity for a rejected command",
       .advice = "Change entities only for records of the type EVENT: a command may be rejected.")
REASON(WRONG_COPY, SINK_STATE, "wrong-copy",
       .meaning = "A column lacks its predicted value, or keeps only the low 32 bits of keys.",
       .deed = "stored another value than the record has",
       .advice = "If the exporter changes the field on purpose, name it in `sink.contentIgnore` "
                 "(--content-ignore).")
REASON(LEFT_OPEN, SINK_STATE, "left-open",
       .meaning = "One way of ending a job, user task, timer, element or instance leaves its row "
                  "open, although another changes or deletes it.",
       .deed = "shows an entity as open although it has ended")
REASON(WRONG_PARENT, SINK_STATE, "wrong-parent",
       .meaning = "A foreign key refers to a row of an unrelated instance, but to its own "
                  "instance once the others are gone.",
       .advice = "Look up the parent row by its entity's key.")
REASON(SHARED_ROW, SINK_STATE, "shared-row",
       .meaning = "Two entities of an instance overwrite each other's row, such as variables "
                  "with one name in two scopes. `selectsBy: [VARIABLE.key]`, or the same for "
                  "their type, declares that this is intended.",
       .advice = "Identify a row by its entity's key.")
REASON(ERASED_VALUE, SINK_STATE, "erased-value",
       .meaning = "An event without a value overwrote the stored one, as VARIABLE MIGRATED does "
                  "with `null`. `sink.contentIgnore` lists deliberate exceptions.",
       .advice = "Keep the stored value if an event has none.")
REASON(MISSING_PARENT, SINK_STATE, "missing-parent",
       .meaning = "At the end of a run, a declared foreign key without nulls has no parent. "
                  "SQLite enforces foreign keys only with `PRAGMA foreign_keys = ON`. This is "
                  "not checked if the exporter has missed records, or got generated ones.",
       .deed = "stored a foreign key without its parent",
       .advice = "Keep a parent's ID when you update it, and have the database enforce foreign "
                 "keys.")
REASON(NEEDLESS_DEAD_LETTER, SINK_STATE, "needless-dead-letter",
       .meaning = "A record is in the dead letters, although the reference run exports it, or "
                  "other batches do.",
       .deed = "moved an ordinary record to its dead letters",
       .advice = "Give up on a record only if the sink rejects that record itself, and for good.",
       .traits = TRAIT_NAMES_CAUSE | TRAIT_OWN_ADVICE)
REASON(SHARED_DEAD_LETTER, SINK_STATE, "shared-dead-letter",
       .deed = "lost one of two dead letters of an entity",
       .advice = "Identify a dead letter by its record's partition and position, not by the key.")

REASON(SEQUENCE_GAP, RECORD_SEQUENCE, "sequence-gap",
       .meaning = "The sequence numbers of the stored records have a gap.")
REASON(SEQUENCE_NOT_INCREASING, RECORD_SEQUENCE, "sequence-not-increasing",
       .meaning = "A later record has the same sequence number as an earlier one, or a lower one.")

REASON(FIELD_DIFFERS, OPERATOR_VIEW, "field-differs",
       .meaning = "A field of a document differs from the log.")
REASON(DOCUMENT_MISSING, OPERATOR_VIEW, "document-missing",
       .meaning = "The document of an entity is missing.")
REASON(DOCUMENT_DUPLICATED, OPERATOR_VIEW, "document-duplicated",
       .meaning = "A document is in two indices.")
REASON(UNKNOWN_DOCUMENT, OPERATOR_VIEW, "unknown-document",
       .meaning = "A document corresponds to nothing in the log.")
REASON(DOCUMENT_REVERTED, OPERATOR_VIEW, "document-reverted",
       .meaning = "A document went back to the state of an earlier record.")
REASON(DOCUMENT_DELETED, OPERATOR_VIEW, "document-deleted",
       .meaning = "A document was deleted, and no archive has it.")
REASON(DOCUMENT_REAPPEARED, OPERATOR_VIEW, "document-reappeared",
       .meaning = "An archived document reappeared in its original index.")
REASON(STATE_NOT_IN_LOG, OPERATOR_VIEW, "state-not-in-log",
       .meaning = "A document was written with a position at which no record changes it.")
REASON(DELETION_NOT_IN_LOG, OPERATOR_VIEW, "deletion-not-in-log",
       .meaning = "A document was marked as deleted, but no record deletes it.")
REASON(DELETED_PROCESS_REVIVED, OPERATOR_VIEW, "deleted-process-revived",
       .meaning = "A deleted process became active again.")
REASON(WRITTEN_BY_OTHER_PARTITION, OPERATOR_VIEW, "written-by-other-partition",
       .meaning = "A partition changed a document that belongs to another one.")
REASON(ACKNOWLEDGED_UNWRITTEN, OPERATOR_VIEW, "acknowledged-unwritten",
       .meaning = "A position was acknowledged before its change was written.")
REASON(ARCHIVED_EARLY, OPERATOR_VIEW, "archived-early",
       .meaning = "A document was archived before its instance ended.")
REASON(ARCHIVED_BEFORE_DUE, OPERATOR_VIEW, "archived-before-due",
       .meaning = "A document was archived before the waiting period had passed.")
REASON(ARCHIVED_APART, OPERATOR_VIEW, "archived-apart",
       .meaning = "A document is archived and its instance is not, or the other way round.")
REASON(ARCHIVED_OUTDATED, OPERATOR_VIEW, "archived-outdated",
       .meaning = "A document was archived in an outdated state.")
REASON(WRONG_ARCHIVE, OPERATOR_VIEW, "wrong-archive",
       .meaning = "A document is in an archive that does not match the end of its instance.")
REASON(INCIDENT_MARK_WRONG, OPERATOR_VIEW, "incident-mark-wrong",
       .meaning = "A document is marked as having an incident, although its entity has ended or "
                  "never had one.")
REASON(INCIDENT_MARK_LOST, OPERATOR_VIEW, "incident-mark-lost",
       .meaning = "A document lost its incident mark although no incident was resolved.")
REASON(INCIDENT_TASK_AHEAD, OPERATOR_VIEW, "incident-task-ahead",
       .meaning = "The incident task advanced beyond the records that were written.")
REASON(INCIDENT_UPDATE_SKIPPED, OPERATOR_VIEW, "incident-update-skipped",
       .meaning = "The incident task skipped an update.")
REASON(TASK_STALLED, OPERATOR_VIEW, "task-stalled",
       .meaning = "A background task had work, but wrote nothing although no fault was active.",
       .advice = "Schedule a background task again after every round, also after a failed one.")
REASON(WRONG_INDEX_PREFIX, OPERATOR_VIEW, "wrong-index-prefix",
       .meaning = "The web applications search another index prefix than the exporter writes to.")

REASON(RECORD_DIFFERS, SEARCH_LAYOUT, "record-differs",
       .meaning = "A stored record differs from the log.")
REASON(WRONG_SEQUENCE, SEARCH_LAYOUT, "wrong-sequence",
       .meaning = "A record has a sequence number of another partition.")
REASON(WRONG_INDEX, SEARCH_LAYOUT, "wrong-index",
       .meaning = "A record was written to the wrong index.")
REASON(WRONG_ID, SEARCH_LAYOUT, "wrong-id",
       .meaning = "A record was written with the wrong ID or routing.")
REASON(WRONG_ROUTING, SEARCH_LAYOUT, "wrong-routing",
       .meaning = "A document was written with the wrong routing.")
REASON(WRONG_FILTER, SEARCH_LAYOUT, "wrong-filter",
       .meaning = "The exporter filtered records contrary to its arguments.")
REASON(WRONG_SETTINGS, SEARCH_LAYOUT, "wrong-settings",
       .meaning = "An index has other numbers of shards or replicas than the arguments ask for.")
REASON(WRONG_ALIAS, SEARCH_LAYOUT, "wrong-alias", .meaning = "An index has the wrong aliases.")
REASON(WRONG_MAPPING, SEARCH_LAYOUT, "wrong-mapping", .meaning = "An index has a wrong mapping.")
REASON(WRONG_TIMEOUT, SEARCH_LAYOUT, "wrong-timeout",
       .meaning = "A request has another timeout than the arguments ask for.")
REASON(SCHEMA_NOT_WANTED, SEARCH_LAYOUT, "schema-not-wanted",
       .meaning = "The exporter created its schema although it is configured not to.")
REASON(SCHEMA_REPEATED, SEARCH_LAYOUT, "schema-repeated",
       .meaning = "The exporter sent its templates again although they were complete.")
REASON(RETENTION_NOT_WANTED, SEARCH_LAYOUT, "retention-not-wanted",
       .meaning = "A policy will delete an index that should be kept.")
REASON(RETENTION_MISSING, SEARCH_LAYOUT, "retention-missing",
       .meaning = "Retention is enabled, but no policy will delete an index.")
REASON(RETENTION_DIFFERS, SEARCH_LAYOUT, "retention-differs",
       .meaning = "An index has another retention policy than the arguments ask for.")
REASON(FOREIGN_INDEX_CREATED, SEARCH_LAYOUT, "foreign-index-created",
       .meaning = "The exporter created an index outside its prefix.")
REASON(FOREIGN_INDEX_CHANGED, SEARCH_LAYOUT, "foreign-index-changed",
       .meaning = "The exporter changed an index that is not its own.")
REASON(FOREIGN_DOCUMENT_CHANGED, SEARCH_LAYOUT, "foreign-document-changed",
       .meaning = "The exporter changed a document in an index that is not its own.")
REASON(INDEX_DELETED, SEARCH_LAYOUT, "index-deleted",
       .meaning = "The exporter deleted an index outside a purge.")
REASON(ALIAS_REMOVED, SEARCH_LAYOUT, "alias-removed",
       .meaning = "The exporter removed an alias from an index.")
REASON(BULK_EXCEEDS_SIZE, SEARCH_LAYOUT, "bulk-exceeds-size",
       .meaning = "A bulk had more documents than `bulk.size`.")
REASON(BULK_EXCEEDS_MEMORY_LIMIT, SEARCH_LAYOUT, "bulk-exceeds-memory-limit",
       .meaning = "A bulk was larger than `bulk.memoryLimit`.")
REASON(BULK_SENT_EARLY, SEARCH_LAYOUT, "bulk-sent-early",
       .meaning = "A bulk was sent before it had reached a limit.")
REASON(BULK_SENT_LATE, SEARCH_LAYOUT, "bulk-sent-late",
       .meaning = "Records were held for longer than `bulk.delay`.")
REASON(BULK_NOT_SPLIT, SEARCH_LAYOUT, "bulk-not-split",
       .meaning = "A bulk that was rejected as too large was not split.")
REASON(CLOSED_WITHOUT_FLUSH, SEARCH_LAYOUT, "closed-without-flush",
       .meaning = "The exporter closed without trying to flush its records.")
REASON(FAILURE_IGNORED, SEARCH_LAYOUT, "failure-ignored",
       .meaning = "The exporter ignored a failed request for its schema or an incident update.")
REASON(DELAY_TOO_SHORT, SEARCH_LAYOUT, "delay-too-short",
       .meaning = "A background task ran again before its delay had passed.")
REASON(ARCHIVER_LATE, SEARCH_LAYOUT, "archiver-late",
       .meaning = "The archiver paused for longer than its arguments allow.")
REASON(ARCHIVE_BATCH_TOO_LARGE, SEARCH_LAYOUT, "archive-batch-too-large",
       .meaning = "More instances were archived at once than `history.rolloverBatchSize`.")
REASON(INCIDENT_BATCH_TOO_LARGE, SEARCH_LAYOUT, "incident-batch-too-large",
       .meaning = "More incident updates were requested at once than `postExport.batchSize`.")
REASON(INCIDENT_POSITION_REVERTED, SEARCH_LAYOUT, "incident-position-reverted",
       .meaning = "The position of the incident task went back.")

REASON(SINK_BEHIND_BACKUP, SAFE_OPERATIONS, "sink-behind-backup",
       .meaning = "The brokers were restored with an older dump of a sink.",
       .advice = "Soft-pause exporting, back up the sinks and then the brokers, and resume only "
                 "afterwards.")
REASON(SINK_AHEAD_OF_LOG, SAFE_OPERATIONS, "sink-ahead-of-log",
       .meaning = "The brokers were restored while a sink was ahead of their backup.",
       .advice = "Restore the sinks too (`sinks: dump`), from a dump that was taken before the "
                 "brokers' backup and in the same soft pause.")
REASON(SINK_OVERWRITTEN, SAFE_OPERATIONS, "sink-overwritten",
       .meaning = "Copying one sink over another removed records from it.",
       .advice = "Pause exporting, and copy the complete sink over that of a disabled exporter.")
REASON(ALL_REPLICAS_DELETED, SAFE_OPERATIONS, "all-replicas-deleted",
       .meaning = "All replicas of a partition were deleted, so its positions began again.")
REASON(REPLICAS_DELETED, SAFE_OPERATIONS, "replicas-deleted",
       .meaning = "So many replicas were deleted that no majority has the committed records.")
REASON(NO_COPY, SAFE_OPERATIONS, "no-copy",
       .meaning = "A region's exporter was enabled without a copy of the surviving sink.",
       .advice = "Pause exporting, and copy the surviving sink before you enable the exporter.")
REASON(COPY_BEFORE_PAUSE, SAFE_OPERATIONS, "copy-before-pause",
       .meaning = "The sink was copied while exporting was not paused.",
       .advice = "Pause exporting without `soft`, and check the response before you copy the "
                 "sink.")
REASON(EARLY_RESUME, SAFE_OPERATIONS, "early-resume",
       .meaning = "Exporting was resumed before the region's exporter was enabled.",
       .advice = "Resume exporting only when GET /cluster shows the enabling as COMPLETED.")
REASON(NO_INITIALIZE_FROM, SAFE_OPERATIONS, "no-initialize-from",
       .meaning = "A region's exporter was enabled without `initializeFrom`.",
       .advice = "Name the surviving region's exporter in `initializeFrom`.")
REASON(SINKS_DIFFER, SAFE_OPERATIONS, "sinks-differ",
       .meaning = "The sinks of the two regions differ after the failback.",
       .advice = "After the pause, let the exporter flush its last records before you copy its "
                 "sink.")
REASON(NOT_DISABLED, SAFE_OPERATIONS, "not-disabled",
       .meaning = "The exporter of a lost region was not disabled.",
       .advice = "Disable the lost region's exporter as soon as its brokers are removed.")
REASON(NOT_ENABLED, SAFE_OPERATIONS, "not-enabled",
       .meaning = "The exporter of a recovered region was not enabled again.",
       .advice = "After the copy, enable the region's exporter, and check the response.")
REASON(OLD_VOLUMES, SAFE_OPERATIONS, "old-volumes",
       .meaning = "A lost region came back with its old volumes.",
       .advice = "Deploy the region with empty volumes. In a scenario, lose it with "
                 "`broker.wipe`.")

REASON(RECORDS_LOST, EXPECTATION, "records-lost",
       .meaning = "Records were lost, and no entry of the scenario allows that.",
       .advice = "Let the exporter keep its position until a record is stored, or allow the loss "
                 "by a limit.")
REASON(WORK_LIMIT, EXPECTATION, "work-limit",
       .meaning = "The run did not finish within its limit on work.",
       .advice = "The cluster may be overloaded, or repeat work without progress. Look at the "
                 "run's timeline, or raise `maxWork` in its scenario to let it finish.")
REASON(FIGURE_LIMIT, EXPECTATION, "figure-limit", .meaning = "A figure is outside its limit.")
REASON(FIGURE_UNKNOWN, EXPECTATION, "figure-unknown",
       .meaning = "What a limit measures never ended, or the figure's lower bound exceeds it.")
REASON(RECORD_COUNT, EXPECTATION, "record-count",
       .meaning = "A number of records is outside its limit.")
REASON(RECORD_COUNT_UNKNOWN, EXPECTATION, "record-count-unknown",
       .meaning = "Not all records could be counted, but those that were exceed the limit.")
REASON(DUPLICATES_PER_RECORD, EXPECTATION, "duplicates-per-record",
       .meaning = "The ratio of duplicates to records is outside its limit.")
REASON(DUPLICATES_PER_DELIVERY, EXPECTATION, "duplicates-per-delivery",
       .meaning = "The ratio of duplicates to deliveries is outside its limit.")
REASON(LOG_BYTES, EXPECTATION, "log-bytes", .meaning = "The size of a log is outside its limit.")
REASON(VIOLATION_MISSING, EXPECTATION, "violation-missing",
       .meaning = "An expected violation did not occur.")
REASON(TOO_MANY_TOLERATED, EXPECTATION, "too-many-tolerated",
       .meaning = "A tolerated violation occurred more often than allowed.")
REASON(EVENT_COUNT, EXPECTATION, "event-count",
       .meaning = "An event occurred too often or too rarely.")
REASON(RESPONSE_DIFFERS, EXPECTATION, "response-differs",
       .meaning = "A response differs from the expected one.")
REASON(RESPONSE_COUNT, EXPECTATION, "response-count",
       .meaning = "A response occurred too often or too rarely.")
REASON(RESPONSE_NOT_COMPARABLE, EXPECTATION, "response-not-comparable",
       .meaning = "A response could not be compared with the expected one.")
REASON(SERVICE_FIGURE, EXPECTATION, "service-figure",
       .meaning = "A figure of a service is outside its limit.")
REASON(SERVICE_FIGURE_UNKNOWN, EXPECTATION, "service-figure-unknown",
       .meaning = "A service does not have the figure that an entry names.")
REASON(COVERAGE_COUNT, EXPECTATION, "coverage-count",
       .meaning = "A kind of record occurred too often or too rarely.")
REASON(METRIC_LIMIT, EXPECTATION, "metric-limit",
       .meaning = "A metric of an exporter is outside its limit.")
REASON(METRIC_UNKNOWN, EXPECTATION, "metric-unknown",
       .meaning = "An exporter does not have the metric that an entry names.")

REASON(NO_TARGET, FAULT_TARGET, "no-target",
       .meaning = "Nothing matched the fault's target when it was due.")
REASON(TRIGGER_NOT_REACHED, FAULT_TARGET, "trigger-not-reached",
       .meaning = "The event that the fault waits for did not occur.")
REASON(SEQUENCE_STALLED, FAULT_TARGET, "sequence-stalled",
       .meaning = "A fault or step did not start, because the previous one never completed, or "
                  "the cluster never recovered from it.",
       .advice = "Find out what held up the previous one. If it only needs more time, set a longer "
                 "`duration`.")

REASON(HEARTBEAT_MISSING, HEARTBEAT, "heartbeat-missing",
       .meaning = "The receiver got no heartbeat for longer than `silence`.")

REASON(ASSERTION_FAILED, ASSERTION, "assertion-failed",
       .meaning = "An assertion in the source of the simulated engine failed.")
