/* Checker command-results: the rule at the end says what it demands.
 *
 * Sound: commands are processed in the order of the log, so one that has no result when a later one
 * has will never get any. An injected failure recurs whenever its command is processed again.
 * Evidence: committed records; the failures that the simulator injected.
 * Memory: 24 bytes per command that waits, and a map entry per banned instance. */
#include "sim/judges/rule.h"
#include "waggle/intents.h"

struct waiting {
    wg_position position;
    wg_key instance;
    uint8_t value_type, intent;
    bool from_client;
};

struct command_results {
    struct judge_deque waiting; /* struct waiting, by position */
    struct judge_map injected;  /* positions */
    struct judge_map banned;    /* instances */
};

static void release(void *state) {
    struct command_results *own = state;
    judge_deque_free(&own->waiting);
    judge_map_free(&own->injected);
    judge_map_free(&own->banned);
}

void sim_judges_command_fails(struct sim_judges *judges, wg_partition_id partition,
                              wg_position position) {
    struct command_results *own = judge_state(judges, RULE_COMMAND_RESULTS, partition - 1);
    judge_map_put(&own->injected, (uint64_t)position, 1);
    sim_judges_hit(judges, WG_NODE_NONE, partition, SIM_CAUSE_COMMAND, judges->now);
}

static void report(struct sim_judges *b, wg_partition_id p, const struct waiting *command,
                   struct sim_reason reason, const char *what) {
    char kind[JUDGE_KIND_TEXT];
    judge_kind_name(b, WG_COMMAND << 16 | (uint32_t)command->value_type << 8 | command->intent,
                    kind);
    judge_violate(b, RULE_COMMAND_RESULTS, reason, SIM_BLAME_ENGINE, p, -1, "record %lld (%s) %s",
                  (long long)command->position, kind, what);
}

static void violate(struct sim_judges *b, wg_partition_id p, const struct waiting *command,
                    const char *reason, const char *what) {
    report(b, p, command, sim_reason_position(reason, command->position), what);
}

/* --- commands without results ---------------------------------------------------------------- */

/* A banned instance can still be cancelled, and its jobs answered. */
static bool is_ignored(const struct command_results *own, const struct waiting *command) {
    uint64_t known;
    bool advances = command->value_type == WG_VT_TIMER ||
                    (command->value_type == WG_VT_PROCESS_INSTANCE &&
                     command->intent != WG_PI_CANCEL &&
                     command->intent != WG_PI_TERMINATE_ELEMENT &&
                     command->intent != WG_PI_CONTINUE_TERMINATING_ELEMENT);
    return advances && judge_map_get(&own->banned, (uint64_t)command->instance, &known);
}

/* The others may find nothing to do, or only send something to another partition. */
static bool needs_result(const struct waiting *command) {
    return command->from_client || command->value_type == WG_VT_PROCESS_INSTANCE ||
           command->value_type == WG_VT_JOB || command->value_type == WG_VT_TIMER ||
           command->value_type == WG_VT_USER_TASK ||
           command->value_type == WG_VT_AD_HOC_SUB_PROCESS_INSTRUCTION;
}

static void check_skipped(struct sim_judges *b, wg_partition_id p,
                          const struct command_results *own, const struct waiting *command) {
    if (!is_ignored(own, command) && needs_result(command)) {
        violate(b, p, command, "command-skipped",
                "has no result, although a later command has one");
    }
}

/* --- commands that fail ---------------------------------------------------------------------- */

static bool is_failure(const struct judge_record *record) {
    return record->record_type == WG_REJECTION &&
           (record->rejection == WG_REJECT_PROCESSING_ERROR ||
            record->rejection == WG_REJECT_EXCEEDED_BATCH_RECORD_SIZE);
}

static bool is_error(const struct judge_record *record) {
    return record->record_type == WG_EVENT && record->value_type == WG_VT_ERROR;
}

static bool names_instance(const struct waiting *command) {
    return command->value_type != WG_VT_PROCESS_INSTANCE_BATCH &&
           command->value_type != WG_VT_AD_HOC_SUB_PROCESS_INSTRUCTION;
}

static bool bans_on_failure(const struct waiting *command) {
    return !command->from_client &&
           (command->value_type == WG_VT_PROCESS_INSTANCE || command->value_type == WG_VT_TIMER ||
            command->value_type == WG_VT_USER_TASK || !names_instance(command) ||
            (command->value_type == WG_VT_JOB && command->intent == WG_JOB_RECUR_AFTER_BACKOFF));
}

static void check_cause(struct sim_judges *b, wg_partition_id p, const struct waiting *command,
                        const struct judge_record *rejection, bool injected) {
    bool is_hit = injected || (b->setup->poisons && command->value_type == WG_VT_TIMER);
    bool is_too_large = rejection->rejection == WG_REJECT_EXCEEDED_BATCH_RECORD_SIZE;
    uint64_t marks = (is_hit ? SIM_BY(COMMAND) : 0) | (is_too_large ? SIM_BY(BATCH_SIZE) : 0);
    report(b, p, command,
           JUDGE_WHERE(sim_reason_position("failed-without-cause", command->position),
                       judge_at_partition(p, WG_NODE_NONE), b->now, .marks = marks),
           "was rejected with PROCESSING_ERROR, although no fault made it fail");
}

/* The entry begins with the rejection. */
static void check_failure(struct sim_judges *b, wg_partition_id p, const struct waiting *command,
                          const struct judge_entry *entry) {
    const struct judge_record *last = &entry->records[entry->count - 1];
    bool has_ban = is_error(last);
    if (entry->count != (has_ban ? 2u : 1u)) {
        violate(b, p, command, "failure-not-rolled-back", "failed, but has further results");
    } else if (has_ban != bans_on_failure(command)) {
        violate(b, p, command, has_ban ? "banned-without-cause" : "ban-missing",
                has_ban ? "bans an instance, which a failure of this command must not do"
                        : "failed, but its process instance was not banned");
    } else if (has_ban && names_instance(command) && last->instance != command->instance) {
        violate(b, p, command, "wrong-instance-banned", "failed, but another instance was banned");
    }
}

static void check_results(struct sim_judges *b, wg_partition_id p, struct command_results *own,
                          const struct waiting *command, const struct judge_entry *entry) {
    bool injected = judge_map_remove(&own->injected, (uint64_t)command->position);
    judge_weigh(b, RULE_COMMAND_RESULTS);
    if (is_ignored(own, command)) {
        violate(b, p, command, "banned-instance-continues",
                "was processed, although its process instance is banned");
    }
    if (is_failure(&entry->records[0])) {
        check_cause(b, p, command, &entry->records[0], injected);
        check_failure(b, p, command, entry);
        return;
    }
    bool has_failure = injected;
    for (uint32_t i = 0; i < entry->count; i++) {
        has_failure = has_failure || is_failure(&entry->records[i]) || is_error(&entry->records[i]);
    }
    if (has_failure) {
        violate(b, p, command, "failure-not-rolled-back",
                "failed, but its results do not consist of its rejection");
    }
}

static void on_results(struct sim_judges *b, wg_partition_id p, struct command_results *own,
                       const struct judge_entry *entry) {
    wg_position source = entry->records[0].source;
    while (own->waiting.count > 0) {
        struct waiting command = *(struct waiting *)judge_deque_at(&own->waiting, 0);
        if (command.position > source) {
            return;
        }
        judge_deque_pop_front(&own->waiting, 1);
        if (command.position < source) {
            check_skipped(b, p, own, &command);
        } else {
            check_results(b, p, own, &command, entry);
        }
    }
}

static void __attribute__((noinline)) on_entry(struct sim_judges *b, wg_partition_id p,
                                               const struct judge_entry *entry) {
    struct command_results *own = judge_state(b, RULE_COMMAND_RESULTS, p - 1);
    if (entry->count == 0 || !b->setup->has_process_model) {
        return;
    }
    on_results(b, p, own, entry);
    own->waiting.elem = sizeof(struct waiting);
    for (uint32_t i = 0; i < entry->count; i++) {
        const struct judge_record *record = &entry->records[i];
        if (record->record_type == WG_COMMAND && !record->skip) {
            *(struct waiting *)judge_deque_push_blank(&own->waiting) = (struct waiting){
                record->position, record->instance, record->value_type, record->intent,
                record->request_id != UINT64_MAX && record->value_type != WG_VT_CHECKPOINT};
        } else if (is_error(record) && record->instance > 0) {
            judge_map_put(&own->banned, (uint64_t)record->instance, 1);
        }
    }
}

const struct judge_rule judge_command_results_rule = {
    .id = "command-results",
    .demand = "No command is skipped, and none fails with PROCESSING_ERROR unless a fault made it "
              "fail. A command that fails leaves only its rejection. If the engine wrote it to "
              "advance a process instance, that instance is banned. Nothing else bans an instance, "
              "and the commands that would advance a banned instance are ignored.",
    .scope =
        "Committed commands in scenarios with a workload. Those of clients, process instances, "
        "jobs, user tasks, ad-hoc sub-processes and timers must have a result. "
        "A timer may also fail because of `poison`, and any "
        "command because its results exceed the maximum message size.",
    .copies = JUDGE_PER_PARTITION,
    .bytes = sizeof(struct command_results),
    .release = release,
    .on = {.entry = on_entry},
};
