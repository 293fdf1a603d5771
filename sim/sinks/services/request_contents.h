/* Tells a request that repeats records from one that has more of them, in any format. */
#ifndef SIM_SERVICES_REQUEST_CONTENTS_H
#define SIM_SERVICES_REQUEST_CONTENTS_H

#include "sim/sinks/services/services.h"

struct sim_request_contents {
    uint64_t most_copies; /* of one position; 0 = it shows no positions */
    uint64_t words;       /* different runs of letters and digits */
    uint64_t latest_uses; /* of the latest record's position, under any name */
    uint64_t keys, key_sum, key_uses; /* different keys, a checksum of them, and all occurrences */
};

struct sim_request_contents sim_request_contents_of(const struct sim_http_request *request,
                                                    wg_position latest);
/* Whether a request that is larger than the one before has grown by repeating a record. */
bool sim_request_repeats(struct sim_request_contents before, struct sim_request_contents larger);

#endif
