/* Clients that are mistaken: with a share of new instances, somebody also sends a command with a
 * key that clients were given before. What it names may be over for long, somebody else's work, a
 * thing of another sort, or at home in another partition than the one that is asked; or the command
 * is one that only brokers may write. The cluster refuses what makes no sense; the rest takes
 * effect, and whoever is at work on it finds it gone.
 *
 * Always: such a command leaves nothing stuck. It fails a job with a retry left, and names no
 * incident that somebody else is about to resolve, except in general processes, whose incidents are
 * followed in the log. It is sent until it is answered, like all others. */
#include "sim/run/workload/workload_internal.h"

#define NEW_KEYS 4u
#define INVALID_COMMANDS 50000u /* per million */
#define SOON_MOST (2 * WG_SECOND)
#define LATE_MOST (40 * WG_SECOND) /* behind the timeout of most jobs */

enum {
    SITE_WHETHER = 1,
    SITE_NEW,
    SITE_KEY,
    SITE_HOW,
    SITE_COMMAND,
    SITE_JOB,
    SITE_PARTITION,
    SITE_LATE,
    SITE_AT,
    SITE_INVALID
};
enum { AS_IT_IS, ELSEWHERE, OTHER_SORT, NOT_FOR_CLIENTS, WAYS };

static const uint8_t commands[] = {PURPOSE_COMPLETE, PURPOSE_FAIL,      PURPOSE_RETRIES,
                                   PURPOSE_CANCEL,   PURPOSE_USER_TASK, PURPOSE_RESOLVE};
#define COMMANDS (sizeof commands / sizeof *commands)
#define JOB_COMMANDS 3u /* the first ones */

void workload_mistakes_init(struct sim_workload *w, struct sim_choices *choices) {
    sim_stream_init(&w->mistakes, choices, SIM_CONCERN_WORKLOAD, 4);
    sim_stream_init(&w->unknown_keys, choices, SIM_CONCERN_WORKLOAD, 33);
    for (uint32_t i = 0; i < w->generator_count; i++) {
        w->mistaken = w->mistaken || w->generators[i].options->mistake_per_million > 0;
    }
}

void workload_keep_key(struct sim_workload *w, enum request_purpose purpose,
                       wg_partition_id partition, wg_key key) {
    if (w->mistaken) {
        w->kept[w->kept_count++ % KEYS_KEPT] =
            (struct kept_key){.purpose = (uint8_t)purpose, .partition = partition, .key = key};
    }
}

/* Half of them are among the last ones: somebody may still be at work on those. */
static struct kept_key draw_key(struct sim_workload *w) {
    uint32_t among = sim_choose(&w->mistakes, SITE_NEW, 2) == 0 ? NEW_KEYS : KEYS_KEPT;
    among = w->kept_count < among ? w->kept_count : among;
    uint32_t back = 1 + sim_choose(&w->mistakes, SITE_KEY, among);
    return w->kept[(w->kept_count - back) % KEYS_KEPT];
}

static uint8_t draw_command(struct sim_workload *w, const struct kept_key *about, uint32_t how) {
    if (how == NOT_FOR_CLIENTS) {
        return PURPOSE_TIME_OUT;
    }
    if (how == OTHER_SORT) {
        return commands[sim_choose(&w->mistakes, SITE_COMMAND, COMMANDS)];
    }
    return about->purpose != PURPOSE_COMPLETE
               ? about->purpose
               : commands[sim_choose(&w->mistakes, SITE_JOB, JOB_COMMANDS)];
}

/* Of all workloads that are at work the highest: an answer does not tell whose instance it is. */
static uint32_t share_now(const struct sim_workload *w, wg_time now) {
    uint32_t share = 0;
    for (uint32_t i = 0; i < w->generator_count && !w->trickle; i++) {
        const struct sim_workload_options *o = w->generators[i].options;
        bool works = now >= w->t0 + o->from && !workload_has_ended(w, o, now);
        share = works && o->mistake_per_million > share ? o->mistake_per_million : share;
    }
    return share;
}

bool workload_is_erratic(const struct sim_workload *w) {
    return w->mistaken && w->guide != NULL;
}

bool workload_draw_invalid(struct sim_workload *w) {
    bool invalid = workload_is_erratic(w) && !w->trickle &&
                   sim_chance(&w->mistakes, SITE_INVALID, INVALID_COMMANDS);
    w->counters.mistakes += invalid;
    return invalid;
}

void workload_resolve_early(struct sim_workload *w, wg_key incident, wg_time now) {
    if (sim_chance(&w->mistakes, SITE_WHETHER, share_now(w, now) / 2)) {
        uint32_t slot =
            workload_job_add(w, PURPOSE_RESOLVE, wg_key_partition(incident), incident, now + WG_MS);
        w->jobs[slot].mistaken = true;
        w->jobs[slot].incident = incident;
        w->counters.mistakes++;
    }
}

void workload_mistake(struct sim_workload *w, wg_time now) {
    if (!w->mistaken || w->kept_count == 0 ||
        !sim_chance(&w->mistakes, SITE_WHETHER, share_now(w, now))) {
        return;
    }
    struct kept_key about = draw_key(w);
    uint32_t how = sim_choose(&w->mistakes, SITE_HOW, WAYS);
    uint8_t command = draw_command(w, &about, how);
    if (how == ELSEWHERE) {
        about.partition = 1 + sim_choose(&w->mistakes, SITE_PARTITION, w->partitions);
    }
    bool late = sim_choose(&w->mistakes, SITE_LATE, 4) == 0;
    wg_time at = now + sim_between(&w->mistakes, SITE_AT, WG_MS, late ? LATE_MOST : SOON_MOST);
    uint32_t slot =
        workload_job_add(w, (enum request_purpose)command, about.partition, about.key, at);
    w->jobs[slot].mistaken = true;
    w->jobs[slot].incident = about.key;
    w->counters.mistakes++;
}
