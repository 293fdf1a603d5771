/* Reads the fields of Kafka's messages. Numbers are big-endian. In the flexible versions of a
 * message, lengths are variable-length integers, and every structure ends with tagged fields. */
#ifndef SIM_WIRE_KAFKA_FIELDS_H
#define SIM_WIRE_KAFKA_FIELDS_H

#include "sim/base/text.h"

#include <stdint.h>

enum { KAFKA_LENGTH_BYTES = 4, KAFKA_TOPIC_ID_BYTES = 16 };

enum kafka_api {
    KAFKA_PRODUCE = 0,
    KAFKA_FETCH = 1,
    KAFKA_METADATA = 3,
    KAFKA_FIND_COORDINATOR = 10,
    KAFKA_SASL_HANDSHAKE = 17,
    KAFKA_END_TXN = 26,
    KAFKA_SASL_AUTHENTICATE = 36,
    KAFKA_DESCRIBE_CLUSTER = 60,
    KAFKA_LIST_TRANSACTIONS = 66
};

struct kafka_header {
    uint16_t api, version;
    uint32_t correlation; /* the response repeats it */
};

/* After the first read beyond the end, `has_failed` is set, and all fields are 0 or empty. */
struct kafka_reader {
    text_view message; /* with its length */
    size_t at;
    uint16_t version;
    bool is_flexible, has_failed;
};

/* These two return a reader at the body. It has failed if there is no plausible header. */
struct kafka_reader kafka_read_request(text_view message, struct kafka_header *ret_header);
struct kafka_reader kafka_read_response(text_view message, struct kafka_header request);

text_view kafka_take(struct kafka_reader *reader, size_t len);
uint64_t kafka_number(struct kafka_reader *reader, size_t len);
uint32_t kafka_varint(struct kafka_reader *reader);
/* For these three, null counts as empty. A count is at most the number of remaining bytes. */
uint32_t kafka_count(struct kafka_reader *reader);
text_view kafka_string(struct kafka_reader *reader);
text_view kafka_bytes(struct kafka_reader *reader);
void kafka_skip_tags(struct kafka_reader *reader);
bool kafka_has_ended(const struct kafka_reader *reader);

void kafka_set_number(char *to, size_t len, uint64_t number);
void kafka_put_number(struct text *out, size_t len, uint64_t number);
void kafka_put_varint(struct text *out, uint32_t number);

#endif
