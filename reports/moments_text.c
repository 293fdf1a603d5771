/* One line a moment: its time, a mark, its sentence. */
#include "reports/moments_text.h"

#include "reports/fields.h"
#include "reports/finding.h"
#include "reports/text.h"
#include "reports/wording.h"

#include <inttypes.h>

static void put_lines(const json_t *list, FILE *out) {
    for (size_t i = 0; i < json_array_size(list); i++) {
        const json_t *moment = json_array_get(list, i);
        const char *mark = wg_field_is(moment, "about", "violation") ? "!"
                           : wg_field_is(moment, "about", "record")  ? "*"
                                                                     : " ";
        fprintf(out, "%11s %s ", wg_clock_ms(wg_int_field(moment, "at_ns")).text, mark);
        wg_print_safe(wg_text_field(moment, "text"), out);
        fputc('\n', out);
    }
}

void wg_moments_text(const json_t *story, const struct wg_run_result *run, FILE *out) {
    const struct wg_result_violation *violation = wg_finding_of(run).violation;
    fprintf(out, "%s, seed %" PRIu64, run->scenario, run->seed);
    if (violation->partition != 0) {
        fprintf(out, ", partition %u", violation->partition);
    }
    fprintf(out, ": %s (blame: %s)\n", wg_rule_phrase(violation->invariant).text, violation->blame);
    fputs("Minutes and seconds since the end of warm-up, as in the verdict. "
          "* the record's way, ! the violation\n\n",
          out);
    put_lines(json_object_get(story, "moments"), out);
    if (json_array_size(json_object_get(story, "messages")) > 0) {
        fputs("\nThe last messages before it:\n", out);
        put_lines(json_object_get(story, "messages"), out);
    }
}
