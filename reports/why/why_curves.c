/* Reduces the story and the timeline of a run to a few curves, so that runs can be drawn side by
 * side. Each point has the highest value of its period. */
#include "reports/why/why.h"

#include "reports/fields.h"
#include "sim/base/memory.h"

#include <stdlib.h>

#define PARTITIONS_MAX 4096

struct curve {
    int64_t values[WG_WHY_POINTS];
    int64_t period_ns;
};

struct files {
    const json_t *story, *timeline;
};

static uint32_t point_at(const struct curve *curve, int64_t ns) {
    int64_t point = ns < 0 ? 0 : ns / curve->period_ns;
    return point < WG_WHY_POINTS ? (uint32_t)point : WG_WHY_POINTS;
}

static void raise_to(struct curve *curve, int64_t value, int64_t from_ns, int64_t until_ns) {
    for (uint32_t i = point_at(curve, from_ns); i <= point_at(curve, until_ns) && i < WG_WHY_POINTS;
         i++) {
        curve->values[i] = value > curve->values[i] ? value : curve->values[i];
    }
}

static void add_row(struct curve *curve, struct files files, const json_t *values) {
    int64_t step = wg_int_field(files.story, "step_ns"), at = 0;
    for (size_t i = 0; step > 0 && i < json_array_size(values) && at < WG_FIELD_MAX; i++) {
        raise_to(curve, wg_int_of(json_array_get(values, i)), at, at + step - 1);
        at += step;
    }
}

static void add_partitions(struct curve *curve, struct files files, const char *list,
                           const char *key) {
    const json_t *partitions = json_object_get(files.story, "partitions");
    for (size_t p = 0; p < json_array_size(partitions); p++) {
        const json_t *rows = json_object_get(json_array_get(partitions, p), list);
        for (size_t r = 0; r < json_array_size(rows); r++) {
            add_row(curve, files, json_object_get(json_array_get(rows, r), key));
        }
    }
}

static void measure_lag(struct curve *curve, struct files files) {
    add_partitions(curve, files, "exporters", "behind");
}

static void measure_log(struct curve *curve, struct files files) {
    add_partitions(curve, files, "replicas", "used_kib");
}

static void measure_rejections(struct curve *curve, struct files files) {
    add_row(curve, files, json_object_get(json_object_get(files.story, "requests"), "rejected"));
}

static void measure_disk(struct curve *curve, struct files files) {
    const json_t *disks = json_object_get(files.story, "disks");
    for (size_t i = 0; i < json_array_size(disks); i++) {
        add_row(curve, files, json_object_get(json_array_get(disks, i), "used_kib"));
    }
}

static void measure_repeats(struct curve *curve, struct files files) {
    const json_t *bursts = json_object_get(files.story, "bursts");
    for (size_t b = 0; b < json_array_size(bursts); b++) {
        const json_t *burst = json_array_get(bursts, b);
        for (uint32_t i = point_at(curve, wg_int_field(burst, "begin_ns")); i < WG_WHY_POINTS;
             i++) {
            curve->values[i] += curve->values[i] < WG_FIELD_MAX ? wg_int_field(burst, "count") : 0;
        }
    }
}

/* leaders[p] is the broker plus 1; 0 without a leader, and -1 before the first one. */
static void note_leaders(int64_t *leaders, int64_t count, const json_t *event) {
    int64_t broker = wg_int_field(event, "broker") + 1, own = wg_int_field(event, "partition") - 1;
    bool is_role = wg_field_is(event, "kind", "role");
    bool ends = wg_field_is(event, "kind", "broker.end");
    for (int64_t p = 0; (is_role || ends) && p < count; p++) {
        if (is_role && p == own && wg_field_is(event, "role", "leader")) {
            leaders[p] = broker;
        } else if (leaders[p] == broker && (ends || p == own)) {
            leaders[p] = 0;
        }
    }
}

static void measure_leaderless(struct curve *curve, struct files files) {
    int64_t count = wg_int_field(files.story, "partition_count"), since = 0, lacking = 0;
    count = count < 0 || count > PARTITIONS_MAX ? 0 : count;
    int64_t *leaders = sim_must_alloc((size_t)(count + 1) * sizeof *leaders);
    for (int64_t p = 0; p < count; p++) {
        leaders[p] = -1;
    }
    for (size_t i = 0; i < json_array_size(files.timeline); i++) {
        const json_t *event = json_array_get(files.timeline, i);
        int64_t at = wg_int_field(event, "at_ns");
        if (at > since) {
            raise_to(curve, lacking, since, at);
            since = at;
        }
        note_leaders(leaders, count, event);
        lacking = 0;
        for (int64_t p = 0; p < count; p++) {
            lacking += leaders[p] == 0;
        }
    }
    free(leaders);
}

/* A figure gets the curves that have one of the words of its name. */
static const struct {
    const char *key, *words;
    void (*measure)(struct curve *curve, struct files files);
} kinds[] = {
    {"behind", " twice again duplicates stored backlog catch exporting lost missed ", measure_lag},
    {"delivered_again", " twice again duplicates ", measure_repeats},
    {"without_leader", " leader disruption processing exporting requests request discarded ",
     measure_leaderless},
    {"rejected", " disruption processing requests request rejected ", measure_rejections},
    {"log_kib", " log ", measure_log},
    {"disk_kib", " disk ", measure_disk},
};

static bool shares_a_word(const char *name, const char *words) {
    bool found = false;
    while (*name != '\0') {
        size_t len = strcspn(name, " ");
        found |= strstr(words, wg_phrase(" %.*s ", (int)len, name).text) != NULL;
        name += len + (name[len] == ' ');
    }
    return found;
}

json_t *wg_why_curves(const json_t *answer, const json_t *story, const json_t *timeline) {
    json_t *curves = sim_must(json_object());
    for (size_t k = 0; story != NULL && k < sizeof kinds / sizeof *kinds; k++) {
        if (!shares_a_word(wg_text_field(answer, "name"), kinds[k].words)) {
            continue;
        }
        struct curve curve = {.period_ns =
                                  (int64_t)wg_count_field(answer, "span_ns") / WG_WHY_POINTS + 1};
        json_t *values = sim_must(json_array());
        kinds[k].measure(&curve, (struct files){story, timeline});
        for (uint32_t i = 0; i < WG_WHY_POINTS; i++) {
            json_array_append_new(values, json_integer(curve.values[i]));
        }
        json_object_set_new(curves, kinds[k].key, values);
    }
    return curves;
}
