/* The faults of released versions, in the order of their numbers, on which users' seeds depend. */
#ifndef TESTS_LIB_RELEASED_FAULTS_H
#define TESTS_LIB_RELEASED_FAULTS_H

static const char *const released_faults[] = {
    "broker.kill", "broker.stop", "broker.powerLoss", "cluster.powerLoss", "network.partition",
    "network.loss", "network.duplicate", "network.reorder", "network.latency", "disk.tornWrites",
    "exporter.error", "sink.down", "sink.slow", "network.clog", "network.flap", "broker.pause",
    "broker.slow", "broker.wipe", "disk.slow", "disk.full", "disk.writeError", "disk.syncError",
    "disk.readError", "disk.bitRot", "disk.misdirectedWrite", "clock.jump", "clock.drift",
    "exporting.pause", "exporting.softPause", "processing.pause", "cluster.rebalance",
    "broker.duplicate", "exporter.disable", "exporter.unconfigure", "network.messageLoss",
    "broker.powerLossAtWork", "broker.lateNotes", "store.slow", "store.busy", "store.away",
    "store.answerLoss", "store.brokenUpload", "store.damage", "store.denied", "store.noBucket",
    "service.refused", "service.reset", "service.blackHole", "service.slow", "service.answerLoss",
    "service.busy", "service.tooLarge", "service.error", "service.denied", "service.truncated",
    "service.itemBusy", "service.itemError", "service.mappingError", "service.readOnly",
    "service.noAutoCreate", "service.documentMissing", "service.versionConflict",
    "service.templateRefused", "service.notAcknowledged", "service.lateRefresh", "service.restart",
    "service.restore", "service.templateLoss", "service.expire", "service.rollover", "file.error",
    "file.shortWrite", "file.syncError", "tcp.refuse", "tcp.reset", "tcp.responseLoss", "tcp.stall",
    "tcp.lateRequest", "tcp.halfOpen", "service.partialFailure", "service.unevenRefresh",
    "broker.threadStall", "processing.error", "client.unknownKeys", "disk.callError",
    "broker.crashAtCall", "service.redirect", "service.gatewayError", "service.malformed",
    "db.error", "db.readOnly", "db.shutdown", "db.overloaded", "db.rewind", "file.locked",
};

#endif
