/* Drives a run by its arguments: SCENARIO SEED, then pairs of an operation and its argument. Prints
 * what it reads, and the replay command first. Exits with 3 if the run fails. */
#include "waggle/harness.h"

#include <inttypes.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

static void read_all(struct wg_harness *h, const char *exporter) {
    const int64_t *positions;
    size_t count = wg_harness_stored(h, exporter, 1, &positions);
    printf("read %" PRId64 " %d %" PRId64, wg_harness_time(h), wg_harness_leader(h, 1),
           wg_harness_committed(h, 1));
    printf(" %" PRId64 " %zu %" PRId64 " %" PRId64 "\n", wg_harness_acknowledged(h, exporter, 1),
           count, count == 0 ? 0 : positions[count - 1],
           wg_harness_figure(h, "storedTwice", exporter));
}

static long long bytes_received(void) {
    char line[64] = "";
    FILE *counts = fopen("/proc/self/io", "r");
    if (counts != NULL) {
        line[fread(line, 1, sizeof line - 1, counts)] = '\0';
        fclose(counts);
    }
    return line[0] == '\0' ? 0 : strtoll(line + strlen("rchar:"), NULL, 10);
}

/* Prints how many bytes the call has received, or 0 if that is unknown, and then its result. */
static void list_stored(struct wg_harness *h, int partition) {
    const int64_t *positions;
    long long before = bytes_received();
    size_t count = wg_harness_stored(h, "mine", partition, &positions);
    printf("stored %lld", bytes_received() - before);
    for (size_t i = 0; i < count; i++) {
        printf(" %" PRId64, positions[i]);
    }
    puts("");
}

static void run_command(const char *command, const char *sink) {
    setenv("SINK", sink, 1);
    fflush(stdout);
    if (system(command) != 0) { /* NOLINT(cert-env33-c): the test's own query */
        exit(4);
    }
}

static void perform(struct wg_harness *h, const char *operation, const char *argument) {
    if (strcmp(operation, "for") == 0) {
        wg_harness_run_for(h, argument);
    } else if (strcmp(operation, "until") == 0) {
        wg_harness_run_until(h, argument);
    } else if (strcmp(operation, "inject") == 0) {
        printf("fault %d\n", wg_harness_inject(h, argument));
    } else if (strcmp(operation, "heal") == 0) {
        wg_harness_heal(h, (int)strtol(argument, NULL, 10));
    } else if (strcmp(operation, "contents") == 0) {
        printf("contents\n%s", wg_harness_contents(h, argument));
    } else if (strcmp(operation, "database") == 0) {
        run_command(argument, wg_harness_database(h, "mine"));
    } else if (strcmp(operation, "folder") == 0) {
        run_command(argument, wg_harness_folder(h));
    } else if (strcmp(operation, "metric") == 0) {
        printf("figure %" PRId64 "\n", wg_harness_metric(h, argument, "mine"));
    } else if (strcmp(operation, "service") == 0) {
        printf("figure %" PRId64 "\n", wg_harness_figure(h, argument, "pager"));
    } else if (strcmp(operation, "step") == 0) {
        printf("step %d\n", wg_harness_step(h, argument));
    } else if (strcmp(operation, "read") == 0) {
        read_all(h, argument);
    } else if (strcmp(operation, "stored") == 0) {
        list_stored(h, (int)strtol(argument, NULL, 10));
    } else if (strcmp(operation, "leader") == 0) {
        wg_harness_leader(h, (int)strtol(argument, NULL, 10));
    } else if (strcmp(operation, "document") == 0) {
        puts(wg_harness_document(h, "mine", 1, strtoll(argument, NULL, 10)));
    } else if (strcmp(operation, "figure") == 0) {
        printf("figure %" PRId64 "\n", wg_harness_figure(h, argument, "mine"));
    } else if ((strcmp(operation, "finish") == 0 && !wg_harness_finish(h)) ||
               (strcmp(operation, "check") == 0 && !wg_harness_check(h))) {
        exit(3);
    } else if (strcmp(operation, "kill") == 0) {
        fflush(stdout);
        raise(SIGKILL);
    }
}

int main(int argc, char **argv) {
    struct wg_harness *h = wg_harness_start(argv[1], strtoull(argv[2], NULL, 10));
    puts(wg_harness_replay_command(h));
    fflush(stdout);
    for (int i = 3; i + 1 < argc; i += 2) {
        perform(h, argv[i], argv[i + 1]);
    }
    return 0;
}
