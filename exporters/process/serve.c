/* Runs exporters in a process of their own: takes calls from the channel (messages.h), and is the
 * host that they talk to.
 *
 * What an exporter does with its host is written down and handed over with the next question or
 * with the end of the call, so that an ordinary record costs one turn. Only what the host takes for
 * certain is answered here; anything else is asked, so rules and their breaches are the real host's
 * matter. */
#include "exporters/process/serve.h"

#include "exporters/clock-hook/linked.h"
#include "exporters/loader/gdb_request.h"
#include "exporters/loader/lending.h"
#include "exporters/loader/loader.h"
#include "exporters/process/channel.h"
#include "exporters/process/crash_report.h"
#include "exporters/process/http_parcel.h"
#include "exporters/process/messages.h"
#include "exporters/process/sanitizer_setup.h"
#include "sim/base/memory.h"

#include <fcntl.h>
#include <stdlib.h>
#include <unistd.h>

#define ASKS_MAX 4000u            /* per call that are not asked; the host's limit is higher */
#define UNASKED_BYTES (64u << 10) /* of a text in one of them */
#define WAITING_BYTES (1u << 20)  /* then the next one is asked */

enum phase : uint32_t {
    OFF = 0,
    CREATE = 1 << 0,
    CONFIGURE = 1 << 1,
    OPEN = 1 << 2,
    EXPORT = 1 << 3,
    TIMER = 1 << 4,
    CLOSE = 1 << 5,
    PURGE = 1 << 6,
    BEFORE_CLOSE = OPEN | EXPORT | TIMER,
    RUNNING = BEFORE_CLOSE | CLOSE
};

struct loaded {
    const struct wg_exporter_plugin *plugin;
};

/* One instance; it outlives its plugin's destroy() only as memory to be used again. */
struct wg_exporter_ctx {
    struct server *server;
    const struct wg_exporter_plugin *plugin;
    void *self;
    int32_t partition;
    char *id, *args;
    enum phase phase;
    const struct wg_exporter_record *record; /* being exported */
    struct wg_exporter_str json;             /* of it, if it is known */
    int64_t now_ms, last_position;
    bool clock_moved; /* the call has taken time that the host knows of */
};

struct server {
    struct wg_channel *channel;
    int doorbell;
    struct wg_parcel in, out;
    uint32_t asks; /* in this call */
    bool hangs;    /* the call never returns; only the host knows what that means */
    struct wg_loader *loader;
    struct loaded *loaded;
    uint32_t loaded_count;
    struct wg_exporter_ctx **instances;
    uint32_t instance_count;
    pid_t host;
};

struct answer {
    int64_t number;
    struct wg_exporter_str text;
};

/* Threads that an exporter has made may not call the host. */
static _Thread_local bool serves;

static bool host_is_gone(void *ctx) {
    const struct server *server = ctx;
    return getppid() != server->host;
}

static void wait_for_host(struct server *server) {
    if (!wg_channel_wait(server->channel, WG_TURN_EXPORTERS, host_is_gone, server)) {
        _exit(0);
    }
    server->in.room = server->channel->to_exporters_len;
}

static void hand_over(struct server *server) {
    server->channel->to_host_len = (uint32_t)server->out.len;
    server->out.len = 0;
    wg_channel_give(server->channel, WG_TURN_HOST, server->doorbell);
}

/* --- the host ------------------------------------------------------------------------------- */

static struct answer tell(struct wg_exporter_ctx *ctx, struct wg_ask ask) {
    struct server *server = ctx->server;
    struct answer answer = {.number = WG_EXPORTER_RETRY};
    if (!serves) {
        return answer;
    }
    size_t before = server->out.len;
    wg_pack_ask(&server->out, &ask);
    if (server->out.broken) { /* too large for any host */
        server->out.len = before;
        server->out.broken = false;
        return answer;
    }
    server->asks++;
    if (!ask.wants) {
        answer.number = WG_EXPORTER_OK;
        return answer;
    }
    bool was_followed = wg_clock_follow(false);
    hand_over(server);
    wait_for_host(server);
    wg_clock_follow(was_followed);
    answer.number = wg_unpack_number(&server->in);
    answer.text = wg_unpack_text(&server->in);
    return answer;
}

/* Whether the host takes it for certain: allowed now, and small. */
static bool is_plain(const struct wg_exporter_ctx *ctx, uint32_t phases, uint64_t bytes) {
    const struct server *server = ctx->server;
    return (ctx->phase & phases) != 0 && !server->hangs && server->asks < ASKS_MAX &&
           bytes <= UNASKED_BYTES && server->out.len < WAITING_BYTES;
}

static struct wg_exporter_str text_of(const char *text) {
    return (struct wg_exporter_str){text, text == NULL ? 0 : strlen(text)};
}

static struct wg_exporter_str id(struct wg_exporter_ctx *ctx) {
    return text_of(ctx->phase == OFF ? NULL : ctx->id);
}

static int32_t partition_id(struct wg_exporter_ctx *ctx) {
    return ctx->phase == OFF ? 0 : ctx->partition;
}

static struct wg_exporter_str args_json(struct wg_exporter_ctx *ctx) {
    return text_of(ctx->phase == OFF ? NULL : ctx->args);
}

static int32_t set_filter(struct wg_exporter_ctx *ctx, const struct wg_exporter_filter *filter) {
    struct wg_exporter_str bytes = {(const char *)filter, filter == NULL ? 0 : sizeof *filter};
    if (filter != NULL && filter->struct_size < sizeof *filter) {
        bytes.len = filter->struct_size;
    }
    return (int32_t)tell(ctx, (struct wg_ask){.kind = WG_ASK_SET_FILTER, .wants = true, .x = bytes})
        .number;
}

static int32_t acknowledge(struct wg_exporter_ctx *ctx, int64_t position,
                           struct wg_exporter_str metadata) {
    bool plain = position >= 0 && is_plain(ctx, RUNNING, metadata.ptr == NULL ? 0 : metadata.len);
    plain = plain && ctx->server->channel->waits_at_acknowledge == 0;
    return (int32_t)tell(ctx, (struct wg_ask){.kind = WG_ASK_ACKNOWLEDGE,
                                              .wants = !plain,
                                              .a = position,
                                              .x = metadata})
        .number;
}

static int64_t last_position(struct wg_exporter_ctx *ctx) {
    return (ctx->phase & RUNNING) != 0 ? ctx->last_position : -1;
}

static struct wg_exporter_str metadata(struct wg_exporter_ctx *ctx) {
    return tell(ctx, (struct wg_ask){.kind = WG_ASK_METADATA, .wants = true}).text;
}

static int32_t schedule(struct wg_exporter_ctx *ctx, uint32_t timer, int64_t delay_ns) {
    return (int32_t)tell(ctx, (struct wg_ask){.kind = WG_ASK_SCHEDULE,
                                              .wants = !is_plain(ctx, BEFORE_CLOSE, 0),
                                              .a = timer,
                                              .b = delay_ns})
        .number;
}

static int32_t cancel(struct wg_exporter_ctx *ctx, uint32_t timer) {
    return (int32_t)tell(ctx, (struct wg_ask){.kind = WG_ASK_CANCEL,
                                              .wants = !is_plain(ctx, BEFORE_CLOSE, 0),
                                              .a = timer})
        .number;
}

static int64_t now_ms(struct wg_exporter_ctx *ctx) {
    if (!ctx->clock_moved && is_plain(ctx, RUNNING | CONFIGURE, 0)) {
        return ctx->now_ms;
    }
    struct answer answer = tell(ctx, (struct wg_ask){.kind = WG_ASK_NOW, .wants = true});
    return answer.number;
}

static void spend(struct wg_exporter_ctx *ctx, int64_t ns) {
    bool plain = ns >= 0 && is_plain(ctx, RUNNING | CONFIGURE, 0);
    ctx->clock_moved = true;
    ctx->server->hangs = ctx->server->hangs || ns < 0;
    tell(ctx, (struct wg_ask){.kind = WG_ASK_SPEND, .wants = !plain, .a = ns});
}

/* Handed over at once: the last line before a crash is the one that matters. */
static void log_text(struct wg_exporter_ctx *ctx, int32_t level, struct wg_exporter_str text) {
    tell(ctx, (struct wg_ask){.kind = WG_ASK_LOG, .wants = true, .a = level, .x = text});
}

static void metric(struct wg_exporter_ctx *ctx, struct wg_exporter_str name, int64_t more) {
    tell(ctx, (struct wg_ask){.kind = WG_ASK_METRIC, .wants = true, .a = more, .x = name});
}

static struct wg_exporter_str record_json(struct wg_exporter_ctx *ctx,
                                          const struct wg_exporter_record *record) {
    bool own = ctx->record != NULL && record != NULL && record->host_record == ctx->record;
    if (own && ctx->json.ptr != NULL && is_plain(ctx, EXPORT, 0)) {
        return ctx->json;
    }
    struct wg_ask ask = {.kind = WG_ASK_JSON, .wants = true, .a = own};
    struct wg_exporter_str json = tell(ctx, ask).text;
    ctx->json = own ? json : ctx->json;
    return json;
}

static uint32_t choose(struct wg_exporter_ctx *ctx, struct wg_exporter_str site, uint32_t bound) {
    struct wg_ask ask = {.kind = WG_ASK_CHOOSE, .wants = true, .a = bound, .x = site};
    return (uint32_t)tell(ctx, ask).number;
}

/* Sinks take time, and may refuse. */
static int32_t use_sink(struct wg_exporter_ctx *ctx, struct wg_ask ask) {
    ctx->clock_moved = true;
    ask.wants = true;
    return (int32_t)tell(ctx, ask).number;
}

static int32_t sink_put(struct wg_exporter_ctx *ctx, int64_t position,
                        struct wg_exporter_str document) {
    struct wg_ask ask = {.kind = WG_ASK_PUT, .a = position, .x = document};
    bool plain = ctx->server->channel->accepts_puts != 0 && is_plain(ctx, RUNNING, document.len);
    ctx->clock_moved = true;
    return plain ? (int32_t)tell(ctx, ask).number : use_sink(ctx, ask);
}

static int32_t sink_flush(struct wg_exporter_ctx *ctx) {
    return use_sink(ctx, (struct wg_ask){.kind = WG_ASK_FLUSH});
}

static int32_t file_append(struct wg_exporter_ctx *ctx, struct wg_exporter_str name,
                           int64_t position, struct wg_exporter_str bytes) {
    return use_sink(
        ctx, (struct wg_ask){.kind = WG_ASK_APPEND, .a = position, .x = name, .y = bytes});
}

static int32_t file_sync(struct wg_exporter_ctx *ctx, struct wg_exporter_str name) {
    return use_sink(ctx, (struct wg_ask){.kind = WG_ASK_SYNC, .x = name});
}

static int32_t complete(struct wg_exporter_ctx *ctx, int64_t position, int32_t result) {
    struct wg_ask ask = {.kind = WG_ASK_COMPLETE, .wants = true, .a = position, .b = result};
    return (int32_t)tell(ctx, ask).number;
}

static int32_t skip(struct wg_exporter_ctx *ctx, int64_t position) {
    bool plain = ctx->record != NULL && ctx->record->position == position &&
                 is_plain(ctx, EXPORT, 0);
    return (int32_t)tell(ctx,
                         (struct wg_ask){.kind = WG_ASK_SKIP, .wants = !plain, .a = position})
        .number;
}

static int32_t use_http(struct wg_exporter_ctx *ctx, struct wg_ask ask,
                        const struct wg_exporter_http_request *request,
                        struct wg_exporter_http_response *response) {
    char *packed = NULL;
    if (request != NULL && request->struct_size >= sizeof *request) {
        packed = wg_pack_request(request, WG_CHANNEL_ROOM - 2 * WAITING_BYTES, &ask.x.len);
    }
    ask.x.ptr = packed;
    ask.b = response != NULL && response->struct_size >= sizeof *response;
    ask.wants = ctx->clock_moved = true;
    struct answer answer = tell(ctx, ask);
    free(packed);
    if (ask.b != 0 && !wg_unpack_response(answer.text, response)) {
        response->outcome = WG_EXPORTER_HTTP_BROKEN;
        response->error =
            text_of("an isolated exporter can receive at most 16 MiB of responses in one call");
        return WG_EXPORTER_RETRY;
    }
    return (int32_t)answer.number;
}

static int32_t http(struct wg_exporter_ctx *ctx, const struct wg_exporter_http_request *request,
                    struct wg_exporter_http_response *response) {
    return use_http(ctx, (struct wg_ask){.kind = WG_ASK_HTTP}, request, response);
}

static int32_t http_start(struct wg_exporter_ctx *ctx,
                          const struct wg_exporter_http_request *request, uint32_t timer) {
    return use_http(ctx, (struct wg_ask){.kind = WG_ASK_HTTP_START, .a = timer}, request, NULL);
}

static int32_t http_take(struct wg_exporter_ctx *ctx, uint32_t timer,
                         struct wg_exporter_http_response *response) {
    return use_http(ctx, (struct wg_ask){.kind = WG_ASK_HTTP_TAKE, .a = timer}, NULL, response);
}

static struct answer ask_host(struct wg_exporter_ctx *ctx, struct wg_ask ask) {
    ask.wants = true;
    return tell(ctx, ask);
}

static uint32_t capabilities(struct wg_exporter_ctx *ctx) {
    struct wg_ask ask = {.kind = WG_ASK_CAPABILITIES};
    return serves ? (uint32_t)ask_host(ctx, ask).number : 0;
}

static void uses(struct wg_exporter_ctx *ctx, uint32_t used) {
    ask_host(ctx, (struct wg_ask){.kind = WG_ASK_USES, .a = used});
}

static struct wg_exporter_str context(struct wg_exporter_ctx *ctx, uint32_t key) {
    return ask_host(ctx, (struct wg_ask){.kind = WG_ASK_CONTEXT, .a = key}).text;
}

static int32_t accept_intents(struct wg_exporter_ctx *ctx, uint32_t value_type, uint64_t intents) {
    struct wg_ask ask = {.kind = WG_ASK_INTENTS, .a = value_type, .b = (int64_t)intents};
    return (int32_t)ask_host(ctx, ask).number;
}

static int32_t strict_args(struct wg_exporter_ctx *ctx, struct wg_exporter_str unknown) {
    return (int32_t)ask_host(ctx, (struct wg_ask){.kind = WG_ASK_STRICT, .x = unknown}).number;
}

static int32_t request_replay(struct wg_exporter_ctx *ctx, int64_t position) {
    return (int32_t)ask_host(ctx, (struct wg_ask){.kind = WG_ASK_REPLAY, .a = position}).number;
}

static int32_t sink_clear(struct wg_exporter_ctx *ctx) {
    return use_sink(ctx, (struct wg_ask){.kind = WG_ASK_CLEAR});
}

static const struct wg_exporter_host host_table = {.struct_size = sizeof host_table,
                                                   .abi_major = WG_EXPORTER_ABI_MAJOR,
                                                   .abi_minor = WG_EXPORTER_ABI_MINOR,
                                                   .id = id,
                                                   .partition_id = partition_id,
                                                   .args_json = args_json,
                                                   .set_filter = set_filter,
                                                   .acknowledge = acknowledge,
                                                   .last_position = last_position,
                                                   .metadata = metadata,
                                                   .schedule = schedule,
                                                   .cancel = cancel,
                                                   .now_ms = now_ms,
                                                   .spend = spend,
                                                   .log = log_text,
                                                   .record_json = record_json,
                                                   .choose = choose,
                                                   .sink_put = sink_put,
                                                   .sink_flush = sink_flush,
                                                   .file_append = file_append,
                                                   .file_sync = file_sync,
                                                   .complete = complete,
                                                   .skip = skip,
                                                   .http = http,
                                                   .http_start = http_start,
                                                   .http_take = http_take,
                                                   .metric = metric,
                                                   .capabilities = capabilities,
                                                   .uses = uses,
                                                   .context = context,
                                                   .accept_intents = accept_intents,
                                                   .strict_args = strict_args,
                                                   .request_replay = request_replay,
                                                   .sink_clear = sink_clear};

/* --- calls ---------------------------------------------------------------------------------- */

static char *copy_text(struct wg_exporter_str text) {
    char *copy = sim_must(malloc(text.len + 1));
    memcpy(copy, text.ptr == NULL ? "" : text.ptr, text.len);
    copy[text.len] = '\0';
    return copy;
}

static struct wg_ask load(struct server *server, const struct wg_call_head *head) {
    static char message[512];
    char *id_text = copy_text(wg_unpack_text(&server->in));
    char *path = copy_text(wg_unpack_text(&server->in));
    struct wg_exporter_spec spec = {.id = id_text, .path = path};
    if (head->exporter >= server->loaded_count) {
        server->loaded = sim_must(
            realloc(server->loaded, (head->exporter + 1) * sizeof *server->loaded));
        server->loaded_count = head->exporter + 1;
    }
    struct loaded *loaded = &server->loaded[head->exporter];
    message[0] = '\0';
    enum wg_loader_code code =
        wg_loader_find(server->loader, &spec, &loaded->plugin, message, sizeof message);
    free(id_text);
    free(path);
    struct wg_ask found = {.a = code, .x = text_of(message)};
    if (code == WG_LOADER_OK) {
        int64_t offers = wg_loader_offers(loaded->plugin);
        found.b = offers << WG_OFFERS_SHIFT | loaded->plugin->abi_minor;
    }
    return found;
}

static int64_t create(struct server *server, const struct wg_call_head *head) {
    if (head->instance >= server->instance_count) {
        uint32_t count = head->instance + 32;
        server->instances =
            sim_must(realloc(server->instances, count * sizeof(struct wg_exporter_ctx *)));
        memset(server->instances + server->instance_count, 0,
               (count - server->instance_count) * sizeof(struct wg_exporter_ctx *));
        server->instance_count = count;
    }
    struct wg_exporter_ctx *ctx = sim_must(calloc(1, sizeof *ctx));
    server->instances[head->instance] = ctx;
    ctx->server = server;
    ctx->plugin = server->loaded[head->exporter].plugin;
    ctx->partition = head->detail;
    ctx->id = copy_text(wg_unpack_text(&server->in));
    ctx->args = copy_text(wg_unpack_text(&server->in));
    ctx->phase = CREATE;
    ctx->self = wg_lending_create(&ctx->plugin, &host_table, ctx);
    ctx->phase = OFF;
    return ctx->self != NULL;
}

static void destroy(struct wg_exporter_ctx *ctx) {
    if (ctx->self != NULL) {
        ctx->plugin->destroy(ctx->self);
    }
    free(ctx->id);
    free(ctx->args);
    free(ctx);
}

static int32_t pass_record(struct server *server, struct wg_exporter_ctx *ctx,
                           int32_t (*function)(void *, const struct wg_exporter_record *)) {
    struct wg_exporter_str bytes = wg_unpack_text(&server->in);
    struct wg_exporter_record record = {0};
    if (bytes.ptr != NULL) {
        memcpy(&record, bytes.ptr, bytes.len < sizeof record ? bytes.len : sizeof record);
    }
    record.rejection_reason = wg_unpack_text(&server->in);
    record.value = wg_unpack_text(&server->in);
    ctx->json = wg_unpack_text(&server->in);
    record.agent = wg_unpack_text(&server->in);
    record.request_tool_name = wg_unpack_text(&server->in);
    ctx->record = &record;
    record.host_record = &record;
    int32_t result = function(ctx->self, &record);
    ctx->record = NULL;
    return result;
}

static int32_t call_instance(struct server *server, struct wg_exporter_ctx *ctx,
                             const struct wg_call_head *head) {
    static const uint32_t phases[] = {[WG_CALL_CONFIGURE] = CONFIGURE, [WG_CALL_OPEN] = OPEN,
                                      [WG_CALL_EXPORT] = EXPORT,       [WG_CALL_TIMER] = TIMER,
                                      [WG_CALL_CLOSE] = CLOSE,         [WG_CALL_ACCEPT] = EXPORT,
                                      [WG_CALL_PURGE] = PURGE};
    int32_t result = WG_EXPORTER_RETRY;
    ctx->phase = phases[head->kind];
    ctx->now_ms = head->now_ms;
    ctx->last_position = head->last_position;
    ctx->clock_moved = false;
    switch (head->kind) {
    case WG_CALL_CONFIGURE:
        result = ctx->plugin->configure(ctx->self);
        break;
    case WG_CALL_OPEN:
        result = ctx->plugin->open(ctx->self);
        break;
    case WG_CALL_EXPORT:
        result = pass_record(server, ctx, ctx->plugin->export_record);
        break;
    case WG_CALL_ACCEPT:
        result = pass_record(server, ctx, ctx->plugin->accept_record);
        break;
    case WG_CALL_PURGE:
        result = ctx->plugin->purge(ctx->self);
        break;
    case WG_CALL_TIMER:
        result = ctx->plugin->on_timer == NULL
                     ? WG_EXPORTER_OK : ctx->plugin->on_timer(ctx->self, (uint32_t)head->detail);
        break;
    default:
        result = ctx->plugin->close(ctx->self);
    }
    ctx->phase = OFF;
    return result;
}

static void serve_call(struct server *server) {
    struct wg_call_head head;
    struct wg_ask last = {.kind = WG_ASK_RETURN};
    server->in.len = 0;
    struct wg_exporter_str bytes = wg_unpack_text(&server->in);
    /* Every request starts with its head. */
    /* NOLINTNEXTLINE(clang-analyzer-core.NonNullParamChecker) */
    memcpy(&head, bytes.ptr, sizeof head);
    server->asks = 0;
    server->hangs = false;
    if (head.kind == WG_CALL_LOAD) {
        last = load(server, &head);
        last.kind = WG_ASK_RETURN;
    } else if (head.kind == WG_CALL_FIND_LEAKS) {
        wg_crash_reports_suspend(); /* without the tracer, threads cannot write files any more */
        last.a = wg_sanitizer_find_leaks();
    } else if (head.kind == WG_CALL_CREATE) {
        last.a = create(server, &head);
    } else if (head.kind == WG_CALL_DESTROY) {
        destroy(server->instances[head.instance]);
        server->instances[head.instance] = NULL;
    } else {
        last.a = call_instance(server, server->instances[head.instance], &head);
    }
    wg_pack_ask(&server->out, &last);
    hand_over(server);
}

/* It arrives as standard input, which exporters are to find empty. */
static int take_doorbell(void) {
    int doorbell = fcntl(STDIN_FILENO, F_DUPFD_CLOEXEC, STDERR_FILENO + 1);
    int empty = open("/dev/null", O_RDONLY | O_CLOEXEC);
    if (empty >= 0) {
        dup2(empty, STDIN_FILENO);
        close(empty);
    }
    return doorbell;
}

int wg_serve_exporters(int channel_fd, bool is_debugged) {
    struct server server = {.channel = wg_channel_map(channel_fd), .host = getppid()};
    if (server.channel == NULL) {
        return 2;
    }
    close(channel_fd); /* no program that an exporter starts is to have it */
    server.doorbell = take_doorbell();
    serves = true;
    wg_crash_reports_enable();
    wg_clock_start(&server.channel->clock, NULL);
    if (is_debugged) {
        wg_gdb_requests_enable(&server.channel->wants_release);
    }
    server.loader = wg_loader_new();
    server.in = (struct wg_parcel){.bytes = server.channel->to_exporters};
    server.out = (struct wg_parcel){.bytes = server.channel->to_host, .room = WG_CHANNEL_ROOM};
    for (;;) {
        wait_for_host(&server);
        serve_call(&server);
    }
}
