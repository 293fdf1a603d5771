/* `answers:` of a BPMN process: what clients, workers, users and decisions say. */
#include "sim/base/memory.h"
#include "sim/scenario/bpmn_loading.h"
#include "waggle/feel/feel.h"

#include <stdlib.h>

#define ANSWERS_MAX 200u
#define FEEL_MEMORY (8u << 20)
#define ANSWER(member) offsetof(struct sim_answer, member)

/* JSON is FEEL too. */
static void read_variables(struct sim_loader *loader, const struct sim_yaml_node *node,
                           const struct sim_field *field, void *target) {
    struct sim_answer *answer = target;
    const struct wg_feel_scope nothing = {0};
    struct wg_feel_result result;
    struct wg_feel feel;
    uint32_t errors = loader->diagnostics->errors;
    sim_read_args(loader, node, field, target);
    if (loader->diagnostics->errors > errors) {
        return;
    }
    void *memory = malloc(FEEL_MEMORY);
    wg_feel_open(&feel, NULL, memory, memory == NULL ? 0 : FEEL_MEMORY);
    if (!wg_feel_evaluate(&feel, wg_bytes_str(answer->json), WG_FEEL_ANY, &nothing, &result)) {
        sim_load_error(loader, node, SIM_WG_JSON, "%s", feel.message);
    } else if ((answer->variables = malloc(result.value.len)) != NULL) {
        memcpy(answer->variables, result.value.ptr, result.value.len);
        answer->variables_len = result.value.len;
    }
    wg_feel_close(&feel);
    free(memory);
}

static const char *const switch_names[] = {"false", "true"};
static const struct sim_words switches = {switch_names, SIM_COUNT_OF(switch_names)};

static const struct sim_field answer_rows[] = {
    {"for", sim_read_text, ANSWER(subject), 0, 0, true, NULL,
     "What the response applies to: an element id, the job type of an element or a listener, a "
     "message or signal name, a decision id, or the id of a called process that is not provided. "
     "The process's own id applies to its new instances.",
     NULL, NULL, SIM_SHAPE_TEXT},
    {"variables", read_variables, ANSWER(json), 0, 0, false, NULL,
     "Variables in the response; for a decision, its result variable.", NULL, NULL, SIM_SHAPE_ARGS},
    {"error", sim_read_text, ANSWER(error), 0, 0, false, NULL,
     "For a job: the error code to throw.", NULL, NULL, SIM_SHAPE_TEXT},
    {"incident", sim_read_word, ANSWER(incident), 0, 0, false, &switches,
     "For a job: fail once with no retries left; the incident is then resolved.", "false", NULL, 0},
    {"after", sim_read_duration, ANSWER(after), 0, (uint64_t)SIM_LONGEST_LIFETIME, false, NULL,
     "Delay before the response, such as the days that a user takes.", NULL, NULL, 0},
    {"never", sim_read_word, ANSWER(never), 0, 0, false, &switches, "Never respond.", "false", NULL,
     0},
    {"weight", sim_read_count, ANSWER(weight), 1, 100, false, NULL,
     "Relative weight among the responses for the same element.", "1", NULL, 0},
};
SIM_TABLE(sim_answer_keys, answer_rows);

static void read_answer(struct sim_loader *loader, const struct sim_yaml_node *node,
                        const struct sim_field *field, void *target) {
    (void)field;
    struct sim_answer *answer = target;
    answer->weight = 1;
    if (sim_load_fields(loader, node, answer_rows, SIM_COUNT_OF(answer_rows), answer) &&
        answer->never &&
        (answer->json != NULL || answer->error != NULL || answer->incident || answer->after > 0)) {
        sim_load_error(loader, node, SIM_WG_CONFLICT,
                       "`never` can only be combined with `for` and `weight`");
    }
}

void sim_read_answers(struct sim_loader *loader, const struct sim_yaml_node *node,
                      const struct sim_field *field, void *target) {
    (void)field;
    struct sim_process *process = target;
    process->answers = sim_load_list(loader, node, sizeof *process->answers, ANSWERS_MAX,
                                     read_answer, &process->answer_count);
}

static bool has_job(const struct wg_model *model, uint32_t at) {
    uint8_t kind = wg_model_at(model, at).kind;
    return kind == WG_MODEL_TASK || (kind == WG_MODEL_AD_HOC && wg_model_text(model, at).len > 0);
}

/* Besides those with a job. */
static bool can_be_answered(const struct wg_model_element *e) {
    return e->kind == WG_MODEL_PROCESS ||
           e->kind == WG_MODEL_USER_TASK || e->kind == WG_MODEL_DECISION ||
           e->kind == WG_MODEL_CALL || e->event == WG_ON_MESSAGE ||
           (e->event == WG_ON_SIGNAL && e->kind != WG_MODEL_THROW && e->kind != WG_MODEL_END);
}

static void check_fit(struct sim_loader *loader, const struct sim_yaml_node *node,
                      const struct sim_answer *answer, const struct wg_model *model, uint32_t at) {
    uint8_t kind = wg_model_at(model, at).kind;
    const struct sim_yaml_node *variables = sim_find_key(node, "variables");
    struct wg_bytes result = wg_model_property(model, at, WG_PROP_RESULT_VARIABLE);
    if ((answer->error != NULL || answer->incident) && !has_job(model, at) &&
        kind != WG_MODEL_CALL) {
        sim_load_error(loader, node, SIM_WG_CONFLICT, "`error` and `incident` apply only to jobs");
    } else if ((answer->never || answer->after > 0) && (at == 0 || kind == WG_MODEL_DECISION)) {
        sim_load_error(loader, node, SIM_WG_CONFLICT,
                       "`after` and `never` apply only to elements that wait");
    } else if (kind == WG_MODEL_DECISION &&
               (variables == NULL || variables->item_count != 2 || answer->variables_len > 1024 ||
                !wg_bytes_equal(wg_bytes_str(variables->items[0]->text), result))) {
        sim_load_error(loader, node, SIM_WG_CONFLICT,
                       "this decision returns one variable, `%.*s`, of up to 1 KiB",
                       (int)result.len, (const char *)result.ptr);
    }
}

/* Whether it names the job type of one of the element's listeners. */
static bool check_listeners(struct sim_loader *loader, const struct sim_yaml_node *node,
                            const struct sim_answer *answer, const struct wg_model *model,
                            uint32_t element) {
    struct wg_model_listener listener;
    for (enum wg_listener_event at = WG_AT_START; at < WG_AT_COUNT; at++) {
        for (uint32_t i = 0; wg_model_listener(model, element, at, i, &listener); i++) {
            if (!wg_bytes_equal(listener.type, wg_bytes_str(answer->subject))) {
                continue;
            }
            if (answer->error != NULL || (wg_is_task_listener_event(at) && answer->json != NULL)) {
                sim_load_error(loader, node, SIM_WG_CONFLICT, "%s",
                               answer->error != NULL ? "a listener cannot throw an `error`"
                                                     : "a task listener cannot set `variables`");
            }
            return true;
        }
    }
    return false;
}

static void check_answer(struct sim_loader *loader, const struct sim_yaml_node *node,
                         const struct sim_answer *answer, const struct wg_model *model) {
    char(*texts)[WG_MODEL_GENERAL_NAME_MAX + 1] = sim_must_alloc(2 * sizeof *texts * model->count);
    const char **known = sim_must_alloc(2 * sizeof *known * model->count);
    uint32_t count = 0;
    bool found = false;
    for (uint32_t i = 0; i < model->count; i++) {
        struct wg_model_element e = wg_model_at(model, i);
        const struct wg_bytes names[] = {wg_model_id(model, i), wg_model_text(model, i)};
        bool accepts = has_job(model, i) || can_be_answered(&e);
        for (uint32_t j = 0; j < 2 && names[j].len > 0 && accepts; j++, count++) {
            snprintf(texts[count], sizeof *texts, "%.*s", (int)names[j].len,
                     (const char *)names[j].ptr);
            known[count] = texts[count];
            if (wg_bytes_equal(names[j], wg_bytes_str(answer->subject))) {
                check_fit(loader, node, answer, model, i);
                found = true;
                break;
            }
        }
    }
    for (uint32_t i = 0; i < model->count && !found; i++) {
        found = check_listeners(loader, node, answer, model, i);
    }
    if (!found) {
        struct sim_diagnostic *entry =
            sim_load_error(loader, sim_find_key(node, "for"), SIM_WG_UNKNOWN_VALUE,
                           "no element that accepts a response is named `%.60s`", answer->subject);
        sim_help_nearest(entry, answer->subject, known, count);
    }
    free(known);
    free(texts);
}

void sim_check_answers(struct sim_loader *loader, const struct sim_yaml_node *list,
                       const struct sim_process *process) {
    struct wg_model model = sim_process_model(process);
    for (uint32_t i = 0; i < process->answer_count; i++) {
        check_answer(loader, list->items[i], &process->answers[i], &model);
    }
}
