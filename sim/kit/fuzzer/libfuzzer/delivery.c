/* See delivery.h. A plugin first gets only a little time to catch up. If that is not enough,
 * further plays tell a bug from a habit, such as ignoring some records. */
#include "sim/kit/fuzzer/libfuzzer/delivery.h"

#include "sim/exporter_host/stand_ins.h"
#include "sim/kit/fuzzer/libfuzzer/records.h"
#include "sim/kit/fuzzer/libfuzzer/witness.h"
#include "sim/kit/target/command.h"

#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/param.h>
#include <sys/socket.h>
#include <unistd.h>

enum { USUAL_ROUNDS = 12, PATIENT_TRIES = 2, MOST_TWINS = 8 };
/* Work is counted in inputs. Reading the sink gets a tenth of it, most of that after failures. */
enum { WHOLE = 100, SHARE_WITH_FAILURE = 8, SHARE_WITHOUT = 2, HEAD_START = 60 };
enum { COST_OF_EXPECTING = 3 };
#define UNUSED_KEYS (INT64_C(1) << 40) /* above those of any history */

/* Unlike `write`, `send` cannot change a file, so it does not wait for the guard of files. */
void kit_ask_keeper(struct kit_worker *worker, enum kit_request request) {
    char byte = (char)request;
    if (send(worker->reset_socket, &byte, 1, 0) != 1 || read(worker->reset_socket, &byte, 1) != 1) {
        kit_worker_end(worker, KIT_ENDED_BY_SETUP, "the sink cannot be emptied or read");
    }
}

static struct kit_outcome_of_play outcome_of(struct kit_delivery *d, struct kit_play play) {
    d->play(&play);
    if (play.outcome.stall == KIT_CAUGHT_UP) {
        d->needed_rounds = MAX(d->needed_rounds, play.outcome.rounds);
    }
    return play.outcome;
}

static uint32_t usual_rounds(const struct kit_delivery *d) {
    return USUAL_ROUNDS + d->needed_rounds;
}

/* --- the sink --------------------------------------------------------------------------------- */

static bool may_read_sink(struct kit_delivery *d, bool was_hit) {
    d->credit[true] += SHARE_WITH_FAILURE;
    d->credit[false] += SHARE_WITHOUT;
    int64_t head_start = was_hit ? HEAD_START * WHOLE : 0;
    int64_t allowance = d->has_new_coverage() ? 2 * HEAD_START * WHOLE : 0;
    return d->worker->task != KIT_FUZZ || d->credit[was_hit] + head_start + allowance > 0;
}

static bool is_disturbed(const struct kit_play *play) {
    bool has_restart = false;
    for (uint32_t i = 0; i < play->life->count; i++) {
        has_restart |= play->life->steps[i].verb >= KIT_LIFE_RESTART;
    }
    return has_restart || play->outcome.was_hit;
}

/* Two more plays cost far less than a reference run, which then only examines a difference. */
static void expect_rows(struct kit_delivery *d, const struct kit_play *play) {
    struct kit_play calm = *play;
    calm.skips_failures = calm.skips_restarts = true;
    outcome_of(d, calm);
    kit_ask_keeper(d->worker, KIT_EXPECT_ROWS);
    outcome_of(d, *play);
    d->credit[play->outcome.was_hit] -= COST_OF_EXPECTING * WHOLE;
}

/* Returns whether the acknowledgements of that play have been compared with the sink. */
static bool compare_with_sink(struct kit_delivery *d, const struct kit_play *play) {
    struct kit_worker *worker = d->worker;
    bool expects_rows = !worker->lists_records && worker->task == KIT_FUZZ;
    if (worker->ledger.sees_sink || !worker->can_read_sink) {
        return worker->ledger.sees_sink;
    }
    if (!may_read_sink(d, play->outcome.was_hit) || (expects_rows && !is_disturbed(play))) {
        return false;
    }
    if (expects_rows) {
        expect_rows(d, play);
    }
    kit_ask_keeper(worker, KIT_READ_SINK);
    d->credit[play->outcome.was_hit] -= (int64_t)worker->reading.cost * WHOLE;
    if (worker->reading.ending != KIT_ENDED_WELL) {
        if (worker->reading.ending != KIT_ENDED_BY_SETUP) {
            kit_witness_conclude(worker->reading.ending, worker->damaged);
        }
        kit_worker_end(worker, worker->reading.ending, worker->reading.message);
    }
    return worker->reading.is_conclusive;
}

/* --- habits ----------------------------------------------------------------------------------- */

static const struct kit_life one_record = {{{.verb = KIT_LIFE_RECORD}}, 1};

static void use_new_key(struct wg_record *record) {
    record->key += record->key > 0 && record->key < INT64_MAX / 2 ? UNUSED_KEYS : 0;
}

/* Without any other record, or a failure. */
static bool acknowledges_alone(struct kit_delivery *d, const struct wg_record *record,
                               uint32_t rounds) {
    struct kit_outcome_of_play outcome =
        outcome_of(d, (struct kit_play){&one_record, &record, .rounds = rounds});
    return outcome.stall == KIT_CAUGHT_UP && outcome.position > 0;
}

static void try_as_ordinary(struct kit_delivery *d, text_view json) {
    struct sim_stand_in imported;
    char why[KIT_LIFE_WHY_BYTES];
    if (d->ordinary.memory != NULL || !kit_life_import(d->target, json, &imported, why)) {
        return;
    }
    struct wg_record *record = &imported.record;
    uint64_t *tried = &d->tried_intents[record->value_type];
    uint64_t bit = UINT64_C(1) << record->intent % 64;
    bool is_new = (*tried & bit) == 0 && sim_filter_takes(&d->target->traits.filter,
                                                          record->record_type, record->value_type);
    *tried |= is_new ? bit : 0;
    use_new_key(record);
    if (is_new &&
        acknowledges_alone(d, record, d->patient_tries++ < PATIENT_TRIES ? 0 : usual_rounds(d))) {
        struct kit_extra *extra = &d->worker->extra;
        d->ordinary = imported;
        extra->key = record->key;
        snprintf(extra->json, sizeof extra->json, "%.*s",
                 json.len < sizeof extra->json ? (int)json.len : 0, json.ptr);
    } else {
        free(imported.memory);
    }
}

static bool has_ordinary_record(struct kit_delivery *d, const struct kit_play *play) {
    static const char *const plain[] = {
        "{\"valueType\":\"JOB\",\"intent\":\"CREATED\",\"value\":{\"type\":\"task\"}}",
        "{\"valueType\":\"PROCESS_INSTANCE\",\"intent\":\"ELEMENT_ACTIVATED\"}"};
    for (size_t i = 0; i < KIT_COUNT(plain) && d->patient_tries == i; i++) {
        try_as_ordinary(d, text_of(plain[i]));
    }
    for (uint32_t i = 0; i < play->life->count; i++) {
        const struct wg_record *record = play->records[i];
        if (record != NULL &&
            (d->tried_intents[record->value_type] >> record->intent % 64 & 1) == 0) {
            try_as_ordinary(d, play->life->steps[i].json);
        }
    }
    return d->ordinary.memory != NULL;
}

/* --- stalls ----------------------------------------------------------------------------------- */

static void report_stall(const struct kit_delivery *d, const struct kit_outcome_of_play *outcome) {
    static const enum kit_ending endings[] = {[KIT_DOES_NOT_OPEN] = KIT_ENDED_BY_FAILING_OPEN,
                                              [KIT_REJECTS] = KIT_ENDED_BY_REJECTION,
                                              [KIT_DOES_NOT_ACKNOWLEDGE] = KIT_ENDED_BY_SILENCE};
    struct wg_phrase text =
        outcome->stall == KIT_DOES_NOT_OPEN
            ? wg_phrase("it keeps failing to open")
            : wg_phrase("it never acknowledges %s", kit_name_record(&outcome->first).text);
    if (outcome->stall == KIT_REJECTS) {
        struct wg_phrase rejected = kit_name_record(&outcome->record);
        text = outcome->first.position == outcome->position
                   ? wg_phrase("it keeps rejecting %s", rejected.text)
                   : wg_phrase("%s, and keeps rejecting %s", text.text, rejected.text);
    }
    d->worker->damaged = outcome->first.position;
    wg_phrase_add(&text, ", although %s",
                  outcome->was_hit ? "the failures have ended" : "no failure was injected");
    if (outcome->last_log.text[0] != '\0') {
        wg_phrase_add(&text, "; it last logged: %s", outcome->last_log.text);
    }
    kit_worker_end(d->worker, endings[outcome->stall], text.text);
}

static bool is_caused_by_failures(struct kit_delivery *d, struct kit_play play) {
    play.skips_failures = true;
    play.rounds = 2 * usual_rounds(d);
    return play.outcome.was_hit && outcome_of(d, play).stall == KIT_CAUGHT_UP;
}

/* Whether that record blocks the plugin by itself, but not with ordinary values. One that is only
 * ignored does not hold up the next. */
static bool is_blocked_by_values(struct kit_delivery *d, const struct wg_record *record) {
    struct sim_stand_in twin = {0};
    char why[KIT_LIFE_WHY_BYTES], *json = kit_life_line_of_twin(record);
    struct kit_play both = {&one_record, &record, .extra = &twin.record,
                            .rounds = 2 * usual_rounds(d)};
    bool is_blocked = json != NULL && kit_life_import(d->target, text_of(json), &twin, why);
    use_new_key(&twin.record);
    is_blocked = is_blocked && acknowledges_alone(d, &twin.record, both.rounds) &&
                 outcome_of(d, both).stall != KIT_CAUGHT_UP;
    free(twin.memory);
    free(json);
    return is_blocked;
}

/* A batch may fail for any of its records. A server may have limits, which the cluster knows. */
static bool has_blocking_record(struct kit_delivery *d, const struct kit_play *play) {
    bool has = false;
    if (d->target->log_only || play->outcome.was_refused) {
        return false;
    }
    for (uint32_t i = 0, tried = 0; !has && i < play->life->count && tried < MOST_TWINS; i++) {
        tried += play->records[i] != NULL;
        has = play->records[i] != NULL && is_blocked_by_values(d, play->records[i]);
    }
    return has;
}

/* A plugin may acknowledge a record that it ignores, or has stored before, only with a later one.
 * One that uses a simulated sink calls `skip` for those that it ignores. */
static bool may_wait_for_later_record(struct kit_delivery *d, const struct kit_play *play) {
    const struct kit_outcome_of_play *outcome = &play->outcome;
    return outcome->is_delivered_again ||
           !(d->worker->ledger.sees_sink ||
             (is_caused_by_failures(d, *play) &&
              acknowledges_alone(d, &outcome->record, 2 * usual_rounds(d))));
}

/* The first comparison has missed what only the extra record has acknowledged. That record could
 * change the rows of a projection, but is harmless in a list. */
static struct kit_outcome_of_play play_again(struct kit_delivery *d, struct kit_play play,
                                             bool *is_compared) {
    play.outcome = outcome_of(d, play);
    if (play.outcome.stall == KIT_CAUGHT_UP && play.extra != NULL && d->worker->lists_records) {
        *is_compared = compare_with_sink(d, &play) && *is_compared;
    }
    return play.outcome;
}

/* Returns whether it has caught up after all. false: the records may be to blame. */
static bool examine_stall(struct kit_delivery *d, struct kit_play play, bool *is_compared) {
    bool may_be_habit = false;
    if (play.outcome.stall == KIT_DOES_NOT_ACKNOWLEDGE && may_wait_for_later_record(d, &play)) {
        play.extra =
            !d->target->log_only && has_ordinary_record(d, &play) ? &d->ordinary.record : NULL;
        may_be_habit = play.extra == NULL;
    }
    if (may_be_habit || d->worker->may_need_history || play.outcome.was_refused) {
        play.rounds = 2 * usual_rounds(d);
        if (play_again(d, play, is_compared).stall == KIT_CAUGHT_UP) {
            return true;
        }
        if (may_be_habit || !(is_caused_by_failures(d, play) || has_blocking_record(d, &play))) {
            return false;
        }
    }
    play.rounds = 0;
    struct kit_outcome_of_play outcome = play_again(d, play, is_compared);
    if (outcome.stall == KIT_DOES_NOT_ACKNOWLEDGE && play.outcome.stall != outcome.stall) {
        play.outcome = outcome; /* it has taken the record after all */
        return examine_stall(d, play, is_compared);
    }
    if (outcome.stall != KIT_CAUGHT_UP && !outcome.had_slow_clock) {
        /* An error from which it has recovered matters only if the stall needs the failures. */
        play.outcome = outcome;
        if (outcome.has_outlived_log && outcome.last_log.text[0] != '\0' &&
            !is_caused_by_failures(d, play)) {
            outcome.last_log.text[0] = '\0';
        }
        report_stall(d, &outcome);
    }
    return outcome.stall == KIT_CAUGHT_UP;
}

/* --- one input -------------------------------------------------------------------------------- */

/* If the plugin turns out to need more rounds, the comparison has missed its acknowledgements. */
static bool check(struct kit_delivery *d, struct kit_play *play, bool *is_compared) {
    d->worker->restarts_at_end = play->restarts_at_end;
    play->rounds = usual_rounds(d);
    play->outcome = outcome_of(d, *play);
    *is_compared = compare_with_sink(d, play) && *is_compared;
    return play->outcome.stall == KIT_CAUGHT_UP ||
           (examine_stall(d, *play, is_compared) &&
            (usual_rounds(d) == play->rounds || check(d, play, is_compared)));
}

bool kit_check_delivery(struct kit_delivery *d, const struct kit_life *life,
                        const struct wg_record *const *records) {
    struct kit_input_counts *counts = &d->worker->counts;
    struct kit_play play = {.life = life, .records = records};
    bool is_compared = true;
    bool has_caught_up = check(d, &play, &is_compared);
    bool was_hit = play.outcome.was_hit;
    /* A search leaves this ending to the step `restart`. */
    if (d->worker->task != KIT_FUZZ && play.outcome.had_work_left) {
        play.restarts_at_end = true;
        has_caught_up &= check(d, &play, &is_compared);
    }
    counts->with_failures += was_hit || play.outcome.was_hit;
    counts->caught_up += has_caught_up;
    counts->undecided += !has_caught_up;
    counts->compared += is_compared;
    return has_caught_up;
}
