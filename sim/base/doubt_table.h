/* Every doubt about a result (reports/verdict/doubts.h). Included once for each use of
 *
 *   DOUBT(constant, name, kind of notice, members of struct wg_doubt_row...)
 *   SKIPPED(code of unchecked.h, name, check or nullptr for several, members...)
 *
 * Results and shards store the names, so those never change. */

#define A_RESULT "It is a measured result, on which a limit can fail the run."
#define BY_RECORD                                                                                \
    "Stored records are still checked one by one. If none is visible, `unseen-sink` or "         \
    "`empty-sink` is the gap."

/* --- runs and steps --------------------------------------------------------------------------- */

DOUBT(RUN_ERROR, "run-error", ERROR,
      .meaning = "A run or test case could not be completed.")
DOUBT(FAILURE, "failure", VIOLATION,
      .meaning = "An invariant, an expectation or another check failed.")
DOUBT(FLAKY_FAILURE, "flaky-failure", ERROR,
      .meaning = "A failed run did not fail in the same way in all of its `--retries`.",
      .brief = "a failure is flaky")
DOUBT(SKIPPED_RUNS, "skipped-runs", NOT_RUN,
      .meaning = "Runs were skipped. If an option skipped them and each scenario had a run, only "
                 "`--require-complete` rejects this.",
      .remedy = "run the rest, for example with `--resume`")
DOUBT(STOPPED_RUN, "stopped-run", SKIPPED_CHECK,
      .meaning = "`--until` stopped a run early, so `expect` was not checked.",
      .brief = "the run was stopped early",
      .harmless = "The headline says so, and is only about the part that ran.")
DOUBT(FAILED_STEP, "failed-step", FAILED_STEP, .untested = WG_GAP_FAILED_STEP,
      .meaning = "A step failed in every run.",
      .remedy = "correct the step, or expect its `answer`")
DOUBT(REFUSED_RESTORE, "refused-restore", FAILED_STEP, .untested = WG_GAP_FAILED_STEP,
      .meaning = "A restore was refused in every run.")
DOUBT(UNSIMULATED_STEP, "unsimulated-step", UNSIMULATED_STEP, .untested = WG_GAP_UNSIMULATED_STEP,
      .meaning = "Waggle does not simulate a step.",
      .remedy = "remove that step")
DOUBT(DELAYED_STEP, "delayed-step", REMARK, .label = "step",
      .meaning = "A step was delayed, or a restore ended at another time than its `to`.",
      .harmless = "The step was carried out, and the checks apply to what it did.")
DOUBT(TOLERATED, "tolerated", REMARK,
      .meaning = "The scenario tolerates a gap.",
      .harmless = "The scenario gives the reason, and every summary lists it.")
DOUBT(CAVEAT, "caveat", REMARK, .label = "caveat",
      .meaning = "The scenario's `caveats` name a difference from its deployment.",
      .harmless = "A pass is about the scenario as it is written, and the summary lists the "
                  "difference.")

/* --- faults and load -------------------------------------------------------------------------- */

DOUBT(IDLE_FAULT, "idle-fault", IDLE_FAULT, .untested = WG_GAP_IDLE_FAULT, .label = "no effect",
      .meaning = "A listed fault hit nothing in any run.",
      .remedy = "check its time and target")
DOUBT(SKIPPED_FAULT, "skipped-fault", IDLE_FAULT, .untested = WG_GAP_IDLE_FAULT,
      .meaning = "A listed fault was never injected.",
      .remedy = "check its trigger, target and `budget`")
DOUBT(MISSED_TARGET, "missed-target", IDLE_FAULT, .untested = WG_GAP_IDLE_FAULT,
      .meaning = "A fault never began in your scenario on a report card.")
DOUBT(OCCASIONAL_FAULT, "occasional-fault", IDLE_FAULT, .effect = WG_EFFECT_HEADLINE,
      .label = "no effect",
      .meaning = "A fault hit in only some runs.",
      .harmless = "Those runs have tested it.")
DOUBT(AVOIDED_FAULT, "avoided-fault", REMARK, .label = "avoided",
      .meaning = "A fault hit only with another value of `--vary`, or in the other sweep.",
      .harmless = "It hits with the other settings, so these have avoided it.")
DOUBT(IDLE_NEMESIS, "idle-nemesis", IDLE_FAULT, .untested = WG_GAP_IDLE_FAULT,
      .meaning = "The nemesis injected no fault.",
      .remedy = "raise its `until`, or lower `every`")
DOUBT(FUTILE_NEMESIS, "futile-nemesis", IDLE_FAULT, .untested = WG_GAP_IDLE_FAULT,
      .label = "no effect",
      .meaning = "The faults of the nemesis hit nothing.",
      .brief = "the faults of the nemesis had no effect",
      .remedy = "give weights to faults whose targets are in use")
DOUBT(BARRED_FAULT, "barred-fault", IDLE_FAULT, .untested = WG_GAP_IDLE_FAULT,
      .meaning = "No partition can spare a replica for a fault of the nemesis.",
      .remedy = "add replicas, set `budget: exceed`, or remove its weight")
DOUBT(SKIPPED_DRAW, "skipped-draw", IDLE_FAULT, .effect = WG_EFFECT_ROW,
      .meaning = "The nemesis drew a kind of fault that no run injected.",
      .harmless = "A pass claims only the faults that were injected. A kind that can never fit "
                  "the budget is `barred-fault`.")
DOUBT(IDLE_BACKUPS, "idle-backups", IDLE_FAULT, .untested = WG_GAP_IDLE_FAULT, .label = "backups",
      .meaning = "No scheduled backup completed under load.",
      .brief = "no scheduled backup completed under load",
      .remedy = "let the store work for a whole `cluster.backup.every`")
DOUBT(NO_BACKUP_DUE, "no-backup-due", REMARK, .label = "backups",
      .meaning = "The period of scheduled backups is longer than the run.",
      .brief = "no scheduled backup was due",
      .remedy = "lower `cluster.backup.every` to test them",
      .harmless = "Such a schedule is a setting of the cluster, and asks for no backup.")
DOUBT(NO_WORKLOAD, "no-workload", MISSING_LOAD, .untested = WG_GAP_MISSING_LOAD,
      .meaning = "The scenario has no workload.",
      .brief = "there is no workload",
      .remedy = "add one")
DOUBT(IDLE_WORKLOAD, "idle-workload", MISSING_LOAD, .untested = WG_GAP_MISSING_LOAD,
      .meaning = "The workload created no instance.",
      .brief = "the workload created no instance",
      .remedy = "raise its rate, or let it last longer")
DOUBT(IDLE_BURSTS, "idle-bursts", MISSING_LOAD, .untested = WG_GAP_MISSING_LOAD,
      .meaning = "A workload ended before its first burst.",
      .remedy = "remove its `until`, or lower `burst.every`")
DOUBT(UNLOADED_ACTION, "unloaded-action", MISSING_LOAD, .untested = WG_GAP_MISSING_LOAD,
      .meaning = "A limit was met although a fault or step lacked load.",
      .remedy = "remove `workload.until`, or set `idleCluster: true`")
DOUBT(MISSED_BURSTS, "missed-bursts", MISSING_LOAD, .untested = WG_GAP_MISSING_LOAD,
      .meaning = "A limit was met although faults or steps fell between bursts.",
      .brief = "no fault met a burst",
      .remedy = "use `--any-moment` with more seeds, or a time just after a burst")
DOUBT(LATE_FAULTS, "late-faults", WARNING, .untested = WG_GAP_MISSING_LOAD,
      .warns = WG_WARNS_OF_CLUSTER,
      .meaning = "Every fault came after the load.",
      .brief = "no fault met load",
      .remedy = "remove `workload.until`, or set `idleCluster: true` on the faults")
DOUBT(OCCASIONAL_LOAD, "occasional-load", REMARK,
      .meaning = "A fault or step had load in only some runs.",
      .harmless = "Those runs have tested it.")

/* --- limits ----------------------------------------------------------------------------------- */

DOUBT(LIMIT_NOT_SHOWN, "limit-not-shown", WARNING, .untested = WG_GAP_UNKNOWN_FIGURE,
      .meaning = "A run could not measure a figure that has a limit.",
      .remedy = "make that figure measurable, or remove its limit")
/* Its kind tells a client that runs one seed at a time that another seed can close this gap. */
DOUBT(LIMIT_NEVER_APPLIED, "limit-never-applied", UNKNOWN_FIGURE, .untested = WG_GAP_IDLE_LIMIT,
      .label = "warning",
      .meaning = "A limit applied to no run.",
      .remedy = "add what that limit measures, or remove it")
DOUBT(NOTHING_EXPIRED, "nothing-expired", WARNING, .untested = WG_GAP_IDLE_LIMIT,
      .meaning = "A limit on expired documents was met, but the run was too short for any.",
      .remedy = "set a `duration` that is longer than the retention")
DOUBT(NO_SNAPSHOT, "no-snapshot", WARNING, .untested = WG_GAP_IDLE_LIMIT,
      .meaning = "A limit on snapshots was met, but the run was too short for any.",
      .brief = "no snapshot was taken",
      .remedy = "set a `duration` that is longer than `snapshotPeriod`")
DOUBT(UNUSED_SERVICE, "unused-service", WARNING, .untested = WG_GAP_IDLE_LIMIT,
      .warns = WG_WARNS_OF_SET_UP,
      .meaning = "No exporter writes to a service that has a limit.",
      .brief = "a service with a limit is not in use",
      .remedy = "name it in an exporter's `sink.service`")
DOUBT(LIMIT_ON_SLOW_EXPORTER, "limit-on-slow-exporter", WARNING, .untested = WG_GAP_GROWING_BACKLOG,
      .meaning = "A limit was met although an exporter was slower than the load.",
      .remedy = "speed up exporting, or add the lower load that follows")
DOUBT(LIMIT_ON_SLOW_TASK, "limit-on-slow-task", WARNING, .untested = WG_GAP_GROWING_BACKLOG,
      .meaning = "A limit was met although an archiver or cleanup was slower than the load.",
      .remedy = "let it remove more at a time, or lower the load")
DOUBT(LATE_CATCH_UP, "late-catch-up", WARNING, .untested = WG_GAP_GROWING_BACKLOG,
      .meaning = "A limit was met, but an exporter caught up only after the load.",
      .remedy = "remove `workload.until`")
DOUBT(GROWING_LOG, "growing-log", WARNING, .untested = WG_GAP_GROWING_BACKLOG,
      .warns = WG_WARNS_OF_SET_UP,
      .meaning = "A limit was met, but the log would exceed it if the load continued.",
      .brief = "the log was still growing towards its limit",
      .remedy = "raise the limit or the disk size, or let the log be compacted sooner")
DOUBT(GROWING_STATE, "growing-state", WARNING, .untested = WG_GAP_GROWING_BACKLOG,
      .warns = WG_WARNS_OF_SET_UP,
      .meaning = "A limit was met, but open instances would exceed it if the load continued.",
      .brief = "the state was still growing towards its limit",
      .remedy = "raise the limit or the disk size, or let instances end sooner")
DOUBT(LIMIT_ON_PAUSE, "limit-on-pause", WARNING, .untested = WG_GAP_GROWING_BACKLOG,
      .warns = WG_WARNS_OF_SET_UP,
      .meaning = "A limit on logs or disks was met only because healing resumed exporting.",
      .brief = "exporting was never resumed",
      .remedy = "add a step `resumeExporting`")
DOUBT(LASTING_PAUSE, "lasting-pause", WARNING, .warns = WG_WARNS_OF_CLUSTER,
      .meaning = "No step resumed exporting after a pause.",
      .harmless = "A limit that depends on it gets a gap.")
DOUBT(FAST_CLUSTER, "fast-cluster", WARNING, .untested = WG_GAP_UNREALISTIC_FIGURE,
      .warns = WG_WARNS_OF_SET_UP,
      .meaning = "A limit on requests was met under more load than real brokers are known to take.",
      .brief = "the load is above published throughput",
      .remedy = "add partitions, or lower the load")
DOUBT(SLOW_READER, "slow-reader", WARNING, .untested = WG_GAP_GROWING_BACKLOG,
      .warns = WG_WARNS_OF_CLUSTER,
      .meaning = "A ring's reader was slower than the load, even without a limit.",
      .brief = "a ring's reader is slower than the load",
      .remedy = "raise `readBatch`, or add the lower load that follows")
DOUBT(FAST_STEP, "fast-step", WARNING, .untested = WG_GAP_UNREALISTIC_FIGURE,
      .meaning = "A limit was met by a step that is faster than in a real cluster.",
      .remedy = "remove that limit, and time the step in a real cluster")
DOUBT(UNCALIBRATED_LATENCY, "uncalibrated-latency", WARNING, .untested = WG_GAP_UNREALISTIC_FIGURE,
      .meaning = "A limit on request latency or instance duration was met so narrowly that the "
                 "overhead of a real cluster could exceed it.",
      .brief = "latencies are not calibrated",
      .remedy = "raise that limit, or compare the figure between runs with `waggle diff`")
DOUBT(FAST_EXPORTER, "fast-exporter", WARNING, .untested = WG_GAP_UNREALISTIC_FIGURE,
      .warns = WG_WARNS_OF_LIMITS,
      .meaning = "A limit was met by an exporter that is faster than a real one.",
      .remedy = "set `cluster.exportRate` to a measured rate")
DOUBT(FIXED_FLUSH, "fixed-flush", WARNING, .untested = WG_GAP_UNREALISTIC_FIGURE,
      .warns = WG_WARNS_OF_LIMITS,
      .meaning = "A limit on duplicates was met, but a fault met an exporter's rare flushes at "
                 "the same phase in every seed.",
      .remedy = "set `anyMoment` to the exporter's flush interval")
DOUBT(LIMIT_ON_ENDLESS_LOOP, "limit-on-endless-loop", WARNING,
      .untested = WG_GAP_UNREALISTIC_FIGURE,
      .meaning = "A limit was met although a real broker would continue an endless loop.",
      .brief = "an instance did not end",
      .remedy = "set the variables that end the loop in `answers`")
DOUBT(UNKNOWN_VALUE, "unknown-value", UNKNOWN_FIGURE,
      .meaning = "The number of lost records, the time that a failed restore discarded, or a "
                 "figure that missed its limit is unknown.",
      .harmless = "The headline says so instead of claiming a value. Its cause, such as an unseen "
                  "sink or a failed step, has its own gap.")
DOUBT(NEVER_MET, "never-met", REMARK, .label = "not met",
      .meaning = "No run met an expectation with `seeds: some`.",
      .harmless = "Only a whole sweep must meet it, and fails otherwise.")

/* --- warnings --------------------------------------------------------------------------------- */

DOUBT(KNOWN_DEFECT, "known-defect", WARNING, .untested = WG_GAP_KNOWN_DEFECT,
      .warns = WG_WARNS_OF_CLUSTER,
      .meaning = "A run reached a defect of its version that was switched off.",
      .brief = "a known defect was not simulated",
      .remedy = "set `cluster.behaviour` to `reported`, or to `documented` if your patch has the "
                "fix")
DOUBT(SETTLED_DEFECT, "settled-defect", WARNING,
      .meaning = "A run reached a known defect that leaves no gap.",
      .harmless = "It was simulated, was never released or cannot decide the run, or the scenario "
                  "states `cluster.behaviour`.")
DOUBT(UNSAFE_REMOVAL, "unsafe-removal", WARNING, .untested = WG_GAP_UNSAFE_REMOVAL,
      .warns = WG_WARNS_OF_CLUSTER,
      .meaning = "A forced removal of brokers could have lost committed records, and happened not "
                 "to.",
      .brief = "a forced removal can lose data",
      .remedy = "remove fewer brokers, or add replicas")
DOUBT(REALISED_DANGER, "realised-danger", WARNING,
      .meaning = "A run with an unsafe removal or a slow reader lost records, or had a violation.",
      .harmless = "The result reports that loss or violation.")
DOUBT(IDLE_SETTING, "idle-setting", WARNING, .untested = WG_GAP_IDLE_SETTING,
      .warns = WG_WARNS_OF_CLUSTER,
      .meaning = "A setting has no effect, such as `retryBackoff` without `failures`. A file that "
                 "states the switch, as in `enabled: false`, means it.",
      .brief = "a setting had no effect",
      .remedy = "set the key that it needs, or remove it")
DOUBT(IDLE_ARGUMENT, "idle-argument", WARNING, .untested = WG_GAP_IDLE_SETTING,
      .meaning = "All values of an exporter's argument in `--vary` gave the same runs.",
      .remedy = "check the argument's name, or add the load or fault that it affects")
DOUBT(SLOW_EXPORTER, "slow-exporter", WARNING, .warns = WG_WARNS_OF_LIMITS,
      .meaning = "An exporter was slower than the load.",
      .harmless = "A limit that depends on it gets a gap.")
DOUBT(ENDLESS_LOOP, "endless-loop", WARNING, .warns = WG_WARNS_OF_LIMITS,
      .meaning = "An instance did not end.",
      .harmless = "A limit that depends on it gets a gap.")
DOUBT(SLOW_TASK, "slow-task", WARNING,
      .meaning = "An archiver or cleanup cannot keep up.",
      .harmless = "A limit on the cleanup gets a gap.")
DOUBT(FULL_DISK, "full-disk", WARNING,
      .meaning = "A broker's disk was full.",
      .harmless = A_RESULT)
DOUBT(UNTIMELY_EXPIRY, "untimely-expiry", WARNING,
      .meaning = "Documents did not expire when their retention says.",
      .harmless = A_RESULT)
DOUBT(LONG_OUTAGE, "long-outage", REMARK,
      .meaning = "A partition had no leader for long, or requests failed.",
      .harmless = A_RESULT)
DOUBT(SCHEMA, "schema", WARNING, .warns = WG_WARNS_OF_SET_UP,
      .meaning = "Waggle has skipped or changed a part of a sink's schema.",
      .brief = "the schema was not applied exactly",
      .harmless = "A pass is about the schema as it was applied, and the headline says that it "
                  "differs.")
DOUBT(OTHER_WARNING, "other-warning", WARNING,
      .meaning = "A stored result has a warning that this version does not know.",
      .remedy = "read it with the version that wrote it")

/* --- exporters and their checks --------------------------------------------------------------- */

DOUBT(IDLE_EXPORTER, "idle-exporter", IDLE_EXPORTER, .untested = WG_GAP_IDLE_EXPORTER,
      .meaning = "An exporter received no record.",
      .remedy = "check the workload and its filter")
DOUBT(EMPTY_SINK, "empty-sink", IDLE_EXPORTER, .untested = WG_GAP_IDLE_EXPORTER,
      .meaning = "An exporter's named sink stayed empty.",
      .remedy = "check that the exporter writes to the sink which the scenario names")
DOUBT(UNSEEN_SINK, "unseen-sink", SKIPPED_CHECK, .untested = WG_GAP_UNCHECKED_OUTPUT,
      .meaning = "No run saw an exporter's sink.",
      .remedy = "set `sink.database` or `sink.contents`")
DOUBT(OCCASIONAL_SINK, "occasional-sink", SKIPPED_CHECK,
      .meaning = "A run did not see an exporter's sink.",
      .harmless = "Another run or an assertion read the output, the scenario expects a violation, "
                  "or the sink is reported as empty.")
SKIPPED(SPENT_BUDGET, "spent-budget", "sink-experiments", .kind = WG_NOTICE_SPENT_BUDGET,
        .untested = WG_GAP_SPENT_BUDGET, .gap_after = WG_ANY_RUN,
        .meaning = "A storage check needed more experiments than a run gets.",
        .remedy = "list the columns that differ on purpose in `sink.contentIgnore`")
SKIPPED(DOUBTFUL_VALUE, "doubtful-value", "sink-prediction", .kind = WG_NOTICE_WARNING,
        .untested = WG_GAP_DOUBTFUL_VALUE, .gap_after = WG_ANY_RUN,
        .meaning = "A stored value may be wrong.",
        .brief = "a stored value may be wrong",
        .remedy = "correct the exporter, or if the value is intended, exclude its column with "
                  "sink.stateIgnore (--state-ignore)")
SKIPPED(UNCHECKED_LEAKS, "unchecked-leaks", "plugin-memory", .untested = WG_GAP_SKIPPED_CHECK,
        .meaning = "No run could check for leaks, although the scenario asks for it.",
        .remedy = "build the exporter with AddressSanitizer, or remove `leaks: check`")
SKIPPED(UNKNOWN_GROWTH, "unknown-growth", "plugin-contract", .untested = WG_GAP_SKIPPED_CHECK,
        .meaning = "The memory of a program was still growing, or was measured over too few "
                   "records.",
        .remedy = "let the load last longer, or remove `leaks: check`")
SKIPPED(CONTRACT_UNCHECKED, "contract-unchecked", "plugin-contract",
        .untested = WG_GAP_SKIPPED_CHECK,
        .meaning = "The scenario's `contract` does not apply to this exporter or version.",
        .remedy = "remove `contract`")
SKIPPED(METADATA_UNREAD, "metadata-unread", "exporter-upgrade", .untested = WG_GAP_SKIPPED_CHECK,
        .meaning = "The new build of an upgrade never opened with its predecessor's metadata.",
        .remedy = "let the new build export after the old one has stored metadata")
SKIPPED(REUSED_POSITIONS, "reused-positions", "ack-soundness", .untested = WG_GAP_SKIPPED_CHECK,
        .meaning = "After a restore, the sink does not show whether a position holds the new "
                   "record or the discarded one.",
        .remedy = "let `sink.contents` print whole records")
SKIPPED(STATE_WITHOUT_REFERENCE, "state-without-reference", "sink-state",
        .untested = WG_GAP_SKIPPED_CHECK, .voids_random_run = true,
        .meaning = "The sink was not compared, because the run without faults failed.",
        .remedy = "let the exporter pass a run without faults")
SKIPPED(LOSS_WITHOUT_REFERENCE, "loss-without-reference", "ack-soundness",
        .untested = WG_GAP_SKIPPED_CHECK, .gap_after = WG_ONE_RUN, .voids_random_run = true,
        .meaning = "Records are missing, and no run without faults shows whether that is "
                   "intended.",
        .remedy = "let the exporter pass a run without faults")
SKIPPED(UNSYNCED_KEPT, "unsynced-kept", "ack-soundness", .untested = WG_GAP_SKIPPED_CHECK,
        .meaning = "A power loss could not drop unsynced writes.",
        .remedy = "remove the obstacle that the row names, or set `sink.powerLoss: keep`")
SKIPPED(CRASH_NOT_READ, "crash-not-read", "ack-soundness", .untested = WG_GAP_SKIPPED_CHECK,
        .gap_after = WG_ONE_RUN, .voids_random_run = true,
        .meaning = "The data that survived a crash could not be read.",
        .remedy = "let the sink's command read the files after a crash")
SKIPPED(PROXY_BYPASSED, "proxy-bypassed", "tcp-faults", .untested = WG_GAP_SKIPPED_CHECK,
        .gap_after = WG_ONE_RUN, .voids_random_run = true,
        .meaning = "The exporter reached its server past the proxy.",
        .remedy = "connect only to `${sink.host}` and `${sink.port}`")
SKIPPED(NOT_COMPACTED, "not-compacted", "retention", .untested = WG_GAP_SKIPPED_CHECK,
        .meaning = "No log was compacted, although there was load.",
        .remedy = "release what holds the log")
SKIPPED(COMPACTION_OFF, "compaction-off", "retention", .effect = WG_EFFECT_ROW,
        .meaning = "No log was compacted, because of `verify: brief`, continuous backups without "
                   "a schedule, or the replay of an old recording.",
        .harmless = "The scenario asks for that, and the summary says that retention was not "
                    "checked.")
SKIPPED(NOT_PURGED, "not-purged", "exporter-purge", .untested = WG_GAP_SKIPPED_CHECK,
        .meaning = "The exporter's `purge` was not called.",
        .remedy = "use a version and an exporter that have `purge`")
SKIPPED(PURGE_UNSEEN, "purge-unseen", "exporter-purge", .untested = WG_GAP_SKIPPED_CHECK,
        .meaning = "No record was visible before a purge.",
        .remedy = "let Waggle see the sink's records before the purge")
SKIPPED(ASSERTION, "not-asserted", "assertions", .untested = WG_GAP_UNCHECKED_OUTPUT,
        .meaning = "The assertions checked nothing.",
        .brief = "the assertions checked nothing",
        .remedy = "let `sink.assert` run at least one test")
SKIPPED(CLOCK_BEHIND, "clock-behind", "exporter-timing", .untested = WG_GAP_SKIPPED_CHECK,
        .gap_after = WG_ONE_RUN,
        .meaning = "An exporter's clock could not follow virtual time.",
        .brief = "an exporter's clock fell behind")
SKIPPED(CLOCK_STALLED, "clock-stalled", "exporter-timing", .untested = WG_GAP_SKIPPED_CHECK,
        .gap_after = WG_ANY_RUN, .voids_random_run = true,
        .meaning = "An exporter did not finish, because its clock fell behind.",
        .brief = "an exporter's clock fell behind")
SKIPPED(STATE_NOT_COMPARED, "state-not-compared", "sink-state", .untested = WG_GAP_UNCHECKED_OUTPUT,
        .meaning = "The sink could not be compared with a run without faults, for example because "
                   "it is not emptied between runs.",
        .remedy = "remove the obstacle that the row names")
SKIPPED(STATE_UNDEFINED, "state-undefined", "sink-state",
        .meaning = "No run without faults gives the same state, for example after a restore, with "
                   "retention, or while records are unacknowledged.",
        .harmless = BY_RECORD)
SKIPPED(STATE_VARIES, "state-varies", "sink-state", .untested = WG_GAP_UNCHECKED_OUTPUT,
        .meaning = "The sink's content varies between runs without faults.",
        .remedy = "exclude generated IDs and times with sink.stateIgnore (--state-ignore)")
SKIPPED(STATE_REGROUPED, "state-regrouped", "sink-state",
        .meaning = "Runs without faults group the same keys into different rows, such as a "
                   "document for each batch.",
        .harmless = BY_RECORD)
SKIPPED(DOCUMENTS_VARY, "documents-vary", "sink-state", .untested = WG_GAP_SKIPPED_CHECK,
        .gap_after = WG_ANY_RUN,
        .meaning = "Documents vary when they are sent again.",
        .remedy = "correct the race, or exclude generated IDs and times with sink.contentIgnore "
                  "(--content-ignore)")
SKIPPED(TIMESTAMP_ORDER, "timestamp-order", "sink-state", .untested = WG_GAP_SKIPPED_CHECK,
        .gap_after = WG_ANY_RUN,
        .meaning = "The sink's content may depend on the order of timestamps.",
        .remedy = "order by position, or exclude times with sink.stateIgnore (--state-ignore)")
SKIPPED(REWOUND, "rewound", "sink-state",
        .meaning = "The sink was not compared after a fault had removed data from it.",
        .harmless = "The fault itself has removed data, and the result counts those records as "
                    "lost.")
SKIPPED(SENDER_UNKNOWN, "sender-unknown", "sink-state", .untested = WG_GAP_SKIPPED_CHECK,
        .meaning = "It is unknown which of several instances sent a document.",
        .remedy = "store `partitionId` in each document")
SKIPPED(NOT_SELECTED, "not-selected", "ack-soundness",
        .meaning = "The exporter does not store some records.",
        .harmless = "It also omits them in a run without faults.")
SKIPPED(FILE_FAULTS, "file-faults", "ack-soundness",
        .meaning = "File faults did not reach all of an exporter's files or operations.",
        .harmless = "A pass claims only the operations that were hit. A listed fault that hit "
                    "none is `idle-fault`, and a spoilt power loss is `unsynced-kept`.")
SKIPPED(FILE_FAULT_MISSED, "file-fault-missed", "ack-soundness",
        .meaning = "A file fault hit no operation in a run.",
        .harmless = "A listed fault that misses in every run is `idle-fault`, and a test case "
                    "whose faults miss is `untested-case`.")
SKIPPED(DB_FAULT_IMPOSSIBLE, "db-fault-impossible", "db-faults", .untested = WG_GAP_IDLE_FAULT,
        .meaning = "A database fault could not be injected, for example because of TLS.",
        .remedy = "remove the obstacle that the row names, or the fault")
SKIPPED(DB_ERROR_HIDDEN, "db-error-hidden", "db-faults", .untested = WG_GAP_IDLE_FAULT,
        .meaning = "The client library's retries hid an injected error.",
        .remedy = "raise `sink.reconnectLimit` above twice the client's delivery timeout")
SKIPPED(NO_MODEL, "no-model", "sink-model", .untested = WG_GAP_SKIPPED_CHECK,
        .meaning = "The sample log could not be exported, so no value was predicted.",
        .remedy = "correct the failure that the row names")
SKIPPED(CELLS, "cells-left-out", "sink-model",
        .meaning = "Some cells were left out of the comparison.",
        .harmless = "The others were compared, and a pass claims only those. A count among them "
                    "is `doubtful-value`.")
SKIPPED(LONGER_TIMEOUT, "longer-timeout", "client-timeout", .voids_random_run = true,
        .meaning = "A client still waited, and may have a longer timeout.",
        .harmless = "It only qualifies a violation.")
SKIPPED(KEEP_ALIVE, "keep-alive", "client-timeout", .voids_random_run = true,
        .meaning = "A client would notice a dead server, but not a hung one.",
        .harmless = "It only qualifies a violation.")
SKIPPED(UPGRADE, "builds-differ", "upgraded-state",
        .meaning = "Some lines differ between the two builds of an upgrade.",
        .harmless = "A new build may store other rows. The keys and rows that both builds store "
                    "were compared.")
SKIPPED(UNCHECKED_COLUMNS, "unchecked-columns", "sink-columns",
        .meaning = "Waggle cannot predict the values of some columns.",
        .harmless = "A pass claims only that faults do not change them, and that was compared.")
SKIPPED(VIEW, "view-in-part", "operator-view",
        .meaning = "Some documents of the operator's view were compared only at the end, or not "
                   "at all.",
        .harmless = "A fault, a restore or unfinished archiving leaves them without an expected "
                    "value. The others were compared.")
SKIPPED(SEQUENCE, "sequence-in-part", "record-sequence",
        .meaning = "Some sequence numbers were not checked.",
        .harmless = "After lost documents or a restart of the numbering, a correct exporter may "
                    "have any. Losses are checked by position.")
SKIPPED(FAILBACK, "failback-not-compared", "safe-operations",
        .meaning = "The order of a failback, or the documents of two regions, were not checked.",
        .harmless = "The headline then does not claim that the regions are equal, and each sink "
                    "is still checked for losses.")
SKIPPED(NO_GUARANTEE, "no-guarantee", nullptr,
        .meaning = "The scenario may exceed the fault budget, or two processes share a data "
                   "directory.",
        .harmless = "The scenario asks for conditions under which Zeebe does not promise these "
                    "invariants, and the headline does not claim them.")
SKIPPED(ENDED_BY_LOSS, "ended-by-loss", "export-at-least-once",
        .meaning = "The run ended when a log was lost or forked.",
        .harmless = "It only qualifies a violation.")
SKIPPED(NO_STABLE_CORE, "no-stable-core", "liveness",
        .meaning = "Progress was not checked while a minority was still faulty.",
        .harmless = "Zeebe promises it only with an intact majority. Progress is still checked "
                    "after all faults are healed.")
SKIPPED(UNFINISHED_WORK, "unfinished-work", nullptr,
        .meaning = "A backup or a distribution had just begun when the run ended.",
        .harmless = "It was within its deadline, and one that misses it is a violation.")
SKIPPED(UNKNOWN_ORIGIN, "unknown-origin", "backup-cut",
        .meaning = "The sender of a command between partitions is unknown.",
        .harmless = "It is not in the simulated history. All other commands were checked.")
DOUBT(OTHER_CHECK, "other-check", SKIPPED_CHECK,
      .meaning = "A stored result has a skipped check without a known code.",
      .harmless = "It was no gap in the release that stored it, and the headline does not claim "
                  "that check.")
DOUBT(OCCASIONAL_CHECK, "occasional-check", SKIPPED_CHECK,
      .meaning = "A check was skipped in only some runs.",
      .harmless = "Nothing hindered it in the others, and the headline says that it was "
                  "incomplete. A sign of a defect is a gap even in one run.")
DOUBT(CHECK_AFTER_FAILURE, "check-after-failure", SKIPPED_CHECK,
      .meaning = "A check was skipped in a run that failed, or had the violation that its "
                 "scenario expects.",
      .harmless = "Such a run does not claim that the output is right.")
SKIPPED(MISSING_CAPABILITY, "missing-capability", nullptr, .effect = WG_EFFECT_ROW,
        .meaning = "The simulated version lacks a feature that the exporter uses.",
        .harmless = "This leaves no invariant unchecked.")

/* --- report cards, swarms and the fuzzer ------------------------------------------------------ */

DOUBT(UNTESTED, "untested-case", NOT_RUN,
      .meaning = "A test case could not be tested.")
DOUBT(REDUCED_LOAD, "reduced-load", NOT_RUN, .label = "load",
      .meaning = "A card reduced its load, and did not check compaction. Only "
                 "`--require-complete` rejects this.",
      .brief = "the load was reduced")
DOUBT(UNSEEN_SINK_IN_TEST, "unseen-sink-in-test", SKIPPED_CHECK,
      .meaning = "A card or the fuzzer did not see the sink.",
      .brief = "the sink was not seen")
DOUBT(ONLY_DOCUMENTS, "only-documents", SKIPPED_CHECK,
      .meaning = "A card saw the sink's documents, but not its other state.",
      .harmless = "A pass is about the sink that was named, and the headline says that a check "
                  "was incomplete.")
DOUBT(CHECK_SKIPPED_IN_TEST, "check-skipped-in-test", SKIPPED_CHECK,
      .meaning = "A run of a card or the fuzzer has skipped a check.",
      .harmless = "A case that needs the check is `untested-case`, and a search that needs it has "
                  "`unchecked-runs`.")
DOUBT(CLOCK_BEHIND_IN_TEST, "clock-behind-in-test", SKIPPED_CHECK,
      .meaning = "An exporter's clock fell behind on a card, in a swarm or in the fuzzer.",
      .brief = "an exporter's clock fell behind",
      .harmless = "Its delays are withheld, so a limit on one is `limit-not-shown`. An exporter "
                  "that cannot finish is `clock-stalled`.")
DOUBT(DRAWN_CHECKS, "drawn-checks", SKIPPED_CHECK,
      .meaning = "Runs of a swarm skipped checks that concern no exporter of yours.",
      .harmless = "They concern only the simulated cluster and the exporters that the swarm drew.")
DOUBT(STORED_GAP, "stored-gap", NOT_RUN,
      .meaning = "A shard of 0.10.0 or earlier has stored a gap without its name.")
DOUBT(STORED_NOTICE, "stored-notice", REMARK,
      .meaning = "Such a shard has stored a notice that is no gap.",
      .harmless = "It keeps the effect that it had in its shard.")
DOUBT(EMPTY_SEARCH, "empty-search", IDLE_EXPORTER, .label = "not checked",
      .meaning = "No run of the fuzzer found records in the sink.",
      .brief = "no run found records in the sink")
DOUBT(EMPTY_RUNS, "empty-runs", REMARK, .effect = WG_EFFECT_ROW,
      .meaning = "The exporter stored no record in some runs of the fuzzer.",
      .harmless = "Other runs found records.")
DOUBT(UNCHECKED_RUNS, "unchecked-runs", NOT_RUN, .label = "not checked",
      .meaning = "Parts of the fuzzer's runs were not checked. In fewer than half of the runs of "
                 "a search, only `--require-complete` rejects this.",
      .remedy = "run `waggle test`, which shows why")
DOUBT(UNCHECKED_SEARCH, "unchecked-search", NOT_RUN, .label = "not checked",
      .meaning = "No run of the fuzzer could check the exporter.",
      .brief = "no run was checked")
DOUBT(INCOMPLETE_REPLAY, "incomplete-replay", NOT_RUN, .label = "not checked",
      .meaning = "A replay had no input, did not run all of them, or has a scenario that could "
                 "not check the exporter.",
      .brief = "the replay is incomplete")
DOUBT(INTERRUPTED_SEARCH, "interrupted-search", NOT_RUN,
      .meaning = "The fuzzer was interrupted.",
      .brief = "the search was interrupted")
DOUBT(UNFINISHED_INPUT, "unfinished-input", NOT_RUN, .label = "not checked",
      .meaning = "An input did not finish, because the plugin's clock fell behind.",
      .brief = "the plugin's clock fell behind")
DOUBT(UNCHECKED_MEMORY, "unchecked-memory", NOT_RUN, .label = "not checked",
      .meaning = "The fuzzer could not check for leaks.",
      .brief = "memory was not checked")
DOUBT(SKIPPED_SUBFOLDER, "skipped-subfolder", NOT_RUN,
      .meaning = "A replay left out the inputs in a subfolder.",
      .brief = "a subfolder was left out")
DOUBT(UNDECIDED_INPUTS, "undecided-inputs", SKIPPED_CHECK,
      .meaning = "The exporter did not catch up with replayed inputs whose records may contradict "
                 "each other. One input with each check is enough.",
      .brief = "some inputs had no verdict on delivery",
      .remedy = "add an input with consistent records")
DOUBT(UNCOMPARED_INPUTS, "uncompared-inputs", SKIPPED_CHECK,
      .meaning = "Replayed inputs were not compared with the sink. One input with each check is "
                 "enough.",
      .brief = "some inputs were not compared with the sink",
      .remedy = "add an input with consistent records")
DOUBT(UNDECIDED_SAMPLES, "undecided-samples", SKIPPED_CHECK,
      .meaning = "The exporter did not catch up with generated inputs whose records may "
                 "contradict each other.",
      .brief = "some inputs had no verdict on delivery",
      .harmless = "No broker writes such records. The runs in a cluster check delivery.")
DOUBT(NO_SINK_FAILURES, "no-sink-failures", SKIPPED_CHECK, .label = "not tried",
      .meaning = "libFuzzer saw no operation on a sink that it could fail.",
      .brief = "the sink never failed under libFuzzer",
      .harmless = "The runs in a cluster inject the faults of the sink.")
DOUBT(NO_GUIDANCE, "no-guidance", SKIPPED_CHECK, .label = "not guided",
      .meaning = "The plugin is not instrumented for libFuzzer.",
      .brief = "libFuzzer was not used",
      .harmless = "A search is a sample, and its headline counts only the runs that were made.")
DOUBT(UNFINISHED_GUIDANCE, "unfinished-guidance", SKIPPED_CHECK, .label = "not guided",
      .meaning = "libFuzzer did not finish.",
      .brief = "libFuzzer did not finish",
      .harmless = "A search is a sample, and its headline counts only the runs that were made. A "
                  "replay must run all inputs.")
DOUBT(UNGUARDED, "unguarded", SKIPPED_CHECK, .label = "not guarded",
      .meaning = "The system did not let the fuzzer guard other servers and files.",
      .brief = "other servers and files were not fully guarded",
      .harmless = "The guard protects other data. No check depends on it.")
DOUBT(OLD_INPUTS, "old-inputs", REMARK, .effect = WG_EFFECT_ROW,
      .meaning = "Inputs without a header stood for the records that Waggle 0.7 generated.",
      .harmless = "They were replayed.")

/* --- diff, capacity and backup verify --------------------------------------------------------- */

DOUBT(NOTHING_COMPARED, "nothing-compared", NOT_RUN,
      .meaning = "The two sweeps of `diff` have no scenario in common.")
DOUBT(UNDECIDED_GATE, "undecided-gate", UNKNOWN_FIGURE,
      .meaning = "The sweeps of `diff` do not decide a gate.")
DOUBT(ERROR_IN_SWEEP, "error-in-sweep", NOT_RUN,
      .meaning = "A run of the second sweep of `diff` ended in an error.")
DOUBT(UNMEASURED_RATES, "unmeasured-rates", UNKNOWN_FIGURE,
      .meaning = "A short run of `capacity` failed, or nothing could be measured.")
DOUBT(UNSTEADY_LOAD, "unsteady-load", UNKNOWN_FIGURE,
      .meaning = "`capacity` cannot extrapolate an endless loop, or a log that grows faster and "
                 "faster.")
DOUBT(UNKNOWN_DISK_SIZE, "unknown-disk-size", UNKNOWN_FIGURE,
      .meaning = "`capacity` does not know the size of the brokers' disks.")
DOUBT(IGNORED_SETTING, "ignored-setting", UNKNOWN_FIGURE,
      .meaning = "`capacity` ignores a setting that may fill the disks sooner.")
DOUBT(INEXACT_ESTIMATE, "inexact-estimate", UNKNOWN_FIGURE,
      .meaning = "In `capacity`, a setting has no effect, backups may not keep up with the log, "
                 "or writes are throttled.")
DOUBT(UNKNOWN_SINK_GROWTH, "unknown-sink-growth", UNKNOWN_FIGURE,
      .meaning = "`capacity` cannot tell whether the search engine's disks suffice.")
DOUBT(NO_BACKUP, "no-backup", NOT_RUN,
      .meaning = "`backup verify` found no completed backup.")
DOUBT(UNFINISHED_BACKUP, "unfinished-backup", NOT_RUN,
      .meaning = "The newest backup that is due has not completed, so it was not verified.")

/* --- audit ------------------------------------------------------------------------------------ */

DOUBT(INCOMPLETE_SEARCH, "incomplete-search", NOT_RUN,
      .meaning = "`audit` got only a part of a search's hits.",
      .remedy = "repeat the search, with all of its pages")
DOUBT(DAMAGED_DUMP, "damaged-dump", NOT_RUN,
      .meaning = "A file given to `audit` is damaged or cut off.",
      .remedy = "copy the damaged file again, or leave it out")
DOUBT(SINK_FAR_BEHIND, "sink-far-behind", NOT_RUN,
      .meaning = "The audited sink ends long before the log.",
      .remedy = "dump the sink after copying the log, and check that the exporter is running")
DOUBT(NO_COMMON_POSITIONS, "no-common-positions", NOT_RUN,
      .meaning = "The audited log and sink have no position in common.",
      .remedy = "pass a log and a sink that cover the same positions")
DOUBT(UNEXPLAINED_ABSENCE, "unexplained-absence", NOT_RUN,
      .meaning = "The audited sink lacks the log's start or a type of events, and neither "
                 "`--trimmed` nor `--filtered` explains that.",
      .remedy = "dump the whole sink")
DOUBT(ONLY_LOG, "only-log", SKIPPED_CHECK,
      .meaning = "`audit` got no sink, so it cannot tell which records were exported.",
      .brief = "no sink was checked",
      .harmless = "The last line says so, and claims only what the files show.")
DOUBT(ONLY_SINK, "only-sink", SKIPPED_CHECK,
      .meaning = "`audit` got no log, so it cannot tell whether records were lost.",
      .brief = "only the log can rule out losses",
      .harmless = "The last line says so, and claims only what the files show.")
DOUBT(OUTSIDE_SINK, "outside-sink", SKIPPED_CHECK,
      .meaning = "The audited log has records before the sink's first or after its last.",
      .harmless = "A missing start is `unexplained-absence`, and a long lag is `sink-far-behind`. "
                  "The last line names a short one.")
DOUBT(FILTERED_TYPES, "filtered-types", SKIPPED_CHECK,
      .meaning = "The audited sink has no record of some types.",
      .harmless = "A missing type of events is a gap, unless it is usually filtered or "
                  "`--filtered` names it.")
DOUBT(UNKNOWN_ORDER, "unknown-order", SKIPPED_CHECK,
      .meaning = "An index or a table does not show `audit` the order in which records arrived.",
      .harmless = "Readers of an index or a table cannot see that order either.")
DOUBT(UNKNOWN_VERSIONS, "unknown-versions", SKIPPED_CHECK,
      .meaning = "Search hits without `_version` do not show `audit` their duplicates.",
      .harmless = "A record that is written again to the same document is no defect.")
DOUBT(UNKNOWN_KEYS, "unknown-keys", SKIPPED_CHECK,
      .meaning = "`audit` cannot tell whether keys are unique, because they are rounded or "
                 "records lack their type.",
      .brief = "keys were not fully checked",
      .harmless = "The last line says so, and claims only what the files show.")
DOUBT(UNORDERED_LINES, "unordered-lines", SKIPPED_CHECK,
      .meaning = "Lines that `audit` reports as unordered may not be in order of arrival.",
      .harmless = "It only qualifies a finding.")
DOUBT(MALFORMED_LINES, "malformed-lines", SKIPPED_CHECK,
      .meaning = "`audit` could not read some lines, and counts their records as absent.",
      .harmless = "A file that is being written has one. More are `damaged-dump`, unless the log "
                  "accounts for every position.")
DOUBT(UNSEEN_PARTITION, "unseen-partition", SKIPPED_CHECK,
      .meaning = "`audit` cannot tell whether the sink should have records of a partition.",
      .brief = "a partition was not checked",
      .harmless = "The last line says so, and claims only what the files show.")

#undef A_RESULT
#undef BY_RECORD
