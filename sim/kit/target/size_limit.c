/* See size_limit.h. */
#include "sim/kit/target/size_limit.h"

#include "reports/phrase.h"
#include "sim/kit/target/counters.h"
#include "sim/sinks/database/private/private_servers.h"
#include "sim/sinks/database/servers.h"

#include <string.h>

#define HIGHEST_LIMIT (128 * KIT_MIB) /* a higher one takes too much time and memory */

/* Of two servers with one protocol, the second is assumed unless the URL names the first. */
uint64_t kit_size_limit(const struct kit_target *target, const struct wg_run_result *run) {
    const struct sim_exporter_options *exporter = target->exporter;
    if (exporter->service != 0) {
        uint64_t limit = target->source->services[exporter->service - 1].max_request_bytes;
        return limit <= HIGHEST_LIMIT ? limit : 0;
    }
    const struct sim_recipe *recipe = sim_private_server_recipe(exporter->database);
    for (size_t i = 0; i < sim_db_server_count; i++) {
        const struct sim_db_server *server = &sim_db_servers[i];
        struct wg_phrase counter = wg_phrase("db.protocol.%s", server->schemes[0]);
        struct wg_phrase scheme = wg_phrase("%s:", server->schemes[0]);
        bool is_named = recipe != NULL
                            ? strcmp(recipe->names[0], server->schemes[0]) == 0
                            : exporter->database != NULL && strstr(exporter->database, scheme.text);
        if (server->request_mib[0] > 0 && kit_counter(run, counter.text) > 0) {
            return server->request_mib[is_named || server->schemes[1] == NULL ? 0 : 1] * KIT_MIB;
        }
    }
    return 0;
}
