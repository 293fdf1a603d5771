/* The answer as JSON. */
#include "sim/sweep/capacity/answer.h"

#include "reports/result_json.h"
#include "sim/base/memory.h"

#include <jansson.h>

/* null if it is unknown or unbounded. */
static json_t *whole(double value) {
    return value < 0 ? json_null() : json_integer((json_int_t)(value + 0.5));
}

static json_t *nanoseconds(double seconds) {
    return seconds < 0 ? json_null() : json_integer((json_int_t)(seconds + 0.5) * WG_SECOND);
}

static json_t *rates_json(const struct capacity_rates *rates) {
    if (!rates->known) {
        return json_null();
    }
    return json_pack("{s:f, s:f, s:o, s:o, s:o, s:i, s:f}", "instances_per_second",
                     rates->instances, "records_per_second", rates->records, "export_rate",
                     whole(rates->exported > 0 ? rates->exported : CAPACITY_UNKNOWN),
                     "log_bytes_per_hour", whole(3600 * rates->log_bytes * rates->replicas),
                     "snapshot_bytes_per_hour", whole(3600 * rates->state.growth), "replicas",
                     (int)rates->replicas, "rejected_share", rates->rejected);
}

static json_t *instances_json(const struct capacity_rates *rates) {
    const struct capacity_state *state = &rates->state;
    if (!rates->known) {
        return json_null();
    }
    return json_pack("{s:o, s:o, s:o, s:b, s:f, s:o}", "count", whole(state->open), "lifetime_ns",
                     nanoseconds(state->lifetime), "bytes_each", whole(state->bytes_each), "stated",
                     state->is_stated, "endless_share", state->endless_share, "unsimulated_bytes",
                     whole(state->unsimulated));
}

static json_t *full_range_json(const struct capacity_forecast *f) {
    if (!f->is_borderline) {
        return json_null();
    }
    return json_pack("{s:o, s:o}", "min_ns", nanoseconds(f->full_earliest), "max_ns",
                     nanoseconds(f->full_latest));
}

/* By the key of the figure. */
static json_t *ranges_json(const struct capacity_forecast *f, bool has_steady) {
    static const struct {
        const char *key;
        json_t *(*of)(double value);
    } rows[CAPACITY_RANGES] = {{"steady_bytes", whole},
                               {"peak_with_needed_disk_bytes", whole},
                               {"longest_outage_ns", nanoseconds},
                               {"catch_up_ns", nanoseconds},
                               {"catch_up_with_needed_disk_ns", nanoseconds}};
    json_t *object = sim_must(json_object());
    for (uint32_t i = 0; i < CAPACITY_RANGES; i++) {
        if (f->ranges[i].is_wide && (has_steady || i != CAPACITY_STEADY)) {
            json_object_set_new(object, rows[i].key,
                                json_pack("{s:o, s:o}", "min", rows[i].of(f->ranges[i].low), "max",
                                          rows[i].of(f->ranges[i].high)));
        }
    }
    return object;
}

static json_t *outage_json(const struct capacity_answer *answer,
                           const struct capacity_forecast *f) {
    if (f->outage == 0) {
        return json_null();
    }
    bool is_unknown =
        f->longest_outage < 0 || (!f->fills_disk && capacity_note_against_disks(answer) != 0);
    json_t *fills_disk = is_unknown ? json_null() : json_boolean(f->fills_disk);
    json_t *catches_up = f->catch_up_with_room == CAPACITY_UNKNOWN
                             ? json_null()
                             : json_boolean(f->catch_up_with_room != CAPACITY_NEVER);
    return json_pack("{s:o, s:o, s:o, s:o, s:o, s:o}", "duration_ns", nanoseconds(f->outage),
                     "fills_disk", fills_disk, "catches_up", catches_up, "catch_up_ns",
                     nanoseconds(f->catch_up), "catch_up_with_needed_disk_ns",
                     nanoseconds(f->catch_up_with_room), "peak_with_needed_disk_bytes",
                     whole(f->exact_peak));
}

static json_t *duplicates_json(const struct capacity_answer *answer) {
    json_t *list = sim_must(json_array());
    for (uint32_t e = 0; e < answer->scenario->exporter_count; e++) {
        struct capacity_duplicates range =
            capacity_duplicates_of(answer->scenario, &answer->rates, e);
        enum capacity_copies copies = answer->rates.exporters[e].copies;
        json_t *stores_twice = copies == CAPACITY_COPIES_UNKNOWN
                                   ? json_null()
                                   : json_boolean(copies == CAPACITY_STORES_TWICE);
        json_array_append_new(
            list, json_pack("{s:o, s:o, s:o, s:o, s:o, s:o}", "exporter",
                            wg_json_text(answer->scenario->exporters[e].id), "min",
                            whole(range.most < 0 ? range.most : 0), "typical", whole(range.typical),
                            "max", whole(range.most), "full_restart_max", whole(range.full_restart),
                            "stores_twice", stores_twice));
    }
    return list;
}

static json_t *holders_json(const struct capacity_answer *answer) {
    static const char *const keys[CAPACITY_HOLDERS] = {"backups", "exporters", "snapshots"};
    json_t *list = sim_must(json_array());
    for (uint32_t i = 0; i < CAPACITY_HOLDERS; i++) {
        if (answer->forecast.held[i] != 0) {
            json_array_append_new(list, json_pack("{s:s, s:o}", "holder", keys[i], "duration_ns",
                                                  nanoseconds(answer->forecast.held[i])));
        }
    }
    return list;
}

static json_t *sinks_json(const struct capacity_answer *answer) {
    json_t *list = sim_must(json_array());
    for (uint32_t e = 0; answer->rates.known && e < answer->scenario->exporter_count; e++) {
        json_t *sink = wg_growth_to_json(&answer->rates.exporters[e].sink);
        /* These describe the short run, and cannot be extrapolated. */
        json_object_del(json_object_get(sink, "task"), "largest_backlog");
        json_object_del(json_object_get(sink, "task"), "longest_delay_ns");
        json_array_append_new(list, sink);
    }
    return list;
}

static json_t *volumes_json(const struct capacity_stores *stores) {
    json_t *list = sim_must(json_array());
    for (uint32_t i = 0; i < stores->volume_count; i++) {
        const struct capacity_volume *volume = &stores->volumes[i];
        json_t *suffices = volume->needed == CAPACITY_UNKNOWN
                               ? json_null()
                               : json_boolean(!capacity_is_too_small(volume));
        json_array_append_new(list,
                              json_pack("{s:s, s:I, s:o, s:o, s:o}", "service", volume->service->id,
                                        "disk_bytes", (json_int_t)volume->service->disk_bytes,
                                        "steady_bytes", whole(volume->needed), "full_after_ns",
                                        nanoseconds(volume->full_after), "suffices", suffices));
    }
    return list;
}

static json_t *backups_json(const struct capacity_stores *stores) {
    const struct capacity_backups *backups = &stores->backups;
    return !stores->has_backups
               ? json_null()
               : json_pack("{s:o, s:o, s:o, s:o}", "kept", whole(backups->kept), "bytes_each",
                           whole(backups->each), "bytes", whole(backups->all), "discarded_ns",
                           nanoseconds(backups->discarded));
}

static json_t *changes_json(const struct capacity_answer *answer) {
    struct capacity_changes changes = capacity_changes_of(answer);
    json_t *list = sim_must(json_array());
    for (uint32_t i = 0; i < changes.count; i++) {
        const struct capacity_change *change = &changes.all[i];
        json_array_append_new(list, json_pack("{s:s, s:s, s:s, s:s, s:s}", "key", change->key,
                                              "deployment_key", change->deployment_key, "from",
                                              change->from.text, "to", change->to.text, "reason",
                                              change->reason.text));
    }
    return list;
}

static json_t *caveats_json(const struct capacity_answer *answer) {
    static const char *const figures[SIM_CAVEAT_FIGURES] = {"disk", "outage", "catch_up",
                                                            "duplicates", "sink"};
    static const char *const effects[] = {NULL, "higher", "lower", "unknown"};
    json_t *object = sim_must(json_object());
    for (uint32_t figure = 0; figure < SIM_CAVEAT_FIGURES; figure++) {
        json_t *list = sim_must(json_array());
        for (uint32_t i = 0; i < answer->note_count; i++) {
            const struct capacity_note *note = &answer->notes[i];
            if (note->effects[figure] != SIM_EFFECT_NONE) {
                json_array_append_new(list, json_pack("{s:s, s:o}", "real_value",
                                                      effects[note->effects[figure]], "text",
                                                      wg_json_text(note->text.text)));
            }
        }
        json_object_set_new(object, figures[figure], list);
    }
    return object;
}

static json_t *ignored_json(const struct capacity_answer *answer) {
    json_t *list = sim_must(json_array());
    for (uint32_t i = 0; i < answer->note_count; i++) {
        if (capacity_note_is_decisive(&answer->notes[i])) {
            json_array_append_new(list, wg_json_text(answer->notes[i].text.text));
        }
    }
    return list;
}

json_t *capacity_json(const struct capacity_answer *answer) {
    struct wg_phrase why = capacity_causes_phrase(answer);
    const struct capacity_forecast stated = capacity_stated_forecast(answer), *f = &stated;
    json_t *texts = sim_must(json_array());
    for (uint32_t i = 0; i < answer->note_count; i++) {
        json_array_append_new(texts, wg_json_text(answer->notes[i].text.text));
    }
    bool has_steady = capacity_note_against(answer, SIM_CAVEAT_DISK) == 0;
    json_t *exact_path =
        answer->exact_path != NULL ? wg_json_text(answer->exact_path) : json_null();
    const struct {
        const char *key;
        json_t *value;
    } fields[] = {{"schema", json_string("waggle.capacity/1")},
                  {"scenario", wg_json_text(answer->scenario->name)},
                  {"extrapolated_from", json_pack("{s:i, s:o}", "runs", (int)answer->rates.runs,
                                                  "load_ns", nanoseconds(answer->rates.load_time))},
                  {"measured", rates_json(&answer->rates)},
                  {"open_instances", instances_json(&answer->rates)},
                  {"disk_bytes", json_integer((json_int_t)answer->scenario->cluster.disk_bytes)},
                  {"steady_bytes", has_steady ? whole(f->steady) : json_null()},
                  {"steady_max_bytes", has_steady ? whole(f->steady_at_most) : json_null()},
                  {"snapshot_bytes", whole(f->snapshots)},
                  {"longest_outage_ns", nanoseconds(f->longest_outage)},
                  {"safe_outage_ns", nanoseconds(f->safe_outage)},
                  {"full_without_outage_ns",
                   nanoseconds(f->full_in_years > 0 ? f->full_in_years : f->full_without_outage)},
                  {"full_without_outage_range", full_range_json(f)},
                  {"outage", outage_json(answer, f)},
                  {"peak_bytes", whole(f->peak)},
                  {"needed_disk_bytes", whole(f->disk_needed)},
                  {"ranges", ranges_json(f, has_steady)},
                  {"failover_duplicates", duplicates_json(answer)},
                  {"rejects_from_start", json_boolean(f->rejects_from_start)},
                  {"log_held_by", holders_json(answer)},
                  {"sinks", sinks_json(answer)},
                  {"search_engines", volumes_json(&answer->stores)},
                  {"backups", backups_json(&answer->stores)},
                  {"growth_speeds_up", answer->rates.accelerates != NULL
                                           ? json_string(answer->rates.accelerates)
                                           : json_null()},
                  {"why", why.text[0] != '\0' ? wg_json_text(why.text) : json_null()},
                  {"changes", changes_json(answer)},
                  {"notes", texts},
                  {"ignored_settings", ignored_json(answer)},
                  {"caveats", caveats_json(answer)},
                  {"exact_run", json_pack("{s:o, s:o, s:o}", "path", exact_path, "outage_at_ns",
                                          nanoseconds(f->outage > 0 ? f->outage_at : -1), "load_ns",
                                          nanoseconds(f->load_until))}};
    json_t *object = sim_must(json_object());
    for (size_t i = 0; i < sizeof fields / sizeof fields[0]; i++) {
        json_object_set_new(object, fields[i].key, sim_must(fields[i].value));
    }
    return object;
}

void capacity_dump_json(json_t *object, FILE *out) {
    json_dumpf(object, out, JSON_INDENT(2) | JSON_REAL_PRECISION(6));
    fputc('\n', out);
    json_decref(object);
}
