/* Makes the batches of a Produce request fail. A request has one batch for each of its partitions.
 *
 * A batch that must not be appended is sent to a partition that does not exist, and the error in
 * the response is replaced. So the server keeps its own order of responses and sequence numbers,
 * and with acks=0 it closes the connection, as after any error. The number of that partition holds
 * the real number and the fault. */
#ifndef SIM_WIRE_KAFKA_PRODUCE_H
#define SIM_WIRE_KAFKA_PRODUCE_H

#include "sim/sinks/wire/kafka_fields.h"
#include "sim/sinks/wire/wire.h"

enum { KAFKA_REMEMBERED_BATCHES = 64 };

/* Producers hide an error for as long as they retry. So the retries of a failed batch fail too, up
 * to the session's `repeat_limit`. The oldest batch is forgotten first. */
struct kafka_failed_batches {
    struct kafka_failed_batch {
        uint64_t identity;
        int64_t since;
        enum sim_wire_fault fault; /* of its retries */
    } items[KAFKA_REMEMBERED_BATCHES];
    uint64_t total;
};

struct kafka_produce {
    bool has_response;
    uint32_t batches;
    uint32_t faults; /* bits of those that the real server could produce */
};

/* `body`: from kafka_read_request. False: it is malformed. */
bool kafka_produce_inspect(struct kafka_reader body, struct kafka_produce *ret_produce);
/* Adds a well-formed request to `to_server`. `choice` selects the batch that fails alone. Returns
 * whether a batch was redirected. */
bool kafka_produce_send(struct sim_wire_session *session, struct kafka_failed_batches *failed,
                        struct kafka_reader body, enum sim_wire_fault fault, uint32_t choice);
/* Puts the errors into `copy`, which holds the response that `body` reads. `fault`: as above. */
void kafka_produce_set_errors(struct kafka_reader body, enum sim_wire_fault fault, char *copy);
/* Skips the list of topics in a response. */
void kafka_produce_skip_results(struct kafka_reader *body);

#endif
