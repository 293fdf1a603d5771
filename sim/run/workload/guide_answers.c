/* The variables of an answer: those that the scenario gives, and those that are made up. */
#include "sim/base/memory.h"
#include "sim/run/workload/guide.h"
#include "waggle/codec/msgpack.h"

#include <stdlib.h>

#define DECISIONS_DRAWN 8u
#define DETOURS 100000u /* per million */
#define DECISION_BYTES_MAX 1024u

enum { SITE_ANSWER = 200, SITE_DETOUR };

static const struct sim_answer silence = {.never = 1};

static bool is_for(const struct sim_answer *answer, struct wg_bytes id, struct wg_bytes name) {
    struct wg_bytes subject = wg_bytes_str(answer->subject);
    return wg_bytes_equal(subject, id) || wg_bytes_equal(subject, name);
}

static const struct sim_answer *error_of(struct sim_workload *w, struct wg_bytes code) {
    uint32_t i = 0;
    while (i < w->code_count && !wg_bytes_equal(wg_bytes_str(w->codes[i]), code)) {
        i++;
    }
    if (w->guide->errors[i].error == NULL) {
        const char *text = i < w->code_count ? w->codes[i] : "UNKNOWN";
        w->guide->errors[i].error =
            memcpy(sim_must_zeros(strlen(text) + 1), text, strlen(text) + 1);
    }
    return &w->guide->errors[i];
}

/* Now and then a task is left by an event at it, or what lies behind those would never run.
 * `starts_too`: also by the start event of an event sub-process. */
static const struct sim_answer *draw_detour(struct sim_workload *w, const struct wg_model *model,
                                            uint32_t task, bool starts_too) {
    for (uint32_t i = 0; (i = wg_model_next_attached(model, task, i)) != 0;) {
        struct wg_model_element e = wg_model_at(model, i);
        bool starts = e.kind == WG_MODEL_START && starts_too;
        bool ends = (e.kind == WG_MODEL_BOUNDARY_TIMER || (starts && e.event == WG_ON_TIMER)) &&
                    (e.flags & WG_MODEL_NON_INTERRUPTING) == 0;
        if ((ends || e.kind == WG_MODEL_BOUNDARY_ERROR || (starts && e.event == WG_ON_ERROR)) &&
            sim_chance(&w->guide->stream, SITE_DETOUR, DETOURS)) {
            return ends ? &silence : error_of(w, wg_model_text(model, i));
        }
    }
    return NULL;
}

/* One of those for either name. */
static const struct sim_answer *draw_given(struct sim_workload *w, uint32_t process,
                                           struct wg_bytes id, struct wg_bytes name) {
    const struct sim_process *source = w->processes[process].source;
    const struct sim_answer *drawn = NULL;
    for (uint32_t i = 0, total = 0; i < source->answer_count; i++) {
        const struct sim_answer *answer = &source->answers[i];
        if (is_for(answer, id, name)) {
            uint32_t before = total;
            total += answer->weight;
            drawn = sim_choose(&w->guide->stream, SITE_ANSWER, total) >= before ? answer : drawn;
        }
    }
    return drawn == NULL && guide_is_scripted(w, process) ? &silence : drawn;
}

const struct sim_answer *guide_draw_answer(struct sim_workload *w, uint32_t process,
                                           uint32_t element) {
    const struct wg_model *model = &w->guide->models[process];
    const struct sim_answer *given =
        draw_given(w, process, wg_model_id(model, element), wg_model_text(model, element));
    bool is_ad_hoc = wg_model_at(model, element).kind == WG_MODEL_AD_HOC;
    return given != NULL ? given : draw_detour(w, model, element, is_ad_hoc);
}

/* Compensation and ad-hoc sub-processes are often reached or left by the events of a whole scope.
 * What already handles such an event causes no further one. */
const struct sim_answer *guide_draw_task_response(struct sim_workload *w,
                                                  const struct thing *task) {
    const struct guide *g = w->guide;
    const struct sim_answer *answer = guide_draw_answer(w, task->process, task->element);
    const struct thing *at = guide_find(g, task->holder);
    while (answer == NULL && at != NULL) {
        struct wg_model_element inner = wg_model_at(&g->models[at->process], at->element);
        bool handles = inner.kind == WG_MODEL_EVENT_SUBPROCESS ||
                       (inner.flags & WG_MODEL_FOR_COMPENSATION) != 0;
        at = handles ? NULL : guide_find(g, at->holder >= 0 ? at->holder : at->caller);
        if (at != NULL &&
            (g->has_ad_hoc[at->process] ||
             (wg_model_at(&g->models[at->process], 0).flags & WG_MODEL_COMPENSATES) != 0)) {
            answer = draw_detour(w, &g->models[at->process], at->element, true);
        }
    }
    return answer;
}

const struct sim_answer *guide_draw_listener_response(struct sim_workload *w, uint32_t process,
                                                      struct wg_bytes job_type) {
    return draw_given(w, process, job_type, job_type);
}

uint32_t workload_entries(struct wg_bytes document, struct wg_bytes *ret_entries) {
    struct wg_mp_token map = {0};
    struct wg_reader in = wg_reader_on(document.len > 0 ? document : wg_bytes_str("\x80"));
    bool good = wg_mp_read(&in, &map);
    *ret_entries = wg_bytes_of(in.at, wg_reader_left(&in));
    return good ? (uint32_t)map.number : 0;
}

static bool next_entry(struct wg_bytes *entries, struct wg_bytes *ret_name,
                       struct wg_bytes *ret_value) {
    struct wg_reader in = wg_reader_on(*entries);
    struct wg_mp_token name;
    if (!wg_mp_read(&in, &name) || !wg_mp_skip(&in, ret_value)) {
        return false;
    }
    *ret_name = name.bytes;
    *entries = wg_bytes_of(in.at, wg_reader_left(&in));
    return true;
}

static struct wg_bytes given(const struct sim_answer *answer) {
    return answer == NULL ? wg_bytes_of(NULL, 0)
                          : wg_bytes_of(answer->variables, answer->variables_len);
}

void guide_note_fixed(struct guide *g, const struct sim_process *process) {
    struct wg_bytes entries, name, value;
    for (uint32_t i = 0; i < process->answer_count; i++) {
        workload_entries(given(&process->answers[i]), &entries);
        while (next_entry(&entries, &name, &value)) {
            uint32_t at = 0;
            while (at < g->fixed_count && !wg_bytes_equal(g->fixed[at], name)) {
                at++;
            }
            if (at == g->fixed_count && at < GUIDE_FIXED_MAX) {
                g->fixed[g->fixed_count++] = name;
            }
        }
    }
}

struct wg_bytes guide_variables(struct sim_workload *w, const struct thing *thing,
                                enum guess_occasion occasion) {
    struct guide *g = w->guide;
    if (guide_is_scripted(w, thing->process)) {
        return given(thing->answer);
    }
    struct guide_view view = {g, thing->holder};
    struct workload_guess guess = {.models = g->models,
                                   .model_count = w->process_count,
                                   .model = &g->models[thing->process],
                                   .element = thing->element,
                                   .occasion = occasion,
                                   .scope = {.find = guide_variable,
                                             .owner = &view,
                                             .document = given(thing->answer),
                                             .now_ms = g->log_ms},
                                   .fixed = g->fixed,
                                   .fixed_count = g->fixed_count,
                                   .looks_far_ahead = w->looks_far_ahead,
                                   .serial = ++g->serial,
                                   .stream = &g->stream};
    struct wg_bytes said, made;
    struct wg_feel feel;
    wg_feel_open(&feel, NULL, g->feel_memory, GUIDE_FEEL_MEMORY);
    uint32_t count = workload_entries(given(thing->answer), &said);
    count += workload_entries(workload_guess(&feel, &guess), &made);
    struct wg_writer out = wg_writer_on(g->document, GUIDE_DOCUMENT_MAX);
    wg_mp_write_map(&out, count);
    wg_write_bytes(&out, said.ptr, said.len);
    wg_write_bytes(&out, made.ptr, made.len);
    wg_feel_close(&feel);
    return out.failed ? given(thing->answer) : wg_writer_bytes(&out);
}

/* --- decisions -------------------------------------------------------------------------------- */

/* The decision's variable out of `document`; true if nothing cares what it is. */
static void add_result(struct wg_model_builder *builder, const struct wg_model *model,
                       uint32_t decision, uint32_t weight, struct wg_bytes document) {
    uint8_t bytes[1 + DECISION_BYTES_MAX] = {(uint8_t)weight};
    struct wg_bytes entries, name, value, result = wg_bytes_str("\xc3");
    workload_entries(document, &entries);
    while (next_entry(&entries, &name, &value)) {
        if (wg_bytes_equal(name, wg_model_property(model, decision, WG_PROP_RESULT_VARIABLE)) &&
            value.len <= DECISION_BYTES_MAX) {
            result = value;
        }
    }
    memcpy(bytes + 1, result.ptr, result.len);
    wg_model_add_property(builder, decision, WG_PROP_ANSWER,
                          wg_bytes_of(bytes, 1 + (size_t)result.len));
}

static void add_results(struct sim_workload *w, struct wg_model_builder *builder,
                        const struct thing *decision) {
    const struct wg_model *model = &w->guide->models[decision->process];
    const struct sim_process *source = w->processes[decision->process].source;
    bool answered = false;
    for (uint32_t i = 0; i < source->answer_count; i++) {
        const struct sim_answer *answer = &source->answers[i];
        if (is_for(answer, wg_model_id(model, decision->element),
                   wg_model_text(model, decision->element))) {
            add_result(builder, model, decision->element, answer->weight, given(answer));
            answered = true;
        }
    }
    for (uint32_t i = 0; i < DECISIONS_DRAWN && !answered; i++) {
        add_result(builder, model, decision->element, 1,
                   guide_variables(w, decision, GUESS_RESPONSE));
    }
}

struct wg_bytes workload_guide_form(struct sim_workload *w, uint32_t process, uint8_t **ret_room) {
    const struct wg_model *model = &w->guide->models[process];
    const struct sim_process *source = w->processes[process].source;
    struct wg_model_builder *builder = sim_must_alloc(sizeof *builder + WG_MODEL_PROPERTIES_MAX);
    wg_model_begin(builder, (uint8_t *)(builder + 1), WG_MODEL_PROPERTIES_MAX);
    wg_model_reopen(builder, model);
    for (uint32_t i = 1; i < model->count; i++) {
        if (wg_model_at(model, i).kind == WG_MODEL_DECISION) {
            add_results(w, builder, &(struct thing){.process = process, .element = i});
        }
    }
    *ret_room = sim_must_alloc(wg_model_size(builder));
    struct wg_writer form = wg_writer_on(*ret_room, wg_model_size(builder));
    bool fits = wg_model_finish(builder, &form) == WG_OK; /* else decisions raise incidents */
    free(builder);
    return fits ? wg_writer_bytes(&form) : wg_bytes_of(source->form, source->form_len);
}
