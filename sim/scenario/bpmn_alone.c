/* The scenario around a BPMN file that is given in the place of one. The processes that it calls
 * are looked for in the .bpmn files beside it, in the order of their names. */
#include "sim/base/memory.h"
#include "sim/base/utf16.h"
#include "sim/os/bpmn_version.h"
#include "sim/os/files.h"
#include "sim/scenario/bpmn_loading.h"
#include "sim/scenario/scenario_load.h"
#include "sim/scenario/yaml_write.h"

#include <ctype.h>
#include <limits.h>
#include <stdlib.h>
#include <strings.h>

#define NAME_MOST 40u
#define ID_ROOM (WG_MODEL_GENERAL_NAME_MAX + 1)

struct search {
    struct sim_bpmn bpmn;
    size_t largest; /* bytes of the largest deployment */
    char ids[SIM_PROCESSES_MAX][ID_ROOM]; /* those of the file, then those that are called */
    uint32_t count;
};

bool sim_is_named_bpmn(const char *name) {
    const char *dot = strrchr(name, '.');
    return dot != NULL && strcasecmp(dot, ".bpmn") == 0;
}

bool sim_is_bpmn(const char *path, const char *text, size_t len) {
    char *copy = sim_utf8_copy((text_view){text, len}, &len);
    const char *plain = copy != NULL ? copy : text;
    bool is_bpmn = sim_is_named_bpmn(path) ||
                   (len > 0 && plain[strspn(plain, " \t\r\n")] == '<' &&
                    strstr(plain, "/spec/BPMN/") != NULL);
    free(copy);
    return is_bpmn;
}

static void want(struct search *s, struct wg_bytes id) {
    for (uint32_t i = 0; i < s->count; i++) {
        if (wg_bytes_equal(wg_bytes_str(s->ids[i]), id)) {
            return;
        }
    }
    if (s->count < SIM_PROCESSES_MAX && !wg_model_is_expression(id)) {
        snprintf(s->ids[s->count++], ID_ROOM, "%.*s", (int)id.len, (const char *)id.ptr);
    }
}

/* For the version that was chosen; without one, every element is accepted. */
static bool compile(struct search *s, const char *bytes, size_t len, const char *id) {
    enum wg_zeebe_version version = WG_ZEEBE_NEWEST;
    for (enum wg_zeebe_version v = 0; sim_bpmn_version() != NULL && v < WG_ZEEBE_NEWEST; v++) {
        version = strcmp(sim_bpmn_version(), wg_zeebe_version_names[v]) == 0 ? v : version;
    }
    return sim_bpmn_compile(bytes, len, id, version, &s->bpmn);
}

/* Those that the process calls which was compiled last. */
static void want_called(struct search *s, size_t file_bytes) {
    struct sim_process process = {0};
    if (sim_process_take_form(&process, &s->bpmn.model)) {
        const struct sim_cluster_options cluster = {.distribute_deployments = true};
        size_t bytes = sim_deployment_bytes(&cluster, &process, file_bytes);
        s->largest = bytes > s->largest ? bytes : s->largest;
        struct wg_model model = sim_process_model(&process);
        for (uint32_t i = 1; i < model.count; i++) {
            struct wg_bytes id = wg_model_text(&model, i);
            if (wg_model_at(&model, i).kind == WG_MODEL_CALL &&
                !wg_bytes_equal(id, wg_bytes_str("one-task"))) {
                want(s, id);
            }
        }
    }
    free(process.form);
}

static void put_process(const char *file, const char *id, FILE *out) {
    fputs("  - { bpmn: ", out);
    sim_yaml_write_text(file, out);
    fputs(", process: ", out);
    sim_yaml_write_text(id, out);
    fputs(" }\n", out);
}

static void put_called(struct search *s, const char *folder, const char *id, FILE *out) {
    struct sim_listing files = sim_list_folder(folder, SIM_BY_BYTES);
    bool found = false;
    for (size_t i = 0; i < files.count; i++) {
        char path[2 * PATH_MAX];
        size_t len = 0;
        snprintf(path, sizeof path, "%s/%s", folder, files.names[i]);
        char *bytes = found || !sim_is_named_bpmn(path) ? NULL : sim_bpmn_read_file(path, &len);
        if (bytes != NULL && compile(s, bytes, len, id)) {
            put_process(files.names[i], id, out);
            want_called(s, len);
            found = true;
        }
        free(bytes);
    }
    free(files.names);
}

static void put_name(const char *file, FILE *out) {
    const char *dot = strrchr(file, '.');
    bool apart = true;
    fputs("name: bpmn", out);
    for (uint32_t i = 0; file[i] != '\0' && file + i != dot && i < NAME_MOST; i++) {
        if (isalnum((unsigned char)file[i])) {
            fprintf(out, apart ? "-%c" : "%c", tolower((unsigned char)file[i]));
        }
        apart = !isalnum((unsigned char)file[i]);
    }
}

static void put_scenario(struct search *s, uint32_t own, const char *path, FILE *out) {
    const char *slash = strrchr(path, '/');
    const char *file = slash == NULL ? path : slash + 1;
    char folder[PATH_MAX];
    snprintf(folder, sizeof folder, "%.*s.", (int)(file - path), path);
    fputs("apiVersion: " SIM_SCENARIO_API "\n", out);
    put_name(file, out);
    fputs("\nprocesses:\n", out);
    for (uint32_t i = 0; i < s->count; i++) {
        if (i < own) {
            put_process(file, s->ids[i], out);
        } else {
            put_called(s, folder, s->ids[i], out);
        }
    }
    fputs("anyMoment: off\ncluster: { preset: small, costs: fast, ", out);
    if (sim_bpmn_version() != NULL) {
        fprintf(out, "version: \"%s\", ", sim_bpmn_version());
    }
    size_t segment_mib = s->largest > (4u << 20) ? (s->largest >> 19) + 3 : 8;
    fprintf(out, "logSegmentSize: %zuMiB, disk: { size: %zuGiB }, distributionInterval: 1s }\n",
            segment_mib, segment_mib / 8);
    fputs("workload:\n", out);
    for (uint32_t i = 0; i < own; i++) {
        fputs("  - { process: ", out);
        sim_yaml_write_text(s->ids[i], out);
        fputs(", rate: 1/s, until: 30s, trickle: 4s }\n", out);
    }
    fputs("exporters: [{ id: out, type: ndjson }]\n"
          "faults: [{ at: 15s, fault: broker.kill, target: { leaderOf: 1 }, for: 10s }]\n",
          out);
}

char *sim_scenario_around_bpmn(const char *path, struct sim_diagnostics *diagnostics) {
    struct search *s = sim_must_alloc(sizeof *s);
    s->count = 0;
    s->largest = 0;
    size_t len = 0, text_len = 0;
    char *bytes = sim_bpmn_read_file(path, &len), *text = NULL;
    uint32_t own = 1;
    for (uint32_t i = 0; i < own; i++) {
        bool fine = compile(s, bytes == NULL ? "" : bytes, len, i > 0 ? s->ids[i] : NULL);
        for (uint32_t j = 0; i == 0 && j < s->bpmn.process_count; j++) {
            want(s, wg_bytes_str(s->bpmn.processes[j]));
            own = s->count;
        }
        for (uint32_t j = 0; j < s->bpmn.problem_count; j++) {
            const struct sim_bpmn_problem *problem = &s->bpmn.problems[j];
            sim_diagnostics_add(
                diagnostics, s->bpmn.fault == SIM_BPMN_NO_XML ? SIM_WG_XML : SIM_WG_BPMN,
                problem->line > 0 ? problem->line : 1, 1, "", "%s", problem->message);
        }
        if (fine) {
            want_called(s, len);
        }
    }
    FILE *out = diagnostics->errors > 0 ? NULL : open_memstream(&text, &text_len);
    if (out != NULL) {
        put_scenario(s, own, path, out);
        fclose(out);
    }
    free(bytes);
    free(s);
    return text;
}
