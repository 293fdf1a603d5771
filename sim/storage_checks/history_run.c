/* See history_run.h. An exporter with batches fails later than at the record that is the cause, so
 * that record is the end of the shortest prefix that fails. Further searches add the earlier
 * records without which it does not fail in the same way. */
#include "sim/storage_checks/history_run.h"

#include "sim/base/utf16.h"
#include "sim/storage_checks/history_file.h"
#include "sim/judges/stored.h"
#include "sim/os/files.h"
#include "sim/os/real_time.h"
#include "waggle/base/hash.h"
#include "waggle/codec/values.h"

#include <ctype.h>
#include <errno.h>
#include <inttypes.h>

enum { NEEDED_MAX = 6 };
#define SHRINK_LIMIT (2 * WG_MINUTE) /* real time */

/* Records by their numbers, from 1: those in (after, last], and some later ones. */
struct part {
    uint64_t after, last;
    uint64_t needed[NEEDED_MAX]; /* falling */
    size_t needed_count;
};

struct reading {
    struct sim_history_file file;
    struct part rest;
};

struct attempt {
    struct sim_feed_stream stream;
    struct sim_reference result;
};

/* --- exporting -------------------------------------------------------------------------------- */

static bool next_record(void *ctx, struct sim_offered_record *ret_record) {
    struct sim_history_file *file = &((struct reading *)ctx)->file;
    struct part *rest = &((struct reading *)ctx)->rest;
    uint64_t wanted = rest->after < rest->last ? ++rest->after
                      : rest->needed_count > 0 ? rest->needed[--rest->needed_count]
                                               : 0;
    while (file->in != NULL && file->count < wanted && sim_history_next_line(file)) {
    }
    if (wanted == 0 || file->count != wanted || !sim_history_parse_line(file)) {
        return false;
    }
    *ret_record = (struct sim_offered_record){.record = file->current.record,
                                              .partition = file->current.partition};
    return true;
}

static struct attempt export_part(const struct sim_history_run *run, struct part part,
                                  enum sim_experiment variant, bool reads_state) {
    struct reading reading = {{.in = sim_utf8_open(run->path)}, part};
    struct attempt attempt = {.stream = {.next = next_record,
                                         .ctx = &reading,
                                         .partitions = run->partitions,
                                         .reads_state = reads_state}};
    struct sim_subject subject = *run->subject;
    struct sim_scenario undated = *subject.scenario; /* a stored history has its own dates */
    undated.cluster.present_ms = undated.cluster.epoch_offset_ms = 0;
    subject.scenario = &undated;
    subject.needs_listings = false;
    subject.indices.has_no_archive = true; /* no checker follows these records, so they are rows */
    attempt.result = *sim_experiment(
        &subject, variant, (struct sim_trial){&(struct sim_feed){0}, .stream = &attempt.stream});
    sim_history_close(&reading.file);
    attempt.stream.ctx = NULL;
    return attempt;
}

static bool is_blocked(const struct attempt *attempt) {
    enum sim_feed_end end = attempt->stream.end;
    return end != SIM_FEED_ACKNOWLEDGED && end != SIM_FEED_NOT_STARTED && end != SIM_FEED_STOPPED &&
           end != SIM_FEED_NOT_SIMULATED && attempt->stream.counts.taken > 0;
}

/* --- shrinking -------------------------------------------------------------------------------- */

struct search {
    const struct sim_history_run *run;
    struct part part; /* the smallest that is known to fail */
    struct attempt failure;
    int64_t deadline;
};

static bool has_time(const struct search *search) { return cli_monotonic_ns() < search->deadline; }

static uint64_t kind_of(const struct attempt *failure) {
    uint64_t hash = failure->stream.end == SIM_FEED_CRASHED;
    for (const char *at = failure->stream.error; *at != '\0'; at++) {
        hash = isdigit((unsigned char)*at) ? hash : wg_hash_mix(hash, (unsigned char)*at);
    }
    return hash;
}

/* A part with a new gap may fail because of that gap, so it must fail with the same error. */
static bool try_part(struct search *search, struct part part) {
    struct attempt attempt = export_part(search->run, part, SIM_REFERENCE_PLAIN, false);
    bool is_prefix = part.needed_count == 0 && part.after == search->part.after;
    bool fails =
        is_blocked(&attempt) && (is_prefix || kind_of(&attempt) == kind_of(&search->failure));
    if (fails) {
        search->part = part;
        search->failure = attempt;
    }
    return fails;
}

/* Moves the last record that the range needs into `needed`. The range passes if it ends at `good`.
 */
static bool find_needed(struct search *search, uint64_t good) {
    struct part *best = &search->part;
    while (good + 1 < best->last) {
        struct part shorter = *best;
        shorter.last = good + (best->last - good) / 2;
        if (!has_time(search)) {
            return false;
        }
        good = try_part(search, shorter) ? good : shorter.last;
    }
    best->needed[best->needed_count++] = best->last--;
    return true;
}

static void shrink(struct search *search) {
    struct part *best = &search->part;
    uint64_t good = search->failure.stream.counts.acknowledged;
    good = good < best->last ? good : best->last - 1;
    if (good > 0 && has_time(search)) {
        try_part(search, (struct part){.after = good, .last = best->last});
    }
    while (best->needed_count < NEEDED_MAX && find_needed(search, good)) {
        struct part alone = *best;
        good = alone.last = alone.after;
        if (best->last == best->after || !has_time(search) || try_part(search, alone)) {
            return;
        }
    }
}

/* --- reporting -------------------------------------------------------------------------------- */

/* Writes the part to the run's folder, and returns the head of its last record. */
static struct sim_offered_record save(const struct sim_history_run *run, struct part part) {
    struct reading reading = {{.in = sim_utf8_open(run->path)}, part};
    struct sim_offered_record last = {0};
    char *path = run->output_dir == NULL
                     ? NULL
                     : cli_text(SIM_BLOCKING_FILE, run->output_dir, run->subject->options->id);
    FILE *out = path == NULL ? NULL : fopen(path, "we");
    while (next_record(&reading, &last)) {
        if (out != NULL) {
            fprintf(out, "%.*s\n", TEXT_ARG(reading.file.line));
        }
    }
    if (path != NULL && (out == NULL || fclose(out) != 0)) {
        fprintf(stderr, "waggle: cannot write %s\n", path);
    }
    sim_history_close(&reading.file);
    free(path);
    return last;
}

static const char *or_unknown(const char *name) { return name != NULL ? name : "UNKNOWN"; }

static void report_block(const struct sim_history_run *run, const struct attempt *failure) {
    struct search search = {run, {.last = failure->stream.counts.taken}, *failure,
                            run->output_dir == NULL ? 0 : cli_monotonic_ns() + SHRINK_LIMIT};
    shrink(&search);
    struct sim_offered_record last = save(run, search.part);
    const struct wg_record *r = &last.record;
    const struct sim_feed_stream *stream = &search.failure.stream;
    uint64_t earlier = search.part.last - search.part.after + search.part.needed_count - 1;
    struct text text = {0};
    text_format(&text, "%s position %" PRId64 " of partition %u (%s %s, key %" PRId64 "), ",
                search.part.needed_count > 0 ? "at" : "at or before", r->position, last.partition,
                or_unknown(wg_value_type_name(r->value_type)),
                or_unknown(wg_intent_name_of(r->broker_version, r->value_type, r->intent)), r->key);
    if (earlier > 0) {
        text_format(&text, "after %" PRIu64 " other record(s)", earlier);
    }
    text_format(&text, "%s: it %s%s%s", earlier > 0 ? "" : "even without other records",
                sim_feed_problem(stream->end), stream->error[0] != '\0' ? ": " : "", stream->error);
    sim_subject_find(run->subject, SIM_FOUND_MISMATCH, SIM_MISMATCH_BLOCKED, text_terminate(&text));
    text_free(&text);
}

/* An error in the file must not look like its end. */
static bool survey(struct sim_history_run *run) {
    struct sim_history_file file = {.in = sim_utf8_open(run->path)};
    if (file.in == NULL) {
        snprintf(run->error, sizeof run->error, "%s: %s", run->path, strerror(errno));
        return false;
    }
    while (sim_history_next_line(&file) && sim_history_parse_line(&file)) {
    }
    if (file.error[0] != '\0' || file.count == 0) {
        snprintf(run->error, sizeof run->error, "%s:%" PRIu64 ": %s", run->path, file.line_number,
                 file.error[0] != '\0' ? file.error : "it contains no records");
    }
    run->count = file.count;
    run->partitions = file.current.partition;
    sim_history_close(&file);
    return run->error[0] == '\0';
}

bool sim_history_export(struct sim_history_run *run, enum sim_experiment variant,
                        struct sim_rowset *ret_state) {
    bool is_first = run->count == 0;
    if (is_first && !survey(run)) {
        return false;
    }
    struct attempt all =
        export_part(run, (struct part){.last = run->count}, variant, ret_state != NULL);
    const char *problem = all.result.problem;
    if (is_blocked(&all)) {
        report_block(run, &all);
        return false;
    }
    if (all.stream.counts.taken < run->count || (problem[0] != '\0' && !all.result.is_absent)) {
        snprintf(run->error, sizeof run->error, "cannot export the stored history: %.450s",
                 problem[0] != '\0' ? problem : "its file has changed");
    } else if (ret_state != NULL && all.result.state_changed) {
        *ret_state = all.result.state;
    }
    if (is_first) {
        sim_subject_find(run->subject, SIM_FOUND_HISTORY_RECORDS,
                         (int64_t)all.stream.counts.accepted, "");
    }
    return run->error[0] == '\0';
}
