/* Writes, reads and compares plans. Paths are left out: they say where somebody works, not what was
 * run. */
#include "sim/sweep/sweep_plan.h"

#include "reports/fields.h"
#include "reports/result_json.h"
#include "sim/base/memory.h"
#include "sim/base/version.h"
#include "sim/os/files.h"
#include "sim/run/faults/timing.h"
#include "sim/sweep/fingerprint.h"
#include "sim/sweep/run_dir.h"

#include <inttypes.h>
#include <stdlib.h>
#include <string.h>

#define SCHEMA "waggle.run/1"

static json_t *hex(uint64_t value) {
    return json_sprintf("%016" PRIx64, value);
}

static json_t *seeds_of(const struct cli_run_arguments *arguments,
                        const struct sim_scenario *scenario) {
    const uint32_t counts[] = {scenario->seeds_demo, scenario->seeds_ci, scenario->seeds_nightly};
    if (arguments->seed_source == CLI_SEED_LITERAL) {
        return json_integer((json_int_t)arguments->seed);
    }
    json_int_t offset = (json_int_t)arguments->index_offset;
    if (arguments->seed_source == CLI_SEEDS_BY_INDEX) {
        return json_pack("[II]", offset + (json_int_t)arguments->first_index,
                         offset + (json_int_t)arguments->last_index);
    }
    return json_pack("[II]", offset, offset + counts[arguments->profile] - 1);
}

/* Those that show in results. */
static json_t *options_of(const struct cli_run_arguments *arguments) {
    return json_pack("{s:s, s:b, s:i, s:i}", "assertions",
                     arguments->assertions_report ? "report" : "stop", "coverage",
                     arguments->coverage, "retries", (int)arguments->retries, "repeat",
                     (int)arguments->repeat_percent);
}

/* Consecutive seeds spread their moments evenly (sim/run/faults/timing.c). Variants share theirs.
 */
static bool needs_consecutive_seeds(const struct cli_selection *selection, uint32_t index) {
    bool found = sim_has_moments(selection->scenarios[index]);
    for (uint32_t i = 0; selection->variation != NULL && !found && i < selection->count; i++) {
        found = sim_has_moments(selection->scenarios[i]);
    }
    return found;
}

static json_t *base_files_of(const struct sim_scenario *scenario) {
    json_t *files = json_array();
    for (uint32_t i = 0; i < scenario->base_files.count; i++) {
        const char *path = scenario->base_files.items[i];
        json_array_append_new(files, json_pack("{s:o, s:o}", "name",
                                               wg_json_text(strrchr(path, '/') + 1), "hash",
                                               hex(cli_fingerprint_file(path))));
    }
    return files;
}

const char *cli_changed_base_file(const json_t *a, const json_t *b) {
    const json_t *ours = json_object_get(a, "base_files");
    const json_t *theirs = json_object_get(b, "base_files");
    for (size_t i = 0; i < json_array_size(ours) && i < json_array_size(theirs); i++) {
        const json_t *file = json_array_get(theirs, i);
        if (!wg_field_is(json_array_get(ours, i), "hash", wg_text_field(file, "hash"))) {
            return wg_text_field(file, "name");
        }
    }
    return NULL;
}

void cli_plan_set_requirements(json_t *plan, const struct cli_run_arguments *arguments) {
    json_object_del(plan, CLI_PLAN_REQUIREMENTS);
    if (arguments->require_complete || arguments->fail_on_warning) {
        json_object_set_new(plan, CLI_PLAN_REQUIREMENTS,
                            json_pack("{s:b, s:b}", "complete", arguments->require_complete,
                                      "no_warning", arguments->fail_on_warning));
    }
}

void cli_plan_add_requirements(const json_t *plan, struct cli_run_arguments *arguments) {
    const json_t *own = json_object_get(plan, CLI_PLAN_REQUIREMENTS);
    arguments->require_complete |= json_is_true(json_object_get(own, "complete"));
    arguments->fail_on_warning |= json_is_true(json_object_get(own, "no_warning"));
}

json_t *cli_plan_new(const struct cli_run_arguments *arguments,
                     const struct cli_selection *selection) {
    json_t *scenarios = json_array();
    for (uint32_t i = 0; i < selection->count; i++) {
        const struct sim_scenario *scenario = selection->scenarios[i];
        json_array_append_new(scenarios,
                              json_pack("{s:s, s:o, s:o, s:o}", "name", scenario->name, "hash",
                                        hex(cli_fingerprint_file(scenario->path)), "inputs",
                                        hex(cli_fingerprint_inputs(scenario)), "seeds",
                                        seeds_of(arguments, scenario)));
        if (needs_consecutive_seeds(selection, i)) {
            json_object_set_new(json_array_get(scenarios, i), "consecutive_seeds", json_true());
        }
        if (scenario->base_files.count > 0) {
            json_object_set_new(json_array_get(scenarios, i), "base_files",
                                base_files_of(scenario));
        }
        if (scenario->overrides != NULL) {
            json_object_set_new(json_array_get(scenarios, i), "overrides",
                                hex(cli_fingerprint_text(scenario->secrets, scenario->overrides)));
        }
    }
    json_t *plan = json_pack("{s:s, s:s, s:o, s:o, s:[II], s:o, s:o}", "schema", SCHEMA, "version",
                             CLI_VERSION, "build", hex(cli_fingerprint_build()), "tables",
                             hex(cli_fingerprint_tables()), "shard", (json_int_t)arguments->shard,
                             (json_int_t)arguments->shards, "options", options_of(arguments),
                             "scenarios", scenarios);
    if (plan == NULL || json_array_size(scenarios) != selection->count) {
        sim_out_of_memory();
    }
    cli_plan_set_requirements(plan, arguments);
    if (selection->variation != NULL) {
        json_t *variation = sim_must(json_copy(selection->variation));
        json_int_t first = 0, last = 0; /* they stay 0 with --seed */
        json_unpack(scenarios, "[{s:[II]}]", "seeds", &first, &last);
        json_object_set_new(variation, "seeds", json_integer(last - first + 1));
        json_object_set_new(plan, "variation", variation);
    }
    return plan;
}

bool cli_plan_write(const json_t *plan, const char *run_dir) {
    char *path = cli_text("%s/" CLI_RUN_DIR_MARK, run_dir);
    char *json = sim_must(json_dumps(plan, JSON_INDENT(2)));
    char *text = cli_text("%s\n", json);
    bool good = cli_replace_file(path, text, strlen(text)) || cli_run_dir_complain(run_dir);
    free(text);
    free(json);
    free(path);
    return good;
}

/* Two numbers from `least` to `most`, the first not above the second. */
static bool is_range(json_t *pair, json_int_t least, uint64_t most) {
    json_int_t a, b;
    return json_unpack(pair, "[II!]", &a, &b) == 0 && least <= a && a <= b && (uint64_t)b <= most;
}

static bool is_scenario(json_t *scenario) {
    const char *name, *hash, *inputs;
    json_t *seeds;
    return json_unpack(scenario, "{s:s, s:s, s:s, s:o}", "name", &name, "hash", &hash, "inputs",
                       &inputs, "seeds", &seeds) == 0 &&
           cli_is_scenario_name(name) &&
           (json_is_integer(seeds) ? json_integer_value(seeds) >= 0
                                   : is_range(seeds, 0, 2 * CLI_INDEX_MAX)); /* with a salt */
}

static const char *flaw_of(json_t *plan) {
    const char *schema, *version, *build, *tables;
    json_t *scenarios, *shard, *options;
    if (json_unpack(plan, "{s:s, s:s, s:o}", "schema", &schema, "version", &version, "scenarios",
                    &scenarios) != 0 ||
        strcmp(schema, SCHEMA) != 0) {
        return "does not have the schema " SCHEMA;
    }
    if (json_unpack(plan, "{s:s, s:s, s:o, s:o}", "build", &build, "tables", &tables, "shard",
                    &shard, "options", &options) != 0) {
        return "written by a version of waggle that did not record its shard and seeds; run it "
               "again";
    }
    bool good = is_range(shard, 1, CLI_INDEX_MAX) && json_is_object(options) &&
                json_array_size(scenarios) > 0;
    for (size_t i = 0; i < json_array_size(scenarios); i++) {
        good = good && is_scenario(json_array_get(scenarios, i));
    }
    return good ? NULL : "`shard`, `options` or `scenarios` is damaged";
}

json_t *cli_plan_read(const char *run_dir) {
    char *path = cli_text("%s/" CLI_RUN_DIR_MARK, run_dir);
    json_error_t error;
    json_t *plan = json_load_file(path, JSON_REJECT_DUPLICATES, &error);
    const char *flaw = plan == NULL ? error.text : flaw_of(plan);
    if (flaw != NULL) {
        cli_usage_error("%s: %s", path, flaw);
        json_decref(plan);
        plan = NULL;
    }
    free(path);
    return plan;
}

struct cli_shard cli_plan_shard(const json_t *plan) {
    const json_t *pair = json_object_get(plan, "shard");
    return (struct cli_shard){(uint64_t)json_integer_value(json_array_get(pair, 0)),
                              (uint64_t)json_integer_value(json_array_get(pair, 1))};
}

bool cli_plan_has_our_tables(const json_t *plan) {
    const char *tables = json_string_value(json_object_get(plan, "tables"));
    return strtoull(tables, NULL, 16) == cli_fingerprint_tables();
}

static bool differ(const json_t *a, const json_t *b, const char *key) {
    return !json_equal(json_object_get(a, key), json_object_get(b, key));
}

static char *scenario_difference(const json_t *a, const json_t *b) {
    const char *name = json_string_value(json_object_get(a != NULL ? a : b, "name"));
    bool has_overrides =
        json_object_get(a, "overrides") != NULL || json_object_get(b, "overrides") != NULL;
    if (has_overrides && differ(a, b, "overrides")) {
        return cli_text("another --set or --vary");
    }
    if (differ(a, b, "name")) {
        return cli_text("different scenarios, or a different order, starting at %s", name);
    }
    if (differ(a, b, "hash")) {
        return cli_text("a different version of the scenario %s", name);
    }
    if (cli_changed_base_file(a, b) != NULL) {
        return cli_text("a different version of %s, which the scenario %s extends",
                        cli_changed_base_file(a, b), name);
    }
    if (differ(a, b, "inputs")) {
        return cli_text("different exporter code or BPMN files in the scenario %s, or other "
                        "--args or --database", name);
    }
    return differ(a, b, "seeds") ? cli_text("different seeds for the scenario %s", name) : NULL;
}

char *cli_plan_difference(const json_t *a, const json_t *b) {
    if (differ(a, b, "version")) {
        return cli_text("another version of waggle (%s)",
                        json_string_value(json_object_get(b, "version")));
    }
    if (differ(a, b, "build") || differ(a, b, "tables")) {
        return cli_text("another build of waggle");
    }
    const char *key;
    json_t *value, *options = json_object_get(a, "options");
    json_object_foreach(options, key, value) {
        if (differ(options, json_object_get(b, "options"), key)) {
            return cli_text("another --%s", key);
        }
    }
    const json_t *ours = json_object_get(a, "scenarios"), *theirs = json_object_get(b, "scenarios");
    char *found = NULL;
    for (size_t i = 0; found == NULL && (i < json_array_size(ours) || i < json_array_size(theirs));
         i++) {
        found = scenario_difference(json_array_get(ours, i), json_array_get(theirs, i));
    }
    return found;
}
