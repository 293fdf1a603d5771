/* Keeps moments in the order of time. As text each is a line: its time, a mark, its sentence. */
#include "reports/story_file.h"

#include "reports/fields.h"
#include "reports/findings/finding.h"
#include "reports/result_json.h"
#include "reports/text.h"
#include "reports/wording.h"

#include <inttypes.h>
#include <limits.h>

#define SCHEMA "waggle.story/1"
#define LOGS_TOLD 4u

static struct wg_phrase hash_of(const struct wg_run_result *run) {
    return wg_phrase("%016" PRIx64, run->hash);
}

json_t *wg_story_new(const struct wg_run_result *run) {
    return json_pack("{s:s, s:s, s:s, s:[]}", "schema", SCHEMA, "hash", hash_of(run).text,
                     "verdict", wg_verdict_name(run->verdict), "moments");
}

bool wg_story_is_of(const json_t *story, const struct wg_run_result *run) {
    return wg_field_is(story, "schema", SCHEMA) && wg_field_is(story, "hash", hash_of(run).text) &&
           wg_field_is(story, "verdict", wg_verdict_name(run->verdict));
}

void wg_story_add_moment(json_t *story, int64_t at_ns, const char *about, const char *text) {
    json_t *list = json_object_get(story, "moments");
    size_t i = json_array_size(list);
    while (i > 0 && wg_int_field(json_array_get(list, i - 1), "at_ns") > at_ns) {
        i--;
    }
    json_array_insert_new(list, i,
                          json_pack("{s:I, s:s, s:o}", "at_ns", (json_int_t)at_ns, "about", about,
                                    "text", wg_json_text(text)));
}

static void add_logs(json_t *story, const struct wg_run_result *result,
                     const struct wg_result_violation *violation) {
    uint32_t told = 0;
    for (uint32_t i = result->log_count; i > 0 && told < LOGS_TOLD; i--) {
        const struct wg_result_log *log = &result->logs[i - 1];
        int64_t at = log->at_ns <= violation->at_ns ? log->at_ns : log->first_ns;
        if (at <= violation->at_ns && violation->exporter != NULL &&
            strcmp(violation->exporter, log->exporter) == 0 &&
            (violation->partition == 0 || violation->partition == log->partition)) {
            struct wg_phrase text = wg_phrase("Exporter %s on broker %u logged: %s: %s",
                                              log->exporter, log->broker, log->level, log->text);
            wg_story_add_moment(story, at, "log", text.text);
            told++;
        }
    }
}

static void put_lines(const json_t *list, FILE *out) {
    for (size_t i = 0; i < json_array_size(list); i++) {
        const json_t *moment = json_array_get(list, i);
        const char *mark = wg_field_is(moment, "about", "violation") ? "!"
                           : wg_field_is(moment, "about", "record")  ? "*"
                                                                     : " ";
        fprintf(out, "%11s %s ", wg_clock_ms(wg_int_field(moment, "at_ns")).text, mark);
        wg_print_safe(wg_text_field(moment, "text"), out);
        fputc('\n', out);
    }
}

static void put_text(const json_t *story, const struct wg_run_result *run, FILE *out) {
    const struct wg_result_violation *violation = wg_finding_of(run).violation;
    fprintf(out, "%s, seed %" PRIu64, run->scenario, run->seed);
    if (violation->partition != 0) {
        fprintf(out, ", partition %u", violation->partition);
    }
    fprintf(out, ": %s (blame: %s)\n", wg_rule_phrase(violation->invariant).text, violation->blame);
    fputs("Times are minutes and seconds since the end of warm-up. * marks events of the record, ! "
          "marks the violation\n\n",
          out);
    put_lines(json_object_get(story, "moments"), out);
    if (json_array_size(json_object_get(story, "messages")) > 0) {
        fputs("\nThe last messages before the violation:\n", out);
        put_lines(json_object_get(story, "messages"), out);
    }
}

static void put_json(const json_t *story, const struct wg_run_result *result, FILE *out) {
    (void)result;
    json_dumpf(story, out, JSON_COMPACT);
    fputc('\n', out);
}

static bool write_file(const char *folder, const char *name, const json_t *story,
                       const struct wg_run_result *result,
                       void (*put)(const json_t *, const struct wg_run_result *, FILE *)) {
    char path[PATH_MAX];
    snprintf(path, sizeof path, "%s/%s", folder, name);
    FILE *out = fopen(path, "w");
    bool good = out != NULL;
    if (good) {
        put(story, result, out);
        good = !ferror(out);
        good = fclose(out) == 0 && good;
    }
    if (!good) {
        fprintf(stderr, "waggle: cannot write %s\n", path);
        remove(path);
    }
    return good;
}

bool wg_story_write(json_t *story, const struct wg_run_result *run, const char *folder) {
    const struct wg_result_violation *violation = wg_finding_of(run).violation;
    if (violation != NULL) {
        add_logs(story, run, violation);
        wg_story_add_moment(story, violation->at_ns, "violation",
                            wg_phrase("%s: %s", violation->invariant, violation->message).text);
    }
    return (violation == NULL || write_file(folder, WG_MOMENTS_FILE, story, run, put_text)) &&
           write_file(folder, WG_STORY_FILE, story, run, put_json);
}
