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

/* The lowest of the indices that are searched. */
static int64_t window_of(const struct search_call *call) {
    int64_t least = INT64_MAX;
    for (const struct search_index *index = call->engine->indices; index != NULL;
         index = index->next) {
        if (search_index_is_meant(index, call->names[0])) {
            int64_t own =
                scan_int_or(search_setting(&index->settings, "max_result_window"), WINDOW);
            least = own >= 0 && own < least ? own : least;
        }
    }
    return least == INT64_MAX ? WINDOW : least;
}

static bool can_sort_by(struct search_call *call, text_view key) {
    for (const struct search_index *index = call->engine->indices; index != NULL;
         index = index->next) {
        struct search_indexing indexing = {.type = SEARCH_UNINDEXED};
        text_view path = key;
        if (search_index_is_meant(index, call->names[0]) &&
            !search_indexing_of(index->mapping, &path, &indexing, &call->refusal)) {
            return false;
        }
        if (indexing.type == SEARCH_TEXT || search_name_fits(text_of("_doc,_score"), key)) {
            return search_not_simulated(
                &call->refusal, ILLEGAL,
                "sorting by [%.*s], which is a text field or does not exist, is not simulated",
                TEXT_ARG(key));
        }
    }
    return true;
}

static bool read_page(struct search_call *call, struct page *page) {
    text_view body = call->body;
    *page = (struct page){
        .from = scan_int_or(scan_get(body, "from"), scan_int_or(search_parameter(call, "from"), 0)),
        .size = scan_int_or(scan_get(body, "size"),
                            scan_int_or(search_parameter(call, "size"), USUAL_SIZE)),
        .after = scan_get(body, "search_after"),
        .fields = scan_get(body, "_source"),
        .with_seq_no = text_is(scan_get(body, "seq_no_primary_term"), "true")};
    int64_t window = window_of(call);
    if (page->from < 0 || page->size < 0 || page->from > window - page->size) {
        return search_refuse(&call->refusal, 400, ILLEGAL, "from + size must be at most [%lld]",
                             (long long)window);
    }
    for (struct scan key = scan_items(scan_get(body, "sort")); scan_next(&key); page->key_count++) {
        struct scan field = scan_members(key.value);
        if (page->key_count == MOST_KEYS) {
            return search_not_simulated(&call->refusal, ILLEGAL,
                                        "more than %d sort keys are not simulated", MOST_KEYS);
        }
        page->keys[page->key_count] = scan_next(&field) ? field.name : scan_text(key.value);
        text_view order =
            scan_begins(field.value, '{') ? scan_get(field.value, "order") : field.value;
        page->descends[page->key_count] = text_is(order, "\"desc\"") || text_is(order, "\"DESC\"");
        if (!search_knows_all(field.value, "order,unmapped_type", &call->refusal) ||
            !can_sort_by(call, page->keys[page->key_count])) {
            return false;
        }
    }
    return search_knows_all(page->fields, "includes,excludes", &call->refusal) &&
           search_knows_all(body,
                            "query,from,size,sort,search_after,_source,seq_no_primary_term,track_"
                            "total_hits,timeout",
                            &call->refusal);
}

/* By the hit's own values, or by those of `search_after` as its index would read them. */
static struct ranked rank(const struct page *page, const struct search_hit *hit, text_view given) {
    struct ranked ranked = {.hit = hit};
    struct scan item = scan_items(given);
    for (size_t i = 0; i < page->key_count; i++) {
        text_view path = page->keys[i];
        struct search_indexing indexing = search_mapping_indexing(hit->index->mapping, &path);
        bool is_given = scan_next(&item);
        text_view value = is_given ? item.value : scan_path(hit->version->source, path);
        if (text_is(path, "_id")) {
            ranked.terms[i].text = is_given ? scan_text(value) : hit->id;
            ranked.values[i] = hit->id;
            continue;
        }
        /* A hit shows a date in milliseconds, and so it comes back. */
        indexing.format = is_given && !scan_begins(value, '"') ? TEXT_NONE : indexing.format;
        ranked.values[i] = search_term_of(&indexing, value, &ranked.terms[i]) ? value : TEXT_NONE;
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
        text_add(out, ",\"_source\":");
        search_put_source(out, hit->version->source, page->fields);
    }
    for (size_t i = 0; i < page->key_count; i++) {
        text_view path = page->keys[i];
        text_add(out, i == 0 ? ",\"sort\":[" : ",");
        if (ranked->values[i].len == 0) {
            text_add(out, "null");
        } else if (text_is(path, "_id")) {
            text_format(out, "\"%.*s\"", TEXT_ARG(hit->id));
        } else if (search_mapping_indexing(hit->index->mapping, &path).type == SEARCH_DATE) {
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
                    ",\"hits\":{\"total\":{\"value\":%zu,\"relation\":\"%s\"},"
                    "\"max_score\":%s,\"hits\":[",
                    is_capped ? (size_t)WINDOW : hits.count, is_capped ? "gte" : "eq",
                    hits.count > 0 ? "1.0" : "null");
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
