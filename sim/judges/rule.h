/* What a judge is made of. Each is one file in rules/ with one struct judge_rule, which says what
 * it demands, and one row in order.h. */
#ifndef SIM_JUDGES_RULE_H
#define SIM_JUDGES_RULE_H

#include "sim/judges/models/models.h"
#include "sim/judges/order.h"

enum judge_rule_number {
#define JUDGE_RULE_NUMBER(name, file, ...) RULE_##name,
    JUDGE_RULES(JUDGE_RULE_NUMBER, )
#undef JUDGE_RULE_NUMBER
    RULE_COUNT
};

/* How many copies of a judge's state there are. */
enum judge_copies {
    JUDGE_PER_RUN,
    JUDGE_PER_PARTITION,
    JUDGE_PER_REPLICA,
    JUDGE_PER_STREAM,         /* partition and exporter */
    JUDGE_PER_REPLICA_STREAM, /* replica and exporter */
};

struct judge_rule {
    /* What `waggle explain` and docs/reference/invariants.md show. */
    const char *id;
    const char *demand; /* what must hold */
    const char *scope;  /* of what, and what is excepted */
    const char *blame;  /* NULL = engine */
    uint32_t copies; /* enum judge_copies */
    uint32_t bytes;  /* of one copy of the state, zeroed at the start; 0 = none */
    void (*release)(void *state); /* frees what one copy refers to; may be NULL */
    /* The cluster was restored (restored.h): `state` has heard the log up to the checkpoint and
     * takes over from `old` what else holds still; may be NULL. */
    void (*inherit)(void *state, void *old);
    struct judge_handlers on;
};
#define JUDGE_RULE_DECLARE(name, file, ...) extern const struct judge_rule judge_##file##_rule;
JUDGE_RULES(JUDGE_RULE_DECLARE, )
#undef JUDGE_RULE_DECLARE
extern const struct judge_rule *const judge_rules[RULE_COUNT]; /* by number */

void judge_audience_make(struct judge_audience *audience);

/* State number `i` (as the copies count) of judge `rule`. */
void *judge_state(const struct sim_judges *b, enum judge_rule_number rule, uint32_t i);

/* The rule is about to compare what it demands with what happened. Every judge calls it where it
 * has something to judge, whatever comes out: a sweep in which it never does proves nothing. */
static inline void judge_weigh(struct sim_judges *b, enum judge_rule_number rule) {
    b->judged[rule]++;
}

static inline struct sim_reason judge_reason(const char *id, const struct judge_record *record) {
    return sim_reason_record(id, record->position, record->record_type);
}

/* When to repeat a scan of so many entries: every 10 s, and less often if they are very many. */
static inline wg_time judge_next_scan(wg_time now, uint64_t entries) {
    return now + 10 * WG_SECOND + (wg_time)entries * WG_MS;
}

/* Where and when a cause would have had to occur to explain a deviation. */
struct judge_context {
    struct judge_place place;
    wg_time since;
    uint64_t marks;  /* causes that hit the very step, request or object */
    uint64_t except; /* causes that cannot explain this case */
};

static inline struct sim_reason judge_in_context(struct sim_reason reason,
                                                 const struct judge_context *context) {
    reason.context = context;
    return reason;
}

/* A reason with a place, the start of the period, and optionally `.marks` and `.except`. */
#define JUDGE_WHERE(reason, where, ...)                                                            \
    judge_in_context(reason, &(struct judge_context){.place = (where), .since = __VA_ARGS__})

/* Whether exemptions.c excuses it, which is then counted. Only for the functions that report. */
bool judge_is_exempt(struct sim_judges *b, enum judge_rule_number rule, struct sim_reason reason);
/* RULE_COUNT if no checker has that ID. */
enum judge_rule_number judge_rule_named(const char *id);

/* Files a violation at b->now, or returns false if it is exempt. Keeps 20 of each invariant and
 * counts the rest. */
bool judge_violate(struct sim_judges *b, enum judge_rule_number rule, struct sim_reason reason,
                   uint32_t blame, wg_partition_id partition, int32_t exporter, const char *format,
                   ...) __attribute__((cold, format(printf, 7, 8)));

/* Counts an exemption that exemptions.c cannot express; `reason` is a string literal. */
static inline void judge_excuse(struct sim_judges *b, enum judge_rule_number rule,
                                const char *reason) {
    sim_judges_excused(b, judge_rules[rule]->id, reason, 1);
}

/* Takes back the violations with that reason that blame an exporter. `filed` counts them, including
 * those that were not kept. */
void judge_withdraw(struct sim_judges *b, enum judge_rule_number rule, const char *reason,
                    uint32_t exporter, uint32_t filed);

/* Opens or closes what waits for the next claim of a raft actor (`open` is the judge's own mark). */
static inline void judge_set_open(struct sim_judges *b, bool *open, bool now_open) {
    b->open_cases += (uint32_t)now_open - (uint32_t)*open;
    *open = now_open;
}

#endif
