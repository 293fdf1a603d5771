/* Variables that are made up so that an instance of a general process moves on. */
#ifndef SIM_WORKLOAD_GUESSES_H
#define SIM_WORKLOAD_GUESSES_H

#include "sim/world/kernel/choice.h"
#include "waggle/codec/process_model.h"
#include "waggle/feel/feel.h"

#define WORKLOAD_TOOLS_MAX 3u

/* What the variables are for. */
enum guess_occasion {
    GUESS_ACTIVATION,     /* the element is about to be activated: all the way from there */
    GUESS_RESPONSE,       /* it gets its response: the way up to the next one */
    GUESS_END_LISTENER,   /* the same after its output mappings */
    GUESS_START_LISTENER, /* the element's own expressions, because the variables are local */
    GUESS_TOOL_CALL       /* it is activated in an ad-hoc sub-process: its `toolCall` */
};

struct workload_guess {
    const struct wg_model *models; /* that may be called */
    uint32_t model_count;
    const struct wg_model *model;
    uint32_t element;
    enum guess_occasion occasion;
    struct wg_feel_scope scope;   /* what it sees */
    const struct wg_bytes *fixed; /* variables that are never made up */
    uint32_t fixed_count;
    bool looks_far_ahead; /* see sim_workload_look_far_ahead */
    uint64_t serial;
    struct sim_stream *stream; /* of which flows are taken */
};

/* A document that lives in `feel`; empty = nothing. */
struct wg_bytes workload_guess(struct wg_feel *feel, const struct workload_guess *guess);
/* Whether the output element of the ad-hoc sub-process reads `toolCallResult`. */
bool workload_collects_tool_results(const struct wg_model *model, uint32_t ad_hoc);
/* Some different elements that the ad-hoc sub-process can activate; returns how many. */
uint32_t workload_draw_tools(struct sim_stream *stream, const struct wg_model *model,
                             uint32_t ad_hoc, uint32_t ret_tools[WORKLOAD_TOOLS_MAX]);

#endif
