/* See moments.h. */
#include "sim/storage_checks/moments.h"

#include "sim/storage_checks/checks/checks.h"
#include "sim/storage_checks/experiments/recorder.h"
#include "sim/world/spec/trigger_table.h"

enum { KILLS_MAX = 4, MOMENTS_MAX = 24, FIRST_ACKS = 8, ACKS_APART = 5 };

/* A second delivery may take a row back to an earlier state, until it has passed the first. */
static struct sim_feed acknowledged_feed(const struct sim_subject *subject,
                                         const struct sim_judges *judges) {
    struct sim_feed feed = sim_settled_feed(subject, judges);
    size_t kept = 0;
    for (size_t i = 0; i < feed.count; i++) {
        const struct sim_offered_record *each = feed.records[i];
        const struct sim_offered_partition *log = &subject->offered.partitions[each->partition - 1];
        if (log->acknowledged >= log->repeated || each->record.position <= log->acknowledged) {
            feed.records[kept++] = each;
        }
    }
    feed.count = kept;
    return feed;
}

static bool note_moment(struct sim_subject *subject, const struct sim_judges *judges,
                        bool is_kill) {
    struct sim_rowset rows;
    char why[400];
    if (!sim_sink_has_tables(&subject->sink) || subject->model == NULL ||
        subject->model->entities == 0 ||
        sim_sink_read(subject, subject->run, &rows, why, sizeof why) != SIM_READ_OK) {
        return false;
    }
    struct sim_sink_moment moment = {NULL, acknowledged_feed(subject, judges),
                                     sim_feed_of(&subject->offered), is_kill};
    sim_record_log("acknowledged", &moment.acknowledged);
    sim_record_log(is_kill ? "kill" : "moment", &moment.offered);
    sim_add_moment(subject, moment, &rows);
    sim_rows_free(&rows);
    return true;
}

void sim_note_kill(struct sim_subject *subject, const struct sim_judges *judges) {
    if (subject->kills++ < KILLS_MAX) {
        note_moment(subject, judges, true);
    }
}

/* Reading is not free, so it is left to plain runs, and to those that are about acknowledgements.
 * A single fault is one of the hundreds that a card tries on the same log. */
static bool wants_moments(const struct sim_scenario *s) {
    bool is_about_acks = false;
    for (uint32_t i = 0; i < s->fault_count; i++) {
        is_about_acks |= s->faults[i].trigger == SIM_AFTER_EVENT &&
                         s->faults[i].event == SIM_TRIGGER_EXPORTER_ACK;
    }
    if (s->fault_count > 0) {
        return is_about_acks && s->fault_count > 1;
    }
    bool is_plain = s->contract_check == SIM_CHECK_NOTHING ||
                    s->contract_check == SIM_CHECK_STRICT_CONFIGURATION; /* follows the run */
    return s->step_count == 0 && !s->nemesis.on && is_plain && s->stand_in_count == 0 &&
           s->rewrites == NULL;
}

static bool may_be_of_instance(const struct sim_subject *subject, wg_position position) {
    const struct sim_offered_record *offered = sim_offered_find(&subject->offered, 1, position);
    wg_key instance = 0;
    if (offered != NULL) {
        sim_selection_hash(subject, offered, &instance);
    }
    return offered == NULL || instance > 0;
}

static void note_progress(struct sim_subject *subject, const struct sim_judges *judges,
                          const struct wg_plugin_call *call) {
    struct sim_offered_partition *log = &subject->offered.partitions[call->partition - 1];
    wg_position position = call->record->position;
    log->acknowledged = call->last_position > 0 ? call->last_position : 0;
    if (position > log->repeated &&
        sim_judges_is_settled(judges, subject->index, call->partition, position)) {
        log->repeated = position;
    }
    subject->has_metadata |= call->metadata.len > 0;
}

/* An exporter that holds a lock between its calls would delay each reading. */
void sim_note_export(struct sim_subject *subject, const struct sim_judges *judges,
                     const struct wg_plugin_call *call) {
    note_progress(subject, judges, call);
    if (call->partition != 1 || call->last_position <= subject->acknowledged ||
        subject->has_metadata || subject->readings >= MOMENTS_MAX ||
        !wants_moments(subject->scenario)) {
        return;
    }
    subject->acknowledged = call->last_position;
    if (subject->acks == 0 && !may_be_of_instance(subject, call->last_position)) {
        return; /* a log may begin with a hundred records of identities */
    }
    if (++subject->acks <= FIRST_ACKS || subject->acks % ACKS_APART == 0) {
        subject->readings += note_moment(subject, judges, false) ? 1 : MOMENTS_MAX;
    }
}
