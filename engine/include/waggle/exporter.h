/* The exporter plugin ABI (draft, major 0).
 *
 * A plugin is a shared object that exports one symbol, `waggle_exporter`. It gets everything from
 * the host: records, time, timers, logging, sinks. Rules that hold for every call:
 *  - One thread; calls on instances of one partition never overlap.
 *  - Pointers passed in are valid until the call returns; copy what you keep.
 *  - No allocation crosses the line: who allocates frees.
 *  - Every struct that crosses begins with struct_size; read no member behind it.
 *  - Unknown enum values must be passed through or ignored, never be fatal.
 *  - A host function called at a time that its comment does not allow answers RETRY, an empty text,
 *    -1 or 0. In destroy() and between calls nothing is allowed. Time in a call is virtual.
 *  - Breaches of these rules do no harm to the host, but are reported as violations of
 *    "plugin-contract", with the plugin to blame: calls at the wrong time, answers that are no
 *    result, FATAL, acknowledgements of negative positions, negative delays, more than 4096
 *    acknowledgements and timers in one call, more than 1 MiB of metadata, and fork().
 *
 * Versions: members are only ever added at the end, and the minor number counts that. A host needs
 * the whole plugin table that it knows, and does not read what follows it.
 * This header stands alone and is valid C and C++. */
#ifndef WAGGLE_EXPORTER_H
#define WAGGLE_EXPORTER_H

#include <stdint.h>

#ifdef __cplusplus
extern "C" {
#endif

#define WG_EXPORTER_ABI_MAJOR 0u
#define WG_EXPORTER_ABI_MINOR 5u
#define WG_EXPORTER_SYMBOL "waggle_exporter"

/* Bytes or UTF-8 text, not NUL-terminated. */
struct wg_exporter_str {
    const char *ptr;
    uint64_t len;
};

/* Results of plugin and host functions. */
#define WG_EXPORTER_OK 0
#define WG_EXPORTER_RETRY 1   /* failed; export: the same record comes again after a back-off */
#define WG_EXPORTER_FATAL 2   /* failed, and trying again will not help. The host tries all the same,
                                 because Zeebe does, and reports it */
#define WG_EXPORTER_PENDING 3 /* only export_record: the answer comes with host->complete, from a
                                 timer; until then no exporter of the partition gets a record */
#define WG_EXPORTER_REOPEN 4 /* only export_record: as RETRY, but first this instance is
                                closed and opened again. Its timers, HTTP exchanges and unflushed
                                writes to the host's sink end with the close. Records that it had
                                accepted come again only if it requests a replay */
#define WG_EXPORTER_FILTERED 5 /* only accept_record */

/* Capabilities: parts of the contract that only newer versions of Zeebe have. A plugin may use all
 * of them with any version. The host then acts like a broker without that capability, as described
 * below, and tells the user which version has it. */
#define WG_EXPORTER_CAN_ACCEPT_INTENT 0x01u  /* without it, accept_intents has no effect */
#define WG_EXPORTER_CAN_PURGE 0x02u          /* ... purge is never called */
#define WG_EXPORTER_CAN_ACCEPT_RECORD 0x04u  /* ... accept_record is never called */
#define WG_EXPORTER_CAN_REQUEST_REPLAY 0x08u /* ... request_replay refuses */
#define WG_EXPORTER_CAN_REOPEN 0x10u         /* ... REOPEN counts as RETRY */
#define WG_EXPORTER_CAN_STRICT_ARGS 0x20u    /* ... strict_args has no effect */
#define WG_EXPORTER_CAN_CONTEXT 0x40u        /* ... context knows only the version */

/* Keys of host->context. */
#define WG_EXPORTER_ZEEBE_VERSION 0u /* such as "8.10" */
#define WG_EXPORTER_CLUSTER_ID 1u
#define WG_EXPORTER_PHYSICAL_TENANT_ID 2u
#define WG_EXPORTER_LICENSE_KEY 3u

/* One record. Numbers are Zeebe's wire values (record type, value type, intent, ...). */
struct wg_exporter_record {
    uint32_t struct_size;
    int32_t partition_id;
    int64_t position;
    int64_t source_record_position; /* -1 = none */
    int64_t key;                    /* -1 = none */
    int64_t timestamp_ms;
    int64_t operation_reference; /* -1 = none */
    int32_t record_type;
    int32_t value_type;
    int32_t intent;
    int32_t rejection_type;
    int32_t record_version;
    int32_t broker_version[3];
    struct wg_exporter_str rejection_reason;
    struct wg_exporter_str value; /* MessagePack map */
    const void *host_record;      /* opaque; for host->record_json */
    /* Records of older versions of Zeebe have none of these. */
    int64_t batch_operation_reference; /* -1 = none */
    int32_t request_channel_type;      /* 0 gRPC, 1 MCP, 2 REST, 3 internal; -1 = none */
    uint32_t reserved;
    struct wg_exporter_str agent; /* MessagePack map; empty = none */
    struct wg_exporter_str request_tool_name;
};

struct wg_exporter_ctx; /* the host's side of one instance */

/* Which records the instance takes: bit n of a mask accepts number n. */
struct wg_exporter_filter {
    uint32_t struct_size;
    uint32_t reserved;
    uint64_t record_types;
    uint64_t value_types[4];
};

#define WG_EXPORTER_HTTP_FOLLOW_REDIRECTS 1u

/* A request to the exporter's sink: the simulated service or the real address that the scenario
 * gives it. No other host can be asked. Members that are zero have their defaults.
 *
 * On the way to a real address, `${env.NAME}` in user and password becomes that environment
 * variable. In headers it does only if the exporter's entry in the scenario names the variable. */
struct wg_exporter_http_request {
    uint32_t struct_size;
    uint32_t flags;                /* WG_EXPORTER_HTTP_... */
    struct wg_exporter_str method; /* empty = GET */
    /* Empty or "/path?query": appended to the address of the sink. Or a whole URL: a real sink must
     * have its scheme, host and port; a simulated one stands in for any. */
    struct wg_exporter_str url;
    struct wg_exporter_str headers;        /* lines of "Name: value" */
    struct wg_exporter_str user, password; /* basic authentication */
    struct wg_exporter_str body;
    int64_t timeout_ns; /* of the whole exchange; 0 = 30 s */
    /* The records of this partition that are stored once the request has succeeded as a whole. Not
     * needed where each document names its own by "partitionId" and "position". */
    const int64_t *positions;
    uint64_t position_count;
};

#define WG_EXPORTER_HTTP_ANSWERED 0 /* with whatever status */
#define WG_EXPORTER_HTTP_NOT_SENT 1 /* nobody was reached: it has had no effect */
#define WG_EXPORTER_HTTP_BROKEN 2   /* the connection broke: it may have had its effect */
#define WG_EXPORTER_HTTP_TIMEOUT 3  /* it may have had its effect, or may still have it */

/* The plugin sets struct_size. Texts are valid until the call returns or gets another response. */
struct wg_exporter_http_response {
    uint32_t struct_size;
    int32_t outcome; /* WG_EXPORTER_HTTP_... */
    int32_t status;  /* 0 unless ANSWERED */
    uint32_t reserved;
    struct wg_exporter_str headers; /* lines of "name: value", names in lower case */
    struct wg_exporter_str body;
    struct wg_exporter_str error; /* unless ANSWERED: why, for people */
};

/* What the host offers. The table outlives every instance; its functions may be called only while
 * the host is calling the plugin. "Running" below means open, export_record, on_timer, close. */
struct wg_exporter_host {
    uint32_t struct_size;
    uint32_t abi_major;
    uint32_t abi_minor;
    uint32_t reserved;
    /* Any call. Configured id, partition (INT32_MIN while validating), args as canonical JSON. */
    struct wg_exporter_str (*id)(struct wg_exporter_ctx *);
    int32_t (*partition_id)(struct wg_exporter_ctx *);
    struct wg_exporter_str (*args_json)(struct wg_exporter_ctx *);
    /* Only in configure. RETRY if called elsewhere. */
    int32_t (*set_filter)(struct wg_exporter_ctx *, const struct wg_exporter_filter *);
    /* Running. Acknowledges everything up to `position`; takes effect after the call, and only if
     * it is greater than what was acknowledged before. metadata.ptr NULL = keep what is stored. */
    int32_t (*acknowledge)(struct wg_exporter_ctx *, int64_t position,
                           struct wg_exporter_str metadata);
    /* Running. Last acknowledged position as stored when the call began, -1 = none; stored
     * metadata, empty = none. */
    int64_t (*last_position)(struct wg_exporter_ctx *);
    struct wg_exporter_str (*metadata)(struct wg_exporter_ctx *);
    /* Running, but not in close. One-shot timer `timer` (any number of yours), delay_ns after this
     * call has returned; again = replaced. Less than a millisecond counts as one, or a timer could
     * stop virtual time; a negative delay does too, and is reported. A delay behind the end of time
     * never comes. Timers of an instance end with it. */
    int32_t (*schedule)(struct wg_exporter_ctx *, uint32_t timer, int64_t delay_ns);
    int32_t (*cancel)(struct wg_exporter_ctx *, uint32_t timer);
    /* Configure and running. Wall clock, epoch milliseconds. */
    int64_t (*now_ms)(struct wg_exporter_ctx *);
    /* Configure and running. Lets this call take `ns` longer, as blocking work would: the actor and
     * one of the broker's two I/O threads are busy until then. Negative = for ever (a hang): what
     * the plugin still does in this call has no effect, and the call is reported. */
    void (*spend)(struct wg_exporter_ctx *, int64_t ns);
    /* Any call. level: 0 error 1 warning 2 info 3 debug. An error logged by a failing configure is
     * the reason that the user reads. */
    void (*log)(struct wg_exporter_ctx *, int32_t level, struct wg_exporter_str text);
    /* export_record, with the record it was given: Zeebe's JSON; valid until the call returns. */
    struct wg_exporter_str (*record_json)(struct wg_exporter_ctx *,
                                          const struct wg_exporter_record *);
    /* Any call. A number in [0, bound) from this instance's own stream; 0 is the dullest. */
    uint32_t (*choose)(struct wg_exporter_ctx *, struct wg_exporter_str site, uint32_t bound);
    /* Running. The host's document sink for this exporter id: put stores a document for `position`
     * of this partition; it is durable once flush returned OK. RETRY when the sink fails or is
     * away. */
    int32_t (*sink_put)(struct wg_exporter_ctx *, int64_t position,
                        struct wg_exporter_str document);
    int32_t (*sink_flush)(struct wg_exporter_ctx *);
    /* Running. Appends to a real file below the run's output folder; durable once file_sync
     * returned OK. `position` names the record that the bytes belong to. `name` is a relative path
     * without "." and ".." parts; FATAL otherwise. */
    int32_t (*file_append)(struct wg_exporter_ctx *, struct wg_exporter_str name, int64_t position,
                           struct wg_exporter_str bytes);
    int32_t (*file_sync)(struct wg_exporter_ctx *, struct wg_exporter_str name);
    /* on_timer, while the record at `position` waits because its export_record answered
     * PENDING: result OK = taken over, RETRY = comes again after a back-off. FATAL if nothing waits
     * for it. */
    int32_t (*complete)(struct wg_exporter_ctx *, int64_t position, int32_t result);
    /* export_record, with the position of its record: this exporter does not store that
     * one, by its own rules, so nobody is to look for it in the sink. It still has to be
     * acknowledged, now or with later records. FATAL for another position. */
    int32_t (*skip)(struct wg_exporter_ctx *, int64_t position);
    /* Running. One exchange; OK = answered, with whatever status, RETRY = see the
     * outcome, FATAL = no valid request. It blocks in virtual time, as `spend` does, while the
     * world goes on: instances of other partitions are called meanwhile, so hold no lock across it.
     * If the broker dies meanwhile it answers RETRY, as all host functions do from then on: return,
     * and destroy follows. */
    int32_t (*http)(struct wg_exporter_ctx *, const struct wg_exporter_http_request *,
                    struct wg_exporter_http_response *);
    /* Running, but not in close. The same without waiting: on_timer is called with
     * `timer` when the exchange has ended. FATAL while that number has an exchange; RETRY when the
     * instance has 1024. `cancel` forgets the exchange, but does not call the request back; if it
     * had just ended, the timer may still come. Do not cancel in close, which ends all of them. */
    int32_t (*http_start)(struct wg_exporter_ctx *, const struct wg_exporter_http_request *,
                          uint32_t timer);
    /* Running. Takes the response and frees the number; results as of `http`. PENDING =
     * it has not ended yet, FATAL = the number has no exchange. */
    int32_t (*http_take)(struct wg_exporter_ctx *, uint32_t timer,
                         struct wg_exporter_http_response *);
    /* Any call. Adds to the counter `metric.ID.NAME` of the run's result, which all
     * instances of this exporter share. A name is up to 63 letters, digits, "_", "." and "-"; a run
     * has up to 256; `more` is not negative. */
    void (*metric)(struct wg_exporter_ctx *, struct wg_exporter_str name, int64_t more);
    /* Any call. The WG_EXPORTER_CAN_ bits of this broker. During an upgrade, brokers
     * differ. */
    uint32_t (*capabilities)(struct wg_exporter_ctx *);
    /* Any call. Declares that the plugin would use these capabilities, so that the user
     * learns of a missing one that the plugin works around. */
    void (*uses)(struct wg_exporter_ctx *, uint32_t capabilities);
    /* Any call. The text for a key; empty if the broker has none. */
    struct wg_exporter_str (*context)(struct wg_exporter_ctx *, uint32_t key);
    /* Only in configure. Of that value type (below 256) the instance takes only these
     * intents: bit n accepts number n. Intents from 64 on pass only a mask with all bits. */
    int32_t (*accept_intents)(struct wg_exporter_ctx *, uint32_t value_type, uint64_t intents);
    /* Only in configure. Declares that unknown args are an error, and names those that
     * it has found (empty = none). RETRY: there is one, and configure fails whatever it returns. */
    int32_t (*strict_args)(struct wg_exporter_ctx *, struct wg_exporter_str unknown);
    /* Only in open. OK = all records after `position` (-1 = the whole log) come again,
     * even acknowledged ones, provided that open succeeds. RETRY = refused, because some of them
     * have been compacted; nothing changes. The stored position stays where it is. */
    int32_t (*request_replay)(struct wg_exporter_ctx *, int64_t position);
    /* Only in purge. Deletes this exporter id's files, and its documents in the sink. */
    int32_t (*sink_clear)(struct wg_exporter_ctx *);
};

/* What a plugin offers. Every function gets the instance that create() made. */
struct wg_exporter_plugin {
    uint32_t struct_size;
    uint32_t abi_major;
    uint32_t abi_minor;
    uint32_t reserved;
    const char *name;    /* NUL-terminated, for messages */
    const char *version; /* NUL-terminated */
    /* A new instance, or NULL. Must be cheap: startup validation makes one and throws it away. */
    void *(*create)(const struct wg_exporter_host *host, struct wg_exporter_ctx *ctx);
    void (*destroy)(void *instance);
    /* Checks args, sets the filter. Called on leaders and followers. Anything but OK fails broker
     * start, or later the director: it ends all its instances and starts anew after a back-off. */
    int32_t (*configure)(void *instance);
    /* Called before the first record, on leaders only. Not OK: what it acknowledged or scheduled is
     * void. The director fails, and begins anew with other instances; or (Zeebe 8.6: quirk
     * failed-open-is-tried-again) the same instance is opened again after 2, 4, 8, 10, 10 ... s,
     * and nobody gets a record before all are open. So what open had made before it failed is to be
     * used or released. */
    int32_t (*open)(void *instance);
    /* One record, in log order. OK = taken over (not: acknowledged). RETRY or FATAL = comes again,
     * after 2, 4, 8, 10, 10 ... s, for ever; nobody gets the next record before. */
    int32_t (*export_record)(void *instance, const struct wg_exporter_record *record);
    /* A timer is due. Not OK: the director fails. May be NULL. */
    int32_t (*on_timer)(void *instance, uint32_t timer);
    /* Last call before destroy when the instance was opened; errors are ignored. A broker that dies
     * calls neither. Later versions of Zeebe 8.6 also close instances that were never opened (quirk
     * unopened-exporters-are-closed). */
    int32_t (*close)(void *instance);
    /* May be NULL. The last filter, called before each export_record and with the same
     * host functions. OK = export it. FILTERED = it is skipped like a record that the filter of
     * configure rejects. Anything else counts as the result of export_record. */
    int32_t (*accept_record)(void *instance, const struct wg_exporter_record *record);
    /* May be NULL. Deletes all that this exporter has stored, in all partitions, but
     * keeps schemas; it may be repeated. The instance gets configure, purge and close, but no open.
     * Of the functions for running instances, purge and that close may use now_ms, spend,
     * http, sink_flush and sink_clear. */
    int32_t (*purge)(void *instance);
};

/* The exported symbol: the plugin's description, or NULL if it cannot work with this host. */
typedef const struct wg_exporter_plugin *(*wg_exporter_entry)(uint32_t host_abi_major,
                                                             uint32_t host_abi_minor);
/* To be defined by a shared object; it must be visible. */
#if defined(__GNUC__)
#define WG_EXPORTER_PUBLIC __attribute__((visibility("default")))
#else
#define WG_EXPORTER_PUBLIC
#endif
WG_EXPORTER_PUBLIC const struct wg_exporter_plugin *waggle_exporter(uint32_t host_abi_major,
                                                                    uint32_t host_abi_minor);

#ifdef __cplusplus
}
#endif

#endif
