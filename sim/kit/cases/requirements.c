/* Decides whether a run could check the claim of its test case, and what would let it. */
#include "sim/base/memory.h"
#include "sim/kit/target/advice.h"
#include "sim/kit/cases/case_result.h"
#include "sim/os/files.h"
#include "sim/world/spec/storage.h"

#include <inttypes.h>

#define LISTS_RECORDS(target) KIT_DATABASE_OR(target, "--contents COMMAND")
#define SHOWS_STATE(target) KIT_DATABASE_OR(target, "--state COMMAND")
#define SHOWS_SINK(target) KIT_DATABASE_OR(target, "--contents COMMAND or --state COMMAND")
#define BREAKS_SINK(target) KIT_DATABASE_OR(target, "--proxy HOST:PORT, or files in ${run.folder}")
#define CANNOT_BREAK "Waggle cannot make this sink fail"
#define NO_TRACING SIM_FILES_NOT_TESTED "ptrace was not permitted"

static const char *file_excuse(const struct wg_run_result *run) {
    const char *excuse = kit_excuse(run, SIM_UNCHECKED_UNSYNCED_KEPT);
    excuse = excuse != NULL ? excuse : kit_excuse(run, SIM_UNCHECKED_FILE_FAULT_MISSED);
    return excuse != NULL ? excuse : kit_excuse(run, SIM_UNCHECKED_FILE_FAULTS);
}

static bool varies(const struct wg_run_result *run) {
    return kit_excuse(run, SIM_UNCHECKED_STATE_VARIES) != NULL ||
           kit_excuse(run, SIM_UNCHECKED_STATE_REGROUPED) != NULL;
}

static bool is_untraced(const struct wg_run_result *run) {
    return kit_counter(run, "file.tracingRefused") > 0;
}

static bool reject(struct kit_case_result *result, const char *reason, const char *option) {
    kit_result_not_tested(result, reason, option);
    return false;
}

static bool dismiss(struct kit_case_result *result, const char *reason) {
    kit_result_not_applicable(result, reason);
    return false;
}

static bool shows_tables(const struct kit_target *target) {
    return target->exporter->sink.has_rows || target->exporter->sink.has_indices;
}

/* Waggle reads all its rows, and they are not one for each record. */
static bool is_projection(const struct kit_target *target, const struct wg_run_result *run) {
    return shows_tables(target) && target->exporter->state == NULL &&
           !kit_totals_of(run, target).is_listed &&
           kit_excuse(run, SIM_UNCHECKED_NO_MODEL) == NULL;
}

static bool can_check_state(struct kit_case_result *result, const struct kit_target *target,
                            const struct wg_run_result *run, const char *option) {
    const char *excuse = kit_excuse_like(run, SIM_UNCHECKED_STATE_NOT_COMPARED);
    if (!target->exporter->sink.has_state) {
        return reject(result,
                      !target->exporter->sink.lists_records
                          ? "the sink is not visible"
                          : "only stored positions are visible, not counters or other state",
                      option);
    }
    if (excuse != NULL || kit_counter(run, "sink.statesCompared") == 0) {
        bool is_shared = target->exporter->sink.storage == SIM_STORAGE_SHARED;
        excuse = is_shared ? "a reference run needs an empty sink" : excuse;
        return reject(result,
                      excuse != NULL ? excuse : "there was no fault-free run to compare with",
                      is_shared     ? KIT_EMPTIES_SINK(target)
                      : varies(run) ? "--state-ignore REGEX"
                                    : NULL);
    }
    return true;
}

/* Whether `contents` lists documents that could all be compared with their records. */
static bool lists_documents(const struct kit_target *target, const struct wg_run_result *run) {
    uint64_t compared = kit_counter(run, "sink.documentsCompared");
    return target->exporter->sink.lists_records && compared > 0 &&
           compared >= kit_totals_of(run, target).listed;
}

/* Whether the sink is known to hold the same as after a single delivery. `state` may hide
 * duplicates that `contents` shows. */
static bool can_check_sameness(struct kit_case_result *result, const struct kit_target *target,
                               const struct wg_run_result *run) {
    const struct sim_exporter_options *exporter = target->exporter;
    uint64_t twice = kit_totals_of(run, target).stored_twice;
    const char *excuse = kit_excuse_like(run, SIM_UNCHECKED_STATE_NOT_COMPARED);
    if (!exporter->sink.has_state && excuse != NULL) { /* listings were to be compared */
        return reject(result, excuse,
                      varies(run) ? "--state COMMAND and --state-ignore REGEX" : NULL);
    }
    result->saw_only_documents = !exporter->sink.has_state && lists_documents(target, run);
    bool is_visible =
        result->saw_only_documents || can_check_state(result, target, run, SHOWS_STATE(target));
    bool is_queue =
        exporter->state_match == SIM_STATE_AT_LEAST || kit_counter(run, "sink.queues") > 0;
    if (twice == 0 || (is_visible && is_queue)) {
        return is_visible;
    }
    char *reason =
        is_visible ? cli_text("%" PRIu64 " records were stored twice, which is a bug "
                              "unless the sink is a queue or a log",
                              twice)
                   : cli_text("%s; %" PRIu64 " records were stored twice", result->happened, twice);
    reject(result, reason,
           !is_visible                ? result->option
           : exporter->sink.has_state ? "--state-match at-least for a queue or a log"
                                      : "--state COMMAND and --state-match at-least for a queue or "
                                        "a log");
    free(reason);
    return false;
}

/* A server keeps its data when the broker loses power, so there the kill is the whole test. */
static bool can_check_power_loss(struct kit_case_result *result, const struct kit_target *target,
                                 const struct wg_run_result *run) {
    const char *excuse = target->exporter->sink.has_proxy
                             ? kit_excuse(run, SIM_UNCHECKED_PROXY_BYPASSED)
                             : file_excuse(run);
    if (kit_counter(run, "file.powerLosses") > 0 || target->exporter->sink.has_indices ||
        (target->exporter->sink.has_proxy && kit_counter(run, "reached.tcp.connect") > 0)) {
        return true;
    }
    if (target->exporter->power_loss == SIM_POWER_LOSS_KEEP) {
        return reject(result, "sink.powerLoss is keep", NULL);
    }
    bool has_no_option = is_untraced(run) || target->exporter->sink.has_proxy ||
                         target->exporter->untraced != 0;
    return reject(result,
                  excuse != NULL ? excuse : "the exporter wrote no file that Waggle can roll back",
                  has_no_option ? NULL : BREAKS_SINK(target));
}

static bool can_check_acknowledgements(struct kit_case_result *result,
                                       const struct kit_target *target,
                                       const struct wg_run_result *run) {
    const char *excuse = kit_excuse(run, SIM_UNCHECKED_CRASH_NOT_READ);
    if (excuse != NULL) {
        return reject(result, excuse, NULL);
    }
    if (is_projection(target, run)) {
        return kit_counter(run, "sink.entityTables") > 0 || target->exporter->sink.has_indices
                   ? can_check_state(result, target, run, NULL)
                   : dismiss(result, "no table has a row for each record or entity");
    }
    if (!kit_totals_of(run, target).is_listed) {
        return reject(result, "the stored records are not visible", LISTS_RECORDS(target));
    }
    /* A power loss before the first write has nothing to roll back, and that is no excuse. */
    bool is_doubtful =
        kit_counter(run, "fault.fired.broker.powerLoss") > 0 &&
        (file_excuse(run) != NULL || target->exporter->power_loss == SIM_POWER_LOSS_KEEP);
    return !is_doubtful || can_check_power_loss(result, target, run);
}

bool kit_result_can_check(struct kit_case_result *result, enum kit_requirement requirement,
                          const struct kit_target *target, const struct wg_run_result *run) {
    bool lists_records = kit_totals_of(run, target).is_listed;
    if (requirement == KIT_REQUIRES_CONTENT && kit_counter(run, "sink.documentsCompared") == 0) {
        if (shows_tables(target) && target->exporter->contents == NULL &&
            kit_excuse(run, SIM_UNCHECKED_NO_MODEL) == NULL) {
            return dismiss(result, "it stores no record as JSON; sample-log checks its copies");
        }
        if (!kit_totals_of(run, target).is_external) {
            return dismiss(result, "it stores no record as JSON in the simulated sink");
        }
        return reject(
            result, "no stored document is visible",
            KIT_DATABASE_OR(target, "--contents COMMAND that prints the stored JSON documents"));
    }
    if (requirement == KIT_REQUIRES_CONTENT && kit_counter(run, "sink.largeKeysCompared") == 0) {
        return reject(result, "the exporter stored none of the generated records", NULL);
    }
    const char *variation = kit_excuse(run, SIM_UNCHECKED_DOCUMENTS_VARY);
    if (variation == NULL) {
        variation = kit_excuse(run, SIM_UNCHECKED_TIMESTAMP_ORDER);
    }
    if (variation == NULL && requirement == KIT_REQUIRES_STATE && target->exporter->service != 0) {
        variation = kit_excuse_like(run, SIM_UNCHECKED_STATE_NOT_COMPARED);
    }
    if (variation != NULL) {
        return reject(result, variation, NULL);
    }
    /* With a gap that it need not repair, the exporter only has to continue. */
    if (!kit_totals_of(run, target).is_external || kit_excuse(run, SIM_UNCHECKED_REWOUND) != NULL) {
        return true;
    }
    const char *no_reference = kit_excuse(run, SIM_UNCHECKED_LOSS_WITHOUT_REFERENCE);
    if (no_reference != NULL && requirement != KIT_REQUIRES_CALLS &&
        requirement != KIT_REQUIRES_RESOURCES) {
        return reject(result, no_reference, NULL);
    }
    switch (requirement) {
    case KIT_REQUIRES_ACKNOWLEDGED:
        return can_check_acknowledgements(result, target, run);
    case KIT_REQUIRES_STATE:
        return can_check_sameness(result, target, run);
    case KIT_REQUIRES_STORED:
        return lists_records || can_check_state(result, target, run, SHOWS_SINK(target));
    case KIT_REQUIRES_SYNCED:
        return (lists_records || can_check_state(result, target, run, SHOWS_SINK(target))) &&
               can_check_power_loss(result, target, run);
    default:
        return true;
    }
}

static bool is_reached_over_network(const struct kit_target *target) {
    return target->exporter->sink.is_remote || target->exporter->sink.has_indices;
}

static void mark_unmet(struct kit_case_result *result, const struct kit_condition *condition,
                       const struct kit_target *target, bool is_external) {
    const struct wg_run_result *run = &result->job.result;
    const char *bypass = kit_excuse(run, SIM_UNCHECKED_PROXY_BYPASSED);
    const char *not_purged = kit_excuse_like(run, SIM_UNCHECKED_NOT_PURGED);
    if (kit_excuse(run, SIM_UNCHECKED_PURGE_UNSEEN) != NULL && is_projection(target, run)) {
        kit_result_not_applicable(result, "no table has rows of records or entities");
    } else if (not_purged != NULL) {
        bool is_unseen = is_external && !kit_totals_of(run, target).is_listed &&
                         kit_excuse(run, SIM_UNCHECKED_PURGE_UNSEEN) != NULL;
        kit_result_not_tested(result, not_purged, is_unseen ? LISTS_RECORDS(target) : NULL);
    } else if (condition->is_optional) {
        kit_result_not_applicable(result, condition->otherwise);
    } else if (condition->otherwise != NULL) {
        kit_result_not_tested(result, condition->otherwise, NULL);
    } else if (!is_external || is_reached_over_network(target)) {
        kit_result_not_tested(
            result, bypass != NULL ? bypass : "the fault hit no operation of the exporter", NULL);
    } else if (is_untraced(run)) {
        kit_result_not_tested(result, NO_TRACING, NULL);
    } else if (file_excuse(run) != NULL && kit_target_has_files(target)) {
        kit_result_not_tested(result, file_excuse(run), NULL);
    } else {
        kit_result_not_tested(result, CANNOT_BREAK, BREAKS_SINK(target));
    }
}

void kit_result_no_points(struct kit_case_result *result, const struct kit_target *target,
                          const struct wg_run_result *run) {
    const char *bypass = kit_excuse(run, SIM_UNCHECKED_PROXY_BYPASSED);
    bool is_reached = target->writes_files || is_reached_over_network(target);
    if (bypass != NULL) {
        kit_result_not_tested(result, bypass, NULL);
    } else if (!target->has_external_storage || is_reached) {
        kit_result_not_applicable(result, "Waggle saw no such operation of the exporter");
    } else if (is_untraced(run)) {
        kit_result_not_tested(result, NO_TRACING, NULL);
    } else {
        kit_result_not_tested(result, CANNOT_BREAK, BREAKS_SINK(target));
    }
}

bool kit_result_meets_conditions(struct kit_case_result *result, const struct kit_case *test,
                                 const struct kit_target *target) {
    const struct wg_run_result *run = &result->job.result;
    const struct kit_condition *unmet = kit_first_unmet(test->conditions, target, run);
    if (unmet != NULL) {
        mark_unmet(result, unmet, target, kit_totals_of(run, target).is_external);
    }
    return unmet == NULL;
}
