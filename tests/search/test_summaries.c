/* Searches that skip documents give the same responses as searches that read all of them, and the
 * searches of an archiver do not visit more documents as the indices grow. */
#include "exporters/common/json_scan.h"
#include "tests/search/small_world.h"

#include <setjmp.h>
#include <stdarg.h>
#include <stdio.h>

#include <cmocka.h>

#define MAPPING                                                                                    \
    "{\"mappings\":{\"properties\":{\"key\":{\"type\":\"long\"},\"part\":{\"type\":\"integer\"},"  \
    "\"end\":{\"type\":\"date\"},\"ratio\":{\"type\":\"double\"}}}}"

enum { PARTITIONS = 3, BULK = 20, WINDOW = 10000 };

static uint32_t random_below(uint32_t bound) {
    static uint64_t seed = 1;
    seed = seed * 6364136223846793005u + 1442695040888963407u;
    return (uint32_t)(seed >> 33) % bound;
}

__attribute__((format(printf, 3, 4))) static text_view
ask(struct sim_service *world, const char *request, const char *format, ...) {
    char body[600];
    va_list list;
    va_start(list, format);
    vsnprintf(body, sizeof body, format, list);
    va_end(list);
    assert_in_range(world_ask(world, text_of(request), text_of(body)), 200, 201);
    return world_answer(world);
}

static void put(struct sim_service *world, const char *index, wg_partition_id writer, long long id,
                const char *source) {
    char text[24];
    snprintf(text, sizeof text, "%lld", id);
    struct sim_service_request request = {.partition = writer};
    struct search_call call = {
        .engine = &world->engine, .request = &request, .answer = &world->answer};
    search_engine_advance(&world->engine);
    assert_true(search_write(&call, &(struct search_write){.action = SEARCH_INDEX,
                                                           .index = text_of(index),
                                                           .id = text_of(text),
                                                           .body = text_of(source)}));
}

/* --- equal responses -------------------------------------------------------------------------- */

/* Values rise, with ties, outliers, lists, missing fields, and both ways to write a path. */
static void put_random(struct sim_service *world, const char *index, uint32_t n) {
    static const char *const nested[][2] = {{"\"a\":{\"b\":", "}"},
                                            {"\"a.b\":", ""},
                                            {"\"a\":[{\"b\":[-1,", "]}]"},
                                            {"\"other\":", ""}};
    const char *const *path = nested[random_below(4)];
    uint32_t key = random_below(500) == 0 ? random_below(20000) : n / 3;
    char source[200];
    snprintf(source, sizeof source, "{\"%s\":%u,\"end\":%u,\"ratio\":%u.5,%s%u%s}",
             random_below(20) == 0 ? "other2" : "key", key, n, n, path[0], n, path[1]);
    put(world, index, 1 + n / BULK % PARTITIONS, n, source);
}

static void add_random_query(struct text *query, uint32_t bound, uint32_t depth) {
    static const char *const fields[] = {"key", "end", "ratio", "a.b", "_id"};
    static const char *const sides[] = {"gt", "gte", "lt", "lte"};
    static const char *const joins[] = {"filter", "should", "must_not"};
    const char *field = fields[random_below(5)];
    uint32_t kind = random_below(depth < 2 ? 7 : 4);
    /* Often the first or last document of a summary. */
    uint32_t value = random_below(2) == 0 ? random_below(bound)
                                          : random_below(bound / 128) * 128 + 127 + random_below(2);
    if (kind == 0) {
        text_format(query, "{\"terms\":{\"%s\":[%u,%u,7]}}", field, value, random_below(bound));
    } else if (kind == 1) {
        text_format(query, "{\"exists\":{\"field\":\"%s\"}}", field);
    } else if (kind < 4) {
        text_format(query, "{\"range\":{\"%s\":{\"%s\":%u}}}", field, sides[random_below(4)],
                    value);
    } else {
        text_format(query, "{\"bool\":{\"%s\":[", joins[kind - 4]);
        add_random_query(query, bound, depth + 1);
        text_add(query, ",");
        add_random_query(query, bound, depth + 1);
        text_add(query, "]}}");
    }
}

/* Nothing is skipped below `must_not`, or to cut a search short that counts all hits. */
static void compare(struct sim_service *world, const char *query, const char *page) {
    struct text wanted = {.ptr = NULL};
    text_view all = ask(world, "POST /r*/_search",
                        "{%s,\"track_total_hits\":true,\"query\":{\"bool\":{\"must_not\":"
                        "{\"bool\":{\"must_not\":%s}}}}}",
                        page, query);
    int64_t total = scan_int_or(scan_path(all, text_of("hits.total.value")), -1);
    text_put(&wanted, scan_path(all, text_of("hits.hits")));
    text_view found = ask(world, "POST /r*/_search", "{%s,\"query\":%s}", page, query);
    assert_int_equal(scan_int_or(scan_path(found, text_of("hits.total.value")), -2),
                     total < WINDOW ? total : WINDOW);
    assert_true(text_is(scan_path(found, text_of("hits.total.relation")),
                        total > WINDOW ? "\"gte\"" : "\"eq\""));
    assert_true(text_equal(scan_path(found, text_of("hits.hits")), text_all(&wanted)));
    text_free(&wanted);
}

static void queries_find_the_same_after_any_change(void **unused) {
    (void)unused;
    struct sim_service world;
    uint32_t count = 0;
    world_begin(&world);
    world.options.refresh = 20 * WG_MS;
    world.options.sync_every = 50 * WG_MS;
    ask(&world, "PUT /r", MAPPING);
    for (uint32_t step = 0; step < 300; step++, world.now += 3 * WG_MS) {
        struct text query = {.ptr = NULL};
        for (uint32_t i = step == 0 ? 200 : random_below(16); i > 0; i--) {
            put_random(&world, "r", count++);
        }
        put_random(&world, "r", random_below(count));
        if (step % 70 == 69) {
            search_engine_strike(&world.engine, SIM_BLOW_RESTART);
        } else if (step % 45 == 44) {
            uint32_t from = random_below(count);
            ask(&world, "POST /r/_delete_by_query?conflicts=proceed",
                "{\"query\":{\"range\":{\"end\":{\"gt\":%u,\"lt\":%u}}}}", from, from + 300);
        }
        add_random_query(&query, count, 0);
        compare(&world, text_terminate(&query), "\"size\":20");
        /* The same query each time, so that counts of earlier searches are used. */
        compare(&world, "{\"range\":{\"end\":{\"gte\":5}}}", "\"sort\":[{\"key\":\"desc\"}]");
        text_free(&query);
    }
    world_end(&world);
}

static void pages_of_many_hits_are_the_same(void **unused) {
    (void)unused;
    static const char *const pages[] = {
        "\"size\":0",
        "\"from\":9990",
        "\"sort\":[\"key\"],\"from\":380",
        "\"sort\":[{\"key\":\"desc\"}],\"size\":200",
        "\"sort\":[{\"key\":\"desc\"},{\"end\":\"desc\"}],\"search_after\":[3000,9001]",
        "\"sort\":[\"end\"],\"search_after\":[11000]",
        "\"sort\":[{\"a.b\":\"desc\"}]",
        "\"sort\":[{\"_id\":\"desc\"}]",
        "\"sort\":[\"unknown\",{\"ratio\":\"desc\"}]"};
    struct sim_service world;
    world_begin(&world);
    ask(&world, "PUT /r1", MAPPING);
    ask(&world, "PUT /r2", MAPPING);
    for (uint32_t n = 0; n < 12000; n++) {
        put_random(&world, n % 1000 < 900 ? "r1" : "r2", n);
    }
    world.now += WG_MINUTE;
    for (size_t i = 0; i < sizeof pages / sizeof *pages; i++) {
        compare(&world, "{\"range\":{\"end\":{\"gte\":5}}}", pages[i]);
    }
    compare(&world, "{\"range\":{\"end\":{\"lt\":10000}}}", "\"size\":1");
    compare(&world, "{\"range\":{\"end\":{\"lte\":10000}}}", "\"size\":1");
    world_end(&world);
}

static void now_equals_the_current_time(void **unused) {
    (void)unused;
    struct sim_service world;
    world_begin(&world);
    ask(&world, "PUT /r", MAPPING);
    ask(&world, "PUT /r/_doc/1?refresh=true", "{\"end\":%lld}",
        (long long)sim_service_wall_ms(&world));
    ask(&world, "POST /r/_count", "{\"query\":{\"term\":{\"_id\":\"leaves a text in memory\"}}}");
    text_view found = ask(&world, "POST /r/_count", "{\"query\":{\"term\":{\"end\":\"now\"}}}");
    assert_int_equal(scan_int_or(scan_get(found, "count"), -1), 1);
    world_end(&world);
}

/* --- cost ------------------------------------------------------------------------------------- */

static long long key_of(uint32_t partition, uint32_t n) { return ((long long)partition << 51) + n; }

static void put_instances(struct sim_service *world, const char *index, uint32_t from,
                          uint32_t to) {
    for (uint32_t i = from * PARTITIONS; i < to * PARTITIONS; i++) {
        uint32_t partition = 1 + i / BULK % PARTITIONS;
        uint32_t n = i / (BULK * PARTITIONS) * BULK + i % BULK;
        char source[100];
        snprintf(source, sizeof source, "{\"key\":%lld,\"part\":%u,\"end\":%u}",
                 key_of(partition, n), partition, n);
        put(world, index, partition, key_of(partition, n), source);
    }
}

/* Archives instance n of partition 2, and looks for stragglers. Returns the documents visited. */
static uint64_t archive(struct sim_service *world, uint32_t n) {
    long long key = key_of(2, n);
    uint64_t visited = 0;
    world->now += WG_MINUTE;
    ask(world, "POST /live/_search",
        "{\"sort\":[\"end\"],\"query\":{\"bool\":{\"filter\":[{\"term\":{\"part\":2}},"
        "{\"range\":{\"end\":{\"lte\":%u}}}]}}}",
        n);
    ask(world, "POST /_reindex?refresh=true",
        "{\"source\":{\"index\":\"live\",\"query\":{\"terms\":{\"key\":[%lld]}}},"
        "\"dest\":{\"index\":\"old\"}}",
        key);
    ask(world, "POST /live/_delete_by_query?refresh=true",
        "{\"query\":{\"terms\":{\"key\":[%lld]}}}", key);
    text_view youngest = ask(world, "POST /old/_search",
                             "{\"size\":1,\"sort\":[{\"key\":\"desc\"}],"
                             "\"query\":{\"term\":{\"part\":2}}}");
    struct scan hit = scan_items(scan_path(youngest, text_of("hits.hits")));
    assert_true(scan_next(&hit));
    assert_int_equal(scan_int_or(scan_get(hit.value, "_id"), 0), key);
    ask(world, "POST /live/_search",
        "{\"sort\":[\"key\"],\"query\":{\"bool\":{\"filter\":[{\"term\":{\"part\":2}},"
        "{\"range\":{\"key\":{\"gt\":0,\"lte\":%lld}}}]}}}",
        key);
    ask(world, "POST /old/_search", "{\"query\":{\"ids\":{\"values\":[\"%lld\"]}}}", key - 500);
    for (struct search_index *index = world->engine.indices; index != NULL; index = index->next) {
        visited += index->summaries.documents_visited;
        index->summaries.documents_visited = 0;
    }
    return visited;
}

/* With that many archived and live instances in each partition. */
static uint64_t cost_of_a_round(uint32_t archived, uint32_t live) {
    struct sim_service world;
    world_begin(&world);
    ask(&world, "PUT /live", MAPPING);
    ask(&world, "PUT /old", MAPPING);
    put_instances(&world, "old", 0, archived);
    put_instances(&world, "live", archived, archived + live);
    archive(&world, archived); /* the first search of a field reads all documents */
    archive(&world, archived + 1); /* a new field has dropped the counts of earlier searches */
    uint64_t visited = archive(&world, archived + 2);
    world_end(&world);
    return visited;
}

static void archiving_does_not_visit_more_as_indices_grow(void **unused) {
    (void)unused;
    uint64_t early = cost_of_a_round(11000, 1000), late = cost_of_a_round(22000, 8000);
    assert_in_range(late, 1, early + 500);
}

/* Below WINDOW hits, a response has their exact number. */
static void a_small_archive_is_not_read_again_to_count_it(void **unused) {
    (void)unused;
    uint64_t early = cost_of_a_round(1000, 1000), late = cost_of_a_round(9000, 1000);
    assert_in_range(late, 1, early + 500);
}

int main(void) {
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(queries_find_the_same_after_any_change),
        cmocka_unit_test(pages_of_many_hits_are_the_same),
        cmocka_unit_test(now_equals_the_current_time),
        cmocka_unit_test(a_small_archive_is_not_read_again_to_count_it),
        cmocka_unit_test(archiving_does_not_visit_more_as_indices_grow)};
    return cmocka_run_group_tests(tests, NULL, NULL);
}
