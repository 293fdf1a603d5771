/* See capacity_rows.h. */
#include "sim/cli/capacity_rows.h"

#include "sim/base/memory.h"
#include "sim/os/files.h"
#include "sim/scenario/overrides.h"
#include "sim/scenario/scenario_load.h"
#include "sim/scenario/schema_fields.h"
#include "sim/scenario/setting_names.h"
#include "sim/os/input_files.h"
#include "sim/zeebe/spring/spring_yaml.h"

#include <errno.h>
#include <stdlib.h>
#include <string.h>

struct row {
    struct cli_deployment_options given;
    struct text overrides; /* of the scenario */
    json_t *values;        /* owns the strings of `given` */
    int64_t outage;
};

bool cli_take_outage(const char *value, int64_t *ret_outage) {
    bool is_valid = cli_parse_duration(value, ret_outage) && *ret_outage >= WG_SECOND &&
                    *ret_outage <= CLI_LONGEST_OUTAGE;
    if (!is_valid) {
        cli_usage_error("--outage takes a duration from 1s to 14d, such as 30m, not %s", value);
    }
    return is_valid;
}

/* --- settings --------------------------------------------------------------------------------- */

static void add_override(struct row *row, const char *name, const char *value) {
    char *assignment = cli_text("%s=%s", name, value);
    sim_overrides_add(&row->overrides, assignment);
    free(assignment);
}

static bool is_scenario_key(const char *name) {
    struct wg_phrase key = sim_scenario_key_for(name, NULL);
    return cli_field_find(wg_phrase("%.*s", (int)strcspn(key.text, ".["), key.text).text) != NULL;
}

static bool take_setting(struct row *row, bool is_deployment, const char *name, json_t *value) {
    const char *text = json_string_value(value);
    if (strcmp(name, "outage") == 0) {
        return cli_take_outage(text, &row->outage);
    }
    if (is_deployment && (strcmp(name, "rate") == 0 || strcmp(name, "variables") == 0 ||
                          strcmp(name, "lifetime") == 0)) {
        return cli_take_deployment_option(&row->given, &(struct cli_option){.name = name}, text);
    }
    if (is_deployment && !is_scenario_key(name)) {
        json_object_set_nocheck(row->given.edits, name, value);
    } else {
        add_override(row, name, text);
    }
    return true;
}

static bool take_settings(struct row *row, bool is_deployment, text_view list) {
    bool is_valid = true;
    while (is_valid && list.len > 0) {
        text_view value = text_cut(&list, '\t'), name = text_cut(&value, '=');
        json_t *kept = sim_must(json_stringn_nocheck(value.ptr, value.len));
        json_array_append_new(row->values, kept);
        is_valid = take_setting(row, is_deployment, wg_phrase("%.*s", TEXT_ARG(name)).text, kept);
    }
    return is_valid;
}

/* --- a deployment's scenario ------------------------------------------------------------------ */

/* A name that only lacks its section is left to the scenario's loader, which suggests the key. */
static bool check_edits(struct row *row, const struct sim_deployment *deployment) {
    const char *name;
    json_t *value;
    json_object_foreach(row->given.edits, name, value) {
        if (json_object_get(deployment->edited, name) != NULL) {
            continue;
        }
        if (sim_is_deployment_name(name) || strchr(name, '.') != NULL) {
            cli_usage_error("%s has no setting `%s`, nor is that a scenario key; add it to the "
                            "file first",
                            row->given.files[0].path, name);
            return false;
        }
        add_override(row, name, json_string_value(value));
    }
    return true;
}

/* Errors name the user's file. The derived one is valid, so only an option can be wrong. */
static bool check_overrides(const struct row *row, const char *derived) {
    struct sim_diagnostics diagnostics = {0};
    struct sim_scenario *scenario = NULL;
    sim_scenario_load_overridden(derived, row->overrides.ptr, &scenario, &diagnostics);
    bool is_valid = scenario != NULL;
    if (!is_valid) {
        free(diagnostics.file);
        diagnostics.file = sim_must_copy(row->given.files[0].path);
        for (uint32_t i = 0; i < diagnostics.count; i++) {
            diagnostics.entries[i].column = SIM_COLUMN_OF_OPTION;
        }
        sim_diagnostics_print(&diagnostics, stderr);
    }
    sim_diagnostics_done(&diagnostics);
    sim_scenario_free(scenario);
    return is_valid;
}

static bool check_rate(const struct row *row) {
    bool is_given = row->given.wishes.rate != NULL ||
                    (row->overrides.ptr != NULL && strstr(row->overrides.ptr, "rate=") != NULL);
    if (!is_given) {
        cli_usage_error("%s does not state the load; give the rate of new process instances, as in "
                        "--rate 50/s",
                        row->given.files[0].path);
    }
    return is_given;
}

static int derive(struct row *row, struct cli_capacity_rows *rows, const char *path) {
    struct cli_deployment_scenario made;
    bool is_valid = cli_deployment_scenario_of(&row->given, row->given.files[0].path, &made) &&
                    check_edits(row, &made.deployment);
    int status = is_valid ? CLI_OK : CLI_USAGE;
    if (is_valid && rows->deployment == NULL) {
        if (sim_deployment_is_partial(&made.deployment)) {
            fputs("waggle: warning: the deployment was read only in part; see the notes\n", stderr);
        }
        rows->deployment =
            cli_text("%s%s", made.summary, row->overrides.len > 0 ? ", before your changes" : "");
    }
    if (is_valid && !cli_create_file(path, made.text, strlen(made.text))) {
        fprintf(stderr, "waggle: cannot write %s: %s\n", path, strerror(errno));
        status = CLI_INTERNAL;
    }
    cli_deployment_scenario_done(&made);
    bool is_wrong = status == CLI_OK && (!check_overrides(row, path) || !check_rate(row));
    return is_wrong ? CLI_USAGE : status;
}

/* --- rows ------------------------------------------------------------------------------------- */

static int load(const char *path, const struct row *row, struct cli_capacity_rows *rows) {
    struct cli_selection own = {0};
    int status = cli_select_overridden(&path, 1, row->overrides.ptr, &own);
    if (status == CLI_OK && own.count > 1) {
        status = cli_usage_error("capacity takes one scenario, but %s has %u", path, own.count);
    }
    if (status == CLI_OK) {
        rows->outages[rows->selection.count] = row->outage;
        rows->selection.scenarios[rows->selection.count++] = own.scenarios[--own.count];
    }
    cli_selection_done(&own);
    return status;
}

static int add_row(const struct cli_capacity_input *input, text_view varied,
                   struct cli_capacity_rows *rows) {
    struct row row = {.given = input->given, .values = json_array(), .outage = input->outage};
    bool is_deployment = input->is_deployment;
    char *path = is_deployment
                     ? cli_text("%s/deployment-%u.yaml", rows->folder, rows->selection.count)
                     : sim_must_copy(row.given.files[0].path);
    row.given.edits = sim_must(json_object());
    bool is_valid = take_settings(&row, is_deployment, text_all(&input->variants.overrides)) &&
                    take_settings(&row, is_deployment, varied);
    int status = !is_valid ? CLI_USAGE : is_deployment ? derive(&row, rows, path) : CLI_OK;
    status = status == CLI_OK ? load(path, &row, rows) : status;
    free(path);
    text_free(&row.overrides);
    json_decref(row.given.edits);
    json_decref(row.values);
    return status;
}

static int add_variant(const struct cli_capacity_input *input, struct cli_capacity_rows *rows) {
    struct text varied = {0};
    json_t *chosen = cli_combination(input->variants.values, rows->selection.count, &varied);
    int status = add_row(input, text_all(&varied), rows);
    if (status == CLI_USAGE) {
        char *options = sim_overrides_as_options(text_terminate(&varied));
        cli_usage_error("nothing was run, because %s is invalid with%s", input->given.files[0].path,
                        options);
        free(options);
    } else if (status == CLI_OK) {
        status = cli_add_to_variation(&rows->selection, input->variants.values, chosen, varied.ptr)
                     ? CLI_OK
                     : CLI_USAGE;
    }
    json_decref(chosen);
    text_free(&varied);
    return status;
}

/* A pipe can be read only once. */
static bool read_files(struct cli_deployment_options *given) {
    for (size_t i = 0; i < given->file_count; i++) {
        struct sim_deployment_file *file = &given->files[i];
        sim_input_add(file->path);
        file->text = sim_read_text_file(file->path, SIM_LENIENT_YAML_MAX_BYTES + 1, &file->len);
        if (file->text == NULL || file->len > SIM_LENIENT_YAML_MAX_BYTES) {
            cli_usage_error("%s: %s", file->path,
                            file->text == NULL ? strerror(errno) : "the file is too large");
            return false;
        }
    }
    return true;
}

static int add_variants(struct cli_capacity_input input, struct cli_capacity_rows *rows) {
    size_t count = cli_combination_count(input.variants.values);
    int status = !input.is_deployment || read_files(&input.given) ? CLI_OK : CLI_USAGE;
    while (status == CLI_OK && rows->selection.count < count) {
        status = add_variant(&input, rows);
    }
    for (size_t i = 0; i < input.given.file_count; i++) {
        free((char *)(uintptr_t)input.given.files[i].text);
    }
    return status;
}

int cli_capacity_rows_of(const struct cli_capacity_input *input, struct cli_capacity_rows *ret) {
    *ret = (struct cli_capacity_rows){.selection.scenarios = (struct sim_scenario **)sim_must_zeros(
                                          CLI_VARIANTS_MAX * sizeof(struct sim_scenario *)),
                                      .folder = input->is_deployment ? cli_scratch_folder() : NULL};
    if (input->is_deployment && ret->folder == NULL) {
        fprintf(stderr, "waggle: cannot create a folder in %s: %s\n", sim_scratch_root(),
                strerror(errno));
        return CLI_INTERNAL;
    }
    return input->variants.values != NULL ? add_variants(*input, ret)
                                          : add_row(input, text_of(""), ret);
}

void cli_capacity_rows_done(struct cli_capacity_rows *rows) {
    cli_selection_done(&rows->selection);
    if (rows->folder != NULL) {
        cli_remove_folder(rows->folder);
    }
    free(rows->folder);
    free(rows->deployment);
}
