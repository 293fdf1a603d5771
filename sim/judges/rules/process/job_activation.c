/* Checker job-activation: the rule at the end says what it demands.
 *
 * Sound: events are in the order in which they changed the state, so the log before a poll's result
 * shows the jobs that the poll met.
 * Evidence: committed records (type, jobKeys, maxJobsToActivate, truncated, retries).
 * Memory: a map entry per open job and per job type. */
#include "sim/judges/rule.h"
#include "waggle/intents.h"

enum state { ABSENT, AVAILABLE, ACTIVATED, IN_BACKOFF, NEEDS_INCIDENT, HAS_INCIDENT };

struct job_activation {
    struct judge_map jobs;      /* key -> hash of its type << 8 | enum state */
    struct judge_map available; /* hash of a type -> how many */
    uint32_t need_incidents;
};

static void release(void *state) {
    struct job_activation *own = state;
    judge_map_free(&own->jobs);
    judge_map_free(&own->available);
}

static uint64_t value_of(const struct judge_map *map, uint64_t key) {
    uint64_t value = 0;
    judge_map_get(map, key, &value);
    return value;
}

/* Returns the state that the job had. Only a new job has a `type`. */
static enum state move(struct job_activation *own, wg_key key, enum state to, uint64_t type) {
    uint64_t job = value_of(&own->jobs, (uint64_t)key);
    enum state from = (enum state)(job & 0xff);
    type = job != 0 ? job >> 8 : type;
    if (type == 0) {
        return ABSENT;
    }
    if ((from == AVAILABLE) != (to == AVAILABLE)) {
        uint64_t count = value_of(&own->available, type);
        judge_map_put(&own->available, type, to == AVAILABLE ? count + 1 : count - 1);
    }
    own->need_incidents += (uint32_t)(to == NEEDS_INCIDENT) - (uint32_t)(from == NEEDS_INCIDENT);
    if (to == ABSENT) {
        judge_map_remove(&own->jobs, (uint64_t)key);
    } else {
        judge_map_put(&own->jobs, (uint64_t)key, type << 8 | to);
    }
    return from;
}

static void violate(struct sim_judges *b, wg_partition_id p, const struct judge_record *record,
                    const char *reason, wg_key job, const char *what) {
    judge_violate(b, RULE_JOB_ACTIVATION, judge_reason(reason, record), SIM_BLAME_ENGINE, p, -1,
                  "record %lld %s (job %lld)", (long long)record->position, what, (long long)job);
}

/* The lowest key, so that the message does not depend on the order of the map. */
static wg_key first_available(const struct job_activation *own, uint64_t type) {
    uint64_t first = UINT64_MAX, key, job;
    for (uint32_t at = 0; judge_map_next(&own->jobs, &at, &key, &job);) {
        first = job == (type << 8 | AVAILABLE) && key < first ? key : first;
    }
    return (wg_key)first;
}

static void check_poll(struct sim_judges *b, wg_partition_id p, struct job_activation *own,
                       const struct judge_entry *entry, const struct judge_record *poll) {
    judge_weigh(b, RULE_JOB_ACTIVATION);
    for (uint32_t i = 0; i < poll->jobs; i++) {
        wg_key key = entry->jobs[poll->first_job + i];
        if (value_of(&own->jobs, (uint64_t)key) != ((uint64_t)poll->name << 8 | AVAILABLE)) {
            violate(b, p, poll, "activated-unavailable", key,
                    "activates a job that is not available, or is of another type");
        }
        move(own, key, ACTIVATED, 0);
    }
    if (!poll->is_full && value_of(&own->available, poll->name) > 0) {
        wg_key key = first_available(own, poll->name);
        violate(b, p, poll, "job-withheld", key,
                "answers a poll without an available job for which it has room");
        move(own, key, ACTIVATED, 0); /* report it once */
    }
}

static enum state after_failure(const struct judge_record *failed) {
    return !failed->has_retries ? NEEDS_INCIDENT : failed->deadline > 0 ? IN_BACKOFF : AVAILABLE;
}

static void job_event(struct sim_judges *b, wg_partition_id p, struct job_activation *own,
                      const struct judge_record *record) {
    uint8_t intent = record->intent;
    if (intent == WG_JOB_CREATED) {
        move(own, record->key, AVAILABLE, record->name);
    } else if (intent == WG_JOB_COMPLETED || intent == WG_JOB_CANCELED) {
        move(own, record->key, ABSENT, 0);
    } else if (intent == WG_JOB_ERROR_THROWN) {
        move(own, record->key, record->caught ? ABSENT : NEEDS_INCIDENT, 0);
    } else if (intent == WG_JOB_FAILED) {
        move(own, record->key, after_failure(record), 0);
    } else if (intent == WG_JOB_TIMED_OUT || intent == WG_JOB_RECURRED_AFTER_BACKOFF) {
        enum state was = move(own, record->key, AVAILABLE, 0);
        if (was != ABSENT && was != (intent == WG_JOB_TIMED_OUT ? ACTIVATED : IN_BACKOFF)) {
            violate(b, p, record, "released-without-cause", record->key,
                    "ends an activation or a back-off that the job does not have");
        }
    }
}

static void incident_event(struct sim_judges *b, wg_partition_id p, struct job_activation *own,
                           const struct judge_record *record) {
    bool created = record->intent == WG_INCIDENT_CREATED;
    enum state was = move(own, record->job, created ? HAS_INCIDENT : AVAILABLE, 0);
    if (created && was != ABSENT && was != NEEDS_INCIDENT) {
        violate(b, p, record, "incident-without-cause", record->job,
                "raises an incident for a job that has neither run out of retries nor thrown an "
                "uncaught error");
    }
}

static void __attribute__((noinline)) on_entry(struct sim_judges *b, wg_partition_id p,
                                               const struct judge_entry *entry) {
    struct job_activation *own = judge_state(b, RULE_JOB_ACTIVATION, p - 1);
    uint32_t needed_before = own->need_incidents;
    for (uint32_t i = 0; i < entry->count; i++) {
        const struct judge_record *record = &entry->records[i];
        if (record->record_type != WG_EVENT) {
            continue;
        }
        if (record->value_type == WG_VT_JOB) {
            job_event(b, p, own, record);
        } else if (record->value_type == WG_VT_JOB_BATCH && record->name != 0) {
            check_poll(b, p, own, entry, record);
        } else if (record->value_type == WG_VT_INCIDENT && record->job > 0 &&
                   record->intent != WG_INCIDENT_MIGRATED) {
            incident_event(b, p, own, record);
        }
    }
    if (own->need_incidents > needed_before) {
        violate(b, p, &entry->records[0], "incident-missing", entry->records[0].key,
                "stops a job without raising an incident");
    }
}

const struct judge_rule judge_job_activation_rule = {
    .id = "job-activation",
    .demand = "A poll activates only available jobs of its type, and all of them unless it is "
              "full. A job is available when it is created, times out, fails with retries left and "
              "its back-off has passed, or its incident is resolved. It gets an incident if, and "
              "only if, it runs out of retries or throws an error that nothing catches.",
    .scope = "All committed jobs and polls, also during faults.",
    .copies = JUDGE_PER_PARTITION,
    .bytes = sizeof(struct job_activation),
    .release = release,
    .on = {.entry = on_entry},
};
