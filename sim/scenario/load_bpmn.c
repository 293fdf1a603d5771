/* A process that comes as a BPMN 2.0 file: read and compiled, as a plain one if it keeps to the
 * limits of steps. Errors stand where the scenario names the file and say file and line within. */
#include "sim/base/memory.h"
#include "sim/os/files.h"
#include "sim/scenario/bpmn_loading.h"
#include "sim/os/input_files.h"
#include "sim/scenario/histories.h"
#include "sim/scenario/load_commands.h"

#include <errno.h>
#include <fcntl.h>
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#define PATH_SHOWN 300u
#define RECORD_ROOM 2048u
#define ANSWERS_ROOM (1u << 20) /* for the results of decisions, which a run adds to the form */

/* Beside the scenario, unless the path is absolute. */
static char *path_of(const char *scenario, const char *file) {
    const char *slash = scenario == NULL ? NULL : strrchr(scenario, '/');
    size_t folder = slash == NULL || file[0] == '/' ? 0 : (size_t)(slash - scenario) + 1;
    char *path = sim_must_zeros(folder + strlen(file) + 1);
    memcpy(path, scenario == NULL ? "" : scenario, folder);
    memcpy(path + folder, file, strlen(file) + 1);
    return path;
}

/* One byte more than is allowed tells that there is more. Nobody is waited for: a named pipe is empty, or an
 * error. NULL: errno says why. */
char *sim_bpmn_read_file(const char *path, size_t *ret_len) {
    sim_input_add(path);
    int fd = open(path, O_RDONLY | O_NONBLOCK | O_CLOEXEC);
    FILE *in = fd < 0 ? NULL : fdopen(fd, "rb");
    if (in == NULL) {
        return NULL;
    }
    char *bytes = sim_read_stream(in, SIM_BPMN_SIZE_MAX + 1, ret_len);
    fclose(in);
    return bytes;
}

/* All timers together, those in sequential bodies as often as there are items. */
static wg_time wait_of(const struct wg_model_builder *model) {
    wg_time wait = 0;
    for (uint32_t i = 0; i < model->count; i++) {
        const struct wg_model_element *e = &model->elements[i];
        wg_time times = 1;
        if (e->kind != WG_MODEL_TIMER && e->kind != WG_MODEL_BOUNDARY_TIMER) {
            continue;
        }
        for (uint32_t scope = e->scope; scope != 0; scope = model->elements[scope].scope) {
            const struct wg_model_element *around = &model->elements[scope];
            bool sequential = around->kind == WG_MODEL_MULTI && around->flags != 0;
            times = sequential && times < 100000 ? times * SIM_PROCESS_ITEMS_MAX : times;
        }
        wait += e->number * WG_MS * times;
    }
    return wait;
}

bool sim_process_take_form(struct sim_process *process, const struct wg_model_builder *builder) {
    uint8_t *form = sim_must_alloc(wg_model_size(builder));
    struct wg_writer out = wg_writer_on(form, wg_model_size(builder));
    if (wg_model_finish(builder, &out) != WG_OK) {
        free(form);
        return false;
    }
    free(process->form);
    process->form = form;
    process->form_len = wg_writer_bytes(&out).len;
    process->general = builder->properties.at != NULL;
    return true;
}

static char *copy_of(struct wg_bytes text) {
    return memcpy(sim_must_zeros(text.len + (size_t)1), text.ptr, text.len);
}

static void take_process(struct sim_process *process) {
    struct wg_model model = sim_process_model(process);
    struct wg_model_builder *plain = sim_must_alloc(sizeof *plain);
    process->id = copy_of(wg_model_id(&model, 0));
    for (uint32_t i = 0; i < model.count; i++) {
        struct wg_model_element e = wg_model_at(&model, i);
        process->messages |= e.event == WG_ON_MESSAGE || e.event == WG_ON_SIGNAL;
    }
    if (process->answer_count == 0 && !sim_process_has_client_options(process) &&
        sim_bpmn_make_plain(&model, plain) && wait_of(plain) <= SIM_PROCESS_WAIT_MAX &&
        sim_process_take_form(process, plain)) {
        process->wait = wait_of(plain);
    }
    free(plain);
}

/* The end of a very long path, so that there is room for the reason. */
static const char *shown(const char *file) {
    return strlen(file) > PATH_SHOWN ? file + strlen(file) - PATH_SHOWN : file;
}

static void check(struct sim_loader *loader, const struct sim_yaml_node *node,
                  struct sim_process *process, const struct sim_bpmn *bpmn) {
    const char *file = shown(process->file);
    for (uint32_t i = 0; i < bpmn->problem_count; i++) {
        uint32_t code = bpmn->fault == SIM_BPMN_NO_XML ? SIM_WG_XML : SIM_WG_BPMN;
        char line[16] = "";
        if (bpmn->problems[i].line > 0) {
            snprintf(line, sizeof line, ":%" PRIu32, bpmn->problems[i].line);
        }
        sim_load_error(loader, node, code, "%s%s: %s", file, line, bpmn->problems[i].message);
    }
    if (bpmn->fault != SIM_BPMN_FINE) {
        return;
    }
    if (!sim_process_take_form(process, &bpmn->model)) {
        sim_load_error(loader, node, SIM_WG_BPMN, "%s: the process cannot be compiled", file);
        return;
    }
    take_process(process);
    sim_check_answers(loader, sim_find_key(node, "answers"), process);
    if (process->pick == NULL && bpmn->process_count > 1) {
        process->pick = sim_must_copy(process->id);
    }
    if (strcmp(process->id, "one-task") == 0) {
        sim_load_error(loader, node, SIM_WG_DUPLICATE_ID, "%s: the process `one-task` is built in",
                       file);
    }
}

/* The events of a deployment hold the file and its form in hex twice, or three times if it is
 * handed on. */
size_t sim_deployment_bytes(const struct sim_cluster_options *cluster,
                            const struct sim_process *process, size_t len) {
    return (len + 2 * (size_t)process->form_len + RECORD_ROOM) *
           (cluster->distribute_deployments ? 3 : 2);
}

/* A run without the deployment would pass with nothing in it. The estimate is generous, so a plain
 * process is refused only if its text alone is too much. */
static void check_size(struct sim_loader *loader, const struct sim_yaml_node *node,
                       const struct sim_process *process, size_t len) {
    struct sim_cluster_options *cluster = &loader->scenario->cluster;
    size_t bytes = sim_deployment_bytes(cluster, process, len);
    size_t copies = cluster->distribute_deployments && cluster->partitions > 1 ? 3 : 2;
    if (process->form == NULL) {
        return;
    }
    if (bytes > (4u << 20) && bytes + ANSWERS_ROOM > cluster->deployment_bytes) {
        cluster->deployment_bytes = (uint32_t)(bytes + ANSWERS_ROOM);
    }
    if ((process->general ? bytes : copies * len) > sim_max_message_bytes(cluster)) {
        struct sim_diagnostic *entry = sim_load_error(
            loader, node, SIM_WG_RANGE, "%s: its deployment is larger than half a log segment",
            shown(process->file));
        sim_diagnostic_help(entry, "set `logSegmentSize: %zuMiB` under `cluster`",
                            (bytes >> 19) + 1);
    }
}

void sim_load_bpmn(struct sim_loader *loader, const struct sim_yaml_node *node,
                   struct sim_process *process) {
    struct sim_bpmn *bpmn = sim_must_alloc(sizeof *bpmn);
    size_t len = 0;
    char *path = path_of(loader->scenario->path, process->file);
    errno = 0;
    char *bytes = sim_history_bpmn(process->file, &len);
    bytes = bytes != NULL ? bytes : sim_bpmn_read_file(path, &len);
    if (bytes == NULL) {
        sim_load_error(loader, node, SIM_WG_XML, "%s: %s", shown(process->file), strerror(errno));
    } else {
        sim_bpmn_compile(bytes, len, process->pick, loader->scenario->cluster.version, bpmn);
        check(loader, node, process, bpmn);
        check_size(loader, node, process, len);
        process->text = strlen(bytes) < len ? sim_bpmn_as_utf8(bytes, len) : sim_must_copy(bytes);
    }
    free(bytes);
    free(path);
    free(bpmn);
}

void sim_load_bpmn_as_general(struct sim_loader *loader, const struct sim_yaml_node *node,
                              struct sim_process *process) {
    struct sim_bpmn *bpmn = sim_must_alloc(sizeof *bpmn);
    size_t len = strlen(process->text);
    sim_bpmn_compile(process->text, len, process->pick, loader->scenario->cluster.version, bpmn);
    if (bpmn->fault == SIM_BPMN_FINE && sim_process_take_form(process, &bpmn->model)) {
        process->wait = 0;
        check_size(loader, node, process, len);
    } else {
        sim_load_error(loader, node, SIM_WG_BPMN, "%s: the process cannot be compiled",
                       shown(process->file));
    }
    free(bpmn);
}

bool sim_process_needs_clients(const struct sim_process *process) {
    if (!process->general) {
        return true;
    }
    struct wg_model model = sim_process_model(process);
    for (uint32_t i = 1; i < model.count; i++) {
        struct wg_model_element e = wg_model_at(&model, i);
        if (e.kind == WG_MODEL_START && e.scope == 0 && e.event != WG_ON_TIMER) {
            return true;
        }
    }
    return false;
}

/* --- processes that the scenario does not list -------------------------------------------------
 */

/* Room for one of that id; NULL: it is there already, or there are too many. */
static struct sim_process *add_process(struct sim_loader *loader, const struct sim_yaml_node *node,
                                       struct wg_bytes id) {
    struct sim_scenario *scenario = loader->scenario;
    for (uint32_t i = 0; i < scenario->process_count; i++) {
        const char *known = scenario->processes[i].id;
        if (known == NULL || wg_bytes_equal(wg_bytes_str(known), id)) {
            return NULL; /* one that could not be read may be it */
        }
    }
    if (scenario->process_count == SIM_PROCESSES_MAX) {
        sim_load_error(loader, node, SIM_WG_RANGE,
                       "more than %d processes, including called processes", SIM_PROCESSES_MAX);
        return NULL;
    }
    return &scenario->processes[scenario->process_count++];
}

static void add_siblings(struct sim_loader *loader, const struct sim_yaml_node *node,
                         const struct sim_process *first) {
    struct sim_bpmn *bpmn = sim_must_alloc(sizeof *bpmn);
    sim_bpmn_compile(first->text, strlen(first->text), NULL, WG_ZEEBE_NEWEST, bpmn);
    for (uint32_t i = 1; i < bpmn->process_count; i++) {
        struct sim_process *sibling = add_process(loader, node, wg_bytes_str(bpmn->processes[i]));
        if (sibling != NULL) {
            sibling->file = sim_must_copy(first->file);
            sibling->tenant = first->tenant == NULL ? NULL : sim_must_copy(first->tenant);
            sibling->pick = sim_must_copy(bpmn->processes[i]);
            sim_load_bpmn(loader, node, sibling);
        }
    }
    free(bpmn);
}

static void make_stand_in(struct sim_process *process, struct wg_bytes id) {
    struct wg_model_builder *b = sim_must_alloc(sizeof *b);
    struct wg_bytes none = wg_bytes_str("");
    uint8_t properties[64];
    wg_model_begin(b, properties, sizeof properties);
    wg_model_add(b, WG_MODEL_PROCESS, id, none, 0);
    uint32_t start = wg_model_add(b, WG_MODEL_START, wg_bytes_str("stand-in:start"), none, 0);
    uint32_t task = wg_model_add(b, WG_MODEL_TASK, wg_bytes_str("stand-in:task"), none, 0);
    uint32_t end = wg_model_add(b, WG_MODEL_END, wg_bytes_str("stand-in:end"), none, 0);
    wg_model_add_property(b, task, WG_PROP_NAME, wg_bytes_str(SIM_STAND_IN));
    wg_model_connect(b, wg_bytes_str("stand-in:to-task"), start, task, none, 0);
    wg_model_connect(b, wg_bytes_str("stand-in:to-end"), task, end, none, 0);
    process->id = copy_of(id);
    process->text = sim_must_copy("# A stand-in: start, one task, end.");
    process->stand_in = true;
    sim_process_take_form(process, b);
    free(b);
}

/* Only a stand-in gives the answers for a call. */
static void check_called(struct sim_loader *loader, const struct sim_yaml_node *node,
                         const struct sim_process *caller, struct wg_bytes call,
                         struct wg_bytes id) {
    for (uint32_t i = 0; i < loader->scenario->process_count; i++) {
        const struct sim_process *given = &loader->scenario->processes[i];
        if (given->id == NULL || given->stand_in || !wg_bytes_equal(wg_bytes_str(given->id), id)) {
            continue;
        }
        for (uint32_t j = 0; j < caller->answer_count; j++) {
            struct wg_bytes subject = wg_bytes_str(caller->answers[j].subject);
            if (wg_bytes_equal(subject, call) || (given != caller && wg_bytes_equal(subject, id))) {
                sim_load_error(
                    loader, sim_find_key(node, "answers")->items[j], SIM_WG_CONFLICT,
                    "`%s` is defined separately: put the `answers` for its tasks in its own entry",
                    given->id);
            }
        }
    }
}

static void add_stand_ins(struct sim_loader *loader, const struct sim_yaml_node *node,
                          const struct sim_process *caller) {
    struct wg_model model = sim_process_model(caller);
    for (uint32_t i = 1; i < model.count; i++) {
        struct wg_bytes id = wg_model_text(&model, i);
        if (wg_model_at(&model, i).kind != WG_MODEL_CALL ||
            wg_bytes_equal(id, wg_bytes_str("one-task"))) {
            continue;
        }
        check_called(loader, node, caller, wg_model_id(&model, i), id);
        struct wg_bytes own = wg_model_is_expression(id) ? wg_bytes_str(SIM_STAND_IN) : id;
        struct sim_process *process = add_process(loader, node, own);
        if (process != NULL) {
            make_stand_in(process, own);
        }
        if (process != NULL && !wg_model_is_expression(id)) {
            struct sim_diagnostic *entry = sim_load_error(
                loader, node, SIM_WG_BPMN,
                "`%s` calls `%s`, which is not provided; a process with one task is used instead",
                caller->id, process->id);
            sim_diagnostics_only_warn(loader->diagnostics, entry);
        }
    }
}

void sim_load_bpmn_others(struct sim_loader *loader, const struct sim_yaml_node *list) {
    struct sim_scenario *scenario = loader->scenario;
    uint32_t listed = scenario->process_count;
    if (listed == 0) {
        return;
    }
    struct sim_process *all = sim_must_zeros(SIM_PROCESSES_MAX * sizeof *all);
    memcpy(all, scenario->processes, listed * sizeof *all);
    free(scenario->processes);
    scenario->processes = all;
    for (uint32_t i = 0; i < listed; i++) {
        if (all[i].pick != NULL && sim_find_key(list->items[i], "process") == NULL) {
            add_siblings(loader, list->items[i], &all[i]);
        }
    }
    for (uint32_t i = 0; i < scenario->process_count; i++) {
        if (all[i].general) {
            add_stand_ins(loader, i < listed ? list->items[i] : list, &all[i]);
        }
    }
}
