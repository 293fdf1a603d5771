/* Messages and subscriptions, found by key, and by what they are about: those of one subject are
 * chained, the newest first. */
#ifndef SIM_JUDGES_MODELS_SUBJECTS_H
#define SIM_JUDGES_MODELS_SUBJECTS_H

#include "sim/base/grow.h"
#include "sim/judges/judge.h"
#include "sim/judges/lookup.h"

/* A subscription, or a message. */
struct judge_subject_item {
    bool used;
    uint64_t subject, process, waiter;
    wg_key key;           /* of the message or the subscription */
    wg_key offered;       /* subscription: the message that it has been offered, -1 = none */
    wg_key taken;         /* subscription that stays: the message that it had last, -1 = none */
    int64_t deadline;     /* message */
    wg_time since;        /* subscription: of the offer, without one since when it is open */
    wg_partition_id home; /* of the instance */
    /* Subscription: when it was opened, if its instance did not wait any more then, or had taken a
     * message that was not offered in its name; else 0. */
    wg_time stray_since;
    uint32_t next;
};

struct judge_subjects {
    struct judge_deque all;      /* struct judge_subject_item */
    struct judge_map by_key;     /* key -> number */
    struct judge_map by_subject; /* -> first in chain + 1 */
    uint32_t free;               /* first free + 1, 0 = none */
};

void judge_subjects_free(struct judge_subjects *items);
struct judge_subject_item *judge_subjects_at(const struct judge_subjects *items, uint32_t number);
struct judge_subject_item *judge_subjects_find(const struct judge_subjects *items, uint64_t key);
struct judge_subject_item *judge_subjects_add(struct judge_subjects *items, uint64_t key,
                                              uint64_t subject);
struct judge_subject_item *judge_subjects_first(const struct judge_subjects *items,
                                                uint64_t subject);
struct judge_subject_item *judge_subjects_next(const struct judge_subjects *items,
                                               const struct judge_subject_item *item);
void judge_subjects_drop(struct judge_subjects *items, uint64_t key);

#endif
