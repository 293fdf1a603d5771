/* Stores each record in the default sink. The arg `bug` names a mistake that it makes at its fifth
 * record. Tests find the line of a bug by the comment with its name. */
#define _GNU_SOURCE
#include <waggle/exporter.h>

#include <assert.h>
#include <limits.h>
#include <pthread.h>
#include <semaphore.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

struct faults {
    const struct wg_exporter_host *host;
    struct wg_exporter_ctx *ctx;
    char bug[32];
    int records, shared;
    const char *kept;
    char *volatile memory;
    void (*callback)(void);
    pthread_t idle;
};

static volatile int seen;

static int has(const struct faults *f, const char *bug) {
    return strcmp(f->bug, bug) == 0;
}

/* On one line, because the stack may end in any part of the function. */
/* clang-format off */
static int descend(int depth) { return depth < 0 ? 0 : descend(depth + 1) + 1; } /* recursion */
/* clang-format on */

static void *overflow_stack(void *unused) {
    seen = descend(0);
    return unused;
}

static void *crash_later(void *nothing) {
    usleep(1000);
    seen = *(volatile int *)nothing; /* later */
    return NULL;
}

/* NOLINTNEXTLINE(readability-identifier-naming): the sanitizer names it */
void __sanitizer_set_death_callback(void (*)(void)) __attribute__((weak));
static struct sigaction usual;
static sem_t reported;

static void linger(void) {
    sem_post(&reported);
    for (;;) {
        pause();
    }
}

static void report_and_linger(int number, siginfo_t *info, void *context) {
    usual.sa_sigaction(number, info, context);
    linger();
}

/* No frame of this file is on the thread's stack. The process lives on after the report, so that
 * no call notices the crash, as if it had come after the last one. */
static void crash_in_library(struct faults *f) {
    sem_init(&reported, 0, 0);
    if (__sanitizer_set_death_callback != NULL) {
        __sanitizer_set_death_callback(linger);
        pthread_create(&f->idle, NULL, (void *(*)(void *))(void (*)(void))free, &usual);
    } else {
        struct sigaction own = {.sa_sigaction = report_and_linger, .sa_flags = SA_SIGINFO};
        sigaction(SIGSEGV, &own, &usual);
        pthread_create(&f->idle, NULL, (void *(*)(void *))(void (*)(void))strlen, NULL);
    }
    sem_wait(&reported);
}

static void *count(void *instance) {
    ((struct faults *)instance)->shared++; /* race */
    return NULL;
}

/* Only this thread's stack refers to its buffer, which is no leak. */
static void *hold_buffer(void *unused) {
    char *buffer = malloc(100);
    pthread_cleanup_push(free, buffer);
    for (;;) {
        pause();
    }
    pthread_cleanup_pop(1);
    return unused;
}

static void in_thread(struct faults *f, void *(*function)(void *)) {
    pthread_t thread;
    pthread_create(&thread, NULL, function, f);
    if (has(f, "race")) {
        usleep(20000);
        f->shared++;
    }
    pthread_join(thread, NULL);
}

static void *create(const struct wg_exporter_host *host, struct wg_exporter_ctx *ctx) {
    struct faults *f = calloc(1, sizeof *f);
    *f = (struct faults){.host = host, .ctx = ctx};
    struct wg_exporter_str args = host->args_json(ctx);
    char *text = strndup(args.ptr, args.len), *bug = strstr(text, "\"bug\":\"");
    sscanf(bug != NULL ? bug : "", "\"bug\":\"%31[^\"]", f->bug);
    free(text);
    f->kept = has(f, "kept-args") ? args.ptr : NULL;
    assert(!has(f, "startup")); /* startup */
    return f;
}

static void destroy(void *instance) {
    free(instance);
}

static int32_t configure(void *instance) {
    return instance != NULL ? WG_EXPORTER_OK : 1;
}

static int32_t open_it(void *instance) {
    struct faults *f = instance; /* open */
    static pthread_t holder;
    if (has(f, "holder") && holder == 0) {
        pthread_create(&holder, NULL, hold_buffer, NULL);
    }
    return WG_EXPORTER_OK;
}

static void misuse_heap(struct faults *f) {
    f->memory = malloc(24); /* allocation */
    if (!has(f, "leak")) {
        free(f->memory); /* release */
    }
    if (has(f, "freed")) {
        seen = (unsigned char)f->memory[1]; /* freed */
    }
    if (has(f, "twice")) {
        free(f->memory); /* twice */
    }
    f->memory = NULL;
}

/* If FAULTS_ONCE names a folder, only the run that creates it makes the mistake. */
static void make_mistake(struct faults *f) {
    if (getenv("FAULTS_ONCE") != NULL && mkdir(getenv("FAULTS_ONCE"), 0700) != 0) {
        return;
    }
    if (f->kept != NULL) {
        seen = (unsigned char)f->kept[0]; /* kept */
    }
    if (has(f, "null")) {
        seen = (unsigned char)f->memory[0]; /* null */
    }
    if (has(f, "callback")) {
        f->callback(); /* callback */
    }
    if (has(f, "signed")) {
        seen = INT_MAX - 1 + f->records; /* signed */
    }
    assert(!has(f, "assertion")); /* assertion */
    if (has(f, "recursion")) {
        overflow_stack(NULL);
    }
    static int crashes;
    if (has(f, "library") && crashes++ == 0) {
        crash_in_library(f);
    }
    if (has(f, "child")) {
        seen = system("kill -SEGV $$"); /* NOLINT(cert-env33-c): a child that crashes */
    }
    if (has(f, "later")) {
        pthread_create(&f->idle, NULL, crash_later, NULL);
    }
    in_thread(f, has(f, "thread") ? overflow_stack : count);
}

static void keep_pointer(struct faults *f, const struct wg_exporter_record *record,
                         struct wg_exporter_str json) {
    struct wg_exporter_http_request request = {.struct_size = sizeof request};
    struct wg_exporter_http_response response = {.struct_size = sizeof response};
    if (has(f, "kept-response") || has(f, "response")) {
        f->host->http(f->ctx, &request, &response);
        seen = response.body.len > 0 ? response.body.ptr[0] : 0;
    }
    f->kept = has(f, "kept-record")     ? (const char *)record
              : has(f, "kept-value")    ? record->value.ptr
              : has(f, "kept-json")     ? json.ptr
              : has(f, "kept-response") ? response.body.ptr
                                        : f->kept;
}

static int32_t export_record(void *instance, const struct wg_exporter_record *record) {
    struct faults *f = instance;
    struct wg_exporter_str json = f->host->record_json(f->ctx, record);
    if (++f->records == 4) {
        keep_pointer(f, record, json);
    } else if (f->records == 5) {
        make_mistake(f);
    }
    if (f->records >= 5) {
        misuse_heap(f);
    }
    if (f->host->sink_put(f->ctx, record->position, json) != WG_EXPORTER_OK ||
        f->host->sink_flush(f->ctx) != WG_EXPORTER_OK) {
        return WG_EXPORTER_RETRY;
    }
    return f->host->acknowledge(f->ctx, record->position, (struct wg_exporter_str){0});
}

const struct wg_exporter_plugin *waggle_exporter(uint32_t major, uint32_t minor) {
    static const struct wg_exporter_plugin plugin = {.struct_size = sizeof plugin,
                                                     .abi_minor = WG_EXPORTER_ABI_MINOR,
                                                     .name = "faults",
                                                     .version = "1",
                                                     .create = create,
                                                     .destroy = destroy,
                                                     .configure = configure,
                                                     .open = open_it,
                                                     .export_record = export_record,
                                                     .close = configure};
    return major == WG_EXPORTER_ABI_MAJOR && minor >= 4 ? &plugin : NULL;
}
