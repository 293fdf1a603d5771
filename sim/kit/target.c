/* Whatever names the exporter becomes a scenario and goes through the reader of scenarios: so the
 * kit takes all that `exporters:` takes, with the same checks. */
#include "sim/kit/target.h"

#include "reports/result_json.h"
#include "sim/base/references.h"
#include "sim/kit/counters.h"
#include "sim/kit/text_stream.h"
#include "sim/os/bpmn_version.h"
#include "sim/os/files.h"
#include "sim/os/scratch.h"
#include "sim/os/secrets/environment.h"
#include "sim/run/faults/fault.h"
#include "sim/scenario/exporter_table.h"
#include "sim/scenario/overlay.h"
#include "sim/scenario/paths.h"
#include "sim/scenario/scenario_dump.h"
#include "sim/scenario/scenario_load.h"
#include "sim/scenario/yaml_write.h"
#include "sim/world/spec/storage.h"

#include <jansson.h>
#include <limits.h>
#include <string.h>
#include <strings.h>
#include <sys/stat.h>
#include <unistd.h>

#define DEFAULT_MAX_BACKLOG 20000u
#define ROOMY_MESSAGE_BYTES (16u << 20)
#define USUAL_RECORDS 15u /* of one instance of the built-in process */

static bool ends_with(const char *text, const char *end) {
    size_t len = strlen(text), end_len = strlen(end);
    return len >= end_len && strcasecmp(text + len - end_len, end) == 0;
}

static bool refuse(const char *why) {
    fprintf(stderr, "waggle: %s\n", why);
    return false;
}

static void put_quoted(const char *before, const char *text, FILE *out) {
    json_t *string = wg_json_text(text); /* valid UTF-8 */
    fputs(before, out);
    sim_yaml_write_text(json_string_value(string), out);
    json_decref(string);
}

/* One word that names a file here means that file, as for a shared object; not one on the PATH. */
static void put_command(const struct kit_target_words *given, FILE *out) {
    char program[PATH_MAX];
    const char *first = given->words[0];
    bool here = given->count == 1 && strchr(first, '/') == NULL && access(first, F_OK) == 0;
    snprintf(program, sizeof program, "%s%s", here ? "./" : "", first);
    put_quoted("type: stdio\n    command: [", program, out);
    for (uint32_t i = 1; i < given->count; i++) {
        put_quoted(", ", given->words[i], out);
    }
    fputc(']', out);
}

/* Entries are separated by colons, as for `java`. */
static void put_class_path(const char *list, FILE *out) {
    char *entries = sim_must_copy(list), *rest;
    for (char *entry = strtok_r(entries, ":", &rest); entry != NULL;
         entry = strtok_r(NULL, ":", &rest)) {
        put_quoted("\n      - ", entry, out);
    }
    free(entries);
}

/* The target is a JAR, a folder of classes, or the value of --class-path itself. */
static void put_java(const struct kit_target_words *given, FILE *out) {
    const char *first = given->words[0];
    bool is_jar = first != given->class_path && ends_with(first, ".jar");
    put_quoted("className: ", given->class_name, out);
    if (is_jar) {
        put_quoted("\n    jarPath: ", first, out);
    }
    if (!is_jar || given->class_path != NULL) {
        fputs("\n    classPath:", out);
        put_class_path(is_jar || first == given->class_path ? "" : first, out);
        put_class_path(given->class_path == NULL ? "" : given->class_path, out);
    }
}

static bool is_java_code(const struct kit_target_words *given) {
    const char *first = given->words[0];
    struct stat info;
    bool is_folder = stat(first, &info) == 0 && S_ISDIR(info.st_mode);
    return given->count == 1 && (first == given->class_path || ends_with(first, ".jar") ||
                                 (given->class_name != NULL && is_folder));
}

static void put_code(const struct kit_target_words *given, FILE *out) {
    const char *first = given->words[0];
    if (given->class_name != NULL) {
        put_java(given, out);
    } else if (given->count == 1 && (ends_with(first, ".so") || strstr(first, ".so.") != NULL)) {
        put_quoted("path: ", first, out);
    } else if (given->count == 1 && sim_exporter_type(first) != NULL) {
        put_quoted("type: ", first, out);
    } else {
        put_command(given, out);
    }
}

static bool has_items(const char *const *list) { return list != NULL && list[0] != NULL; }

/* Without a database, `equal` is the default, unless a scenario says otherwise. */
static bool insists_on_equal(const struct kit_target_words *given) {
    return given->has_state_match && !given->state_at_least &&
           (given->database != NULL || given->rows != NULL || kit_target_is_scenario(given));
}

static bool has_sink_options(const struct kit_target_words *given) {
    return given->contents != NULL || given->proxy != NULL || given->state != NULL ||
           given->rows != NULL || insists_on_equal(given) ||
           given->clear != NULL || given->state_at_least || has_items(given->state_ignore) ||
           has_items(given->content_ignore) || given->database != NULL || given->disposable ||
           has_items(given->selects_by) || has_items(given->keep_tables) ||
           has_items(given->empty_tables) || given->assertion != NULL;
}

static void put_list(const char *key, const char *const *list, FILE *out) {
    if (has_items(list)) {
        fprintf(out, "\n      %s:", key);
        for (; *list != NULL; list++) {
            put_quoted("\n        - ", *list, out);
        }
    }
}

static void put_sink(const struct kit_target_words *given, FILE *out) {
    const char *equal = insists_on_equal(given) ? "equal" : NULL;
    const char *const keys[][2] = {{"contents", given->contents},
                                   {"database", given->database},
                                   {"disposable", given->disposable ? "true" : NULL},
                                   {"proxy", given->proxy},
                                   {"rows", given->rows},
                                   {"state", given->state},
                                   {"clear", given->clear},
                                   {"assert", given->assertion},
                                   {"stateMatch", given->state_at_least ? "atLeast" : equal}};
    fputs("\n    sink:", out);
    for (size_t i = 0; i < sizeof keys / sizeof keys[0]; i++) {
        if (keys[i][1] != NULL) {
            fprintf(out, "\n      %s", keys[i][0]);
            put_quoted(": ", keys[i][1], out);
        }
    }
    put_list("stateIgnore", given->state_ignore, out);
    put_list("contentIgnore", given->content_ignore, out);
    put_list("selectsBy", given->selects_by, out);
    put_list("keepTables", given->keep_tables, out);
    put_list("emptyTables", given->empty_tables, out);
}

/* Args in a variable keep their passwords out of the process list. */
static bool is_in_variable(const char *args) {
    return strncmp(args, WG_ENV_REFERENCE, strlen(WG_ENV_REFERENCE)) == 0;
}

static void put_args(const char *given, FILE *out) {
    char *args =
        is_in_variable(given) ? sim_env_expand(given, SIM_ENV_PLAIN) : sim_must_copy(given);
    fputs("\n    args:\n      ", out);
    for (const char *at = args; *at != '\0'; at++) {
        fprintf(out, *at == '\n' ? "%c      " : "%c", *at);
    }
    free(args);
}

static void put_options(const struct kit_target_words *given, FILE *out) {
    if (has_sink_options(given)) {
        put_sink(given, out);
    }
    if (given->args != NULL) {
        put_args(given->args, out);
    }
}

static void parse_words(const struct kit_target_words *given, struct sim_scenario **ret,
                        struct sim_diagnostics *diagnostics) {
    struct kit_text text;
    FILE *out = kit_text_open(&text);
    fputs("apiVersion: " SIM_SCENARIO_API "\nname: target\nduration: 1s\n", out);
    if (given->has_version) { /* the arguments of built-in exporters depend on it */
        fprintf(out, "cluster: { version: \"%s\" }\n", wg_zeebe_version_names[given->version]);
    }
    fputs("exporters:\n  - id: mine\n    ", out);
    put_code(given, out);
    put_options(given, out);
    char *yaml = kit_text_close(&text);
    sim_scenario_parse("(command line)", yaml, text.len, ret, diagnostics);
    free(yaml);
}

bool kit_target_overlay(const struct kit_target_words *given, char **ret_yaml) {
    char unset[SIM_SECRET_NAME_BYTES];
    *ret_yaml = NULL;
    if (given->args != NULL && is_in_variable(given->args) &&
        sim_env_find_unset(given->args, unset)) {
        fprintf(stderr, "waggle: --args: the variable %s is not set\n", unset);
        return false;
    }
    if (given->args != NULL || has_sink_options(given)) {
        struct kit_text text;
        FILE *out = kit_text_open(&text);
        fputs("exporters:\n  -", out);
        if (given->exporter != NULL) {
            put_quoted(" id: ", given->exporter, out);
        }
        put_options(given, out);
        *ret_yaml = kit_text_close(&text);
    }
    return true;
}

bool kit_target_is_scenario(const struct kit_target_words *given) {
    return given->count == 1 &&
           (ends_with(given->words[0], ".yaml") || ends_with(given->words[0], ".yml"));
}

/* The version that replaces the target's own, or NULL. A default must not hide the errors that a
 * scenario has with its own version. */
static const uint32_t *imposed_version(const struct kit_target_words *given,
                                       struct sim_overlay *overlay) {
    bool is_imposed = given->has_version;
    if (given->is_default_version && kit_target_is_scenario(given)) {
        struct sim_diagnostics diagnostics = {0};
        struct sim_scenario *scenario = NULL;
        sim_scenario_load_with(given->words[0], NULL, overlay, &scenario, &diagnostics);
        is_imposed = scenario != NULL && !scenario->cluster.has_version;
        sim_scenario_free(scenario);
        sim_diagnostics_done(&diagnostics);
    }
    return is_imposed ? &given->version : NULL;
}

static bool load_source(const struct kit_target_words *given, const uint32_t *version,
                        struct sim_overlay *overlay, struct sim_scenario **ret) {
    const char *only = given->count == 1 ? given->words[0] : "";
    bool is_scenario = kit_target_is_scenario(given);
    if (given->class_path != NULL && given->class_name == NULL && !is_scenario) {
        return refuse("--class-path needs --class, or a scenario");
    }
    if (is_java_code(given) != (given->class_name != NULL)) {
        return refuse("a JAR needs --class with the exporter's class name; --class applies only to "
                      "JARs and existing folders of classes");
    }
    if (!is_scenario && given->own_workload) {
        return refuse("--workload own needs a scenario as the target");
    }
    struct sim_diagnostics diagnostics = {0};
    if (is_scenario) {
        sim_scenario_load_with(only, version, overlay, ret, &diagnostics);
    } else {
        parse_words(given, ret, &diagnostics);
    }
    sim_diagnostics_print(&diagnostics, stderr); /* warnings, too */
    sim_diagnostics_done(&diagnostics);
    return *ret != NULL;
}

/* Without an id the only one, or the only one that is no recorder. */
static struct sim_exporter_options *pick(const struct sim_scenario *source, const char *id) {
    struct sim_exporter_options *picked = NULL;
    uint32_t count = 0;
    for (uint32_t i = 0; i < source->exporter_count; i++) {
        struct sim_exporter_options *one = &source->exporters[i];
        bool recorder = one->type != NULL && strcmp(one->type, "recorder") == 0;
        if (id != NULL ? strcmp(one->id, id) == 0 : !recorder || source->exporter_count == 1) {
            picked = one;
            count++;
        }
    }
    if (count == 1) {
        return picked;
    }
    fprintf(stderr, "waggle: %s: choose one of its exporters with --exporter:", source->path);
    for (uint32_t i = 0; i < source->exporter_count; i++) {
        fprintf(stderr, " %s", source->exporters[i].id);
    }
    fputs(source->exporter_count == 0 ? " it has none\n" : "\n", stderr);
    return NULL;
}

/* In a dump all that belongs to a top-level key is indented. */
static void copy_block(const char *dump, const char *head, FILE *out) {
    const char *start = strstr(dump, head), *end = start;
    if (start == NULL) {
        return;
    }
    do {
        end = strchr(end + 1, '\n');
    } while (end[1] == ' ');
    fwrite(start + 1, 1, (size_t)(end - start), out);
}

/* A topic with the default limit would reject `huge-record` for ever, which no exporter can help.
 * Any other limit is the user's choice. To be freed. */
static struct sim_service_options *with_room(const struct sim_scenario *source) {
    struct sim_service_options *services =
        sim_must_zeros((source->service_count + 1) * sizeof *services);
    for (uint32_t i = 0; i < source->service_count; i++) {
        services[i] = source->services[i];
        if (services[i].max_message_bytes == SIM_DEFAULT_MESSAGE_BYTES) {
            services[i].max_message_bytes = ROOMY_MESSAGE_BYTES;
        }
    }
    return services;
}

static char *yaml_of(const struct sim_scenario *source, const struct sim_exporter_options *picked,
                     const char *folder) {
    struct sim_exporter_options exporter = *picked;
    struct sim_service_options *services = with_room(source);
    struct sim_scenario alone = {.name = source->name,
                                 .cluster = source->cluster,
                                 .origin = source->origin,
                                 .project = source->project,
                                 .secrets = source->secrets,
                                 .exporters = &exporter,
                                 .exporter_count = 1,
                                 .services = services,
                                 .service_count = source->service_count};
    struct kit_text text;
    sim_scenario_dump_into(&alone, folder, kit_text_open(&text));
    char *dump = kit_text_close(&text);
    FILE *out = kit_text_open(&text);
    copy_block(dump, "\norigin:", out);
    copy_block(dump, "\nservices:", out);
    copy_block(dump, "\nexporters:", out);
    free(services);
    free(dump);
    return kit_text_close(&text);
}

static char *block_of(const struct sim_scenario *source, const char *folder, const char *head) {
    struct kit_text text;
    sim_scenario_dump_into(source, folder, kit_text_open(&text));
    char *dump = kit_text_close(&text);
    copy_block(dump, head, kit_text_open(&text));
    free(dump);
    return kit_text_close(&text);
}

/* Without the times that each test case sets for itself (own_load.c). */
static void take_workload(struct kit_target *target, const char *folder) {
    struct sim_scenario timeless = *target->source;
    timeless.workloads = sim_must_zeros(timeless.workload_count * sizeof *timeless.workloads);
    for (uint32_t i = 0; i < timeless.workload_count; i++) {
        struct sim_workload_options *workload = &timeless.workloads[i];
        *workload = target->source->workloads[i];
        workload->redeploy = workload->delete_after = 0;
        workload->trickle = workload->workers.until = 0;
    }
    free(target->processes);
    free(target->workload);
    target->processes = block_of(target->source, folder, "\nprocesses:");
    target->workload = block_of(&timeless, folder, "\nworkload:");
    free(timeless.workloads);
}

/* Without a scenario file, the exporter's own file identifies the checkout (origin.h). NULL if no
 * word names a file below the working directory. */
static char *file_in_project(const struct kit_target_words *given, const char *project) {
    for (uint32_t i = 0; i < given->count; i++) {
        struct stat info;
        char *path = sim_path_join(project, given->words[i]);
        if (sim_path_is_within(path, project) && stat(path, &info) == 0 && S_ISREG(info.st_mode)) {
            return path;
        }
        free(path);
    }
    return NULL;
}

/* A build tool knows the class path better than the scenario does. */
static bool replace_class_path(struct sim_exporter_options *exporter, const char *list) {
    if (exporter->bound_args_json == NULL) {
        return refuse("--class-path applies only to Java exporters");
    }
    json_t *program = json_loads(exporter->program_json, 0, NULL), *entries = json_array();
    char *copy = sim_must_copy(list), *here = sim_must(getcwd(NULL, 0)), *rest;
    for (char *entry = strtok_r(copy, ":", &rest); entry != NULL;
         entry = strtok_r(NULL, ":", &rest)) {
        char *path = sim_path_join(here, entry);
        json_array_append_new(entries, wg_json_text(path));
        free(path);
    }
    json_object_del(program, "jarPath");
    json_object_set_new(program, "classPath", entries);
    free(exporter->path);
    exporter->path = sim_must_copy(json_string_value(json_object_get(program, "className")));
    free(exporter->program_json);
    exporter->program_json = sim_must(json_dumps(program, JSON_COMPACT));
    json_decref(program);
    free(here);
    free(copy);
    return true;
}

struct sim_scenario *kit_target_load_into(const struct kit_target *target, const char *path,
                                          uint32_t *ret_exporter) {
    struct sim_diagnostics diagnostics = {0};
    struct sim_scenario *scenario = NULL;
    char *exporter = yaml_of(target->source, target->exporter, NULL), *with_version = NULL;
    if (target->source->cluster.has_version) {
        with_version =
            cli_text("%scluster: { version: \"%s\" }\n", exporter, kit_target_version(target));
        sim_bpmn_set_version(kit_target_version(target));
    }
    struct sim_overlay overlay = {.yaml = with_version != NULL ? with_version : exporter};
    sim_secrets_export(target->source->secrets);
    sim_scenario_load_with(path, NULL, &overlay, &scenario, &diagnostics);
    sim_diagnostics_print(&diagnostics, stderr);
    sim_diagnostics_done(&diagnostics);
    free(with_version);
    free(exporter);
    *ret_exporter = overlay.exporter;
    return scenario;
}

/* That file becomes the source. Returns the exporter in it, or NULL after a message. */
static struct sim_exporter_options *use_workload_of(struct kit_target *target, const char *path) {
    uint32_t index;
    struct sim_scenario *source = kit_target_load_into(target, path, &index);
    if (source == NULL) {
        return NULL;
    }
    if (target->source->cluster.has_version) {
        source->cluster.version = target->source->cluster.version;
    }
    sim_scenario_free(target->source);
    target->source = source;
    return &source->exporters[index];
}

bool kit_target_load(const struct kit_target_words *given, struct kit_target *ret_target) {
    *ret_target = (struct kit_target){0};
    char *options;
    if (!kit_target_overlay(given, &options)) {
        return false;
    }
    struct sim_overlay overlay = {.yaml = options};
    const uint32_t *version = imposed_version(given, &overlay);
    bool is_loaded = load_source(given, version, &overlay, &ret_target->source);
    if (is_loaded && options != NULL) { /* the scenario's file does not have them */
        sim_secrets_export(ret_target->source->secrets);
    }
    free(options);
    struct sim_exporter_options *exporter =
        is_loaded ? pick(ret_target->source, given->exporter) : NULL;
    if (exporter == NULL) {
        return false;
    }
    if (given->class_path != NULL && kit_target_is_scenario(given) &&
        !replace_class_path(exporter, given->class_path)) {
        return false;
    }
    if (version != NULL) {
        ret_target->source->cluster.version = *version;
        ret_target->source->cluster.has_version = true;
    }
    if (ret_target->source->origin == NULL) { /* no file for workers to read its secrets from */
        sim_secrets_export(ret_target->source->secrets);
        ret_target->source->origin = file_in_project(given, ret_target->source->project);
    }
    ret_target->exporter = exporter;
    if (given->workload_file != NULL &&
        (exporter = use_workload_of(ret_target, given->workload_file)) == NULL) {
        return false;
    }
    if (given->own_workload || given->workload_file != NULL) {
        if (ret_target->source->workload_count == 0) {
            return refuse("--workload: the scenario has no workload");
        }
        take_workload(ret_target, NULL);
    }
    ret_target->exporter = exporter;
    ret_target->max_backlog = given->max_backlog == 0 ? DEFAULT_MAX_BACKLOG : given->max_backlog;
    ret_target->yaml = yaml_of(ret_target->source, exporter, NULL);
    /* What these two store is compared with the log, so they have to get the log. */
    const char *type = exporter->type != NULL ? exporter->type : "";
    ret_target->log_only =
        given->log_only || strcmp(type, "camunda") == 0 || strcmp(type, "elasticsearch") == 0;
    return true;
}

void kit_target_set_folder(struct kit_target *target, const char *folder) {
    free(target->yaml);
    target->yaml = yaml_of(target->source, target->exporter, folder);
    if (target->exporter->contents != NULL && target->exporter->selects_by.count == 0) {
        char field[] = SIM_ALWAYS_SELECTABLE, *fields[] = {field};
        struct sim_exporter_options selective = *target->exporter;
        selective.selects_by = (struct sim_patterns){.items = fields, .count = 1};
        target->selective_yaml = yaml_of(target->source, &selective, folder);
    }
    if (target->workload != NULL) {
        take_workload(target, folder);
    }
}

char *kit_target_yaml(const struct kit_target *target, const struct sim_exporter_options *exporter,
                      const char *folder) {
    return yaml_of(target->source, exporter, folder);
}

void kit_target_note_sink(struct kit_target *target, const struct wg_run_result *run) {
    target->has_external_storage =
        target->exporter->url != NULL ||
        (run->export_count > 0 && run->exports[0].sink != WG_SINK_SIMULATED);
    target->writes_files = kit_counter(run, "reached.file.operation") > 0;
}

void kit_target_done(struct kit_target *target) {
    if (target->feedback != NULL) {
        cli_remove_folder(target->feedback);
    }
    free(target->feedback);
    free(target->selective_yaml);
    free(target->approved);
    free(target->history);
    free(target->approved_yaml);
    free(target->history_yaml);
    free(target->previous_yaml);
    free(target->upgrade_yaml);
    json_decref(target->settings);
    json_decref(target->variants);
    sim_scenario_free(target->source);
    free(target->yaml);
    free(target->processes);
    free(target->workload);
}

const char *kit_target_version(const struct kit_target *target) {
    return wg_zeebe_version_names[target->source->cluster.version];
}

bool kit_target_is_in_process(const struct kit_target *target) {
    return target->exporter->path != NULL && target->exporter->isolated == 0;
}

bool kit_target_is_jar(const struct kit_target *target) {
    return target->exporter->bound_args_json != NULL;
}

bool kit_target_names_sink(const struct kit_target *target) {
    const struct sim_exporter_options *exporter = target->exporter;
    return exporter->database != NULL || exporter->contents != NULL || exporter->state != NULL ||
           exporter->proxy != NULL || exporter->url != NULL || exporter->service != 0;
}

bool kit_target_may_use_database(const struct kit_target *target) {
    const struct sim_exporter_options *exporter = target->exporter;
    return exporter->database == NULL && exporter->service == 0 && exporter->url == NULL &&
           !target->writes_files;
}

bool kit_target_can_repeat(const struct kit_target *target) {
    const struct sim_exporter_options *exporter = target->exporter;
    bool is_visible = exporter->contents != NULL || exporter->state != NULL;
    return !is_visible || sim_exporter_storage(exporter) != SIM_STORAGE_SHARED;
}

bool kit_target_has_files(const struct kit_target *target) {
    const struct sim_exporter_options *exporter = target->exporter;
    return exporter->service == 0 && exporter->url == NULL && exporter->proxy == NULL &&
           (exporter->contents != NULL || exporter->state != NULL) &&
           (!target->has_external_storage || target->writes_files);
}

bool kit_target_fits_fault(const struct kit_target *target, const char *fault) {
    char name[40];
    snprintf(name, sizeof name, "%.*s", (int)strcspn(fault, ","), fault);
    const struct sim_fault_row *row = sim_fault_row((uint32_t)sim_fault_find(name));
    uint32_t service = target->exporter->service;
    return service != 0 ? sim_fault_fits_service(row, target->source, service - 1)
                        : target->exporter->url != NULL &&
                              (row->service.kinds & SIM_FAULT_FITS_URL) != 0;
}

#define RATE_MAX 60u /* instances per second; above about 100, the broker falls behind */

static uint64_t workload_entries(const struct kit_target *target) {
    return target->workload == NULL ? 1 : target->source->workload_count;
}

uint64_t kit_seconds_for(const struct kit_target *target, uint64_t instances) {
    return instances * workload_entries(target) / RATE_MAX;
}

uint64_t kit_instances_for(const struct kit_target *target, uint64_t records) {
    uint64_t entries = workload_entries(target);
    if (target->steady_records == 0) {
        return records / USUAL_RECORDS / entries + 1;
    }
    return records * target->steady_instances / target->steady_records / entries + 1;
}
