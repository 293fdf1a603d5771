/* Decides whether a difference from the reference run is the exporter's fault (state_check.h). */
#include "sim/exporter_host/storage_checks/state_check.h"

#include "sim/exporter_host/contract.h"
#include "sim/exporter_host/sink_access/plugin_contents.h"
#include "sim/exporter_host/storage_checks/assertions.h"
#include "sim/exporter_host/storage_checks/entities.h"
#include "sim/exporter_host/storage_checks/prefixes.h"
#include "sim/exporter_host/storage_checks/quotes.h"
#include "sim/exporter_host/storage_checks/reference.h"
#include "sim/exporter_host/storage_checks/rewritten_copies.h"
#include "sim/exporter_host/storage_checks/selection.h"
#include "sim/exporter_host/storage_checks/state_cells.h"
#include "sim/exporter_host/storage_checks/state_shapes.h"
#include "sim/exporter_host/storage_checks/state_tables.h"
#include "sim/exporter_host/storage_checks/timestamp_order.h"
#include "sim/exporter_host/storage_checks/upgrade_check.h"
#include "sim/judges/stored.h"
#include "sim/os/whole_file.h"
#include "sim/world/spec/storage.h"

#include <stdio.h>
#include <stdlib.h>

enum { MESSAGE_BYTES = 230, FILE_LINES = 1000 };

struct comparison {
    struct sim_subject *subject;
    const struct sim_state_check *check;
    struct sim_lines state; /* after the run */
    const char *absence;    /* how the command failed on missing or damaged data, or NULL */
    const char *error;      /* in the scenario, or NULL */
    struct sim_state_tables tables;
};

static void find(const struct comparison *c, enum sim_finding_kind kind, const char *text) {
    sim_findings_add(c->subject->findings,
                     (struct sim_finding){.kind = kind, .exporter = c->subject->index}, text);
}

static void report_unchecked(const struct sim_subject *subject, enum sim_unchecked code,
                             const char *text) {
    struct sim_finding finding = {
        .kind = SIM_FOUND_STATE_NOT_CHECKED, .exporter = subject->index, .number = code};
    sim_findings_add(subject->findings, finding, text);
}

static void report_problem(const struct sim_subject *subject,
                           const struct sim_reference *reference) {
    report_unchecked(subject,
                     reference->has_failed ? SIM_UNCHECKED_STATE_WITHOUT_REFERENCE
                                           : SIM_UNCHECKED_STATE_NOT_COMPARED,
                     reference->problem);
}

static const struct sim_reference *run(struct comparison *c, const struct sim_feed *feed,
                                       enum sim_reference_variant variant) {
    const struct sim_reference *reference = sim_reference_run(c->subject, feed, variant, &c->state);
    c->error = reference->is_misconfigured ? reference->problem : c->error;
    return reference;
}

static bool has_result(const struct sim_reference *reference) {
    return reference->problem[0] == '\0';
}

static bool is_exact(const struct comparison *c) {
    return c->subject->options->state_match == SIM_STATE_EQUAL;
}

/* The lines of `one` that `other` lacks, unless they are in one of these tables. */
static struct sim_lines surplus(const struct sim_lines *one, const struct sim_lines *other,
                                const struct sim_db_names *tables) {
    struct sim_lines all = sim_lines_subtract(one, other), rest = {0};
    for (size_t i = 0; i < all.count; i++) {
        if (!sim_line_is_in(all.items[i], tables)) {
            sim_lines_add(&rest, all.items[i]);
        }
    }
    sim_lines_done(&all);
    return rest;
}

static bool matches(const struct comparison *c, const struct sim_lines *expected) {
    struct sim_lines missing = surplus(expected, &c->state, &c->tables.capped);
    struct sim_lines extra = surplus(&c->state, expected, &c->tables.queues);
    bool result = missing.count == 0 && (!is_exact(c) || extra.count == 0);
    sim_lines_done(&missing);
    sim_lines_done(&extra);
    return result;
}

/* --- messages --------------------------------------------------------------------------------- */

static void write_lines(FILE *out, char sign, const struct sim_lines *lines) {
    for (size_t i = 0; i < lines->count && i < FILE_LINES; i++) {
        fprintf(out, "%c %s\n", sign, lines->items[i]);
    }
    if (lines->count > FILE_LINES) {
        fprintf(out, "# and %zu more\n", lines->count - FILE_LINES);
    }
}

static void write_difference(const struct comparison *c, const struct sim_lines *missing,
                             const struct sim_lines *extra) {
    struct text path = {0};
    text_format(&path, "%s/state-%s.diff", c->check->output_dir, c->subject->options->id);
    FILE *out = fopen(text_terminate(&path), "we");
    if (out != NULL) {
        fputs("# - only after the fault-free reference run, + only after this run\n", out);
        write_lines(out, '-', missing);
        write_lines(out, '+', extra);
    }
    if (!sim_close_or_remove(out, path.ptr)) {
        fprintf(stderr, "waggle: cannot write %s\n", path.ptr);
    }
    text_free(&path);
}

static void report_difference(const struct comparison *c, const struct sim_lines *expected) {
    struct sim_lines missing = surplus(expected, &c->state, &c->tables.capped);
    struct sim_lines extra = surplus(&c->state, expected, &c->tables.queues);
    bool shows_extra = extra.count > 0 && is_exact(c);
    size_t room = missing.count > 0 && shows_extra ? MESSAGE_BYTES / 2 : MESSAGE_BYTES;
    struct text text = {0};
    if (c->absence != NULL) {
        text_format(&text, "%zu line(s) missing, because sink.state failed: %.200s", missing.count,
                    c->absence);
    } else if (missing.count > 0) {
        text_format(&text, "%zu line(s) missing: ", missing.count);
        sim_quote_lines(&text, &missing, &extra, room);
    }
    if (shows_extra) {
        text_format(&text, "%s%zu line(s) extra: ", missing.count > 0 ? "; " : "", extra.count);
        sim_quote_lines(&text, &extra, &missing, room);
    }
    sim_quote_repeated_record(&text, &c->state, expected);
    find(c, missing.count > 0 ? SIM_FOUND_LINES_MISSING : SIM_FOUND_LINES_EXTRA,
         text_terminate(&text));
    if (c->check->output_dir != NULL) {
        write_difference(c, &missing, &extra);
    }
    text_free(&text);
    sim_lines_done(&missing);
    sim_lines_done(&extra);
}

static void put_example(struct text *out, const struct sim_lines *first,
                        const struct sim_lines *second) {
    struct sim_lines only_first = sim_lines_subtract(first, second);
    struct sim_lines only_second = sim_lines_subtract(second, first);
    const struct sim_lines *some = only_first.count > 0 ? &only_first : &only_second;
    text_add(out, "for example in the line ");
    sim_quote_line(out, some->items[0], some == &only_first ? &only_second : &only_first);
    if (only_first.count > 0 && only_second.count > 0) {
        text_add(out, " versus ");
        sim_quote_line(out, sim_lines_nearest(&only_second, some->items[0]), &only_first);
    }
    sim_lines_done(&only_first);
    sim_lines_done(&only_second);
}

static void report_instability(const struct comparison *c, const struct sim_lines *first,
                               const struct sim_lines *second, enum sim_unchecked code,
                               const char *finding, const char *advice) {
    struct text text = {0};
    text_format(&text, "%s, ", finding);
    put_example(&text, first, second);
    text_format(&text, "; %s", advice);
    report_unchecked(c->subject, code, text_terminate(&text));
    text_free(&text);
}

static bool has_result_or_says_why(const struct comparison *c,
                                   const struct sim_reference *reference) {
    if (!has_result(reference)) {
        report_problem(c->subject, reference);
    }
    return has_result(reference);
}

/* --- differences between fault-free runs ------------------------------------------------------ */

/* Generated IDs and times also differ between runs with the same batches and order. If the state
 * has any, or if that is unknown, reports it as not checked. */
static bool is_repeatable(struct comparison *c, const struct sim_lines *plain) {
    const struct sim_reference *control = run(c, c->check->settled, SIM_REFERENCE_OTHER_CLOCK);
    if (has_result_or_says_why(c, control) && !sim_lines_equal(plain, &control->state)) {
        report_instability(c, plain, &control->state, SIM_UNCHECKED_STATE_VARIES,
                           "two fault-free runs leave different states",
                           "this may be a bug, unless the value is a generated ID or time, which "
                           "sink.stateIgnore can exclude");
        return false;
    }
    return has_result(control);
}

static void doubt_batches(const struct comparison *c, const struct sim_lines *plain,
                          const struct sim_lines *other) {
    report_instability(c, plain, other, SIM_UNCHECKED_STATE_NOT_COMPARED,
                       "the state depends on where batches end",
                       "this may be a bug in the exporter: the grouping into files may differ, "
                       "but the stored entities may not");
}

static void doubt_order(const struct comparison *c, const struct sim_lines *plain,
                        const struct sim_lines *reversed) {
    if (sim_rows_differ(plain, reversed)) {
        report_instability(c, plain, reversed, SIM_UNCHECKED_STATE_NOT_COMPARED,
                           "the state depends on the order of the partitions",
                           "this may be a bug: a late partition must not undo newer data");
    } else {
        report_instability(c, plain, reversed, SIM_UNCHECKED_STATE_VARIES,
                           "two fault-free runs leave different states if the partitions change "
                           "order",
                           "this may be a bug, unless the value is a generated ID or names the "
                           "last writer, which sink.stateIgnore can exclude");
    }
}

static void explain_instability(struct comparison *c, const struct sim_lines *plain,
                                const struct sim_lines *varied) {
    if (!is_repeatable(c, plain)) {
        return;
    }
    if (c->subject->scenario->cluster.partitions > 1) {
        const struct sim_reference *reversed = run(c, c->check->settled, SIM_REFERENCE_REVERSED);
        if (!has_result_or_says_why(c, reversed)) {
            return;
        }
        if (!sim_lines_equal(plain, &reversed->state)) {
            doubt_order(c, plain, &reversed->state);
            return;
        }
    }
    doubt_batches(c, plain, varied);
}

/* The run that the scenario wants compared with the plain one; PLAIN = none. */
static enum sim_reference_variant requested_variant(const struct sim_subject *subject) {
    uint32_t check = subject->scenario->contract_check;
    return check == SIM_CHECK_BATCH_ENDS        ? SIM_REFERENCE_SINGLE_RECORDS
           : check == SIM_CHECK_PARTITION_ORDER ? SIM_REFERENCE_REVERSED
                                                : SIM_REFERENCE_PLAIN;
}

bool sim_compares_references(const struct sim_subject *subject) {
    return requested_variant(subject) != SIM_REFERENCE_PLAIN;
}

static void report_dependence(const struct sim_subject *subject, struct text *evidence) {
    struct sim_finding finding = {.kind = SIM_FOUND_DEPENDENCE, .exporter = subject->index};
    finding.number = requested_variant(subject) == SIM_REFERENCE_SINGLE_RECORDS
                         ? SIM_DEPENDS_ON_BATCHES
                         : SIM_DEPENDS_ON_PARTITIONS;
    sim_findings_add(subject->findings, finding, text_terminate(evidence));
    text_free(evidence);
}

static bool is_independent_while_open(struct comparison *c) {
    struct sim_reference large, single;
    sim_reference_of_prefixes(c->subject, c->check->settled, SIM_REFERENCE_PLAIN, &large);
    sim_reference_of_prefixes(c->subject, c->check->settled, SIM_REFERENCE_SINGLE_RECORDS, &single);
    bool has_both = has_result(&large) && has_result(&single);
    bool depends = has_both && sim_rows_differ_by_batches(&large.state, &single.state);
    if (depends) {
        struct text evidence = {0};
        put_example(&evidence, &large.state, &single.state);
        find(c, SIM_FOUND_STATE_COMPARED, "");
        report_dependence(c->subject, &evidence);
    } else if (!has_both) {
        report_unchecked(c->subject, SIM_UNCHECKED_CELLS,
                         has_result(&large) ? single.problem : large.problem);
    }
    sim_lines_done(&large.state);
    sim_lines_done(&single.state);
    return !depends;
}

/* If not, adds a violation or the reason why the state is not checked. */
static bool is_independent(struct comparison *c, const struct sim_lines *plain) {
    enum sim_reference_variant variant = requested_variant(c->subject);
    if (variant == SIM_REFERENCE_PLAIN) {
        return true;
    }
    const struct sim_reference *other = run(c, c->check->settled, variant);
    if (!has_result_or_says_why(c, other) || sim_lines_equal(plain, &other->state)) {
        return has_result(other) &&
               (variant != SIM_REFERENCE_SINGLE_RECORDS || is_independent_while_open(c));
    }
    if (!is_repeatable(c, plain)) {
        return false;
    }
    bool by_batches = variant == SIM_REFERENCE_SINGLE_RECORDS;
    if ((by_batches ? sim_rows_differ_by_batches : sim_rows_differ)(plain, &other->state)) {
        struct text evidence = {0};
        put_example(&evidence, plain, &other->state);
        find(c, SIM_FOUND_STATE_COMPARED, "");
        report_dependence(c->subject, &evidence);
    } else {
        (by_batches ? doubt_batches : doubt_order)(c, plain, &other->state);
    }
    return false;
}

/* A record that only `one` lists, or NULL. */
static const struct sim_stored *only_in(const struct sim_reference *one,
                                        const struct sim_reference *other) {
    for (size_t i = 0; i < one->stored_count; i++) {
        if (other->stored_count == 0 ||
            !bsearch(&one->stored[i], other->stored, other->stored_count, sizeof *one->stored,
                     sim_stored_compare)) {
            return &one->stored[i];
        }
    }
    return NULL;
}

void sim_check_listings(struct sim_subject *subject, const struct sim_feed *feed) {
    enum sim_reference_variant variant = requested_variant(subject);
    if (variant == SIM_REFERENCE_PLAIN) {
        return;
    }
    const struct sim_reference *plain = sim_reference_run(subject, feed, SIM_REFERENCE_PLAIN, NULL);
    const struct sim_reference *other =
        has_result(plain) ? sim_reference_run(subject, feed, variant, NULL) : plain;
    if (!has_result(other)) {
        report_problem(subject, other);
        return;
    }
    const struct sim_stored *odd = only_in(plain, other);
    odd = odd != NULL ? odd : only_in(other, plain);
    if (odd != NULL) {
        struct text evidence = {0};
        text_format(&evidence, "for example in whether record %lld of partition %lld is stored",
                    (long long)odd->position, (long long)odd->partition);
        report_dependence(subject, &evidence);
    }
}

/* --- collisions between partitions ------------------------------------------------------------ */

static bool positions_overlap(const struct comparison *c) {
    const struct sim_feed *feed = c->check->settled;
    for (size_t i = 0; i < feed->count; i++) {
        for (wg_partition_id p = 1; p < feed->records[i]->partition; p++) {
            if (sim_offered_find(&c->subject->offered, p, feed->records[i]->record.position)) {
                return true;
            }
        }
    }
    return false;
}

/* Partitions number their records independently, so what a correct exporter keeps cannot depend on
 * whether their positions coincide. The run with shifted positions is the control: it shows whether
 * large positions alone, or chance, change the state. */
static bool finds_collision(struct comparison *c, const struct sim_lines *plain) {
    const struct sim_feed *feed = c->check->settled;
    if (!positions_overlap(c)) {
        return false;
    }
    const struct sim_reference *apart = run(c, feed, SIM_REFERENCE_DISJOINT);
    bool has_more = apart->state.count > plain->count;
    if (!has_result_or_says_why(c, apart) || sim_lines_equal(&apart->state, plain) ||
        (!has_more && matches(c, plain))) {
        return false;
    }
    const struct sim_reference *control = run(c, feed, SIM_REFERENCE_SHIFTED);
    if (!has_result_or_says_why(c, control) || control->state.count != plain->count ||
        (!has_more && !sim_lines_equal(&control->state, plain))) {
        return false;
    }
    struct sim_lines gained = sim_lines_subtract(&apart->state, &control->state);
    struct text text = {0};
    if (has_more) {
        text_format(&text, "its state has %zu lines, but %zu when no two partitions use the same "
                           "position", plain->count, apart->state.count);
    } else if (gained.count > 0) {
        text_add(&text, "its state has the line ");
        sim_quote_line(&text, gained.items[0], plain);
        text_add(&text, " only when no two partitions use the same position");
    }
    bool is_found = text.len > 0;
    if (is_found) {
        find(c, SIM_FOUND_COLLISION, text_terminate(&text));
    }
    text_free(&text);
    sim_lines_done(&gained);
    return is_found;
}

/* --- the comparison --------------------------------------------------------------------------- */

/* Any number of the unacknowledged records may have been stored, so only a match is evidence. */
static void compare_unsettled(struct comparison *c) {
    const struct sim_reference *all = run(c, c->check->offered, SIM_REFERENCE_PLAIN);
    if (has_result(all) && all->state_changed && matches(c, &all->state)) {
        find(c, SIM_FOUND_STATE_COMPARED, "");
    } else if (!has_result(all)) {
        report_problem(c->subject, all);
    } else {
        find(c, SIM_FOUND_STATE_NOT_CHECKED,
             "the exporter received records that it never acknowledged, so its state is not "
             "defined");
    }
}

/* Compares what both reference runs agree about, and returns whether that decides. The cells of a
 * command's lines are a guess, so they can only show a difference. */
static bool compare_rest(const struct comparison *c, const struct sim_lines *plain,
                         const struct sim_lines *varied) {
    bool of_database = sim_is_implied(c->subject->options->state);
    struct sim_state_mask mask = sim_state_mask_of(plain, varied, of_database);
    struct sim_lines expected = sim_state_mask_apply(&mask, plain);
    struct comparison rest = *c;
    rest.state = sim_state_mask_apply(&mask, &c->state);
    bool is_match = matches(&rest, &expected), has_all_rows = mask.tables.count == 0;
    bool decides = is_match ? of_database && has_all_rows : of_database || has_all_rows;
    if (decides) {
        find(c, SIM_FOUND_STATE_COMPARED, "");
    }
    if (decides && is_match) {
        sim_report_names(c->subject, SIM_UNCHECKED_CELLS,
                         "these columns differ between fault-free runs, and were left out: ",
                         &mask.columns);
    } else if (decides) {
        report_difference(&rest, &expected);
    }
    sim_lines_done(&rest.state);
    sim_lines_done(&expected);
    sim_state_mask_done(&mask);
    return decides;
}

/* The last rows of a table of open entities are rightly gone at the end. */
static bool shows_export(const struct comparison *c, const struct sim_reference *reference) {
    return reference->state_changed ||
           (sim_is_implied(c->subject->options->state) &&
            json_is_true(json_object_get(c->subject->model, "removes")));
}

static void explain_difference(struct comparison *c, const struct sim_reference *plain) {
    const struct sim_reference *varied = run(c, c->check->settled, SIM_REFERENCE_VARIED);
    if (!has_result(varied)) {
        report_problem(c->subject, varied);
    } else if (!sim_lines_equal(&plain->state, &varied->state)) {
        if (!compare_rest(c, &plain->state, &varied->state)) {
            explain_instability(c, &plain->state, &varied->state);
        }
    } else {
        find(c, SIM_FOUND_STATE_COMPARED, "");
        report_difference(c, &plain->state);
    }
}

/* A brief run with a fault at one event is one of hundreds on the same log. A collision does not
 * depend on the fault, so it is left to the fault-free run of that log. */
static bool is_fault_point(const struct sim_scenario *scenario) {
    return scenario->verify == SIM_VERIFY_BRIEF && scenario->fault_count > 0 &&
           scenario->faults[scenario->fault_count - 1].trigger == SIM_AFTER_EVENT;
}

static void check_against_log(const struct comparison *c) {
    sim_check_entities(c->subject, c->check->settled, c->tables.keys);
    sim_check_rewritten_copies(c->subject, c->check->offered, &c->state);
}

static void compare(struct comparison *c) {
    const struct sim_reference *plain = run(c, c->check->settled, SIM_REFERENCE_PLAIN);
    bool is_match = has_result(plain) && matches(c, &plain->state);
    if (!is_match && c->check->settled->count < c->check->offered->count) {
        compare_unsettled(c);
    } else if (!has_result(plain)) {
        report_problem(c->subject, plain);
    } else if (!shows_export(c, plain)) {
        find(c, SIM_FOUND_STATE_NOT_CHECKED,
             "sink.state prints the same output after the reference run as for an empty sink: the "
             "exporter stores none of these records, the command does not show them, or the sink "
             "was not emptied completely");
    } else if (!is_independent(c, &plain->state)) {
        return;
    } else if (is_match && is_fault_point(c->subject->scenario)) {
        find(c, SIM_FOUND_STATE_COMPARED, "");
        check_against_log(c);
    } else if ((is_match && sim_subject_is_concurrent(c->subject)) ||
               finds_collision(c, &plain->state)) {
        find(c, SIM_FOUND_STATE_COMPARED, "");
    } else if (is_match) {
        find(c, SIM_FOUND_STATE_COMPARED, "");
        sim_check_timestamp_order(c->subject, c->check->settled, &plain->state);
        check_against_log(c);
    } else {
        explain_difference(c, plain);
    }
}

/* Records that the exporter omits or removes without any fault are no sign of damage. */
static bool has_lost_records(struct comparison *c) {
    const struct sim_state_check *check = c->check;
    if (!sim_judges_found_loss(check->judges, c->subject->index)) {
        return false;
    }
    const struct sim_reference *plain = run(c, check->settled, SIM_REFERENCE_PLAIN);
    return has_result(plain) &&
           sim_lacks_stored_record(c->subject, check->judges, plain, check->settled);
}

/* Sets `error` if `state` or `assert` has failed, unless a missing table, a race or a loss of
 * records explains that. The assertions come first, because a reference run may empty the sink. */
static void run_assertions(struct comparison *c, char *why, size_t size) {
    bool is_unexplained = c->absence != NULL && !sim_sink_is_absent(c->absence) &&
                          !sim_subject_is_concurrent(c->subject);
    bool has_asserted = sim_run_assertions(c->subject, c->check->asserted, why, size);
    if (has_asserted && !is_unexplained) {
        return;
    }
    if (c->absence == NULL || !has_lost_records(c)) {
        if (is_unexplained) {
            snprintf(why, size, "%s", c->absence);
        }
        c->error = why;
    } else if (!has_asserted) {
        report_unchecked(c->subject, SIM_UNCHECKED_ASSERTION, "the storage cannot be read");
    }
}

bool sim_check_state(struct sim_subject *subject, const struct sim_state_check *check,
                     char *message, size_t size) {
    struct comparison c = {.subject = subject, .check = check};
    struct sim_sink_command command =
        sim_subject_command(subject, subject->options->state, subject->run);
    if (!sim_lines_read(&command, &subject->state_ignore, &c.state, message, size)) {
        c.absence = message;
    }
    if (sim_is_implied(subject->options->state)) {
        c.tables = sim_state_tables_of(subject, c.state.count);
    }
    char why[1024];
    run_assertions(&c, why, sizeof why);
    if (c.error == NULL &&
        (check->old_build == NULL ||
         !sim_check_upgrade(check->old_build, subject, check->settled, &c.state))) {
        compare(&c);
    }
    sim_state_tables_done(&c.tables);
    sim_lines_done(&c.state);
    if (c.error != NULL) {
        snprintf(message, size, "%s", c.error);
    }
    return c.error == NULL;
}
