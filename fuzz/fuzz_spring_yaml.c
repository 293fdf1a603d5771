/* A broker's configuration: refused with a reason, or exporters that can be written as JSON and in
 * which every list has become a map. */
#include "fuzz/fuzz.h"

#include "sim/scenario/spring.h"

static void check_no_lists(json_t *tree) {
    const char *key;
    json_t *value;
    FUZZ_CHECK(json_array_size(tree) == 0 && !json_is_null(tree));
    json_object_foreach(tree, key, value) { check_no_lists(value); }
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
    return 0;
}
