/* Takes a plugin in this process through a life, as a broker would. After the last step, the
 * failures end, and the plugin gets time to catch up. */
#ifndef SIM_KIT_GUIDED_PLAYER_H
#define SIM_KIT_GUIDED_PLAYER_H

#include "sim/kit/fuzzer/libfuzzer/board.h"
#include "sim/kit/target/target.h"

enum kit_stall { KIT_CAUGHT_UP, KIT_DOES_NOT_OPEN, KIT_REJECTS, KIT_DOES_NOT_ACKNOWLEDGE };

struct kit_play {
    const struct kit_life *life;
    const struct wg_record *const *records; /* one for each step, or NULL */
    bool skips_failures, skips_restarts;
    bool restarts_at_end;          /* before the failures end */
    const struct wg_record *extra; /* follows the life's records; may be NULL */
    uint32_t rounds;               /* of timers and retries without progress; 0 = all it may need */

    struct kit_outcome_of_play {
        enum kit_stall stall;
        wg_position position;      /* of the record that it rejects, or else the last one due */
        struct wg_record record;   /* that one */
        struct wg_record first;    /* that it owes an acknowledgement; all-zero without a stall */
        uint32_t rounds;           /* the most that it has needed for some progress */
        bool was_hit;              /* by a failure */
        bool was_refused;          /* see struct kit_ledger */
        bool had_work_left;        /* after the last step */
        bool is_delivered_again;   /* an earlier instance has had that record too */
        bool had_slow_clock;       /* so that a stall shows nothing */
        struct wg_phrase last_log; /* see complaints.h */
        bool has_outlived_log;     /* it has acknowledged more records since */
    } outcome;
};

/* Afterwards the plugin has no instance, and this function has freed all that it allocated. A
 * breach of the contract or an unsound acknowledgement ends the process. */
void kit_play_life(const struct kit_target *target, struct kit_worker *worker,
                   struct kit_play *play);

/* Ends the process, and leaves the cause for the command. */
__attribute__((noreturn)) void kit_worker_end(struct kit_worker *worker, enum kit_ending ending,
                                              const char *problem);
/* Of this process. */
uint32_t kit_thread_count(void);
/* Such as "record 3 (JOB CREATED)". */
struct wg_phrase kit_name_record(const struct wg_record *record);

#endif
