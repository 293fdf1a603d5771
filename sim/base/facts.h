/* World facts: what the simulated world saw happen, as small typed records. The accused (engine,
 * plugin) does not write them. Judges decide on these; the run hash covers them. */
#ifndef SIM_WORLD_FACTS_H
#define SIM_WORLD_FACTS_H

#include "waggle/buf.h"
#include "waggle/ids.h"

#include <stdint.h>

/* kind and the meaning of a..d and of ptr/len */
#define SIM_FACT_MAP(X)                                                                            \
    X(PHASE)             /* a=enum sim_phase begins */                                             \
    X(BROKER_START)      /* node; a=incarnation b=bit per exporter that is not configured c=enum   \
                            wg_zeebe_version d=number of upgrades that the broker has had */       \
    X(BROKER_END)        /* node; a=incarnation b=enum sim_end: kill, stop, power loss */          \
    X(MESSAGE_SENT)      /* node=from; a=to b=kind c=digest; ptr=struct wg_message, len 0 */       \
    X(MESSAGE_DELIVERED) /* node=to; a=from b=kind c=digest; ptr=the same */                       \
    X(MESSAGE_LOST)      /* node=from; a=to b=kind c=enum sim_loss */                              \
    X(DISK_OPEN)       /* node; a=file number; ptr=path: from now on the number names that path */ \
    X(DISK_WRITE)      /* node; a=file b=offset c=change number of the file; ptr=bytes: in the     \
                          cache, not durable */                                                    \
    X(DISK_RESIZE)     /* node; a=file b=new size c=change number of the file */                   \
    X(DISK_SYNCED)     /* node; a=file b=change number: all its writes and resizes up to that one  \
                          (those before the sync was asked for) are durable now */                 \
    X(DISK_RENAMED)    /* node; ptr=from path NUL to path */                                       \
    X(DISK_REMOVED)    /* node; a=file; ptr=path */                                                \
    X(DISK_POWER_LOST) /* node: what was not durable may be gone or torn; read the disk again */   \
    X(DISK_DAMAGED)    /* node; a=file b=offset; ptr=path where a fault changed stored bytes, none \
                          where a failed sync lost them: read the disk again */                    \
    X(PLUGIN_CALL)     /* node, partition; a=instance b=exporter c=enum wg_plugin_call_kind        \
                          d=position (export); ptr=stored metadata (open), or                      \
                          struct wg_record, len 0 (export) */                                      \
    X(PLUGIN_RETURN)   /* node, partition; a=instance b=exporter c=kind<<8|enum wg_plugin_result   \
                          d=position; PENDING: another return tells the answer */                  \
    X(PLUGIN_ACK)      /* node, partition; a=instance b=exporter c=position (from inside a call);  \
                          ptr=metadata, NULL = none or empty */                                    \
    X(PLUGIN_FILTER)   /* node, partition; a=instance b=exporter; ptr=struct wg_record_filter */   \
    X(PLUGIN_BREACH) /* node, partition; a=instance b=exporter c=enum sim_breach d=value; ptr=what \
                        it did, a phrase: the plugin broke the rules of exporter.h */              \
    X(SINK_PUT)      /* partition; a=exporter b=position c=content hash d=instance */              \
    X(SINK_DURABLE)  /* partition; a=exporter b=position c=content hash: each put made durable */  \
    X(REQUEST)       /* a=request id b=client c=value type<<8|intent d=key; partition */           \
    X(REPLY)         /* a=request id b=client c=record type<<16|value type<<8|intent, or           \
                        SIM_REPLY_ERROR|error code; d=key; ptr=value */                            \
    X(REQUEST_TIMEOUT) /* a=request id b=client: the outcome is unknown */                         \
    X(FAULT_BEGIN)     /* node=target; a=fault number b=kind c=target node (or ~0) d=enum          \
                          sim_fault_harm bits: what it does to the target's work */                \
    X(FAULT_END)       /* node=target; a=fault number b=kind d=as at the beginning */              \
    X(ADMIN)          /* node, partition; a=request id b=enum wg_admin_kind: asked of a replica */ \
    X(ADMIN_DONE)     /* node, partition; a=request id b=kind c=wg_status: it answered */          \
    X(DISK_SPACE)     /* node; a=free bytes b=enum sim_space bits: a watermark was crossed */      \
    X(DISK_ERROR)     /* node; a=file b=enum sim_disk_call c=wg_status: a fault made it fail */    \
    X(CLOCK)          /* node; a=wall clock minus true time in ms (signed) b=drift in ppm (signed) \
                         from now on */                                                            \
    X(BROKER_PAUSED)  /* node; a=incarnation: the process stands still (SIGSTOP) */                \
    X(BROKER_RESUMED) /* node; a=incarnation */                                                    \
    X(DISK_WIPED)     /* node: the data directory is empty now, or, if partition is not 0, what    \
                         belongs to that one; each file was reported as removed before */          \
    X(BROKER_REFUSED) /* node; a=incarnation it would have had: a second process found the data    \
                         directory locked by the one that runs, and did not start; ptr=why */      \
    X(BROKER_OLD_END) /* node; a=incarnation b=enum sim_end: of a process that ran on beside a     \
                         newer one */                                                              \
    X(DISK_REFUSED)   /* node; a=file b=enum sim_disk_call c=bytes it would have grown by d=free   \
                         bytes: there was no room for that */                                      \
    X(OBJECT)         /* node, partition; a=enum wg_store_call_kind b=enum wg_store_result c=bytes \
                         d=digest of them; ptr=name: the store of backups has done that */         \
    X(RESTORED)    /* a=id of the backup: all disks were exchanged, and the new ones hold what it  \
                      held. What was committed behind its checkpoint never happened. 0: a purge    \
                      has emptied the partitions, and kept the exporters' settings; or, if b=1, all\
                      volumes were deleted */                                                      \
    X(PLUGIN_SKIP) /* node, partition; a=instance b=exporter c=position: the exporter does not     \
                      store the record that it was given */                                        \
    X(STORAGE)     /* node whose process has died, partition; a=exporter b=entries c=hash of them; \
                      ptr=struct sim_stored of each, len 0: an exporter's own storage has them */  \
    X(SINK_RESTORED) /* partition; a=exporter b=position (signed) of the last record that the sink \
                        has now, -1 = none: it was restored from a dump */                         \
    X(HTTP)        /* node, partition; a=number of the exchange b=exporter c=enum sim_http_moment  \
                      d=bytes sent (SENT), status (SERVED), outcome<<16|status (ENDED) */          \
    X(SINK_HOLDS)  /* partition; a=exporter b=position c=content hash, 0 = not to be compared      \
                      d=enum sim_holding: what a service has done with a record */         \
    X(WRITE_LIMIT) /* node; a=records per second, 0 = no limit b=the broker's wall clock in ms: an \
                      operator has changed the limit until the process ends */                     \
    X(PLUGIN_CONTRACT) /* node, partition; a=instance b=exporter c=enum sim_contract_event */

enum sim_fact_kind {
#define SIM_FACT_ENUM(name) SIM_FACT_##name,
    SIM_FACT_MAP(SIM_FACT_ENUM)
#undef SIM_FACT_ENUM
    SIM_FACT_COUNT
};

/* Set in `c` of a REPLY that carries an error code instead of a record. */
#define SIM_REPLY_ERROR (1ull << 32)
/* Set besides when it is the limit of requests in flight that is exhausted: upstream's message tells
 * that from a full disk. */
#define SIM_REPLY_OVER_LIMIT (1ull << 33)

enum sim_phase {
    SIM_PHASE_WARMUP,
    SIM_PHASE_CHAOS,
    SIM_PHASE_HEAL,
    SIM_PHASE_VERIFY,
    SIM_PHASE_END,
    SIM_PHASE_LIVENESS /* optional, between CHAOS and HEAL; traces show these numbers */
};
enum sim_end { SIM_END_KILL, SIM_END_STOP, SIM_END_POWER_LOSS, SIM_END_PANIC };
/* Rules of exporter.h that a plugin can break. */
enum sim_breach {
    SIM_BREACH_PHASE,    /* a host function at a time when it is not allowed */
    SIM_BREACH_RESULT,   /* d=the answer, which is no result of that call */
    SIM_BREACH_FATAL,    /* d=position or 0: the plugin gave up; the host did not */
    SIM_BREACH_ACK,      /* d=position, which is negative */
    SIM_BREACH_LIMIT,    /* d=what it asked for: too many actions in a call, too much metadata */
    SIM_BREACH_ARGUMENT, /* d=value: of a host function, refused or bent */
    SIM_BREACH_FORK,
    /* Special cases. The low byte is the kind above, which is the fact's `c`; its `more` has the
     * whole value. */
    SIM_BREACH_TOO_MANY_ACTIONS = 1 << 8 | SIM_BREACH_LIMIT,
    SIM_BREACH_METADATA_TOO_LARGE = 2 << 8 | SIM_BREACH_LIMIT,
    SIM_BREACH_INVALID_FILTER = 3 << 8 | SIM_BREACH_ARGUMENT,
    SIM_BREACH_INVALID_DELAY = 4 << 8 | SIM_BREACH_ARGUMENT,
    SIM_BREACH_NOTHING_PENDING = 5 << 8 | SIM_BREACH_ARGUMENT,
    SIM_BREACH_WRONG_RECORD_SKIPPED = 6 << 8 | SIM_BREACH_ARGUMENT,
    SIM_BREACH_WRONG_RECORD_JSON = 7 << 8 | SIM_BREACH_ARGUMENT,
    SIM_BREACH_INVALID_FILE_NAME = 8 << 8 | SIM_BREACH_ARGUMENT,
    SIM_BREACH_INVALID_HTTP_REQUEST = 9 << 8 | SIM_BREACH_ARGUMENT,
    SIM_BREACH_INVALID_HTTP_RESPONSE = 10 << 8 | SIM_BREACH_ARGUMENT,
    SIM_BREACH_EXCHANGE_IN_USE = 11 << 8 | SIM_BREACH_ARGUMENT,
    SIM_BREACH_TOO_MANY_METRICS = 12 << 8 | SIM_BREACH_ARGUMENT,
    SIM_BREACH_INVALID_METRIC = 13 << 8 | SIM_BREACH_ARGUMENT,
    SIM_BREACH_NO_TIMEOUT = 14 << 8 | SIM_BREACH_LIMIT,
    SIM_BREACH_MISCONFIGURED = 15 << 8 | SIM_BREACH_RESULT,
    SIM_BREACH_BACKLOG = 20 << 8 | SIM_BREACH_LIMIT,
    SIM_BREACH_RESOURCES = 21 << 8 | SIM_BREACH_LIMIT,
    SIM_BREACH_UNOPENED_CLOSE = 22 << 8 | SIM_BREACH_RESULT,
    SIM_BREACH_UNKNOWN_ARGUMENT = 23 << 8 | SIM_BREACH_RESULT,
    SIM_BREACH_LICENSE_KEY = 24 << 8 | SIM_BREACH_ARGUMENT,
    SIM_BREACH_DATABASE_FORGOTTEN = 25 << 8 | SIM_BREACH_ARGUMENT,
    SIM_BREACH_CLOSE_BLOCKS = 30 << 8 | SIM_BREACH_LIMIT,
    SIM_BREACH_MEMORY_GROWS = 31 << 8 | SIM_BREACH_LIMIT,
    SIM_BREACH_STACK_GROWS = 32 << 8 | SIM_BREACH_LIMIT,
    SIM_BREACH_RETRY_GROWS = 33 << 8 | SIM_BREACH_LIMIT,
    SIM_BREACH_RETRY_STORM = 34 << 8 | SIM_BREACH_LIMIT,
    SIM_BREACH_BACK_OFF_GROWS = 35 << 8 | SIM_BREACH_LIMIT,
    SIM_BREACH_ERROR_LEAK = 40 << 8 | SIM_BREACH_LIMIT,
};
/* What an exporter has done with the contract of newer versions of Zeebe. */
enum sim_contract_event {
    SIM_CONTRACT_MISSING, /* d=index of a capability that the broker lacks; ptr=a clause */
    SIM_CONTRACT_INTENTS, /* d=value type; ptr=uint64_t, a bit for each intent that it rejects */
    SIM_CONTRACT_REPLAY_GRANTED, /* d=position; it takes effect if the open succeeds */
    SIM_CONTRACT_REPLAY_REFUSED, /* d=position */
    SIM_CONTRACT_REOPEN,         /* the export that returns next has asked for it */
    SIM_CONTRACT_PURGED,         /* d=records that its sink still has */
    SIM_CONTRACT_PURGE_FAILED    /* d=0 the first time, 1 when repeated; ptr=its error, if any */
};
enum sim_http_moment { SIM_HTTP_SENT, SIM_HTTP_ARRIVED, SIM_HTTP_SERVED, SIM_HTTP_ENDED };
enum sim_holding {
    SIM_HOLD_ADDED,       /* one copy more */
    SIM_HOLD_REPLACED,    /* in the place of its earlier copy, if there was one */
    SIM_HOLD_DROPPED,     /* answered for, but taken for a duplicate and not stored */
    SIM_HOLD_OVERWRITTEN, /* one copy less: another record has taken its place */
    SIM_HOLD_DELETED,     /* one copy less: an exporter asked for that */
    SIM_HOLD_FORGOTTEN,   /* one copy less: by a fault of the service */
    SIM_HOLD_UNREAD,      /* one copy less: pushed out before its reader came */
    SIM_HOLD_EXPIRED      /* one copy less, as was intended: no loss */
};
enum sim_loss { SIM_LOSS_RANDOM, SIM_LOSS_PARTITION, SIM_LOSS_DOWN };

/* What a fault does to the work of its target. */
enum sim_fault_harm {
    SIM_HARM_HOLDS_UP = 1,  /* the process stands still or is slow, timers are late */
    SIM_HARM_LATE_NOTES = 2 /* what its threads tell each other comes late */
};
#define SIM_LATEST_NOTE WG_SECOND /* by no more than this */

/* Watermarks that the free space lies below. */
enum sim_space { SIM_SPACE_NO_PROCESSING = 1, SIM_SPACE_NO_REPLICATION = 2 };
enum sim_disk_call {
    SIM_CALL_OPEN,
    SIM_CALL_WRITE,
    SIM_CALL_READ,
    SIM_CALL_SYNC, /* of a file or a directory (file 0) */
    SIM_CALL_RESIZE,
    SIM_CALL_NAME, /* create, rename, remove */
    SIM_CALL_COUNT
};

/* An entry in the storage of an exporter; those of a fact are in order of their positions. */
struct sim_stored {
    int64_t partition;
    wg_position position;
};

struct sim_fact {
    uint32_t kind; /* enum sim_fact_kind */
    wg_node_id node;
    wg_partition_id partition;
    uint32_t len; /* of the bytes at `ptr` */
    wg_time at;
    uint64_t a, b, c, d;
    const void *ptr; /* valid during the call */
    uint64_t digest; /* sim_fact_digest of the bytes where it is known already, else 0 */
    /* For judges only, not part of the hash. REPLY with a rejection: its type; DISK_RESIZE of an
     * empty file: bytes that were free before, + 1; MESSAGE_SENT: its bytes; OBJECT: 1 = the store
     * has damaged what it was given, or what it answered; FAULT_BEGIN, FAULT_END: its
     * exporter + 1; DISK_WRITE: a number that only writes of these very bytes have, 0 = none;
     * PLUGIN_BREACH: enum sim_breach; BROKER_START: 1 = an older process still runs; PLUGIN_ACK:
     * 1 = with metadata, even if it is empty; ADMIN: the ID of its backup; WRITE_LIMIT: 1 = with a
     * ramp or throttling; PLUGIN_RETURN: the time that the call still takes after `at`;
     * MESSAGE_LOST: 1 = its link has a fault. */
    uint64_t more;
};

/* DISK_WRITE facts in a row: whole buffers with their digests, each right behind the last. */
struct sim_writes {
    wg_node_id node;
    wg_time at;
    uint64_t file, offset, change;     /* a, b and c of the next one */
    struct wg_buf *const *next, *const *end;
};

/* Takes the next one out. */
static inline struct sim_fact sim_writes_take(struct sim_writes *writes) {
    const struct wg_buf *buf = *writes->next++;
    writes->offset += buf->len;
    return (struct sim_fact){.kind = SIM_FACT_DISK_WRITE,
                             .node = writes->node,
                             .len = buf->len,
                             .at = writes->at,
                             .a = writes->file,
                             .b = writes->offset - buf->len,
                             .c = writes->change++,
                             .ptr = buf->bytes,
                             .digest = buf->digest,
                             .more = buf->identity};
}

#endif
