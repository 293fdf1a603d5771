/* Walks a record and a stored document side by side (document_compare.h).
 *
 * A document that has the shape of a record must agree in every property that both have. In any
 * other document, such as the row of a projection, a name may have another meaning. There only the
 * record's type and intent must agree, and other values must not be recognisably damaged. */
#include "sim/storage_checks/document_compare.h"

#include "exporters/common/json_scan.h"
#include "sim/exporter_host/isolation/lenient_json.h"
#include "sim/storage_checks/excerpt.h"
#include "waggle/record.h"

#include <ctype.h>
#include <errno.h>
#include <math.h>
#include <stdlib.h>
#include <strings.h>

enum { VALUE_WIDTH = 80, PATH_WIDTH = 60 };

struct walk {
    const struct sim_matchers *ignore;
    const struct sim_secrets *secrets;
    struct text path, *report;
    bool only_damage;
    size_t compared; /* values, apart from partition and position */
};

static bool agrees(struct walk *walk, json_t *expected, json_t *stored);

static text_view view_of(const json_t *string) {
    return (text_view){json_string_value(string), json_string_length(string)};
}

/* --- messages --------------------------------------------------------------------------------- */

static char *masked_dump(const struct walk *walk, const json_t *value) {
    size_t flags = JSON_ENCODE_ANY | JSON_COMPACT;
    char *text = value == NULL ? sim_must_copy("absent") : sim_must(json_dumps(value, flags));
    sim_secrets_mask_text(walk->secrets, text);
    return text;
}

static void report_texts(struct walk *walk, const char *first_word, text_view first,
                         const char *second_word, text_view second) {
    if (walk->path.len > 0) {
        sim_secrets_mask(walk->secrets, walk->path.ptr, walk->path.len);
        sim_excerpt(walk->report, text_all(&walk->path), TEXT_NONE, PATH_WIDTH);
        text_add(walk->report, ": ");
    }
    text_format(walk->report, "%s ", first_word);
    sim_excerpt(walk->report, first, second, VALUE_WIDTH);
    text_format(walk->report, ", %s ", second_word);
    sim_excerpt(walk->report, second, first, VALUE_WIDTH);
}

static void report(struct walk *walk, const char *first_word, const json_t *first,
                   const char *second_word, const json_t *second) {
    char *one = masked_dump(walk, first), *other = masked_dump(walk, second);
    report_texts(walk, first_word, text_of(one), second_word, text_of(other));
    free(one);
    free(other);
}

static bool conclude(struct walk *walk, bool is_equal, json_t *expected, json_t *stored) {
    walk->compared++;
    if (!is_equal) {
        report(walk, "expected", expected, "stored", stored);
    }
    return is_equal;
}

/* --- single values ---------------------------------------------------------------------------- */

/* A long double holds every 64-bit integer exactly on the supported platforms. */
static bool read_number(const json_t *value, long double *ret_number) {
    if (!json_is_string(value)) {
        *ret_number = json_is_integer(value) ? (long double)json_integer_value(value)
                                             : (long double)json_number_value(value);
        return json_is_number(value);
    }
    char *end;
    text_view text = view_of(value);
    errno = 0;
    *ret_number = strtold(text.ptr, &end);
    return text.len > 0 && strspn(text.ptr, "0123456789+-.eE") == text.len && *end == '\0' &&
           errno == 0;
}

static long double magnitude(long double number) { return number < 0 ? -number : number; }

/* Epoch milliseconds, stored as seconds, microseconds or nanoseconds. */
static bool is_same_instant(long double millis, long double stored) {
    return millis > 1e11L && millis < 1e14L &&
           (magnitude(stored * 1000 - millis) < 1000 || stored == millis * 1000 ||
            stored == millis * 1000000);
}

static bool numbers_agree(struct walk *walk, json_t *expected, json_t *stored) {
    long double want, have;
    if (!read_number(expected, &want) || !read_number(stored, &have)) {
        return true; /* such as a timestamp in ISO form */
    }
    long double error = magnitude(want - have);
    if (!json_is_integer(expected)) {
        return walk->only_damage ||
               conclude(walk, error <= magnitude(want) / 1000000, expected, stored);
    }
    bool is_rounded = magnitude(want) > SIM_EXACT_IN_DOUBLE && (double)want == (double)have;
    if (walk->only_damage && error != 0 && !is_rounded) {
        return true;
    }
    return conclude(walk, error == 0 || is_same_instant(want, have), expected, stored);
}

/* An enum constant in another style: ELEMENT_COMPLETED, elementCompleted, JOB.CREATED. */
static bool is_same_constant(text_view constant, text_view stored) {
    if (constant.len == 0 || strspn(constant.ptr, "ABCDEFGHIJKLMNOPQRSTUVWXYZ_") < constant.len) {
        return false;
    }
    size_t left = stored.len;
    for (size_t i = constant.len; i > 0; i--) {
        if (constant.ptr[i - 1] == '_') {
            left -= left > 0 && !isalpha((unsigned char)stored.ptr[left - 1]);
        } else if (left == 0 || toupper((unsigned char)stored.ptr[--left]) != constant.ptr[i - 1]) {
            return false;
        }
    }
    return left == 0 || strchr(".:/", stored.ptr[left - 1]) != NULL;
}

static bool is_plain(char c) { return (unsigned char)c < 0x80 && c != '?'; }

/* The texts differ only where `expected` is not ASCII, as after a wrong charset. */
static bool is_garbled(text_view expected, text_view stored) {
    size_t k = 0;
    bool has_other = false;
    for (size_t i = 0; i < expected.len; i++) {
        has_other = has_other || (unsigned char)expected.ptr[i] >= 0x80;
        while (k < stored.len && !is_plain(stored.ptr[k])) {
            k++;
        }
        if (is_plain(expected.ptr[i]) && (k == stored.len || stored.ptr[k++] != expected.ptr[i])) {
            return false;
        }
    }
    while (k < stored.len && !is_plain(stored.ptr[k])) {
        k++;
    }
    return has_other && k == stored.len;
}

/* Many databases cannot hold a NUL or invalid Unicode, so exporters must replace them. */
static bool is_unstorable(text_view text) {
    return strlen(text.ptr) < text.len || strstr(text.ptr, SIM_REPLACEMENT_CHARACTER) != NULL;
}

/* Variable values are JSON in a string, which may be stored parsed or reformatted. */
static bool embedded_agrees(struct walk *walk, json_t *parsed, json_t *stored) {
    bool is_quoted = json_is_string(stored) &&
                     (!json_is_string(parsed) || json_string_value(stored)[0] == '"');
    json_t *inner = is_quoted && !json_equal(parsed, stored) ? sim_json_lenient(view_of(stored), 0)
                                                             : json_incref(stored);
    bool is_cut = inner == NULL && !walk->only_damage &&
                  (json_is_object(parsed) || json_is_array(parsed));
    bool result = is_cut ? conclude(walk, false, parsed, stored)
                         : agrees(walk, parsed, inner != NULL ? inner : stored);
    json_decref(inner);
    return result;
}

static bool string_agrees(struct walk *walk, json_t *expected, json_t *stored) {
    text_view want = view_of(expected);
    if (is_unstorable(want)) {
        return true;
    }
    json_t *parsed = sim_json_lenient(want, 0);
    bool result = true;
    if (parsed != NULL && !json_equal(parsed, expected)) {
        result = embedded_agrees(walk, parsed, stored);
    } else if (json_is_string(stored) &&
               (!walk->only_damage || is_garbled(want, view_of(stored)))) {
        result = conclude(walk, is_same_constant(want, view_of(stored)), expected, stored);
    }
    json_decref(parsed);
    return result;
}

/* --- objects and arrays ----------------------------------------------------------------------- */

static size_t enter(struct walk *walk, const char *name) {
    size_t len = walk->path.len;
    text_format(&walk->path, "%s%s", len == 0 ? "" : ".", name);
    return len;
}

static bool member_agrees(struct walk *walk, const char *name, json_t *expected, json_t *stored) {
    /* Bytes have many encodings. */
    if (stored == NULL || strcmp(name, "resource") == 0 || strcmp(name, "checksum") == 0) {
        return true;
    }
    size_t len = enter(walk, name), compared = walk->compared;
    bool result = sim_matchers_find(walk->ignore, text_terminate(&walk->path)) ||
                  agrees(walk, expected, stored);
    if (len == 0 && (strcmp(name, "position") == 0 || strcmp(name, "partitionId") == 0)) {
        walk->compared = compared;
    }
    walk->path.len = len;
    return result;
}

static bool members_agree(struct walk *walk, json_t *expected, json_t *stored) {
    const char *name;
    json_t *value;
    json_object_foreach(expected, name, value) {
        if (!member_agrees(walk, name, value, json_object_get(stored, name))) {
            return false;
        }
    }
    return true;
}

/* Elements of arrays of different lengths cannot be paired. */
static bool elements_agree(struct walk *walk, json_t *expected, json_t *stored) {
    size_t count = json_array_size(expected), len = walk->path.len;
    bool result = true;
    for (size_t i = 0; result && i < count && count == json_array_size(stored); i++) {
        text_format(&walk->path, "[%zu]", i);
        result = agrees(walk, json_array_get(expected, i), json_array_get(stored, i));
        walk->path.len = len;
    }
    return result;
}

static bool agrees(struct walk *walk, json_t *expected, json_t *stored) {
    if (json_is_null(stored) || (json_is_string(stored) && json_string_length(stored) == 0)) {
        return true; /* dropped */
    }
    if (json_is_string(expected)) {
        return json_equal(expected, stored) ? conclude(walk, true, expected, stored)
                                            : string_agrees(walk, expected, stored);
    }
    if (json_is_number(expected)) {
        return numbers_agree(walk, expected, stored);
    }
    if (json_is_boolean(expected)) {
        return walk->only_damage || !json_is_boolean(stored) ||
               conclude(walk, json_equal(expected, stored), expected, stored);
    }
    json_t *parsed = json_is_string(stored) ? sim_json_lenient(view_of(stored), 0) : NULL;
    json_t *nested = parsed != NULL ? parsed : stored;
    bool result = json_is_object(expected) ? members_agree(walk, expected, nested)
                                           : elements_agree(walk, expected, nested);
    json_decref(parsed);
    return result;
}

/* --- documents -------------------------------------------------------------------------------- */

static const char *const type_names[] = {"valueType", "recordType", "intent"};
enum { TYPE_NAMES = sizeof type_names / sizeof type_names[0] };

static bool has_record_shape(const json_t *document) {
    size_t marks = json_is_object(json_object_get(document, "value"));
    for (size_t i = 0; i < TYPE_NAMES; i++) {
        marks += json_object_get(document, type_names[i]) != NULL;
    }
    return marks >= 2;
}

/* A row may hold the whole record in one column. */
static bool columns_agree(struct walk *walk, json_t *record, json_t *row) {
    const char *name;
    json_t *value;
    bool result = true;
    json_object_foreach(row, name, value) {
        bool is_embedded = json_is_string(value) && json_string_value(value)[0] == '{';
        json_t *column = is_embedded ? sim_json_lenient(view_of(value), 0) : json_incref(value);
        bool is_the_record =
            has_record_shape(column) &&
            json_equal(json_object_get(column, "position"), json_object_get(record, "position"));
        result = result && (!is_the_record || members_agree(walk, record, column));
        json_decref(column);
    }
    return result;
}

/* `create` for CREATED is a word. */
static bool is_truncated(const char *name, text_view stored) {
    return strncasecmp(name, stored.ptr, stored.len) == 0 && strcmp(name + stored.len, "D") != 0 &&
           strcmp(name + stored.len, "ED") != 0;
}

static bool names_intent(text_view value_type, text_view stored) {
    for (unsigned type = 0; type < UINT8_MAX; type++) {
        const char *type_name = wg_value_type_name((uint8_t)type);
        bool is_its_type = type_name != NULL && text_is(value_type, type_name);
        for (unsigned intent = 0; is_its_type && intent < UINT8_MAX; intent++) {
            const char *name = wg_intent_name((uint8_t)type, (uint8_t)intent);
            if (name != NULL &&
                (is_same_constant(text_of(name), stored) || is_truncated(name, stored))) {
                return true;
            }
        }
    }
    return false;
}

/* Such as `open` for CREATED. A constant in capitals may come from the enum of another type. */
static bool has_own_word_for_intent(json_t *record, json_t *document) {
    json_t *stored = json_object_get(document, "intent");
    json_t *type = json_object_get(record, "valueType");
    if (!json_is_string(stored) || !json_is_string(type)) {
        return false;
    }
    text_view word = view_of(stored);
    bool is_unset = text_is(word, "null") || text_is(word, "undefined") || text_is(word, "unknown");
    return strspn(word.ptr, "abcdefghijklmnopqrstuvwxyz_ -") == word.len && !is_unset &&
           !names_intent(view_of(type), word);
}

static bool document_agrees(struct walk *walk, json_t *record, json_t *document) {
    for (size_t i = 0; i < TYPE_NAMES; i++) {
        if (json_is_integer(json_object_get(record, type_names[i]))) {
            json_object_del(record, type_names[i]); /* each host has its own name for it */
        }
    }
    bool result = columns_agree(walk, record, document);
    bool is_record = has_record_shape(document);
    if (!is_record && has_own_word_for_intent(record, document)) {
        json_object_del(record, "intent");
    }
    for (size_t i = 0; result && !is_record && i < TYPE_NAMES; i++) {
        const char *name = type_names[i];
        result = member_agrees(walk, name, json_object_get(record, name),
                               json_object_get(document, name));
    }
    walk->only_damage = !is_record;
    result = result && members_agree(walk, record, document);
    walk->only_damage = true; /* the value's properties may have been moved to the top */
    enter(walk, "value");
    return result && members_agree(walk, json_object_get(record, "value"), document);
}

/* Whether the document is the record with spaces after commas and colons, as Python writes it. */
static bool is_spaced_copy(text_view record, text_view document) {
    const char *end = record.ptr + record.len, *copy = document.ptr, *last = copy + document.len;
    for (const char *at = record.ptr; at < end;) {
        const char *next = *at == '"' ? scan_string(at, end) : at + 1;
        if (next == NULL || last - copy < next - at || *at != *copy ||
            (next > at + 1 && memcmp(at, copy, (size_t)(next - at)) != 0)) {
            return false;
        }
        copy += next - at;
        copy = *at == ',' || *at == ':' ? scan_space(copy, last) : copy;
        at = next;
    }
    return copy == last;
}

enum sim_comparison sim_document_compare(text_view record, text_view document,
                                         const struct sim_matchers *ignore,
                                         const struct sim_secrets *secrets, struct text *ret_text) {
    if (record.len <= 2 || document.len == 0) {
        return SIM_NOT_COMPARED;
    }
    /* The usual case needs no parsing: the record as it came, perhaps with more properties. */
    if ((document.len == record.len && memcmp(document.ptr, record.ptr, record.len) == 0) ||
        is_spaced_copy(record, document) ||
        memmem(document.ptr, document.len, record.ptr + 1, record.len - 2) != NULL) {
        return SIM_DOCUMENT_AGREES;
    }
    if (ignore->count == 0 && document.len < record.len &&
        memcmp(document.ptr, record.ptr, document.len) == 0) {
        text_format(ret_text, "the JSON is cut off after %zu of %zu bytes", document.len,
                    record.len);
        return SIM_DOCUMENT_DIFFERS;
    }
    struct walk walk = {.ignore = ignore, .secrets = secrets, .report = ret_text};
    json_t *stored = sim_json_lenient(document, 0);
    json_t *expected = json_is_object(stored) ? sim_json_lenient(record, 0) : NULL;
    bool differs = expected != NULL && !document_agrees(&walk, expected, stored);
    json_decref(expected);
    json_decref(stored);
    text_free(&walk.path);
    return differs ? SIM_DOCUMENT_DIFFERS
                   : walk.compared > 0 ? SIM_DOCUMENT_AGREES : SIM_NOT_COMPARED;
}

/* The name of a member of `one` that is different or absent in `other`; NULL if there is none. */
static const char *changed_member(json_t *one, json_t *other) {
    const char *name;
    json_t *value;
    json_object_foreach(one, name, value) {
        if (!json_equal(value, json_object_get(other, name))) {
            return name;
        }
    }
    return NULL;
}

/* Returns whether it has removed any. */
static bool remove_ignored_members(struct walk *walk, json_t *object) {
    bool has_removed = false;
    const char *name;
    json_t *value;
    void *next;
    json_object_foreach_safe(object, next, name, value) {
        size_t len = enter(walk, name);
        if (sim_matchers_find(walk->ignore, text_terminate(&walk->path))) {
            has_removed |= json_object_del(object, name) == 0;
        } else {
            has_removed |= remove_ignored_members(walk, value);
        }
        walk->path.len = len;
    }
    return has_removed;
}

bool sim_document_change(text_view before, text_view after, const struct sim_matchers *ignore,
                         const struct sim_secrets *secrets, struct text *ret_text) {
    struct walk walk = {.ignore = ignore, .secrets = secrets, .report = ret_text};
    json_t *first = sim_json_lenient(before, 0), *second = sim_json_lenient(after, 0);
    bool has_ignored = remove_ignored_members(&walk, first);
    has_ignored |= remove_ignored_members(&walk, second);
    bool has_changed = !has_ignored || !json_equal(first, second);
    if (first != NULL && second != NULL && !json_equal(first, second)) {
        json_t *old = first, *new = second;
        while (json_is_object(old) && json_is_object(new)) {
            const char *name = changed_member(old, new);
            name = name != NULL ? name : changed_member(new, old);
            enter(&walk, name);
            old = json_object_get(old, name);
            new = json_object_get(new, name);
        }
        report(&walk, "was", old, "now", new);
    } else if (has_changed) {
        struct text old = {0}, new = {0};
        text_put(&old, before);
        text_put(&new, after);
        sim_secrets_mask(secrets, text_terminate(&old), old.len);
        sim_secrets_mask(secrets, text_terminate(&new), new.len);
        report_texts(&walk, "was", text_all(&old), "now", text_all(&new));
        text_free(&old);
        text_free(&new);
    }
    json_decref(first);
    json_decref(second);
    text_free(&walk.path);
    return has_changed;
}
