/* Makes and publishes the ids of runs (run_id.h). */
#include "sim/storage_checks/run_id.h"

#include "sim/world/spec/storage.h"

#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/random.h>

void sim_run_id_make(char ret_id[SIM_RUN_ID_BYTES]) {
    uint64_t bits;
    if (getentropy(&bits, sizeof bits) != 0) {
        perror("waggle: no random bytes for the id of a run");
        abort();
    }
    snprintf(ret_id, SIM_RUN_ID_BYTES, "w%015" PRIx64, bits >> 4);
}

void sim_run_id_export(const char *id) {
    /* setenv would keep a copy of every id that a worker ever had. */
    static char entry[sizeof SIM_RUN_ID_VARIABLE + SIM_RUN_ID_BYTES];
    snprintf(entry, sizeof entry, SIM_RUN_ID_VARIABLE "=%s", id);
    putenv(entry);
}
