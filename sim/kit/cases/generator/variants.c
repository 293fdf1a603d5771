/* See variants.h. */
#include "reports/findings/evidence.h"
#include "sim/kit/cases/generator/variants.h"

#include "reports/text.h"
#include "sim/base/text.h"
#include "sim/kit/cases/cases.h"
#include "sim/kit/cases/generator/feedback.h"
#include "sim/os/files.h"
#include "sim/run/run.h"
#include "sim/scenario/loader.h"
#include "sim/kit/target/variant_args.h"

#include <stdlib.h>

#define SETTINGS_RUN "settings" /* Feedback.java knows this name */

enum { COMBINATIONS = 3, TEXTS_MAX = 8 };

/* --- names ------------------------------------------------------------------------------------ */

char *kit_variant_text(const json_t *variant) {
    struct text text = {0};
    const char *name;
    json_t *value;
    json_object_foreach((json_t *)(uintptr_t)variant, name, value) {
        char *json = sim_must(json_dumps(value, JSON_ENCODE_ANY | JSON_COMPACT));
        text_format(&text, "%s%s=%s", text.len > 0 ? " " : "", name, json);
        free(json);
    }
    return text_terminate(&text);
}

json_t *kit_unvaried_settings(const struct kit_target *target, size_t tried) {
    json_t *names = sim_must(json_array()), *unused;
    const char *name;
    json_object_foreach(target->settings, name, unused) {
        bool is_varied = false;
        for (size_t i = 0; i < tried; i++) {
            is_varied |= kit_key_in(target, json_array_get(target->variants, i), name) != NULL;
        }
        if (!is_varied) {
            json_array_append_new(names, json_string(name));
        }
    }
    return names;
}

/* --- the values to try ------------------------------------------------------------------------ */

/* The items of a YAML list without its brackets. NULL after a message. */
static json_t *parse_values(const char *items) {
    struct sim_diagnostics diagnostics = {.file = sim_must_copy("--vary"),
                                          .source = cli_text("values: [%s]", items)};
    struct sim_loader loader = {.diagnostics = &diagnostics};
    struct sim_yaml_tree tree = {0};
    char *json = NULL;
    diagnostics.source_len = strlen(diagnostics.source);
    if (sim_yaml_parse(&diagnostics, &tree)) {
        sim_read_args(&loader, tree.root, &(struct sim_field){0}, (void *)&json);
    }
    json_t *object = diagnostics.count == 0 ? json_loads(json, JSON_ALLOW_NUL, NULL) : NULL;
    json_t *values = json_incref(json_object_get(object, "values"));
    sim_diagnostics_print(&diagnostics, stderr);
    json_decref(object);
    free(json);
    sim_yaml_free(&tree);
    sim_diagnostics_done(&diagnostics);
    return values;
}

/* Classes ignore unknown args, so a misspelt name would pass without testing anything. */
static bool is_known(const struct kit_target *target, const char *name) {
    json_t *args = json_loads(target->exporter->args_json, JSON_ALLOW_NUL, NULL);
    bool any = json_object_size(target->settings) == 0 || kit_key_in(target, args, name) != NULL;
    char *outer = sim_must_copy(name);
    for (char *end = strchr(outer, '\0'); end != NULL; end = strrchr(outer, '.')) {
        *end = '\0';
        any |= kit_key_in(target, target->settings, outer) != NULL;
    }
    free(outer);
    json_decref(args);
    return any;
}

static int add_listed(const struct kit_target *target, const char *option, json_t *choices) {
    size_t len = strcspn(option, "=");
    char *name = cli_text("%.*s", (int)len, option);
    json_t *values = len > 0 && option[len] == '=' ? parse_values(option + len + 1) : NULL;
    int status = CLI_OK;
    if (values != NULL && kit_key_in(target, choices, name) != NULL) {
        json_array_extend(json_object_get(choices, kit_key_in(target, choices, name)), values);
    } else if (json_object_set(choices, name, values) != 0) {
        status = cli_usage_error("--vary takes NAME=VALUE,..., not '%s'", option);
    } else if (!is_known(target, name)) {
        status = cli_usage_error("--vary: `%s` is neither a setting of the exporter's "
                                 "configuration class nor one of its args", name);
    }
    json_decref(values);
    free(name);
    return status;
}

static void add_text(json_t *values, json_t *text) {
    bool is_new = json_array_size(values) < TEXTS_MAX;
    for (size_t i = 0; i < json_array_size(values); i++) {
        is_new &= !json_equal(json_array_get(values, i), text);
    }
    if (is_new) {
        json_array_append(values, text);
    }
}

/* A setting comes before the texts with which it is compared. */
static void add_reported(struct kit_target *target, const char *scenario) {
    json_t *reports = kit_feedback_take(target, scenario);
    for (size_t i = 0; i < json_array_size(reports); i++) {
        const json_t *each = json_array_get(reports, i);
        const char *name = kit_text_in(each, "setting");
        json_t *values = json_object_get(target->settings, name);
        if (values == NULL) {
            json_object_set(target->settings, name, json_object_get(each, "others"));
        } else if (json_is_string(json_object_get(each, "text"))) {
            add_text(values, json_object_get(each, "text"));
        }
    }
    json_decref(reports);
}

/* Most comparisons are not in `configure`. The case `steady` reports a failure of such a run. */
static void observe_settings(struct kit_command *command) {
    static const struct kit_case brief = {.workload = "rate: 2/s, until: 3s"};
    struct kit_plan plan = {.keys = kit_case_keys(&brief, &command->target), .seed = command->seed};
    struct cli_job job;
    kit_feedback_request(&command->target, SETTINGS_RUN);
    if (kit_command_job(command, &plan, SETTINGS_RUN, false, &job)) {
        kit_command_run(command, &(struct cli_sweep){.jobs = &job, .job_count = 1});
    }
    add_reported(&command->target, SETTINGS_RUN);
    kit_command_job_done(&job, false);
    kit_plan_done(&plan);
}

static int add_automatic(struct kit_command *command, json_t *choices) {
    const struct kit_target *target = &command->target;
    const char *name;
    json_t *values;
    if (json_object_size(target->settings) == 0) {
        return cli_usage_error("--vary-settings needs a Java exporter that calls `instantiate` in "
                               "configure; list the values with --vary instead");
    }
    if (target->exporter->service == 0 &&
        target->exporter->sink.storage != SIM_STORAGE_PER_RUN) {
        return cli_usage_error("--vary-settings needs a sink for each run, because a setting might "
                               "delete shared data: use --database without --disposable, or "
                               "${run.folder}");
    }
    observe_settings(command);
    json_object_foreach(target->settings, name, values) {
        if (kit_key_in(target, choices, name) == NULL) {
            json_object_set(choices, name, values);
        }
    }
    return CLI_OK;
}

/* --- variants --------------------------------------------------------------------------------- */

static void report_rejection(struct kit_command *command, const json_t *variant,
                             const struct cli_job *job) {
    command->rejected_variants++;
    char *text = kit_variant_text(variant);
    fprintf(stderr, "waggle: %s is left out: ", text);
    wg_print_safe(job->result.error != NULL ? job->result.error : "it is not valid", stderr);
    fputc('\n', stderr);
    free(text);
}

/* Moves those that the exporter does not reject to the target. A crash is no rejection. */
static void keep_accepted(struct kit_command *command, struct kit_plan plan, json_t *variants) {
    struct cli_sweep sweep = {.activity = "configuring the exporter of"};
    sweep.jobs = sim_must_zeros(json_array_size(variants) * sizeof *sweep.jobs);
    while (sweep.job_count < json_array_size(variants)) {
        struct cli_job *job = &sweep.jobs[sweep.job_count];
        plan.variant = json_array_get(variants, sweep.job_count);
        char *name = cli_text("variant-%u", sweep.job_count + 1);
        if (kit_command_job(command, &plan, name, false, job)) {
            job->validate = true;
            sweep.job_count++;
        } else {
            report_rejection(command, plan.variant, job);
            kit_command_job_done(job, false);
            json_array_remove(variants, sweep.job_count);
        }
        free(name);
    }
    if (sweep.job_count > 0) {
        kit_command_run(command, &sweep);
    }
    for (uint32_t i = 0; i < sweep.job_count; i++) {
        const struct wg_evidence *evidence = sweep.jobs[i].result.evidence;
        if (sweep.jobs[i].status == SIM_RUN_OK || (evidence != NULL && evidence->is_native)) {
            json_array_append(command->target.variants, json_array_get(variants, i));
        } else {
            report_rejection(command, json_array_get(variants, i), &sweep.jobs[i]);
        }
        kit_command_job_done(&sweep.jobs[i], false);
    }
    free(sweep.jobs);
    json_decref(variants);
}

static json_t *single_changes(json_t *choices) {
    json_t *variants = sim_must(json_array()), *values;
    const char *name;
    json_object_foreach(choices, name, values) {
        for (size_t i = 0; i < json_array_size(values); i++) {
            json_array_append_new(variants, json_pack("{sO}", name, json_array_get(values, i)));
        }
    }
    return variants;
}

/* The first changes every setting, and the others about half of them. */
static json_t *combinations(const json_t *singles, uint64_t seed) {
    json_t *variants = sim_must(json_array());
    for (uint64_t round = 0; round < COMBINATIONS; round++) {
        json_t *variant = sim_must(json_object());
        for (size_t i = 0; i < json_array_size(singles); i++) {
            if (round == 0 || wg_hash_mix(wg_hash_mix(seed, round), i) % 2 == 0) {
                json_object_update(variant, json_array_get(singles, i));
            }
        }
        bool is_new = json_object_size(variant) > 1;
        for (size_t i = 0; i < json_array_size(variants); i++) {
            is_new &= !json_equal(variant, json_array_get(variants, i));
        }
        if (is_new) {
            json_array_append(variants, variant);
        }
        json_decref(variant);
    }
    return variants;
}

int kit_variants_make(struct kit_command *command, struct kit_plan plan) {
    struct kit_target *target = &command->target;
    json_t *choices = sim_must(json_object());
    int status = CLI_OK;
    target->settings = sim_must(json_object());
    add_reported(target, KIT_COMMAND_TARGET);
    for (const char **option = command->vary; *option != NULL && status == CLI_OK; option++) {
        status = add_listed(target, *option, choices);
    }
    if (status == CLI_OK && command->varies_settings) {
        status = add_automatic(command, choices);
    }
    if (status == CLI_OK && json_object_size(choices) > 0) {
        target->variants = sim_must(json_array());
        keep_accepted(command, plan, single_changes(choices));
        keep_accepted(command, plan, combinations(target->variants, command->seed));
    }
    json_decref(choices);
    return cli_worse(status, command->stopped);
}
