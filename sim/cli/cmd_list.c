/* `waggle list`: what there is to choose from. */
#include "reports/figures/figure_table.h"
#include "reports/text.h"
#include "sim/cli/cli.h"
#include "sim/cli/reference/schema.h"
#include "sim/judges/invariants.h"
#include "sim/run/faults/fault.h"
#include "sim/run/observers/situations.h"
#include "sim/scenario/exporter_table.h"
#include "sim/scenario/scenario_load.h"
#include "sim/sweep/selection.h"
#include "sim/world/spec/quirk_releases.h"
#include "sim/world/spec/trigger_table.h"
#include "waggle/quirks.h"

#include <string.h>

#define PATHS_MAX 4096

struct arguments {
    const char *paths[PATHS_MAX];
    uint32_t path_count;
    bool faults, events, figures, exporters, invariants, situations, quirks, errors;
};

static const struct cli_option options[] = {
    {"faults", 0, NULL, "List faults with their parameters, effect and healing"},
    {"events", 0, NULL, "List the events that `after:` and `reached` accept"},
    {"figures", 0, NULL, "List the figures that `expect` can limit"},
    {"exporters", 0, NULL, "List built-in exporter types and their arguments"},
    {"invariants", 0, NULL, "List the invariants that every run is checked against"},
    {"situations", 0, NULL, "List the coverage points that a sweep counts"},
    {"quirks", 0, NULL, "List the quirks of Zeebe, with the versions known to have them"},
    {"errors", 0, NULL, "List the error codes for invalid scenarios"},
};

static bool take(void *ctx, const struct cli_option *option, const char *value) {
    struct arguments *arguments = ctx;
    if (option == NULL) {
        if (arguments->path_count < PATHS_MAX) {
            arguments->paths[arguments->path_count++] = value;
        }
        return true;
    }
    arguments->faults = arguments->faults || strcmp(option->name, "faults") == 0;
    arguments->events = arguments->events || strcmp(option->name, "events") == 0;
    arguments->figures = arguments->figures || strcmp(option->name, "figures") == 0;
    arguments->exporters = arguments->exporters || strcmp(option->name, "exporters") == 0;
    arguments->invariants = arguments->invariants || strcmp(option->name, "invariants") == 0;
    arguments->situations = arguments->situations || strcmp(option->name, "situations") == 0;
    arguments->quirks = arguments->quirks || strcmp(option->name, "quirks") == 0;
    arguments->errors = arguments->errors || strcmp(option->name, "errors") == 0;
    return true;
}

static void list_param(const struct sim_fault_param *param) {
    char value[CLI_VALUE_TEXT];
    cli_param_value(param, value, sizeof value);
    printf("  %s: %s\n", param->name, value);
}

static void list_faults(void) {
    static const char *const targets[] = {
        [SIM_TARGETS_ALL] = "no target",
        [SIM_TARGETS_BROKER] = "target: a broker",
        [SIM_TARGETS_LINKS] = "target: a broker, or between: two groups",
        [SIM_TARGETS_EXPORTER] = "exporter: an id, or all",
        [SIM_TARGETS_SERVICE] = "service: an id, or all",
        [SIM_TARGETS_SHARED] = "no target"};
    for (uint32_t kind = 0; kind < sim_fault_count(); kind++) {
        const struct sim_fault_row *row = sim_fault_row(kind);
        printf("%s (%s%s)\n  %s\n  healing: %s\n", row->name, targets[row->targets],
               row->is_momentary ? "" : ", for: a duration", row->effect, row->healing);
        if (row->by_name) {
            puts("  weights: must be listed by name; `all` does not include it");
        }
        for (uint32_t i = 0; i < SIM_FAULT_PARAMS; i++) {
            if (row->params[i].name != NULL) {
                list_param(&row->params[i]);
            }
        }
    }
}

static void list_events(void) {
    for (uint32_t event = 0; event < SIM_TRIGGER_COUNT; event++) {
        const struct sim_trigger_row *row = sim_trigger_row(event);
        printf("%-20s %s\n", row->name, row->what);
    }
}

static void list_figures(void) {
    for (uint32_t i = 0; i < wg_named_figure_count; i++) {
        const struct wg_named_figure *figure = &wg_named_figures[i];
        printf("%s (a %s%s)\n  The %s.\n", figure->name, wg_unit_name(figure->unit),
               figure->source->is_per_exporter ? " for each exporter" : "", figure->label);
    }
}

/* Keys of a mapping inside of `args` are named with a dot. */
static void list_args(const struct sim_table *table, const char *prefix) {
    for (size_t i = 0; i < table->count; i++) {
        const struct sim_field *field = &table->fields[i];
        char value[CLI_VALUE_TEXT];
        if (field->table != NULL) {
            list_args(field->table, field->key);
            continue;
        }
        cli_field_value(field, value, sizeof value);
        printf("  %s%s%s: %s (%s", prefix, prefix[0] == '\0' ? "" : ".", field->key, field->about,
               value);
        printf("%s%s)\n", field->standard == NULL ? "" : "; default ",
               field->standard == NULL ? "" : field->standard);
    }
}

static void list_exporters(void) {
    for (uint32_t i = 0; i < sim_exporter_type_count; i++) {
        const struct sim_exporter_type *type = &sim_exporter_types[i];
        printf("%s\n  %s\n", type->name, type->about);
        if (type->args != NULL) {
            list_args(type->args, "");
        }
    }
}

static void list_invariants(void) {
    for (uint32_t i = 0; i < sim_invariant_count(); i++) {
        struct sim_invariant one = sim_invariant(i);
        printf("%s\n  %s\n", one.id, one.demand);
    }
}

static void list_situations(void) {
    for (uint32_t i = 0; i < SIM_SITUATION_COUNT; i++) {
        printf("%s\n  %s\n", sim_situation_row(i)->name, sim_situation_row(i)->what);
    }
}

static void list_quirks(void) {
    for (uint32_t i = 0; i < WG_QUIRK_COUNT; i++) {
        const struct sim_quirk_releases *releases = sim_quirk_releases_of((enum wg_quirk)i);
        printf("%s\n  %s (versions: %s)\n", wg_quirk_name((enum wg_quirk)i),
               wg_quirk_effect((enum wg_quirk)i),
               releases != NULL ? releases->versions : "unknown");
    }
}

static void list_errors(void) {
#define LIST_ERROR(name, number, text) printf("WG%04d %s\n", number, text);
    SIM_SCENARIO_ERROR_MAP(LIST_ERROR)
#undef LIST_ERROR
}

static int list_scenarios(const struct arguments *arguments) {
    struct cli_selection selection;
    int status = cli_select(arguments->paths, arguments->path_count, &selection);
    for (uint32_t i = 0; status == CLI_OK && i < selection.count; i++) {
        const struct sim_scenario *scenario = selection.scenarios[i];
        printf("%s (%s)\n", scenario->name, scenario->path);
        if (scenario->description != NULL) {
            fputs("  ", stdout);
            wg_print_safe(scenario->description, stdout);
            fputc('\n', stdout);
        }
        printf("  %u brokers, %u partitions, replicationFactor %u; seeds: demo %u, ci %u, "
               "nightly %u\n",
               scenario->cluster.brokers - scenario->cluster.spare_brokers,
               scenario->cluster.partitions - scenario->cluster.spare_partitions,
               scenario->cluster.replication_factor, scenario->seeds_demo, scenario->seeds_ci,
               scenario->seeds_nightly);
        for (uint32_t j = 0; j < scenario->exporter_count; j++) {
            const struct sim_exporter_options *exporter = &scenario->exporters[j];
            printf("  exporter %s: %s\n", exporter->id,
                   exporter->path != NULL ? exporter->path : exporter->type);
        }
    }
    cli_selection_done(&selection);
    return status;
}

static int run(const struct cli *cli, int argc, char **argv) {
    struct arguments arguments = {.path_count = 0};
    int status;
    (void)cli;
    if (!cli_parse(&cli_command_list, argc, argv, take, &arguments, &status)) {
        return status;
    }
    if (arguments.faults) {
        list_faults();
    }
    if (arguments.events) {
        list_events();
    }
    if (arguments.figures) {
        list_figures();
    }
    if (arguments.exporters) {
        list_exporters();
    }
    if (arguments.invariants) {
        list_invariants();
    }
    if (arguments.situations) {
        list_situations();
    }
    if (arguments.quirks) {
        list_quirks();
    }
    if (arguments.errors) {
        list_errors();
    }
    if (arguments.path_count > 0) {
        return list_scenarios(&arguments);
    }
    bool listed = arguments.faults || arguments.events || arguments.exporters ||
                  arguments.invariants || arguments.situations || arguments.quirks ||
                  arguments.errors || arguments.figures;
    return listed ? CLI_OK
                  : cli_usage_error("list needs scenario files or folders, --faults, --events, "
                                    "--figures, --exporters, --invariants, --situations, --quirks "
                                    "or --errors");
}

const struct cli_command cli_command_list = {
    "list",
    "FILES-OR-FOLDERS... | --faults | --events | --figures | --exporters | --invariants | "
    "--situations | --quirks | --errors",
    "List scenarios, or the faults, events, exporters and other names that they can use",
    options,
    sizeof options / sizeof options[0],
    run};
