/* `steps:` what an operator asks of the brokers, and when. */
#include "sim/scenario/extends.h"
#include "sim/scenario/load_sequences.h"
#include "sim/scenario/load_upgrades.h"
#include "sim/scenario/loader.h"
#include "sim/scenario/time_range.h"
#include "sim/world/spec/step_table.h"
#include "sim/world/spec/unsimulated.h"

#include <string.h>

#define NS(time) ((uint64_t)(time))
#define MONTH (30 * 24 * 60 * WG_MINUTE)

#define STEP(member) offsetof(struct sim_step_options, member)

/* Targets are read as those of faults are. */
static void read_target(struct sim_loader *loader, const struct sim_yaml_node *node,
                        const struct sim_field *field, void *target) {
    struct sim_fault_options fault = {0};
    struct sim_step_options *step = target;
    sim_read_target(loader, node, field, &fault);
    step->target_kind = fault.target_kind;
    step->target = fault.target;
}

static const char *const sinks_names[] = {"keep", "dump"};
static const struct sim_words sinks = {sinks_names, SIM_COUNT_OF(sinks_names)};

static const struct sim_words versions = {wg_zeebe_version_names, WG_ZEEBE_VERSION_COUNT};

static const struct sim_field after_rows[] = {
    {"previous", sim_read_word, STEP(milestone), 0, 0, false, &sim_milestone_words,
     "Wait until the step above this one has completed, or until the cluster has recovered from it "
     "too (docs/reference/sequences.md). This key or `fault` is required.",
     NULL, NULL, 0},
    {"fault", sim_read_count, STEP(after_fault), 1, UINT16_MAX, false, NULL,
     "Wait until the fault with this number has ended, counting from 1.", NULL, NULL, 0},
    {"delay", sim_read_duration, STEP(delay), 0, NS(MONTH), false, NULL,
     "Delay between the end of the wait and the start of the step.", "0s", NULL, 0},
};
static SIM_TABLE(after_keys, after_rows);

static const struct sim_field rows[] = {
    {"at", sim_read_time_range, STEP(at), 0, NS(MONTH), false, NULL,
     "Time of the request, counted from the end of warm-up. In a range, the seed chooses it.", NULL,
     NULL, SIM_SHAPE_TIME_RANGE},
    {"after", sim_read_mapping, 0, 0, 0, false, NULL,
     "Start after the previous step, instead of at a fixed time.", NULL, &after_keys, 0},
    {"waitFor", sim_read_event, STEP(event), 0, 0, false, NULL,
     "Postpones the step until this event next occurs, but at most for 20 s or until the next step "
     "is due. Not for `request` and `upgrade`.",
     NULL, NULL, 0},
    {"do", sim_read_word, STEP(action), 0, 0, true, &sim_step_words, "The operation to perform.",
     NULL, NULL, 0},
    {"partition", sim_read_count, STEP(partition), 1, 1000, false, NULL,
     "Apply only to this partition's replicas; by default to all.", NULL, NULL, 0},
    {"exporter", sim_read_exporter, STEP(exporter), 0, 0, false, NULL,
     "The exporter to enable, disable, delete or upgrade, on all brokers. For `copySink`: the "
     "exporter whose sink is replaced.",
     NULL, NULL, SIM_SHAPE_EXPORTER_ID},
    {"source", sim_read_exporter, STEP(copied), 0, 0, false, NULL,
     "For `copySink`: the exporter whose sink is copied (docs/reference/mistakes.md).", NULL, NULL,
     SIM_SHAPE_EXPORTER_ID},
    {"initializeFrom", sim_read_exporter, STEP(source), 0, 0, false, NULL,
     "The exporter from which a newly enabled one copies its position and metadata.", NULL, NULL,
     SIM_SHAPE_EXPORTER_ID},
    {"backup", sim_read_count64, STEP(backup), 1, INT64_MAX, false, NULL,
     "The backup ID. Without one, `restoreBackup` uses the newest completed backup.", NULL, NULL,
     0},
    {"sinks", sim_read_word, STEP(from_dump), 0, 0, false, &sinks,
     "For `restoreBackup`: whether sinks keep their data or revert to the last `dumpSinks`. If "
     "they revert and the step has no `backup`, it restores one that is consistent with that dump.",
     "keep", NULL, 0},
    {"from", sim_read_duration, STEP(from), 1, NS(MONTH), false, NULL,
     "For `restoreBackup`: combine the backups since this time, which is counted like `at` "
     "(docs/reference/rdbms.md).",
     NULL, NULL, 0},
    {"to", sim_read_duration, STEP(to), 1, NS(MONTH), false, NULL,
     "For `restoreBackup`: restore up to the backup that is closest to this time.", NULL, NULL, 0},
    {"version", sim_read_word, STEP(version), 0, 0, false, &versions,
     "For `upgrade`: the next version of Camunda.", NULL, NULL, 0},
    {"build", sim_read_nothing, 0, 0, 0, false, NULL,
     "For `upgrade`: the keys of `exporter` that change, such as `jarPath`, `command`, `path` or "
     "`args` (docs/reference/management.md).",
     NULL, NULL, SIM_SHAPE_ARGS},
    {"idleCluster", sim_read_word, STEP(idle_cluster), 0, 0, false, &sim_switch_words,
     "The step is meant to act without load, so limits count as met regardless.", "false", NULL, 0},
    {"request", sim_read_text, STEP(request), 0, 0, false, NULL,
     "A management API request, such as `POST /backups`. A URL or path is read from after its "
     "`/actuator`. Requests about a broker's own partitions go to broker 0.",
     NULL, NULL, 0},
    {"body", sim_read_text, STEP(body), 0, 0, false, NULL, "The request body, as JSON.", NULL, NULL,
     0},
    {"target", read_target, 0, 0, 0, false, NULL,
     "The brokers that receive the request; by default all.", "all", &sim_target_keys,
     SIM_SHAPE_TARGET},
};
SIM_TABLE(sim_step_keys, rows);

static bool is_of_exporters(uint32_t action) {
    return wg_admin_changes_exporter(action) || action == SIM_STEP_COPY_SINK;
}

static void check_backups(struct sim_loader *loader, const struct sim_yaml_node *node,
                          const struct sim_step_options *step) {
    const char *name = sim_step_name(step->action);
    bool backups = sim_step_is_of_backups(step->action);
    bool one = backups && step->action != WG_ADMIN_LIST_BACKUPS &&
               step->action != SIM_STEP_DUMP_SINKS;
    bool narrowed = sim_find_key(node, "partition") != NULL || sim_find_key(node, "target") != NULL;
    const struct sim_yaml_node *backup = sim_find_key(node, "backup");
    const struct sim_yaml_node *from = sim_find_key(node, "sinks");
    if (backups && loader->scenario->cluster.store.on == 0) {
        sim_load_error(loader, node, SIM_WG_CONFLICT, "`%s` needs `cluster.backup.store`", name);
    }
    bool gets_id =
        step->action == WG_ADMIN_TAKE_BACKUP && loader->scenario->cluster.store.continuous != 0;
    if (gets_id && backup != NULL) {
        sim_load_error(loader, backup, SIM_WG_CONFLICT,
                       "with continuous backups, the cluster chooses the ID of a backup");
    }
    if (one && backup == NULL && step->action != SIM_STEP_RESTORE_BACKUP && !gets_id) {
        sim_load_error(loader, node, SIM_WG_MISSING, "`%s` needs a `backup`", name);
    }
    if (!one && backup != NULL) {
        sim_load_error(loader, backup, SIM_WG_CONFLICT, "`%s` takes no `backup`", name);
    }
    if (from != NULL && step->action != SIM_STEP_RESTORE_BACKUP) {
        sim_load_error(loader, from, SIM_WG_CONFLICT, "only `restoreBackup` can restore sinks");
    }
    if (backups && narrowed) {
        sim_load_error(loader, node, SIM_WG_CONFLICT, "`%s` always applies to all partitions",
                       name);
    }
}

static void check_range(struct sim_loader *loader, const struct sim_yaml_node *node,
                        const struct sim_step_options *step) {
    const struct sim_yaml_node *key = sim_find_key(node, step->to != 0 ? "to" : "from");
    if (key == NULL) {
        return;
    }
    if (step->action != SIM_STEP_RESTORE_BACKUP) {
        sim_load_error(loader, key, SIM_WG_CONFLICT, "only `restoreBackup` takes `from` and `to`");
    } else if (step->backup != 0) {
        sim_load_error(loader, key, SIM_WG_CONFLICT, "`backup` excludes `from` and `to`");
    } else if (loader->scenario->cluster.store.continuous == 0) {
        sim_load_error(loader, key, SIM_WG_CONFLICT,
                       "`from` and `to` need `cluster.backup.continuous`");
    } else if (step->to != 0 && step->from > step->to) {
        sim_load_error(loader, key, SIM_WG_CONFLICT, "`to` must not be earlier than `from`");
    }
}

/* "METHOD /path", and nothing that is meant for another kind of step. */
static void check_request(struct sim_loader *loader, const struct sim_yaml_node *node,
                          const struct sim_step_options *step) {
    static const char *const others[] = {"partition", "target", "backup", "sinks"};
    const struct sim_yaml_node *request = sim_find_key(node, "request");
    const struct sim_yaml_node *body = sim_find_key(node, "body");
    const char *name = sim_step_name(step->action);
    if (step->action != SIM_STEP_REQUEST) {
        if (request != NULL || body != NULL) {
            sim_load_error(loader, request != NULL ? request : body, SIM_WG_CONFLICT,
                           "`request` and `body` apply only to a `request` step");
        }
        return;
    }
    if (step->request != NULL) {
        sim_request_drop_prefix(step->request);
    }
    if (request == NULL) {
        sim_load_error(loader, node, SIM_WG_MISSING, "`%s` needs a `request`", name);
    } else if (step->request != NULL && !sim_step_is_request(step->request)) {
        sim_load_error(loader, request, SIM_WG_UNKNOWN_VALUE,
                       "a request must be a method and a path, such as `POST /backups`");
    }
    for (size_t i = 0; i < SIM_COUNT_OF(others); i++) {
        if (sim_find_key(node, others[i]) != NULL) {
            sim_load_error(loader, node, SIM_WG_CONFLICT,
                           "`%s` takes all of its parameters from `request`", name);
        }
    }
}

static void check_upgrade(struct sim_loader *loader, const struct sim_yaml_node *node,
                          const struct sim_step_options *step) {
    const struct sim_yaml_node *version = sim_find_key(node, "version");
    const struct sim_yaml_node *build = sim_find_key(node, "build");
    if (step->action != SIM_STEP_UPGRADE) {
        if (version != NULL || build != NULL) {
            sim_load_error(loader, version != NULL ? version : build, SIM_WG_CONFLICT,
                           "`version` and `build` apply only to an `upgrade` step");
        }
    } else if ((build != NULL) != (sim_find_key(node, "exporter") != NULL) ||
               (build == NULL && version == NULL)) {
        sim_load_error(loader, node, SIM_WG_MISSING,
                       "`upgrade` needs a `version`, or an `exporter` and its new `build`");
    } else if (sim_find_key(node, "target") != NULL) {
        sim_load_error(loader, node, SIM_WG_CONFLICT, "`upgrade` applies to the whole cluster");
    }
}

static void check_source(struct sim_loader *loader, const struct sim_yaml_node *node,
                         const struct sim_step_options *step) {
    const struct sim_yaml_node *source = sim_find_key(node, "source");
    if (step->action == SIM_STEP_COPY_SINK && source == NULL) {
        sim_load_error(loader, node, SIM_WG_MISSING, "`copySink` needs a `source`");
    } else if (step->action != SIM_STEP_COPY_SINK && source != NULL) {
        sim_load_error(loader, source, SIM_WG_CONFLICT, "only `copySink` takes a `source`");
    }
}

/* Which keys belong to what is asked for. */
static void check_keys(struct sim_loader *loader, const struct sim_yaml_node *node,
                       const struct sim_step_options *step) {
    bool exporters = is_of_exporters(step->action);
    const char *name = sim_step_name(step->action);
    const struct sim_yaml_node *source = sim_find_key(node, "initializeFrom");
    const struct sim_yaml_node *action = sim_find_key(node, "do");
    if (action != NULL && action->text != NULL && strncmp(action->text, "scal", 4) == 0) {
        sim_load_error(loader, action, SIM_WG_UNKNOWN_VALUE,
                       "to scale the cluster, use `do: request` with `PATCH /cluster`");
    }
    if (action == NULL || action->text == NULL || strcmp(action->text, name) != 0) {
        return; /* told already */
    }
    if (exporters && sim_find_key(node, "exporter") == NULL) {
        sim_load_error(loader, node, SIM_WG_MISSING, "`%s` needs an `exporter`", name);
    }
    if (exporters && (sim_find_key(node, "partition") != NULL || sim_find_key(node, "target") != NULL)) {
        sim_load_error(loader, node, SIM_WG_CONFLICT,
                       "`%s` always applies to all brokers and partitions", name);
    }
    check_source(loader, node, step);
    check_upgrade(loader, node, step);
    check_range(loader, node, step);
    check_request(loader, node, step);
    if (step->action == SIM_STEP_REQUEST) {
        return;
    }
    check_backups(loader, node, step);
    if (!exporters && step->action != SIM_STEP_UPGRADE && sim_find_key(node, "exporter") != NULL) {
        sim_load_error(loader, node, SIM_WG_CONFLICT, "`%s` does not apply to exporters", name);
    }
    if (step->action >= WG_ADMIN_KIND_COUNT && sim_find_key(node, "partition") != NULL) {
        sim_load_error(loader, node, SIM_WG_CONFLICT, "`%s` applies to whole brokers", name);
    }
    if ((step->action == SIM_STEP_EXPORTER_STATUS || step->action == SIM_STEP_PURGE) &&
        sim_find_key(node, "target") != NULL) {
        sim_load_error(loader, node, SIM_WG_CONFLICT, "`%s` applies to the whole cluster", name);
    }
    if (source != NULL && step->action != WG_ADMIN_ENABLE_EXPORTER) {
        sim_load_error(loader, source, SIM_WG_CONFLICT,
                       "only `enableExporter` can be initialised from another exporter");
    }
    if (source != NULL && step->source >= 0 && step->source == step->exporter) {
        sim_load_error(loader, source, SIM_WG_CONFLICT,
                       "an exporter cannot be initialised from itself");
    }
}

static void check_after(struct sim_loader *loader, const struct sim_yaml_node *after,
                        struct sim_step_options *step) {
    step->follows = after != NULL;
    if (after == NULL || after->kind != SIM_YAML_MAPPING ||
        sim_find_key(after, "previous") != NULL) {
        return;
    }
    step->milestone = SIM_UNRELATED;
    if (sim_find_key(after, "fault") == NULL) {
        sim_load_error(loader, after, SIM_WG_MISSING, "the key `previous` or `fault` is missing");
    }
}

static void read_one(struct sim_loader *loader, const struct sim_yaml_node *node,
                     const struct sim_field *field, void *target) {
    struct sim_step_options *step = target;
    (void)field;
    step->line = sim_line_of(loader, node);
    step->target_kind = SIM_TARGET_ALL;
    step->exporter = step->source = -1;
    if (!sim_load_fields(loader, node, rows, SIM_COUNT_OF(rows), step)) {
        return;
    }
    check_after(loader, sim_find_key(node, "after"), step);
    sim_check_start(loader, node, "`after: { previous: completed }` follows the step above");
    check_keys(loader, node, step);
    const struct sim_yaml_node *event = sim_find_key(node, "waitFor");
    step->waits = event != NULL;
    if (step->waits && (step->action == SIM_STEP_REQUEST || step->action == SIM_STEP_UPGRADE)) {
        sim_load_error(loader, event, SIM_WG_CONFLICT, "`%s` cannot wait for an event",
                       sim_step_name(step->action));
    }
    const struct sim_yaml_node *partition = sim_find_key(node, "partition");
    if (partition != NULL && step->partition > loader->scenario->cluster.partitions) {
        size_t length = sim_path_push_key(loader, "partition");
        sim_load_error(loader, partition, SIM_WG_REFERENCE, "there is no partition %u",
                       step->partition);
        sim_path_pop(loader, length);
    }
}

static void warn_of_unsimulated(struct sim_loader *loader, const struct sim_yaml_node *list) {
    const struct sim_scenario *scenario = loader->scenario;
    for (uint32_t i = 0; i < scenario->step_count; i++) {
        const char *reason = sim_step_why_unsimulated(scenario, &scenario->steps[i]);
        if (reason != NULL) {
            struct sim_diagnostic *entry =
                sim_load_error(loader, sim_find_key(list->items[i], "request"),
                               SIM_WG_NOT_SIMULATED, "step %u has no effect. %s", i + 1, reason);
            sim_diagnostics_only_warn(loader->diagnostics, entry);
        }
    }
}

void sim_read_steps(struct sim_loader *loader, const struct sim_yaml_node *node,
                    const struct sim_field *field, void *target) {
    (void)field;
    struct sim_scenario *scenario = target;
    scenario->steps = sim_load_list(loader, node, sizeof *scenario->steps, SIM_STEPS_MAX, read_one,
                                    &scenario->step_count);
    if (loader->diagnostics->errors == 0 && sim_estimate_starts(scenario)) {
        warn_of_unsimulated(loader, node);
        sim_load_upgrades(loader, node);
    }
}
