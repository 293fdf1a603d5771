/* Writes Kafka's messages for tests, in any version, without the code of sim/sinks/wire. */
#ifndef TESTS_TCP_KAFKA_MESSAGES_H
#define TESTS_TCP_KAFKA_MESSAGES_H

#include "sim/base/text.h"

#include <stdint.h>

enum { PRODUCE = 0, FETCH = 1, METADATA = 3, FIND_COORDINATOR = 10, END_TXN = 26, CLUSTER = 60 };
enum { TOPICS_MAX = 3, PARTITIONS_MAX = 3 };

struct writer {
    struct text *out;
    int api, version;
    size_t start;
};

struct node {
    int id;
    const char *host;
    int port;
};

struct produce {
    int acks, topics, partitions; /* each topic has that many */
    uint32_t numbers[TOPICS_MAX][PARTITIONS_MAX];
    int errors[TOPICS_MAX][PARTITIONS_MAX];
    uint64_t time; /* of the first records */
    size_t size;   /* of the records of a batch */
};

static inline bool is_flexible(const struct writer *w) {
    int first = w->api == PRODUCE || w->api == METADATA ? 9 : w->api == FETCH ? 12 : 3;
    return w->api == CLUSTER || w->version >= first;
}

static inline void put_int(const struct writer *w, int bytes, int64_t value) {
    while (bytes-- > 0) {
        text_put(w->out, (text_view){&(char){(char)((uint64_t)value >> 8 * bytes)}, 1});
    }
}

static inline void put_since(const struct writer *w, int version, int bytes, int64_t value) {
    put_int(w, w->version >= version ? bytes : 0, value);
}

static inline void put_varint(const struct writer *w, int64_t value) {
    for (; value > 127; value /= 128) {
        put_int(w, 1, 128 + value % 128);
    }
    put_int(w, 1, value);
}

static inline void put_length(const struct writer *w, int bytes, int64_t len) {
    is_flexible(w) ? put_varint(w, len + 1) : put_int(w, bytes, len);
}

static inline void put_string(const struct writer *w, const char *text) {
    put_length(w, 2, text == NULL ? -1 : (int64_t)strlen(text));
    text_add(w->out, text == NULL ? "" : text);
}

/* One field that nobody knows. */
static inline void put_tags(const struct writer *w) {
    put_int(w, is_flexible(w) ? 5 : 0, 0x0109020000);
}

static inline struct writer begin(struct text *out, int api, int version, int id, bool is_request) {
    struct writer w = {out, api, version, out->len};
    put_int(&w, 4, 0);
    put_int(&w, is_request ? 4 : 0, api << 16 | version);
    put_int(&w, 4, id);
    put_int(&w, is_request ? 6 : 0, 0x000475736572); /* the client's ID, "user" */
    put_tags(&w);
    return w;
}

static inline void finish(const struct writer *w) {
    size_t end = w->out->len;
    w->out->len = w->start;
    put_int(w, 4, (int64_t)(end - w->start - 4));
    w->out->len = end;
}

static inline void put_topic(const struct writer *w, int number) {
    char name[17] = "sixteen-letters0";
    name[15] = (char)('0' + number);
    w->version >= 13 ? text_add(w->out, name) : put_string(w, name + 8);
}

static inline void put_node(const struct writer *w, struct node node) {
    put_int(w, 4, node.id);
    put_string(w, node.host);
    put_int(w, 4, node.port);
}

static inline void put_brokers(const struct writer *w, struct node node, int count) {
    put_length(w, 4, count);
    for (int i = 0; i < count; i++, node.id++) {
        put_node(w, node);
        if (w->api != METADATA || w->version >= 1) {
            put_string(w, "rack");
        }
        put_since(w, 2, w->api == CLUSTER, 0);
        put_tags(w);
    }
}

static inline void put_endpoints(const struct writer *w, struct node node, int count) {
    struct text field = {0};
    put_brokers(&(struct writer){&field, w->api, w->version, 0}, node, count);
    put_int(w, 2, 0x0100);
    put_varint(w, (int64_t)field.len);
    text_put(w->out, text_all(&field));
    text_free(&field);
}

static inline void put_batch(const struct writer *w, const struct produce *p) {
    put_length(w, 4, (int64_t)(61 + p->size));
    for (size_t at = 0; at < 61 + p->size; at++) {
        bool varies = at < 27 || (at >= 35 && at < 43) || at >= 57; /* with the records */
        put_int(w, 1, varies ? (int64_t)p->size : at < 35 ? (int64_t)p->time : 1);
    }
}

static inline void put_result(const struct writer *w, int error) {
    put_int(w, 2, error);
    put_int(w, 8, -1);
    put_since(w, 2, 8, -1);
    put_since(w, 5, 8, -1);
    if (w->version >= 8) {
        put_length(w, 4, 1);
        put_int(w, 4, 0);
        put_string(w, "about a record");
        put_tags(w);
        put_string(w, NULL);
    }
}

static inline void put_topics(const struct writer *w, const struct produce *p, bool is_request) {
    put_length(w, 4, p->topics);
    for (int t = 0; t < p->topics; t++) {
        put_topic(w, t);
        put_length(w, 4, p->partitions);
        for (int i = 0; i < p->partitions; i++) {
            put_int(w, 4, p->numbers[t][i]);
            is_request ? put_batch(w, p) : put_result(w, p->errors[t][i]);
            put_tags(w);
        }
        put_tags(w);
    }
}

static inline void put_produce(struct text *out, int version, int id, const struct produce *p) {
    struct writer w = begin(out, PRODUCE, version, id, true);
    if (version >= 3) {
        put_string(&w, id % 2 == 0 ? NULL : "transaction");
    }
    put_int(&w, 2, p->acks);
    put_int(&w, 4, 1000);
    put_topics(&w, p, true);
    put_tags(&w);
    finish(&w);
}

static inline void put_results(struct text *out, int version, int id, const struct produce *p) {
    struct writer w = begin(out, PRODUCE, version, id, false);
    put_topics(&w, p, false);
    put_since(&w, 1, 4, 0);
    put_tags(&w);
    finish(&w);
}

static inline void put_coordinators(const struct writer *w, struct node node) {
    put_since(w, 1, 4, 0);
    if (w->version < 4) {
        put_int(w, 2, 0);
        if (w->version >= 1) {
            put_string(w, NULL);
        }
        put_node(w, node);
        return;
    }
    put_length(w, 4, 2);
    for (int i = 0; i < 2; i++) {
        put_string(w, "key");
        put_node(w, i == 0 ? (struct node){-1, "", -1} : node);
        put_int(w, 2, i == 0 ? 15 : 0);
        put_string(w, NULL);
        put_tags(w);
    }
}

static inline void put_fetched(const struct writer *w) {
    put_int(w, 4, 0);
    put_int(w, 6, 0);
    put_length(w, 4, 1);
    put_topic(w, 0);
    put_length(w, 4, 1);
    text_add(w->out, "index,the three offsets: 24 b.");
    put_length(w, 4, 1);
    text_add(w->out, "aborted: 16 byte");
    put_tags(w);
    put_int(w, 4, -1);
    put_batch(w, &(struct produce){.size = 200});
    put_tags(w);
    put_tags(w);
}

/* A response that names `count` brokers, or a coordinator. */
static inline void put_addresses(struct text *out, int api, int version, struct node node,
                                 int count) {
    struct writer w = begin(out, api, version, 1, false);
    if (api == METADATA) {
        put_since(&w, 3, 4, 0);
        put_brokers(&w, node, count);
        text_add(out, "the topics");
    } else if (api == CLUSTER) {
        put_int(&w, 6, 0);
        put_string(&w, NULL);
        put_since(&w, 1, 1, 1);
        put_string(&w, "cluster");
        put_int(&w, 4, 1);
        put_brokers(&w, node, count);
    } else if (api == FIND_COORDINATOR) {
        put_coordinators(&w, node);
    } else if (api == FETCH) {
        put_fetched(&w);
        put_endpoints(&w, node, count);
    } else {
        put_topics(&w, &(struct produce){.topics = 2, .partitions = 2}, false);
        put_int(&w, 4, 0);
        put_endpoints(&w, node, count);
    }
    finish(&w);
}

#endif
