/* Who activates the elements of an ad-hoc sub-process: its job worker, which calls a few tools in
 * each of a few rounds as an AI agent does, or else a client that finds the sub-process idle. */
#include "sim/run/workload/guide.h"

#include "waggle/codec/job_result.h"
#include "waggle/codec/msgpack.h"

#define WORKER_ROUNDS_MOST 4u
#define CLIENT_ROUNDS_MOST 12u
/* Per million: how often a worker finishes without any tool, after a round, and during one, and how
 * often it begins a round during another one. */
#define FINISHES_AT_ONCE 100000u
#define FINISHES 500000u
#define FINISHES_EARLY 100000u
#define OVERLAPS 100000u
#define INTERRUPTIONS 150000u /* per million elements that start */
#define INTERRUPTION_DELAY_MOST (300 * WG_MS)

enum { SITE_FINISH = 400, SITE_OVERLAP, SITE_CANCEL, SITE_INTERRUPT, SITE_DELAY };

/* A local `toolCallResult` keeps each tool's result apart from those of the others. */
static struct wg_bytes with_empty_result(struct guide *g, struct wg_bytes variables) {
    struct wg_writer out = wg_writer_on(g->result, GUIDE_DOCUMENT_MAX);
    struct wg_bytes entries;
    wg_mp_write_map(&out, workload_entries(variables, &entries) + 1);
    wg_write_bytes(&out, entries.ptr, entries.len);
    wg_mp_write_str(&out, wg_bytes_str("toolCallResult"));
    wg_mp_write_nil(&out);
    return wg_writer_bytes(&out);
}

/* The array of activations, in `g->activations`. If `invalid`, the last one names no element. */
static struct wg_bytes draw_activations(struct sim_workload *w, struct thing *ad_hoc,
                                        bool invalid) {
    struct guide *g = w->guide;
    const struct wg_model *model = &g->models[ad_hoc->process];
    struct wg_writer out = wg_writer_on(g->activations, GUIDE_DOCUMENT_MAX / 2);
    uint32_t tools[WORKLOAD_TOOLS_MAX];
    uint32_t count = workload_draw_tools(&g->stream, model, ad_hoc->element, tools);
    ad_hoc->rounds++;
    wg_mp_write_array(&out, count + invalid);
    for (uint32_t i = 0; i < count; i++) {
        struct thing tool = {
            .holder = ad_hoc->key, .process = ad_hoc->process, .element = tools[i]};
        struct wg_bytes variables = guide_variables(w, &tool, GUESS_TOOL_CALL);
        bool fits = variables.len < GUIDE_DOCUMENT_MAX / (4 * WORKLOAD_TOOLS_MAX);
        variables = fits ? variables : wg_bytes_of(NULL, 0);
        if (workload_collects_tool_results(model, ad_hoc->element)) {
            variables = with_empty_result(g, variables);
        }
        wg_activation_write(&out, wg_model_id(model, tools[i]), variables);
    }
    if (invalid) {
        wg_activation_write(&out, wg_bytes_str("no such element"), wg_bytes_of(NULL, 0));
    }
    return wg_writer_bytes(&out);
}

/* --- workers ---------------------------------------------------------------------------------- */

static bool finishes(struct guide *g, const struct thing *ad_hoc) {
    if (ad_hoc->children > 0) {
        return sim_chance(&g->stream, SITE_FINISH, FINISHES_EARLY);
    }
    return ad_hoc->rounds >= WORKER_ROUNDS_MOST ||
           sim_chance(&g->stream, SITE_FINISH, ad_hoc->rounds == 0 ? FINISHES_AT_ONCE : FINISHES);
}

/* While tools are active, a worker usually decides nothing: the next one to end brings a job. */
void guide_ad_hoc_result(struct sim_workload *w, const struct thing *job,
                         struct wg_value_job *command) {
    struct guide *g = w->guide;
    struct thing *ad_hoc = guide_find(g, job->holder);
    if (ad_hoc == NULL) {
        return;
    }
    struct wg_job_result result = {.ad_hoc = true, .corrections.priority = -1};
    result.fulfilled = finishes(g, ad_hoc);
    bool activates = !result.fulfilled &&
                     (ad_hoc->children == 0 || (ad_hoc->rounds < WORKER_ROUNDS_MOST &&
                                                sim_chance(&g->stream, SITE_OVERLAP, OVERLAPS)));
    bool invalid = workload_draw_invalid(w); /* an unknown element, or any when it finishes */
    if (activates || invalid) {
        result.activate_elements = draw_activations(w, ad_hoc, invalid && !result.fulfilled);
    }
    result.cancel_remaining = (activates || result.fulfilled) && ad_hoc->children > 0 &&
                              sim_choose(&g->stream, SITE_CANCEL, 2) == 1;
    command->variables =
        result.fulfilled ? guide_variables(w, job, GUESS_RESPONSE) : wg_bytes_of(NULL, 0);
    struct wg_writer out = wg_writer_on(g->result, GUIDE_DOCUMENT_MAX);
    wg_job_result_write(&result, &out);
    command->unknown = wg_writer_bytes(&out);
}

/* --- clients ---------------------------------------------------------------------------------- */

/* One with a worker is only left idle if somebody else has completed its job without a result. */
bool guide_is_idle_ad_hoc(const struct sim_workload *w, const struct thing *thing) {
    return thing->is_active_ad_hoc && thing->children == 0 && thing->jobs == 0 &&
           (w->mistaken ||
            wg_model_text(&w->guide->models[thing->process], thing->element).len == 0);
}

/* In 8.7, which has no inner instances, clients cannot activate elements at all. */
static bool has_rounds_left(const struct sim_workload *w, const struct thing *ad_hoc) {
    return ad_hoc->rounds < CLIENT_ROUNDS_MOST && !guide_is_scripted(w, ad_hoc->process) &&
           wg_model_at(&w->guide->models[ad_hoc->process], ad_hoc->element).target != 0;
}

bool guide_can_activate(const struct sim_workload *w, const struct thing *thing) {
    return guide_is_idle_ad_hoc(w, thing) && has_rounds_left(w, thing);
}

/* Only an erratic client interferes where a collection or a worker decides. */
void guide_plan_interruption(struct sim_workload *w, const struct thing *ad_hoc, wg_time now) {
    struct guide *g = w->guide;
    const struct wg_model *model = &g->models[ad_hoc->process];
    bool is_for_clients = wg_model_text(model, ad_hoc->element).len == 0 &&
                          wg_model_property(model, ad_hoc->element, WG_PROP_COLLECTION).len == 0;
    if ((is_for_clients || workload_is_erratic(w)) && has_rounds_left(w, ad_hoc) &&
        sim_chance(&g->stream, SITE_INTERRUPT, INTERRUPTIONS)) {
        wg_time delay = sim_between(&g->stream, SITE_DELAY, WG_MS, INTERRUPTION_DELAY_MOST);
        uint32_t slot = workload_job_add(w, PURPOSE_GUIDED, wg_key_partition(ad_hoc->key),
                                         ad_hoc->key, now + delay);
        w->jobs[slot].interrupts = true;
    }
}

bool guide_send_activation(struct sim_workload *w, uint32_t slot, wg_time now) {
    struct thing *ad_hoc = guide_find(w->guide, w->jobs[slot].job);
    struct wg_ad_hoc_instruction value = {.key = ad_hoc->key};
    value.activate_elements = draw_activations(w, ad_hoc, workload_draw_invalid(w));
    value.cancel_remaining =
        w->jobs[slot].interrupts && sim_choose(&w->guide->stream, SITE_CANCEL, 3) > 0;
    struct wg_writer out = wg_writer_on(w->guide->result, GUIDE_DOCUMENT_MAX);
    wg_ad_hoc_instruction_write(&value, &out);
    ad_hoc->rounds -= w->jobs[slot].attempts > 1; /* a retry belongs to the same round */
    return workload_send(w, now, PURPOSE_GUIDED, w->jobs[slot].partition, slot,
                         WG_VT_AD_HOC_SUB_PROCESS_INSTRUCTION, WG_AD_HOC_ACTIVATE, ad_hoc->key,
                         wg_writer_bytes(&out));
}
