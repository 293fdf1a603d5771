/* See response_match.h. The recursion follows the expected value, whose depth the YAML parser has
 * limited, and the members of the body. */
#include "sim/run/operator/response_match.h"

#include "exporters/common/json_scan.h"
#include "sim/base/memory.h"

#include <jansson.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

enum { VALUE_WIDTH = 60 };

/* Of several results, the highest counts. */
enum result { EQUAL, DIFFERENT, MISSING };

struct comparison {
    struct text path; /* of the current value */
    struct text why;  /* for the first of the worst results */
    enum result result;
};

static void compare(struct comparison *c, json_t *wanted, json_t *actual);

static bool worsens(struct comparison *c, enum result result) {
    if (result <= c->result) {
        return false;
    }
    c->result = result;
    c->why.len = 0;
    return true;
}

static void put_value(const json_t *value, struct text *out) {
    char *text = sim_must(json_dumps(value, JSON_ENCODE_ANY | JSON_COMPACT | JSON_ENSURE_ASCII));
    text_format(out, "%.*s%s", VALUE_WIDTH, text, strlen(text) > VALUE_WIDTH ? "..." : "");
    free(text);
}

static void report_missing(struct comparison *c, json_t *parent, text_view name) {
    if (!worsens(c, MISSING)) {
        return;
    }
    text_format(&c->why, c->path.len > 0 ? "`%s`" : "the body%s", text_terminate(&c->path));
    text_format(&c->why, " has no member `%.*s`", TEXT_ARG(name));
    if (json_object_size(parent) > 0) {
        const char *member, *separator = ", only ";
        json_t *unused;
        json_object_foreach(parent, member, unused) {
            text_format(&c->why, "%s%s", separator, member);
            separator = ", ";
        }
    } else if (json_array_size(parent) > 0) {
        text_format(&c->why, "; it is a list with the indexes 0 to %zu",
                    json_array_size(parent) - 1);
    } else {
        text_add(&c->why, "; it is ");
        put_value(parent, &c->why);
    }
}

static json_t *member_of(json_t *parent, text_view name) {
    int64_t index = scan_int_or(name, -1);
    return json_is_array(parent) && index >= 0 ? json_array_get(parent, (size_t)index)
                                               : json_object_getn(parent, name.ptr, name.len);
}

static void follow(struct comparison *c, text_view path, json_t *wanted, json_t *actual);

/* `rest` is the path below the member. */
/* NOLINTNEXTLINE(misc-no-recursion): see the top of the file */
static void enter(struct comparison *c, text_view name, text_view rest, json_t *wanted,
                  json_t *member) {
    size_t len = c->path.len;
    text_format(&c->path, "%s%.*s", len > 0 ? "." : "", TEXT_ARG(name));
    if (rest.len > 0) {
        follow(c, rest, wanted, member);
    } else {
        compare(c, wanted, member);
    }
    c->path.len = len;
}

/* NOLINTNEXTLINE(misc-no-recursion): see the top of the file */
static void enter_item(struct comparison *c, size_t index, text_view rest, json_t *wanted,
                       json_t *list) {
    char name[24];
    snprintf(name, sizeof name, "%zu", index);
    enter(c, text_of(name), rest, wanted, json_array_get(list, index));
}

/* A member whose own name has dots takes precedence over a path. */
/* NOLINTNEXTLINE(misc-no-recursion): see the top of the file */
static void follow(struct comparison *c, text_view path, json_t *wanted, json_t *actual) {
    bool is_name = json_object_getn(actual, path.ptr, path.len) != NULL;
    text_view rest = is_name ? TEXT_NONE : path, name = is_name ? path : text_cut(&rest, '.');
    json_t *member = member_of(actual, name);
    const char *each;
    if (member != NULL) {
        enter(c, name, rest, wanted, member);
    } else if (!text_is(name, "*") || json_object_size(actual) + json_array_size(actual) == 0) {
        report_missing(c, actual, name);
    } else {
        json_object_foreach(actual, each, member) {
            enter(c, text_of(each), rest, wanted, member);
        }
        for (size_t i = 0; i < json_array_size(actual); i++) {
            enter_item(c, i, rest, wanted, actual);
        }
    }
}

static bool is_equal(const json_t *wanted, const json_t *actual) {
    if (json_is_number(wanted) && json_is_number(actual) &&
        json_typeof(wanted) != json_typeof(actual)) {
        double difference = json_number_value(wanted) - json_number_value(actual);
        return !(difference < 0) && !(difference > 0);
    }
    return json_equal(wanted, actual) != 0;
}

/* NOLINTNEXTLINE(misc-no-recursion): see the top of the file */
static void compare(struct comparison *c, json_t *wanted, json_t *actual) {
    const char *path;
    json_t *inner;
    if (json_object_size(wanted) > 0) {
        json_object_foreach(wanted, path, inner) {
            follow(c, text_of(path), inner, actual);
        }
    } else if (json_array_size(wanted) > 0 && json_array_size(wanted) == json_array_size(actual)) {
        for (size_t i = 0; i < json_array_size(wanted); i++) {
            enter_item(c, i, TEXT_NONE, json_array_get(wanted, i), actual);
        }
    } else if (!is_equal(wanted, actual) && worsens(c, DIFFERENT)) {
        text_format(&c->why, c->path.len > 0 ? "`%s`" : "the body%s", text_terminate(&c->path));
        text_add(&c->why, " is ");
        put_value(actual, &c->why);
        text_add(&c->why, ", not ");
        put_value(wanted, &c->why);
    }
}

static void compare_body(struct comparison *c, const char *json, const char *body) {
    json_t *wanted = json_loads(json, JSON_ALLOW_NUL, NULL);
    json_t *actual = json_loads(body, JSON_DECODE_ANY | JSON_ALLOW_NUL, NULL);
    if (actual != NULL) {
        compare(c, wanted, actual);
    } else {
        c->result = MISSING;
        text_format(&c->why,
                    body[0] == '\0' ? "the body is empty%s" : "the body is not JSON: %.60s", body);
    }
    json_decref(wanted);
    json_decref(actual);
}

void sim_response_tally_add(struct sim_response_tally *tally,
                            const struct sim_expect_options *expect, uint32_t status,
                            const char *body) {
    struct comparison c = {0};
    if (expect->status != UINT32_MAX && expect->status != status) {
        return;
    }
    if (expect->json != NULL) {
        compare_body(&c, expect->json, body);
    }
    if (c.result == DIFFERENT || (c.result == MISSING && tally->compared == 0)) {
        snprintf(tally->mismatch, sizeof tally->mismatch, "%s", text_terminate(&c.why));
    }
    tally->compared += c.result != MISSING;
    tally->matches +=
        c.result == EQUAL && (expect->body == NULL || strstr(body, expect->body) != NULL);
    text_free(&c.path);
    text_free(&c.why);
}

bool sim_response_body_matches(const struct sim_expect_options *expect, const char *body) {
    struct sim_response_tally tally = {0};
    sim_response_tally_add(&tally, expect, expect->status, body);
    return tally.matches > 0;
}
