/* `_search` and `_count`: sorting, pages, and what a hit shows. */
#include "sim/base/sort.h"
#include "sim/services/search/query.h"

#include <stdlib.h>

#define SHARDS "\"_shards\":{\"total\":1,\"successful\":1,\"skipped\":0,\"failed\":0}"
#define ILLEGAL "illegal_argument_exception"

enum { USUAL_SIZE = 10, WINDOW = 10000, MOST_KEYS = 3 };

struct page {
    int64_t from, size;
    text_view after, fields;
    bool with_seq_no;
    size_t key_count;
    text_view keys[MOST_KEYS];
    bool descends[MOST_KEYS];
};

struct ranked {
    const struct search_hit *hit;
    text_view values[MOST_KEYS]; /* none = missing, which comes last */
    struct search_term terms[MOST_KEYS];
};

static bool read_page(struct search_call *call, struct page *page) {
    text_view body = call->body;
    *page = (struct page){
        .from = scan_int_or(scan_get(body, "from"), scan_int_or(search_parameter(call, "from"), 0)),
        .size = scan_int_or(scan_get(body, "size"),
                            scan_int_or(search_parameter(call, "size"), USUAL_SIZE)),
        .after = scan_get(body, "search_after"),
        .fields = scan_get(body, "_source"),
        .with_seq_no = text_is(scan_get(body, "seq_no_primary_term"), "true")};
    if (page->from < 0 || page->size < 0 || page->from > WINDOW - page->size) {
        return search_refuse(&call->refusal, 400, ILLEGAL, "from + size must be at most [%d]",
                             WINDOW);
    }
    for (struct scan key = scan_items(scan_get(body, "sort")); scan_next(&key); page->key_count++) {
        struct scan field = scan_members(key.value);
        if (page->key_count == MOST_KEYS) {
            return search_refuse(&call->refusal, 400, ILLEGAL,
                                 "more than %d sort keys are not simulated", MOST_KEYS);
        }
        page->keys[page->key_count] = scan_next(&field) ? field.name : scan_text(key.value);
        text_view order =
            scan_begins(field.value, '{') ? scan_get(field.value, "order") : field.value;
        page->descends[page->key_count] = text_is(order, "\"desc\"");
    }
    return search_knows_all(page->fields, "", &call->refusal) &&
           search_knows_all(
               body,
               "query,from,size,sort,search_after,_source,seq_no_primary_term,track_total_hits",
               &call->refusal);
}

/* By the hit's own values, or by those of `search_after` as its index would read them. */
static struct ranked rank(const struct page *page, const struct search_hit *hit, text_view given) {
    struct ranked ranked = {.hit = hit};
    struct scan item = scan_items(given);
    for (size_t i = 0; i < page->key_count; i++) {
        text_view path = page->keys[i];
        enum search_type type = search_mapping_type(hit->index->mapping, &path);
        text_view value = scan_next(&item) ? item.value : scan_path(hit->version->source, path);
        ranked.values[i] = search_term_of(type, value, &ranked.terms[i]) ? value : TEXT_NONE;
    }
    return ranked;
}

static int order_of(const void *one, const void *other, const void *ctx) {
    const struct ranked *a = one, *b = other;
    const struct page *page = ctx;
    for (size_t i = 0; i < page->key_count; i++) {
        int missing = (a->values[i].len == 0) - (b->values[i].len == 0);
        int order = search_term_order(&a->terms[i], &b->terms[i]);
        if (missing != 0 || order != 0) {
            return missing != 0 ? missing : page->descends[i] ? -order : order;
        }
    }
    return 0;
}

static bool ranks_before(const void *one, const void *other, const void *page) {
    return order_of(one, other, page) < 0;
}

/* Of a field within an object the whole object is shown. */
static void put_source(struct text *out, text_view source, text_view fields) {
    text_add(out, ",\"_source\":");
    if (fields.len == 0 || text_is(fields, "true")) {
        text_put(out, source);
        return;
    }
    text_add(out, "{");
    for (struct scan member = scan_members(source); scan_next(&member);) {
        for (struct scan field = scan_items(fields); scan_next(&field);) {
            text_view path = scan_text(field.value);
            if (search_name_fits(text_cut(&path, '.'), member.name)) {
                text_comma(out);
                text_put(out, text_between(member.name.ptr - 1, member.at));
                break;
            }
        }
    }
    text_add(out, "}");
}

static void put_hit(struct text *out, const struct page *page, const struct ranked *ranked) {
    const struct search_hit *hit = ranked->hit;
    text_comma(out);
    text_format(out, "{\"_index\":\"%.*s\",\"_id\":\"%.*s\",\"_score\":1.0",
                TEXT_ARG(hit->index->name), TEXT_ARG(hit->id));
    if (hit->routing.len > 0) {
        text_format(out, ",\"_routing\":\"%.*s\"", TEXT_ARG(hit->routing));
    }
    if (page->with_seq_no) {
        text_format(out, ",\"_seq_no\":%lld,\"_primary_term\":1", (long long)hit->version->seq_no);
    }
    if (!text_is(page->fields, "false")) {
        put_source(out, hit->version->source, page->fields);
    }
    for (size_t i = 0; i < page->key_count; i++) {
        text_view path = page->keys[i];
        text_add(out, i == 0 ? ",\"sort\":[" : ",");
        if (ranked->values[i].len == 0) {
            text_add(out, "null");
        } else if (search_mapping_type(hit->index->mapping, &path) == SEARCH_DATE) {
            text_int(out, ranked->terms[i].number);
        } else {
            text_put(out, ranked->values[i]);
        }
    }
    text_add(out, page->key_count > 0 ? "]}" : "}");
}

static void put_page(struct text *out, const struct page *page, const struct search_hits *hits) {
    struct ranked *ranks = sim_must_alloc((hits->count + 1) * sizeof *ranks);
    size_t count = 0;
    for (size_t i = 0; i < hits->count; i++) {
        ranks[count] = rank(page, &hits->items[i], TEXT_NONE);
        struct ranked after =
            page->after.len == 0 ? ranks[count] : rank(page, &hits->items[i], page->after);
        count += page->after.len == 0 || order_of(&ranks[count], &after, page) > 0;
    }
    sim_sort_with(ranks, count, sizeof *ranks, ranks_before, page);
    for (size_t i = (size_t)page->from; i < count && i < (size_t)(page->from + page->size); i++) {
        put_hit(out, page, &ranks[i]);
    }
    free(ranks);
}

bool search_serve_search(struct search_call *call) {
    struct text *out = &call->engine->out;
    struct search_hits hits = {.items = NULL};
    struct page page;
    bool found = read_page(call, &page) &&
                 search_find(call, call->names[0], scan_get(call->body, "query"), &hits);
    if (found) {
        bool is_capped =
            hits.count > WINDOW && !text_is(scan_get(call->body, "track_total_hits"), "true");
        text_format(out,
                    "{\"took\":1,\"timed_out\":false," SHARDS
                    ",\"hits\":{\"total\":{\"value\":%zu,\"relation\":\"%s\"},\"hits\":[",
                    is_capped ? (size_t)WINDOW : hits.count, is_capped ? "gte" : "eq");
        put_page(out, &page, &hits);
        text_add(out, "]}}");
    }
    free(hits.items);
    return found;
}

bool search_serve_count(struct search_call *call) {
    struct search_hits hits = {.items = NULL};
    bool found = search_knows_all(call->body, "query", &call->refusal) &&
                 search_find(call, call->names[0], scan_get(call->body, "query"), &hits);
    text_format(&call->engine->out, "{\"count\":%zu," SHARDS "}", hits.count);
    free(hits.items);
    return found;
}
