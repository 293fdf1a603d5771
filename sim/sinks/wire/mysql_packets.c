/* See mysql_packets.h. */
#include "sim/sinks/wire/mysql_packets.h"

#include "sim/sinks/wire/wire.h"

enum { MESSAGE_MAX = (1 << 30) + (1 << 10) }; /* the largest max_allowed_packet, and the headers */

text_view sim_mysql_take(text_view *rest, uint64_t len) {
    text_view taken = {rest->ptr, len < rest->len ? len : rest->len};
    if (taken.len > 0) {
        *rest = (text_view){rest->ptr + taken.len, rest->len - taken.len};
    }
    return taken;
}

uint64_t sim_mysql_take_number(text_view *rest, size_t len) {
    text_view bytes = sim_mysql_take(rest, len);
    uint64_t number = 0;
    for (size_t i = bytes.len; i > 0; i--) {
        number = number << 8 | (uint8_t)bytes.ptr[i - 1];
    }
    return number;
}

uint64_t sim_mysql_take_encoded_number(text_view *rest) {
    uint64_t first = sim_mysql_take_number(rest, 1);
    return first < 0xfc ? first : sim_mysql_take_number(rest, first < 0xfe ? first - 0xfa : 8);
}

text_view sim_mysql_take_encoded_text(text_view *rest) {
    uint64_t len = sim_mysql_take_encoded_number(rest);
    return sim_mysql_take(rest, len);
}

uint8_t sim_mysql_sequence(text_view message) {
    return (uint8_t)message.ptr[3];
}

uint8_t sim_mysql_packet_count(size_t payload_len) {
    return (uint8_t)(payload_len / SIM_MYSQL_FULL_PACKET + 1);
}

static text_view take_packet(text_view *rest) {
    return sim_mysql_take(rest, sim_mysql_take_number(rest, SIM_MYSQL_HEADER) & 0xffffff);
}

size_t sim_mysql_message_length(text_view bytes) {
    text_view rest = bytes;
    for (uint8_t index = 0; rest.len >= SIM_MYSQL_HEADER; index++) {
        uint64_t header = sim_mysql_take_number(&rest, SIM_MYSQL_HEADER), len = header & 0xffffff;
        if (header >> 24 != (uint8_t)(sim_mysql_sequence(bytes) + index) ||
            bytes.len - rest.len > MESSAGE_MAX) {
            return SIM_WIRE_MALFORMED;
        }
        if (sim_mysql_take(&rest, len).len == len && len < SIM_MYSQL_FULL_PACKET) {
            return bytes.len - rest.len;
        }
    }
    return SIM_WIRE_INCOMPLETE;
}

text_view sim_mysql_head(text_view message) {
    return take_packet(&message);
}

void sim_mysql_put_payload(struct text *out, text_view message) {
    while (message.len > 0) {
        text_put(out, take_packet(&message));
    }
}

static void put_packet(struct text *out, text_view data, uint8_t sequence) {
    char header[] = {(char)data.len, (char)(data.len >> 8), (char)(data.len >> 16), (char)sequence};
    text_put(out, (text_view){header, sizeof header});
    text_put(out, data);
}

void sim_mysql_put_packets(struct text *out, text_view payload, uint8_t sequence) {
    text_view data;
    do {
        data = sim_mysql_take(&payload, SIM_MYSQL_FULL_PACKET);
        put_packet(out, data, sequence++);
    } while (data.len == SIM_MYSQL_FULL_PACKET);
}

void sim_mysql_put_shifted(struct text *out, text_view message, uint8_t shift) {
    while (message.len > 0) {
        uint8_t sequence = sim_mysql_sequence(message);
        put_packet(out, take_packet(&message), (uint8_t)(sequence + shift));
    }
}
