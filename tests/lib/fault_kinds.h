/* All faults with their numbers, which stay as they are for good: they order what the nemesis draws
 * from, and stand in facts and so in run hashes. A new fault is added at the end; its row says the
 * same number. */
#ifndef TESTS_LIB_FAULT_KINDS_H
#define TESTS_LIB_FAULT_KINDS_H

#define FAULT_KINDS(X)                                                                             \
    X(BROKER_KILL, "broker.kill")                                                                  \
    X(BROKER_STOP, "broker.stop")                                                                  \
    X(BROKER_POWER_LOSS, "broker.powerLoss")                                                       \
    X(CLUSTER_POWER_LOSS, "cluster.powerLoss")                                                     \
    X(NETWORK_PARTITION, "network.partition")                                                      \
    X(NETWORK_LOSS, "network.loss")                                                                \
    X(NETWORK_DUPLICATE, "network.duplicate")                                                      \
    X(NETWORK_REORDER, "network.reorder")                                                          \
    X(NETWORK_LATENCY, "network.latency")                                                          \
    X(DISK_TORN_WRITES, "disk.tornWrites")                                                         \
    X(EXPORTER_ERROR, "exporter.error")                                                            \
    X(SINK_DOWN, "sink.down")                                                                      \
    X(SINK_SLOW, "sink.slow")                                                                      \
    X(NETWORK_CLOG, "network.clog")                                                                \
    X(NETWORK_FLAP, "network.flap")                                                                \
    X(BROKER_PAUSE, "broker.pause")                                                                \
    X(BROKER_SLOW, "broker.slow")                                                                  \
    X(BROKER_WIPE, "broker.wipe")                                                                  \
    X(DISK_SLOW, "disk.slow")                                                                      \
    X(DISK_FULL, "disk.full")                                                                      \
    X(DISK_WRITE_ERROR, "disk.writeError")                                                         \
    X(DISK_SYNC_ERROR, "disk.syncError")                                                           \
    X(DISK_READ_ERROR, "disk.readError")                                                           \
    X(DISK_BIT_ROT, "disk.bitRot")                                                                 \
    X(DISK_MISDIRECTED_WRITE, "disk.misdirectedWrite")                                             \
    X(CLOCK_JUMP, "clock.jump")                                                                    \
    X(CLOCK_DRIFT, "clock.drift")                                                                  \
    X(EXPORTING_PAUSE, "exporting.pause")                                                          \
    X(EXPORTING_SOFT_PAUSE, "exporting.softPause")                                                 \
    X(PROCESSING_PAUSE, "processing.pause")                                                        \
    X(CLUSTER_REBALANCE, "cluster.rebalance")                                                      \
    X(BROKER_DUPLICATE, "broker.duplicate")                                                        \
    X(EXPORTER_DISABLE, "exporter.disable")                                                        \
    X(EXPORTER_UNCONFIGURE, "exporter.unconfigure")                                                \
    X(NETWORK_MESSAGE_LOSS, "network.messageLoss")                                                 \
    X(BROKER_POWER_LOSS_AT_WORK, "broker.powerLossAtWork")                                         \
    X(BROKER_LATE_NOTES, "broker.lateNotes")                                                       \
    X(STORE_SLOW, "store.slow")                                                                    \
    X(STORE_BUSY, "store.busy")                                                                    \
    X(STORE_AWAY, "store.away")                                                                    \
    X(STORE_ANSWER_LOSS, "store.answerLoss")                                                       \
    X(STORE_BROKEN_UPLOAD, "store.brokenUpload")                                                   \
    X(STORE_DAMAGE, "store.damage")                                                                \
    X(STORE_DENIED, "store.denied")                                                                \
    X(STORE_NO_BUCKET, "store.noBucket")                                                           \
    X(SERVICE_REFUSED, "service.refused")                                                          \
    X(SERVICE_RESET, "service.reset")                                                              \
    X(SERVICE_BLACK_HOLE, "service.blackHole")                                                     \
    X(SERVICE_SLOW, "service.slow")                                                                \
    X(SERVICE_ANSWER_LOSS, "service.answerLoss")                                                   \
    X(SERVICE_BUSY, "service.busy")                                                                \
    X(SERVICE_TOO_LARGE, "service.tooLarge")                                                       \
    X(SERVICE_ERROR, "service.error")                                                              \
    X(SERVICE_DENIED, "service.denied")                                                            \
    X(SERVICE_TRUNCATED, "service.truncated")                                                      \
    X(SERVICE_ITEM_BUSY, "service.itemBusy")                                                       \
    X(SERVICE_ITEM_ERROR, "service.itemError")                                                     \
    X(SERVICE_MAPPING_ERROR, "service.mappingError")                                               \
    X(SERVICE_READ_ONLY, "service.readOnly")                                                       \
    X(SERVICE_NO_AUTO_CREATE, "service.noAutoCreate")                                              \
    X(SERVICE_DOCUMENT_MISSING, "service.documentMissing")                                         \
    X(SERVICE_VERSION_CONFLICT, "service.versionConflict")                                         \
    X(SERVICE_TEMPLATE_REFUSED, "service.templateRefused")                                         \
    X(SERVICE_NOT_ACKNOWLEDGED, "service.notAcknowledged")                                         \
    X(SERVICE_LATE_REFRESH, "service.lateRefresh")                                                 \
    X(SERVICE_RESTART, "service.restart")                                                          \
    X(SERVICE_RESTORE, "service.restore")                                                          \
    X(SERVICE_TEMPLATE_LOSS, "service.templateLoss")                                               \
    X(SERVICE_EXPIRE, "service.expire")                                                            \
    X(SERVICE_ROLLOVER, "service.rollover")                                                        \
    X(FILE_ERROR, "file.error")                                                                    \
    X(FILE_SHORT_WRITE, "file.shortWrite")                                                         \
    X(FILE_SYNC_ERROR, "file.syncError")                                                           \
    X(TCP_REFUSE, "tcp.refuse")                                                                    \
    X(TCP_RESET, "tcp.reset")                                                                      \
    X(TCP_RESPONSE_LOSS, "tcp.responseLoss")                                                       \
    X(TCP_STALL, "tcp.stall")                                                                      \
    X(TCP_LATE_REQUEST, "tcp.lateRequest")                                                         \
    X(TCP_HALF_OPEN, "tcp.halfOpen")                                                               \
    X(SERVICE_PARTIAL_FAILURE, "service.partialFailure")                                           \
    X(SERVICE_UNEVEN_REFRESH, "service.unevenRefresh")                                             \
    X(BROKER_THREAD_STALL, "broker.threadStall")                                                   \
    X(PROCESSING_ERROR, "processing.error")                                                        \
    X(CLIENT_UNKNOWN_KEYS, "client.unknownKeys")                                                   \
    X(DISK_CALL_ERROR, "disk.callError")                                                           \
    X(BROKER_CRASH_AT_CALL, "broker.crashAtCall")                                                  \
    X(SERVICE_REDIRECT, "service.redirect")                                                        \
    X(SERVICE_GATEWAY_ERROR, "service.gatewayError")                                               \
    X(SERVICE_MALFORMED, "service.malformed")                                                      \
    X(DB_ERROR, "db.error")                                                                        \
    X(DB_READ_ONLY, "db.readOnly")                                                                 \
    X(DB_SHUTDOWN, "db.shutdown")                                                                  \
    X(DB_OVERLOADED, "db.overloaded")                                                              \
    X(DB_REWIND, "db.rewind")                                                                      \
    X(FILE_LOCKED, "file.locked")

enum {
#define FAULT_KIND(kind, name) SIM_FAULT_##kind,
    FAULT_KINDS(FAULT_KIND)
#undef FAULT_KIND
    SIM_FAULT_KIND_COUNT
};

#endif
