/* Passes over the JSON of generated records and of rewrites: fewer elements, fewer properties,
 * shorter strings. Each change is made in place, tried, and taken back if the failure is gone. */
#include "sim/base/memory.h"
#include "sim/base/safe_text.h"
#include "sim/sweep/shrink/search.h"
#include "sim/world/spec/rewrite.h"
#include "sim/world/spec/stand_in.h"

#include <jansson.h>
#include <stdlib.h>

enum { SHORTEST_NAME = 4 }; /* bytes, so that a character remains */

/* The JSON that one entry of the scenario has in its key `json`. */
struct subject {
    struct shrink_search *search;
    struct shrink_node *entry;
    json_t *root;
    size_t flags; /* for json_dumps */
};

static struct subject subject_of(struct shrink_search *search, struct shrink_node *entry,
                                 const char *json, size_t flags) {
    json_t *root = sim_must(json_loads(json, JSON_DECODE_ANY | JSON_ALLOW_NUL, NULL));
    return (struct subject){search, entry, root, flags | JSON_ENCODE_ANY};
}

static void write_back(const struct subject *subject) {
    char *json = sim_must(json_dumps(subject->root, subject->flags));
    shrink_set_text(subject->search, shrink_child(subject->entry, "json"), json);
    free(json);
}

static bool still_fails(const struct subject *subject) {
    if (subject->search->stopped) {
        return false;
    }
    write_back(subject);
    return shrink_decide(subject->search);
}

static bool drop_elements(const struct subject *subject, json_t *array, size_t first,
                          size_t count) {
    json_t *before = json_copy(array);
    for (size_t i = 0; i < count; i++) {
        json_array_remove(array, first);
    }
    bool is_dropped = still_fails(subject);
    if (!is_dropped) {
        json_array_clear(array);
        json_array_extend(array, before);
    }
    json_decref(before);
    return is_dropped;
}

static void thin_out(const struct subject *subject, json_t *array) {
    for (size_t chunk = json_array_size(array); chunk > 0; chunk /= 2) {
        for (size_t first = 0; first < json_array_size(array) && !subject->search->stopped;) {
            first += drop_elements(subject, array, first, chunk) ? 0 : chunk;
        }
    }
}

/* Its first `len` bytes, up to a whole character. JSON text in quotes keeps its closing one. */
static void set_prefix(json_t *string, const json_t *whole, size_t len) {
    const char *bytes = json_string_value(whole);
    size_t all = json_string_length(whole);
    len = wg_utf8_cut(bytes, all, len);
    bool is_quoted = len > 0 && len < all && bytes[0] == '"' && bytes[all - 1] == '"';
    json_t *prefix = json_pack("s%+", bytes, len, is_quoted ? "\"" : "");
    json_string_setn(string, json_string_value(prefix), json_string_length(prefix));
    json_decref(prefix);
}

static void shorten(const struct subject *subject, json_t *string, size_t low) {
    json_t *whole = json_copy(string);
    size_t enough = json_string_length(whole);
    while (low < enough) {
        size_t middle = low + (enough - low) / 2;
        set_prefix(string, whole, middle);
        if (still_fails(subject)) {
            enough = middle;
        } else {
            low = middle + 1;
        }
    }
    set_prefix(string, whole, enough);
    json_decref(whole);
}

/* If it is put back, it has its old place among the others. */
static void drop_member(const struct subject *subject, json_t *object, const char *name) {
    json_t *before = json_copy(object);
    if (json_object_del(object, name) == 0 && !still_fails(subject)) {
        json_object_clear(object);
        json_object_update(object, before);
    }
    json_decref(before);
}

static void shrink_json(const struct subject *subject, json_t *value) {
    const char *name;
    json_t *inner;
    if (json_is_string(value)) {
        shorten(subject, value, 0);
    } else if (json_is_array(value)) {
        thin_out(subject, value);
        for (size_t i = 0; i < json_array_size(value); i++) {
            shrink_json(subject, json_array_get(value, i));
        }
    } else if (json_is_object(value)) {
        json_t *members = json_copy(value);
        json_object_foreach(members, name, inner) {
            drop_member(subject, value, name);
        }
        json_decref(members);
        json_object_foreach(value, name, inner) {
            shrink_json(subject, inner);
        }
    }
}

static void shrink_rewrite(struct shrink_search *search, struct shrink_node *entry,
                           struct sim_rewrite rewrite) {
    struct subject subject = subject_of(search, entry, rewrite.json, 0);
    if (rewrite.kind == SIM_REWRITE_VARIABLE) {
        shrink_json(&subject, subject.root);
    } else if (json_is_string(subject.root)) {
        shorten(&subject, subject.root, SHORTEST_NAME);
    }
    json_decref(subject.root);
}

static const char *const optional_members[] = {"key", "timestamp", "operationReference",
                                               "rejectionReason"};
#define OPTIONAL_COUNT (sizeof optional_members / sizeof optional_members[0])

static void shrink_record(struct shrink_search *search, struct shrink_node *entry,
                          const char *json) {
    struct subject subject = subject_of(search, entry, json, JSON_ENSURE_ASCII);
    shrink_strike(search, shrink_child(entry, "from"));
    shrink_decide(search);
    for (size_t i = 0; i < OPTIONAL_COUNT; i++) {
        drop_member(&subject, subject.root, optional_members[i]);
    }
    shrink_json(&subject, json_object_get(subject.root, "value"));
    shrink_json(&subject, json_object_get(subject.root, "rejectionReason"));
    json_decref(subject.root);
}

void shrink_values(struct shrink_search *search) {
    uint32_t rewrite = 0, record = 0;
    SHRINK_EACH(entry, shrink_part(search, "rewrite")) {
        shrink_rewrite(search, entry, search->scenario->rewrites->items[rewrite++]);
    }
    SHRINK_EACH(entry, shrink_part(search, "records")) {
        shrink_record(search, entry, search->scenario->stand_ins[record++].json);
    }
}

bool shrink_to_default_values(struct shrink_search *search) {
    uint32_t index = 0;
    SHRINK_EACH(entry, shrink_part(search, "records")) {
        const char *json = search->scenario->stand_ins[index++].json;
        struct subject subject = subject_of(search, entry, json, JSON_ENSURE_ASCII);
        json_t *record = subject.root;
        if (json_object_size(json_object_get(record, "value")) > 0) {
            subject.root = json_pack(
                "{sO*sO*sO*}", "recordType", json_object_get(record, "recordType"), "valueType",
                json_object_get(record, "valueType"), "intent", json_object_get(record, "intent"));
            write_back(&subject);
            json_decref(subject.root);
        }
        json_decref(record);
    }
    return shrink_decide(search);
}
