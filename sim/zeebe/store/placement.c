/* See placement.h. */
#include "sim/zeebe/store/placement.h"

#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <strings.h>

#define NEW_PARTITIONING "camunda.cluster.partitioning"
#define OLD_PARTITIONING "zeebe.broker.experimental.partitioning"
#define NODE_ID_PROVIDER "camunda.cluster.node-id-provider"

enum { MOST_BROKERS = 1024, KEY_BYTES = 160 };

struct reading {
    struct store_placement *placement;
    struct sim_spring_config *config;
    char *why; /* STORE_REASON_BYTES */
};

/* --- settings that are rejected --------------------------------------------------------------- */

static bool reject(struct reading *reading, struct sim_spring_property property, const char *what) {
    char place[STORE_PLACE_BYTES];
    snprintf(reading->why, STORE_REASON_BYTES, "%s: %s", store_place_of(property, place), what);
    return false;
}

static bool check_absent(struct reading *reading, const char *key, const char *what) {
    struct sim_spring_property property = sim_spring_find_below(reading->config, key);
    return property.source == NULL || reject(reading, property, what);
}

/* Only the provider that takes the ID from `node-id` is supported. */
static bool check_node_id_provider(struct reading *reading) {
    static const char what[] = "node ID providers are not supported; set camunda.cluster.node-id";
    struct sim_spring_property type = sim_spring_find(reading->config, NODE_ID_PROVIDER ".type");
    if (type.source == NULL) {
        return check_absent(reading, NODE_ID_PROVIDER, what);
    }
    char *text = sim_spring_resolve(reading->config, type.value);
    bool is_fixed = text != NULL && strcasecmp(text, "fixed") == 0;
    free(text);
    return is_fixed ? check_absent(reading, NODE_ID_PROVIDER ".fixed", what)
                    : reject(reading, type, what);
}

/* Whether a setting is one that this file reads, or belongs to one. */
static bool is_known(const struct sim_spring_source *source, const char *name) {
    static const char *const keys[] = {"camunda.cluster.node-id",
                                       "camunda.cluster.partition-count",
                                       "zeebe.broker.cluster.node-id",
                                       "zeebe.broker.cluster.partitions-count",
                                       NEW_PARTITIONING,
                                       "camunda.cluster.partitioning.scheme"};
    for (size_t i = 0; i < sizeof keys / sizeof keys[0]; i++) {
        const char *rest = sim_spring_below(source, name, keys[i]);
        if (rest != NULL && *rest == '\0') {
            return true;
        }
    }
    const char *in_list = sim_spring_below(source, name, NEW_PARTITIONING ".fixed");
    return in_list != NULL ? strcasestr(in_list, "zone") == NULL
                           : sim_spring_below(source, name, NODE_ID_PROVIDER) != NULL;
}

static bool may_affect_placement(const struct sim_spring_source *source, const char *name) {
    const char *rest = sim_spring_below(source, name, "camunda.cluster");
    rest = rest != NULL ? rest : sim_spring_below(source, name, "zeebe.broker.cluster");
    return rest != NULL && (strcasestr(rest, "partition") != NULL ||
                            strcasestr(rest, "zone") != NULL || strcasestr(rest, "node") != NULL);
}

/* Newer brokers may have keys that we do not know. Ignoring one could restore other partitions. */
static bool check_unknown_keys(struct reading *reading) {
    for (size_t i = 0; i < reading->config->count; i++) {
        const struct sim_spring_source *source = &reading->config->sources[i];
        const char *name;
        json_t *value;
        json_object_foreach(source->values, name, value) {
            if (may_affect_placement(source, name) && !is_known(source, name)) {
                return reject(reading, (struct sim_spring_property){source, name, value},
                              "this setting is unknown and could change the node or its "
                              "partitions; correct or remove it");
            }
        }
    }
    return true;
}

static bool check_supported(struct reading *reading) {
    return check_absent(reading, "camunda.physical-tenants",
                        "physical tenants are not supported") &&
           check_absent(reading, "camunda.cluster.zone", "zoned clusters are not supported") &&
           check_node_id_provider(reading);
}

/* --- single values ---------------------------------------------------------------------------- */

/* Frees the value's text. If it is not set, the number is `least`. */
static bool to_number(struct reading *reading, struct store_value *value, const char *name,
                      uint32_t least, uint32_t most, struct store_number *ret_number) {
    char *end = NULL;
    long long number = value->text == NULL ? least : strtoll(value->text, &end, 10);
    bool good = value->text == NULL || (end != value->text && end[strspn(end, " \t\r\n")] == 0 &&
                                        number >= least && number <= most);
    if (!good) {
        snprintf(reading->why, STORE_REASON_BYTES,
                 "%.360s: %s must be a number from %" PRIu32 " to %" PRIu32 ", not %.40s",
                 value->origin, name, least, most, value->text[0] == 0 ? "empty" : value->text);
    }
    ret_number->value = (uint32_t)number;
    memcpy(ret_number->origin, value->origin, STORE_ORIGIN_BYTES);
    free(value->text);
    return good;
}

/* The names are those below camunda.cluster and zeebe.broker.cluster. */
static bool read_number(struct reading *reading, const char *new_name, const char *old_name,
                        const char *shown, uint32_t least, uint32_t most,
                        struct store_number *ret_number) {
    char new_key[KEY_BYTES], old_key[KEY_BYTES];
    struct store_value value;
    snprintf(new_key, sizeof new_key, "camunda.cluster.%s", new_name);
    snprintf(old_key, sizeof old_key, "zeebe.broker.cluster.%s", old_name);
    return store_value_read(reading->config, (const char *const[]){new_key, old_key, NULL}, false,
                            &value, reading->why) &&
           to_number(reading, &value, shown, least, most, ret_number);
}

static bool read_cluster(struct reading *reading) {
    struct store_placement *p = reading->placement;
    return read_number(reading, "size", "cluster-size", "clusterSize", 1, MOST_BROKERS,
                       &p->brokers) &&
           read_number(reading, "node-id", "node-id", "nodeId", 0, p->brokers.value - 1,
                       &p->node) &&
           read_number(reading, "partition-count", "partitions-count", "partitionsCount", 1,
                       STORE_MOST_PARTITIONS, &p->partitions) &&
           read_number(reading, "replication-factor", "replication-factor", "replicationFactor", 1,
                       p->brokers.value, &p->replicas);
}

static bool read_directory(struct reading *reading) {
    static const char *const keys[] = {"camunda.data.primary-storage.directory",
                                       "zeebe.broker.data.directory", NULL};
    struct store_placement *placement = reading->placement;
    struct store_value value;
    if (!store_value_read(reading->config, keys, false, &value, reading->why)) {
        return false;
    }
    int len = snprintf(placement->directory, STORE_PATH_BYTES, "%s",
                       value.text == NULL ? "data" : value.text);
    memcpy(placement->directory_origin, value.origin, STORE_ORIGIN_BYTES);
    free(value.text);
    if (len == 0 || len >= STORE_PATH_BYTES) {
        snprintf(reading->why, STORE_REASON_BYTES, "%.360s: the name of the data directory is %s",
                 value.origin, len == 0 ? "empty" : "too long");
        return false;
    }
    return true;
}

static bool read_scheme(struct reading *reading) {
    static const char *const keys[] = {NEW_PARTITIONING ".scheme", OLD_PARTITIONING ".scheme",
                                       NULL};
    struct store_value value;
    if (!store_value_read(reading->config, keys, false, &value, reading->why)) {
        return false;
    }
    const char *scheme = value.text == NULL ? "ROUND_ROBIN" : value.text;
    reading->placement->is_fixed = strcasecmp(scheme, "FIXED") == 0;
    bool good = reading->placement->is_fixed || strcasecmp(scheme, "ROUND_ROBIN") == 0 ||
                strcasecmp(scheme, "round-robin") == 0 || strcasecmp(scheme, "roundRobin") == 0;
    if (!good) {
        snprintf(reading->why, STORE_REASON_BYTES,
                 "%.360s: the partitioning scheme must be ROUND_ROBIN or FIXED, not %.40s",
                 value.origin, scheme);
    }
    memcpy(reading->placement->scheme_origin, value.origin, STORE_ORIGIN_BYTES);
    free(value.text);
    return good;
}

/* --- partitions ------------------------------------------------------------------------------- */

static void assign_round_robin(struct store_placement *p) {
    uint32_t brokers = p->brokers.value;
    for (uint32_t partition = 1; partition <= p->partitions.value; partition++) {
        if ((p->node.value + brokers - (partition - 1) % brokers) % brokers < p->replicas.value) {
            p->own[p->own_count++] = partition;
        }
    }
    snprintf(p->own_origin, STORE_ORIGIN_BYTES, "round robin");
}

/* The list of FIXED partitioning. Spring takes all of a list from one source. */
struct fixed_list {
    const struct sim_spring_source *source;
    const char *key;
    bool listed[STORE_MOST_PARTITIONS + 1], own[STORE_MOST_PARTITIONS + 1];
};

static bool read_id(struct reading *reading, const struct fixed_list *list, const char *entry,
                    const char *field, uint32_t least, uint32_t most, uint32_t *ret_id) {
    char key[2 * KEY_BYTES];
    struct store_value value;
    struct store_number number;
    snprintf(key, sizeof key, "%s.%s", entry, field);
    struct sim_spring_property property = sim_spring_find_in(list->source, key);
    if (property.source == NULL) {
        snprintf(reading->why, STORE_REASON_BYTES, "%.150s: FIXED partitioning needs %s",
                 list->source->label, key);
        return false;
    }
    if (!store_value_of(reading->config, property, false, &value, reading->why) ||
        !to_number(reading, &value, field, least, most, &number)) {
        return false;
    }
    *ret_id = number.value;
    return true;
}

static bool read_fixed_partition(struct reading *reading, struct fixed_list *list, uint32_t index) {
    const struct store_placement *p = reading->placement;
    bool has_replica[MOST_BROKERS] = {false};
    char key[KEY_BYTES];
    uint32_t partition, node, replicas = 0;
    snprintf(key, sizeof key, "%s[%" PRIu32 "]", list->key, index);
    if (!read_id(reading, list, key, "partition-id", 1, p->partitions.value, &partition)) {
        return false;
    }
    for (uint32_t i = 0;; i++) {
        snprintf(key, sizeof key, "%s[%" PRIu32 "].nodes[%" PRIu32 "]", list->key, index, i);
        if (sim_spring_find_below_in(list->source, key).source == NULL) {
            break;
        }
        if (!read_id(reading, list, key, "node-id", 0, p->brokers.value - 1, &node)) {
            return false;
        }
        replicas += !has_replica[node];
        has_replica[node] = true;
    }
    if (list->listed[partition] || replicas != p->replicas.value) {
        snprintf(reading->why, STORE_REASON_BYTES,
                 "%.200s: FIXED partitioning must list partition %" PRIu32 " once, with %" PRIu32
                 " different nodes (the replication factor)",
                 list->source->label, partition, p->replicas.value);
        return false;
    }
    list->listed[partition] = true;
    list->own[partition] = has_replica[p->node.value];
    return true;
}

static bool assign_fixed(struct reading *reading) {
    struct store_placement *p = reading->placement;
    struct fixed_list list = {.key = NEW_PARTITIONING ".fixed"};
    char key[KEY_BYTES];
    if (sim_spring_find_below(reading->config, list.key).source == NULL) {
        list.key = OLD_PARTITIONING ".fixed";
    }
    list.source = sim_spring_find_below(reading->config, list.key).source;
    for (uint32_t i = 0; list.source != NULL; i++) {
        snprintf(key, sizeof key, "%s[%" PRIu32 "]", list.key, i);
        if (sim_spring_find_below_in(list.source, key).source == NULL) {
            snprintf(p->own_origin, STORE_ORIGIN_BYTES, "%s in %s", list.key, list.source->label);
            break;
        }
        if (!read_fixed_partition(reading, &list, i)) {
            return false;
        }
    }
    for (uint32_t partition = 1; partition <= p->partitions.value; partition++) {
        if (!list.listed[partition]) {
            snprintf(reading->why, STORE_REASON_BYTES,
                     "the partitioning scheme is FIXED, but %s does not list partition %" PRIu32,
                     list.key, partition);
            return false;
        }
        if (list.own[partition]) {
            p->own[p->own_count++] = partition;
        }
    }
    return true;
}

bool store_placement_of(struct store_placement *placement, struct sim_spring_config *config,
                        char why[static STORE_REASON_BYTES]) {
    struct reading reading = {.placement = placement, .config = config};
    reading.why = why;
    memset(placement, 0, sizeof *placement);
    if (!check_supported(&reading) || !read_cluster(&reading) || !read_directory(&reading) ||
        !read_scheme(&reading) || !check_unknown_keys(&reading)) {
        return false;
    }
    if (placement->is_fixed) {
        return assign_fixed(&reading);
    }
    assign_round_robin(placement);
    return true;
}
