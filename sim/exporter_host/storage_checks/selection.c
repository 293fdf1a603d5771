/* A record is left out on purpose if two fault-free runs both leave it out, together with every
 * other record of some group: its record type, value type or intent, or the value of a property by
 * which exporters commonly select (selection.h).
 *
 * One record alone proves no rule, and neither do the first record of a partition or records with
 * unusual text or size: those are what faulty exporters drop. With `state`, which checks what was
 * stored instead, no rule is required for ordinary records, unless the order of their timestamps
 * is why they are left out. */
#include "sim/exporter_host/storage_checks/selection.h"

#include "sim/exporter_host/isolation/lenient_json.h"
#include "sim/exporter_host/sink_access/plugin_contents.h"
#include "sim/exporter_host/storage_checks/reference.h"
#include "sim/exporter_host/storage_checks/timestamp_order.h"
#include "sim/judges/stored.h"
#include "sim/world/spec/storage.h"

#include <stdio.h>
#include <stdlib.h>

static const char *const properties[] = {"bpmnElementType", "bpmnEventType", "bpmnProcessId",
                                         "tenantId",        "elementId",     "type",
                                         "errorType",       "name"};
enum { BY_RECORD_TYPE, BY_VALUE_TYPE, BY_INTENT, BY_PROPERTY };
enum { GROUPS = BY_PROPERTY + sizeof properties / sizeof properties[0] };
enum { LARGE_RECORD = 16 << 10, NAMED_BYTES = 300 };

struct candidate {
    const struct sim_offered_record *offered;
    bool is_dropped, is_ordinary, is_first;
    char *groups[GROUPS]; /* their names; NULL = the record has no such property */
    const char *rule;     /* the group that explains why it is dropped, or NULL */
    bool is_trusted;      /* others of that group are stored, so only `state` excuses it */
};

struct census {
    struct candidate *candidates;
    size_t count;
    json_t *groups; /* name -> [stored, dropped, dropped ordinary ones, ... that are not first] */
};
enum { STORED, DROPPED, ORDINARY, TELLING, COUNTS };

static bool holds(const struct sim_reference *reference, const struct sim_offered_record *offered) {
    struct sim_stored key = {offered->partition, offered->record.position};
    return reference->stored_count > 0 && bsearch(&key, reference->stored, reference->stored_count,
                                                  sizeof key, sim_stored_compare);
}

static bool is_ordinary(text_view json) {
    for (size_t i = 0; i < json.len; i++) {
        if ((unsigned char)json.ptr[i] >= 0x7f ||
            (json.ptr[i] == '\\' && i + 1 < json.len && json.ptr[i + 1] == 'u')) {
            return false;
        }
    }
    return json.len > 0 && json.len < LARGE_RECORD;
}

static char *name_of(const char *first, const char *second, const char *third) {
    struct text name = {0};
    text_format(&name, "%s %s%s%s", first, second, third[0] == '\0' ? "" : " ", third);
    return text_terminate(&name);
}

static const char *member(const json_t *object, const char *name) {
    const char *text = json_string_value(json_object_get(object, name));
    return text != NULL ? text : "?";
}

static void describe(struct candidate *candidate) {
    struct text json = {0};
    sim_offered_json(candidate->offered, &json);
    json_t *record = sim_json_lenient(text_all(&json), 0);
    const char *value_type = member(record, "valueType");
    char *type = name_of(member(record, "recordType"), value_type, "");
    candidate->is_ordinary = is_ordinary(text_all(&json));
    candidate->groups[BY_RECORD_TYPE] = name_of("every", member(record, "recordType"), "");
    candidate->groups[BY_VALUE_TYPE] = name_of("every", value_type, "record");
    candidate->groups[BY_INTENT] = name_of(type, member(record, "intent"), "");
    for (size_t i = BY_PROPERTY; i < GROUPS; i++) {
        const char *property = properties[i - BY_PROPERTY];
        const json_t *value = json_object_get(json_object_get(record, "value"), property);
        if (json_is_string(value)) {
            char *with = name_of(type, "with", property);
            candidate->groups[i] = name_of(with, json_string_value(value), "");
            free(with);
        }
    }
    free(type);
    json_decref(record);
    text_free(&json);
}

static json_int_t count_of(const struct census *census, const char *group, size_t which) {
    return json_integer_value(json_array_get(json_object_get(census->groups, group), which));
}

static void count_in(struct census *census, const char *group, const struct candidate *candidate) {
    bool is_ordinary_drop = candidate->is_dropped && candidate->is_ordinary;
    const bool adds[COUNTS] = {!candidate->is_dropped, candidate->is_dropped, is_ordinary_drop,
                               is_ordinary_drop && !candidate->is_first};
    json_t *counts = sim_must(json_array());
    for (size_t i = 0; i < COUNTS; i++) {
        json_array_append_new(counts, json_integer(count_of(census, group, i) + adds[i]));
    }
    json_object_set_new(census->groups, group, counts);
}

static void add_to_groups(struct census *census, struct candidate *candidate) {
    describe(candidate);
    for (size_t k = 0; k < GROUPS; k++) {
        if (candidate->groups[k] != NULL) {
            count_in(census, candidate->groups[k], candidate);
        }
    }
}

/* false: the two runs do not drop the same records, or drop none. */
static bool take_census(struct census *census, const struct sim_feed *feed,
                        const struct sim_reference *plain, const struct sim_reference *varied) {
    size_t dropped = 0;
    for (size_t i = 0; i < feed->count; i++) {
        struct candidate *candidate = &census->candidates[census->count++];
        candidate->offered = feed->records[i];
        candidate->is_first =
            i == 0 || feed->records[i - 1]->partition != feed->records[i]->partition;
        candidate->is_dropped = !holds(plain, feed->records[i]);
        if (candidate->is_dropped == holds(varied, feed->records[i])) {
            return false;
        }
        dropped += candidate->is_dropped;
        add_to_groups(census, candidate);
    }
    return dropped > 0;
}

/* Returns whether the rule has enough records to be more than chance. */
static bool find_rule(const struct census *census, struct candidate *candidate, bool has_state) {
    bool is_proven = false;
    for (size_t i = 0; i < GROUPS; i++) {
        const char *group = candidate->groups[i];
        if (group != NULL && count_of(census, group, STORED) == 0 &&
            (i < BY_PROPERTY || count_of(census, group, ORDINARY) > 0)) {
            candidate->rule = candidate->rule != NULL ? candidate->rule : group;
            is_proven = is_proven || count_of(census, group, TELLING) >= 2;
        }
    }
    if (candidate->rule == NULL && has_state &&
        count_of(census, candidate->groups[BY_INTENT], ORDINARY) > 0) {
        candidate->rule = candidate->groups[BY_INTENT];
        candidate->is_trusted = true;
    }
    return is_proven || has_state;
}

static bool is_systematic(struct census *census, bool has_state) {
    bool is_proven = false;
    for (size_t i = 0; i < census->count; i++) {
        struct candidate *candidate = &census->candidates[i];
        if (candidate->is_dropped) {
            is_proven = find_rule(census, candidate, has_state) || is_proven;
            if (candidate->rule == NULL && !has_state) {
                return false;
            }
        }
    }
    return is_proven;
}

static void report(struct sim_subject *subject, const struct census *census) {
    struct sim_finding finding = {.kind = SIM_FOUND_UNSELECTED, .exporter = subject->index};
    struct text text = {0};
    json_t *named = sim_must(json_object());
    int64_t count = 0;
    size_t unnamed = 0;
    text_add(&text, "the exporter does not store these records in a fault-free run either: ");
    size_t start = text.len;
    for (size_t i = 0; i < census->count; i++) {
        const struct candidate *candidate = &census->candidates[i];
        if (candidate->rule == NULL) {
            continue;
        }
        finding.partition = candidate->offered->partition;
        finding.number = candidate->offered->record.position;
        sim_findings_add(subject->findings, finding, "");
        count++;
        if (json_object_get(named, candidate->rule) != NULL) {
            continue;
        }
        json_object_set_new(named, candidate->rule, json_true());
        if (text.len - start + strlen(candidate->rule) > NAMED_BYTES) {
            unnamed++;
        } else {
            text_format(&text, "%s%s", text.len == start ? "" : ", ", candidate->rule);
        }
    }
    if (unnamed > 0) {
        text_format(&text, " and %zu more kind(s)", unnamed);
    }
    finding = (struct sim_finding){
        .kind = SIM_FOUND_SELECTION, .exporter = subject->index, .number = count};
    sim_findings_add(subject->findings, finding, text_terminate(&text));
    json_decref(named);
    text_free(&text);
}

static void census_done(struct census *census) {
    for (size_t i = 0; i < census->count; i++) {
        for (size_t k = 0; k < GROUPS; k++) {
            free(census->candidates[i].groups[k]);
        }
    }
    free(census->candidates);
    json_decref(census->groups);
}

static bool trusts_some(const struct census *census) {
    for (size_t i = 0; i < census->count; i++) {
        if (census->candidates[i].is_trusted) {
            return true;
        }
    }
    return false;
}

/* Timestamps repeat and go backwards, so they cannot tell a new record from a duplicate. Records
 * that are stored once their timestamps rise count as lost, unless others are then left out in
 * their place, as when an exporter samples by time. */
static void distrust_drops_by_time(struct sim_subject *subject, const struct sim_feed *feed,
                                   struct census *census) {
    const struct sim_reference *rising =
        trusts_some(census) ? sim_run_with_rising_times(subject, feed) : NULL;
    struct candidate *end = census->candidates + census->count;
    if (rising == NULL) {
        return;
    }
    for (const struct candidate *each = census->candidates; each < end; each++) {
        if (!each->is_dropped && !holds(rising, each->offered)) {
            return;
        }
    }
    for (struct candidate *each = census->candidates; each < end; each++) {
        each->rule = holds(rising, each->offered) ? NULL : each->rule;
    }
}

static void judge(struct sim_subject *subject, const struct sim_feed *feed,
                  const struct sim_reference *plain, const struct sim_reference *varied) {
    struct census census = {sim_must_zeros(feed->count * sizeof *census.candidates), 0,
                            sim_must(json_object())};
    if (take_census(&census, feed, plain, varied) &&
        is_systematic(&census, plain->state_changed)) {
        distrust_drops_by_time(subject, feed, &census);
        report(subject, &census);
    }
    census_done(&census);
}

/* Without a reference run, the run's own storage must tell. A missing record that some rule could
 * explain is not reported as lost; any other would be lost whatever the reference run showed. */
static void doubt_losses(struct sim_subject *subject, const struct sim_judges *judges,
                         const struct sim_feed *feed, const char *problem) {
    struct census census = {sim_must_zeros(feed->count * sizeof *census.candidates), 0,
                            sim_must(json_object())};
    for (size_t i = 0; i < feed->count; i++) {
        wg_partition_id partition = feed->records[i]->partition;
        wg_position position = feed->records[i]->record.position;
        if (sim_judges_is_settled(judges, subject->index, partition, position)) {
            struct candidate *candidate = &census.candidates[census.count++];
            candidate->offered = feed->records[i];
            candidate->is_dropped = sim_judges_is_lost(judges, subject->index, partition, position);
            add_to_groups(&census, candidate);
        }
    }
    struct sim_finding finding = {.kind = SIM_FOUND_DOUBTFUL_LOSS, .exporter = subject->index};
    int64_t count = 0;
    for (struct candidate *each = census.candidates; each < census.candidates + census.count;
         each++) {
        if (each->is_dropped) {
            find_rule(&census, each, subject->options->state != NULL);
        }
        if (each->rule != NULL) {
            finding.partition = each->offered->partition;
            finding.number = each->offered->record.position;
            sim_findings_add(subject->findings, finding, "");
            count++;
        }
    }
    struct text text = {0};
    text_format(&text, "%s; so it is unknown whether the exporter omits records on purpose",
                problem);
    finding = (struct sim_finding){
        .kind = SIM_FOUND_SELECTION, .exporter = subject->index, .number = count};
    sim_findings_add(subject->findings, finding, text_terminate(&text));
    text_free(&text);
    census_done(&census);
}

static bool drops_some(const struct sim_reference *reference, const struct sim_feed *feed) {
    for (size_t i = 0; i < feed->count; i++) {
        if (!holds(reference, feed->records[i])) {
            return reference->stored_count > 0 || reference->state_changed;
        }
    }
    return false;
}

bool sim_check_selection(struct sim_subject *subject, const struct sim_judges *judges,
                         const struct sim_feed *feed, char *message, size_t size) {
    const struct sim_reference *last = sim_reference_run(subject, feed, SIM_REFERENCE_PLAIN, NULL);
    if (last->problem[0] == '\0' && drops_some(last, feed)) {
        const struct sim_reference *plain = last;
        last = sim_reference_run(subject, feed, SIM_REFERENCE_VARIED, NULL);
        if (last->problem[0] == '\0') {
            judge(subject, feed, plain, last);
        }
    }
    if (last->is_misconfigured) {
        snprintf(message, size, "%s", last->problem);
    } else if (last->has_failed) {
        doubt_losses(subject, judges, feed, last->problem);
    }
    return !last->is_misconfigured;
}
