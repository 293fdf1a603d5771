/* From a worker that has not ended well to a finding: confirms its input in new processes, and
 * removes the steps and edits that it does not need. */
#ifndef SIM_KIT_GUIDED_FINDING_H
#define SIM_KIT_GUIDED_FINDING_H

#include "sim/kit/fuzzer/libfuzzer/keeper.h"

#define KIT_FINDING_FILE "finding.life"
#define KIT_FINDING_REPORT "finding.txt"

struct kit_life_finding {
    struct cli_job job; /* has no scenario; its result is like that of a run that crashed */
    struct kit_life life;
    struct text text; /* that its steps borrow */
    char *lines[KIT_LIFE_STEPS]; /* likewise, of the records that shrinking has changed */
    char *path;       /* of the file with that life; NULL if it could not be written */
    char *log;        /* likewise, of the file with the report */
    wg_position damaged; /* the record that was lost or not acknowledged, or 0 */
    uint32_t replays; /* that its regression test needs */
    bool is_minimal;
    bool restarts_at_end; /* see struct kit_play */
};

/* If Waggle or the set-up has failed, the job has ended in an error. Returns false, and no finding,
 * if the input failed only with a reused database session. */
bool kit_examine_ending(struct kit_keepers *keepers, const struct kit_worker *worker,
                        struct kit_life_finding *ret_finding);
void kit_life_finding_done(struct kit_life_finding *finding);
/* Such as "record VARIABLE CREATED with name "total"". */
struct wg_phrase kit_describe_life_step(const struct kit_life_step *step);

#endif
