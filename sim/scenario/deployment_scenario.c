/* See deployment_scenario.h. Exporters that are not built in get a stand-in, so that running the
 * scenario can never reach a real system. */
#include "sim/scenario/deployment_scenario.h"

#include "sim/base/version.h"
#include "sim/base/memory.h"
#include "sim/os/files.h"
#include "sim/scenario/broker_exporters.h"
#include "sim/scenario/caveats.h"
#include "sim/scenario/exporter_pitfalls.h"
#include "sim/scenario/load_program.h"
#include "sim/scenario/scenario_load.h"
#include "sim/scenario/yaml_write.h"
#include "sim/zeebe/deployment/cluster_settings.h"
#include "sim/zeebe/deployment/setting_impact.h"
#include "sim/zeebe/spring/spring_yaml.h"
#include "sim/base/units.h"

#include <ctype.h>
#include <fnmatch.h>
#include <stdlib.h>
#include <string.h>
#include <strings.h>

enum { OLDEST_MINOR = 6, LINE_COLUMNS = 100, ID_BYTES = 64 };

/* --- notes ------------------------------------------------------------------------------------ */

static void print_wrapped(const char *note, const char *prefix, const char *mark, FILE *out) {
    size_t room = LINE_COLUMNS - strlen(prefix) - strlen(mark);
    for (; *note != '\0'; mark = "    ") {
        size_t len = strlen(note);
        if (len > room) {
            const char *space = memrchr(note, ' ', room + 1);
            len = space != NULL && space > note ? (size_t)(space - note) : room;
        }
        fprintf(out, "%s%s%.*s\n", prefix, mark, (int)len, note);
        note += len + (note[len] == ' ');
    }
}

void sim_deployment_print_notes(const struct sim_deployment *deployment, const char *prefix,
                                FILE *out) {
    static const char *const headings[] = {NULL, "Not read:", "Assumed:", "Ignored:"};
    for (size_t kind = 0; kind < SIM_NOTE_KINDS; kind++) {
        for (size_t i = 0; i < json_array_size(deployment->notes[kind]); i++) {
            if (i == 0 && headings[kind] != NULL) {
                fprintf(out, "%s%s\n", prefix, headings[kind]);
            }
            print_wrapped(json_string_value(json_array_get(deployment->notes[kind], i)), prefix,
                          kind == SIM_NOTE_WARNING ? "warning: " : "  - ", out);
        }
    }
}

/* To be freed. It begins with the setting, as reports may show only the first words. */
static char *caveat_text(enum sim_note_kind kind, const char *note) {
    static const char *const labels[] = {"", "; not read", "", "; ignored"};
    const char *start = kind == SIM_NOTE_WARNING ? "warning: " : "";
    const char *list = kind == SIM_NOTE_IGNORED ? strstr(note, ": ") : NULL;
    char *text = list != NULL ? cli_text("%s; ignored (%.*s)", list + 2, (int)(list - note), note)
                              : cli_text("%s%s%s", start, note, labels[kind]);
    for (char *at = text; (at = strstr(at, "${")) != NULL; at++) {
        *at = '?'; /* the scenario's reader would expand it */
    }
    return text;
}

static void put_caveats(const struct sim_deployment *deployment, FILE *out) {
    enum {
        SAME = SIM_EFFECT_NONE,
        UP = SIM_EFFECT_HIGHER,
        DOWN = SIM_EFFECT_LOWER,
        ANY = SIM_EFFECT_UNKNOWN
    };
    /* Disk use, longest outage, catch-up time, duplicates, size of the sink. */
    static const uint32_t effects[SIM_IMPACTS][SIM_CAVEAT_FIGURES] = {
        [SIM_IMPACT_ANY] = {ANY, ANY, ANY, ANY, ANY},
        [SIM_IMPACT_MORE_LOAD] = {UP, DOWN, UP, UP, UP},
        [SIM_IMPACT_DISK_USE] = {ANY, ANY, SAME, SAME, SAME},
        [SIM_IMPACT_MORE_DISK_USE] = {UP, DOWN, SAME, SAME, SAME},
        [SIM_IMPACT_LESS_DISK_USE] = {DOWN, UP, SAME, SAME, SAME},
        [SIM_IMPACT_VOLUME] = {SAME, ANY, SAME, SAME, SAME},
        [SIM_IMPACT_LARGER_VOLUME] = {SAME, UP, SAME, SAME, SAME},
        [SIM_IMPACT_SMALLER_VOLUME] = {SAME, DOWN, SAME, SAME, SAME},
        [SIM_IMPACT_OLDER_POSITIONS] = {UP, DOWN, SAME, UP, SAME},
        [SIM_IMPACT_NEWER_POSITIONS] = {DOWN, UP, SAME, DOWN, SAME},
        [SIM_IMPACT_SPEED] = {SAME, SAME, ANY, SAME, SAME},
        [SIM_IMPACT_SLOWER] = {SAME, SAME, UP, SAME, SAME},
        [SIM_IMPACT_EXPORTING] = {SAME, SAME, ANY, ANY, ANY},
        [SIM_IMPACT_BATCHING] = {SAME, SAME, ANY, ANY, SAME},
        [SIM_IMPACT_OTHER_EXPORTER] = {ANY, ANY, ANY, ANY, SAME},
        [SIM_IMPACT_SINK] = {SAME, SAME, SAME, SAME, ANY}};
    fputs("\n# `waggle capacity` shows these with its figures. Delete those that you resolve.\n"
          "caveats:\n",
          out);
    for (enum sim_note_kind kind = 0; kind < SIM_NOTE_KINDS; kind++) {
        for (size_t i = 0; i < json_array_size(deployment->notes[kind]); i++) {
            const char *note = json_string_value(json_array_get(deployment->notes[kind], i));
            enum sim_impact impact = sim_deployment_impact(deployment, kind, note);
            if (kind == SIM_NOTE_WARNING || kind == SIM_NOTE_ASSUMED || impact != SIM_IMPACT_NONE) {
                struct sim_caveat caveat = {.text = caveat_text(kind, note),
                                            .ignored =
                                                sim_deployment_ignores(deployment, kind, note)};
                memcpy(caveat.effects, effects[impact], sizeof caveat.effects);
                sim_write_caveat(&caveat, out);
                free(caveat.text);
            }
        }
    }
}

/* --- the version ------------------------------------------------------------------------------ */

static bool has(const struct sim_deployment *deployment, const char *key) {
    return sim_spring_find_below(deployment->config, key).source != NULL;
}

static bool has_filters(const struct sim_spring_config *config) {
    const char *name;
    json_t *value;
    for (size_t i = 0; i < config->count; i++) {
        json_object_foreach(config->sources[i].values, name, value) {
            if (fnmatch("*exporters*args?index?*clusion*", name, FNM_CASEFOLD) == 0) {
                return true;
            }
        }
    }
    return false;
}

/* The oldest version that has the keys which the files use. */
static uint32_t likely_minor(struct sim_deployment *deployment) {
    char *storage = sim_deployment_value(deployment, "camunda.data.secondary-storage.type");
    storage = storage != NULL ? storage : sim_deployment_value(deployment, "camunda.database.type");
    bool is_rdbms = storage != NULL && strcasecmp(storage, "rdbms") == 0;
    free(storage);
    if (is_rdbms || deployment->likely_minor == 9 || has_filters(deployment->config) ||
        has(deployment, "camunda.data.primary-storage.backup") ||
        has(deployment, "camunda.data.backup.continuous") ||
        has(deployment, "zeebe.broker.data.backup.continuous")) {
        return 9;
    }
    bool is_unified = deployment->likely_minor == 8 || has(deployment, "camunda.cluster") ||
                      has(deployment, "camunda.data") ||
                      has(deployment, "zeebe.broker.exporters.camundaexporter");
    return is_unified ? 8 : deployment->likely_minor == 7 ? 7 : OLDEST_MINOR;
}

static uint32_t version_of(struct sim_deployment *deployment) {
    uint32_t minor = deployment->minor != 0 ? deployment->minor : likely_minor(deployment);
    uint32_t version = minor < OLDEST_MINOR ? 0 : minor - OLDEST_MINOR;
    version = version > WG_ZEEBE_NEWEST ? WG_ZEEBE_NEWEST : version;
    if (deployment->minor == 0) {
        const char *note =
            sim_deployment_note(deployment, SIM_NOTE_ASSUMED,
                                "version %s, as the files name none; --zeebe-version sets it",
                                wg_zeebe_version_names[version]);
        sim_deployment_set_impact(deployment, note, SIM_IMPACT_ANY);
    } else if (minor != version + OLDEST_MINOR) {
        const char *note = sim_deployment_note(
            deployment, SIM_NOTE_ASSUMED, "version %s instead of 8.%u, which cannot be simulated",
            wg_zeebe_version_names[version], minor);
        sim_deployment_set_impact(deployment, note, SIM_IMPACT_EXPORTING);
    }
    return version;
}

/* --- YAML ------------------------------------------------------------------------------------- */

/* Keys are those of our own tables. `quotes`: strings are the user's, and not quantities. */
static void put_mapping(json_t *mapping, int indent, bool quotes, FILE *out) {
    const char *key;
    json_t *value;
    json_object_foreach(mapping, key, value) {
        fprintf(out, "%*s%s:%s", indent, "", key, json_is_object(value) ? "\n" : " ");
        if (json_is_object(value)) {
            put_mapping(value, indent + 2, quotes, out);
            continue;
        }
        if (!json_is_string(value)) {
            json_dumpf(value, out, JSON_ENCODE_ANY);
        } else if (quotes) {
            sim_yaml_write_text(json_string_value(value), out);
        } else {
            fputs(json_string_value(value), out);
        }
        fputc('\n', out);
    }
}

static void put_service_id(const struct sim_broker_exporter *user, FILE *out) {
    fputs(user->is_database ? "database" : "search", out);
    if (user->service > 0) {
        fprintf(out, "-%u", user->service + 1);
    }
}

static void put_service(const struct sim_broker_exporter *user, const char *prefix,
                        uint64_t search_bytes, FILE *out) {
    fputs("  - { id: ", out);
    put_service_id(user, out);
    if (user->is_database) {
        fputs(", type: database", out);
    } else {
        fprintf(out, ", type: search, flavor: %s",
                user->is_opensearch ? "opensearch" : "elasticsearch");
    }
    if (search_bytes > 0 && !user->is_database && !user->is_opensearch && user->service == 0) {
        char size[SIM_QUANTITY_BYTES];
        sim_quantity_format(&sim_sizes, search_bytes, size);
        fprintf(out, ", diskSize: %s", size);
    }
    if (prefix != NULL) {
        fputs(", indexPrefix: ", out);
        sim_yaml_write_text(prefix, out);
    }
    fputs(" }\n", out);
}

static bool put_services(const struct sim_broker_exporters *exporters, uint64_t search_bytes,
                         FILE *out) {
    size_t count = 0;
    for (size_t i = 0; i < exporters->count; i++) {
        const struct sim_broker_exporter *user = &exporters->items[i];
        const char *prefix = NULL;
        bool is_first = user->type != NULL;
        for (size_t k = 0; is_first && k < exporters->count; k++) {
            const struct sim_broker_exporter *one = &exporters->items[k];
            if (one->type != NULL && one->service == user->service &&
                one->is_database == user->is_database) {
                is_first = k >= i;
                prefix =
                    strcmp(one->type, "camunda") == 0 ? sim_entity_index_prefix(one->args) : prefix;
            }
        }
        if (is_first) {
            fputs(count++ == 0 ? "\nservices:\n" : "", out);
            put_service(user, prefix, search_bytes, out);
        }
    }
    return count > 0;
}

/* --- exporters -------------------------------------------------------------------------------- */

/* A valid name that is not yet a key of `taken`, and then is. */
static void choose_id(const char *wanted, json_t *taken, char id[static ID_BYTES]) {
    size_t len = (size_t)snprintf(id, ID_BYTES, "%.50s", wanted[0] == '\0' ? "exporter" : wanted);
    for (size_t i = 0; i < len; i++) {
        bool is_allowed = isalnum((unsigned char)id[i]) || (i > 0 && strchr("-.", id[i]) != NULL);
        id[i] = (char)(is_allowed ? id[i] : '_');
    }
    for (unsigned number = 2; json_object_get(taken, id) != NULL; number++) {
        snprintf(id + len, ID_BYTES - len, "-%u", number);
    }
    json_object_set_new(taken, id, json_true());
}

static void note_replication_lag(struct sim_deployment *deployment, const json_t *replication) {
    const char *type = json_string_value(json_object_get(replication, "type"));
    if (json_is_true(json_object_get(replication, "enabled")) &&
        (type == NULL || strcmp(type, "DELAY") != 0)) {
        const char *note = sim_deployment_note(
            deployment, SIM_NOTE_ASSUMED,
            "the database's replicas have no lag; set replicationLag under `services`");
        sim_deployment_set_impact(deployment, note, SIM_IMPACT_OLDER_POSITIONS);
    }
}

/* Filters name the user's processes and variables, which the generated load does not have. */
static void fit_filters_to_load(struct sim_deployment *deployment, json_t *index, const char *id,
                                bool has_own_process) {
    const char *key;
    json_t *list;
    json_object_foreach(index, key, list) {
        if (json_array_size(list) == 0 ||
            (has_own_process && fnmatch("bpmnProcessId*", key, 0) == 0)) {
            continue;
        }
        const char *effect = "sees only one variable, a String named payload";
        if (strcmp(key, "bpmnProcessIdInclusion") == 0) {
            json_array_append_new(list, json_string("one-task"));
        }
        if (fnmatch("bpmnProcessId*", key, 0) == 0) {
            effect = "lets the whole load pass, as the process one-task";
        }
        const char *note =
            sim_deployment_note(deployment, SIM_NOTE_ASSUMED, "%s of %s %s", key, id, effect);
        sim_deployment_set_impact(deployment, note, SIM_IMPACT_EXPORTING);
    }
}

static void begin_exporter(const char *wanted, const char *type, json_t *ids,
                           char id[static ID_BYTES], FILE *out) {
    choose_id(wanted, ids, id);
    fprintf(out, "%s  - id: \"%s\"\n    type: %s\n",
            json_object_size(ids) == 1 ? "\nexporters:\n" : "", id, type);
}

static void put_debug_exporter(const char *wanted, json_t *ids, FILE *out) {
    char id[ID_BYTES];
    begin_exporter(wanted, "faulty", ids, id, out);
    fputs("    args: { mode: never-acks }\n", out);
}

static void put_exporter(struct sim_deployment *deployment,
                         const struct sim_broker_exporter *exporter, json_t *ids,
                         const char *process, FILE *out) {
    char id[ID_BYTES], what[2 * ID_BYTES];
    begin_exporter(exporter->id, exporter->type != NULL ? exporter->type : "recorder", ids, id,
                   out);
    if (exporter->type == NULL) {
        const char *note = sim_deployment_note(deployment, SIM_NOTE_ASSUMED,
                                               "a recorder stands in for the exporter %s, without "
                                               "its arguments; `exportersFrom` runs its JAR",
                                               id);
        sim_deployment_replace(deployment, note, SIM_IMPACT_OTHER_EXPORTER);
        return;
    }
    fputs("    sink: { service: ", out);
    put_service_id(exporter, out);
    fputs(json_object_size(exporter->args) > 0 ? " }\n    args:\n" : " }\n", out);
    fit_filters_to_load(deployment, json_object_get(exporter->args, "index"), id, process != NULL);
    put_mapping(exporter->args, 6, true, out);
    snprintf(what, sizeof what, "arguments of %s that are invalid or not simulated", id);
    sim_note_ignored_by_impact(deployment, what, exporter->dropped);
    note_replication_lag(deployment, json_object_get(exporter->args, "asyncReplication"));
}

static void put_exporters(struct sim_deployment *deployment,
                          const struct sim_broker_exporters *exporters, json_t *ids,
                          const char *process, FILE *out) {
    if (put_services(exporters, deployment->search_bytes, out)) {
        sim_deployment_note(deployment, SIM_NOTE_IGNORED,
                            "the exporters' URLs and credentials; their services are simulated");
    }
    for (size_t i = 0; i < exporters->count; i++) {
        const struct sim_broker_exporter *exporter = &exporters->items[i];
        if (sim_is_debug_exporter(exporter->class_name)) {
            put_debug_exporter(exporter->id, ids, out);
        } else if (exporter->class_name != NULL) {
            put_exporter(deployment, exporter, ids, process, out);
        } else {
            const char *note =
                sim_deployment_note(deployment, SIM_NOTE_IGNORED,
                                    "the exporter %.80s, which has no className", exporter->id);
            sim_deployment_set_impact(deployment, note, SIM_IMPACT_ANY);
        }
    }
    if (sim_debug_variable(deployment) != NULL) {
        put_debug_exporter("debug", ids, out);
    }
    if (json_object_size(ids) == 0) {
        sim_deployment_note(deployment, SIM_NOTE_ASSUMED, "no exporters, as the files have none");
    }
}

/* --- the whole file --------------------------------------------------------------------------- */

/* To an editor, a thousands separator would end the value. */
static void put_without_commas(const char *quantity, FILE *out) {
    for (; *quantity != '\0'; quantity++) {
        if (*quantity != ',') {
            fputc(*quantity, out);
        }
    }
}

static void put_workload(struct sim_deployment *deployment,
                         const struct sim_scenario_wishes *wishes, FILE *out) {
    const char *rate = wishes->rate != NULL ? wishes->rate : SIM_DEFAULT_RATE;
    const char *variables = wishes->variables != NULL ? wishes->variables : SIM_DEFAULT_VARIABLES;
    if (wishes->processes != NULL) {
        fprintf(out, "\nprocesses:\n%s", wishes->processes);
    }
    fputs("\nworkload:\n  - { process: ", out);
    if (wishes->processes != NULL) {
        sim_yaml_write_text(wishes->process, out);
    }
    fputs(wishes->processes != NULL ? ", rate: " : "one-task, rate: ", out);
    put_without_commas(rate, out);
    fputs(", variables: ", out);
    put_without_commas(variables, out);
    if (wishes->lifetime != NULL) {
        fputs(", lifetime: ", out);
        put_without_commas(wishes->lifetime, out);
    }
    fputs(" }\n", out);
    const char *note = sim_deployment_note(
        deployment, SIM_NOTE_ASSUMED, "instances of %s%s%s",
        wishes->processes != NULL ? "your process, with generated responses"
                                  : "a process with one task",
        wishes->rate != NULL ? "" : "; " SIM_DEFAULT_RATE " of them (--rate)",
        wishes->variables != NULL ? "" : "; " SIM_DEFAULT_VARIABLES " of variables (--variables)");
    sim_deployment_set_impact(
        deployment, note,
        wishes->rate != NULL && wishes->variables != NULL ? SIM_IMPACT_MORE_LOAD : SIM_IMPACT_ANY);
}

static char *summary_of(json_t *cluster, uint32_t version, json_t *ids) {
    char *text;
    size_t len;
    FILE *out = sim_must(open_memstream(&text, &len));
    fprintf(out, "version %s, brokers %s, partitions %s, replicationFactor %s, disk %s",
            wg_zeebe_version_names[version], json_string_value(json_object_get(cluster, "brokers")),
            json_string_value(json_object_get(cluster, "partitions")),
            json_string_value(json_object_get(cluster, "replicationFactor")),
            json_string_value(json_object_get(json_object_get(cluster, "disk"), "size")));
    const char *id, *before = "; exporters: ";
    json_t *value;
    json_object_foreach(ids, id, value) {
        fprintf(out, "%s%s", before, id);
        before = ", ";
    }
    fclose(out);
    return text;
}

bool sim_deployment_is_partial(const struct sim_deployment *deployment) {
    for (size_t i = 0; i < json_array_size(deployment->notes[SIM_NOTE_UNREAD]); i++) {
        const char *note = json_string_value(json_array_get(deployment->notes[SIM_NOTE_UNREAD], i));
        if (sim_deployment_impact(deployment, SIM_NOTE_UNREAD, note) != SIM_IMPACT_NONE) {
            return true;
        }
    }
    return false;
}

static char *with_notes(const struct sim_deployment *deployment, const char *body) {
    char *text;
    size_t len;
    FILE *out = sim_must(open_memstream(&text, &len));
    fputs("# Written by `waggle init --from`.\n", out);
    sim_deployment_print_notes(deployment, "# ", out);
    fputs(body, out);
    fclose(out);
    return text;
}

static char *write_scenario(struct sim_deployment *deployment,
                            const struct sim_scenario_wishes *wishes, uint32_t version,
                            const struct sim_broker_exporters *exporters, char **ret_summary) {
    json_t *cluster = sim_deployment_cluster(deployment, version);
    if (cluster == NULL) {
        return NULL;
    }
    if (exporters->has_search_storage &&
        json_object_get(json_object_get(cluster, "backup"), "continuous") != NULL) {
        sim_deployment_note(deployment, SIM_NOTE_WARNING,
                            "continuous backups are allowed only with a relational database or "
                            "without secondary storage, but this deployment has a search engine; "
                            "the scenario simulates them anyway");
    }
    json_t *ids = json_object();
    char *body;
    size_t len;
    FILE *out = sim_must(open_memstream(&body, &len));
    fprintf(out,
            "apiVersion: " SIM_SCENARIO_API "\nwrittenFor: %s\nname: \"%s\"\n\n"
            "cluster:\n  preset: zeebe\n  costs: production\n  version: \"%s\"\n",
            CLI_VERSION, wishes->name, wg_zeebe_version_names[version]);
    put_mapping(cluster, 2, false, out);
    put_workload(deployment, wishes, out);
    put_exporters(deployment, exporters, ids, wishes->process, out);
    put_caveats(deployment, out);
    fclose(out);
    char *text = with_notes(deployment, body);
    *ret_summary = summary_of(cluster, version, ids);
    free(body);
    json_decref(ids);
    json_decref(cluster);
    return text;
}

/* Any YAML file would otherwise give a broker's defaults. */
static bool is_about_brokers(const struct sim_deployment *deployment) {
    static const char *const keys[] = {"zeebe.broker",     "camunda.cluster", "camunda.data",
                                       "camunda.database", "camunda.system",  "camunda.security"};
    for (size_t i = 0; i < deployment->config->count; i++) {
        const struct sim_spring_source *source = &deployment->config->sources[i];
        for (size_t k = 0; source->is_file && k < SIM_COUNT_OF(keys); k++) {
            if (sim_spring_find_below_in(source, keys[k]).source != NULL) {
                return true;
            }
        }
    }
    return deployment->form != SIM_APPLICATION;
}

/* Even a scenario without `apiVersion` has one of these keys, and its exporters' arguments may
 * resemble a broker's settings. */
static bool has_scenario_keys(const char *text, size_t len) {
    static const char *const keys[] = {"workload", "faults", "nemesis", "expect", "exportersFrom"};
    char problem[SIM_SPRING_MESSAGE_BYTES];
    json_t *documents = sim_lenient_yaml_documents(text, len, problem, sizeof problem);
    json_t *root = json_array_get(documents, 0);
    const char *version = json_string_value(json_object_get(root, "apiVersion"));
    bool has_key = version != NULL && strncmp(version, "waggle", strlen("waggle")) == 0;
    for (size_t i = 0; i < SIM_COUNT_OF(keys); i++) {
        has_key = has_key || json_object_get(root, keys[i]) != NULL;
    }
    json_decref(documents);
    return has_key;
}

bool sim_is_malformed_yaml(const char *text, size_t len) {
    char problem[SIM_SPRING_MESSAGE_BYTES];
    json_t *documents = sim_lenient_yaml_documents(text, len, problem, sizeof problem);
    bool is_malformed = documents == NULL;
    json_decref(documents);
    return is_malformed;
}

const char *sim_deployment_form_of(const char *text, size_t len) {
    if (len > SIM_LENIENT_YAML_MAX_BYTES || has_scenario_keys(text, len)) {
        return NULL;
    }
    struct sim_deployment_file file = {"file.yaml", text, len};
    struct sim_deployment_input input = {.files = &file,
                                         .count = 1,
                                         .environment = (const char *const[]){NULL},
                                         .opens_no_files = true};
    struct sim_deployment deployment;
    bool is_read = sim_deployment_read(&deployment, &input);
    bool is_deployment = deployment.form != SIM_APPLICATION || deployment.is_for_client ||
                         (is_read && is_about_brokers(&deployment));
    const char *name = is_deployment ? sim_deployment_form_name(deployment.form) : NULL;
    sim_deployment_done(&deployment);
    return name;
}

char *sim_deployment_scenario(struct sim_deployment *deployment,
                              const struct sim_scenario_wishes *wishes, char **ret_summary) {
    struct sim_broker_exporters exporters;
    char *text = NULL;
    *ret_summary = NULL;
    if (!is_about_brokers(deployment)) {
        sim_deployment_fail(deployment, "no broker settings were found; expected Helm values, "
                                        "Kubernetes manifests, a Compose file or an "
                                        "application.yaml");
        return NULL;
    }
    if (deployment->config->incomplete[0] != '\0') {
        sim_deployment_note(deployment, SIM_NOTE_UNREAD, "%s", deployment->config->incomplete);
    }
    uint32_t version = version_of(deployment);
    if (sim_broker_exporters_of(&exporters, deployment, version)) {
        if (exporters.count + (sim_debug_variable(deployment) != NULL) > SIM_EXPORTERS_MAX) {
            sim_deployment_fail(deployment, "more than %d exporters", SIM_EXPORTERS_MAX);
        } else {
            text = write_scenario(deployment, wishes, version, &exporters, ret_summary);
        }
    }
    sim_broker_exporters_done(&exporters);
    return text;
}
