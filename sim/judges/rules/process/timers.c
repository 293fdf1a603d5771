/* Judge timers: the rule at the end says what it demands.
 *
 * In detail: jobs of committed JOB_BATCH ACTIVATED and JOB FAILED events, timers of TIMER CREATED.
 * A command that is committed in time may wait its turn behind other commands when there are more
 * than the partition can process; it is late when it has no effect and a command behind it has.
 * Time is that of the last committed record: what is not committed yet is not missed. Lateness only
 * while nothing has disturbed the partition for 15 s (causes.h), its commits keep up
 * (commit_lag.h) and neither an operator nor a full disk keeps the leader from processing. A clock
 * that jumps makes jobs due earlier or later, as in Zeebe; it begins the 15 s anew. Back-off within
 * one director incarnation, by the broker's monotonic clock.
 * While the leader works through a backlog of commands, their results may take every place that the
 * append limit allows, so that the command cannot even be written; that also restarts the 15 s.
 * Sound: the date stands in the event; it counts from the command's time, so that it may have
 * passed when the event is written: the command may have waited long to be committed. The leader
 * looks every second, at most 100 at a time (more often while there are more), and does not look at
 * clocks of others.
 * Evidence: committed records (timestamp; jobKeys and the jobs' deadline of the value), facts
 * CLOCK, ADMIN, DISK_SPACE; facts PLUGIN_CALL and PLUGIN_RETURN. A banned instance's timers are
 * left alone, as the engine leaves them.
 * Memory: 24 bytes and a map entry per activated or waiting job and timer, one more per timer and
 * per command that waits; 24 bytes per replica. */
#include "sim/judges/rule.h"

#define LATEST_MS 15000
#define LOOK_EVERY WG_SECOND

struct due {
    int64_t from; /* the leader can bring it about from then on: its date, if that was known by then */
    int64_t deadline;
    wg_key key;
};

struct committed_command {
    wg_position position;
    wg_time at;
};

struct timers {
    struct judge_map deadlines; /* job or timer -> when it is due */
    struct judge_map asked;     /* the same -> position of the command that clock made */
    struct judge_map pending;   /* the same -> position of the last such command in this term */
    wg_term term;
    struct judge_map instances; /* timer -> instance */
    struct judge_map banned;    /* instances */
    wg_position processed;      /* highest position that an event names as its source */
    int64_t log_ms;             /* when the last committed record was written */
    struct judge_deque queue;   /* struct due, a heap by `from`; ended ones go when they come up */
    wg_time next_look;
    struct committed_command latest, watched; /* one at a time is watched until it is processed */
};

static void release(void *state) {
    struct timers *timers = state;
    judge_map_free(&timers->deadlines);
    judge_map_free(&timers->asked);
    judge_map_free(&timers->pending);
    judge_map_free(&timers->instances);
    judge_map_free(&timers->banned);
    judge_deque_free(&timers->queue);
}

/* --- jobs ------------------------------------------------------------------------------------ */

static struct due *due_at(const struct timers *timers, uint32_t i) {
    return judge_deque_at(&timers->queue, i);
}

/* An event, written at `written_ms`, says when it is due. */
static void activate(struct timers *timers, wg_key key, int64_t deadline, int64_t written_ms) {
    int64_t from = deadline > written_ms ? deadline : written_ms;
    judge_map_remove(&timers->asked, (uint64_t)key);
    judge_map_put(&timers->deadlines, (uint64_t)key, (uint64_t)deadline);
    timers->queue.elem = sizeof(struct due);
    judge_deque_push(&timers->queue);
    uint32_t at = timers->queue.count - 1;
    for (; at > 0 && due_at(timers, (at - 1) / 2)->from > from; at = (at - 1) / 2) {
        *due_at(timers, at) = *due_at(timers, (at - 1) / 2);
    }
    *due_at(timers, at) = (struct due){from, deadline, key};
}

static void remove_first(struct timers *timers) {
    uint32_t count = timers->queue.count - 1, at = 0;
    struct due last = *due_at(timers, count);
    for (uint32_t child = 1; child < count; at = child, child = 2 * at + 1) {
        child += child + 1 < count && due_at(timers, child + 1)->from < due_at(timers, child)->from;
        if (due_at(timers, child)->from >= last.from) {
            break;
        }
        *due_at(timers, at) = *due_at(timers, child);
    }
    *due_at(timers, at) = last;
    judge_deque_pop_back(&timers->queue, 1);
}

static void check_early(struct sim_judges *b, wg_partition_id p, struct timers *timers,
                        const struct judge_record *record) {
    judge_weigh(b, RULE_TIMERS);
    uint64_t deadline;
    if (judge_map_get(&timers->deadlines, (uint64_t)record->key, &deadline) &&
        record->timestamp_ms < (int64_t)deadline) {
        judge_violate(b, RULE_TIMERS, judge_reason("fired-early", record), SIM_BLAME_ENGINE, p, -1,
                      "record %lld was written %lld ms before job or timer %lld was due",
                      (long long)record->position,
                      (long long)((int64_t)deadline - record->timestamp_ms),
                      (long long)record->key);
    }
}

/* Whether its TIME_OUT command is in the log and may still be waiting for those before it. */
static bool waits_its_turn(const struct timers *timers, wg_key key) {
    uint64_t position;
    return judge_map_get(&timers->asked, (uint64_t)key, &position) &&
           (wg_position)position >= timers->processed;
}

static bool is_of_banned(const struct timers *timers, wg_key timer) {
    uint64_t instance;
    uint64_t ignored;
    return judge_map_get(&timers->instances, (uint64_t)timer, &instance) &&
           judge_map_get(&timers->banned, instance, &ignored);
}

/* Lateness counts up to the last committed record, because later ones are not visible yet. */
static bool report_if_late(struct sim_judges *b, wg_partition_id p, const struct timers *timers,
                           const struct due *due) {
    wg_node_id leader = judge_leader(b, p);
    if (leader == WG_NODE_NONE) {
        return false;
    }
    int64_t now = judge_wall_ms(b, leader);
    int64_t since_ms = (timers->log_ms < now ? timers->log_ms : now) - LATEST_MS;
    if (due->from >= since_ms || waits_its_turn(timers, due->key)) {
        return false;
    }
    judge_weigh(b, RULE_TIMERS);
    return judge_violate(b, RULE_TIMERS,
                         JUDGE_WHERE(sim_reason("overdue"), judge_at_majority(leader, p, 0),
                                     judge_dated(b, leader, since_ms)),
                         SIM_BLAME_ENGINE, p, -1,
                         "job or timer %lld was due %lld ms ago by the clock of its leader, "
                         "broker %u, but was not triggered",
                         (long long)due->key, (long long)(now - due->deadline), leader);
}

static void check_late(struct sim_judges *b, wg_partition_id p, struct timers *timers) {
    while (timers->queue.count > 0) {
        struct due due = *due_at(timers, 0);
        uint64_t deadline;
        bool open = judge_map_get(&timers->deadlines, (uint64_t)due.key, &deadline) &&
                    (int64_t)deadline == due.deadline && !is_of_banned(timers, due.key);
        if (open && !report_if_late(b, p, timers, &due)) {
            return;
        }
        remove_first(timers);
        if (open) {
            judge_map_remove(&timers->deadlines, (uint64_t)due.key);
            judge_map_remove(&timers->asked, (uint64_t)due.key);
        }
    }
}

/* A second command for the same job does not begin its patience anew. */
static void note_asked(struct timers *timers, const struct judge_record *record) {
    uint64_t known;
    if (judge_map_get(&timers->deadlines, (uint64_t)record->key, &known) &&
        !judge_map_get(&timers->asked, (uint64_t)record->key, &known)) {
        judge_map_put(&timers->asked, (uint64_t)record->key, (uint64_t)record->position);
    }
}

/* A leader writes the result of a command before it looks at the clock again. */
static void check_repeated(struct sim_judges *b, wg_partition_id p, struct timers *timers,
                           const struct judge_record *command) {
    uint64_t earlier;
    if (judge_map_get(&timers->pending, (uint64_t)command->key, &earlier) &&
        !is_of_banned(timers, command->key)) {
        judge_violate(b, RULE_TIMERS, judge_reason("asked-twice", command), SIM_BLAME_ENGINE, p, -1,
                      "record %lld is a second command for job or timer %lld, although command "
                      "%lld has not been processed yet",
                      (long long)command->position, (long long)command->key, (long long)earlier);
    }
    judge_map_put(&timers->pending, (uint64_t)command->key, (uint64_t)command->position);
}

/* Commands that the leader's clock brings. */
static bool is_due_work(const struct judge_record *record) {
    return record->record_type == WG_COMMAND &&
           ((record->value_type == WG_VT_JOB && (record->intent == WG_JOB_TIME_OUT ||
                                                 record->intent == WG_JOB_RECUR_AFTER_BACKOFF)) ||
            (record->value_type == WG_VT_TIMER && record->intent == WG_TIMER_TRIGGER));
}

static bool ends_activation(uint8_t intent) {
    return intent == WG_JOB_COMPLETED || intent == WG_JOB_FAILED || intent == WG_JOB_TIMED_OUT ||
           intent == WG_JOB_CANCELED || intent == WG_JOB_ERROR_THROWN || intent == WG_JOB_RECURRED_AFTER_BACKOFF;
}

static void follow(struct timers *timers, const struct judge_record *record) {
    bool timer = record->value_type == WG_VT_TIMER;
    uint8_t intent = record->intent;
    if (timer ? intent == WG_TIMER_TRIGGERED || intent == WG_TIMER_CANCELED
              : ends_activation(intent)) {
        judge_map_remove(&timers->deadlines, (uint64_t)record->key);
        judge_map_remove(&timers->asked, (uint64_t)record->key);
        judge_map_remove(&timers->instances, (uint64_t)record->key);
    }
    if (timer && intent == WG_TIMER_CREATED) {
        judge_map_put(&timers->instances, (uint64_t)record->key, (uint64_t)record->instance);
    }
    if (record->deadline > 0 && (timer ? intent == WG_TIMER_CREATED : intent == WG_JOB_FAILED)) {
        activate(timers, record->key, record->deadline, record->timestamp_ms);
    }
}

static void watch_backlog(struct sim_judges *b, wg_partition_id p, struct timers *timers,
                          const struct judge_record *record) {
    if (record->record_type == WG_COMMAND && !record->skip) {
        timers->latest = (struct committed_command){record->position, b->now};
    }
    if (record->source > 0 && record->source <= timers->watched.position &&
        b->now - timers->watched.at > JUDGE_PACE_LATE && b->paces[p - 1].full_at != 0) {
        sim_judges_hit(b, WG_NODE_NONE, p, SIM_CAUSE_CROWDED, b->paces[p - 1].full_at);
    }
    if (timers->processed >= timers->watched.position) {
        timers->watched = timers->latest;
    }
}

static void on_entry(struct sim_judges *b, wg_partition_id p, const struct judge_entry *entry) {
    struct timers *timers = judge_state(b, RULE_TIMERS, p - 1);
    if (entry->term != timers->term) {
        timers->term = entry->term;
        judge_map_free(&timers->pending);
    }
    if (entry->count > 0 && entry->records[0].source > 0) {
        judge_map_remove(&timers->pending, (uint64_t)entry->records[0].key);
    }
    for (uint32_t i = 0; i < entry->count; i++) {
        const struct judge_record *record = &entry->records[i];
        timers->log_ms = record->timestamp_ms;
        timers->processed = record->source > timers->processed ? record->source : timers->processed;
        watch_backlog(b, p, timers, record);
        if (record->value_type == WG_VT_JOB_BATCH && record->jobs > 0) {
            for (uint32_t j = 0; j < record->jobs; j++) {
                activate(timers, entry->jobs[record->first_job + j], record->deadline,
                         record->timestamp_ms);
            }
        } else if (is_due_work(record)) {
            check_early(b, p, timers, record);
            check_repeated(b, p, timers, record);
            note_asked(timers, record);
        } else if (record->record_type == WG_EVENT &&
                   (record->value_type == WG_VT_JOB || record->value_type == WG_VT_TIMER)) {
            if (record->value_type == WG_VT_JOB &&
                (record->intent == WG_JOB_TIMED_OUT ||
                 record->intent == WG_JOB_RECURRED_AFTER_BACKOFF)) {
                check_early(b, p, timers, record); /* its command may be for an earlier deadline */
            }
            follow(timers, record);
        } else if (record->record_type == WG_EVENT && record->value_type == WG_VT_ERROR &&
                   record->instance > 0) {
            judge_map_put(&timers->banned, (uint64_t)record->instance, 1);
        }
    }
    if (b->now >= timers->next_look) {
        timers->next_look = b->now + LOOK_EVERY;
        check_late(b, p, timers);
    }
}

static void on_finish(struct sim_judges *b) {
    for (wg_partition_id p = 1; p <= b->setup->partition_count; p++) {
        check_late(b, p, judge_state(b, RULE_TIMERS, p - 1));
    }
}

/* --- attempts -------------------------------------------------------------------------------- */

static void on_attempt(struct sim_judges *b, const struct judge_attempt *attempt) {
    static const int64_t seconds[] = {2, 4, 8, 10};
    uint32_t failures = attempt->failures < 4 ? attempt->failures : 4;
    if (failures == 0) {
        return;
    }
    wg_time waited = judge_own_time(b, attempt->node) - attempt->failed_at;
    if (waited + WG_MS < seconds[failures - 1] * WG_SECOND) {
        judge_violate(b, RULE_TIMERS, sim_reason_position("retried-early", attempt->position),
                      SIM_BLAME_ENGINE, attempt->partition, (int32_t)attempt->exporter,
                      "broker %u retried record %lld with exporter %s %lld ms after attempt %u "
                      "failed, before the back-off of %lld s had elapsed",
                      attempt->node, (long long)attempt->position,
                      judge_exporter_id(b, attempt->exporter), (long long)(waited / WG_MS),
                      attempt->failures, (long long)seconds[failures - 1]);
    }
}

const struct judge_rule judge_timers_rule = {
    .id = "timers",
    .demand =
        "Job timeouts, job back-offs and timers never trigger early, and trigger at most 15 s "
        "late. A leader writes no second command for one while the first is waiting. An exporter "
        "that failed is not called again until its back-off of 2, 4, 8 and then 10 s has elapsed.",
    .scope =
        "Committed jobs and timers, by the clock of the leader. Lateness is checked if nothing has "
        "disrupted the partition for 15 s, its commits keep up, no backlog of commands fills the "
        "append limit, and neither an operator nor a full disk stops processing. "
        "Timers of banned instances do not trigger.",
    .copies = JUDGE_PER_PARTITION,
    .bytes = sizeof(struct timers),
    .release = release,
    .on = {.attempt = on_attempt, .entry = on_entry, .finish = on_finish},
};
