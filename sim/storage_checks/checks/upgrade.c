/* After an upgrade, each build gets a reference run of the whole log. Rows may then be in either
 * build's form, so only the entities, and the rows on which both agree, are required. */
#include "sim/storage_checks/checks/checks.h"

#include "sim/storage_checks/empty_sink.h"
#include "waggle/codec/values.h"

struct upgrade {
    struct sim_subject *subject;
    const struct sim_feed *feed;
    const struct sim_rowset *of_old, *of_new, *state;
    struct text text;
    enum sim_outcome outcome;
};

static struct sim_rowset common_rows(const struct sim_rowset *one, const struct sim_rowset *other) {
    struct sim_rowset rest = sim_rows_subtract(one, other), common = sim_rows_subtract(one, &rest);
    sim_rows_free(&rest);
    return common;
}

static void report(struct upgrade *u, enum sim_finding_kind kind, int64_t number) {
    sim_subject_find(u->subject, kind, number, text_terminate(&u->text));
    u->text.len = 0;
    if (kind != SIM_FOUND_STATE_COMPARED) {
        u->outcome = sim_worse(u->outcome, kind == SIM_FOUND_MISMATCH ? SIM_VIOLATED : SIM_UNKNOWN);
    }
}

/* --- entities --------------------------------------------------------------------------------- */

/* Of the keys of one value type that the old build stores. */
struct census {
    size_t kept;    /* by the new build */
    size_t lost;    /* those of them that the sink lacks */
    size_t dropped; /* by the new build */
    wg_key lost_key, dropped_key;
};

/* Returns how many are kept in all. */
static size_t take_census(const struct upgrade *u, struct census types[static UINT8_MAX + 1]) {
    json_t *of_old = sim_rows_keys(u->of_old), *of_new = sim_rows_keys(u->of_new);
    json_t *stored = sim_rows_keys(u->state);
    size_t kept = 0;
    for (size_t i = 0; i < u->feed->count; i++) {
        const struct wg_record *record = &u->feed->records[i]->record;
        struct census *type = &types[record->value_type];
        char key[24];
        snprintf(key, sizeof key, "%lld", (long long)record->key);
        if (json_object_del(of_old, key) != 0) {
            continue;
        }
        bool is_kept = sim_set_has(of_new, key);
        type->kept += is_kept;
        kept += is_kept;
        if (!is_kept || !sim_set_has(stored, key)) {
            ++*(is_kept ? &type->lost : &type->dropped);
            *(is_kept ? &type->lost_key : &type->dropped_key) = record->key;
        }
    }
    json_decref(of_old);
    json_decref(of_new);
    json_decref(stored);
    return kept;
}

static void describe_keys(struct upgrade *u, uint8_t type, size_t count, wg_key example,
                          const char *what) {
    const char *name = wg_value_type_name(type);
    text_format(&u->text, "%zu %s key(s) %s, such as %lld", count,
                name != NULL ? name : "other", what, (long long)example);
}

/* As elsewhere, omitting a whole value type is a decision. Returns whether any key was checked. */
static bool check_entities(struct upgrade *u) {
    struct census types[UINT8_MAX + 1] = {{0}};
    bool keeps_some = take_census(u, types) > 0, is_checked = keeps_some;
    for (unsigned i = 0; i <= UINT8_MAX; i++) {
        const struct census *type = &types[i];
        if (type->lost > 0) {
            describe_keys(u, (uint8_t)i, type->lost, type->lost_key,
                          "that both builds store are missing");
            report(u, SIM_FOUND_MISMATCH, SIM_MISMATCH_LOST_IN_UPGRADE);
        }
        if (type->dropped == 0) {
            continue;
        }
        describe_keys(u, (uint8_t)i, type->dropped, type->dropped_key,
                      "are stored only by the old build");
        if (keeps_some && (type->kept == 0 || u->subject->options->selects_by.count > 0)) {
            report(u, SIM_FOUND_STATE_NOT_CHECKED, SIM_UNCHECKED_UPGRADE);
        } else {
            report(u, SIM_FOUND_MISMATCH, SIM_MISMATCH_DROPPED_BY_UPGRADE);
            is_checked = true;
        }
    }
    return is_checked;
}

/* --- rows ------------------------------------------------------------------------------------- */

/* Both reference runs have the same clock and batches, so a third tells which rows are stable.
 * Returns whether any row with data was checked. */
static bool check_rows(struct upgrade *u) {
    const struct sim_reference *varied =
        sim_reference_run(u->subject, u->feed, SIM_REFERENCE_VARIED, u->state);
    struct sim_rowset common = common_rows(u->of_old, u->of_new);
    struct sim_rowset stable = common_rows(&common, &varied->state);
    struct sim_rowset missing = sim_rows_subtract(&stable, u->state);
    bool is_checked = missing.count > 0 || sim_data_rows(&stable, NULL) > 0;
    if (missing.count > 0) {
        text_format(&u->text, "the sink lacks %zu row(s) that both builds store: ", missing.count);
        sim_rows_quote(&missing, u->subject->scenario->secrets, &u->text);
        report(u, SIM_FOUND_MISMATCH, SIM_MISMATCH_LOST_IN_UPGRADE);
    }
    sim_rows_free(&common);
    sim_rows_free(&stable);
    sim_rows_free(&missing);
    return is_checked;
}

/* A complete migration leaves what the new build alone would have stored. */
static void conclude(struct upgrade *u, bool is_checked) {
    struct sim_rowset other = sim_rows_subtract(u->state, u->of_new);
    bool is_migrated = sim_rows_equal(u->state, u->of_new);
    if (is_checked || is_migrated) {
        report(u, SIM_FOUND_STATE_COMPARED, 0);
    }
    if (!is_migrated) {
        text_add(&u->text, is_checked ? "only keys and the rows on which both builds agree were "
                                        "compared"
                                      : "the two builds store no key and no row in common");
        text_add(&u->text, other.count > 0 ? "; the new build alone would not store " : "");
        sim_rows_quote(&other, u->subject->scenario->secrets, &u->text);
        report(u, SIM_FOUND_STATE_NOT_CHECKED,
               is_checked ? SIM_UNCHECKED_UPGRADE : SIM_UNCHECKED_STATE_NOT_COMPARED);
    }
    sim_rows_free(&other);
}

/* A build that stores nothing may not even create its table. */
static bool has_state(struct upgrade *u, const struct sim_reference *run, const char *build) {
    if (run->problem[0] == '\0' || run->is_absent) {
        return true;
    }
    if (run->is_blamed) {
        u->outcome = sim_check_result(u->subject, run);
    } else {
        text_format(&u->text, "with the %s build alone, %s", build, run->problem);
        report(u, SIM_FOUND_STATE_NOT_CHECKED, SIM_UNCHECKED_STATE_WITHOUT_REFERENCE);
    }
    return false;
}

enum sim_outcome sim_check_upgrade(struct sim_study *study, struct sim_subject *old_build) {
    struct sim_subject *new_build = study->subject;
    const struct sim_feed *feed = study->feed;
    const struct sim_rowset *state = &study->state;
    const struct sim_reference *of_old =
        sim_reference_run(old_build, feed, SIM_REFERENCE_PLAIN, state);
    const struct sim_reference *of_new =
        sim_reference_run(new_build, feed, SIM_REFERENCE_PLAIN, state);
    struct upgrade u = {new_build, feed, &of_old->state, &of_new->state, state, {0}, SIM_HELD};
    bool has_both = has_state(&u, of_old, "old") && has_state(&u, of_new, "new");
    bool is_same = has_both && sim_rows_equal(u.of_old, u.of_new);
    if (has_both && of_old->state_changed && !of_new->state_changed) {
        report(&u, SIM_FOUND_STATE_COMPARED, 0);
        text_format(&u.text, "the new build stores nothing, but the old one %zu row(s): ",
                    u.of_old->count);
        sim_rows_quote(u.of_old, new_build->scenario->secrets, &u.text);
        report(&u, SIM_FOUND_MISMATCH, SIM_MISMATCH_DROPPED_BY_UPGRADE);
    } else if (has_both && !is_same) {
        bool has_entities = check_entities(&u);
        conclude(&u, check_rows(&u) || has_entities);
    }
    text_free(&u.text);
    return is_same ? sim_compare_state(study) : u.outcome;
}
