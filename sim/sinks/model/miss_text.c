/* Describes a wrong prediction (prediction.h). */
#include "sim/sinks/model/rules.h"

struct writer {
    const struct sim_prediction *prediction;
    const struct sim_miss *miss;
    void (*put)(const void *ctx, text_view value, struct text *out);
    const void *ctx;
    struct text *out;
};

static void put_value(const struct writer *writer, text_view value) {
    if (value.ptr == NULL) {
        text_add(writer->out, "null");
        return;
    }
    text_add(writer->out, "`");
    writer->put(writer->ctx, value, writer->out);
    text_add(writer->out, "`");
}

static void put_event(const struct writer *writer) {
    const struct sim_log_record *event = &writer->prediction->log->records[writer->miss->event];
    sim_describe_event(event->record, event->partition, writer->out);
}

static void put_cell(const struct writer *writer) {
    const struct sim_miss *miss = writer->miss;
    text_format(writer->out, "`%s` %s %s, but has ", miss->column,
                miss->kind == SIM_MISS_WORD ? "follows the last" : "copies", miss->field);
    put_value(writer, miss->cell);
    text_add(writer->out, " instead of ");
    put_value(writer, miss->expected);
    text_add(writer->out, " in the row of ");
    put_event(writer);
}

static void put_open_row(const struct writer *writer) {
    const struct sim_miss *miss = writer->miss;
    const char *column, *separator = ", with ";
    json_t *classes;
    put_event(writer);
    text_add(writer->out, " has ended, but its row is still that of an open one");
    json_object_foreach(miss->source->open, column, classes) {
        text_view cell = sim_only_value(miss->row, column);
        if (cell.len > 0 && !sim_set_has(classes, SIM_CLASS_OF_DATA)) {
            text_format(writer->out, "%s`%s` = ", separator, column);
            put_value(writer, cell);
            separator = " and ";
        }
    }
}

void sim_miss_describe(const struct sim_prediction *prediction, const struct sim_miss *miss,
                       void (*put)(const void *ctx, text_view value, struct text *out),
                       const void *ctx, struct text *out) {
    struct writer writer = {prediction, miss, put, ctx, out};
    if (miss->kind == SIM_MISS_ROW) {
        text_add(out, "there is no row for ");
        put_event(&writer);
    } else if (miss->kind == SIM_MISS_OPEN) {
        put_open_row(&writer);
    } else {
        put_cell(&writer);
    }
}
