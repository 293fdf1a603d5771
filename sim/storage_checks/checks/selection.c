/* A record is left out on purpose if two fault-free runs both leave it out, together with every
 * other record of some group: its record type, value type or intent, or the value of a property by
 * which exporters commonly select. The second run is not needed for groups that the
 * exporter also leaves out of the fixed log (profile.h).
 *
 * One record alone proves no rule, and neither do the first record of a partition or records with
 * unusual text or size: those are what faulty exporters drop. With the user's own `state`, which
 * checks what was stored instead, no rule is required for ordinary records, unless the order of
 * their timestamps is why they are left out. */
#include "sim/storage_checks/checks/checks.h"

#include "sim/exporter_host/isolation/lenient_json.h"
#include "sim/exporter_host/sink_access/plugin_contents.h"
#include "sim/storage_checks/experiments/profile.h"
#include "sim/sinks/model/model.h"
#include "waggle/base/hash.h"

#include <stdio.h>
#include <stdlib.h>
#include <sys/param.h>

static const char *const properties[] = {"bpmnElementType", "bpmnEventType", "bpmnProcessId",
                                         "tenantId",        "elementId",     "type",
                                         "errorType",       "name"};
enum { BY_RECORD_TYPE, BY_VALUE_TYPE, BY_INTENT, BY_PROPERTY };
enum { PROPERTIES = sizeof properties / sizeof properties[0] };
/* Each property forms a group with the value type, and a smaller one with the intent. */
enum { BY_DECLARATION = BY_PROPERTY + 2 * PROPERTIES, GROUPS };
enum { LARGE_RECORD = 16 << 10, NAMED_BYTES = 300 };

struct candidate {
    const struct sim_offered_record *offered;
    wg_key instance;
    bool is_dropped, is_ordinary, is_first;
    char *groups[GROUPS]; /* their names; NULL = the record has no such property */
    const char *rule;     /* the group that explains why it is dropped, or NULL */
    bool is_trusted;      /* others of that group are stored, so only `state` excuses it */
};

struct census {
    const struct sim_subject *subject;
    struct candidate *candidates;
    size_t count;
    json_t *groups; /* name -> [stored, dropped, dropped ordinary ones, ... that are not first] */
    bool stores_unusual;
};
enum { STORED, DROPPED, ORDINARY, TELLING, COUNTS };

bool sim_reference_holds(const struct sim_reference *run, const struct sim_offered_record *record) {
    struct sim_stored key = {record->partition, record->record.position};
    return run->stored_count > 0 &&
           bsearch(&key, run->stored, run->stored_count, sizeof key, sim_stored_compare);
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

/* Its values in all fields of `selectsBy`; NULL if it has none of them. */
static char *declared_group(const struct sim_patterns *declared, const json_t *record) {
    struct text name = {0};
    for (uint32_t i = 0; i < declared->count; i++) {
        const char *field = sim_declared_field(declared->items[i], member(record, "valueType"));
        const json_t *value = json_object_get(json_object_get(record, "value"), field);
        char *text = json_dumps(value != NULL ? value : json_object_get(record, field),
                                JSON_ENCODE_ANY | JSON_COMPACT);
        if (text != NULL) {
            text_format(&name, "%s with %s %s",
                        name.len == 0 ? member(record, "valueType") : " and", field, text);
        }
        free(text);
    }
    return name.len > 0 ? text_terminate(&name) : NULL;
}

static void describe(const struct sim_subject *subject, struct candidate *candidate) {
    struct text json = {0};
    sim_offered_json(candidate->offered, &json);
    json_t *record = sim_json_lenient(text_all(&json), 0);
    const char *value_type = member(record, "valueType");
    char *type = name_of(member(record, "recordType"), value_type, "");
    candidate->instance =
        json_integer_value(json_object_get(json_object_get(record, "value"), "processInstanceKey"));
    candidate->is_ordinary = is_ordinary(text_all(&json));
    candidate->groups[BY_RECORD_TYPE] = name_of("every", member(record, "recordType"), "");
    candidate->groups[BY_VALUE_TYPE] = name_of("every", value_type, "record");
    candidate->groups[BY_INTENT] = name_of(type, member(record, "intent"), "");
    candidate->groups[BY_DECLARATION] = declared_group(&subject->options->selects_by, record);
    for (size_t i = BY_PROPERTY; i < BY_DECLARATION; i++) {
        const char *property = properties[(i - BY_PROPERTY) % PROPERTIES];
        const char *kind = i < BY_PROPERTY + PROPERTIES ? type : candidate->groups[BY_INTENT];
        const json_t *value = json_object_get(json_object_get(record, "value"), property);
        if (json_is_string(value)) {
            char *with = name_of(kind, "with", property);
            candidate->groups[i] = name_of(with, json_string_value(value), "");
            free(with);
        }
    }
    free(type);
    json_decref(record);
    text_free(&json);
}

uint64_t sim_selection_hash(const struct sim_subject *subject,
                            const struct sim_offered_record *offered, wg_key *ret_instance) {
    struct candidate candidate = {.offered = offered};
    uint64_t hash = 0;
    describe(subject, &candidate);
    for (char **group = candidate.groups; group < candidate.groups + GROUPS; group++) {
        hash = *group != NULL ? wg_hash_bytes(*group, strlen(*group), hash) : hash;
        free(*group);
    }
    *ret_instance = candidate.instance;
    return hash;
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
    describe(census->subject, candidate);
    census->stores_unusual |= !candidate->is_dropped && !candidate->is_ordinary;
    for (size_t k = 0; k < GROUPS; k++) {
        if (candidate->groups[k] != NULL) {
            count_in(census, candidate->groups[k], candidate);
        }
    }
}

static bool drop_the_same(const struct sim_subject *subject, const struct sim_feed *feed,
                          const struct sim_reference *one, const struct sim_reference *other) {
    struct sim_ageing ageing = {0};
    size_t most = MAX(one->stored_count, other->stored_count);
    for (size_t i = 0; i < feed->count; i++) {
        const struct sim_offered_record *each = feed->records[i];
        while (sim_reference_holds(one, each) != sim_reference_holds(other, each) &&
               !sim_has_aged_out(&ageing, each)) {
            if (!sim_learn_ageing(subject, feed, SIM_END_OF_REFERENCES, most, &ageing)) {
                return false;
            }
        }
    }
    return true;
}

static void take_census(struct census *census, const struct sim_feed *feed,
                        const struct sim_reference *plain) {
    for (size_t i = 0; i < feed->count; i++) {
        struct candidate *candidate = &census->candidates[census->count++];
        candidate->offered = feed->records[i];
        candidate->is_first =
            i == 0 || feed->records[i - 1]->partition != feed->records[i]->partition;
        candidate->is_dropped = !sim_reference_holds(plain, feed->records[i]);
        add_to_groups(census, candidate);
    }
}

/* A command is the user's word that records are omitted on purpose. */
static bool has_own_state(const struct sim_subject *subject) {
    return subject->options->sink.has_state && subject->sink.source == SIM_SOURCE_COMMAND;
}

/* `rewrite` changes all records that have a name, so a group may have no ordinary record left. An
 * unusual process ID, for example, says nothing against a filter by element type. */
static bool may_be_all_unusual(const struct census *census, const char *group) {
    return census->subject->scenario->rewrites != NULL && is_ordinary(text_of(group));
}

/* Small groups may be empty by chance. They count only beside the check of the sample log. */
static bool can_be_rule(const struct census *census, size_t index, const char *group) {
    if (index < BY_PROPERTY || index == BY_DECLARATION) {
        return true;
    }
    return (count_of(census, group, ORDINARY) > 0 || may_be_all_unusual(census, group)) &&
           (index < BY_PROPERTY + PROPERTIES || sim_model_is_learned(census->subject->model));
}

/* Returns whether the rule has enough records to be more than chance. */
static bool find_rule(const struct census *census, struct candidate *candidate, bool has_state) {
    bool is_proven = false;
    for (size_t i = 0; i < GROUPS; i++) {
        const char *group = candidate->groups[i];
        if (group != NULL && count_of(census, group, STORED) == 0 &&
            can_be_rule(census, i, group)) {
            candidate->rule = candidate->rule != NULL ? candidate->rule : group;
            bool all_count = census->stores_unusual && may_be_all_unusual(census, group);
            is_proven = is_proven || i == BY_DECLARATION ||
                        count_of(census, group, all_count ? DROPPED : TELLING) >= 2;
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
    bool is_proven = sim_model_is_learned(census->subject->model);
    for (size_t i = 0; i < census->count; i++) {
        struct candidate *candidate = &census->candidates[i];
        if (candidate->is_dropped) {
            is_proven = find_rule(census, candidate, has_state) || is_proven;
            if (candidate->rule == NULL && !has_state && census->subject->model == NULL) {
                return false;
            }
        }
    }
    return is_proven;
}

/* Takes `text` over. */
static void report_records(const struct census *census, enum sim_finding_kind kind,
                           struct text *text) {
    struct sim_finding finding = {.kind = kind, .exporter = census->subject->index};
    int64_t count = 0;
    for (size_t i = 0; i < census->count; i++) {
        if (census->candidates[i].rule != NULL) {
            finding.partition = census->candidates[i].offered->partition;
            finding.number = census->candidates[i].offered->record.position;
            sim_findings_add(census->subject->findings, finding, "");
            count++;
        }
    }
    sim_subject_find(census->subject, SIM_FOUND_SELECTION, count, text_terminate(text));
    text_free(text);
}

static void report(const struct census *census) {
    struct text text = {0};
    json_t *named = sim_must(json_object());
    size_t unnamed = 0;
    text_add(&text, "the exporter does not store these records in a fault-free run either: ");
    size_t start = text.len;
    for (size_t i = 0; i < census->count; i++) {
        const struct candidate *candidate = &census->candidates[i];
        if (candidate->rule == NULL || sim_set_has(named, candidate->rule)) {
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
    report_records(census, SIM_FOUND_UNSELECTED, &text);
    json_decref(named);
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
        trusts_some(census) ? sim_reference_run(subject, feed, SIM_REFERENCE_RISING_TIMES, NULL)
                            : NULL;
    struct candidate *end = census->candidates + census->count;
    if (rising == NULL || sim_check_rising_result(subject, rising) != SIM_HELD) {
        return;
    }
    for (const struct candidate *each = census->candidates; each < end; each++) {
        if (!each->is_dropped && !sim_reference_holds(rising, each->offered)) {
            return;
        }
    }
    for (struct candidate *each = census->candidates; each < end; each++) {
        each->rule = sim_reference_holds(rising, each->offered) ? NULL : each->rule;
    }
}

static bool is_stored_at_first(struct sim_subject *subject, const struct sim_feed *feed,
                               size_t index) {
    struct sim_feed prefix = {feed->records, index + 1};
    const struct sim_reference *early = sim_reference_run(subject, &prefix, SIM_WITH_PREFIX, NULL);
    return early->problem[0] == '\0' && sim_reference_holds(early, feed->records[index]);
}

static bool has_later_record(const struct census *census, const struct candidate *first) {
    const struct candidate *each = first, *end = census->candidates + census->count;
    while (each < end && each->is_dropped) {
        each++;
    }
    return each < end && each->offered->partition == first->offered->partition;
}

/* A table's retention may exceed the sample log. */
static void excuse_expired(struct sim_subject *subject, const struct sim_feed *feed,
                           struct census *census) {
    bool is_old = false, is_proven = false;
    for (size_t i = 0; sim_model_is_learned(subject->model) && i < census->count; i++) {
        struct candidate *each = &census->candidates[i];
        is_old = (each->is_first ? has_later_record(census, each) : is_old) && each->is_dropped;
        if (is_old && each->rule == NULL) {
            if (!is_proven && (each->offered->partition != feed->records[0]->partition ||
                               !is_stored_at_first(subject, feed, i))) {
                return;
            }
            is_proven = true;
            each->rule = "the oldest, which it removes again";
        }
    }
}

static struct census census_for(const struct sim_subject *subject, const struct sim_feed *feed) {
    return (struct census){subject, sim_must_zeros(feed->count * sizeof(struct candidate)), 0,
                           sim_must(json_object()), false};
}

json_t *sim_omitted_groups(struct sim_subject *subject, const struct sim_feed *log) {
    const struct sim_reference *plain = sim_reference_run(subject, log, SIM_REFERENCE_PLAIN, NULL);
    const struct sim_reference *varied =
        plain->stored_count > 0 ? sim_reference_run(subject, log, SIM_REFERENCE_VARIED, NULL)
                                : NULL;
    struct census census = census_for(subject, log);
    json_t *omitted = sim_must(json_object());
    if (varied != NULL && drop_the_same(subject, log, plain, varied)) {
        take_census(&census, log, plain);
    }
    for (size_t i = 0; i < census.count; i++) {
        struct candidate *each = &census.candidates[i];
        if (each->is_dropped) {
            find_rule(&census, each, false);
        }
        if (each->rule != NULL) {
            sim_set_add(omitted, each->rule);
        }
    }
    census_done(&census);
    return omitted;
}

static json_t *learn_omissions(struct sim_subject *subject, const struct sim_feed *log, void *ctx) {
    (void)ctx;
    return sim_omitted_groups(subject, log);
}

static bool has_group_in(const struct candidate *candidate, const json_t *groups) {
    bool has = false;
    for (size_t k = 0; k < GROUPS && !has; k++) {
        has = candidate->groups[k] != NULL && sim_set_has(groups, candidate->groups[k]);
    }
    return has;
}

bool sim_is_in_groups(const struct sim_subject *subject, const struct sim_offered_record *record,
                      const json_t *groups) {
    struct candidate candidate = {.offered = record};
    describe(subject, &candidate);
    bool is_in = has_group_in(&candidate, groups);
    for (size_t k = 0; k < GROUPS; k++) {
        free(candidate.groups[k]);
    }
    return is_in;
}

static bool is_explained_by_profile(const struct census *census) {
    json_t *omitted = sim_profile_get(
        census->subject, (struct sim_profile_part){"omissions", learn_omissions, NULL});
    bool is_explained = true;
    for (size_t i = 0; i < census->count && is_explained; i++) {
        const struct candidate *each = &census->candidates[i];
        is_explained = !each->is_dropped || has_group_in(each, omitted);
    }
    json_decref(omitted);
    return is_explained;
}

/* Returns the last reference run that it has used. */
static const struct sim_reference *excuse_omissions(struct sim_subject *subject,
                                                    const struct sim_feed *feed,
                                                    const struct sim_reference *plain) {
    struct census census = census_for(subject, feed);
    take_census(&census, feed, plain);
    const struct sim_reference *last =
        is_explained_by_profile(&census)
            ? plain
            : sim_reference_run(subject, feed, SIM_REFERENCE_VARIED, NULL);
    if (last->problem[0] == '\0' && drop_the_same(subject, feed, plain, last) &&
        is_systematic(&census, plain->state_changed && has_own_state(subject))) {
        distrust_drops_by_time(subject, feed, &census);
        excuse_expired(subject, feed, &census);
        report(&census);
    }
    census_done(&census);
    return last;
}

/* Without a reference run, the run's own storage must tell. A missing record that some rule could
 * explain is not reported as lost; any other would be lost whatever the reference run showed. */
void sim_doubt_losses(struct sim_subject *subject, const struct sim_feed *feed,
                      const struct sim_reference *own, const char *problem) {
    struct census census = census_for(subject, feed);
    struct text text = {0};
    take_census(&census, feed, own);
    for (size_t i = 0; i < census.count; i++) {
        if (census.candidates[i].is_dropped) {
            find_rule(&census, &census.candidates[i], has_own_state(subject));
        }
    }
    text_format(&text, "%s; so it is unknown whether the exporter omits records on purpose",
                problem);
    report_records(&census, SIM_FOUND_DOUBTFUL_LOSS, &text);
    census_done(&census);
}

static bool drops_some(const struct sim_subject *subject, const struct sim_reference *reference,
                       const struct sim_feed *feed) {
    for (size_t i = 0; i < feed->count; i++) {
        if (!sim_reference_holds(reference, feed->records[i])) {
            return reference->stored_count > 0 || reference->state_changed ||
                   subject->options->selects_by.count > 0;
        }
    }
    return false;
}

static void excuse_cleaned_up(struct sim_subject *subject, const struct sim_feed *feed,
                              const struct sim_reference *plain) {
    struct sim_ageing ageing = {0};
    while (plain->stored_count > 0 &&
           sim_learn_ageing(subject, feed, SIM_END_OF_RUN, plain->stored_count, &ageing)) {
    }
    struct census census = census_for(subject, feed);
    for (size_t i = 0; i < feed->count; i++) {
        if (sim_has_aged_out(&ageing, feed->records[i])) {
            census.candidates[census.count++] =
                (struct candidate){feed->records[i], .rule = "cleaned up"};
        }
    }
    if (census.count > 0) {
        struct text text = {0};
        text_add(&text, "by this time, the exporter removes these records in a fault-free run too");
        report_records(&census, SIM_FOUND_UNSELECTED, &text);
    }
    census_done(&census);
}

const struct sim_reference *sim_find_omissions(struct sim_subject *subject,
                                               const struct sim_feed *feed) {
    const struct sim_reference *plain = sim_reference_run(subject, feed, SIM_REFERENCE_PLAIN, NULL);
    excuse_cleaned_up(subject, feed, plain);
    bool omits = plain->problem[0] == '\0' && drops_some(subject, plain, feed);
    return omits ? excuse_omissions(subject, feed, plain) : plain;
}
