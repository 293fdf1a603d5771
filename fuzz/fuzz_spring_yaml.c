/* A broker's configuration: refused with a reason, or exporters that can be written as JSON and in
 * which every list has become a map. After a NUL the input is the value of a variable that holds
 * settings itself. A placement that is accepted has only partitions that exist. */
#include "fuzz/fuzz.h"

#include "sim/zeebe/spring/spring.h"
#include "sim/zeebe/store/placement.h"

static void check_no_lists(json_t *tree) {
    const char *key;
    json_t *value;
    FUZZ_CHECK(json_array_size(tree) == 0 && !json_is_null(tree));
    json_object_foreach(tree, key, value) { check_no_lists(value); }
}

static void check_placement(const char *text, size_t size) {
    static struct store_placement placement;
    char why[STORE_REASON_BYTES] = "", variable[1024];
    size_t len = strnlen(text, size), rest = size - len - (len < size);
    const char *value = text + size - rest;
    snprintf(variable, sizeof variable, "%s=%.*s",
             rest > 0 && value[0] == '{' ? "SPRING_APPLICATION_JSON" : "JAVA_OPTS", (int)rest,
             value);
    const char *const environment[] = {variable, NULL};
    struct sim_spring_config *config =
        sim_spring_parse(text, len, NULL, environment, why, sizeof why);
    bool good = config != NULL && store_placement_of(&placement, config, why);
    FUZZ_CHECK(good == (why[0] == '\0'));
    FUZZ_CHECK(!good || placement.node.value < placement.brokers.value);
    for (uint32_t i = 0; good && i < placement.own_count; i++) {
        FUZZ_CHECK(placement.own[i] > (i == 0 ? 0 : placement.own[i - 1]));
        FUZZ_CHECK(placement.own[i] <= placement.partitions.value);
    }
    sim_spring_free(config);
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size) {
    static const char *const environment[] = {"ZEEBE_BROKER_EXPORTERS_MINE_ARGS_LIST_0=${x}",
                                              "SINK_HOST=sink", "BYTES=\xff", NULL};
    char why[200] = "";
    json_t *exporters = sim_spring_exporters(size == 0 ? "" : (const char *)data, size, environment,
                                             why, sizeof why);
    FUZZ_CHECK((exporters == NULL) == (why[0] != '\0'));
    if (exporters != NULL) {
        FUZZ_CHECK(json_object_get(exporters, "mine") != NULL);
        FUZZ_CHECK(json_dumpb(exporters, NULL, 0, 0) > 0);
        check_no_lists(exporters);
    }
    json_decref(exporters);
    check_placement(size == 0 ? "" : (const char *)data, size);
    return 0;
}
