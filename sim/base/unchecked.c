/* The table of reason codes (unchecked.h). */
#include "sim/base/unchecked.h"

#include <string.h>

static const struct {
    const char *name, *check;
} codes[SIM_UNCHECKED_COUNT] = {
    [SIM_UNCHECKED_STATE_NOT_COMPARED] = {"state-not-compared", "sink-state"},
    [SIM_UNCHECKED_STATE_VARIES] = {"state-varies", "sink-state"},
    [SIM_UNCHECKED_STATE_WITHOUT_REFERENCE] = {"state-without-reference", "sink-state"},
    [SIM_UNCHECKED_DOCUMENTS_VARY] = {"documents-vary", "sink-state"},
    [SIM_UNCHECKED_TIMESTAMP_ORDER] = {"timestamp-order", "sink-state"},
    [SIM_UNCHECKED_REWOUND] = {"rewound", "sink-state"},
    [SIM_UNCHECKED_SENDER_UNKNOWN] = {"sender-unknown", "sink-state"},
    [SIM_UNCHECKED_LOSS_WITHOUT_REFERENCE] = {"loss-without-reference", "ack-soundness"},
    [SIM_UNCHECKED_NOT_SELECTED] = {"not-selected", "ack-soundness"},
    [SIM_UNCHECKED_FILE_FAULTS] = {"file-faults", "ack-soundness"},
    [SIM_UNCHECKED_UNSYNCED_KEPT] = {"unsynced-kept", "ack-soundness"},
    [SIM_UNCHECKED_CRASH_NOT_READ] = {"crash-not-read", "ack-soundness"},
    [SIM_UNCHECKED_PROXY_BYPASSED] = {"proxy-bypassed", "tcp-faults"},
    [SIM_UNCHECKED_DB_FAULT_IMPOSSIBLE] = {"db-fault-impossible", "db-faults"},
    [SIM_UNCHECKED_DB_ERROR_HIDDEN] = {"db-error-hidden", "db-faults"},
    [SIM_UNCHECKED_NOT_PURGED] = {"not-purged", "exporter-purge"},
    [SIM_UNCHECKED_PURGE_UNSEEN] = {"purge-unseen", "exporter-purge"},
    [SIM_UNCHECKED_NO_MODEL] = {"no-model", "sink-model"},
    [SIM_UNCHECKED_CELLS] = {"cells-left-out", "sink-model"},
    [SIM_UNCHECKED_LONGER_TIMEOUT] = {"longer-timeout", "client-timeout"},
    [SIM_UNCHECKED_KEEP_ALIVE] = {"keep-alive", "client-timeout"},
    [SIM_UNCHECKED_ASSERTION] = {"not-asserted", "assertions"},
    [SIM_UNCHECKED_UPGRADE] = {"builds-differ", "upgraded-state"},
    [SIM_UNCHECKED_CLOCK_BEHIND] = {"clock-behind", "exporter-timing"},
    [SIM_UNCHECKED_CLOCK_STALLED] = {"clock-stalled", "exporter-timing"},
};

const char *sim_unchecked_name(enum sim_unchecked code) { return codes[code].name; }

const char *sim_unchecked_check(enum sim_unchecked code) { return codes[code].check; }

enum sim_unchecked sim_unchecked_find(const char *name) {
    for (int code = SIM_UNCHECKED_OTHER + 1; name != NULL && code < SIM_UNCHECKED_COUNT; code++) {
        if (strcmp(codes[code].name, name) == 0) {
            return (enum sim_unchecked)code;
        }
    }
    return SIM_UNCHECKED_OTHER;
}
