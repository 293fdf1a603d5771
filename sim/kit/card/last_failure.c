/* See last_failure.h. A card leaves two lines in its folder: the exporter's name, and the case.
 * The file only saves time, so a failure to read or write it is ignored. */
#include "sim/kit/card/last_failure.h"

#include "sim/os/files.h"
#include "sim/os/own_files.h"
#include "sim/sweep/run_dir.h"

#include <stdlib.h>

#define FILE_NAME ".waggle-last-failure"

/* false: the folder has no card of this exporter. */
static bool read_from(const char *folder, const struct kit_card *card, struct wg_phrase *ret_case) {
    size_t len;
    char *path = cli_text("%s/" FILE_NAME, folder), *bytes = cli_file_bytes(path, &len);
    text_view rest = {bytes, len};
    bool is_found = bytes != NULL && text_is(text_cut(&rest, '\n'), card->naming.name);
    if (is_found && rest.len > 0) {
        text_view name = text_cut(&rest, '\n');
        *ret_case = wg_phrase("%.*s", TEXT_ARG(name));
    }
    free(bytes);
    free(path);
    return is_found;
}

struct wg_phrase kit_last_failure_read(const struct kit_test *test) {
    struct wg_phrase name = {""};
    if (test->command->out != NULL) {
        read_from(test->command->folder, &test->card, &name);
        return name;
    }
    struct sim_listing by_time = sim_list_folder(CLI_OUT_FOLDER, SIM_BY_VERSION);
    bool is_found = false;
    for (size_t i = by_time.count; i > 0 && !is_found; i--) {
        char *folder = cli_text(CLI_OUT_FOLDER "/%s", by_time.names[i - 1]);
        is_found = read_from(folder, &test->card, &name);
        free(folder);
    }
    free(by_time.names);
    return name;
}

/* An earlier failure stays until its case has been decided again. */
static const char *case_to_remember(const struct kit_card *card, const char *earlier) {
    for (const struct kit_case_result *result = card->results; result < card->results + card->count;
         result++) {
        if (result->verdict == WG_FAILED) {
            return result->name;
        }
        if (strcmp(result->name, earlier) == 0 && !kit_result_is_not_tested(result)) {
            earlier = "";
        }
    }
    return earlier;
}

void kit_last_failure_write(const struct kit_test *test) {
    char path[PATH_MAX];
    struct wg_phrase earlier = kit_last_failure_read(test);
    const char *name = case_to_remember(&test->card, earlier.text);
    if (name[0] == '\0' && earlier.text[0] == '\0') {
        return;
    }
    char *text = cli_text("%s\n%s\n", test->card.naming.name, name);
    kit_command_path(test->command, FILE_NAME, path);
    sim_own_replace(path, text, strlen(text));
    free(text);
}
