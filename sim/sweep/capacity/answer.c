/* Puts a forecast into words and JSON, with notes on what it leaves out. */
#include "sim/sweep/capacity/answer.h"

#include "reports/result_json.h"
#include "reports/text.h"
#include "sim/base/memory.h"
#include "sim/run/cluster/costs.h"
#include "sim/sweep/capacity/numbers.h"

#include <jansson.h>
#include <stdlib.h>

#define HOUR 3600.0
#define DAY (24 * HOUR)
#define DAYS_FROM (3 * DAY)
#define NOTES_MAX 12u
#define NOTABLE_REJECTIONS 0.01
#define NOTABLE_LOAD 0.8 /* of the export rate */

struct notes {
    struct wg_phrase all[NOTES_MAX];
    uint32_t count;
};

static struct wg_phrase size_of(double bytes) {
    return bytes < 0 ? wg_phrase("%s", bytes == CAPACITY_NEVER ? "unbounded" : "unknown")
                     : wg_size((uint64_t)bytes);
}

/* With a decimal where whole units would be too coarse. */
static struct wg_phrase time_of(double seconds) {
    if (seconds < 0) {
        return wg_phrase("%s", seconds == CAPACITY_NEVER ? "never" : "unknown");
    }
    if (seconds >= DAYS_FROM) {
        return wg_phrase("%.1f days", seconds / DAY);
    }
    uint64_t tenths = (uint64_t)(seconds / HOUR * 10 + 0.5);
    return tenths > 100 && tenths % 10 != 0 ? wg_phrase("%.1f h", (double)tenths / 10)
                                            : wg_span((int64_t)(seconds + 0.5) * WG_SECOND);
}

/* For a time that must not be exceeded: rounded down to what time_of shows. */
static struct wg_phrase time_limit_of(double seconds) {
    double unit = seconds >= DAYS_FROM  ? DAY / 10
                  : seconds >= 2 * HOUR ? HOUR / 10
                  : seconds >= 600      ? 60
                  : seconds >= 120      ? 6
                                        : 1;
    return time_of(round_down(seconds / unit) * unit);
}

static struct wg_phrase count_of(double count) {
    return count < 10 ? wg_phrase("%.2g", count) : wg_count((uint64_t)(count + 0.5));
}

/* --- notes ------------------------------------------------------------------------------------ */

static void add_load_notes(const struct capacity_answer *answer, struct notes *notes) {
    const struct capacity_rates *rates = &answer->rates;
    const struct capacity_forecast *f = &answer->forecast;
    const struct sim_cluster_options *cluster = &answer->scenario->cluster;
    if (f->steady_at_most + (double)sim_disk_reserve(cluster) > (double)cluster->disk_bytes &&
        f->steady_at_most >= 0) {
        notes->all[notes->count++] = wg_phrase("the disks can fill up even without an outage");
    }
    if (rates->rejected >= NOTABLE_REJECTIONS) {
        notes->all[notes->count++] =
            wg_phrase("backpressure rejects %.0f %% of new instances even without an outage; the "
                      "figures are for the load that is accepted", 100 * rates->rejected);
    }
    if (rates->snapshot_growth > 0) {
        notes->all[notes->count++] =
            wg_phrase("instances keep waiting, so snapshots grow by %s an hour; the figures are "
                      "for the state after %s of load",
                      size_of(3600 * rates->snapshot_growth).text, time_of(f->sized_at).text);
    }
    if (rates->snapshot_growth > 0 || rates->lifetime > 0) {
        notes->all[notes->count++] =
            wg_phrase("snapshot sizes are the simulator's; published measurements give 6 to 7 KB "
                      "for each waiting instance, which you should add");
    }
    if (rates->keeps_waiting) {
        notes->all[notes->count++] = wg_phrase(
            "the work that instances do after their timers, about %s later, is not included",
            time_of(rates->lifetime).text);
    }
    if (rates->exported > rates->records && rates->records > NOTABLE_LOAD * rates->exported) {
        notes->all[notes->count++] = wg_phrase(
            "the load is close to the export rate, so the catch-up time is very uncertain");
    }
}

static struct notes notes_of(const struct capacity_answer *answer) {
    const struct sim_cluster_options *cluster = &answer->scenario->cluster;
    bool exports = answer->scenario->exporter_count > 0;
    struct notes notes = {.count = 0};
    if (answer->rates.problem.text[0] != '\0') {
        notes.all[notes.count++] = answer->rates.problem;
    }
    add_load_notes(answer, &notes);
    if (exports && answer->rates.known && answer->rates.exported == 0) {
        notes.all[notes.count++] =
            wg_phrase("no short run left a backlog that was large enough to measure the export "
                      "rate; the sizes assume that exporters keep up");
    }
    if (exports && cluster->write_limit.enabled != 0 && cluster->write_limit.throttled != 0) {
        notes.all[notes.count++] = wg_phrase("write throttling lowers the load during an outage, "
                                             "which only the exact run can simulate");
    }
    if (cluster->store.continuous != 0) {
        notes.all[notes.count++] =
            wg_phrase("the log that is kept for continuous backups is not included");
    }
    if (answer->rates.exported > 0 && cluster->export_per_hour == 0) {
        notes.all[notes.count++] = wg_phrase(
            "the export rate is a typical one; set cluster.exportRate to the one you measure");
    }
    return notes;
}

/* --- for people ------------------------------------------------------------------------------- */

static void print_row(const char *prefix, const char *label, struct wg_phrase value, FILE *out) {
    fprintf(out, "%s%-17s ", prefix, label);
    wg_print_safe(value.text, out);
    fputc('\n', out);
}

static struct wg_phrase steady_phrase(const struct capacity_answer *answer) {
    const struct capacity_forecast *f = &answer->forecast;
    struct wg_phrase phrase = size_of(f->steady);
    if (f->steady == CAPACITY_NEVER) {
        wg_phrase_add(&phrase, ": exporting is slower than the load, and disks are full after %s",
                      time_of(f->full_without_outage).text);
    } else if (f->steady >= 0) {
        wg_phrase_add(&phrase, " of %s per broker (snapshots: %s)",
                      wg_size(answer->scenario->cluster.disk_bytes).text,
                      size_of(f->snapshots).text);
    }
    if (f->steady >= 0 && f->steady_at_most > 1.02 * f->steady) {
        wg_phrase_add(&phrase, "; up to %s if snapshots coincide", size_of(f->steady_at_most).text);
    }
    return phrase;
}

static struct wg_phrase longest_phrase(const struct capacity_forecast *f) {
    struct wg_phrase phrase = time_of(f->longest_outage);
    if (f->longest_outage > 0) {
        wg_phrase_add(&phrase, " until commands are rejected");
    }
    if (f->safe_outage > 0) {
        wg_phrase_add(&phrase, "; none are if it ends within %s",
                      time_limit_of(f->safe_outage).text);
    }
    return phrase;
}

static struct wg_phrase catch_up_phrase(const struct capacity_forecast *f) {
    struct wg_phrase phrase =
        wg_phrase("%s after an outage of %s", time_of(f->catch_up).text, time_of(f->outage).text);
    if (f->fills_disk) {
        wg_phrase_add(&phrase, ", which fills the disks");
    }
    if (f->fills_disk && f->catch_up_with_room >= 0) {
        wg_phrase_add(&phrase, "; %s with large enough disks", time_of(f->catch_up_with_room).text);
    }
    return phrase;
}

static struct wg_phrase needed_phrase(const struct capacity_forecast *f) {
    struct wg_phrase phrase = size_of(f->disk_needed);
    if (f->disk_needed >= 0) {
        wg_phrase_add(&phrase, " per broker%s (%s used, %s kept free)",
                      f->outage > 0 ? " for that outage" : "", size_of(f->peak).text,
                      size_of(f->disk_needed - f->peak).text);
    }
    return phrase;
}

static struct wg_phrase duplicates_phrase(const struct capacity_answer *answer, uint32_t exporter) {
    struct capacity_duplicates duplicates =
        capacity_duplicates_of(answer->scenario, &answer->rates, exporter);
    const char *id = answer->scenario->exporters[exporter].id;
    if (duplicates.most < 0) {
        return wg_phrase("%s: unknown", id);
    }
    return wg_phrase("%s: 0 to %s records, typically %s, if a broker that leads %s fails", id,
                     count_of(duplicates.most).text, count_of(duplicates.typical).text,
                     wg_counted(sim_partitions_led(&answer->scenario->cluster), "partition").text);
}

void capacity_print_figures(const struct capacity_answer *answer, const char *prefix, FILE *out) {
    const struct capacity_forecast *f = &answer->forecast;
    print_row(prefix, "steady disk use", steady_phrase(answer), out);
    if (answer->scenario->exporter_count > 0) {
        print_row(prefix, "longest outage", longest_phrase(f), out);
        print_row(prefix, "catch-up", catch_up_phrase(f), out);
    }
    print_row(prefix, "disk size needed", needed_phrase(f), out);
}

static void print_rates(const struct capacity_answer *answer, FILE *out) {
    const struct capacity_rates *rates = &answer->rates;
    print_row("", "load",
              wg_phrase("%s instances/s; %s records/s per partition",
                        count_of(rates->instances).text, count_of(rates->records).text), out);
    print_row("", "log growth",
              wg_phrase("%s an hour per broker, for %s",
                        size_of(3600 * rates->log_bytes * rates->replicas).text,
                        wg_counted(rates->replicas, "replica").text), out);
    if (answer->scenario->exporter_count > 0) {
        print_row("", "export rate",
                  rates->exported == 0
                      ? wg_phrase("unknown")
                      : wg_phrase("%s records/s per partition", count_of(rates->exported).text),
                  out);
    }
}

void capacity_print(const struct capacity_answer *answer, FILE *out) {
    const struct sim_scenario *scenario = answer->scenario;
    struct notes notes = notes_of(answer);
    fprintf(out, "%s: estimates, extrapolated from %s (%s of load) with `costs: production`\n\n",
            scenario->name, wg_counted(answer->rates.runs, "short run").text,
            time_of(answer->rates.load_time).text);
    if (answer->rates.known) {
        print_rates(answer, out);
    }
    capacity_print_figures(answer, "", out);
    for (uint32_t e = 0; e < scenario->exporter_count; e++) {
        print_row("", e == 0 ? "duplicates" : "", duplicates_phrase(answer, e), out);
    }
    for (uint32_t i = 0; i < notes.count; i++) {
        fputs(i == 0 ? "\nnote: " : "note: ", out);
        wg_print_safe(notes.all[i].text, out);
        fputc('\n', out);
    }
    char *path = wg_shell_word(answer->exact_path);
    fprintf(out, "\nTo confirm with an exact run (%s of load): %s run %s\n",
            time_of(answer->forecast.load_until).text, answer->program, path);
    free(path);
}

/* --- JSON ------------------------------------------------------------------------------------- */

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
                     "snapshot_bytes_per_hour", whole(3600 * rates->snapshot_growth), "replicas",
                     (int)rates->replicas, "rejected_share", rates->rejected);
}

static json_t *outage_json(const struct capacity_forecast *f) {
    if (f->outage == 0) {
        return json_null();
    }
    json_t *fills_disk = f->longest_outage < 0 ? json_null() : json_boolean(f->fills_disk);
    json_t *catches_up = f->catch_up_with_room == CAPACITY_UNKNOWN
                             ? json_null()
                             : json_boolean(f->catch_up_with_room != CAPACITY_NEVER);
    return json_pack("{s:o, s:o, s:o, s:o, s:o}", "duration_ns", nanoseconds(f->outage),
                     "fills_disk", fills_disk, "catches_up", catches_up, "catch_up_ns",
                     nanoseconds(f->catch_up), "catch_up_with_needed_disk_ns",
                     nanoseconds(f->catch_up_with_room));
}

static json_t *duplicates_json(const struct capacity_answer *answer) {
    json_t *list = sim_must(json_array());
    for (uint32_t e = 0; e < answer->scenario->exporter_count; e++) {
        struct capacity_duplicates range =
            capacity_duplicates_of(answer->scenario, &answer->rates, e);
        json_array_append_new(
            list, json_pack("{s:o, s:o, s:o, s:o}", "exporter",
                            wg_json_text(answer->scenario->exporters[e].id), "min",
                            whole(range.most < 0 ? range.most : 0), "typical",
                            whole(range.typical), "max", whole(range.most)));
    }
    return list;
}

void capacity_print_json(const struct capacity_answer *answer, FILE *out) {
    const struct capacity_forecast *f = &answer->forecast;
    struct notes notes = notes_of(answer);
    json_t *texts = sim_must(json_array());
    for (uint32_t i = 0; i < notes.count; i++) {
        json_array_append_new(texts, wg_json_text(notes.all[i].text));
    }
    const struct {
        const char *key;
        json_t *value;
    } fields[] = {
        {"schema", json_string("waggle.capacity/1")},
        {"scenario", wg_json_text(answer->scenario->name)},
        {"extrapolated_from", json_pack("{s:i, s:o}", "runs", (int)answer->rates.runs, "load_ns",
                                        nanoseconds(answer->rates.load_time))},
        {"measured", rates_json(&answer->rates)},
        {"disk_bytes", json_integer((json_int_t)answer->scenario->cluster.disk_bytes)},
        {"steady_bytes", whole(f->steady)},
        {"steady_max_bytes", whole(f->steady_at_most)},
        {"snapshot_bytes", whole(f->snapshots)},
        {"longest_outage_ns", nanoseconds(f->longest_outage)},
        {"safe_outage_ns", nanoseconds(f->safe_outage)},
        {"full_without_outage_ns", nanoseconds(f->full_without_outage)},
        {"outage", outage_json(f)},
        {"peak_bytes", whole(f->peak)},
        {"needed_disk_bytes", whole(f->disk_needed)},
        {"failover_duplicates", duplicates_json(answer)},
        {"notes", texts},
        {"exact_run", json_pack("{s:o, s:o, s:o}", "path", wg_json_text(answer->exact_path),
                                "outage_at_ns", nanoseconds(f->outage > 0 ? f->outage_at : -1),
                                "load_ns", nanoseconds(f->load_until))}};
    json_t *object = sim_must(json_object());
    for (size_t i = 0; i < sizeof fields / sizeof fields[0]; i++) {
        json_object_set_new(object, fields[i].key, sim_must(fields[i].value));
    }
    json_dumpf(object, out, JSON_INDENT(2) | JSON_REAL_PRECISION(6));
    fputc('\n', out);
    json_decref(object);
}
