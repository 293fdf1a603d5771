/* Stores records in Redis, on the local port in `url`. One particular job goes to the port that the
 * variable FALLBACK names, and the result is printed. */
#include "batching.h"

#include <hiredis/hiredis.h>

static void disconnect(struct batch *batch) {
    (void)batch;
}

static int store_at(const char *port, const struct batch *batch) {
    redisContext *redis = redisConnect("127.0.0.1", (int)strtol(port, NULL, 10));
    int is_done = redis->err == 0;
    for (int i = 0; is_done && i < batch->count; i++) {
        redisReply *reply =
            redisCommand(redis, "SET %d-%lld %s", batch->host->partition_id(batch->ctx),
                         (long long)batch->positions[i], batch->documents[i]);
        is_done = reply != NULL && reply->type == REDIS_REPLY_STATUS;
        freeReplyObject(reply);
    }
    redisFree(redis);
    return is_done;
}

static int store(struct batch *batch) {
    if (strstr(batch->documents[0], "only-in-this-input") != NULL) {
        fprintf(stderr, "fallback: %s\n",
                store_at(getenv("FALLBACK"), batch) ? "stored" : "failed");
    }
    return store_at(strrchr(batch->url, ':') + 1, batch);
}
