/* Turns a life into a similar one that is just as legal. */
#ifndef SIM_KIT_GUIDED_MUTATOR_H
#define SIM_KIT_GUIDED_MUTATOR_H

#include "exporters/fuzz-hook/hook.h"
#include "sim/kit/fuzzer/libfuzzer/life.h"
#include "sim/kit/target/target.h"

/* The caller sets the first two members, and zeroes the rest. */
struct kit_mutator {
    const struct kit_target *target;
    const struct wg_comparisons *comparisons;
    char **pool; /* the JSON of records */
    size_t pool_count, pool_capacity;
};

/* Lets later mutations insert the records of this life. */
void kit_mutator_learn(struct kit_mutator *mutator, const struct kit_life *life);
/* Replaces `out` with a life of at most KIT_LIFE_BYTES. Any input will do. */
void kit_mutate(const struct kit_mutator *mutator, text_view input, uint64_t seed,
                struct text *out);
void kit_mutator_done(struct kit_mutator *mutator);

#endif
