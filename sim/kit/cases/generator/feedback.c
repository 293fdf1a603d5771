/* See feedback.h. */
#include "sim/kit/cases/generator/feedback.h"

#include "exporters/loader/launch.h"
#include "sim/base/text.h"
#include "sim/os/files.h"
#include "sim/os/secrets/secrets.h"

#include <stdlib.h>

bool kit_feedback_start(struct kit_target *target) {
    target->feedback = cli_scratch_folder();
    return target->feedback != NULL && setenv(WG_FEEDBACK_FOLDER, target->feedback, 1) == 0;
}

void kit_feedback_request(const struct kit_target *target, const char *scenario) {
    if (target->feedback != NULL) {
        char *path = cli_text("%s/%s", target->feedback, scenario);
        cli_create_file(path, "", 0);
        free(path);
    }
}

static bool has_secret(const struct kit_target *target, text_view line) {
    char *masked = cli_text("%.*s", TEXT_ARG(line));
    sim_secrets_mask_text(target->source->secrets, masked);
    bool differs = !text_is(line, masked);
    free(masked);
    return differs;
}

json_t *kit_feedback_take(const struct kit_target *target, const char *scenario) {
    json_t *lines = sim_must(json_array());
    if (target->feedback == NULL) {
        return lines;
    }
    size_t len = 0;
    char *path = cli_text("%s/%s", target->feedback, scenario), *text = cli_file_bytes(path, &len);
    for (text_view rest = {text, len}; rest.len > 0;) {
        text_view line = text_cut(&rest, '\n');
        if (!has_secret(target, line)) { /* a kill may have cut the line, which then adds nothing */
            json_array_append_new(lines, json_loadb(line.ptr, line.len, 0, NULL));
        }
    }
    remove(path);
    free(path);
    free(text);
    return lines;
}
