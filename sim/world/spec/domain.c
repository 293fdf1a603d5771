/* Decides whether a value is in a domain. The fields' domains are in domain_table.c. */
#include "sim/world/spec/domain.h"

#include "sim/base/safe_text.h"

#include <ctype.h>
#include <string.h>

enum { MAX_EDGES = 6 };

static const char *const edges[][MAX_EDGES] = {
    [SIM_SYNTAX_XML_ID] = {"Pr\303\274fung_\xe6\xb3\xa8\xe6\x96\x87", "_", "a-b.c_d", "SELECT",
                           "Order.v2-"},
    [SIM_SYNTAX_TENANT_ID] = {"tenant-a", "_", "007", "Acme.EU_west-1", "-"},
    [SIM_SYNTAX_IDENTITY_ID] = {"demo", "a.b+c@example.com", "007", "_", "-"},
    [SIM_SYNTAX_TAG] = {"urgent", "a", "Region:eu.west_1-"},
    [SIM_SYNTAX_DATE_TIME] = {"2030-01-01T23:00:01Z", "2030-01-01T23:00Z",
                              "2032-02-29T23:59:59.123456789+05:45", "1969-12-31T12:00-11:00",
                              "2030-06-30T02:30+02:00[Europe/Berlin]", "9999-12-31T23:59:59Z"},
};

const char *sim_domain_edge(const struct sim_domain *domain, uint32_t index) {
    return index < MAX_EDGES ? edges[domain->syntax][index] : NULL;
}

/* --- syntax ----------------------------------------------------------------------------------- */

/* Removes the pattern from the start of the text if it is there. A `9` matches any digit. */
static bool take(text_view *rest, const char *pattern) {
    size_t len = strlen(pattern);
    for (size_t i = 0; i < len; i++) {
        if (i == rest->len || (pattern[i] == '9' ? !isdigit((unsigned char)rest->ptr[i])
                                                 : rest->ptr[i] != pattern[i])) {
            return false;
        }
    }
    *rest = (text_view){rest->ptr + len, rest->len - len};
    return true;
}

static bool is_date_time(text_view rest) {
    if (!take(&rest, "9999-99-99T99:99")) {
        return false;
    }
    for (bool has_digit = take(&rest, ":99") && take(&rest, ".9"); has_digit;) {
        has_digit = take(&rest, "9");
    }
    return (take(&rest, "Z") || take(&rest, "+99:99") || take(&rest, "-99:99")) &&
           (rest.len == 0 || (rest.ptr[0] == '[' && rest.ptr[rest.len - 1] == ']'));
}

/* Of the characters beyond ASCII, only Latin and Chinese letters count as valid in an ID. */
static bool is_allowed(unsigned char c, bool is_first, enum sim_syntax syntax) {
    bool is_plain = isalnum(c) || c == '_' || c == '-' || c == '.';
    switch (syntax) {
    case SIM_SYNTAX_XML_TEXT:
        return c >= ' ' || c == '\n' || c == '\r' || c == '\t';
    case SIM_SYNTAX_XML_ID:
        return c >= 0x80  ? c < 0xc0 || c == 0xc3 || c == 0xe6
               : is_first ? isalpha(c) || c == '_'
                          : is_plain;
    case SIM_SYNTAX_TENANT_ID:
        return is_plain;
    case SIM_SYNTAX_IDENTITY_ID:
        return is_plain || c == '@' || c == '+' || c == '~';
    case SIM_SYNTAX_TAG:
        return is_first ? isalpha(c) != 0 : is_plain || c == ':';
    default:
        return true;
    }
}

/* These have a character, at the index `invalid`, that users cannot choose. */
static bool is_made_by_broker(enum sim_syntax syntax, text_view text, size_t invalid) {
    text_view rest = {text.ptr + invalid, text.len - invalid};
    return (syntax == SIM_SYNTAX_TENANT_ID && text_is(text, "<default>")) ||
           (syntax == SIM_SYNTAX_XML_ID && invalid > 0 && text_is(rest, "#innerInstance"));
}

static text_view cut_to_length(const struct sim_domain *domain, text_view text) {
    int64_t characters = 0;
    for (size_t i = 0; domain->max > 0 && i < text.len; i++) {
        characters += !wg_utf8_continues(text.ptr[i]);
        if (characters > domain->max) {
            return (text_view){text.ptr, i};
        }
    }
    return text;
}

static bool is_numeric(const struct sim_domain *domain) {
    return domain->syntax == SIM_SYNTAX_NUMBER || domain->syntax == SIM_SYNTAX_KEY;
}

static bool is_unchecked(const struct sim_domain *domain) {
    return domain->syntax < SIM_SYNTAX_NUMBER;
}

bool sim_domain_has_text(const struct sim_domain *domain, text_view text) {
    if (is_unchecked(domain) || is_numeric(domain)) {
        return is_unchecked(domain);
    }
    if (text.len == 0) {
        return !domain->is_required;
    }
    if (domain->syntax == SIM_SYNTAX_DATE_TIME) {
        return is_date_time(text);
    }
    bool is_blank = domain->syntax != SIM_SYNTAX_TEXT;
    for (size_t i = 0; domain->syntax != SIM_SYNTAX_TEXT && i < text.len; i++) {
        if (!is_allowed((unsigned char)text.ptr[i], i == 0, domain->syntax)) {
            return is_made_by_broker(domain->syntax, text, i);
        }
        is_blank = is_blank && isspace((unsigned char)text.ptr[i]);
    }
    return !is_blank && cut_to_length(domain, text).len == text.len;
}

bool sim_domain_has_number(const struct sim_domain *domain, int64_t number) {
    if (!is_numeric(domain)) {
        return is_unchecked(domain);
    }
    return (number >= domain->min && number <= domain->max) ||
           (number == -1 && !domain->is_required);
}

static text_view view_of(const json_t *string) {
    return (text_view){json_string_value(string), json_string_length(string)};
}

bool sim_domain_has(const struct sim_domain *domain, const json_t *value) {
    return json_is_string(value)    ? sim_domain_has_text(domain, view_of(value))
           : json_is_integer(value) ? sim_domain_has_number(domain, json_integer_value(value))
           : json_is_null(value)    ? !domain->is_required
                                    : is_unchecked(domain);
}

/* --- fitting ---------------------------------------------------------------------------------- */

bool sim_domain_is_free(const struct sim_domain *domain) {
    return domain->syntax != SIM_SYNTAX_DERIVED && domain->syntax != SIM_SYNTAX_FILE &&
           domain->syntax != SIM_SYNTAX_KEY;
}

json_t *sim_domain_fit(const struct sim_domain *domain, json_t *value) {
    if (!sim_domain_is_free(domain)) {
        return NULL;
    }
    if (sim_domain_has(domain, value)) {
        return json_incref(value);
    }
    if (json_is_integer(value) && is_numeric(domain)) {
        return json_integer(json_integer_value(value) < domain->min ? domain->min : domain->max);
    }
    text_view cut = cut_to_length(domain, view_of(value));
    return cut.len > 0 && sim_domain_has_text(domain, cut) ? json_stringn(cut.ptr, cut.len) : NULL;
}

/* NOLINTNEXTLINE(misc-no-recursion): a job holds no jobs */
void sim_domain_cut_event(const char *value_type, json_t *value) {
    const json_t *jobs =
        strcmp(value_type, "JOB_BATCH") == 0 ? json_object_get(value, "jobs") : NULL;
    const char *name;
    json_t *member;
    for (size_t i = 0; i < json_array_size(jobs); i++) {
        sim_domain_cut_event("JOB", json_array_get(jobs, i));
    }
    json_object_foreach(value, name, member) {
        struct sim_domain domain = sim_domain_of_member(value_type, text_of(name));
        domain.max = domain.max_in_events;
        text_view text = view_of(member), cut = cut_to_length(&domain, text);
        if (cut.len < text.len) {
            json_object_set_new(value, name, json_stringn(cut.ptr, cut.len));
        }
    }
}

/* --- records ---------------------------------------------------------------------------------- */

static bool check_field(const char *type, bool is_event, const json_t *value, struct text *path) {
    if (!json_is_object(value) && !json_is_array(value)) {
        struct sim_domain domain = sim_domain_of(type, text_terminate(path));
        domain.is_required = domain.is_required && is_event;
        if (!is_event && domain.syntax == SIM_SYNTAX_KEY) {
            domain.min = INT64_MIN; /* a client can name any key; gRPC's default is 0 */
        }
        return sim_domain_has(&domain, value);
    }
    for (size_t i = 0; i < json_array_size(value); i++) {
        if (!check_field(type, is_event, json_array_get(value, i), path)) {
            return false;
        }
    }
    size_t len = path->len;
    const char *name;
    json_t *member;
    json_object_foreach((json_t *)(uintptr_t)value, name, member) {
        text_add(path, len > 0 ? "." : "");
        text_add(path, name);
        if (!check_field(type, is_event, member, path)) {
            return false;
        }
        path->len = len;
    }
    return true;
}

bool sim_record_is_in_domains(const json_t *record, struct text *ret_path) {
    const char *type = json_string_value(json_object_get(record, "valueType"));
    bool is_event = text_is(view_of(json_object_get(record, "recordType")), "EVENT");
    ret_path->len = 0;
    return check_field(type != NULL ? type : "", is_event, record, ret_path);
}
