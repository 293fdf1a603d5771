/* Random writes, deletions, restarts and searches, compared with an array of documents, both in
 * memory and with everything paged out. */
#include "exporters/common/json_scan.h"
#include "sim/base/scratch.h"
#include "tests/search/small_world.h"

#include <setjmp.h>
#include <stdarg.h>
#include <stdio.h>

#include <cmocka.h>

enum { DOCUMENTS = 400, STEPS = 2500, SEEDS = 2 };

struct model {
    struct sim_service world;
    uint64_t seed;
    uint32_t values[DOCUMENTS], flushed[DOCUMENTS]; /* 0 = there is no such document */
};

static uint32_t random_below(struct model *model, uint32_t bound) {
    model->seed = model->seed * 6364136223846793005u + 1442695040888963407u;
    return (uint32_t)(model->seed >> 33) % bound;
}

static uint32_t ask(struct model *model, const char *request, const char *body) {
    return world_ask(&model->world, text_of(request), text_of(body));
}

/* Ids with a partition, with a shared key, with leading zeros, and without any number. */
static uint32_t ask_about(struct model *model, const char *method, uint32_t i, const char *body) {
    char id[40], request[80];
    if (i % 4 == 0) {
        snprintf(id, sizeof id, "%u-%u", i % 3, i);
    } else if (i % 4 == 1) {
        snprintf(id, sizeof id, "2251799813685249-%u", i);
    } else if (i % 4 == 2) {
        snprintf(id, sizeof id, "%0*u", (int)(3 + i % 20), i / 20);
    } else {
        snprintf(id, sizeof id, "%c%c", 'a' + (int)(i / 26), 'a' + (int)(i % 26));
    }
    snprintf(request, sizeof request, "%s /r/_doc/%s", method, id);
    return ask(model, request, body);
}

static void put(struct model *model, uint32_t i, uint32_t value) {
    char body[400];
    snprintf(body, sizeof body, "{\"n\":%u,\"padding\":\"%0*u\"}", value, (int)(value % 300), i);
    assert_int_equal(ask_about(model, "PUT", i, body), model->values[i] == 0 ? 201 : 200);
    model->values[i] = value;
}

static void check_document(struct model *model, uint32_t i) {
    assert_int_equal(ask_about(model, "GET", i, ""), model->values[i] == 0 ? 404 : 200);
    text_view source = scan_get(world_answer(&model->world), "_source");
    assert_int_equal(scan_int_or(scan_get(source, "n"), 0), model->values[i]);
}

static uint32_t count_above(const struct model *model, int64_t value) {
    uint32_t count = 0;
    for (uint32_t i = 0; i < DOCUMENTS; i++) {
        count += model->values[i] > value;
    }
    return count;
}

/* Values are unique, so the place of a hit is the number of greater values. */
static void check_search(struct model *model) {
    uint32_t least = random_below(model, 1 << 20), total = count_above(model, least);
    uint32_t from = random_below(model, 20), end = from + random_below(model, 20), place = from;
    char body[200];
    snprintf(body, sizeof body,
             "{\"query\":{\"range\":{\"n\":{\"gt\":%u}}},\"sort\":[{\"n\":\"desc\"}],"
             "\"from\":%u,\"size\":%u}",
             least, from, end - from);
    ask(model, "POST /r/_refresh", "");
    assert_int_equal(ask(model, "POST /r/_search", body), 200);
    text_view hits = scan_get(world_answer(&model->world), "hits");
    assert_int_equal(scan_int_or(scan_get(scan_get(hits, "total"), "value"), -1), total);
    for (struct scan hit = scan_items(scan_get(hits, "hits")); scan_next(&hit); place++) {
        int64_t value = scan_int_or(scan_get(scan_get(hit.value, "_source"), "n"), 0);
        assert_int_equal(count_above(model, value), place);
    }
    assert_int_equal(place, total < from ? from : total < end ? total : end);
}

static void delete_up_to(struct model *model, uint32_t most) {
    char body[100];
    snprintf(body, sizeof body, "{\"query\":{\"range\":{\"n\":{\"lte\":%u}}}}", most);
    ask(model, "POST /r/_refresh", "");
    assert_int_equal(ask(model, "POST /r/_delete_by_query", body), 200);
    for (uint32_t i = 0; i < DOCUMENTS; i++) {
        model->values[i] = model->values[i] <= most ? 0 : model->values[i];
    }
    check_search(model);
}

static void take_step(struct model *model, uint32_t step) {
    uint32_t action = random_below(model, 200), i = random_below(model, DOCUMENTS);
    model->world.now += WG_MS;
    if (action == 0) {
        search_engine_strike(&model->world.engine, SIM_BLOW_RESTART);
        memcpy(model->values, model->flushed, sizeof model->values);
        check_search(model);
    } else if (action < 5) {
        ask(model, "POST /_flush", "");
        memcpy(model->flushed, model->values, sizeof model->values);
    } else if (action < 7) {
        delete_up_to(model, random_below(model, 2 << 20));
    } else if (action < 12) {
        check_search(model);
    } else if (action < 30) {
        assert_int_equal(ask_about(model, "DELETE", i, ""), model->values[i] == 0 ? 404 : 200);
        model->values[i] = 0;
    } else {
        put(model, i, random_below(model, 256) << 12 | step);
    }
    check_document(model, random_below(model, DOCUMENTS));
}

static void the_index_equals_an_array(void **unused) {
    (void)unused;
    for (uint64_t seed = 1; seed <= SEEDS; seed++) {
        for (enum sim_spill_mode mode = SIM_SPILL_OFF; mode <= SIM_SPILL_FORCED; mode++) {
            struct model model = {.seed = seed};
            sim_scratch_reset(mode);
            world_begin(&model.world);
            model.world.options.sync_every = model.world.now + 60 * WG_MINUTE;
            assert_int_equal(ask(&model, "PUT /r",
                                 "{\"mappings\":{\"properties\":{\"n\":{\"type\":\"long\"}}}}"),
                             200);
            for (uint32_t step = 1; step < STEPS; step++) {
                take_step(&model, step);
            }
            world_end(&model.world);
            assert_int_equal(sim_scratch_usage().gets > 0, mode == SIM_SPILL_FORCED);
            assert_int_equal(sim_scratch_usage().bytes, 0);
        }
    }
    sim_scratch_reset(SIM_SPILL_AUTO);
}

int main(void) {
    const struct CMUnitTest tests[] = {cmocka_unit_test(the_index_equals_an_array)};
    return cmocka_run_group_tests(tests, NULL, NULL);
}
