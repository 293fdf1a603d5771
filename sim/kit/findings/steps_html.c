/* Draws steps as a sequence diagram (steps.h). It is a list, so that long texts wrap. */
#include "reports/html/html.h"
#include "reports/text.h"
#include "sim/exporter_host/sequence.h"
#include "sim/kit/findings/steps.h"
#include "sim/kit/target/naming.h"

#include <inttypes.h>
#include <stdlib.h>

static const char *classes_of(char kind) {
    switch (kind) {
    case SIM_SEQUENCE_RECORD:
    case SIM_SEQUENCE_CALL:
        return "of-broker rightwards";
    case SIM_SEQUENCE_ACKNOWLEDGEMENT:
        return "of-broker leftwards";
    case SIM_SEQUENCE_FAILED_CALL:
        return "of-broker leftwards bad";
    case SIM_SEQUENCE_REQUEST:
        return "of-sink rightwards";
    case SIM_SEQUENCE_REJECTION:
    case SIM_SEQUENCE_HIT:
        return "of-sink leftwards bad";
    case SIM_SEQUENCE_HANDLER:
        return "handler";
    default:
        return "event";
    }
}

static struct wg_phrase label_of(const struct kit_step *step) {
    if (step->kind == SIM_SEQUENCE_RECORD) {
        return step->times == 1 ? wg_phrase("record %" PRId64 ": %s", step->position, step->text)
                                : wg_phrase("%u records, %" PRId64 " to %" PRId64, step->times,
                                            step->position, step->last_position);
    }
    if (step->kind == SIM_SEQUENCE_ACKNOWLEDGEMENT) {
        return wg_phrase("acknowledges %" PRId64, step->position);
    }
    return step->times == 1 ? wg_phrase("%s", step->text)
                            : wg_phrase("%s (%u times)", step->text, step->times);
}

static void put_row(const char *time, const char *classes, const char *text, FILE *out) {
    wg_html(out, "<li><small>%s</small><span class=\"%s\">%s</span></li>\n", time, classes, text);
}

static void put_step(const struct kit_step *step, const struct kit_naming *naming,
                     bool names_partition, FILE *out) {
    char time[32];
    struct wg_phrase label = label_of(step);
    wg_format_time(step->at_ns, time, sizeof time);
    if (names_partition && step->partition != 0) {
        wg_phrase_add(&label, ", in partition %u", step->partition);
    }
    char *named = kit_with_name(naming, label.text);
    put_row(time, classes_of(step->kind), named, out);
    free(named);
}

void kit_steps_html(const struct kit_steps *steps, const struct kit_naming *naming,
                    const char *outcome, FILE *out) {
    bool names_partition = false;
    if (steps->count == 0) {
        return;
    }
    for (size_t i = 0; i < steps->count; i++) {
        names_partition |= steps->items[i].is_shown && steps->items[i].partition > 1;
    }
    wg_html(out, "<p class=\"actors\"><b>Broker</b><b>%s</b><b>Sink</b></p>\n", naming->name);
    fputs("<ol class=\"sequence\">\n", out);
    for (size_t i = 0, hidden = 0; i < steps->count; i++) {
        hidden = steps->items[i].is_shown ? 0 : hidden + 1;
        bool ends_gap = i + 1 == steps->count || steps->items[i + 1].is_shown;
        if (hidden == 0 || (hidden == 1 && ends_gap)) {
            put_step(&steps->items[i], naming, names_partition, out);
        } else if (ends_gap) {
            put_row("", "gap", wg_phrase("%zu more steps", hidden).text, out);
        }
    }
    put_row("", "event bad", outcome, out);
    fputs("</ol>\n", out);
}

/* A stall can repeat its steps thousands of times. */
void kit_all_steps_html(const struct kit_steps *steps, const struct kit_naming *naming, FILE *out) {
    enum { MOST_STEPS = 1500 };
    bool has_gaps = false, names_partition = false;
    for (size_t i = 0; i < steps->count; i++) {
        has_gaps |= !steps->items[i].is_shown;
        names_partition |= steps->items[i].partition > 1;
    }
    if (!has_gaps) {
        return;
    }
    wg_html_fold(out, "The full sequence");
    fputs("<ol class=\"sequence\">\n", out);
    for (size_t i = 0; i < steps->count && i < MOST_STEPS; i++) {
        put_step(&steps->items[i], naming, names_partition, out);
    }
    if (steps->count > MOST_STEPS) {
        struct wg_phrase rest =
            wg_phrase("%zu more steps in the run's " SIM_SEQUENCE_FILE, steps->count - MOST_STEPS);
        put_row("", "gap", rest.text, out);
    }
    fputs("</ol>\n", out);
    wg_html_fold_end(out);
}
