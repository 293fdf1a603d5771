/* The text of `waggle replay --filter`. It is rejected with a reason, or selects only partitions
 * and exporters that the scenario has. */
#include "fuzz/fuzz.h"

#include "sim/base/memory.h"
#include "sim/run/observers/trace_filter.h"

#include <stdlib.h>
#include <string.h>

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size) {
    static char first[] = "mine", second[] = "other";
    static struct sim_exporter_options exporters[] = {{.id = first}, {.id = second}};
    static const struct sim_scenario scenario = {
        .cluster.partitions = 3, .exporters = exporters, .exporter_count = 2};
    struct sim_trace_filter filter;
    char why[200] = "", *text = sim_must(strndup(size == 0 ? "" : (const char *)data, size));
    if (sim_trace_filter_parse(text, &scenario, &filter, why, sizeof why)) {
        FUZZ_CHECK(filter.from <= filter.to && filter.partition <= 3);
        FUZZ_CHECK(filter.exporter >= -1 && filter.exporter < 2);
        FUZZ_CHECK(filter.followed_partition <= 3);
        FUZZ_CHECK((filter.followed_partition > 0) == (filter.followed > 0));
    } else {
        FUZZ_CHECK(why[0] != '\0');
    }
    free(text);
    return 0;
}
