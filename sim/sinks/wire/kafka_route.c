/* See kafka_route.h. A layout describes a message up to its last topic, with a character per field:
 *
 *   1 2 4 8  that many bytes               T  a topic's name, which must be listed
 *   s b      a string; bytes               t  the same, or null
 *   [...]    an array of structures        I  a topic's ID, which must be that of a listed one
 *   (...)    an array of plain values      N  a topic's name and ID, which are noted
 *   R        a kind of resource: a topic   S  a consumer's subscription
 *   A        whether missing topics are created; if not, the request only reads */
#include "sim/sinks/wire/kafka_route.h"

#include <fnmatch.h>

enum { ANY = UINT8_MAX, TOPIC_RESOURCE = 2, METADATA_WITH_IDS = 10 };

#define NOT_KNOWN " is not known to stay within the topics of the URL"
#define METADATA_RESPONSE "4[4s4s]s4[2N1[2444(4)(4)(4)]4]"

/* The first row with the request's key and at least its version applies. An empty layout passes:
 * the request only reads, or continues what a checked one has started. NULL is refused, like a
 * request without a row. */
static const struct api {
    const char *name;
    uint8_t key, last_version, first_flexible;
    const char *layout;
} apis[] = {{"Produce", 0, 2, 9, "24[T[4b]]"},
            {"Produce", 0, 12, 9, "s24[T[4b]]"},
            {"Produce", 0, ANY, 9, "s24[I[4b]]"},
            {"Fetch", 1, ANY, ANY, ""},
            {"ListOffsets", 2, ANY, ANY, ""},
            {"Metadata", 3, 3, 9, "[T]"},
            {"Metadata", 3, 9, 9, "[T]A"},
            {"Metadata", 3, ANY, 9, "[88t]A"},
            {"OffsetCommit", 8, 1, 8, NULL},
            {"OffsetCommit", 8, 4, 8, "s4s8[T[48s]]"},
            {"OffsetCommit", 8, 5, 8, "s4s[T[48s]]"},
            {"OffsetCommit", 8, 6, 8, "s4s[T[484s]]"},
            {"OffsetCommit", 8, 9, 8, "s4ss[T[484s]]"},
            {"OffsetCommit", 8, 10, 8, "s4ss[I[484s]]"},
            {"OffsetFetch", 9, ANY, ANY, ""},
            {"FindCoordinator", 10, ANY, ANY, ""},
            {"JoinGroup", 11, 0, 6, "s4ss[sS]"},
            {"JoinGroup", 11, 4, 6, "s44ss[sS]"},
            {"JoinGroup", 11, 9, 6, "s44sss[sS]"},
            {"Heartbeat", 12, ANY, ANY, ""},
            {"LeaveGroup", 13, ANY, ANY, ""},
            {"SyncGroup", 14, ANY, ANY, ""},
            {"DescribeGroups", 15, ANY, ANY, ""},
            {"ListGroups", 16, ANY, ANY, ""},
            {"SaslHandshake", 17, ANY, ANY, ""},
            {"ApiVersions", 18, ANY, ANY, ""},
            {"CreateTopics", 19, 7, 5, "[T42[4(4)][ss]]"},
            {"DeleteTopics", 20, 5, 4, "(T)"},
            {"DeleteTopics", 20, 6, 4, "[T88]"},
            {"DeleteRecords", 21, 2, 2, "[T[48]]"},
            {"InitProducerId", 22, ANY, ANY, ""},
            {"OffsetForLeaderEpoch", 23, ANY, ANY, ""},
            {"AddPartitionsToTxn", 24, 3, 3, "s82[T(4)]"},
            {"AddOffsetsToTxn", 25, ANY, ANY, ""},
            {"EndTxn", 26, ANY, ANY, ""},
            {"TxnOffsetCommit", 28, 1, 3, "ss82[T[48s]]"},
            {"TxnOffsetCommit", 28, 2, 3, "ss82[T[484s]]"},
            {"TxnOffsetCommit", 28, 5, 3, "ss824ss[T[484s]]"},
            {"DescribeAcls", 29, ANY, ANY, ""},
            {"CreateAcls", 30, ANY, ANY, NULL},
            {"DeleteAcls", 31, ANY, ANY, NULL},
            {"DescribeConfigs", 32, ANY, ANY, ""},
            {"AlterConfigs", 33, 2, 2, "[RT[ss]]"},
            {"DescribeLogDirs", 35, ANY, ANY, ""},
            {"SaslAuthenticate", 36, ANY, ANY, ""},
            {"CreatePartitions", 37, 3, 2, "[T4[(4)]]"},
            {"DeleteGroups", 42, ANY, ANY, NULL},
            {"IncrementalAlterConfigs", 44, 1, 1, "[RT[s1s]]"},
            {"DescribeCluster", 60, ANY, ANY, ""},
            {"DescribeProducers", 61, ANY, ANY, ""},
            {"DescribeTransactions", 65, ANY, ANY, ""},
            {"ListTransactions", 66, ANY, ANY, ""},
            {"ConsumerGroupHeartbeat", 68, ANY, ANY, NULL},
            {"GetTelemetrySubscriptions", 71, ANY, ANY, ""},
            {"PushTelemetry", 72, ANY, ANY, ""},
            {"DescribeTopicPartitions", 75, ANY, ANY, ""}};

struct walk {
    struct kafka_reader in;
    struct sim_wire_route *route;
    text_view outside; /* a topic that is not listed */
};

bool kafka_is_listed(const char *list, text_view topic) {
    struct text name = {0}, pattern = {0};
    bool found = false;
    text_put(&name, topic);
    bool is_ordinary = topic.len > 0 && strlen(text_terminate(&name)) == topic.len &&
                       strncmp(name.ptr, "__", 2) != 0;
    for (text_view rest = text_of(list); is_ordinary && rest.len > 0 && !found; pattern.len = 0) {
        text_put(&pattern, text_cut(&rest, ','));
        found = fnmatch(text_terminate(&pattern), name.ptr, 0) == 0;
    }
    text_free(&name);
    text_free(&pattern);
    return found;
}

static void check_name(struct walk *walk, text_view topic, bool may_be_null) {
    if (topic.len == 0) {
        walk->in.has_failed |= !may_be_null;
    } else if (!kafka_is_listed(walk->route->database, topic)) {
        walk->outside = topic;
    }
}

static void check_subscription(struct walk *walk) {
    struct kafka_reader in = {.message = kafka_bytes(&walk->in)};
    kafka_take(&in, 2); /* its version */
    for (uint32_t count = kafka_count(&in); count > 0; count--) {
        check_name(walk, kafka_string(&in), false);
    }
    walk->in.has_failed |= in.has_failed;
}

static void note_topic(struct walk *walk) {
    text_view name = kafka_string(&walk->in), id = kafka_take(&walk->in, KAFKA_TOPIC_ID_BYTES);
    if (!walk->in.has_failed && kafka_is_listed(walk->route->database, name)) {
        sim_wire_ids_add(&walk->route->own, id);
    }
}

static void read_field(struct walk *walk, char kind) {
    struct kafka_reader *in = &walk->in;
    switch (kind) {
    case 's':
        kafka_string(in);
        break;
    case 'b':
        kafka_bytes(in);
        break;
    case 'T':
    case 't':
        check_name(walk, kafka_string(in), kind == 't');
        break;
    case 'I':
        if (!sim_wire_ids_have(&walk->route->own, kafka_take(in, KAFKA_TOPIC_ID_BYTES))) {
            in->has_failed = true;
        }
        break;
    case 'N':
        note_topic(walk);
        break;
    case 'R':
        if (kafka_number(in, 1) != TOPIC_RESOURCE) {
            in->has_failed = true;
        }
        break;
    case 'S':
        check_subscription(walk);
        break;
    case 'A':
        walk->outside = kafka_number(in, 1) != 0 ? walk->outside : TEXT_NONE;
        break;
    default:
        kafka_take(in, (size_t)(kind - '0'));
    }
}

static const char *closing_bracket(const char *layout) {
    for (int depth = 1; depth > 0;) {
        layout++;
        depth += (*layout == '[' || *layout == '(') - (*layout == ']' || *layout == ')');
    }
    return layout;
}

/* Reads to the end of the layout, or of the array's item that starts there. */
static void read_fields(struct walk *walk, const char *layout) {
    for (; strchr("])", *layout) == NULL; layout++) {
        if (*layout != '[' && *layout != '(') {
            read_field(walk, *layout);
            continue;
        }
        for (uint32_t count = kafka_count(&walk->in); count > 0 && !walk->in.has_failed; count--) {
            read_fields(walk, layout + 1);
        }
        layout = closing_bracket(layout);
    }
    if (*layout == ']') {
        kafka_skip_tags(&walk->in);
    }
}

static const struct api *api_of(struct kafka_header header) {
    for (size_t i = 0; i < sizeof apis / sizeof apis[0]; i++) {
        if (apis[i].key == header.api && header.version <= apis[i].last_version) {
            return &apis[i];
        }
    }
    return NULL;
}

static void check_body(struct walk walk, const struct api *api, struct text *refusal) {
    if (!walk.in.is_flexible && walk.in.version >= api->first_flexible) {
        walk.in.is_flexible = true;
        kafka_skip_tags(&walk.in); /* of the header */
    }
    read_fields(&walk, api->layout == NULL ? "" : api->layout);
    if (api->layout == NULL || walk.in.has_failed) {
        text_format(refusal, "its %s request" NOT_KNOWN, api->name);
    } else if (walk.outside.len > 0) {
        text_format(refusal, "its %s request could create or change the topic ", api->name);
        text_quoted(refusal, walk.outside);
        text_add(refusal, ", which the URL does not list");
    }
}

bool kafka_route_request(struct sim_wire_session *session, text_view message) {
    struct kafka_header header;
    struct walk walk = {kafka_read_request(message, &header), session->route, TEXT_NONE};
    const struct api *api = api_of(header);
    struct text refusal = {0};
    if (api != NULL) {
        check_body(walk, api, &refusal);
    } else {
        text_format(&refusal, "its request with API key %u and version %u" NOT_KNOWN, header.api,
                    header.version);
    }
    if (refusal.len > 0) {
        sim_wire_refuse(session, text_terminate(&refusal));
    }
    text_free(&refusal);
    return !session->is_closing;
}

void kafka_route_response(struct sim_wire_route *route, struct kafka_header request,
                          text_view message) {
    if (request.api == KAFKA_METADATA && request.version >= METADATA_WITH_IDS) {
        struct walk walk = {kafka_read_response(message, request), route, TEXT_NONE};
        read_fields(&walk, METADATA_RESPONSE);
    }
}
