/* Bytes as a conversation with Kafka (wire_properties.h), and as routed requests (wire_route.h). */
#include "fuzz/wire_route.h"
#include "tests/tcp/kafka_messages.h"

enum { DELETE_TOPICS = 20, DELETE_RECORDS = 21, CREATE_ACLS = 30 };

static const char api_versions[] = "\0\0\0\x0a\0\x12\0\0\0\0\0\0\xff\xff";
/* The URL lists the first three. Each one's ID is its name, filled up with spaces. */
static const char *const topics[] = {"run", "own-", "own-records", "run-bank", "__bank-log"};

static void put_id(const struct writer *w, const char *topic) {
    text_format(w->out, "%-16s", topic);
}

static void put_topic_description(const struct writer *w, const char *topic) {
    put_int(w, 2, 0);
    put_string(w, topic);
    put_id(w, topic);
    put_int(w, 1, 0);
    put_length(w, 4, 1); /* a partition: an error and an index, a leader and its epoch, replicas */
    put_int(w, 6, 0);
    put_int(w, 8, 0);
    for (int list = 0; list < 3; list++) {
        put_length(w, 4, 1);
        put_int(w, 4, 1);
    }
    put_tags(w);
    put_int(w, 4, 0);
    put_tags(w);
}

/* The client learns the IDs of all topics. */
static void put_first(struct fuzz_client *client) {
    struct text response = {0};
    struct writer w = begin(&client->request, METADATA, 12, 1, true);
    client->route.database = "run,own-*,*-log";
    put_length(&w, 4, -1);
    put_int(&w, 2, 0);
    put_tags(&w);
    finish(&w);
    fuzz_send(client);

    w = begin(&response, METADATA, 12, 1, false);
    put_int(&w, 4, 0);
    put_brokers(&w, (struct node){1, "host", 1}, 1);
    put_string(&w, "cluster");
    put_int(&w, 4, 1);
    put_length(&w, 4, sizeof topics / sizeof *topics);
    for (size_t i = 0; i < sizeof topics / sizeof *topics; i++) {
        put_topic_description(&w, topics[i]);
    }
    put_tags(&w);
    finish(&w);
    sim_wire_from_server(&client->session, text_all(&response));
    text_free(&response);
    text_put(&client->request, (text_view){api_versions, sizeof api_versions - 1});
}

static void put_item(struct fuzz_client *client, const struct writer *w) {
    const char *topic = w->api == CREATE_ACLS ? "bank" : FUZZ_PICK(client, topics);
    if (w->api == METADATA && w->version >= 10) {
        put_id(w, "");
    }
    (w->api == PRODUCE && w->version >= 13 ? put_id : put_string)(w, topic);
    if (w->api == PRODUCE || w->api == DELETE_RECORDS) {
        int partitions = fuzz_byte(client->input) % 3;
        put_length(w, 4, partitions);
        for (int i = 0; i < partitions; i++) {
            put_int(w, 4, i);
            if (w->api == PRODUCE) {
                put_length(w, 4, 8);
            }
            put_int(w, 8, fuzz_byte(client->input)); /* records, or an offset */
            put_tags(w);
        }
    }
    put_tags(w);
}

static void put_request(struct fuzz_client *client) {
    static const int kinds[][2] = {/* with the number of their versions */
                                   {PRODUCE, 14},      {PRODUCE, 14},       {METADATA, 14},
                                   {DELETE_TOPICS, 3}, {DELETE_RECORDS, 2}, {CREATE_ACLS, 2}};
    const int *kind = FUZZ_PICK(client, kinds);
    struct writer w = begin(&client->request, kind[0], fuzz_byte(client->input) % kind[1], 2, true);
    if (w.api == PRODUCE && w.version >= 3) {
        put_string(&w, "transaction");
    }
    put_int(&w, w.api == PRODUCE ? 6 : 0, -1); /* acks and a timeout */
    int count = 1 + fuzz_byte(client->input) % 3;
    put_length(&w, 4, count);
    while (count-- > 0) {
        put_item(client, &w);
    }
    put_int(&w, w.api == PRODUCE ? 0 : 4, 0x01000000); /* a timeout, or "create missing topics" */
    put_tags(&w);
    finish(&w);
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size) {
    fuzz_wire((text_view){api_versions, sizeof api_versions - 1}, data, size);
    fuzz_route(put_first, put_request, data, size);
    return 0;
}
