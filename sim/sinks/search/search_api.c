/* `_search` and `_count`: sorting, pages, and what a hit shows. */
#include "exporters/common/json_scan.h"
#include "sim/base/sort.h"
#include "sim/sinks/search/query.h"

#include <stdlib.h>

#define ILLEGAL "illegal_argument_exception"

enum { USUAL_SIZE = 10, WINDOW = 10000, MOST_KEYS = 3, SAMPLE_MARGIN = 100, FEW_HITS = 300 };

struct page {
    int64_t from, size;
    text_view after, fields;
    bool with_seq_no, with_version;
    size_t key_count;
    text_view keys[MOST_KEYS];
    bool descends[MOST_KEYS];
};

struct rank {
    text_view values[MOST_KEYS]; /* none = missing, which comes last */
    struct search_term terms[MOST_KEYS];
};

struct ranked {
    struct rank rank; /* points into the hit's buffer */
    struct search_hit hit;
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
        .with_version = text_is(scan_get(body, "version"), "true"),
        .with_seq_no = text_is(scan_get(body, "seq_no_primary_term"), "true")};
    text_view in_url = search_source_parameters(call);
    page->fields = in_url.len > 0 ? in_url : page->fields;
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
                            "total_hits,timeout,version",
                            &call->refusal);
}

/* By the hit's own values, or by those of `search_after` as its index would read them. */
static struct rank rank_of(const struct page *page, const struct search_hit *hit, text_view given) {
    struct rank ranked = {.values = {{NULL, 0}}};
    struct scan item = scan_items(given);
    for (size_t i = 0; i < page->key_count; i++) {
        text_view path = page->keys[i];
        struct search_indexing indexing = search_mapping_indexing(hit->index->mapping, &path);
        bool is_given = scan_next(&item);
        text_view value = is_given ? item.value : scan_path(hit->source, path);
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

static int order_of(const struct rank *a, const struct rank *b, const struct page *page) {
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
    const struct ranked *const *a = one, *const *b = other;
    return order_of(&(*a)->rank, &(*b)->rank, page) < 0;
}

static void put_hit(struct text *out, const struct page *page, const struct ranked *ranked) {
    const struct search_hit *hit = &ranked->hit;
    text_comma(out);
    text_format(out, "{\"_index\":\"%.*s\",\"_id\":\"%.*s\",\"_score\":1.0",
                TEXT_ARG(hit->index->name), TEXT_ARG(hit->id));
    if (hit->routing.len > 0) {
        text_format(out, ",\"_routing\":\"%.*s\"", TEXT_ARG(hit->routing));
    }
    if (page->with_version) {
        text_format(out, ",\"_version\":%lld", (long long)hit->version.number);
    }
    if (page->with_seq_no) {
        text_format(out, ",\"_seq_no\":%lld,\"_primary_term\":1",
                    (long long)search_seq_no(&hit->version));
    }
    if (!text_is(page->fields, "false")) {
        text_add(out, ",\"_source\":");
        search_put_source(out, hit->source, page->fields);
    }
    for (size_t i = 0; i < page->key_count; i++) {
        text_view path = page->keys[i];
        text_add(out, i == 0 ? ",\"sort\":[" : ",");
        if (ranked->rank.values[i].len == 0) {
            text_add(out, "null");
        } else if (text_is(path, "_id")) {
            text_format(out, "\"%.*s\"", TEXT_ARG(hit->id));
        } else if (search_mapping_indexing(hit->index->mapping, &path).type == SEARCH_DATE) {
            text_int(out, ranked->rank.terms[i].number);
        } else {
            text_put(out, ranked->rank.values[i]);
        }
    }
    text_add(out, page->key_count > 0 ? "]}" : "}");
}

static bool is_after_start(const struct page *page, const struct ranked *ranked) {
    if (page->after.len == 0) {
        return true;
    }
    struct rank start = rank_of(page, &ranked->hit, page->after);
    return order_of(&ranked->rank, &start, page) > 0;
}

/* The hits that reach to the end of the page, in order. */
struct ranking {
    struct ranked *slots, **best;
    size_t room, count;
};

/* Holds at most twice as many hits as are wanted, and then drops the worse half. */
static struct ranking rank_hits(const struct page *page, const struct search_hits *hits) {
    size_t total = search_hit_count(hits), wanted = (size_t)(page->from + page->size);
    size_t room = wanted <= total / 2 ? 2 * wanted : total, count = 0;
    struct ranked *slots = sim_must_zeros(room * sizeof *slots);
    struct ranked **best = sim_must_alloc(room * sizeof(void *));
    for (size_t i = 0; i < room; i++) {
        best[i] = &slots[i];
    }
    for (uint32_t i = 0; i < total && wanted > 0 && (page->key_count > 0 || count < wanted); i++) {
        if (count == room) {
            sim_sort_with(best, count, sizeof(void *), ranks_before, page);
            count = wanted;
        }
        search_hit_load(hits, i, &best[count]->hit);
        best[count]->rank = rank_of(page, &best[count]->hit, TEXT_NONE);
        count += is_after_start(page, best[count]);
    }
    sim_sort_with(best, count, sizeof(void *), ranks_before, page);
    return (struct ranking){slots, best, room, count < wanted ? count : wanted};
}

static void free_ranking(struct ranking *ranking) {
    for (size_t i = 0; i < ranking->room; i++) {
        text_free(&ranking->slots[i].hit.buffer);
    }
    free(ranking->best);
    free(ranking->slots);
}

static void put_page(struct text *out, const struct page *page, const struct search_hits *hits) {
    struct ranking ranking = rank_hits(page, hits);
    for (size_t i = (size_t)page->from; i < ranking.count; i++) {
        put_hit(out, page, ranking.best[i]);
    }
    free_ranking(&ranking);
}

static bool find(struct search_call *call, struct search_limits limits, struct search_hits *hits) {
    sim_paged_free(&hits->places);
    hits->limits = limits;
    hits->uncollected = 0;
    return search_find(call, call->names[0], scan_get(call->body, "query"), hits);
}

/* If some hits fill the page, no document that ranks after all of them is on the real page. */
static struct search_limits limits_from(const struct page *page, const struct search_hits *some) {
    struct search_limits limits = {.total = 0};
    struct ranking ranking = rank_hits(page, some);
    if (ranking.count == (size_t)(page->from + page->size)) {
        const struct rank *last = &ranking.best[ranking.count - 1]->rank;
        int64_t number = last->terms[0].number;
        limits.field = last->values[0].len > 0 ? page->keys[0] : TEXT_NONE;
        limits.range = page->descends[0] ? (struct search_range){number, INT64_MAX}
                                         : (struct search_range){INT64_MIN, number};
    }
    free_ranking(&ranking);
    return limits;
}

/* Finds at least the hits of the page, and their number, which is exact up to WINDOW or if the
 * request asks for that. */
static bool find_page(struct search_call *call, const struct page *page, bool counts_all,
                      struct search_hits *hits, uint32_t *ret_count) {
    int64_t wanted = page->from + page->size;
    bool stops = !counts_all && wanted <= WINDOW && (page->key_count > 0 || page->after.len == 0);
    uint32_t enough = wanted + FEW_HITS < WINDOW ? (uint32_t)wanted + FEW_HITS : WINDOW + 1;
    bool found = find(call, (struct search_limits){.total = stops ? enough : 0}, hits);
    *ret_count = search_hit_count(hits);
    if (!found || !stops || *ret_count < enough) {
        return found;
    }
    if (*ret_count <= WINDOW) {
        struct search_hits all = {.places = {.count = 0}};
        find(call, (struct search_limits){.total = WINDOW + 1, .only_counts = true}, &all);
        *ret_count = all.uncollected;
    }
    if (page->key_count == 0 || wanted == 0) {
        return true;
    }
    if (page->descends[0]) { /* values tend to rise, so the best are near the end of an index */
        uint32_t sample = (uint32_t)wanted + SAMPLE_MARGIN;
        find(call, (struct search_limits){.total = 1, .per_index = sample, .is_backward = true},
             hits);
    }
    return find(call, limits_from(page, hits), hits);
}

bool search_serve_search(struct search_call *call) {
    struct text *out = &call->engine->out;
    struct search_hits hits = {.places = {.count = 0}};
    struct page page;
    uint32_t count = 0;
    bool counts_all = text_is(scan_get(call->body, "track_total_hits"), "true");
    call->engine->late_searches += call->engine->refreshes_late;
    search_choose_failed_shards(call, call->names[0]);
    bool found = read_page(call, &page) && search_has_working_shard(call) &&
                 find_page(call, &page, counts_all, &hits, &count);
    if (found) {
        bool is_capped = !counts_all && count > WINDOW;
        text_add(out, "{\"took\":1,\"timed_out\":false,");
        search_put_shards(call, true);
        text_format(out,
                    ",\"hits\":{\"total\":{\"value\":%zu,\"relation\":\"%s\"},"
                    "\"max_score\":%s,\"hits\":[",
                    is_capped ? (size_t)WINDOW : (size_t)count, is_capped ? "gte" : "eq",
                    count > 0 ? "1.0" : "null");
        put_page(out, &page, &hits);
        text_add(out, "]}}");
    }
    sim_paged_free(&hits.places);
    return found;
}

bool search_serve_count(struct search_call *call) {
    struct search_hits hits = {.places = {.count = 0}};
    call->engine->late_searches += call->engine->refreshes_late;
    search_choose_failed_shards(call, call->names[0]);
    bool found = search_knows_all(call->body, "query", &call->refusal) &&
                 search_has_working_shard(call) &&
                 search_find(call, call->names[0], scan_get(call->body, "query"), &hits);
    text_format(&call->engine->out, "{\"count\":%u,", search_hit_count(&hits));
    search_put_shards(call, true);
    text_add(&call->engine->out, "}");
    sim_paged_free(&hits.places);
    return found;
}
