/* The simulated search engine: the requests that a real one answers alike, then time and faults. */
#include "exporters/common/dates.h"
#include "exporters/common/json_scan.h"
#include "sim/sinks/search/date_formats.h"
#include "tests/search/small_world.h"
#include "waggle/base/hash.h"

#include <jansson.h>
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdio.h>
#include <stdlib.h>

#include <cmocka.h>

static struct sim_service world;

static int begin(void **unused) {
    (void)unused;
    world_begin(&world);
    return 0;
}

static int end(void **unused) {
    (void)unused;
    world_end(&world);
    return 0;
}

static uint32_t ask(const char *request, const char *body) {
    return world_ask(&world, text_of(request), text_of(body));
}

static uint32_t put_record(int id, int position) {
    char request[40], body[80];
    snprintf(request, sizeof request, "PUT /r/_doc/%d", id);
    snprintf(body, sizeof body, "{\"partitionId\":1,\"position\":%d}", position);
    return ask(request, body);
}

static int64_t count(void) {
    assert_int_equal(ask("GET /_count", ""), 200);
    return scan_int_or(scan_get(world_answer(&world), "count"), -1);
}

static bool holds(json_t *answer, json_t *wanted) {
    const char *key = NULL;
    json_t *part = NULL;
    bool all = answer != NULL && json_typeof(answer) == json_typeof(wanted) &&
               json_array_size(answer) == json_array_size(wanted);
    json_object_foreach(wanted, key, part) {
        all = all && holds(json_object_get(answer, key), part);
    }
    for (size_t i = 0; i < json_array_size(wanted); i++) {
        all = all && holds(json_array_get(answer, i), json_array_get(wanted, i));
    }
    return json_is_object(wanted) || json_is_array(wanted) ? all : json_equal(answer, wanted);
}

static bool answers_so(text_view body, const char *line) {
    text_view request = text_cut(&body, '\n');
    char *json = NULL;
    bool alike = world_ask(&world, request, body) == strtoul(line, &json, 10);
    json_t *answer = json_loadb(world.answer.body.ptr, world.answer.body.len, 0, NULL);
    json_t *wanted = json_loads(json, 0, NULL);
    alike = alike && wanted != NULL && holds(answer, wanted);
    if (!alike) {
        fprintf(stderr, "%.*s: %u %.*s\n", TEXT_ARG(request), world.answer.status,
                TEXT_ARG(world_answer(&world)));
    }
    json_decref(answer);
    json_decref(wanted);
    return alike;
}

static void it_answers_as_a_real_one(void **unused) {
    (void)unused;
    FILE *file = fopen("tests/search/requests.txt", "r");
    struct text request = {.ptr = NULL};
    char line[2048];
    int asked = 0, alike = 0;
    assert_non_null(file);
    while (fgets(line, sizeof line, file) != NULL) {
        if (line[0] == '<') {
            asked++;
            alike += answers_so(text_all(&request), line + 2);
            request.len = 0;
        } else if (line[0] != '#') {
            text_add(&request, line[0] == '>' ? line + 2 : line);
        }
    }
    fclose(file);
    text_free(&request);
    assert_true(asked > 40);
    assert_int_equal(alike, asked);
}

static bool response_has(const char *request, const char *body, const char *part) {
    return ask(request, body) == 200 && strstr(text_terminate(&world.answer.body), part) != NULL;
}

static void reads_can_ask_for_parts_of_documents(void **unused) {
    (void)unused;
    const char *only_a = "\"_source\":{\"a\":1}";
    ask("PUT /p/_doc/1?require_alias=false", "{\"a\":1,\"b\":2}");
    assert_int_equal(ask("POST /p/_update/1?refresh", "{\"doc\":{\"b\":3},\"_source\":false}"),
                     200);
    assert_true(response_has("GET /p/_doc/1?_source_includes=a,c", "", only_a));
    assert_true(response_has("GET /p/_doc/1?_source=false", "", "\"found\":true}"));
    assert_true(response_has("GET /p/_source/1?_source=b", "", "{\"b\":3}"));
    assert_true(response_has("GET /p/_search?_source_excludes=b", "", only_a));
    assert_true(response_has("GET /p/_search?_source=a", "{\"_source\":[\"b\"]}", only_a));
    assert_true(response_has("GET /p/_search", "{\"version\":true}", "\"_version\":2"));
    assert_true(
        response_has("POST /p/_mget", "{\"docs\":[{\"_id\":1,\"_source\":[\"a\"]}]}", only_a));
}

static void a_clean_up_can_round_dates_and_limit_its_work(void **unused) {
    (void)unused;
    ask("PUT /p/_doc/1", "{\"at\":\"1960-01-01T00:00:00Z\"}");
    ask("PUT /p/_doc/2?refresh", "{\"at\":\"1960-01-02T00:00:00Z\"}");
    assert_true(response_has(
        "POST /p/_delete_by_query",
        "{\"max_docs\":1,\"query\":{\"range\":{\"at\":{\"lt\":\"now-9d/d\"}}}}", "\"deleted\":1,"));
    assert_int_equal(ask("GET /p/_count", "{\"query\":{\"range\":{\"at\":{\"lt\":\"now/M\"}}}}"),
                     400);
}

static void a_mistake_in_a_clean_up_deletes_nothing(void **unused) {
    (void)unused;
    static const char *const bodies[] = {
        "{\"max_docs\":0,\"query\":{\"match_all\":{}}}",
        "{\"max_docs\":-1,\"query\":{\"match_all\":{}}}",
        "{\"max_docs\":\"all\",\"query\":{\"match_all\":{}}}",
        "{\"conflicts\":\"ignore\",\"query\":{\"match_all\":{}}}",
        "{\"query\":{\"range\":{\"at\":{\"lt\":\"now-500ms\"}}}}",
        "{\"query\":{\"range\":{\"at\":{\"gt\":\"now-9999999999s\"}}}}"};
    ask("PUT /p/_doc/1?refresh", "{\"at\":\"1960-01-01T00:00:00Z\"}");
    for (size_t i = 0; i < sizeof bodies / sizeof *bodies; i++) {
        assert_int_equal(ask("POST /p/_delete_by_query?refresh", bodies[i]), 400);
    }
    assert_int_equal(ask("POST /p/_delete_by_query?max_docs=0", "{\"query\":{\"match_all\":{}}}"),
                     400);
    assert_true(response_has("GET /p/_count", "", "\"count\":1"));
}

static void what_is_not_simulated_is_refused(void **unused) {
    (void)unused;
    put_record(1, 1);
    assert_int_equal(ask("POST /r/_search", "{\"aggs\":{}}"), 400);
    assert_int_equal(ask("GET /r/_search?q=a:1", ""), 400);
    assert_int_equal(ask("POST /r/_update/1", "{\"script\":\"\"}"), 400);
    assert_int_equal(ask("GET /_plugins/_ism/policies/p", ""), 400);
    assert_int_equal(ask("POST /r/_bulk", "{\"index\":{}}\n{}"), 400);
}

static bool is_not_simulated(const char *request, const char *body, const char *name) {
    ask(request, body);
    return strstr(world.answer.body.ptr, name) != NULL &&
           strstr(world.answer.not_simulated, name) != NULL;
}

static void what_is_not_simulated_is_named_and_told_from_mistakes(void **unused) {
    (void)unused;
    static const char *const cases[][3] = {
        {"GET /_nodes", "", "_nodes"},
        {"POST /r/_doc?pipeline=p", "{}", "pipeline"},
        {"POST /r/_bulk", "{\"index\":{\"pipeline\":\"p\"}}\n{}\n", "pipeline"},
        {"POST /r/_bulk", "{\"update\":{\"_id\":\"1\"}}\n{\"script\":\"\"}\n", "script"},
        {"PUT /a", "{\"settings\":{\"default_pipeline\":\"p\"}}", "default_pipeline"},
        {"PUT /a", "{\"aliases\":{\"b\":{\"filter\":{}}}}", "filter"},
        {"PUT /r/_mapping", "{\"properties\":{\"a\":{\"type\":\"text\",\"copy_to\":\"b\"}}}",
         "copy_to"},
        {"PUT /r/_mapping", "{\"properties\":{\"a\":{\"type\":\"date\",\"format\":\"MMM\"}}}",
         "MMM"},
        {"PUT /_index_template/t", "{\"index_patterns\":\"t\",\"data_stream\":{}}", "data_stream"},
        {"POST /r/_count", "{\"query\":{\"term\":{\"k\":\"A\"}}}", "normalizer"}};
    assert_int_equal(ask("PUT /r", "{\"mappings\":{\"properties\":"
                                   "{\"k\":{\"type\":\"keyword\",\"normalizer\":\"lowercase\"}}}}"),
                     200);
    for (size_t i = 0; i < sizeof cases / sizeof cases[0]; i++) {
        assert_true(is_not_simulated(cases[i][0], cases[i][1], cases[i][2]));
    }
    world.options.is_opensearch = true;
    assert_int_equal(ask("PUT /a", "{\"settings\":{\"index.lifecycle.name\":\"p\"}}"), 400);
    assert_string_equal(world.answer.not_simulated, "");
    assert_int_equal(ask("GET /_ilm/policy/p", ""), 400);
    assert_string_equal(world.answer.not_simulated, "");
}

static uint32_t post_as(const char *headers) {
    struct sim_service_request request = {
        .method = "POST", .path = "/r/_doc", .query = "", .headers = headers, .body = "{}",
        .body_bytes = 2};
    search_engine_serve(&world.engine, &request, &world.answer);
    return world.answer.status;
}

static void each_flavor_takes_its_own_media_types(void **unused) {
    (void)unused;
    static const char elastic[] = "Content-Type: application/vnd.elasticsearch+json; "
                                  "compatible-with=8\n";
    assert_int_equal(post_as(elastic), 201);
    assert_int_equal(post_as("content-type: Application/JSON;charset=UTF-8\r\n"), 201);
    assert_int_equal(post_as("Content-Type: text/plain\n"), 406);
    assert_int_equal(post_as("Accept: */*\n"), 406);
    world.options.is_opensearch = true;
    assert_int_equal(post_as(elastic), 406);
}

static void a_hit_shows_only_what_was_asked_for(void **unused) {
    (void)unused;
    struct text out = {.ptr = NULL};
    search_put_source(
        &out, text_of("{\"a\":[{\"b\":1,\"c\":2},{\"c\":3}],\"d\":{\"e\":4,\"f\":5},\"g\":6}"),
        text_of("{\"includes\":[\"a.b\",\"d\"],\"excludes\":\"*.f\"}"));
    assert_string_equal(text_terminate(&out), "{\"a\":[{\"b\":1}],\"d\":{\"e\":4}}");
    text_free(&out);
}

static void a_date_is_read_as_it_was_written(void **unused) {
    (void)unused;
    static const char *const formats[][2] = {{"dd/MM/yyyy HH:mm:ss.SSS", "dd/MM/yyyy HH:mm:ss.SSS"},
                                             {DATE_ISO, "basic_date || strict_date_time"},
                                             {"yyyyMMdd'T'HHmmss.SSS'Z'", "basic_date_time"}};
    struct text date = {.ptr = NULL};
    for (uint64_t seed = 0; seed < 900; seed++, date.len = 0) {
        int64_t ms = (int64_t)(wg_hash_mix(seed, 1) % UINT64_C(9000000000000)), read = -1;
        text_view format = text_of(formats[seed % 3][1]);
        assert_true(date_format(&date, formats[seed % 3][0], ms));
        assert_true(search_date_parse(format, text_all(&date), &read));
        assert_int_equal(read, ms);
        assert_false(search_date_parse(format, (text_view){date.ptr, date.len - 1}, &read));
    }
    text_free(&date);
}

static void normalized_escapes_mean_the_same(void **unused) {
    (void)unused;
    static const char *const pieces[] = {
        "u",       "\\\\",    "\\/",     "\\\"",           "\\u0022",
        "\\u005C", "\\u000a", "\\u20ac", "\\ud83d\\ude00", "00e9"};
    struct text json = {.ptr = NULL}, buffer = {.ptr = NULL};
    for (uint64_t seed = 0; seed < 900; seed++, json.len = 0) {
        text_add(&json, "[\"");
        for (uint64_t i = 0; i < 6; i++) {
            text_add(&json, pieces[wg_hash_mix(seed, i) % (sizeof pieces / sizeof pieces[0])]);
        }
        text_add(&json, "\"]");
        text_view normal = search_normalize_escapes(text_all(&json), &buffer);
        json_t *before = json_loadb(json.ptr, json.len, 0, NULL);
        json_t *after = json_loadb(normal.ptr, normal.len, 0, NULL);
        assert_true(json_equal(before, after));
        json_decref(before);
        json_decref(after);
    }
    text_free(&json);
    text_free(&buffer);
}

static void searches_see_writes_after_the_refresh(void **unused) {
    (void)unused;
    put_record(1, 1);
    assert_int_equal(count(), 0);
    world.now += WG_SECOND;
    assert_int_equal(count(), 1);
    world.troubles[SIM_TROUBLE_LATE_REFRESH] = true;
    put_record(2, 2);
    world.now += WG_MINUTE;
    assert_int_equal(count(), 1);
    world.now += WG_SECOND;
    assert_int_equal(count(), 2);
}

static int64_t number_at(const char *path) {
    return scan_int_or(scan_path(world_answer(&world), text_of(path)), -1);
}

static void fill_eight_shards(void) {
    ask("PUT /r", "{\"settings\":{\"number_of_shards\":8}}");
    for (int i = 1; i <= 40; i++) {
        put_record(i, i);
    }
}

static void late_shards_hide_some_writes(void **unused) {
    (void)unused;
    world.troubles[SIM_TROUBLE_UNEVEN_REFRESH] = true;
    fill_eight_shards();
    world.now += WG_SECOND;
    assert_in_range(count(), 1, 39);
    ask("POST /r/_refresh", "");
    assert_int_equal(count(), 40);
}

static void failed_shards_are_reported_inside_a_200(void **unused) {
    (void)unused;
    fill_eight_shards();
    world.alternates = world.troubles[SIM_TROUBLE_PARTIAL_FAILURE] = true;
    assert_int_equal(ask("POST /r/_refresh", ""), 200);
    assert_int_equal(number_at("_shards.failed"), 4);
    world.troubles[SIM_TROUBLE_PARTIAL_FAILURE] = false;
    int64_t in_working_shards = count();
    assert_in_range(in_working_shards, 1, 39);
    ask("POST /r/_refresh", "");
    world.troubles[SIM_TROUBLE_PARTIAL_FAILURE] = true;
    assert_int_equal(count(), in_working_shards);
    assert_int_equal(ask("GET /r/_search", ""), 200);
    assert_int_equal(number_at("hits.total.value"), in_working_shards);
    assert_int_equal(number_at("_shards.failed"), 4);
    world.alternates = false;
    assert_int_equal(ask("GET /r/_search", ""), 503);
}

static void failed_items_are_reported_inside_a_200(void **unused) {
    (void)unused;
    static const char *const requests[][2] = {
        {"POST /r/_mget", "{\"ids\":[\"1\",\"2\"]}"},
        {"POST /r/_bulk", "{\"index\":{}}\n{}\n{\"index\":{}}\n{}\n"},
        {"POST /_reindex", "{\"source\":{\"index\":\"r\"},\"dest\":{\"index\":\"s\"}}"},
        {"POST /r/_delete_by_query", "{\"query\":{\"match_all\":{}}}"}};
    fill_eight_shards();
    world.now += WG_SECOND;
    world.alternates = world.troubles[SIM_TROUBLE_PARTIAL_FAILURE] = true;
    for (size_t i = 0; i < sizeof requests / sizeof requests[0]; i++) {
        assert_int_equal(ask(requests[i][0], requests[i][1]), 200);
        assert_non_null(strstr(text_terminate(&world.answer.body), "unavailable_shards_exception"));
    }
    assert_in_range(number_at("deleted"), 1, number_at("total") - 1);
}

static void judges_hear_what_happens_to_records(void **unused) {
    (void)unused;
    put_record(1, 1);
    put_record(1, 1);
    put_record(1, 2);
    ask("DELETE /r/_doc/1", "");
    assert_int_equal(world.told[SIM_HOLD_ADDED], 2);
    assert_int_equal(world.told[SIM_HOLD_REPLACED], 1);
    assert_int_equal(world.told[SIM_HOLD_OVERWRITTEN], 1);
    assert_int_equal(world.told[SIM_HOLD_DELETED], 1);
}

static void a_restart_forgets_what_was_not_synced(void **unused) {
    (void)unused;
    world.options.sync_every = 5 * WG_SECOND;
    put_record(1, 1);
    world.now += 6 * WG_SECOND;
    put_record(1, 1);
    put_record(2, 2);
    search_engine_strike(&world.engine, SIM_BLOW_RESTART);
    assert_int_equal(count(), 1);
    assert_int_equal(world.told[SIM_HOLD_FORGOTTEN], 1);
    assert_int_equal(put_record(2, 2), 201);
    ask("POST /_flush", "");
    search_engine_strike(&world.engine, SIM_BLOW_RESTART);
    assert_int_equal(count(), 2);
}

static void an_old_copy_has_what_there_was(void **unused) {
    (void)unused;
    put_record(1, 1);
    ask("PUT /_index_template/old", "{\"index_patterns\":[\"o*\"]}");
    search_engine_strike(&world.engine, SIM_BLOW_COPY);
    put_record(2, 2);
    ask("PUT /_index_template/new", "{\"index_patterns\":[\"n*\"]}");
    assert_true(search_engine_strike(&world.engine, SIM_BLOW_TEMPLATE_LOSS));
    assert_true(search_engine_strike(&world.engine, SIM_BLOW_EXPIRE));
    assert_int_equal(ask("GET /_index_template/old", ""), 404);
    assert_int_equal(ask("GET /r/_doc/1", ""), 404);
    put_record(3, 3);
    assert_true(search_engine_strike(&world.engine, SIM_BLOW_RESTORE));
    assert_int_equal(count(), 1);
    assert_int_equal(ask("GET /r/_doc/1", ""), 200);
    assert_int_equal(ask("GET /_index_template/old", ""), 200);
    assert_int_equal(ask("GET /_index_template/new", ""), 404);
    assert_int_equal(world.told[SIM_HOLD_ADDED] - world.told[SIM_HOLD_FORGOTTEN], 1);
}

static void after_a_rollover_the_same_id_is_stored_again(void **unused) {
    (void)unused;
    put_record(1, 1);
    assert_true(search_engine_strike(&world.engine, SIM_BLOW_ROLLOVER));
    assert_int_equal(put_record(1, 1), 201);
    assert_int_equal(put_record(1, 1), 200);
}

static void each_trouble_refuses_a_write(void **unused) {
    (void)unused;
    static const uint32_t cases[][2] = {
        {SIM_TROUBLE_NO_AUTO_CREATE, 404},   {SIM_TROUBLE_ITEM_BUSY, 429},
        {SIM_TROUBLE_ITEM_ERROR, 503},       {SIM_TROUBLE_MAPPING, 400},
        {SIM_TROUBLE_READ_ONLY, 429},        {SIM_TROUBLE_DOCUMENT_MISSING, 404},
        {SIM_TROUBLE_VERSION_CONFLICT, 409}, {SIM_TROUBLE_NOT_ACKNOWLEDGED, 201}};
    for (size_t i = 0; i < sizeof cases / sizeof cases[0]; i++) {
        world.troubles[cases[i][0]] = true;
        assert_int_equal(ask("POST /r/_update/1", "{\"doc\":{},\"upsert\":{}}"), cases[i][1]);
        world.troubles[cases[i][0]] = false;
    }
}

int main(void) {
    const struct CMUnitTest tests[] = {
        cmocka_unit_test_setup_teardown(it_answers_as_a_real_one, begin, end),
        cmocka_unit_test_setup_teardown(reads_can_ask_for_parts_of_documents, begin, end),
        cmocka_unit_test_setup_teardown(a_clean_up_can_round_dates_and_limit_its_work, begin, end),
        cmocka_unit_test_setup_teardown(a_mistake_in_a_clean_up_deletes_nothing, begin, end),
        cmocka_unit_test_setup_teardown(what_is_not_simulated_is_refused, begin, end),
        cmocka_unit_test_setup_teardown(what_is_not_simulated_is_named_and_told_from_mistakes,
                                        begin, end),
        cmocka_unit_test_setup_teardown(each_flavor_takes_its_own_media_types, begin, end),
        cmocka_unit_test(a_hit_shows_only_what_was_asked_for),
        cmocka_unit_test(a_date_is_read_as_it_was_written),
        cmocka_unit_test(normalized_escapes_mean_the_same),
        cmocka_unit_test_setup_teardown(searches_see_writes_after_the_refresh, begin, end),
        cmocka_unit_test_setup_teardown(late_shards_hide_some_writes, begin, end),
        cmocka_unit_test_setup_teardown(failed_shards_are_reported_inside_a_200, begin, end),
        cmocka_unit_test_setup_teardown(failed_items_are_reported_inside_a_200, begin, end),
        cmocka_unit_test_setup_teardown(judges_hear_what_happens_to_records, begin, end),
        cmocka_unit_test_setup_teardown(a_restart_forgets_what_was_not_synced, begin, end),
        cmocka_unit_test_setup_teardown(an_old_copy_has_what_there_was, begin, end),
        cmocka_unit_test_setup_teardown(after_a_rollover_the_same_id_is_stored_again, begin, end),
        cmocka_unit_test_setup_teardown(each_trouble_refuses_a_write, begin, end),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
