/* See guided_summary.h. */
#include "sim/kit/fuzzer/guided_summary.h"

#include "sim/kit/target/coverage/coverage.h"

enum { SHOWN_STEPS = 6, STEP_PRIORITY = WG_ROW_PRIORITY(WG_ROW_NOT_CHECKED) + 78 };

void kit_add_life_story(struct wg_overview *summary, const struct kit_life_finding *finding,
                        const char *repeat) {
    const struct kit_life *life = &finding->life;
    uint32_t first = life->count > SHOWN_STEPS ? life->count - SHOWN_STEPS : 0;
    for (uint32_t i = first; i < life->count; i++) {
        wg_overview_add(summary, WG_ROW_STEP, wg_phrase("step %u", i + 1).text, "%s",
                        kit_describe_life_step(&life->steps[i]).text)
            ->priority = STEP_PRIORITY;
    }
    wg_overview_add(summary, WG_ROW_STEP, "then", "the exporter is closed and destroyed%s",
                    finding->is_minimal ? "; it needs all these steps" : "")
        ->priority = STEP_PRIORITY;
    wg_overview_add(summary, WG_ROW_COMMAND, "repeat", "%s", repeat)->priority = STEP_PRIORITY + 2;
    wg_overview_add(summary, WG_ROW_COMMAND, "debug", "%s --debug", repeat);
    wg_overview_add(summary, WG_ROW_PAGE, "report", "%s", kit_coverage_short_path(finding->log));
}

void kit_add_guided_figures(struct wg_overview *summary, const struct kit_command *command,
                            const struct kit_guided *guided) {
    struct kit_lines lines = guided->lines;
    if (command->replay == NULL) {
        wg_overview_add(summary, WG_ROW_FIGURE, "libFuzzer",
                        "%s, %s of them with a failure of the sink; %s also ran in the cluster",
                        wg_counted(guided->inputs, "input").text,
                        wg_count(guided->inputs_with_failures).text,
                        wg_count(guided->inputs_in_cluster).text);
    }
    if (lines.count > 0) {
        struct wg_phrase list = wg_phrase("%s/" KIT_UNREACHED_FILE, command->folder);
        bool is_complete = lines.reached == lines.count;
        wg_overview_add(summary, WG_ROW_FIGURE, "coverage", "%s of %s with branches%s%s",
                        wg_count(lines.reached).text, wg_counted(lines.count, "line").text,
                        is_complete ? "" : "; the others are in ",
                        is_complete ? "" : kit_coverage_short_path(list.text));
    }
}

static void add_gap(struct wg_notices *notices, const char *label, const char *brief,
                    const char *text) {
    wg_notices_add(notices, (struct wg_notice){.kind = WG_NOTICE_SKIPPED_CHECK,
                                               .label = label,
                                               .text = text,
                                               .brief = brief});
}

void kit_add_guidance_notices(struct wg_notices *notices, const struct kit_command *command,
                              const struct kit_guided *guided, const char *why_not) {
    if (guided->inputs > 0 && command->replay == NULL && guided->inputs_with_failures == 0) {
        add_gap(notices, "not tried", "the sink never failed under libFuzzer",
                "failures of the sink under libFuzzer: it saw no operation on a sink");
    }
    if (why_not != NULL) {
        add_gap(notices, "not guided", "libFuzzer did not finish", why_not);
    } else if (!command->has_libfuzzer && command->replay == NULL &&
               kit_target_is_shared_object(&command->target)) {
        add_gap(notices, "not guided", "libFuzzer was not used",
                "the plugin is not instrumented for libFuzzer; build it with clang and "
                "`$(pkg-config --cflags --libs waggle-fuzz)`, or with `waggle_add_fuzzer` in "
                "CMake");
    }
}
