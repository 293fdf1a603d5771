/* `waggle capacity`: disk sizes and outage times, extrapolated from short runs. */
#include "reports/verdict/verdict.h"
#include "reports/fields.h"
#include "sim/base/memory.h"
#include "sim/base/version.h"
#include "sim/cli/cli.h"
#include "sim/cli/capacity_rows.h"
#include "sim/os/files.h"
#include "sim/os/input_files.h"
#include "sim/os/output_files.h"
#include "sim/sweep/capacity/answer.h"
#include "sim/sweep/capacity/edits.h"
#include "sim/sweep/capacity/table.h"
#include "sim/sweep/capacity/variant.h"
#include "sim/sweep/outcome.h"
#include "sim/sweep/progress.h"
#include "sim/sweep/selection.h"
#include "sim/sweep/variants.h"
#include "sim/world/spec/cluster_request.h"
#include "sim/zeebe/spring/spring_yaml.h"
#include "sim/cli/figure_options.h"
#include "sim/sweep/capacity/columns.h"

#include <errno.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#define DEFAULT_OUTAGE (60 * WG_MINUTE)
#define DEFAULT_BUDGET (28 * WG_SECOND)
#define HEADING "# Written by `waggle capacity`, which expects:\n"

struct arguments {
    struct cli_capacity_input input;
    const char *path; /* of the first file */
    const char *out, *page;
    int64_t budget;
    bool json, no_foreign_code;
};

static const struct cli_option options[] = {
    {"outage", 0, "D",
     "Length of the sink outage, up to 14d (default: the scenario's longest, or else 1h)"},
    {"rate", 0, "RATE", "For a deployment: new process instances, as in 50/s (required)"},
    {"variables", 0, "SIZE",
     "For a deployment: size of each instance's variables (default: " SIM_DEFAULT_VARIABLES ")"},
    {"lifetime", 0, "D",
     "For a deployment: how long an instance stays open, as in 5d (default: what its timers take)"},
    {"zeebe-version", 0, CLI_ZEEBE_VERSIONS,
     "For a deployment: version of Zeebe (default: that of its files)"},
    {"from", 0, "FILE", "Read FILE as a deployment, even if it is a pipe; - is standard input"},
    {"set", 0, "KEY=VALUE", "Change a key or setting, such as pvcSize=64Gi; repeatable"},
    {"vary", 0, "KEY=A,B,...",
     "Estimate each value of a key, a setting or `outage`, and print one table; repeat it for a "
     "grid"},
    {"out", 0, "FILE",
     "File for the scenario of the exact run (default: NAME-exact.yaml, or none for a deployment)"},
    {"time-budget", 0, "D", "Wall time for the short runs of each estimate (default: 28s)"},
    {"show", 0, "FIGURE,...", "Put these figures first, such as longestOutage,sinkSteadySize"},
    {"format", 0, "human|json", "Output format (default: human)"},
    {"reporter", 0, "html=F", "Also write a page with the estimates to file F"},
    {"no-foreign-code", 0, NULL, "Reject user-supplied code, real sinks and ${env.NAME}"},
};

static bool take(void *ctx, const struct cli_option *option, const char *value) {
    struct arguments *arguments = ctx;
    if (option == NULL) {
        arguments->input.is_deployment |= strcmp(value, "-") == 0;
        return cli_add_deployment_file(&arguments->input.given, value);
    }
    if (cli_is_deployment_option(option)) {
        arguments->input.is_deployment |= strcmp(option->name, "from") == 0;
        return cli_take_deployment_option(&arguments->input.given, option, value);
    }
    if (strcmp(option->name, "show") == 0) {
        return cli_take_show(value, capacity_find_figure);
    }
    if (strcmp(option->name, "set") == 0) {
        return cli_take_set(&arguments->input.variants.overrides, value);
    }
    if (strcmp(option->name, "vary") == 0) {
        return cli_take_vary(&arguments->input.variants, value);
    }
    if (strcmp(option->name, "out") == 0) {
        arguments->out = value;
    } else if (strcmp(option->name, "reporter") == 0) {
        if (strncmp(value, "html=", 5) != 0 || value[5] == '\0' || arguments->page != NULL) {
            cli_usage_error("--reporter takes one html=FILE, not %s", value);
            return false;
        }
        arguments->page = value + 5;
    } else if (strcmp(option->name, "no-foreign-code") == 0) {
        arguments->no_foreign_code = true;
    } else if (strcmp(option->name, "format") == 0) {
        arguments->json = strcmp(value, "json") == 0;
        if (!arguments->json && strcmp(value, "human") != 0) {
            cli_usage_error("--format takes human or json, not %s", value);
            return false;
        }
    } else if (strcmp(option->name, "time-budget") == 0) {
        if (!cli_parse_duration(value, &arguments->budget) || arguments->budget <= 0) {
            cli_usage_error("--time-budget takes a duration such as 2m, not %s", value);
            return false;
        }
    } else {
        return cli_take_outage(value, &arguments->input.outage);
    }
    return true;
}

/* Before the runs. Without --out, only an earlier file of this command is replaced. */
static int check_out(const char *path, enum sim_output_format format, bool named) {
    struct stat info;
    if (named ? !sim_output_may_replace(path, format) : !sim_input_allows_writing(path)) {
        return CLI_USAGE;
    }
    if (stat(path, &info) != 0) {
        return cli_make_parent_folders(path)
                   ? CLI_OK
                   : cli_usage_error("cannot write %s: %s", path, strerror(errno));
    }
    if (!S_ISREG(info.st_mode) || sim_output_is_descriptor(path)) {
        return cli_usage_error("cannot write %s, which is not a regular file", path);
    }
    size_t len = 0;
    char *start = sim_read_file(path, strlen(HEADING), &len);
    bool is_ours = start != NULL && strcmp(start, HEADING) == 0;
    free(start);
    return named || is_ours ? CLI_OK
                            : cli_usage_error("%s already exists; choose a file with --out", path);
}

static int write_exact_run(const struct capacity_answer *answer, wg_time outage) {
    struct capacity_variant variant;
    char *heading = NULL;
    size_t len = 0;
    FILE *out = sim_must(open_memstream(&heading, &len));
    fputs(HEADING, out);
    capacity_print_figures(answer, "#   ", out);
    fclose(out);
    capacity_variant_init(&variant, answer->scenario, CAPACITY_EXACT);
    capacity_variant_load(&variant, (wg_time)answer->forecast.load_until * WG_SECOND, 1);
    if (answer->rates.stays_paused) {
        capacity_variant_step(&variant, 0, WG_ADMIN_SOFT_PAUSE_EXPORTING);
    } else if (answer->scenario->exporter_count > 0) {
        bool has_service = capacity_has_known_service(answer->scenario, &answer->rates);
        capacity_variant_outage(&variant, has_service,
                                (wg_time)answer->forecast.outage_at * WG_SECOND, outage);
    }
    const char *path = answer->exact_path;
    bool is_written = capacity_back_up_edits(path) &&
                      capacity_variant_write(&variant, heading, path) &&
                      capacity_append_checksum(path);
    int status =
        is_written ? CLI_OK : cli_usage_error("cannot write %s: %s", path, strerror(errno));
    capacity_variant_done(&variant);
    free(heading);
    return status;
}

/* Without a plan, the table has a single answer. */
static int write_page(const struct capacity_table *table, const char *path) {
    char *text = NULL;
    size_t len = 0;
    FILE *out = sim_must(open_memstream(&text, &len));
    if (table->plan != NULL) {
        capacity_write_table_page(table, CLI_VERSION, out);
    } else {
        capacity_write_page(table->answers, CLI_VERSION, out);
    }
    fclose(out);
    int status = cli_replace_file(path, text, len)
                     ? CLI_OK
                     : cli_usage_error("cannot write %s: %s", path, strerror(errno));
    free(text);
    return status;
}

static int estimate(const struct arguments *arguments, wg_time asked,
                    struct capacity_answer *answer) {
    wg_time outage = capacity_outage_of(answer->scenario);
    outage = outage >= WG_SECOND ? outage : DEFAULT_OUTAGE;
    outage = asked > 0 ? asked : outage;
    outage = outage < CLI_LONGEST_OUTAGE ? outage : CLI_LONGEST_OUTAGE;
    int64_t deadline_ns = cli_monotonic_ns() + arguments->budget;
    int status = capacity_measure(answer->scenario, arguments->budget, &answer->rates);
    if (status == CLI_OK) {
        answer->forecast =
            capacity_forecast_of(answer->scenario, &answer->rates, (double)outage / 1e9);
        answer->stores = capacity_stores_of(answer->scenario, &answer->rates);
        capacity_add_notes(answer);
        bool is_varied = arguments->input.variants.values != NULL;
        status = is_varied ? CLI_OK : capacity_find_causes(answer, deadline_ns);
    }
    return status == CLI_OK && answer->exact_path != NULL ? write_exact_run(answer, outage)
                                                          : status;
}

static int present(const struct arguments *arguments, const struct capacity_table *table) {
    int status = arguments->page != NULL ? write_page(table, arguments->page) : CLI_OK;
    if (status != CLI_OK) {
        return status;
    }
    if (table->plan != NULL) {
        (arguments->json ? capacity_print_table_json : capacity_print_table)(table, stdout);
    } else if (arguments->json) {
        capacity_dump_json(capacity_json(table->answers), stdout);
    } else {
        capacity_print(table->answers, stdout);
    }
    if (!arguments->json && arguments->page != NULL) {
        printf("Page: %s\n", arguments->page);
    }
    for (uint32_t i = 0; i < table->count; i++) {
        enum wg_doubt doubt = capacity_verdict_of(&table->answers[i]).doubt;
        status = cli_worse(status, wg_exit_code(wg_verdict_of_doubt(doubt), false));
    }
    return status;
}

/* `common` has what all answers share. */
static int give_answers(const struct arguments *arguments, const struct cli_capacity_rows *rows,
                        struct capacity_answer common) {
    const struct cli_selection *selection = &rows->selection;
    struct capacity_answer *answers = sim_must_zeros(selection->count * sizeof *answers);
    struct capacity_table table = {.plan = selection->variation, .answers = answers};
    int status = CLI_OK;
    while (status == CLI_OK && table.count < selection->count) {
        struct sim_scenario *scenario = selection->scenarios[table.count];
        struct capacity_answer *answer = &answers[table.count++];
        *answer = common;
        answer->scenario = scenario;
        status = cli_start_private_servers(scenario)
                     ? estimate(arguments, rows->outages[table.count - 1], answer)
                     : CLI_USAGE;
    }
    status = status == CLI_OK ? present(arguments, &table) : status;
    for (uint32_t i = 0; i < table.count; i++) {
        free(answers[i].notes);
        capacity_causes_done(&answers[i].causes);
        capacity_rates_done(&answers[i].rates);
    }
    free(answers);
    return status;
}

static int check_scenario(const struct arguments *arguments, const struct sim_scenario *scenario) {
    if (scenario->workload_count == 0) {
        return cli_usage_error("%s has no `workload`, so there is no load to size the cluster for",
                               arguments->path);
    }
    if (cli_has_real_sink(scenario)) {
        return cli_usage_error("%s has a `sink.url`, and the short runs would send up to a million "
                               "records to that server; remove it to use a simulated service",
                               arguments->path);
    }
    return CLI_OK;
}

static int size_scenarios(const struct cli *cli, const struct arguments *arguments,
                          const struct cli_capacity_rows *rows) {
    const struct cli_selection *selection = &rows->selection;
    bool is_varied = selection->variation != NULL;
    for (uint32_t i = 0; i < selection->count; i++) {
        struct sim_scenario *scenario = selection->scenarios[i];
        scenario->cluster = sim_initial_cluster(&scenario->cluster); /* its steps are left out */
        capacity_drop_resolved_caveats(scenario);
        if (check_scenario(arguments, scenario) != CLI_OK) {
            return CLI_USAGE;
        }
    }
    char *path = arguments->out != NULL ? cli_text("%s", arguments->out)
                 : rows->deployment == NULL && !is_varied
                     ? cli_text("%s-exact.yaml", selection->scenarios[0]->name)
                     : NULL;
    int status =
        path != NULL ? check_out(path, SIM_OUTPUT_SCENARIO, arguments->out != NULL) : CLI_OK;
    if (status == CLI_OK && arguments->page != NULL) {
        bool is_distinct = sim_outputs_are_distinct(path, arguments->page);
        status = is_distinct ? check_out(arguments->page, SIM_OUTPUT_HTML, true) : CLI_USAGE;
    }
    if (status == CLI_OK) {
        status = cli_announce_foreign(selection, arguments->no_foreign_code);
    }
    if (status == CLI_OK) {
        status = cli_validate_exporters(selection, 1, 20 * WG_SECOND, true);
    }
    if (status == CLI_OK) {
        status = give_answers(arguments, rows,
                              (struct capacity_answer){.exact_path = path,
                                                       .program = cli->program,
                                                       .deployment = rows->deployment});
    }
    free(path);
    return status;
}

/* A pipe can be read only once, so it is not examined. The reader of deployments also reports a
 * syntax error, unless the file has the `apiVersion` of a scenario. */
static bool is_deployment_file(const char *path) {
    struct stat info;
    if (stat(path, &info) != 0 || !S_ISREG(info.st_mode)) {
        return false;
    }
    size_t len = 0;
    char *text = sim_read_text_file(path, SIM_LENIENT_YAML_MAX_BYTES + 1, &len);
    bool is_deployment =
        text != NULL && (sim_deployment_form_of(text, len) != NULL ||
                         (strstr(text, "waggle/") == NULL && sim_is_malformed_yaml(text, len)));
    free(text);
    return is_deployment;
}

static int size_given(const struct cli *cli, struct arguments *arguments) {
    struct cli_deployment_options *given = &arguments->input.given;
    if (given->file_count == 0 && given->model_count != 1) {
        return cli_usage_error("capacity needs a scenario file, or Helm values");
    }
    if (given->file_count == 0) { /* it stands for a scenario, as in `waggle run` */
        given->files[given->file_count++].path = given->models[--given->model_count];
    }
    if (arguments->out != NULL && arguments->input.variants.values != NULL) {
        return cli_usage_error("--out writes the exact run of one estimate; use --set, not --vary");
    }
    arguments->path = given->files[0].path;
    bool has_options = given->wishes.rate != NULL || given->wishes.variables != NULL ||
                       given->wishes.lifetime != NULL || given->version != NULL;
    bool is_deployment = arguments->input.is_deployment || is_deployment_file(arguments->path);
    if (!is_deployment && given->file_count > 1) {
        return cli_usage_error("capacity takes one scenario file, but %s is a second one",
                               given->files[1].path);
    }
    if (!is_deployment && given->model_count > 0) {
        return cli_usage_error("%s is a scenario, so list %s under its `processes`",
                               arguments->path, given->models[0]);
    }
    if (!is_deployment && has_options && access(arguments->path, R_OK) == 0) {
        return cli_usage_error("--rate, --variables, --lifetime and --zeebe-version apply to a "
                               "deployment, but %s was not recognised as one; a scenario sets them "
                               "in `workload` and `cluster`",
                               arguments->path);
    }
    struct cli_capacity_rows rows;
    arguments->input.is_deployment = is_deployment;
    int status = cli_capacity_rows_of(&arguments->input, &rows);
    status = status == CLI_OK ? size_scenarios(cli, arguments, &rows) : status;
    cli_capacity_rows_done(&rows);
    return status;
}

static int run(const struct cli *cli, int argc, char **argv) {
    struct arguments arguments = {.budget = DEFAULT_BUDGET};
    int status;
    if (cli_parse(&cli_command_capacity, argc, argv, take, &arguments, &status)) {
        status = size_given(cli, &arguments);
    }
    cli_variants_done(&arguments.input.variants);
    return status;
}

const struct cli_command cli_command_capacity = {
    "capacity",
    "SCENARIO | DEPLOYMENT-FILES... [BPMN-FILES...]",
    "Estimate disk use and the longest sink outage, from a scenario or from Helm values",
    options,
    sizeof options / sizeof options[0],
    run};
