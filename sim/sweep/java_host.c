/* See java_host.h. The script decides what is out of date, and locks out other builds. */
#include "sim/sweep/java_host.h"

#include "exporters/loader/debugger.h"
#include "exporters/loader/java.h"
#include "sim/base/exit_codes.h"
#include "sim/sweep/bundled_api.h"
#include "sim/sweep/gdb_session.h"
#include "sim/sweep/preload.h"
#include "sim/sweep/progress.h"

#include <fcntl.h>
#include <spawn.h>
#include <stdio.h>
#include <string.h>
#include <unistd.h>

#define DEBUG_RUN_TIMEOUT (365 * 24 * 60 * WG_MINUTE)

static bool has_java_exporter(const struct cli_selection *selection) {
    for (uint32_t i = 0; i < selection->count; i++) {
        const struct sim_scenario *scenario = selection->scenarios[i];
        for (uint32_t k = 0; k < scenario->exporter_count; k++) {
            if (scenario->exporters[k].bound_args_json != NULL) {
                return true;
            }
        }
    }
    return false;
}

/* The usual option writes to the protocol's pipe, and makes all brokers ask for the same port. */
static void warn_about_debug_agent(const struct sim_scenario *scenario) {
    for (uint32_t i = 0; i < scenario->exporter_count; i++) {
        const struct sim_exporter_options *exporter = &scenario->exporters[i];
        if (exporter->bound_args_json != NULL && strstr(exporter->program_json, "jdwp") != NULL) {
            fprintf(stderr,
                    "waggle: warning: %s: exporter %s: remove the JDWP option from `environment` "
                    "and use --debug instead\n",
                    scenario->path, exporter->id);
        }
    }
}

/* In our own process group, unlike sim_child_start, so that Ctrl-C ends it too. */
static bool run_builder(char *script) {
    posix_spawn_file_actions_t actions;
    pid_t pid;
    posix_spawn_file_actions_init(&actions);
    posix_spawn_file_actions_addopen(&actions, STDIN_FILENO, "/dev/null", O_RDONLY, 0);
    posix_spawn_file_actions_addopen(&actions, STDOUT_FILENO, "/dev/null", O_WRONLY, 0);
    int error = posix_spawn(&pid, script, &actions, NULL, (char *[]){script, NULL}, environ);
    posix_spawn_file_actions_destroy(&actions);
    if (error != 0) {
        fprintf(stderr, "waggle: cannot start %s: %s\n", script, strerror(error));
        return false;
    }
    return cli_progress_await(pid, NULL, "building", "the Java host") == 0;
}

bool cli_build_java_host(void) {
    char path[PATH_MAX], message[256];
    /* If Java or the host is missing, its first use says so. */
    return !wg_java_find(path, message, sizeof message) || !wg_java_find_builder(path) ||
           run_builder(path);
}

bool cli_prepare_java_host(const struct cli_selection *selection) {
    for (uint32_t i = 0; i < selection->count; i++) {
        warn_about_debug_agent(selection->scenarios[i]);
        cli_warn_about_bundled_api(selection->scenarios[i]);
    }
    return !has_java_exporter(selection) || cli_build_java_host();
}

bool cli_start_debugging(const struct cli_selection *selection, int64_t *ret_run_timeout_ns) {
    bool has_shared_object = false;
    for (uint32_t i = 0; i < selection->count; i++) {
        has_shared_object |= cli_has_shared_object(selection->scenarios[i]);
    }
    if (!has_shared_object && !has_java_exporter(selection)) {
        fputs("waggle: --debug needs a Java exporter or a shared object\n", stderr);
        return false;
    }
    /* A sanitizer restarts the command, which then comes here again. */
    if (has_shared_object && (cli_preload_sanitizer(selection) != CLI_OK || !cli_gdb_offer())) {
        return false;
    }
    wg_debugger_enable();
    *ret_run_timeout_ns = DEBUG_RUN_TIMEOUT;
    return true;
}
