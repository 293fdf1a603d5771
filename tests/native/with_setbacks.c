/* Stores each batch as a file in the folder `url`, with a last line that marks it as complete.
 * -DBUG chooses what goes wrong, mostly for a special record. Each
 * attempt with that record adds a byte to the file that ATTEMPTS_FILE names. */
enum { none, no_sync, blocked, silent, recovers_late, counts_ticks, race, lost_race, noisy_crash };
#ifndef BUG
#define BUG none
#endif
#define FLUSH_DELAY (BUG == counts_ticks ? SECOND / 10 : SECOND)
#include "batching.h"

#include <assert.h>
#include <fcntl.h>
#include <pthread.h>
#include <sys/random.h>

/* Each call makes two attempts. */
enum { FAILURES_BEFORE_RECOVERY = BUG == counts_ticks ? 4000 : 600 };

static int failures; /* in a row */

static void *idle(void *unused) {
    pause();
    return unused;
}

/* Stands for the order of two threads, which is wrong one time in three. */
static void meet_thread(void) {
    unsigned number;
    assert(getrandom(&number, sizeof number, 0) == sizeof number && number % 3 != 0);
}

static void start_thread(void) {
    pthread_t thread;
    pthread_create(&thread, NULL, idle, NULL);
}

static int accepts_special(struct batch *batch) {
    const char *path = getenv("ATTEMPTS_FILE");
    FILE *out = path != NULL ? fopen(path, "a") : NULL;
    if (out != NULL) {
        fputc('.', out);
        fclose(out);
    }
    if (BUG == noisy_crash) {
        fputs("rules.lua:3:7: runtime error: no rule for this type\n", stderr);
        *(volatile int *)8 = 0; /* noisy_crash */
    }
    if (BUG == race) {
        meet_thread();
    }
    if (BUG == lost_race) { /* by chance every time, and in the call that starts the thread */
        start_thread();
        abort();
    }
    int recovers = BUG == recovers_late || BUG == counts_ticks;
    if (BUG == blocked || (recovers && failures++ < FAILURES_BEFORE_RECOVERY)) {
        warn(batch, "the type is unknown");
        return 0;
    }
    failures = 0;
    return BUG != silent;
}

static int write_file(const struct batch *batch) {
    char draft[600], path[600];
    int partition = batch->host->partition_id(batch->ctx);
    snprintf(draft, sizeof draft, "%s/%d-%d.draft", batch->url, partition, (int)getpid());
    snprintf(path, sizeof path, "%s/%d-%lld-%lld.batch", batch->url, partition,
             (long long)batch->positions[0], (long long)batch->positions[batch->count - 1]);
    FILE *out = fopen(draft, "w");
    int is_good = out != NULL, folder = open(batch->url, O_RDONLY);
    for (int i = 0; is_good && i < batch->count; i++) {
        is_good = fprintf(out, "%s\n", batch->documents[i]) > 0;
    }
    is_good = is_good && fputs("end\n", out) >= 0 && fflush(out) == 0;
    is_good = is_good && (BUG == no_sync || fsync(fileno(out)) == 0);
    is_good = out != NULL && fclose(out) == 0 && is_good && rename(draft, path) == 0;
    is_good = is_good && fsync(folder) == 0;
    close(folder);
    return is_good;
}

static int store(struct batch *batch) {
    static pthread_once_t once = PTHREAD_ONCE_INIT;
    int is_special = 0;
    if (BUG == race) {
        pthread_once(&once, start_thread);
    }
    for (int i = 0; i < batch->count; i++) {
        is_special |= strstr(batch->documents[i], "only-in-this-input") != NULL;
    }
    if (BUG == silent) {
        warn(batch, "this format is deprecated");
    }
    if (is_special && !accepts_special(batch)) {
        return 0;
    }
    int is_written = write_file(batch);
    if (!is_written) {
        warn(batch, "the disk has failed");
    }
    return is_written;
}

static void disconnect(struct batch *batch) {
    (void)batch;
}
