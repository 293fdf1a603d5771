/* MySQL's packets: three bytes for the length, one for a sequence number, and the data. A payload
 * continues in the next packet for as long as the packets are full. Numbers are little-endian. */
#ifndef SIM_WIRE_MYSQL_PACKETS_H
#define SIM_WIRE_MYSQL_PACKETS_H

#include "sim/base/text.h"

#include <stdint.h>

enum { SIM_MYSQL_HEADER = 4, SIM_MYSQL_FULL_PACKET = 0xffffff };

/* The length of all packets of the first payload, SIM_WIRE_INCOMPLETE or SIM_WIRE_MALFORMED. */
size_t sim_mysql_message_length(text_view bytes);
uint8_t sim_mysql_sequence(text_view message);
uint8_t sim_mysql_packet_count(size_t payload_len);
/* The data of the first packet. */
text_view sim_mysql_head(text_view message);
void sim_mysql_put_payload(struct text *out, text_view message);
void sim_mysql_put_packets(struct text *out, text_view payload, uint8_t sequence);
/* Copies a message, and adds `shift` to its sequence numbers. */
void sim_mysql_put_shifted(struct text *out, text_view message, uint8_t shift);

/* These take something off the front of `rest`. Bytes that are missing count as zeros. */
text_view sim_mysql_take(text_view *rest, uint64_t len);
uint64_t sim_mysql_take_number(text_view *rest, size_t len);
uint64_t sim_mysql_take_encoded_number(text_view *rest);
text_view sim_mysql_take_encoded_text(text_view *rest);

#endif
