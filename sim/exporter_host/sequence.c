/* See sequence.h. */
#include "sim/exporter_host/sequence.h"

#include "sim/exporter_host/plugin_port.h"

#include <fcntl.h>
#include <inttypes.h>
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

enum { TEXT_BYTES = 240, MOST_LINES = 100000 };

static struct {
    int fd;
    const wg_time *now, *t0; /* NULL until it has begun */
    uint32_t lines;
} sequence = {.fd = -1};

void sim_sequence_open(const char *path) {
    sequence.fd = open(path, O_WRONLY | O_CREAT | O_APPEND | O_CLOEXEC, 0666);
}

void sim_sequence_close(void) {
    if (sequence.fd >= 0) {
        close(sequence.fd);
    }
    sequence.fd = -1;
    sequence.now = NULL;
}

bool sim_sequence_begin(const wg_time *now, const wg_time *t0) {
    sequence.now = sequence.fd >= 0 && ftruncate(sequence.fd, 0) == 0 ? now : NULL;
    sequence.t0 = t0;
    sequence.lines = 0;
    return sequence.now != NULL;
}

static void put(enum sim_sequence_kind kind, uint32_t partition, uint64_t position,
                const char *text) {
    if (sequence.lines++ < MOST_LINES) {
        dprintf(sequence.fd, "%c\t%" PRId64 "\t%u\t%" PRIu64 "\t%.*s\n", kind,
                *sequence.t0 == 0 ? 0 : *sequence.now - *sequence.t0, partition, position,
                (int)strcspn(text, "\n"), text);
    }
}

void sim_sequence_note(enum sim_sequence_kind kind, uint64_t exporter, uint32_t partition,
                       const char *format, ...) {
    if (sequence.now != NULL && exporter == 0) {
        char text[TEXT_BYTES];
        va_list arguments;
        va_start(arguments, format);
        vsnprintf(text, sizeof text, format, arguments);
        va_end(arguments);
        put(kind, partition, 0, text);
    }
}

static void put_record(const struct sim_fact *fact) {
    const struct wg_record *record = fact->ptr;
    const char *type = wg_value_type_name(record->value_type);
    const char *intent = wg_intent_name(record->value_type, record->intent);
    char text[TEXT_BYTES];
    snprintf(text, sizeof text, "%s %s", type != NULL ? type : "?", intent != NULL ? intent : "?");
    put(SIM_SEQUENCE_RECORD, fact->partition, fact->d, text);
}

static void put_call(const struct sim_fact *fact) {
    if (fact->c == WG_PLUGIN_EXPORT && fact->ptr != NULL) {
        put_record(fact);
    } else if (fact->c == WG_PLUGIN_TIMER) {
        put(SIM_SEQUENCE_CALL, fact->partition, 0, "timer");
    } else if (fact->c == WG_PLUGIN_OPEN || fact->c == WG_PLUGIN_CLOSE) {
        sim_sequence_note(SIM_SEQUENCE_CALL, 0, fact->partition, "%s, on broker %u",
                          sim_plugin_call_name((uint32_t)fact->c), fact->node);
    }
}

void sim_sequence_fact(const struct sim_fact *fact) {
    uint64_t exporter = fact->kind == SIM_FACT_SINK_DURABLE ? fact->a : fact->b;
    if (sequence.now == NULL || exporter != 0) {
        return;
    }
    if (fact->kind == SIM_FACT_PLUGIN_CALL) {
        put_call(fact);
    } else if (fact->kind == SIM_FACT_PLUGIN_ACK) {
        put(SIM_SEQUENCE_ACKNOWLEDGEMENT, fact->partition, fact->c, "");
    } else if (fact->kind == SIM_FACT_SINK_DURABLE) {
        put(SIM_SEQUENCE_REQUEST, fact->partition, fact->b, "stores a record");
    } else if (fact->kind == SIM_FACT_PLUGIN_RETURN && (fact->c & 0xff) == WG_PLUGIN_FAILED) {
        sim_sequence_note(SIM_SEQUENCE_FAILED_CALL, 0, fact->partition, "%s fails",
                          sim_plugin_call_name((uint32_t)(fact->c >> 8)));
    }
}
