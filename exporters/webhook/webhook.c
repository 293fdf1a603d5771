/* webhook: posts each incident that is created, as the JSON of its record. It never waits for the
 * receiver and never refuses a record, so the exporters beside it go on whatever happens.
 *
 * Invariants
 *  1. `until-delivered` acknowledges no position at or behind an alert without a 2xx answer.
 *  2. `once` and `retry` acknowledge each record at once. They promise nothing, and say so with
 *     `skip`.
 *  3. A line has one timer, its number: for its exchange, or for the pause before the next try. */
#include "exporters/webhook/webhook.h"

#include "exporters/common/args.h"
#include "sim/base/text.h"
#include "waggle/record.h"

#include <stdlib.h>

#define SECOND INT64_C(1000000000)

enum { LINES = 5, LOG_ERROR = 0, LOG_WARNING = 1 };
enum strategy { ONCE, RETRY, UNTIL_DELIVERED };

struct alert {
    int64_t position;
    int64_t before; /* the record that was handed over before it, -1 = none */
    struct text json;
    struct alert *next;
};

/* Takes one alert at a time through all its tries. */
struct line {
    struct alert *alert; /* NULL = free */
    int64_t tries, pause;
    bool pauses;
};

struct webhook {
    const struct wg_exporter_host *host;
    struct wg_exporter_ctx *ctx;
    char url[2048];
    struct text headers;
    uint32_t strategy;
    int64_t attempts, max_pending, timeout, backoff, max_backoff;
    bool follows_redirects;

    struct line lines[LINES];
    struct alert *first, *last; /* those that wait for a line */
    int64_t pending;            /* these and those on lines */
    int64_t handed, acknowledged;
};

static void *create(const struct wg_exporter_host *host, struct wg_exporter_ctx *ctx) {
    struct webhook *hook = malloc(sizeof *hook);
    if (hook != NULL) {
        *hook = (struct webhook){.host = host,
                                 .ctx = ctx,
                                 .attempts = 5,
                                 .max_pending = 1000,
                                 .timeout = 10 * SECOND,
                                 .backoff = SECOND,
                                 .max_backoff = 10 * SECOND,
                                 .handed = -1,
                                 .acknowledged = -1};
    }
    return hook;
}

static void free_alerts(struct alert *alert) {
    while (alert != NULL) {
        struct alert *next = alert->next;
        text_free(&alert->json);
        free(alert);
        alert = next;
    }
}

static void destroy(void *instance) {
    struct webhook *hook = instance;
    for (uint32_t i = 0; i < LINES; i++) {
        free_alerts(hook->lines[i].alert);
    }
    free_alerts(hook->first);
    text_free(&hook->headers);
    free(hook);
}

/* --- args ------------------------------------------------------------------------------------- */

static void read_address(struct webhook *hook, struct exporter_args *args) {
    char token[4096] = "";
    const char *url = hook->url;
    exporter_args_text(args, args->root, "url", "url", hook->url, sizeof hook->url);
    exporter_args_text(args, args->root, "token", "token", token, sizeof token);
    bool begins_well = url[0] == '\0' || url[0] == '/' || strncmp(url, "http://", 7) == 0 ||
                       strncmp(url, "https://", 8) == 0;
    if (!begins_well || strpbrk(url, " \t\r\n") != NULL) {
        exporter_args_fail(args, "url must begin with http://, https:// or /, and have no spaces");
    }
    if (strpbrk(token, "\r\n") != NULL) {
        exporter_args_fail(args, "token must be one line");
    }
    text_add(&hook->headers, "Content-Type: application/json\n");
    if (token[0] != '\0') {
        /* One with a space names its scheme itself. */
        text_format(&hook->headers, "Authorization: %s%s\n", strchr(token, ' ') ? "" : "Bearer ",
                    token);
    }
}

static int32_t configure(void *instance) {
    static const char *const strategies[] = {"once", "retry", "until-delivered", NULL};
    static const struct wg_exporter_filter filter = {
        .struct_size = sizeof filter,
        .record_types = UINT64_MAX,
        .value_types = {UINT64_C(1) << WG_VT_INCIDENT}};
    struct webhook *hook = instance;
    struct exporter_args args;
    if (exporter_args_parse(&args, hook->host->args_json(hook->ctx))) {
        json_t *root = args.root;
        read_address(hook, &args);
        exporter_args_choice(&args, root, "strategy", "strategy", strategies, &hook->strategy);
        exporter_args_int(&args, root, "attempts", "attempts", 1, &hook->attempts);
        exporter_args_int(&args, root, "maxPending", "maxPending", 1, &hook->max_pending);
        exporter_args_duration(&args, root, "timeout", "timeout", &hook->timeout);
        exporter_args_duration(&args, root, "backoff", "backoff", &hook->backoff);
        exporter_args_duration(&args, root, "maxBackoff", "maxBackoff", &hook->max_backoff);
        exporter_args_bool(&args, root, "followRedirects", "followRedirects",
                           &hook->follows_redirects);
    }
    if (hook->strategy == ONCE) {
        hook->attempts = 1;
    } else if (hook->strategy == UNTIL_DELIVERED) {
        hook->attempts = hook->max_pending = INT64_MAX;
    }
    return exporter_args_apply(&args, hook->host, hook->ctx, &filter);
}

/* --- lines ------------------------------------------------------------------------------------ */

static int32_t post(struct webhook *hook, uint32_t number) {
    struct line *line = &hook->lines[number];
    struct wg_exporter_http_request request = {
        .struct_size = sizeof request,
        .flags = hook->follows_redirects ? WG_EXPORTER_HTTP_FOLLOW_REDIRECTS : 0,
        .method = text_of("POST"),
        .url = text_of(hook->url),
        .headers = text_all(&hook->headers),
        .body = text_all(&line->alert->json),
        .timeout_ns = hook->timeout};
    line->tries++;
    line->pauses = false;
    return hook->host->http_start(hook->ctx, &request, number);
}

/* Lines take alerts in order, so the oldest that is not delivered is on one of them. */
static int32_t acknowledge(struct webhook *hook) {
    int64_t safe = hook->handed;
    for (uint32_t i = 0; hook->strategy == UNTIL_DELIVERED && i < LINES; i++) {
        const struct alert *alert = hook->lines[i].alert;
        safe = alert != NULL && alert->before < safe ? alert->before : safe;
    }
    if (safe <= hook->acknowledged) {
        return WG_EXPORTER_OK;
    }
    hook->acknowledged = safe;
    return hook->host->acknowledge(hook->ctx, safe, TEXT_NONE);
}

static int32_t go_on(struct webhook *hook) {
    int32_t result = WG_EXPORTER_OK;
    for (uint32_t i = 0; i < LINES && hook->first != NULL && result == WG_EXPORTER_OK; i++) {
        struct alert *alert = hook->first;
        if (hook->lines[i].alert == NULL) {
            hook->first = alert->next;
            alert->next = NULL;
            hook->lines[i] = (struct line){.alert = alert, .pause = hook->backoff};
            result = post(hook, i);
        }
    }
    return result == WG_EXPORTER_OK ? acknowledge(hook) : result;
}

static void log_failure(const struct webhook *hook, const struct line *line,
                        const struct wg_exporter_http_response *response) {
    bool is_last = line->tries >= hook->attempts;
    struct text text = {0};
    if (is_last) {
        text_format(&text,
                    "giving up on the alert for record %lld: ", (long long)line->alert->position);
    } else {
        text_add(&text, "an alert will be retried: ");
    }
    if (response->outcome == WG_EXPORTER_HTTP_ANSWERED) {
        text_format(&text, "status %d", response->status);
    }
    text_put(&text, response->error);
    hook->host->log(hook->ctx, is_last ? LOG_ERROR : LOG_WARNING, text_all(&text));
    text_free(&text);
}

static int32_t on_timer(void *instance, uint32_t timer) {
    struct webhook *hook = instance;
    struct line *line = &hook->lines[timer];
    struct wg_exporter_http_response response = {.struct_size = sizeof response};
    if (line->pauses) {
        return post(hook, timer);
    }
    bool delivered = hook->host->http_take(hook->ctx, timer, &response) == WG_EXPORTER_OK &&
                     response.status / 100 == 2;
    if (!delivered) {
        log_failure(hook, line, &response);
    }
    if (!delivered && line->tries < hook->attempts) {
        int64_t pause = line->pause;
        if (pause < hook->max_backoff) {
            line->pause = pause < hook->max_backoff / 2 ? 2 * pause : hook->max_backoff;
        }
        line->pauses = true;
        return hook->host->schedule(hook->ctx, timer, pause);
    }
    free_alerts(line->alert);
    line->alert = NULL;
    hook->pending--;
    return go_on(hook);
}

/* --- records ---------------------------------------------------------------------------------- */

static bool enqueue(struct webhook *hook, const struct wg_exporter_record *record) {
    struct alert *alert = malloc(sizeof *alert);
    if (alert == NULL) {
        return false;
    }
    *alert = (struct alert){.position = record->position, .before = hook->handed};
    text_put(&alert->json, hook->host->record_json(hook->ctx, record));
    *(hook->first == NULL ? &hook->first : &hook->last->next) = alert;
    hook->last = alert;
    hook->pending++;
    return true;
}

static int32_t export_record(void *instance, const struct wg_exporter_record *record) {
    struct webhook *hook = instance;
    bool is_alert = record->record_type == WG_EVENT && record->intent == WG_INCIDENT_CREATED;
    if (is_alert && hook->pending >= hook->max_pending) {
        hook->host->log(hook->ctx, LOG_ERROR,
                        text_of("an alert was dropped: maxPending alerts are already waiting"));
    } else if (is_alert && !enqueue(hook, record)) {
        return WG_EXPORTER_RETRY;
    }
    if (!is_alert || hook->strategy != UNTIL_DELIVERED) {
        hook->host->skip(hook->ctx, record->position);
    }
    hook->handed = record->position;
    return go_on(hook);
}

static int32_t open_hook(void *instance) {
    (void)instance;
    return WG_EXPORTER_OK;
}

static int32_t close_hook(void *instance) {
    struct webhook *hook = instance;
    if (hook->pending > 0 && hook->strategy != UNTIL_DELIVERED) {
        hook->host->log(hook->ctx, LOG_ERROR, text_of("closed with undelivered alerts"));
    }
    return WG_EXPORTER_OK;
}

const struct wg_exporter_plugin *wg_webhook_exporter(uint32_t host_abi_major,
                                                     uint32_t host_abi_minor) {
    static const struct wg_exporter_plugin plugin = {.struct_size = sizeof plugin,
                                                     .abi_major = WG_EXPORTER_ABI_MAJOR,
                                                     .abi_minor = WG_EXPORTER_ABI_MINOR,
                                                     .name = "webhook",
                                                     .version = "1",
                                                     .create = create,
                                                     .destroy = destroy,
                                                     .configure = configure,
                                                     .open = open_hook,
                                                     .export_record = export_record,
                                                     .on_timer = on_timer,
                                                     .close = close_hook};
    return host_abi_major == WG_EXPORTER_ABI_MAJOR && host_abi_minor >= 4 ? &plugin : NULL;
}
