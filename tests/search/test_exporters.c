/* The exporters for search engines, record by record. */
#include "exporters/camunda/camunda.h"
#include "exporters/elasticsearch/elasticsearch.h"
#include "tests/search/small_world.h"

#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdio.h>
#include <stdlib.h>

#include <cmocka.h>

#define LIST_VIEW "/operate-list-view-8.3.0_"
#define ARCHIVES "\"history\":{\"waitPeriodBeforeArchiving\":\"0s\"}"

static struct sim_service world;
static struct wg_exporter_ctx host;

static int begin(void **unused) {
    (void)unused;
    world_begin(&world);
    host.plugin = NULL;
    return 0;
}

static int end(void **unused) {
    (void)unused;
    host_end(&host);
    world_end(&world);
    return 0;
}

static int32_t configure(wg_exporter_entry entry, const char *args) {
    if (host.plugin != NULL) {
        host_end(&host);
    }
    return host_begin(&host, &world, entry, args);
}

/* A new instance that knows of no position. */
static void start(wg_exporter_entry entry, const char *args) {
    assert_int_equal(configure(entry, args), WG_EXPORTER_OK);
    assert_int_equal(host.plugin->open(host.instance), WG_EXPORTER_OK);
}

static int32_t hand(uint32_t position) {
    return host_export(&host, text_of(host_story[position - 1]));
}

static void tell(uint32_t from, uint32_t to) {
    for (uint32_t position = from; position <= to; position++) {
        assert_int_equal(hand(position), WG_EXPORTER_OK);
    }
    host_wait(&host, 80);
}

static bool has(struct text *text, const char *part) {
    *text_room(text, 1) = 0;
    return strstr(text->ptr, part) != NULL;
}

static bool shows(const char *request, const char *part) {
    world_ask(&world, text_of("POST /_refresh"), TEXT_NONE);
    return world_ask(&world, text_of(request), TEXT_NONE) == 200 && has(&world.engine.out, part);
}

static void records_have_the_names_ids_and_sequences_of_zeebe(void **unused) {
    (void)unused;
    configure(wg_elasticsearch_exporter, "{\"bulk\":{\"size\":3}}");
    text_add(&host.metadata, "{\"recordCountersByValueType\":{\"VARIABLE\":11}}");
    host.plugin->open(host.instance);
    assert_int_equal(host.requests.len, 0);
    hand(1);
    hand(2);
    assert_int_equal(host.acknowledged, -1);
    hand(3);
    assert_int_equal(host.acknowledged, 3);
    assert_true(has(&host.requests, "PUT /_index_template/zeebe-record_process-instance_8.6.0\n"));
    assert_true(has(&host.requests, "{\"index\":{\"_index\":\"zeebe-record_variable_8.6.0_2023-11-"
                                    "14\",\"_id\":\"1-3\",\"routing\":\"1\"}}\n"));
    assert_true(shows("GET /zeebe-record-variable/_search", "\"sequence\":2251799813685260}"));
    assert_true(has(&host.metadata, "{\"PROCESS_INSTANCE\":2,\"VARIABLE\":12}"));
}

static void switches_make_the_filter_and_the_templates(void **unused) {
    (void)unused;
    start(wg_elasticsearch_exporter, "{\"index\":{\"job\":false,\"rejection\":true},\"quirks\":["
                                     "\"shared-component-template\"]}");
    tell(1, 1);
    assert_int_equal(host.filter.record_types, 1 << WG_EVENT | 1 << WG_REJECTION);
    assert_int_equal(host.filter.value_types[0] &
                         (1 << WG_VT_JOB | 1 << WG_VT_JOB_BATCH | 1 << WG_VT_TIMER),
                     1 << WG_VT_TIMER);
    assert_false(has(&host.requests, "zeebe-record_job"));
    assert_true(has(&host.requests, "PUT /_component_template/zeebe-record\n"));
}

static void a_bulk_is_flushed_by_bytes_by_delay_and_at_the_close(void **unused) {
    (void)unused;
    start(wg_elasticsearch_exporter, "{\"bulk\":{\"memoryLimit\":300}}");
    hand(1);
    hand(2);
    hand(3);
    assert_int_equal(host.acknowledged, 2);
    host_wait(&host, 1);
    hand(4);
    assert_int_equal(host.acknowledged, 3);
    host.plugin->close(host.instance);
    assert_int_equal(host.acknowledged, 4);
}

static void the_next_address_is_tried(void **unused) {
    (void)unused;
    start(wg_elasticsearch_exporter, "{\"url\":\"http://down.invalid, http://up.invalid/\"}");
    assert_int_equal(hand(1), WG_EXPORTER_RETRY);
    tell(1, 1);
    assert_int_equal(host.acknowledged, 1);
}

static void retention_is_set_changed_and_lifted(void **unused) {
    (void)unused;
    static const char *const args[] = {"{\"retention\":{\"enabled\":true,\"minimumAge\":\"1h\"}}",
                                       "{}", "{\"retention\":{\"enabled\":true}}",
                                       "{\"retention\":{\"enabled\":true,\"minimumAge\":\"1h\"}}"};
    for (uint32_t i = 0; i < 8; i++) {
        world.options.is_opensearch = i / 4;
        start(wg_elasticsearch_exporter, args[i % 4]);
        tell(i % 4 == 0 ? 3 : 1, i % 4 == 0 ? 3 : 1);
        world.now += 40 * WG_MINUTE;
        assert_int_equal(shows("GET /zeebe-record-variable/_count", "\"count\":1"), i % 4 < 3);
    }
}

static void refuse_settings(struct wg_exporter_http_response *response) {
    response->status = has(&host.requests, "/_settings") ? 503 : response->status;
}

static void retention_is_tried_again_but_for_the_quirk(void **unused) {
    (void)unused;
    for (int quirk = 0; quirk < 2; quirk++) {
        start(wg_elasticsearch_exporter, quirk ? "{\"quirks\":[\"retention-tried-once\"]}" : "{}");
        host.meddle = refuse_settings;
        assert_int_equal(hand(1), WG_EXPORTER_RETRY);
        assert_int_equal(hand(1), quirk ? WG_EXPORTER_OK : WG_EXPORTER_RETRY);
    }
}

static void wrong_args_are_named(void **unused) {
    (void)unused;
    static const char *const cases[][2] = {
        {"{\"index\":{\"prefix\":\"a_b\"}}", "index.prefix"},
        {"{\"index\":{\"prefix\":\"Zeebe\"}}", "lowercase letters"},
        {"{\"index\":{\"numberOfShards\":0}}", "index.numberOfShards"},
        {"{\"index\":{\"indexSuffixDatePattern\":\"qq\"}}", "not a pattern"},
        {"{\"index\":{\"jobs\":true}}", "index.jobs"},
        {"{\"retention\":{\"minimumAge\":\"30\"}}", "retention.minimumAge"},
        {"{\"url\":\"search:9200\"}", "http://"},
        {"{\"quirks\":[\"odd\"]}", "odd"}};
    for (size_t i = 0; i < sizeof cases / sizeof cases[0]; i++) {
        assert_int_equal(configure(wg_elasticsearch_exporter, cases[i][0]), WG_EXPORTER_FATAL);
        assert_true(has(&host.log, cases[i][1]));
    }
}

static void open_warns_until_the_schema_can_be_made(void **unused) {
    (void)unused;
    configure(wg_camunda_exporter, "{\"createSchema\":false}");
    assert_int_equal(host.plugin->open(host.instance), WG_EXPORTER_RETRY);
    configure(wg_camunda_exporter, "{}");
    world.troubles[SIM_TROUBLE_TEMPLATE_REFUSED] = true;
    assert_int_equal(host.plugin->open(host.instance), WG_EXPORTER_RETRY);
    assert_true(has(&host.log, "1 the search engine is not ready"));
    world.troubles[SIM_TROUBLE_TEMPLATE_REFUSED] = false;
    assert_int_equal(host.plugin->open(host.instance), WG_EXPORTER_OK);
    start(wg_camunda_exporter, "{\"createSchema\":false}");
}

static void an_incident_marks_its_instance_while_it_is_open(void **unused) {
    (void)unused;
    start(wg_camunda_exporter, "{}");
    tell(1, 4);
    assert_true(shows("GET " LIST_VIEW "/_doc/7", "\"incident\":true"));
    assert_true(shows("GET /operate-flownode-instance-8.3.1_/_doc/8", "\"incidentKey\":10"));
    assert_true(shows("GET /operate-incident-8.3.1_/_doc/10", "\"ACTIVE\""));
    assert_true(has(&host.metadata, "{\"lastIncidentUpdatePosition\":4}"));
    tell(5, 5);
    assert_false(shows("GET /_search?size=99", "\"incident\":true"));
    assert_true(has(&host.metadata, "{\"lastIncidentUpdatePosition\":5}"));
}

static void late_writes_of_old_records_change_nothing(void **unused) {
    (void)unused;
    start(wg_camunda_exporter, "{\"index\":{\"variableSizeThreshold\":4}}");
    tell(1, 8);
    start(wg_camunda_exporter, "{}");
    tell(1, 4);
    assert_int_equal(host.acknowledged, 4);
    assert_false(shows("GET /_search?size=99", "ACTIVE"));
    assert_true(
        shows("GET /operate-variable-8.3.0_/_doc/7-a", "\"value\":\"\\\"é\",\"isPreview\":true"));
}

static void the_archive_outlasts_records_that_come_again(void **unused) {
    (void)unused;
    static const uint32_t spans[][2] = {{1, 8}, {1, 4}, {7, 8}};
    for (size_t i = 0; i < 3; i++) {
        start(wg_camunda_exporter, "{" ARCHIVES "}");
        tell(spans[i][0], spans[i][1]);
        assert_true(shows("GET /*_/_count", "\"count\":0"));
        assert_true(shows("GET /*alias/_count", "\"count\":8"));
        assert_true(shows("GET " LIST_VIEW "2023-11-14/_doc/7", "startDate"));
    }
    start(wg_camunda_exporter, "{" ARCHIVES ",\"quirks\":[\"archive-overwritten\"]}");
    tell(7, 8);
    assert_false(shows("GET " LIST_VIEW "2023-11-14/_doc/7", "startDate"));
}

static void retention_takes_archives_only(void **unused) {
    (void)unused;
    for (world.options.is_opensearch = 0; world.options.is_opensearch < 2;
         world.options.is_opensearch++) {
        start(wg_camunda_exporter,
              "{" ARCHIVES ",\"retention\":{\"enabled\":true,\"minimumAge\":\"1h\"}}");
        tell(1, 8);
        assert_true(shows("GET /_count", "\"count\":8"));
        world.now += 61 * WG_MINUTE;
        assert_true(shows("GET /_count", "\"count\":0"));
        assert_true(shows("GET " LIST_VIEW, "strict"));
    }
}

int main(void) {
    const struct CMUnitTest tests[] = {
        cmocka_unit_test_setup_teardown(records_have_the_names_ids_and_sequences_of_zeebe, begin,
                                        end),
        cmocka_unit_test_setup_teardown(switches_make_the_filter_and_the_templates, begin, end),
        cmocka_unit_test_setup_teardown(a_bulk_is_flushed_by_bytes_by_delay_and_at_the_close, begin,
                                        end),
        cmocka_unit_test_setup_teardown(the_next_address_is_tried, begin, end),
        cmocka_unit_test_setup_teardown(retention_is_set_changed_and_lifted, begin, end),
        cmocka_unit_test_setup_teardown(retention_is_tried_again_but_for_the_quirk, begin, end),
        cmocka_unit_test_setup_teardown(wrong_args_are_named, begin, end),
        cmocka_unit_test_setup_teardown(open_warns_until_the_schema_can_be_made, begin, end),
        cmocka_unit_test_setup_teardown(an_incident_marks_its_instance_while_it_is_open, begin,
                                        end),
        cmocka_unit_test_setup_teardown(late_writes_of_old_records_change_nothing, begin, end),
        cmocka_unit_test_setup_teardown(the_archive_outlasts_records_that_come_again, begin, end),
        cmocka_unit_test_setup_teardown(retention_takes_archives_only, begin, end),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
