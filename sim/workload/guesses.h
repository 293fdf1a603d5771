/* Variables that are made up so that an instance of a general process moves on. */
#ifndef SIM_WORKLOAD_GUESSES_H
#define SIM_WORKLOAD_GUESSES_H

#include "sim/kernel/choice.h"
#include "waggle/codec/process_model.h"
#include "waggle/feel/feel.h"

struct workload_guess {
    const struct wg_model *models; /* that may be called */
    uint32_t model_count;
    const struct wg_model *model;
    uint32_t element;
    /* The element is answered, for the way up to the next answer. Else it is about to be activated,
     * and all the way from there is provided for. */
    bool answers;
    struct wg_feel_scope scope;   /* what it sees */
    const struct wg_bytes *fixed; /* variables that are never made up */
    uint32_t fixed_count;
    uint64_t serial;
    struct sim_stream *stream; /* of which flows are taken */
};

/* A document that lives in `feel`; empty = nothing. */
struct wg_bytes workload_guess(struct wg_feel *feel, const struct workload_guess *guess);

#endif
