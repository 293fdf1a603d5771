/* Kafka, through librdkafka (driver.h). The URL's "database" is a list of topics, in which `*`
 * stands for any text. No other topic is read or emptied.
 *
 * A client has threads, and Waggle forks. So clients exist only during a call. */
#include "sim/sinks/database/driver.h"
#include "sim/sinks/database/drivers/kafka_transactions.h"
#include "sim/sinks/tcp_proxy/sockets.h"
#include "sim/sinks/wire/kafka_route.h"

#include <librdkafka/rdkafka.h>
#include <stdio.h>
#include <stdlib.h>

#define FUNCTIONS(X)                                                                               \
    X(rd_kafka_conf_new) X(rd_kafka_conf_set) X(rd_kafka_conf_set_log_cb) X(rd_kafka_conf_destroy) \
    X(rd_kafka_new) X(rd_kafka_destroy) X(rd_kafka_err2str) X(rd_kafka_last_error)                 \
    X(rd_kafka_metadata) X(rd_kafka_metadata_destroy) X(rd_kafka_query_watermark_offsets)          \
    X(rd_kafka_topic_new) X(rd_kafka_topic_destroy) X(rd_kafka_consume_start) X(rd_kafka_consume)  \
    X(rd_kafka_consume_stop) X(rd_kafka_message_destroy) X(rd_kafka_topic_partition_list_new)      \
    X(rd_kafka_topic_partition_list_add) X(rd_kafka_topic_partition_list_destroy)                  \
    X(rd_kafka_DeleteRecords_new) X(rd_kafka_DeleteRecords) X(rd_kafka_DeleteRecords_destroy)      \
    X(rd_kafka_DeleteRecords_result_offsets) X(rd_kafka_queue_new) X(rd_kafka_queue_poll)          \
    X(rd_kafka_clusterid) X(rd_kafka_mem_free)                                                     \
    X(rd_kafka_queue_destroy) X(rd_kafka_event_error) X(rd_kafka_event_destroy)
SIM_DB_LIBRARY(rd, FUNCTIONS, "librdkafka.so.1", "librdkafka1");

#define MECHANISM "sasl.mechanism="

enum { TIMEOUT_MS = SIM_DB_TIMEOUT_S * 1000 };

struct link {
    const struct sim_db_url *url;
};

/* For one call. */
struct client {
    const struct sim_db_url *url;
    rd_kafka_t *all;       /* it also sees what is not committed */
    rd_kafka_t *committed; /* only for `read` */
    const struct rd_kafka_metadata *metadata;
    struct text *error;
};

static bool succeeded(const struct client *client, rd_kafka_resp_err_t code, const char *topic) {
    if (code != RD_KAFKA_RESP_ERR_NO_ERROR) {
        text_format(client->error, "topic %s: %s", topic, rd.rd_kafka_err2str(code));
    }
    if (code == RD_KAFKA_RESP_ERR_POLICY_VIOLATION) {
        text_add(client->error, "; its cleanup.policy must include `delete`");
    }
    return code == RD_KAFKA_RESP_ERR_NO_ERROR;
}

/* --- clients ---------------------------------------------------------------------------------- */

static bool set(rd_kafka_conf_t *settings, const char *name, const char *value) {
    char cause[256];
    return rd.rd_kafka_conf_set(settings, name, value, cause, sizeof cause) == RD_KAFKA_CONF_OK;
}

static rd_kafka_t *new_consumer(const struct client *client, const char *isolation) {
    const struct sim_db_url *url = client->url;
    rd_kafka_conf_t *settings = rd.rd_kafka_conf_new();
    struct text address = {0};
    char cause[256] = "librdkafka does not accept its settings";
    text_format(&address, strchr(url->address.host, ':') != NULL ? "[%s]:%u" : "%s:%u",
                url->address.host, url->address.port);
    rd.rd_kafka_conf_set_log_cb(settings, NULL);
    bool is_set = set(settings, "bootstrap.servers", text_terminate(&address)) &&
                  set(settings, "client.id", "waggle") &&
                  set(settings, "isolation.level", isolation) &&
                  set(settings, "enable.partition.eof", "true") &&
                  set(settings, "auto.offset.reset", "earliest") &&
                  set(settings, "fetch.wait.max.ms", "1") &&
                  set(settings, "socket.nagle.disable", "true");
    if (url->user[0] != '\0') {
        const char *mechanism = url->query[0] == '\0' ? "PLAIN" : url->query + strlen(MECHANISM);
        is_set = is_set && set(settings, "security.protocol", "SASL_PLAINTEXT") &&
                 set(settings, "sasl.mechanism", mechanism) &&
                 set(settings, "sasl.username", url->user) &&
                 set(settings, "sasl.password", url->password);
    }
    rd_kafka_t *consumer =
        is_set ? rd.rd_kafka_new(RD_KAFKA_CONSUMER, settings, cause, sizeof cause) : NULL;
    if (consumer == NULL) {
        rd.rd_kafka_conf_destroy(settings);
        text_add(client->error, cause);
    }
    text_free(&address);
    return consumer;
}

/* Asking for all topics creates none. The client must be closed in any case. */
static bool open_client(struct client *client) {
    if ((client->all = new_consumer(client, "read_uncommitted")) == NULL) {
        return false;
    }
    rd_kafka_resp_err_t code =
        rd.rd_kafka_metadata(client->all, 1, NULL, &client->metadata, TIMEOUT_MS);
    if (code != RD_KAFKA_RESP_ERR_NO_ERROR) {
        text_format(client->error,
                    "the broker does not respond (%s); check the credentials, and that the "
                    "listener does not use TLS",
                    rd.rd_kafka_err2str(code));
    }
    return code == RD_KAFKA_RESP_ERR_NO_ERROR;
}

static void close_client(struct client *client) {
    if (client->metadata != NULL) {
        rd.rd_kafka_metadata_destroy(client->metadata);
    }
    if (client->all != NULL) {
        rd.rd_kafka_destroy(client->all);
    }
    if (client->committed != NULL) {
        rd.rd_kafka_destroy(client->committed);
    }
}

static bool is_supported(const char *query) {
    return query[0] == '\0' || strcmp(query, MECHANISM "PLAIN") == 0 ||
           strcmp(query, MECHANISM "SCRAM-SHA-256") == 0 ||
           strcmp(query, MECHANISM "SCRAM-SHA-512") == 0;
}

/* librdkafka would try again until its timeout. */
static bool is_listening(const struct sim_tcp_address *address, struct text *error) {
    struct sim_tcp_endpoint endpoint;
    char cause[128] = "";
    bool is_found = sim_tcp_resolve(address, &endpoint, cause, sizeof cause);
    text_add(error, cause);
    return is_found;
}

static bool is_same_cluster(const struct client *one, const struct client *other) {
    char *first = rd.rd_kafka_clusterid(one->all, TIMEOUT_MS);
    char *second = rd.rd_kafka_clusterid(other->all, TIMEOUT_MS);
    bool is_same = first != NULL && second != NULL && strcmp(first, second) == 0;
    rd.rd_kafka_mem_free(one->all, first);
    rd.rd_kafka_mem_free(other->all, second);
    text_add(one->error, is_same ? "" : "it belongs to another cluster");
    return is_same;
}

/* librdkafka reads and deletes at the address that the broker advertises. With a mapped port, such
 * as a container's, another broker may be listening there. */
static bool has_arrived(const struct client *client) {
    if (client->metadata->broker_cnt != 1) {
        text_format(client->error,
                    "the cluster has %d brokers, and the proxy can guard only one; use a single "
                    "broker, or your own commands in place of sink.database",
                    client->metadata->broker_cnt);
        return false;
    }
    const struct rd_kafka_metadata_broker *broker = client->metadata->brokers;
    struct sim_db_url url = *client->url;
    if (broker->port == url.address.port && strcmp(broker->host, url.address.host) == 0) {
        return true;
    }
    struct client advertised = {.url = &url, .error = client->error};
    size_t error_len = client->error->len;
    snprintf(url.address.host, sizeof url.address.host, "%s", broker->host);
    url.address.port = (uint16_t)broker->port;
    text_format(client->error, "the address %s:%d in its advertised.listeners is wrong: ",
                broker->host, broker->port);
    bool is_same = is_listening(&url.address, client->error) && open_client(&advertised) &&
                   is_same_cluster(client, &advertised);
    close_client(&advertised);
    client->error->len = is_same ? error_len : client->error->len;
    return is_same;
}

static void *connect_to(const struct sim_db_url *url, struct text *error) {
    struct client client = {.url = url, .error = error};
    if (!is_supported(url->query)) {
        text_add(error, "the URL's only parameter can be sasl.mechanism, with PLAIN, SCRAM-SHA-256 "
                        "or SCRAM-SHA-512");
        return NULL;
    }
    bool is_open =
        is_listening(&url->address, error) && open_client(&client) && has_arrived(&client);
    close_client(&client);
    struct link *link = is_open ? sim_must_alloc(sizeof *link) : NULL;
    if (link != NULL) {
        link->url = url;
    }
    return link;
}

/* --- reading ---------------------------------------------------------------------------------- */

/* The partition of the topic is no cell, because producers may choose it at random. */
static void pass_on(const struct sim_db_reader *reader, const char *topic,
                    const rd_kafka_message_t *message) {
    const struct sim_db_cell cells[] = {
        {.name = "value", .value = {message->payload, message->len}, .flags = SIM_CELL_IN_QUEUE},
        {.name = "key", .value = {message->key, message->key_len}}};
    if (reader->topic_partition != NULL) {
        *reader->topic_partition = message->partition;
    }
    reader->row(reader->ctx, topic, cells, sizeof cells / sizeof cells[0]);
}

static bool consume(const struct client *client, rd_kafka_t *consumer, struct kafka_range range,
                    const struct kafka_uncommitted *hidden, const struct sim_db_reader *reader) {
    rd_kafka_topic_t *topic = rd.rd_kafka_topic_new(consumer, range.topic, NULL);
    if (topic == NULL) {
        return succeeded(client, rd.rd_kafka_last_error(), range.topic);
    }
    bool has_started = rd.rd_kafka_consume_start(topic, range.partition, range.from) == 0;
    rd_kafka_resp_err_t code = has_started ? RD_KAFKA_RESP_ERR_NO_ERROR : rd.rd_kafka_last_error();
    uint32_t rows = 0;
    while (code == RD_KAFKA_RESP_ERR_NO_ERROR && range.from < range.to &&
           (reader->most_rows == 0 || rows < reader->most_rows)) {
        rd_kafka_message_t *message = rd.rd_kafka_consume(topic, range.partition, TIMEOUT_MS);
        if (message == NULL) {
            code = RD_KAFKA_RESP_ERR__TIMED_OUT;
            break;
        }
        code = message->err;
        range.from = message->offset + 1;
        if (code == RD_KAFKA_RESP_ERR_NO_ERROR && message->offset < range.to &&
            !kafka_is_uncommitted(hidden, message->offset)) {
            pass_on(reader, range.topic, message);
            rows++;
        }
        rd.rd_kafka_message_destroy(message);
    }
    if (has_started) {
        rd.rd_kafka_consume_stop(topic, range.partition);
    }
    rd.rd_kafka_topic_destroy(topic);
    return code == RD_KAFKA_RESP_ERR__PARTITION_EOF || succeeded(client, code, range.topic);
}

/* For the consumer of committed records, a partition ends at its first open transaction. */
static bool find_range(const struct client *client, rd_kafka_t *consumer,
                       struct kafka_range *range) {
    return succeeded(client,
                     rd.rd_kafka_query_watermark_offsets(consumer, range->topic, range->partition,
                                                         &range->from, &range->to, TIMEOUT_MS),
                     range->topic);
}

static bool read_partition(const struct client *client, struct kafka_range range,
                           const struct sim_db_reader *reader) {
    const struct sim_tcp_address *broker = &client->url->address;
    struct kafka_range stable = range;
    struct kafka_uncommitted hidden = {0};
    if (!find_range(client, client->all, &range) ||
        !find_range(client, client->committed, &stable)) {
        return false;
    }
    if (stable.to >= range.to) {
        return range.from == range.to || consume(client, client->committed, range, &hidden, reader);
    }
    bool is_read = kafka_await_commits(broker, client->error) &&
                   find_range(client, client->all, &range) &&
                   kafka_find_uncommitted(broker, range, &hidden, client->error) &&
                   consume(client, client->all, range, &hidden, reader);
    free(hidden.items);
    return is_read;
}

static bool read_topics(void *link, const char *database, const struct sim_db_reader *reader,
                        struct text *error) {
    struct client client = {.url = ((struct link *)link)->url, .error = error};
    bool is_read = (client.committed = new_consumer(&client, "read_committed")) != NULL &&
                   open_client(&client);
    for (int i = 0; is_read && i < client.metadata->topic_cnt; i++) {
        const struct rd_kafka_metadata_topic *topic = &client.metadata->topics[i];
        int partitions =
            kafka_is_listed(database, text_of(topic->topic)) ? topic->partition_cnt : 0;
        for (int j = 0; is_read && j < partitions; j++) {
            struct kafka_range range = {topic->topic, topic->partitions[j].id, 0, 0};
            is_read = read_partition(&client, range, reader);
        }
    }
    close_client(&client);
    return is_read;
}

/* --- emptying --------------------------------------------------------------------------------- */

static bool was_deleted(const struct client *client, rd_kafka_event_t *result, const char *topic) {
    if (!succeeded(client,
                   result == NULL ? RD_KAFKA_RESP_ERR__TIMED_OUT : rd.rd_kafka_event_error(result),
                   topic)) {
        return false;
    }
    const rd_kafka_topic_partition_list_t *list = rd.rd_kafka_DeleteRecords_result_offsets(result);
    bool all = true;
    for (int i = 0; all && i < list->cnt; i++) {
        all = succeeded(client, list->elems[i].err, topic);
    }
    return all;
}

static bool delete_records(const struct client *client,
                           const struct rd_kafka_metadata_topic *topic) {
    rd_kafka_topic_partition_list_t *ends =
        rd.rd_kafka_topic_partition_list_new(topic->partition_cnt);
    for (int i = 0; i < topic->partition_cnt; i++) {
        rd.rd_kafka_topic_partition_list_add(ends, topic->topic, topic->partitions[i].id)->offset =
            RD_KAFKA_OFFSET_END;
    }
    rd_kafka_DeleteRecords_t *request = rd.rd_kafka_DeleteRecords_new(ends);
    rd_kafka_queue_t *queue = rd.rd_kafka_queue_new(client->all);
    rd.rd_kafka_DeleteRecords(client->all, &request, 1, NULL, queue);
    rd_kafka_event_t *result = rd.rd_kafka_queue_poll(queue, TIMEOUT_MS);
    bool is_empty = was_deleted(client, result, topic->topic);
    rd.rd_kafka_event_destroy(result);
    rd.rd_kafka_queue_destroy(queue);
    rd.rd_kafka_DeleteRecords_destroy(request);
    rd.rd_kafka_topic_partition_list_destroy(ends);
    return is_empty;
}

static bool empty_topics(void *link, const char *database, const struct sim_db_names *tables,
                         struct text *error) {
    struct client client = {.url = ((struct link *)link)->url, .error = error};
    bool is_empty = open_client(&client) && has_arrived(&client);
    for (int i = 0; is_empty && i < client.metadata->topic_cnt; i++) {
        const struct rd_kafka_metadata_topic *topic = &client.metadata->topics[i];
        if (kafka_is_listed(database, text_of(topic->topic)) &&
            sim_db_names_have(tables, topic->topic)) {
            is_empty = delete_records(&client, topic);
        }
    }
    close_client(&client);
    return is_empty;
}

const struct sim_db_driver sim_db_kafka = {.library = &rd_library,
                                           .connect = connect_to,
                                           .disconnect = free,
                                           .read = read_topics,
                                           .empty = empty_topics,
                                           .only_appends = true,
                                           .starts_empty = true};
