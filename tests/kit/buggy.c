/* An exporter that is right, but for the one mistake that `args: { bug: NAME }` names. None of them
 * shows while nothing goes wrong and records are ordinary. */
#define _GNU_SOURCE /* memmem */
#include <waggle/exporter.h>

#include <stdbool.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

enum { BULK = 25, JOB = 0, FORM = 36, KNOWN_TYPES = 64, REJECTION = 2, WORKER_ROOM = 100 };
enum { COMPLETION_TIMER = 2 };
#define SECOND INT64_C(1000000000)

/* clang-format off */
#define BUGS(X) \
    X(none) X(global) X(put_unchecked) X(flush_unchecked) X(close_unchecked) X(dated) \
    X(metadata) X(unopened) X(opened_twice) X(empty_close) X(gap) X(clock) X(rejection) X(form) \
    X(unknown) X(huge) X(nul) X(number) X(leak) X(overflow) X(long_worker) X(last_words) \
    X(chatty) X(charset) X(none_pending) X(completes_all) X(none_slow)
/* clang-format on */
#define AS_CONSTANT(name) BUG_##name,
#define AS_TEXT(name) "\"" #name "\"",
enum bug { BUGS(AS_CONSTANT) BUG_COUNT };

struct buggy {
    const struct wg_exporter_host *host;
    struct wg_exporter_ctx *ctx;
    enum bug bug;
    int opens, pending;
    int32_t result; /* of the record `completed`, which is pending */
    int64_t last, last_ms, completed;
};

static int64_t last_of_all;
static char *volatile scratch;

static struct wg_exporter_str text(const char *words) {
    return (struct wg_exporter_str){words, strlen(words)};
}

static const char *behind(struct wg_exporter_str in, const char *part) {
    const char *at = memmem(in.ptr, in.len, part, strlen(part));
    return at == NULL ? NULL : at + strlen(part);
}

static void *create(const struct wg_exporter_host *host, struct wg_exporter_ctx *ctx) {
    static const char *const names[] = {BUGS(AS_TEXT)};
    struct buggy *b = malloc(sizeof *b);
    if (b == NULL) {
        return NULL;
    }
    *b = (struct buggy){.host = host, .ctx = ctx, .last = -1};
    for (enum bug bug = 0; bug < BUG_COUNT; bug++) {
        b->bug = behind(host->args_json(ctx), names[bug]) != NULL ? bug : b->bug;
    }
    return b;
}

static int32_t configure(void *instance) {
    struct buggy *b = instance;
    struct wg_exporter_filter jobs = {sizeof jobs, 0, 1, {1 << JOB}};
    return b->bug == BUG_long_worker ? b->host->set_filter(b->ctx, &jobs) : WG_EXPORTER_OK;
}

static int32_t open_it(void *instance) {
    struct buggy *b = instance;
    if ((b->opens++ > 0 && b->bug == BUG_opened_twice) ||
        (b->bug == BUG_metadata && b->host->metadata(b->ctx).len > 0)) {
        abort();
    }
    b->host->schedule(b->ctx, 1, SECOND);
    return b->bug == BUG_opened_twice ? b->host->sink_put(b->ctx, 0, text("schema"))
                                      : WG_EXPORTER_OK;
}

static int32_t flush(struct buggy *b, bool checked) {
    if (b->pending == 0) {
        return WG_EXPORTER_OK;
    }
    if (b->host->sink_flush(b->ctx) != WG_EXPORTER_OK && checked) {
        return WG_EXPORTER_RETRY;
    }
    b->pending = 0;
    return b->host->acknowledge(b->ctx, b->last, text("kept"));
}

static size_t copy_worker(struct wg_exporter_str json, char *out, size_t most) {
    const char *worker = behind(json, "\"worker\":\"");
    size_t len = 0;
    for (; worker != NULL && worker[len] != '"' && len < most; len++) {
        out[len] = worker[len];
    }
    out[len] = '\0';
    return len;
}

static bool refuses(const struct buggy *b, const struct wg_exporter_record *r,
                    struct wg_exporter_str json) {
    char worker[WORKER_ROOM + 1];
    switch (b->bug) {
    case BUG_gap:
        return b->last >= 0 && r->position != b->last + 1;
    case BUG_clock:
        return r->timestamp_ms < b->last_ms;
    case BUG_rejection:
        return r->record_type == REJECTION;
    case BUG_form:
        return r->value_type == FORM;
    case BUG_unknown:
        return r->value_type > KNOWN_TYPES;
    case BUG_huge:
        return json.len > 1 << 20;
    case BUG_nul:
        return behind(json, "\\u0000") != NULL;
    case BUG_number:
        return behind(json, "-9223372036854775808") != NULL;
    case BUG_long_worker:
        return copy_worker(json, worker, WORKER_ROOM) == WORKER_ROOM;
    default:
        return false;
    }
}

static void misbehave(struct buggy *b, int64_t position, struct wg_exporter_str json) {
    char line[64];
    if (b->bug == BUG_overflow) {
        if ((scratch = malloc(WORKER_ROOM)) == NULL) {
            abort();
        }
        copy_worker(json, scratch, WORKER_ROOM); /* by one byte, which only a sanitizer notices */
        free(scratch);
    } else if (b->bug == BUG_chatty || b->bug == BUG_last_words) {
        snprintf(line, sizeof line, "got \"%lld\"\n\xff", (long long)position);
        b->host->log(b->ctx, position == 3 ? 0 : 3, text(line));
    }
    if (b->bug == BUG_last_words && position == 50) {
        abort();
    }
}

static struct wg_exporter_str as_ascii(struct wg_exporter_str json) {
    static char ascii[1 << 16];
    if (json.len > sizeof ascii) {
        return json;
    }
    for (size_t i = 0; i < json.len; i++) {
        ascii[i] = (char)((unsigned char)json.ptr[i] < 0x80 ? json.ptr[i] : '?');
    }
    return (struct wg_exporter_str){ascii, json.len};
}

static int32_t store(struct buggy *b, const struct wg_exporter_record *r) {
    struct wg_exporter_str json = b->host->record_json(b->ctx, r);
    int64_t now = b->host->now_ms(b->ctx);
    misbehave(b, r->position, json);
    if (json.len == 0 || refuses(b, r, json)) {
        b->host->log(b->ctx, 0, text("cannot store that"));
        return WG_EXPORTER_RETRY;
    }
    json = b->bug == BUG_dated ? (struct wg_exporter_str){(const char *)&now, sizeof now} : json;
    json = b->bug == BUG_charset ? as_ascii(json) : json;
    if (b->host->sink_put(b->ctx, r->position, json) != 0 && b->bug != BUG_put_unchecked) {
        for (int i = 0; i < 8 && b->bug == BUG_leak; i++) {
            scratch = malloc(24);
        }
        return WG_EXPORTER_RETRY;
    }
    last_of_all = b->last = r->position;
    b->last_ms = r->timestamp_ms;
    b->pending++;
    return WG_EXPORTER_OK;
}

static int32_t export_now(struct buggy *b, const struct wg_exporter_record *r) {
    if (r->position > (b->bug == BUG_global ? last_of_all : b->last) && store(b, r) != 0) {
        return WG_EXPORTER_RETRY;
    }
    return b->pending >= BULK ? flush(b, true) : WG_EXPORTER_OK;
}

static int32_t export_record(void *instance, const struct wg_exporter_record *r) {
    struct buggy *b = instance;
    int32_t result = export_now(b, r);
    if (b->bug == BUG_none_slow && r->position == 1) {
        b->host->spend(b->ctx, 30 * SECOND);
    }
    if (b->bug != BUG_none_pending && b->bug != BUG_completes_all) {
        return result;
    }
    b->result = b->bug == BUG_completes_all ? WG_EXPORTER_OK : result;
    b->completed = r->position;
    b->host->schedule(b->ctx, COMPLETION_TIMER, 1000);
    return WG_EXPORTER_PENDING;
}

static int32_t on_timer(void *instance, uint32_t timer) {
    struct buggy *b = instance;
    if (timer == COMPLETION_TIMER) {
        return b->host->complete(b->ctx, b->completed, b->result);
    }
    flush(b, b->bug != BUG_flush_unchecked);
    return b->host->schedule(b->ctx, timer, SECOND);
}

static int32_t close_it(void *instance) {
    struct buggy *b = instance;
    if (b->bug == BUG_unopened && b->opens == 0) {
        abort();
    }
    b->pending += b->bug == BUG_empty_close;
    return flush(b, b->bug != BUG_close_unchecked);
}

const struct wg_exporter_plugin *waggle_exporter(uint32_t host_abi_major, uint32_t host_abi_minor) {
    static const struct wg_exporter_plugin plugin = {sizeof plugin,
                                                     WG_EXPORTER_ABI_MAJOR,
                                                     WG_EXPORTER_ABI_MINOR,
                                                     0,
                                                     "buggy",
                                                     "1.2",
                                                     create,
                                                     free,
                                                     configure,
                                                     open_it,
                                                     export_record,
                                                     on_timer,
                                                     close_it};
    (void)host_abi_minor;
    return host_abi_major == WG_EXPORTER_ABI_MAJOR ? &plugin : NULL;
}
