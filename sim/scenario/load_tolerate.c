/* `tolerate:` known violations, each within a scope and a bound, and gaps; all with a reason. */
#include "reports/verdict/untested.h"
#include "sim/base/reasons.h"
#include "sim/scenario/extends.h"
#include "sim/scenario/loader.h"
#include "sim/scenario/reason_suggestion.h"

#include <stdlib.h>
#include <string.h>

#define TOLERATES_MAX 64
/* Judges list that many of one invariant and blame; beyond it nothing can be told apart. */
#define TOLERATED_MAX 20

#define TOLERATE(member) offsetof(struct sim_tolerate_options, member)

#define NUMBER_MAX 100000

static const struct sim_words gap_words = {wg_gap_names + 1, WG_GAP_NAMES - 1};

static const struct sim_field rows[] = {
    {"invariant", sim_read_invariant, TOLERATE(invariant), 0, 0, false, NULL,
     "The invariant that is known to be violated. An entry has this or `untested`.", NULL, NULL,
     SIM_SHAPE_INVARIANT},
    {"untested", sim_read_word, TOLERATE(untested), 0, 0, false, &gap_words,
     "The gap that is accepted. A summary gives its name and scope in brackets.", NULL, NULL, 0},
    {"step", sim_read_count, TOLERATE(step), 1, NUMBER_MAX, false, NULL,
     "Scope: only gaps of the step with this number, from 1.", NULL, NULL, 0},
    {"fault", sim_read_count, TOLERATE(fault), 1, NUMBER_MAX, false, NULL,
     "Scope: only gaps of the fault with this number, from 1.", NULL, NULL, 0},
    {"exporter", sim_read_exporter, TOLERATE(exporter), 0, 0, false, NULL,
     "Scope: only violations or gaps of this exporter.", NULL, NULL, SIM_SHAPE_EXPORTER_ID},
    {"partition", sim_read_count, TOLERATE(partition), 1, 1000, false, NULL,
     "Scope: only violations in this partition.", NULL, NULL, 0},
    {"blame", sim_read_word, TOLERATE(blame), 0, 0, false, &sim_blame_words,
     "Scope: only violations with this blame.", NULL, NULL, 0},
    {"reasonId", sim_read_name, TOLERATE(reason_id), 0, 0, false, NULL,
     "Narrows the scope to violations with this `reason` in the results, such as `disks-full`.",
     NULL, NULL, 0},
    {"max", sim_read_count, TOLERATE(max), 1, TOLERATED_MAX, false, NULL,
     "Maximum number of tolerated violations per run; required with `invariant`.", NULL, NULL, 0},
    {"reason", sim_read_text, TOLERATE(reason), 0, 0, true, NULL,
     "Why it is tolerated; shown in every summary.", NULL, NULL, 0},
};
SIM_TABLE(sim_tolerate_keys, rows);

static void check_scope(struct sim_loader *loader, const struct sim_yaml_node *node) {
    if (sim_find_key(node, "exporter") == NULL && sim_find_key(node, "partition") == NULL &&
        sim_find_key(node, "blame") == NULL) {
        struct sim_diagnostic *entry =
            sim_load_error(loader, node, SIM_WG_MISSING,
                           "the key `exporter`, `partition` or `blame` is missing");
        sim_diagnostic_help(entry,
                            "limit the scope so that unrelated violations still fail the run");
    }
}

/* `keys` ends with NULL. */
static void reject_keys(struct sim_loader *loader, const struct sim_yaml_node *node,
                        const char *const *keys, const char *beside) {
    for (; *keys != NULL; keys++) {
        if (sim_find_key(node, *keys) != NULL) {
            sim_load_error(loader, sim_find_key(node, *keys), SIM_WG_CONFLICT,
                           "`%s` does not apply to an entry with `%s`", *keys, beside);
        }
    }
}

static void check_keys(struct sim_loader *loader, const struct sim_yaml_node *node) {
    static const char *const of_gaps[] = {"step", "fault", NULL};
    static const char *const of_violations[] = {"invariant", "partition", "blame",
                                                "reasonId",  "max",       NULL};
    if (sim_find_key(node, "untested") != NULL) {
        reject_keys(loader, node, of_violations, "untested");
    } else if (sim_find_key(node, "invariant") == NULL) {
        sim_load_error(loader, node, SIM_WG_MISSING,
                       "the key `invariant` or `untested` is missing");
    } else {
        if (sim_find_key(node, "max") == NULL) {
            sim_load_error(loader, node, SIM_WG_MISSING, "the key `max` is missing");
        }
        reject_keys(loader, node, of_gaps, "invariant");
        check_scope(loader, node);
    }
}

/* Only a warning, because recordings and stored results contain their scenarios. */
static void check_reason(struct sim_loader *loader, const struct sim_yaml_node *node,
                         const struct sim_tolerate_options *tolerate) {
    const char *invariant = tolerate->invariant, *reason = tolerate->reason_id;
    if (invariant == NULL || reason == NULL || sim_reason_is_declared(invariant, reason)) {
        return;
    }
    size_t length = sim_path_push_key(loader, "reasonId");
    struct sim_diagnostic *entry = sim_load_error(
        loader, sim_find_key(node, "reasonId"), SIM_WG_UNKNOWN_VALUE,
        "`%s` has no reason `%s`, so this entry tolerates nothing", invariant, reason);
    char *meant = sim_suggest_reason(invariant, reason);
    if (meant != NULL) {
        sim_diagnostic_help(entry, "did you mean `%s`?", meant);
    } else {
        sim_diagnostic_help(entry, "`waggle explain %s` lists its reasons", invariant);
    }
    free(meant);
    sim_diagnostics_only_warn(loader->diagnostics, entry);
    sim_path_pop(loader, length);
}

static void read_one(struct sim_loader *loader, const struct sim_yaml_node *node,
                     const struct sim_field *field, void *target) {
    struct sim_tolerate_options *tolerate = target;
    (void)field;
    *tolerate = (struct sim_tolerate_options){.untested = UINT32_MAX,
                                              .exporter = -1,
                                              .blame = UINT32_MAX,
                                              .line = sim_line_of(loader, node)};
    if (!sim_load_fields(loader, node, rows, SIM_COUNT_OF(rows), tolerate)) {
        return;
    }
    check_keys(loader, node);
    check_reason(loader, node, tolerate);
    uint32_t partitions = loader->scenario->cluster.partitions;
    const struct sim_yaml_node *partition = sim_find_key(node, "partition");
    if (partition != NULL && tolerate->partition > partitions) {
        size_t length = sim_path_push_key(loader, "partition");
        sim_load_error(loader, partition, SIM_WG_REFERENCE, "there is no partition %u",
                       tolerate->partition);
        sim_path_pop(loader, length);
    }
}

void sim_read_tolerates(struct sim_loader *loader, const struct sim_yaml_node *node,
                        const struct sim_field *field, void *target) {
    (void)field;
    struct sim_scenario *scenario = target;
    scenario->tolerates = sim_load_list(loader, node, sizeof *scenario->tolerates, TOLERATES_MAX,
                                        read_one, &scenario->tolerate_count);
}
