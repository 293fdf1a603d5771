/* Prepares the processes of workloads with `migrations` or `modifications`. They stay general, so
 * that clients follow their instances, and get a copy to migrate to unless a target is named. */
#include "sim/base/memory.h"
#include "sim/base/text.h"
#include "sim/scenario/bpmn_loading.h"

#include <stdlib.h>
#include <string.h>

#define SUFFIX "-migrated"

static char *with_suffix(const char *id) {
    struct text text = {0};
    text_add(&text, id);
    text_add(&text, SUFFIX);
    return text_terminate(&text);
}

/* Collections and clients name the elements of an ad-hoc sub-process. */
static bool keeps_id(const struct wg_model *model, uint32_t element) {
    do {
        element = wg_model_at(model, element).scope;
    } while (element != 0 && wg_model_at(model, element).kind != WG_MODEL_AD_HOC);
    return element != 0;
}

/* The copy has no start event that a timer, message or signal triggers. */
static void rename_elements(struct wg_model_builder *builder, const struct wg_model *model) {
    struct wg_writer texts = wg_writer_on(builder->texts, sizeof builder->texts);
    for (uint32_t i = 0; i < model->count; i++) {
        struct wg_model_element *e = &builder->elements[i];
        struct wg_bytes id = wg_model_id(model, i);
        struct wg_bytes suffix = wg_bytes_str(keeps_id(model, i) ? "" : SUFFIX);
        e->id_at = e->text_at = wg_writer_bytes(&texts).len;
        e->id_len = (uint8_t)(id.len + suffix.len);
        wg_write_bytes(&texts, id.ptr, id.len);
        wg_write_bytes(&texts, suffix.ptr, suffix.len);
        if (e->kind == WG_MODEL_START && e->scope == 0) {
            e->event = WG_ON_NONE;
        }
    }
    builder->text_len = wg_writer_bytes(&texts).len;
    builder->failed |= texts.failed;
}

static void add_answer(struct sim_process *copy, struct sim_answer answer, char *subject) {
    answer.subject = subject;
    answer.json = answer.json == NULL ? NULL : sim_must_copy(answer.json);
    answer.error = answer.error == NULL ? NULL : sim_must_copy(answer.error);
    if (answer.variables != NULL) {
        answer.variables = memcpy(sim_must_alloc(answer.variables_len + (size_t)1),
                                  answer.variables, answer.variables_len);
    }
    copy->answers = sim_must_realloc(copy->answers, (copy->answer_count + 1) * sizeof answer);
    copy->answers[copy->answer_count++] = answer;
}

/* A subject is an ID, or a name such as a job type, which stays. */
static void copy_answers(struct sim_process *copy, const struct sim_process *source) {
    for (uint32_t i = 0; i < source->answer_count; i++) {
        const struct sim_answer *answer = &source->answers[i];
        add_answer(copy, *answer, sim_must_copy(answer->subject));
        add_answer(copy, *answer, with_suffix(answer->subject));
    }
}

static bool make_copy(struct sim_process *copy, const struct sim_process *source) {
    struct wg_model model = sim_process_model(source);
    struct wg_model_builder *builder = sim_must_alloc(sizeof *builder);
    uint8_t *properties = sim_must_alloc(WG_MODEL_PROPERTIES_MAX);
    wg_model_begin(builder, properties, WG_MODEL_PROPERTIES_MAX);
    wg_model_reopen(builder, &model);
    rename_elements(builder, &model);
    copy->id = with_suffix(source->id);
    copy->text = sim_must_copy("# A copy of a process with other IDs, to migrate instances to.");
    copy->is_copy = true;
    copy->messages = source->messages;
    copy->tenant = source->tenant == NULL ? NULL : sim_must_copy(source->tenant);
    copy_answers(copy, source);
    bool is_made = sim_process_take_form(copy, builder);
    free(properties);
    free(builder);
    return is_made;
}

/* Its number, as workloads count; 0 after an error. */
static uint32_t copy_of(struct sim_loader *loader, const struct sim_yaml_node *node,
                        const struct sim_process *source) {
    struct sim_scenario *scenario = loader->scenario;
    char *id = with_suffix(source->id);
    uint32_t i = 0;
    while (i < scenario->process_count &&
           (scenario->processes[i].id == NULL || strcmp(scenario->processes[i].id, id) != 0)) {
        i++;
    }
    free(id);
    if (i == scenario->process_count &&
        (i == SIM_PROCESSES_MAX ||
         !make_copy(&scenario->processes[scenario->process_count++], source))) {
        sim_load_error(loader, node, SIM_WG_RANGE,
                       "`%s` cannot be copied as a target for migrations; name one in `migrateTo`",
                       source->id);
        return 0;
    }
    return i + 1;
}

/* False after an error. */
static bool make_general(struct sim_loader *loader, const struct sim_yaml_node *node,
                         uint32_t number) {
    struct sim_process *process =
        number == SIM_PROCESS_ONE_TASK ? NULL : &loader->scenario->processes[number - 1];
    if (process == NULL || process->form == NULL) {
        struct sim_diagnostic *entry =
            sim_load_error(loader, node, SIM_WG_CONFLICT,
                           "migrations and modifications need BPMN processes, and `%s` is not one",
                           process == NULL ? "one-task" : process->id);
        sim_diagnostic_help(entry, "list a file under `processes`, as in `- bpmn: order.bpmn`");
        return false;
    }
    if (!process->general) {
        sim_load_bpmn_as_general(loader, node, process);
    }
    return process->general;
}

void sim_load_instance_changes(struct sim_loader *loader, const struct sim_yaml_node *node,
                               struct sim_workload_options *workload) {
    bool has_target = sim_find_key(node, "migrateTo") != NULL;
    if (has_target && sim_find_key(node, "migrations") == NULL) {
        sim_load_error(loader, node, SIM_WG_CONFLICT, "`migrateTo` requires `migrations`");
    }
    if ((workload->migration_per_million == 0 && workload->modification_per_million == 0) ||
        !make_general(loader, node, workload->process) || workload->migration_per_million == 0) {
        return;
    }
    uint32_t target =
        has_target ? workload->migrate_to
                   : copy_of(loader, node, &loader->scenario->processes[workload->process - 1]);
    if ((has_target || target != 0) && make_general(loader, node, target)) {
        workload->migration_target = target;
    }
}
