/* What a scenario expects besides what the judges always demand. */
#include "reports/figures/figure_table.h"
#include "sim/base/memory.h"
#include "sim/judges/invariants.h"
#include "sim/scenario/extends.h"
#include "sim/scenario/load_services.h"
#include "sim/scenario/loader.h"
#include "sim/world/spec/trigger_table.h"

#include <stdlib.h>
#include <string.h>

#define EXPECTS_MAX 100
#define TIB (UINT64_C(1) << 40)
#define COUNT_MAX UINT64_C(1000000000000)

#define EXPECT(member) offsetof(struct sim_expect_options, member)

static const char *const kind_names[] = {"duplicates.ratio", "logBytes", "violation", "reached",
                                         "answer", "service", "records", "coverage", "figure",
                                         "metric"};
const struct sim_words sim_expect_kinds = {kind_names, SIM_COUNT_OF(kind_names)};
static const char *const figure_names[] = {"deliveredAgain", "storedTwice", "skipped", "lost",
                                           "missed"};
const struct sim_words sim_record_figures = {figure_names, SIM_COUNT_OF(figure_names)};
static const char *const base_names[] = {"record", "delivery"};
static const struct sim_words ratio_bases = {base_names, SIM_COUNT_OF(base_names)};
static const char *const at_names[] = {"end", "peak"};
static const struct sim_words ats = {at_names, SIM_COUNT_OF(at_names)};
static const char *const per_names[] = {"replica"};
static const struct sim_words pers = {per_names, SIM_COUNT_OF(per_names)};
static const char *const seed_names[] = {"all", "some"};
static const struct sim_words seed_words = {seed_names, SIM_COUNT_OF(seed_names)};

static void read_at(struct sim_loader *loader, const struct sim_yaml_node *node,
                    const struct sim_field *field, void *target) {
    uint32_t choice = 0;
    struct sim_field word = {.key = field->key, .words = field->words};
    sim_read_word(loader, node, &word, &choice);
    ((struct sim_expect_options *)target)->at_peak = choice == 1;
}

/* Only one value so far; written out so that a second one will not change what files mean. */
static void read_per(struct sim_loader *loader, const struct sim_yaml_node *node,
                     const struct sim_field *field, void *target) {
    (void)target;
    uint32_t choice = 0;
    struct sim_field word = {.key = field->key, .words = field->words};
    sim_read_word(loader, node, &word, &choice);
}

void sim_read_invariant(struct sim_loader *loader, const struct sim_yaml_node *node,
                        const struct sim_field *field, void *target) {
    const char *text = sim_scalar_text(loader, node);
    if (text == NULL) {
        return;
    }
    if (sim_invariant_find(text, NULL)) {
        *(char **)((char *)target + field->offset) = sim_must_copy(text);
        return;
    }
    const char *ids[SIM_INVARIANTS_MAX];
    for (uint32_t i = 0; i < sim_invariant_count(); i++) {
        ids[i] = sim_invariant_id(i);
    }
    struct sim_diagnostic *entry = sim_load_error(loader, node, SIM_WG_UNKNOWN_VALUE,
                                                  "unknown invariant `%.60s`", text);
    const char *nearest = sim_nearest(text, ids, sim_invariant_count());
    if (nearest != NULL) {
        sim_diagnostic_help(entry, "did you mean `%s`?", nearest);
    } else {
        sim_diagnostic_help(entry, "`waggle list --invariants` lists them");
    }
}

static SIM_READER(read_figure_name) {
    const char *text = sim_scalar_text(loader, node);
    if (text != NULL && wg_figure_named(text) != NULL) {
        sim_read_text(loader, node, field, target);
    } else if (text != NULL) {
        const char **names = sim_must_alloc(wg_named_figure_count * sizeof *names);
        for (uint32_t i = 0; i < wg_named_figure_count; i++) {
            names[i] = wg_named_figures[i].name;
        }
        const char *nearest = sim_nearest(text, names, wg_named_figure_count);
        struct sim_diagnostic *entry =
            sim_load_error(loader, node, SIM_WG_UNKNOWN_VALUE, "unknown figure `%.60s`", text);
        if (nearest != NULL) {
            sim_diagnostic_help(entry, "did you mean `%s`?", nearest);
        } else {
            sim_diagnostic_help(entry, "`waggle list --figures` lists them");
        }
        free(names);
    }
}

/* Keys are read in the order of their table, so the figure is known unless its name was wrong. */
static SIM_READER(read_amount) {
    static const struct sim_field by_unit[] = {
        [WG_UNIT_COUNT] = {.read = sim_read_count64, .max = COUNT_MAX},
        [WG_UNIT_NS] = {.read = sim_read_duration, .max = (uint64_t)WG_MINUTE * 60 * 24 * 365},
        [WG_UNIT_BYTES] = {.read = sim_read_size, .max = 1024 * TIB},
        [WG_UNIT_PER_MILLION] = {.read = sim_read_percent64, .max = 1000000}};
    const char *name = ((struct sim_expect_options *)target)->figure;
    if (name != NULL) {
        struct sim_field amount = by_unit[wg_figure_named(name)->unit];
        amount.key = field->key;
        amount.offset = field->offset;
        amount.read(loader, node, &amount, target);
    }
}

static SIM_READER(read_members) {
    if (node->kind == SIM_YAML_MAPPING && node->item_count == 0) {
        sim_load_error(loader, node, SIM_WG_MISSING, "name at least one member");
    } else {
        sim_read_args(loader, node, field, target);
    }
}

#define THAT                                                                                       \
    {                                                                                              \
        "that", sim_read_nothing, 0, 0, 0, true, &sim_expect_kinds, "The kind of expectation.",    \
            NULL, NULL, 0                                                                          \
    }
#define EXPORTER                                                                                   \
    {"exporter", sim_read_exporter, EXPECT(exporter), 0, 0, false, NULL,                           \
     "Restrict to this exporter; by default any exporter.", NULL, NULL, SIM_SHAPE_EXPORTER_ID}
#define SEEDS                                                                                      \
    {"seeds", sim_read_word, EXPECT(in_some_seed), 0, 0, false, &seed_words,                       \
     "`some`: one run of a sweep must meet it (docs/reference/own-checks.md).", "all", NULL, 0}
#define BECAUSE(required)                                                                          \
    {"because", sim_read_text, EXPECT(because), 0, 0, required, NULL,                              \
     "Why this is expected; for documentation only.", NULL, NULL, 0}

static const struct sim_field ratio_rows[] = {
    THAT,
    EXPORTER,
    {"per", sim_read_word, EXPECT(per_delivery), 0, 0, false, &ratio_bases,
     "Duplicates per distinct record (`per_record` in results), or per delivery (`per_delivery`).",
     "record", NULL, 0},
    {"min", sim_read_percent64, EXPECT(min), 0, 1000000, false, NULL,
     "Minimum duplicate ratio.", NULL, NULL, 0},
    {"max", sim_read_percent64, EXPECT(max), 0, 1000000, false, NULL,
     "Maximum duplicate ratio.", NULL, NULL, 0},
    SEEDS,
    BECAUSE(false),
};
static const struct sim_field records_rows[] = {
    THAT,
    {"figure", sim_read_word, EXPECT(record_figure), 0, 0, true, &sim_record_figures,
     "The metric to check (docs/reference/reports.md). The run fails if its value is unknown.",
     NULL, NULL, 0},
    EXPORTER,
    {"min", sim_read_count64, EXPECT(min), 0, COUNT_MAX, false, NULL,
     "Minimum value, for each exporter.", NULL, NULL, 0},
    {"max", sim_read_count64, EXPECT(max), 0, COUNT_MAX, false, NULL,
     "Maximum value, for each exporter.", NULL, NULL, 0},
    SEEDS,
    BECAUSE(false),
};
static const struct sim_field log_rows[] = {
    THAT,
    {"per", read_per, 0, 0, 0, false, &pers, "The size is measured for each replica.",
     "replica", NULL, 0},
    {"at", read_at, 0, 0, 0, false, &ats, "Check the size at the end of the run, or its peak.",
     "end", NULL, 0},
    {"min", sim_read_size, EXPECT(min), 0, 1024 * TIB, false, NULL, "Minimum size of the log.",
     NULL, NULL, 0},
    {"max", sim_read_size, EXPECT(max), 0, 1024 * TIB, false, NULL, "Maximum size of the log.",
     NULL, NULL, 0},
    SEEDS,
    BECAUSE(false),
};
static const struct sim_field violation_rows[] = {
    THAT,
    {"invariant", sim_read_invariant, EXPECT(invariant), 0, 0, true, NULL,
     "The invariant that must be violated.", NULL, NULL, SIM_SHAPE_INVARIANT},
    EXPORTER,
    {"blame", sim_read_word, EXPECT(blame), 0, 0, false, &sim_blame_words,
     "The blame that the violation must have; by default any.", NULL, NULL, 0},
    BECAUSE(true),
};
static const struct sim_field reached_rows[] = {
    THAT,
    {"event", sim_read_event, EXPECT(event), 0, 0, true, NULL,
     "The event that must have occurred.", NULL, NULL, 0},
    EXPORTER,
    {"min", sim_read_count64, EXPECT(min), 0, COUNT_MAX, false, NULL,
     "Minimum number of occurrences; 0 if only `max` is given.", "1", NULL, 0},
    {"max", sim_read_count64, EXPECT(max), 0, COUNT_MAX, false, NULL,
     "Maximum number of occurrences.", NULL, NULL, 0},
    SEEDS,
    BECAUSE(false),
};
static const struct sim_field answer_rows[] = {
    THAT,
    {"step", sim_read_count, EXPECT(step), 1, 1000, true, NULL,
     "Which entry of `steps`, counted from 1.", NULL, NULL, 0},
    {"status", sim_read_count, EXPECT(status), 0, 599, false, NULL,
     "The HTTP status, or 0 for no response; by default any.", NULL, NULL, 0},
    {"body", sim_read_text, EXPECT(body), 0, 0, false, NULL,
     "A string that the response body must contain anywhere. Use `json` for members.", NULL, NULL,
     0},
    {"json", read_members, EXPECT(json), 0, 0, false, NULL,
     "Members that the response body must have, such as `{ state: COMPLETED }` "
     "(docs/reference/management.md).",
     NULL, NULL, SIM_SHAPE_ARGS},
    {"min", sim_read_count64, EXPECT(min), 0, COUNT_MAX, false, NULL,
     "Minimum number of matching responses; 0 if only `max` is given.", "1", NULL, 0},
    {"max", sim_read_count64, EXPECT(max), 0, COUNT_MAX, false, NULL,
     "Maximum number of matching responses.", NULL, NULL, 0},
    SEEDS,
    BECAUSE(false),
};
static const struct sim_field service_rows[] = {
    THAT,
    {"service", sim_read_service, EXPECT(service), 0, 0, true, NULL, "The id of a service.", NULL,
     NULL, SIM_SHAPE_TEXT},
    {"figure", sim_read_text, EXPECT(figure), 0, 0, true, NULL,
     "A metric of the service at the scenario's end, such as `lost` (docs/reference/services.md).",
     NULL, NULL, 0},
    {"min", sim_read_count64, EXPECT(min), 0, COUNT_MAX, false, NULL, "Minimum value.", NULL, NULL,
     0},
    {"max", sim_read_count64, EXPECT(max), 0, COUNT_MAX, false, NULL, "Maximum value.", NULL, NULL,
     0},
    SEEDS,
    BECAUSE(false),
};
/* No upper bound: a misspelled name would meet it, and a record may be exported twice. */
static const struct sim_field coverage_rows[] = {
    THAT,
    {"name", sim_read_text, EXPECT(figure), 0, 0, true, NULL,
     "A name that `--coverage` prints, such as `EVENT.JOB.FAILED`. Records are counted each time "
     "that an exporter receives them.",
     NULL, NULL, 0},
    {"min", sim_read_count64, EXPECT(min), 1, COUNT_MAX, false, NULL, "Minimum count.", "1", NULL,
     0},
    SEEDS,
    BECAUSE(false),
};
static const struct sim_field figure_rows[] = {
    THAT,
    {"name", read_figure_name, EXPECT(figure), 0, 0, true, NULL,
     "The figure to limit (docs/reference/figures.md). The run fails if its value is unknown.",
     NULL, NULL, SIM_SHAPE_FIGURE},
    {"exporter", sim_read_exporter, EXPECT(exporter), 0, 0, false, NULL,
     "For a figure of exporters: limit only this one; by default each.", NULL, NULL,
     SIM_SHAPE_EXPORTER_ID},
    {"min", read_amount, EXPECT(min), 0, 0, false, NULL, "Minimum value.", NULL, NULL,
     SIM_SHAPE_AMOUNT},
    {"max", read_amount, EXPECT(max), 0, 0, false, NULL, "Maximum value.", NULL, NULL,
     SIM_SHAPE_AMOUNT},
    SEEDS,
    BECAUSE(false),
};
static const struct sim_field metric_rows[] = {
    THAT,
    {"name", sim_read_text, EXPECT(figure), 0, 0, true, NULL,
     "A counter of the exporter (`host->metric`), summed over all instances "
     "(docs/reference/own-checks.md).",
     NULL, NULL, 0},
    {"exporter", sim_read_exporter, EXPECT(exporter), 0, 0, false, NULL,
     "Limit only this exporter; by default each that reports the counter.", NULL, NULL,
     SIM_SHAPE_EXPORTER_ID},
    {"min", sim_read_count64, EXPECT(min), 0, COUNT_MAX, false, NULL, "Minimum value.", NULL, NULL,
     0},
    {"max", sim_read_count64, EXPECT(max), 0, COUNT_MAX, false, NULL, "Maximum value.", NULL, NULL,
     0},
    SEEDS,
    BECAUSE(false),
};
static const struct sim_table tables[] = {
    [SIM_EXPECT_DUPLICATES_RATIO] = {ratio_rows, SIM_COUNT_OF(ratio_rows)},
    [SIM_EXPECT_LOG_BYTES] = {log_rows, SIM_COUNT_OF(log_rows)},
    [SIM_EXPECT_VIOLATION] = {violation_rows, SIM_COUNT_OF(violation_rows)},
    [SIM_EXPECT_REACHED] = {reached_rows, SIM_COUNT_OF(reached_rows)},
    [SIM_EXPECT_ANSWER] = {answer_rows, SIM_COUNT_OF(answer_rows)},
    [SIM_EXPECT_SERVICE] = {service_rows, SIM_COUNT_OF(service_rows)},
    [SIM_EXPECT_RECORDS] = {records_rows, SIM_COUNT_OF(records_rows)},
    [SIM_EXPECT_COVERAGE] = {coverage_rows, SIM_COUNT_OF(coverage_rows)},
    [SIM_EXPECT_FIGURE] = {figure_rows, SIM_COUNT_OF(figure_rows)},
    [SIM_EXPECT_METRIC] = {metric_rows, SIM_COUNT_OF(metric_rows)},
};

const struct sim_table *sim_expect_keys(uint32_t kind) {
    return &tables[kind];
}

static void check_bounds(struct sim_loader *loader, const struct sim_yaml_node *node,
                         const struct sim_expect_options *expect) {
    bool has_bound = sim_find_key(node, "min") != NULL || sim_find_key(node, "max") != NULL;
    bool needs_bound =
        expect->kind == SIM_EXPECT_DUPLICATES_RATIO || expect->kind == SIM_EXPECT_LOG_BYTES ||
        expect->kind == SIM_EXPECT_SERVICE || expect->kind == SIM_EXPECT_RECORDS ||
        expect->kind == SIM_EXPECT_FIGURE || expect->kind == SIM_EXPECT_METRIC;
    if (needs_bound && !has_bound) {
        sim_load_error(loader, node, SIM_WG_MISSING, "the key `min` or `max` is missing");
    } else if (expect->min > expect->max) {
        sim_load_error(loader, node, SIM_WG_RANGE, "`min` is above `max`");
    }
}

static void check_figure_scope(struct sim_loader *loader, const struct sim_yaml_node *node,
                               const struct wg_named_figure *figure) {
    const struct sim_yaml_node *exporter = sim_find_key(node, "exporter");
    if (!figure->source->is_per_exporter && exporter != NULL) {
        sim_load_error(loader, exporter, SIM_WG_CONFLICT,
                       "`%s` is a figure of the whole cluster, so it takes no `exporter`",
                       figure->name);
    } else if (figure->source->is_per_exporter && loader->scenario->exporter_count == 0) {
        sim_load_error(loader, node, SIM_WG_CONFLICT,
                       "`%s` is a figure of exporters, but the scenario has none", figure->name);
    }
}

static void read_one_expect(struct sim_loader *loader, const struct sim_yaml_node *node,
                            const struct sim_field *field, void *target) {
    static const struct sim_field that = {.key = "that", .words = &sim_expect_kinds};
    (void)field;
    struct sim_expect_options *expect = target;
    *expect = (struct sim_expect_options){
        .exporter = -1, .max = UINT64_MAX, .blame = UINT32_MAX, .status = UINT32_MAX,
        .line = sim_line_of(loader, node)};
    if (!sim_need_kind(loader, node, SIM_YAML_MAPPING)) {
        return;
    }
    const struct sim_yaml_node *what = sim_find_key(node, "that");
    if (what == NULL) {
        sim_load_error(loader, node, SIM_WG_MISSING, "the key `that` is missing");
        return;
    }
    uint32_t kind = UINT32_MAX;
    size_t length = sim_path_push_key(loader, "that");
    sim_read_word(loader, what, &that, &kind);
    sim_path_pop(loader, length);
    if (kind == UINT32_MAX) {
        return;
    }
    expect->kind = kind;
    bool counts = kind == SIM_EXPECT_REACHED || kind == SIM_EXPECT_ANSWER;
    expect->min = counts || kind == SIM_EXPECT_VIOLATION || kind == SIM_EXPECT_COVERAGE ? 1 : 0;
    if (counts && sim_find_key(node, "max") != NULL) {
        expect->min = 0;
    }
    sim_load_fields(loader, node, tables[kind].fields, tables[kind].count, expect);
    check_bounds(loader, node, expect);
    if (kind == SIM_EXPECT_FIGURE && expect->figure != NULL) {
        check_figure_scope(loader, node, wg_figure_named(expect->figure));
    }
    const struct sim_yaml_node *exporter = sim_find_key(node, "exporter");
    if (kind == SIM_EXPECT_REACHED && exporter != NULL &&
        !sim_trigger_row(expect->event)->of_exporter) {
        sim_load_error(loader, exporter, SIM_WG_CONFLICT, "`%s` does not apply to exporters",
                       sim_trigger_row(expect->event)->name);
    }
}

void sim_read_expects(struct sim_loader *loader, const struct sim_yaml_node *node,
                      const struct sim_field *field, void *target) {
    (void)field;
    struct sim_scenario *scenario = target;
    scenario->expects = sim_load_list(loader, node, sizeof *scenario->expects, EXPECTS_MAX,
                                      read_one_expect, &scenario->expect_count);
}
