/* See values.h. */
#include "sim/sinks/model/values.h"

#include "exporters/common/dates.h"
#include "exporters/common/json_scan.h"
#include "sim/base/calendar.h"
#include "sim/os/real_time.h"

#include <stdio.h>

#define NOW_MS (3 * SIM_MINUTE_MS)
enum { TIME_AT = sizeof "2023-11-14" - 1, FRACTION_AT = sizeof "2023-11-14T22:13:20" - 1 };

/* Servers print a space for the `T`, any number of decimals, and an offset without minutes. */
static bool parse_date(const char *value, int64_t *ret_ms) {
    if (strlen(value) < FRACTION_AT || value[4] != '-' || value[TIME_AT + 3] != ':') {
        return false;
    }
    const char *fraction = value + FRACTION_AT + (value[FRACTION_AT] == '.');
    size_t digits = strspn(fraction, "0123456789");
    int used = digits < 3 ? (int)digits : 3;
    const char *zone = fraction + digits;
    struct text iso = {0};
    text_format(&iso, "%.*sT%.8s.%.*s%.*s%s%s", TIME_AT, value, value + TIME_AT + 1, used, fraction,
                3 - used, "000", *zone == '\0' ? "Z" : zone, strlen(zone) == 3 ? ":00" : "");
    bool is_date = date_parse(text_all(&iso), ret_ms);
    text_free(&iso);
    return is_date;
}

/* A date counts as its noon. 0 if the value is no time. */
static int64_t time_of(text_view value) {
    char noon[sizeof "2023-11-14T12:00:00Z"];
    int64_t ms = scan_int_or(value, 0);
    if (value.len >= TIME_AT && value.len < 2 * sizeof noon && value.ptr[4] == '-') {
        snprintf(noon, sizeof noon, "%.*sT12:00:00Z", TIME_AT, value.ptr);
        return date_parse(text_of(noon), &ms) ? ms : 0;
    }
    return ms;
}

int64_t sim_replayed_time_ms;

static int64_t real_ms(void) {
    return sim_replayed_time_ms != 0 ? sim_replayed_time_ms
                                     : (int64_t)sim_file_time_now().tv_sec * 1000;
}

bool sim_is_real_time(text_view value) {
    int64_t ms = time_of(value), now = real_ms();
    return ms > now - 3 * SIM_DAY_MS / 2 && ms < now + 3 * SIM_DAY_MS / 2;
}

/* 0 if the value has no time of day. */
static int64_t instant_of(text_view value) {
    char copy[64];
    int64_t ms = scan_int_or(value, 0);
    if (value.len >= FRACTION_AT && value.len < sizeof copy && value.ptr[4] == '-') {
        snprintf(copy, sizeof copy, "%.*s", TEXT_ARG(value));
        return parse_date(copy, &ms) ? ms : 0;
    }
    return ms;
}

bool sim_is_between(text_view value, int64_t first_ms, int64_t last_ms) {
    int64_t ms = instant_of(value);
    return ms >= first_ms && ms <= last_ms;
}

bool sim_is_now(text_view value) {
    int64_t now = real_ms();
    return sim_is_between(value, now - NOW_MS, now + NOW_MS);
}

bool sim_is_new_period(text_view value, int64_t since_ms) {
    int64_t ms = value.len == TIME_AT ? time_of(value) - SIM_DAY_MS / 2 : instant_of(value);
    int64_t now = real_ms();
    return ms > since_ms && (ms == now - now % SIM_HOUR_MS || ms == now - now % SIM_DAY_MS);
}

bool sim_is_from_log(text_view value, int64_t start_ms) {
    int64_t ms = time_of(value);
    return sim_is_key(value) || (ms > start_ms - SIM_DAY_MS && ms < start_ms + 500 * SIM_DAY_MS);
}

static json_t *unescaped(const struct sim_leaf *leaf) {
    json_t *string = NULL;
    if (leaf->is_nested && memchr(leaf->value.ptr, '\\', leaf->value.len) != NULL) {
        struct text quoted = {0};
        text_format(&quoted, "\"%.*s\"", TEXT_ARG(leaf->value));
        string = json_loadb(quoted.ptr, quoted.len, JSON_DECODE_ANY | JSON_ALLOW_NUL, NULL);
        text_free(&quoted);
    }
    return string != NULL ? string
                          : sim_must(json_stringn_nocheck(leaf->value.ptr, leaf->value.len));
}

/* A variable's value is JSON, which may be written again with other escapes. Takes `value` over. */
static json_t *normalised(json_t *value) {
    const char *text = json_string_value(value);
    bool has_escapes = text[0] == '"' && strchr(text, '\\') != NULL;
    json_t *parsed = has_escapes ? json_loads(text, JSON_DECODE_ANY, NULL) : NULL;
    if (parsed != NULL) {
        json_decref(value);
        value = sim_must(json_sprintf("\"%s\"", json_string_value(parsed)));
        json_decref(parsed);
    }
    return value;
}

bool sim_leaf_is_normal(const struct sim_leaf *leaf) {
    text_view value = leaf->value;
    return value.len == 0 || ((value.len < FRACTION_AT || value.ptr[4] != '-') &&
                              memchr(value.ptr, '\\', value.len) == NULL);
}

json_t *sim_leaf_normal_form(const struct sim_leaf *leaf) {
    json_t *value = normalised(unescaped(leaf));
    int64_t ms;
    if (parse_date(json_string_value(value), &ms)) {
        json_decref(value);
        value = json_sprintf("%lld", (long long)ms);
    }
    return value;
}

json_t *sim_normal_value(text_view text) {
    return sim_leaf_normal_form(&(struct sim_leaf){.value = text});
}

void sim_values_add(void *values, const struct sim_leaf *leaf) {
    if (json_object_get(values, leaf->column) == NULL) {
        json_object_set_new(values, leaf->column, json_array());
    }
    if (leaf->value.ptr != NULL) {
        json_array_append_new(json_object_get(values, leaf->column), sim_leaf_normal_form(leaf));
    }
}

json_t *sim_member(json_t *object, const char *name) {
    if (json_object_get(object, name) == NULL) {
        json_object_set_new_nocheck(object, name, json_object());
    }
    return sim_must(json_object_get(object, name));
}

json_t *sim_table_at(json_t **place) {
    *place = *place != NULL ? *place : sim_must(json_object());
    return *place;
}

void sim_set_add(json_t *set, const char *name) {
    json_object_set_new_nocheck(set, name, json_true());
}
