/* Classifies an exporter's storage and compiles the patterns that go with it (storage.h). */
#include "sim/world/spec/storage.h"

#include "sim/base/text.h"

bool sim_names_run_folder(const char *text) {
    return text != NULL &&
           (strstr(text, SIM_RUN_FOLDER) != NULL || strstr(text, "WAGGLE_RUN_FOLDER") != NULL);
}

bool sim_names_run(const char *text) {
    return sim_names_run_folder(text) ||
           (text != NULL &&
            (strstr(text, SIM_RUN_ID) != NULL || strstr(text, SIM_RUN_ID_VARIABLE) != NULL ||
             strstr(text, SIM_SINK_DATABASE) != NULL));
}

bool sim_shares_database(const struct sim_exporter_options *exporter) {
    return exporter->disposable != 0 ||
           (exporter->clear != NULL && !sim_names_run(exporter->clear));
}

bool sim_is_implied(const char *value) {
    return value != NULL &&
           (strcmp(value, SIM_IMPLIED_PROXY) == 0 || strcmp(value, SIM_IMPLIED_CONTENTS) == 0 ||
            strcmp(value, SIM_IMPLIED_STATE) == 0);
}

enum sim_storage_kind sim_exporter_storage(const struct sim_exporter_options *exporter) {
    if (exporter->database != NULL) {
        return sim_shares_database(exporter) ? SIM_STORAGE_CLEARED : SIM_STORAGE_PER_RUN;
    }
    /* `clear` decides: an exporter may keep a spool in the run's folder and share its database. */
    if (exporter->clear != NULL) {
        return sim_names_run(exporter->clear) ? SIM_STORAGE_PER_RUN : SIM_STORAGE_CLEARED;
    }
    bool per_run = sim_names_run(exporter->args_json) || sim_names_run(exporter->program_json) ||
                   sim_names_run(exporter->contents) || sim_names_run(exporter->state);
    return per_run ? SIM_STORAGE_PER_RUN : SIM_STORAGE_SHARED;
}

int sim_pattern_compile(const char *pattern, regex_t *ret_compiled) {
    struct text posix = {0};
    bool in_brackets = false;
    for (const char *at = pattern; *at != '\0'; at++) {
        if (at[0] == '\\' && at[1] == 'd') {
            text_add(&posix, in_brackets ? "0-9" : "[0-9]");
            at++;
        } else if (at[0] == '\\' && at[1] != '\0' && !in_brackets) {
            text_put(&posix, text_between(at, at + 2));
            at++;
        } else if (in_brackets && at[0] == '[' && at[1] == ':' && strstr(at, ":]") != NULL) {
            const char *last = strstr(at, ":]") + 1; /* a class such as [:alpha:] ends no list */
            text_put(&posix, text_between(at, last + 1));
            at = last;
        } else {
            in_brackets = *at == '[' || (in_brackets && *at != ']');
            text_put(&posix, text_between(at, at + 1));
        }
    }
    int error = regcomp(ret_compiled, text_terminate(&posix), REG_EXTENDED);
    text_free(&posix);
    return error;
}
