/* A query is compiled for each index, whose mapping says how values compare, and then held against
 * every document that the summaries (summary.h) do not rule out. There is no inverted index, as
 * exporters write far more often than they ask. */
#include "sim/sinks/search/query.h"

#include "exporters/common/dates.h"
#include "exporters/common/json_scan.h"
#include "sim/base/sort.h"
#include "sim/sinks/search/date_formats.h"
#include "waggle/base/hash.h"

#include <stdlib.h>
#include <strings.h>

#define MALFORMED "parsing_exception"

enum test { ALL_OF, ANY_OF, NONE_OF, EXISTS, EQUALS, HAS_WORD, ABOVE, AT_LEAST, BELOW, AT_MOST };

struct clause {
    enum test test;
    struct clause *parts, *last_part, *next;
    text_view path;
    struct search_indexing indexing;
    int field;                 /* in the summaries */
    struct search_term *terms; /* sorted */
    size_t count, capacity;
};

struct compiler {
    const struct search_mapping *mapping;
    int64_t now_ms;
    struct search_refusal *refusal;
    text_view format; /* of the range being compiled */
};

/* A whole number that is ordered as the fraction is. */
static bool rank_of(text_view text, int64_t *ret_rank) {
    char digits[40] = {0}, *end = digits;
    memcpy(digits, text.ptr, text.len < sizeof digits ? text.len : 0);
    double number = strtod(digits, &end);
    memcpy(ret_rank, &number, sizeof number);
    *ret_rank = *ret_rank < 0 ? INT64_MIN - *ret_rank : *ret_rank;
    return end != digits;
}

bool search_indexing_of(const struct search_mapping *mapping, text_view *path,
                        struct search_indexing *ret_indexing, struct search_refusal *refusal) {
    *ret_indexing = text_is(*path, "_id") ? (struct search_indexing){.type = SEARCH_KEYWORD}
                                          : search_mapping_indexing(mapping, path);
    if (search_name_fits(text_of("_index,_routing,_seq_no,_version,_ignored"), *path)) {
        return search_not_simulated(refusal, MALFORMED, "a search by [%.*s] is not simulated",
                                    TEXT_ARG(*path));
    }
    return ret_indexing->unsearchable_by == NULL ||
           search_not_simulated(refusal, MALFORMED,
                                "a search by field [%.*s], which has [%s], is not simulated",
                                TEXT_ARG(*path), ret_indexing->unsearchable_by);
}

bool search_term_of(const struct search_indexing *indexing, text_view value,
                    struct search_term *ret_term) {
    enum search_type type = indexing->type;
    text_view text = scan_text(value);
    *ret_term = (struct search_term){.number = 0};
    if (value.len == 0 || value.ptr[0] == 'n') {
        return false;
    }
    switch (type) {
    case SEARCH_LONG:
    case SEARCH_INTEGER:
        return scan_int(text, &ret_term->number) ||
               scan_int(text_cut(&text, '.'), &ret_term->number);
    case SEARCH_DOUBLE:
        return rank_of(text, &ret_term->number);
    case SEARCH_DATE:
        return search_date_parse(indexing->format, text, &ret_term->number);
    default:
        ret_term->text =
            type == SEARCH_JOIN && value.ptr[0] == '{' ? scan_text(scan_get(value, "name")) : text;
        return type != SEARCH_UNINDEXED && !search_is_ignored(indexing, text);
    }
}

int search_term_order(const struct search_term *a, const struct search_term *b) {
    if (a->number != b->number) {
        return a->number < b->number ? -1 : 1;
    }
    size_t shared = a->text.len < b->text.len ? a->text.len : b->text.len;
    int order = shared == 0 ? 0 : memcmp(a->text.ptr, b->text.ptr, shared);
    return order != 0 ? order : (a->text.len > b->text.len) - (a->text.len < b->text.len);
}

/* --- compiling -------------------------------------------------------------------------------- */

static struct clause *add_part(struct clause *whole, enum test test) {
    struct clause *part = sim_must_zeros(sizeof *part);
    part->test = test;
    *(whole->parts == NULL ? &whole->parts : &whole->last_part->next) = part;
    whole->last_part = part;
    return part;
}

static void free_parts(struct clause *whole) {
    for (struct clause *part = whole->parts, *next = NULL; part != NULL; part = next) {
        next = part->next;
        free_parts(part);
        free(part->terms);
        free(part);
    }
}

/* "now", "now-1h" or "now-30d/d". A rounded time stands for its whole unit, so `gt` and `lte`
 * compare with the end of that. */
static bool is_date_math(const struct compiler *compiler, enum test test, text_view text,
                         int64_t *ret_ms) {
    int64_t age = 0, unit = 1;
    text_view time = text_cut(&text, '/');
    const char one_unit[] = {'1', (char)(text.len == 1 ? text.ptr[0] : '?')};
    bool is = text_is(text_cut(&time, '-'), "now") &&
              (time.ptr == NULL || date_parse_age(time, &age)) &&
              (text.ptr == NULL ||
               (test != EQUALS && date_parse_age((text_view){one_unit, 2}, &unit)));
    int64_t ms = compiler->now_ms - age;
    *ret_ms = ms - (ms % unit + unit) % unit + (test == ABOVE || test == AT_MOST ? unit - 1 : 0);
    return is;
}

/* After "now", date math is a series of steps such as "-30d", "+h" or "/d". It has no unit for
 * milliseconds, and its numbers have 32 bits. */
static bool is_invalid_date_math(text_view text) {
    if (text.len < 3 || memcmp(text.ptr, "now", 3) != 0) {
        return false;
    }
    for (size_t at = 3; at < text.len; at++) {
        char sign = text.ptr[at++];
        int64_t count = 0;
        while (at < text.len && text.ptr[at] >= '0' && text.ptr[at] <= '9' && count <= INT32_MAX) {
            count = count * 10 + (text.ptr[at++] - '0');
        }
        if (sign == '\0' || strchr("+-/", sign) == NULL || count > INT32_MAX || at == text.len ||
            text.ptr[at] == '\0' || strchr("yMwdhHms", text.ptr[at]) == NULL) {
            return true;
        }
    }
    return false;
}

static bool is_lower_term(const void *a, const void *b) { return search_term_order(a, b) < 0; }

static bool is_id_lookup(const struct clause *clause) {
    return clause->test == EQUALS && text_is(clause->path, "_id");
}

static bool add_test(const struct compiler *compiler, struct clause *whole, enum test test,
                     text_view path, text_view values) {
    struct clause *part = add_part(whole, test);
    if (!search_indexing_of(compiler->mapping, &path, &part->indexing, compiler->refusal)) {
        return false;
    }
    struct search_indexing given = {
        .type = part->indexing.type,
        .format = compiler->format.len > 0 ? compiler->format : part->indexing.format};
    part->path = path;
    for (struct scan item = scan_items(values);
         given.type != SEARCH_UNINDEXED && scan_next(&item);) {
        part->terms =
            sim_must_grow(part->terms, &part->capacity, part->count + 1, sizeof *part->terms);
        struct search_term *term = &part->terms[part->count++];
        text_view text = scan_text(item.value);
        *term = (struct search_term){.number = 0};
        bool is_date = given.type == SEARCH_DATE;
        if (is_date && is_invalid_date_math(text)) {
            return search_refuse(compiler->refusal, 400, MALFORMED, "invalid date math [%.*s]",
                                 TEXT_ARG(text));
        }
        if (is_date && is_date_math(compiler, test, text, &term->number)) {
            continue;
        }
        if (scan_begins(item.value, '{') ||
            (is_date && search_name_fits(text_of("now*,*||*"), text))) {
            return search_not_simulated(compiler->refusal, MALFORMED,
                                        "a comparison with %.*s is not simulated",
                                        TEXT_ARG(item.value));
        }
        if (!search_term_of(&given, item.value, term)) {
            return search_refuse(compiler->refusal, 400, MALFORMED,
                                 "field [%.*s] cannot be compared with %.*s", TEXT_ARG(path),
                                 TEXT_ARG(item.value));
        }
        term->number = is_id_lookup(part) ? search_id_number(term->text) : term->number;
    }
    sim_sort(part->terms, part->count, sizeof *part->terms, is_lower_term);
    return true;
}

static bool add_range(const struct compiler *compiler, struct clause *whole, text_view path,
                      text_view bounds) {
    static const char *const names[] = {"gt", "gte", "lt", "lte"};
    struct clause *all = add_part(whole, ALL_OF);
    struct compiler own = *compiler;
    own.format = scan_text(scan_get(bounds, "format"));
    if (!search_date_format_is_simulated(own.format)) {
        return search_not_simulated(compiler->refusal, MALFORMED,
                                    "the format [%.*s] is not simulated", TEXT_ARG(own.format));
    }
    for (enum test test = ABOVE; test <= AT_MOST; test++) {
        text_view bound = scan_get(bounds, names[test - ABOVE]);
        if (bound.len > 0 && !add_test(&own, all, test, path, bound)) {
            return false;
        }
    }
    return search_knows_all(bounds, "gt,gte,lt,lte,format,boost", compiler->refusal);
}

static bool add_query(const struct compiler *compiler, struct clause *whole, text_view query);

static bool add_queries(const struct compiler *compiler, struct clause *whole, text_view queries) {
    for (struct scan item = scan_items(queries); scan_next(&item);) {
        if (!add_query(compiler, whole, item.value)) {
            return false;
        }
    }
    return true;
}

static bool add_bool(const struct compiler *compiler, struct clause *whole, text_view body) {
    struct clause *all = add_part(whole, ALL_OF);
    if (!search_knows_all(body, "must,filter,must_not,should,minimum_should_match,boost",
                          compiler->refusal) ||
        !add_queries(compiler, all, scan_get(body, "filter")) ||
        !add_queries(compiler, all, scan_get(body, "must"))) {
        return false;
    }
    text_view should = scan_get(body, "should"),
              least = scan_text(scan_get(body, "minimum_should_match"));
    struct scan first = scan_items(should);
    if (least.len > 0 && !text_is(least, "1")) {
        return search_not_simulated(compiler->refusal, MALFORMED,
                                    "[minimum_should_match] is simulated only as 1");
    }
    bool needs_one = scan_next(&first) && (least.len > 0 || all->parts == NULL);
    return (!needs_one || add_queries(compiler, add_part(all, ANY_OF), should)) &&
           add_queries(compiler, add_part(all, NONE_OF), scan_get(body, "must_not"));
}

static bool add_query(const struct compiler *compiler, struct clause *whole, text_view query) {
    struct scan kind = scan_members(query);
    scan_next(&kind);
    struct scan field = scan_members(kind.value), second = kind;
    if (kind.value.len == 0 || scan_next(&second)) {
        return search_refuse(compiler->refusal, 400, MALFORMED,
                             "a query is an object with one member");
    }
    if (search_name_fits(text_of("bool,constant_score,match_all"), kind.name)) {
        return add_bool(compiler, whole, kind.value);
    }
    if (text_is(kind.name, "ids")) {
        return add_test(compiler, whole, EQUALS, text_of("_id"), scan_get(kind.value, "values"));
    }
    if (text_is(kind.name, "exists")) {
        return add_test(compiler, whole, EXISTS, scan_text(scan_get(kind.value, "field")),
                        TEXT_NONE);
    }
    if (!search_name_fits(text_of("term,terms,match,range"), kind.name) || !scan_next(&field)) {
        return search_not_simulated(compiler->refusal, MALFORMED,
                                    "the query [%.*s] is empty, unknown or not simulated",
                                    TEXT_ARG(kind.name));
    }
    if (text_is(kind.name, "range")) {
        return add_range(compiler, whole, field.name, field.value);
    }
    bool is_match = text_is(kind.name, "match");
    text_view values = scan_begins(field.value, '{')
                           ? scan_get(field.value, is_match ? "query" : "value")
                           : field.value;
    return search_knows_all(field.value, "query,value,boost", compiler->refusal) &&
           add_test(compiler, whole, is_match ? HAS_WORD : EQUALS, field.name, values);
}

/* --- matching --------------------------------------------------------------------------------- */

static bool is_letter(char c) {
    return ((c | ' ') >= 'a' && (c | ' ') <= 'z') || (c >= '0' && c <= '9') || c == '_' ||
           (c & 0x80) != 0;
}

/* Takes it off a text that is not empty; it may be empty itself. */
static text_view next_word(text_view *rest) {
    text_view word = {rest->ptr, 0};
    while (word.len < rest->len && is_letter(word.ptr[word.len])) {
        word.len++;
    }
    *rest = word.len == rest->len ? TEXT_NONE
                                  : text_between(word.ptr + word.len + 1, rest->ptr + rest->len);
    return word;
}

static bool has_word(text_view text, text_view wanted) {
    while (text.len > 0 && wanted.len > 0) {
        text_view word = next_word(&text);
        if (word.len == wanted.len && strncasecmp(word.ptr, wanted.ptr, word.len) == 0) {
            return true;
        }
    }
    return false;
}

/* A text is indexed as words in lower case. `match` takes its own text apart likewise; `term` does
 * not, which is why it finds no "ACTIVE" in an index that has lost its template. */
static bool text_matches(enum test test, text_view text, text_view wanted) {
    while (test == HAS_WORD && wanted.len > 0) {
        if (has_word(text, next_word(&wanted))) {
            return true;
        }
    }
    for (size_t i = 0; i < wanted.len; i++) {
        if (wanted.ptr[i] >= 'A' && wanted.ptr[i] <= 'Z') {
            return false;
        }
    }
    return has_word(text, wanted);
}

/* The first of the clause's terms that is not less than `term`, or NULL. */
static const struct search_term *term_from(const struct clause *clause,
                                           const struct search_term *term) {
    size_t low = 0, high = clause->count;
    while (low < high) {
        size_t middle = low + (high - low) / 2;
        if (is_lower_term(&clause->terms[middle], term)) {
            low = middle + 1;
        } else {
            high = middle;
        }
    }
    return low < clause->count ? &clause->terms[low] : NULL;
}

static bool passes(const struct clause *clause, const struct search_term *term) {
    enum test test = clause->test;
    if (test == EQUALS && clause->indexing.type != SEARCH_TEXT) {
        const struct search_term *next = term_from(clause, term);
        return next != NULL && search_term_order(next, term) == 0;
    }
    for (size_t i = 0; i < clause->count; i++) {
        int order = search_term_order(term, &clause->terms[i]);
        bool holds = order == 0  ? test != ABOVE && test != BELOW
                     : order > 0 ? test == ABOVE || test == AT_LEAST
                                 : test >= BELOW;
        if (clause->indexing.type == SEARCH_TEXT && test < ABOVE
                ? text_matches(test, term->text, clause->terms[i].text)
                : holds) {
            return true;
        }
    }
    return test == EXISTS;
}

/* Whether some value at that path passes; arrays may stand at any step of it. */
static bool some_value_passes(const struct clause *clause, text_view value, text_view path) {
    struct search_term term;
    if (scan_begins(value, '[')) {
        for (struct scan item = scan_items(value); scan_next(&item);) {
            if (some_value_passes(clause, item.value, path)) {
                return true;
            }
        }
        return false;
    }
    if (path.len == 0) {
        return search_term_of(&clause->indexing, value, &term) && passes(clause, &term);
    }
    for (struct scan member = scan_members(value); scan_next(&member);) {
        text_view rest;
        if (!search_path_step(path, member.name, &rest)) {
            continue;
        }
        if (member.name.len == path.len) {
            return some_value_passes(clause, member.value, TEXT_NONE);
        }
        if (some_value_passes(clause, member.value, rest)) {
            return true;
        }
    }
    return false;
}

static bool matches(const struct clause *clause, text_view id, text_view source) {
    if (clause->test > NONE_OF) {
        if (!text_is(clause->path, "_id")) {
            return some_value_passes(clause, source, clause->path);
        }
        int64_t number = is_id_lookup(clause) ? search_id_number(id) : 0;
        return passes(clause, &(struct search_term){number, id});
    }
    for (const struct clause *part = clause->parts; part != NULL; part = part->next) {
        if (matches(part, id, source) != (clause->test == ALL_OF)) {
            return clause->test == ANY_OF;
        }
    }
    return clause->test != ANY_OF;
}

/* --- ruling out ------------------------------------------------------------------------------- */

static void summarize_fields(struct search_index *index, struct clause *clause) {
    bool compares_numbers =
        clause->test > NONE_OF && (!text_is(clause->path, "_id") || is_id_lookup(clause));
    clause->field = compares_numbers
                        ? search_summarize_field(index, clause->path, &clause->indexing)
                        : SEARCH_NO_FIELD;
    for (struct clause *part = clause->parts; part != NULL && clause->test != NONE_OF;
         part = part->next) {
        summarize_fields(index, part);
    }
}

static bool range_may_pass(const struct clause *clause, struct search_range range) {
    if (range.least > range.most) {
        return false;
    }
    if (clause->test == EQUALS || clause->test == HAS_WORD) {
        const struct search_term *next =
            term_from(clause, &(struct search_term){.number = range.least});
        return next != NULL && next->number <= range.most;
    }
    return passes(clause, &(struct search_term){.number = range.least}) ||
           passes(clause, &(struct search_term){.number = range.most});
}

static bool may_match(const struct clause *clause, const struct search_range *by_field) {
    if (clause->test >= NONE_OF) {
        return clause->field == SEARCH_NO_FIELD || range_may_pass(clause, by_field[clause->field]);
    }
    for (const struct clause *part = clause->parts; part != NULL; part = part->next) {
        if (may_match(part, by_field) != (clause->test == ALL_OF)) {
            return clause->test == ANY_OF;
        }
    }
    return clause->test != ANY_OF;
}

/* --- finding ---------------------------------------------------------------------------------- */

struct place {
    struct search_index *index;
    uint32_t document, serial;
};

struct finder {
    struct search_index *index;
    const struct clause *root;
    struct search_hits *hits;
    struct search_hit candidate;
    int limited_field;
    bool skips_failed_shards;
    uint32_t found; /* in this index */
};

static bool may_be_wanted(void *ctx, const struct search_range *by_field) {
    const struct finder *finder = ctx;
    if (finder->limited_field != SEARCH_NO_FIELD) {
        struct search_range own = by_field[finder->limited_field];
        struct search_range wanted = finder->hits->limits.range;
        if (own.most < wanted.least || own.least > wanted.most) {
            return false;
        }
    }
    return may_match(finder->root, by_field);
}

static bool add_if_matching(void *ctx, uint32_t document, uint32_t serial) {
    struct finder *finder = ctx;
    if (finder->skips_failed_shards &&
        search_index_shard(finder->index, search_id_at(&finder->index->documents, document)->shard)
            ->has_failed) {
        return true;
    }
    if (finder->root->parts != NULL) {
        search_index_load(finder->index, document, serial, &finder->candidate);
    }
    const struct search_limits *limits = &finder->hits->limits;
    bool is_hit = matches(finder->root, finder->candidate.id, finder->candidate.source);
    if (limits->only_counts) {
        finder->hits->uncollected += is_hit;
        return finder->hits->uncollected < limits->total;
    }
    if (is_hit) {
        *(struct place *)sim_paged_push_blank(&finder->hits->places) =
            (struct place){finder->index, document, serial};
        finder->found++;
    }
    return limits->total == 0 || search_hit_count(finder->hits) < limits->total ||
           finder->found < limits->per_index;
}

static uint64_t hash_text(uint64_t hash, text_view text) {
    return wg_hash_bytes(text.len > 0 ? text.ptr : "", text.len, hash);
}

/* Of all that decides which documents match. The mapping and the time are compiled in. */
static uint64_t hash_clause(uint64_t hash, const struct clause *clause) {
    const uint64_t numbers[] = {clause->test, clause->indexing.type, clause->count,
                                clause->indexing.ignore_above};
    hash = wg_hash_bytes(numbers, sizeof numbers, hash);
    hash = hash_text(hash_text(hash, clause->path), clause->indexing.format);
    for (size_t i = 0; i < clause->count; i++) {
        hash = wg_hash_bytes(&clause->terms[i].number, sizeof(int64_t), hash);
        hash = hash_text(hash, clause->terms[i].text);
    }
    for (const struct clause *part = clause->parts; part != NULL; part = part->next) {
        hash = hash_clause(hash, part);
    }
    return hash_text(hash, text_of(")"));
}

static void add_matches(const struct search_call *call, struct search_index *index,
                        struct clause *root, struct search_hits *hits) {
    struct finder finder = {.index = index,
                            .root = root,
                            .hits = hits,
                            .limited_field = SEARCH_NO_FIELD,
                            .skips_failed_shards = call->failed_shards > 0};
    text_view path = hits->limits.field;
    if (path.len > 0) {
        struct search_indexing indexing = search_mapping_indexing(index->mapping, &path);
        finder.limited_field =
            text_is(path, "_id") ? SEARCH_NO_FIELD : search_summarize_field(index, path, &indexing);
    }
    summarize_fields(index, root);
    bool reuses_counts = hits->limits.only_counts && !finder.skips_failed_shards;
    bool can_skip = root->parts != NULL || finder.limited_field != SEARCH_NO_FIELD;
    hits->places.elem = sizeof(struct place);
    const struct search_scan scan = {.refreshed_at = call->engine->refreshed_at,
                                     .is_backward = hits->limits.is_backward,
                                     .may_match = can_skip ? may_be_wanted : NULL,
                                     .visit = add_if_matching,
                                     .ctx = &finder,
                                     .count = reuses_counts ? &hits->uncollected : NULL,
                                     .query = reuses_counts ? hash_clause(0, root) : 0};
    search_index_scan(index, &scan);
    text_free(&finder.candidate.buffer);
}

void search_hit_load(const struct search_hits *hits, uint32_t i, struct search_hit *hit) {
    struct place place = *(const struct place *)sim_paged_at(&hits->places, i);
    search_index_load(place.index, place.document, place.serial, hit);
}

void search_hit_load_names(const struct search_hits *hits, uint32_t i, struct search_hit *hit) {
    struct place place = *(const struct place *)sim_paged_at(&hits->places, i);
    search_index_load(place.index, place.document, 0, hit);
    hit->version = search_index_version(place.index, place.serial);
}

static bool find_in(struct search_call *call, struct search_index *index, text_view query,
                    struct search_hits *hits) {
    struct compiler compiler = {.mapping = index->mapping,
                                .now_ms = sim_service_wall_ms(call->engine->service),
                                .refusal = &call->refusal};
    struct clause root = {.test = ALL_OF};
    bool understood = query.len == 0 || add_query(&compiler, &root, query);
    if (understood) {
        add_matches(call, index, &root, hits);
    }
    free_parts(&root);
    return understood;
}

bool search_find(struct search_call *call, text_view indices, text_view query,
                 struct search_hits *hits) {
    for (struct search_index *index = call->engine->indices; index != NULL; index = index->next) {
        if (search_index_is_meant(index, indices) && !find_in(call, index, query, hits)) {
            return false;
        }
    }
    return search_all_exist(call, indices);
}
