/* A scenario file from text to struct sim_scenario: the top level, reading and freeing. */
#include "sim/scenario/load_rewrite.h"
#include "sim/scenario/load_scaling.h"
#include "sim/scenario/sample_scenario.h"
#include "sim/scenario/scenario_load.h"
#include "reports/text.h"
#include "sim/base/memory.h"
#include "sim/os/files.h"
#include "sim/os/input_files.h"
#include "sim/scenario/bpmn_loading.h"
#include "sim/scenario/caveats.h"
#include "sim/scenario/defaults.h"
#include "sim/scenario/deployment_scenario.h"
#include "sim/scenario/extends.h"
#include "sim/scenario/inherited_limits.h"
#include "sim/scenario/load_date.h"
#include "sim/scenario/load_program.h"
#include "sim/scenario/load_secrets.h"
#include "sim/scenario/load_services.h"
#include "sim/scenario/load_storage.h"
#include "sim/scenario/load_sequences.h"
#include "sim/scenario/loader.h"
#include "sim/scenario/migration.h"
#include "sim/scenario/old_settings.h"
#include "sim/scenario/origin.h"
#include "sim/scenario/overlay.h"
#include "sim/scenario/overrides.h"
#include "sim/scenario/stated_settings.h"
#include "sim/os/attached_overlay.h"
#include "sim/os/secrets/secrets.h"
#include "sim/world/spec/stand_in.h"

#include <errno.h>
#include <stdlib.h>
#include <string.h>

#define NS(time) ((uint64_t)(time))
#define MONTH (30 * 24 * 60 * WG_MINUTE)
#define SCENARIO(member) offsetof(struct sim_scenario, member)

static void read_version(struct sim_loader *loader, const struct sim_yaml_node *node,
                         const struct sim_field *field, void *target) {
    (void)field;
    (void)target;
    const char *text = sim_scalar_text(loader, node);
    if (text != NULL && strcmp(text, SIM_SCENARIO_API) != 0) {
        struct sim_diagnostic *entry = sim_load_error(
            loader, node, SIM_WG_VERSION, "unsupported format version `%.60s`", text);
        sim_diagnostic_help(entry, "write `apiVersion: %s`", SIM_SCENARIO_API);
    }
}

static const char *const budget_names[] = {"keep", "exceed"};
static const struct sim_words budgets = {budget_names, SIM_COUNT_OF(budget_names)};

static void read_budget(struct sim_loader *loader, const struct sim_yaml_node *node,
                        const struct sim_field *field, void *target) {
    uint32_t choice = 0;
    struct sim_field word = {.key = field->key, .words = field->words};
    sim_read_word(loader, node, &word, &choice);
    ((struct sim_scenario *)target)->budget_exceed = choice == 1;
}

static void read_any_moment(struct sim_loader *loader, const struct sim_yaml_node *node,
                            const struct sim_field *field, void *target) {
    struct sim_scenario *scenario = target;
    const char *text = node->text != NULL ? node->text : "";
    scenario->has_any_phase = strcmp(text, "timers") == 0;
    /* A tool that rewrites YAML 1.1 turns `off` into `false`. */
    if (!scenario->has_any_phase && strcmp(text, "off") != 0 && strcmp(text, "false") != 0) {
        struct sim_field window = *field;
        window.read = sim_read_duration;
        sim_read_duration(loader, node, &window, scenario);
    }
}

static const char *const leak_names[] = {"ignore", "check"};
static const struct sim_words leak_words = {leak_names, SIM_COUNT_OF(leak_names)};
static const char *const outage_names[] = {"plain", "clocks", "copies", "memory"};
static const struct sim_words outage_words = {outage_names, SIM_COUNT_OF(outage_names)};
static const char *const heal_names[] = {"all", "coreFirst"};
static const struct sim_words heal_words = {heal_names, SIM_COUNT_OF(heal_names)};
static const char *const verify_names[] = {"full", "brief", "sparse", "light"};
static const struct sim_words verify_words = {verify_names, SIM_COUNT_OF(verify_names)};

static const struct sim_field seed_rows[] = {
    {"demo", sim_read_count, SCENARIO(seeds_demo), 1, 1000000, false, NULL,
     "Number of seeds for `--profile demo`.", "20 if `expect` has limits, otherwise 3", NULL, 0},
    {"ci", sim_read_count, SCENARIO(seeds_ci), 1, 1000000, false, NULL,
     "Number of seeds for `--profile ci`.", "50", NULL, 0},
    {"nightly", sim_read_count, SCENARIO(seeds_nightly), 1, 1000000, false, NULL,
     "Number of seeds for `--profile nightly`.", "5000", NULL, 0},
    {"finding", sim_read_count64, SCENARIO(finding_seed), 1, (UINT64_C(1) << 53) - 1, false, NULL,
     "The seed of a saved finding, with which `waggle test --scenario` begins.", NULL, NULL,
     0},
    {"replays", sim_read_count, SCENARIO(finding_replays), 1, 10000, false, NULL,
     "Number of runs with that seed, for a finding that does not always recur.", NULL, NULL, 0},
};
static SIM_TABLE(seed_keys, seed_rows);

/* Read in this order: faults and expectations refer to the cluster and the exporters. */
static const struct sim_field top_fields[] = {
    {"apiVersion", read_version, 0, 0, 0, true, NULL, "The version of this format.", NULL, NULL,
     SIM_SHAPE_VERSION},
    {SIM_WRITTEN_FOR, sim_read_written_for, 0, 0, 0, false, NULL,
     "The release of Waggle whose default settings apply, such as `0.11.0`; faults and checks are "
     "always today's. Waggle records it in each scenario that it writes "
     "(docs/reference/stability.md).",
     "the running release", NULL, SIM_SHAPE_TEXT},
    {"name", sim_read_name, SCENARIO(name), 0, 0, true, NULL,
     "The scenario's name; seeds and folder names are derived from it.", NULL, NULL, 0},
    {"question", sim_read_text, SCENARIO(description), 0, 0, false, NULL,
     "The question that the scenario answers.", NULL, NULL, 0},
    {"extends", sim_read_extends, 0, 0, 0, false, NULL,
     "A file, relative to this one, whose keys apply unless this file has them. Mappings are "
     "merged, and lists other than `expect` are replaced (docs/reference/own-checks.md).",
     NULL, NULL, SIM_SHAPE_TEXT},
    {SIM_INHERITED_EXPECT, sim_read_extends, 0, 0, 0, false, &sim_inherited_expect_words,
     "With `extends`. `keep`: the inherited entries of `expect` apply too, unless this file limits "
     "the same thing. `drop`: this file's list replaces them on purpose.",
     "keep", NULL, 0},
    {"cluster", sim_read_cluster, 0, 0, 0, false, NULL,
     "The brokers, their disks and their network.", NULL, &sim_cluster_keys, 0},
    {"processes", sim_read_processes, 0, 0, 0, false, NULL,
     "Process models in addition to the built-in `one-task` (docs/reference/processes.md); up to "
     "16 entries.",
     NULL, &sim_process_keys, SIM_SHAPE_LIST},
    {"workload", sim_read_workload, 0, 0, 0, false, NULL,
     "The load that clients generate; up to 16 entries.", NULL, &sim_workload_keys, SIM_SHAPE_LIST},
    {"services", sim_read_services, 0, 0, 0, false, NULL,
     "Simulated systems that exporters write to (docs/reference/services.md); up to 16 entries.",
     NULL, &sim_service_keys, SIM_SHAPE_LIST},
    {"exporters", sim_read_exporters, 0, 0, 0, false, NULL,
     "The exporters; up to 16 entries. Their order is drawn each time exporting starts.", NULL,
     &sim_exporter_keys, SIM_SHAPE_EXPORTERS},
    {"exportersFrom", sim_read_exporters_from, 0, 0, 0, false, NULL,
     "An application.yaml, Helm values, Kubernetes manifests or a Compose file, relative to this "
     "file, whose exporters are added to `exporters` (docs/reference/deployments.md).",
     NULL, NULL, SIM_SHAPE_TEXT},
    {"records", sim_read_records, 0, 0, 0, false, NULL,
     "Records that each exporter receives in each partition instead of the next real ones, if its "
     "filter accepts them; up to 2000 entries.",
     NULL, &sim_record_keys, SIM_SHAPE_LIST},
    {"rewrite", sim_read_rewrites, 0, 0, 0, false, NULL,
     "Changes to the values that exporters receive; the cluster keeps the original ones "
     "(docs/reference/generator.md); up to 100 entries.",
     NULL, &sim_rewrite_keys, SIM_SHAPE_LIST},
    {"leaks", sim_read_word, SCENARIO(checks_leaks), 0, 0, false, &leak_words,
     "`check`: use LeakSanitizer to detect memory leaks in shared objects. "
     "The memory of programs and JARs must stop growing after `maxBacklog` records, or 20,000 "
     "without that key (docs/reference/plugin.md).",
     "ignore", NULL, 0},
    {"contract", sim_read_word, SCENARIO(contract_check), 0, 0, false, &sim_contract_words,
     "An additional check of the exporters (docs/reference/exporter-api.md). `purge`: at the end, "
     "purge must empty the sink. `strictConfiguration`: an unknown argument must be rejected. "
     "`context`: the brokers have a licence key, which must not be logged. `concurrency`: the "
     "instances of a JAR run on real threads, so the seed does not determine the run. "
     "`sampleLog`: the sink must agree with a sample log that has unusual values.",
     "none", NULL, 0},
    {"close", sim_read_word, SCENARIO(checks_close), 0, 0, false, &leak_words,
     "`check`: closing an instance that was never opened must succeed, and threads and descriptors "
     "must not keep growing with the instances that one broker process closes. The heal phase "
     "waits for `close`, which must return within `sink.stallLimit` or, if the "
     "exporter is not isolated, 10 virtual minutes.",
     "ignore", NULL, 0},
    {"outage", sim_read_word, SCENARIO(outage_check), 0, 0, false, &outage_words,
     "A further check of the first exporter while its sink is down (docs/reference/outages.md). "
     "`clocks`: the outage lasts as long for client libraries, and retries must not be recursive. "
     "`copies`: a retried record must not be sent once for each retry. `memory`: the exporter may "
     "exceed `maxBacklog` if its memory does not grow.",
     "plain", NULL, 0},
    {"maxBacklog", sim_read_count64, SCENARIO(max_backlog), 1, 1000000000, false, NULL,
     "The maximum number of records that an exporter instance may accept without acknowledging "
     "any.",
     "no limit", NULL, 0},
    {"maxWork", sim_read_count64, SCENARIO(max_work), 1, 1000000000000, false, NULL,
     "Stops and fails the run once its counter `engine.work` exceeds this number. It counts "
     "simulated and engine-reported events, so it is the same on every machine.",
     "no limit", NULL, 0},
    {"heal", sim_read_word, SCENARIO(heal), 0, 0, false, &heal_words,
     "`coreFirst` adds the liveness phase: a majority of each partition is healed first, and must "
     "make progress while the other brokers keep their faults (docs/reference/faults.md).",
     "all", NULL, 0},
    {"verify", sim_read_word, SCENARIO(verify), 0, 0, false, &verify_words,
     "The load that follows the scenario, which is checked but not measured. `full`: one instance "
     "per partition every 1 or 2 seconds, for two snapshot periods. `sparse`: in nine of ten "
     "seeds, only one every 15 seconds after the first 10 seconds. `light`: as `full` if a log "
     "fills, or is about to fill, a segment; otherwise that load runs until each log can be "
     "compacted, and once more a snapshot period later. `brief`: none; retention is then checked "
     "only if a log is compacted during the scenario.",
     "light if the load of full cannot fill a segment; else sparse with a nemesis and without "
     "expect; else full", NULL, 0},
    {"faults", sim_read_faults, 0, 0, 0, false, NULL,
     "Faults to inject at a time or after an event.", NULL, &sim_fault_keys,
     SIM_SHAPE_FAULTS},
    {"nemesis", sim_read_nemesis, 0, 0, 0, false, NULL,
     "Injects random faults, chosen by the seed.", NULL, &sim_nemesis_keys, 0},
    {"steps", sim_read_steps, 0, 0, 0, false, NULL,
     "Operator actions, at given times or in sequence.", NULL,
     &sim_step_keys, SIM_SHAPE_LIST},
    {"expect", sim_read_expects, 0, 0, 0, false, NULL,
     "Expectations that are checked in addition to the invariants.", NULL, NULL, SIM_SHAPE_EXPECTS},
    {"tolerate", sim_read_tolerates, 0, 0, 0, false, NULL,
     "Known violations and gaps that do not fail the command.", NULL,
     &sim_tolerate_keys, SIM_SHAPE_LIST},
    {SIM_MINIMAL_LOAD, sim_read_word, SCENARIO(minimal_load), 0, 0, false, &sim_switch_words,
     "`true`: the scenario has only as much load as a failure needed, so a fault that meets no "
     "load is no gap. Shrunk scenarios have this key.",
     "false", NULL, 0},
    {"budget", read_budget, 0, 0, 0, false, &budgets,
     "`keep`: a majority of each partition's replicas stays intact; `exceed`: faults may destroy "
     "more, and only surviving data is checked.",
     "keep", NULL, 0},
    {"duration", sim_read_duration, SCENARIO(duration), NS(WG_SECOND), NS(MONTH), false, NULL,
     "Minimum length of the chaos phase, which otherwise ends with the last workload, fault or "
     "step.",
     NULL, NULL, 0},
    {"anyMoment", read_any_moment, SCENARIO(any_moment), NS(WG_SECOND), NS(MONTH), false, NULL,
     "`timers`: the seed chooses the phase of the cluster's timers and of exporters' flushes, and "
     "the free space in each log segment. `off`: timers start with the cluster, and segments are "
     "empty. With a duration that holds too, but the seed delays all faults and steps together by "
     "up to that time, and the load lasts that much longer (docs/reference/moments.md).",
     "timers", NULL, SIM_SHAPE_MOMENT},
    {"seeds", sim_read_mapping, 0, 0, 0, false, NULL, "How many seeds each profile runs.", NULL,
     &seed_keys, 0},
    {"caveats", sim_read_caveats, 0, 0, 0, false, NULL,
     "Known differences from the real deployment. `waggle init --from` writes them, and `waggle "
     "capacity` shows them with its figures. They do not affect a run.",
     NULL, &sim_caveat_keys, SIM_SHAPE_LIST},
    {"origin", sim_read_mapping, 0, 0, 0, false, NULL,
     "Written by Waggle into the copies that it keeps, so that they work in another checkout "
     "(docs/reference/sweeps.md).",
     NULL, &sim_origin_keys, 0},
};
SIM_TABLE(sim_top_keys, top_fields);

void sim_exporter_options_done(struct sim_exporter_options *exporter) {
    free(exporter->id);
    free(exporter->type);
    free(exporter->path);
    free(exporter->args_json);
    sim_storage_options_done(exporter);
    free(exporter->url);
    free(exporter->proxy);
    free(exporter->program_json);
    free(exporter->bound_args_json);
}

void sim_scenario_free(struct sim_scenario *scenario) {
    if (scenario == NULL) {
        return;
    }
    for (uint32_t i = 0; i < scenario->process_count; i++) {
        sim_process_done(&scenario->processes[i]);
    }
    free(scenario->processes);
    free(scenario->cluster.skip_records);
    for (uint32_t i = 0; i < scenario->exporter_count; i++) {
        sim_exporter_options_done(&scenario->exporters[i]);
    }
    for (uint32_t i = 0; i < scenario->service_count; i++) {
        sim_service_options_done(&scenario->services[i]);
    }
    free(scenario->services);
    for (uint32_t i = 0; i < scenario->expect_count; i++) {
        free(scenario->expects[i].figure);
        free(scenario->expects[i].invariant);
        free(scenario->expects[i].because);
        free(scenario->expects[i].body);
        free(scenario->expects[i].json);
    }
    for (uint32_t i = 0; i < scenario->tolerate_count; i++) {
        free(scenario->tolerates[i].invariant);
        free(scenario->tolerates[i].reason);
        free(scenario->tolerates[i].reason_id);
    }
    free(scenario->tolerates);
    for (uint32_t i = 0; i < scenario->caveat_count; i++) {
        free(scenario->caveats[i].text);
    }
    free(scenario->caveats);
    for (uint32_t i = 0; i < scenario->step_count; i++) {
        free(scenario->steps[i].request);
        free(scenario->steps[i].body);
        if (scenario->steps[i].build != NULL) {
            sim_exporter_options_done(scenario->steps[i].build);
            free(scenario->steps[i].build);
        }
    }
    free(scenario->steps);
    sim_free_records(scenario);
    sim_rewrites_free(scenario->rewrites);
    sim_scenario_free(scenario->sample);
    free(scenario->name);
    free(scenario->path);
    free(scenario->overrides);
    free(scenario->description);
    free(scenario->workloads);
    free(scenario->exporters);
    free(scenario->exporters_from);
    for (uint32_t i = 0; i < scenario->broker_file_count; i++) {
        free(scenario->broker_files[i]);
    }
    free(scenario->broker_files);
    sim_patterns_done(&scenario->base_files);
    sim_patterns_done(&scenario->idle_settings);
    free(scenario->origin);
    free(scenario->project);
    sim_secrets_free(scenario->secrets);
    free(scenario->faults);
    free(scenario->expects);
    free(scenario);
}

static int parse_source(const char *path, const uint32_t *args_version, struct sim_overlay *overlay,
                        struct sim_scenario **ret, struct sim_diagnostics *diagnostics) {
    struct sim_yaml_tree tree;
    struct sim_scenario *scenario = sim_must_zeros(sizeof *scenario);
    scenario->path = sim_must_copy(path);
    struct sim_loader loader = {
        .diagnostics = diagnostics, .scenario = scenario, .args_version = args_version};
    if (sim_yaml_parse_extended(diagnostics, &tree) && sim_migrate(&tree, diagnostics, false) &&
        sim_overlay_apply(overlay, &tree, diagnostics) &&
        sim_overrides_apply(overlay->overrides, &tree, diagnostics) &&
        sim_check_release_is_known(tree.root, diagnostics) &&
        sim_migrate(&tree, diagnostics, true)) {
        scenario->base_files = sim_base_files(diagnostics);
        scenario->overrides = overlay->overrides == NULL ? NULL : sim_must_copy(overlay->overrides);
        sim_omit_keys(overlay->omission, &tree);
        loader.root = tree.root;
        loader.is_target = overlay->is_target;
        sim_set_defaults(&loader);
        sim_load_origin(&loader);
        sim_load_secrets(&loader);
        if (tree.root->kind == SIM_YAML_MAPPING && sim_find_key(tree.root, "cluster") == NULL) {
            sim_reserve_spares(&loader);
        }
        sim_load_fields(&loader, tree.root, top_fields, SIM_COUNT_OF(top_fields), scenario);
        if (diagnostics->errors == 0) {
            sim_check_sequences(&loader, tree.root);
        }
        sim_complete_defaults(scenario);
        if (diagnostics->errors == 0) {
            sim_complete_sinks(&loader, tree.root);
            sim_omit_args(overlay->omission, scenario);
            sim_resolve_date(&loader);
            sim_check_scenario(&loader, tree.root);
        }
    }
    sim_yaml_free(&tree);
    if (diagnostics->errors > 0) {
        sim_scenario_free(scenario);
        return -1;
    }
    sim_load_outside_secrets(scenario);
    sim_omit_exporters(overlay->omission, scenario);
    scenario->sample = sim_sample_scenario_for(scenario);
    *ret = scenario;
    return 0;
}

int sim_scenario_parse(const char *path, const char *text, size_t len, struct sim_scenario **ret,
                       struct sim_diagnostics *diagnostics) {
    diagnostics->file = sim_must_copy(path);
    diagnostics->source = sim_must_alloc(len + 1);
    memcpy(diagnostics->source, text, len);
    diagnostics->source[len] = '\0';
    diagnostics->source_len = len;
    return parse_source(path, NULL, &(struct sim_overlay){0}, ret, diagnostics);
}

int sim_scenario_read(const char *path, struct sim_diagnostics *diagnostics) {
    diagnostics->file = sim_must_copy(path);
    /* Each worker reads the file again, and has another standard input. */
    if (sim_is_special_file(path) || strcmp(path, "/dev/stdin") == 0) {
        sim_diagnostics_add(diagnostics, SIM_WG_UNREADABLE, 1, 1, "",
                            "the file cannot be read: " SIM_SPECIAL_FILE);
        return -1;
    }
    sim_input_add(path);
    /* One byte more than allowed, so that the parser notices the limit. */
    diagnostics->source = sim_read_file(path, SIM_YAML_MAX_BYTES + 1, &diagnostics->source_len);
    if (diagnostics->source == NULL) {
        sim_diagnostics_add(diagnostics, SIM_WG_UNREADABLE, 1, 1, "",
                            "the file cannot be read: %s", strerror(errno));
        return -1;
    }
    return 0;
}

/* Replaces the errors of a file that is no scenario at all with one that says what it is. */
static void report_deployment(const char *path, struct sim_diagnostics *diagnostics) {
    const char *form = sim_deployment_form_of(diagnostics->source, diagnostics->source_len);
    if (form == NULL) {
        return;
    }
    diagnostics->count = diagnostics->errors = 0;
    diagnostics->dropped = diagnostics->dropped_warnings = 0;
    char *word = wg_shell_word(path);
    sim_diagnostic_help(sim_diagnostics_add(diagnostics, SIM_WG_DEPLOYMENT, 1, 1, "",
                                            "expected a scenario, found %s", form),
                        "`waggle init --from %s` creates a scenario from it", word);
    free(word);
}

int sim_scenario_load_with(const char *path, const uint32_t *version, struct sim_overlay *overlay,
                           struct sim_scenario **ret, struct sim_diagnostics *diagnostics) {
    if (sim_scenario_read(path, diagnostics) != 0) {
        return -1;
    }
    if (sim_is_bpmn(path, diagnostics->source, diagnostics->source_len)) {
        char *around = sim_scenario_around_bpmn(path, diagnostics);
        if (around == NULL) {
            return -1;
        }
        free(diagnostics->source);
        diagnostics->source = around;
        diagnostics->source_len = strlen(around);
    }
    int status = parse_source(path, version, overlay, ret, diagnostics);
    if (status != 0 && strcmp(diagnostics->file, path) == 0) { /* else the overlay is at fault */
        report_deployment(path, diagnostics);
    }
    return status;
}

int sim_scenario_load_for_version(const char *path, const uint32_t *version,
                                  struct sim_scenario **ret, struct sim_diagnostics *diagnostics) {
    struct sim_overlay overlay = {.yaml = sim_overlay_attached_to(path)};
    return sim_scenario_load_with(path, version, &overlay, ret, diagnostics);
}

int sim_scenario_load_overridden(const char *path, const char *overrides, struct sim_scenario **ret,
                                 struct sim_diagnostics *diagnostics) {
    struct sim_overlay overlay = {.yaml = sim_overlay_attached_to(path), .overrides = overrides};
    return sim_scenario_load_with(path, NULL, &overlay, ret, diagnostics);
}

int sim_scenario_load(const char *path, struct sim_scenario **ret,
                      struct sim_diagnostics *diagnostics) {
    return sim_scenario_load_for_version(path, NULL, ret, diagnostics);
}

/* SplitMix64's finaliser: every bit of the input moves about half of the output. */
static uint64_t mix(uint64_t x) {
    x = (x ^ (x >> 30)) * UINT64_C(0xbf58476d1ce4e5b9);
    x = (x ^ (x >> 27)) * UINT64_C(0x94d049bb133111eb);
    return x ^ (x >> 31);
}

uint64_t sim_scenario_seed(const char *name, uint64_t i) {
    uint64_t state = UINT64_C(0x9e3779b97f4a7c15);
    for (; *name != '\0'; name++) {
        state = mix(state ^ (uint64_t)(unsigned char)*name);
    }
    return mix(state + (i + 1) * UINT64_C(0x9e3779b97f4a7c15)) >> 11;
}
