/* Events that a fault can wait for (`after:`) and an expectation can ask for (`reached:`). The
 * numbers are what struct sim_fault_options.event holds; the runner counts occurrences from t = 0
 * on, that is after warm-up. */
#ifndef SIM_SCENARIO_TRIGGER_TABLE_H
#define SIM_SCENARIO_TRIGGER_TABLE_H

#include <stdbool.h>
#include <stdint.h>

/* name, text, belongs to an exporter, what happened */
#define SIM_TRIGGER_MAP(X)                                                                         \
    X(EXPORTER_EXPORT, "exporter.export", true, "a record was delivered to an exporter")           \
    X(EXPORTER_ACK, "exporter.ack", true, "an exporter acknowledged a position")                   \
    X(EXPORTER_FLUSH, "exporter.flush", true, "a sink made an exporter's documents durable")       \
    X(EXPORTER_ERROR, "exporter.error", true, "an export call failed")                             \
    X(SNAPSHOT_TAKEN, "snapshot.taken", false,                                                     \
      "a replica persisted a snapshot that it took itself")                                        \
    X(SNAPSHOT_RECEIVED, "snapshot.received", false,                                               \
      "a replica persisted a snapshot that it received")                                           \
    X(SNAPSHOT_CHUNK, "snapshot.chunk", false, "a leader sent a chunk of a snapshot")              \
    X(ROLE_LEADER, "role.leader", false, "a replica became leader")                                \
    X(LOG_COMPACTED, "log.compacted", false, "a replica deleted segments of its log")              \
    X(DIRECTOR_RESTARTED, "director.restarted", false,                                             \
      "an exporter director started in active mode")                                               \
    X(FAULT_BEGIN, "fault.begin", false, "a fault began")                                          \
    X(BROKER_RESTART, "broker.restart", false, "a broker restarted")                               \
    X(PROCESSING_PAUSED, "processing.paused", false,                                               \
      "a replica paused processing, because its disk was full or an operator asked")               \
    X(PROCESSING_RESUMED, "processing.resumed", false, "a replica resumed processing")             \
    X(EXPORTING_PAUSED, "exporting.paused", false,                                                 \
      "a running exporter director was paused or soft-paused")                                     \
    X(PARTITION_FAILED, "partition.failed", false, "a replica, or its leader role, failed")        \
    X(DISK_SYNC_LOST, "disk.syncLost", false,                                                      \
      "a failed sync lost written data, which no later sync will store")                           \
    X(BROKER_REFUSED, "broker.refused", false,                                                     \
      "a broker did not start: another process holds its data directory")                          \
    X(SNAPSHOT_STORING, "snapshot.storing", false,                                                 \
      "a replica started taking a snapshot (ends with snapshot.taken)")                            \
    X(SNAPSHOT_INSTALLING, "snapshot.installing", false,                                           \
      "a replica started persisting a received snapshot (ends with snapshot.received)")            \
    X(LOG_COMPACTING, "log.compacting", false,                                                     \
      "a replica started compacting its log (ends with log.compacted)")                            \
    X(CHECKPOINT_CREATED, "checkpoint.created", false,                                             \
      "a partition's leader created the checkpoint of a backup")                                   \
    X(CHECKPOINT_CREATING, "checkpoint.creating", false,                                           \
      "a leader started creating a checkpoint (ends with checkpoint.created)")                     \
    X(BACKUP_STARTED, "backup.started", false, "a leader began to store a backup")                 \
    X(BACKUP_COMPLETED, "backup.completed", false, "a partition's backup is complete")             \
    X(BACKUP_FAILED, "backup.failed", false, "a partition's backup failed")                        \
    X(BACKUP_RESTORING, "backup.restoring", false,                                                 \
      "a restore on that broker's machine has sent a request to the backup store")                 \
    X(BACKUP_RESTORED, "backup.restored", false, "all brokers have been restored and start")       \
    X(HTTP_SENT, "http.sent", true, "an exporter's request has left its broker")                   \
    X(HTTP_ARRIVED, "http.arrived", true,                                                          \
      "a request has reached the sink but has not yet taken effect")                               \
    X(HTTP_SERVED, "http.served", true, "a request has taken effect but has no response yet")      \
    X(HTTP_ANSWERED, "http.answered", true, "a response has reached its exporter")                 \
    X(HTTP_UNANSWERED, "http.unanswered", true,                                                    \
      "a request was rejected, lost its connection or timed out")                                  \
    X(FILE_OPERATION, "file.operation", true, "an exporter is about to change or sync a file")     \
    X(FILE_WRITE, "file.write", true, "an exporter is about to write to a file")                   \
    X(FILE_SYNC, "file.sync", true, "an exporter is about to sync a file")                         \
    X(TCP_CONNECT, "tcp.connect", true, "an exporter has connected to its proxy")                  \
    X(TCP_REQUEST, "tcp.request", true, "the proxy is about to forward a request")                 \
    X(TCP_RESPONSE, "tcp.response", true, "the proxy is about to forward a response")              \
    X(SINK_FAULT, "sink.fault", true, "a fault has hit an operation on an exporter's sink")        \
    X(FILE_NEW_KIND, "file.newKind", true,                                                         \
      "an exporter is about to do a kind of file operation for the first time")                    \
    X(DB_CONNECT, "db.connect", true, "the proxy is about to forward a login to a database")       \
    X(DB_READ, "db.read", true, "the proxy is about to forward a query to a database")             \
    X(DB_WRITE, "db.write", true, "the proxy is about to forward a write to a database")           \
    X(DB_COMMIT, "db.commit", true, "the proxy is about to forward a commit to a database")        \
    X(DB_NEW_KIND, "db.newKind", true,                                                             \
      "the proxy is about to forward a kind of statement for the first time")                      \
    X(HTTP_NEW_KIND, "http.newKind", true,                                                         \
      "a kind of request has left an exporter's broker for the first time")                       \
    X(THREAD_STALLED, "thread.stalled", false, "a thread stalled, for example at a delay point")   \
    X(FILE_LOCK, "file.lock", true, "an exporter is about to lock a SQLite file for writing")

enum sim_trigger_event {
#define SIM_TRIGGER_ENUM(name, text, exporter, what) SIM_TRIGGER_##name,
    SIM_TRIGGER_MAP(SIM_TRIGGER_ENUM)
#undef SIM_TRIGGER_ENUM
    SIM_TRIGGER_COUNT
};

/* A record was committed. Only `after.record` waits for this, so it is not listed or counted. */
#define SIM_TRIGGER_RECORD SIM_TRIGGER_COUNT

struct sim_trigger_row {
    const char *name;
    bool of_exporter; /* `exporter:` may narrow it */
    const char *what;
};

static inline bool sim_trigger_has_partition(uint32_t event) {
    return event != SIM_TRIGGER_FAULT_BEGIN && event != SIM_TRIGGER_BROKER_RESTART &&
           event != SIM_TRIGGER_DISK_SYNC_LOST && event != SIM_TRIGGER_BROKER_REFUSED &&
           event != SIM_TRIGGER_BACKUP_RESTORING && event != SIM_TRIGGER_BACKUP_RESTORED &&
           event != SIM_TRIGGER_THREAD_STALLED;
}

static inline bool sim_trigger_is_of_database(uint32_t event) {
    return event >= SIM_TRIGGER_DB_CONNECT && event <= SIM_TRIGGER_DB_NEW_KIND;
}

static inline bool sim_trigger_is_of_files(uint32_t event) {
    return (event >= SIM_TRIGGER_FILE_OPERATION && event <= SIM_TRIGGER_FILE_SYNC) ||
           event == SIM_TRIGGER_FILE_NEW_KIND || event == SIM_TRIGGER_FILE_LOCK;
}

/* Whether an isolated exporter stands still at the event until the faults that wait for it have
 * begun. */
static inline bool sim_trigger_holds_exporter(uint32_t event) {
    return event == SIM_TRIGGER_EXPORTER_ACK || sim_trigger_is_of_files(event) ||
           (event >= SIM_TRIGGER_TCP_CONNECT && event <= SIM_TRIGGER_TCP_RESPONSE) ||
           sim_trigger_is_of_database(event);
}

/* Row `event`; valid for event <= SIM_TRIGGER_RECORD. */
const struct sim_trigger_row *sim_trigger_row(uint32_t event);
/* Number of the event called `name`, or -1. */
int sim_trigger_find(const char *name);

#endif
