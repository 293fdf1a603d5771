/* What the files of the exporter `elasticsearch` share. */
#ifndef WG_EXPORTERS_ELASTICSEARCH_PARTS_H
#define WG_EXPORTERS_ELASTICSEARCH_PARTS_H

#include "exporters/common/search_schema.h"
#include "exporters/elasticsearch/value_filters.h"
#include "exporters/elasticsearch/value_types.h"

/* Defects of the exporter of Zeebe 8.6.0. */
enum es_quirk {
    ES_COUNTER_AFTER_FLUSH = 1,
    ES_BULK_NEVER_SPLIT = 2,
    ES_RETENTION_TRIED_ONCE = 4,
    ES_SHARED_COMPONENT_TEMPLATE = 8
};

struct es_options {
    struct exporter_bulk bulk; /* its size, delay and memory limit */
    char prefix[SCHEMA_NAME_BYTES], date_pattern[48];
    bool creates_templates;
    bool exports[ES_VALUE_TYPES];
    struct es_value_filters value_filters;
    int64_t shards; /* 0 = by the value type */
    int64_t replicas;
    struct retention retention;
    uint32_t quirks;
};
/* The work of `configure`. */
int32_t es_options_read(struct es_options *options, struct search_client *client);

/* How far the schema for the records of one version of the broker is made. */
struct es_schema {
    char version[40];
    bool is_strict; /* false: properties that the mappings lack are stored, but not indexed */
    uint32_t steps_done;
};
/* Goes on where it has failed before; nothing once all is done. */
bool es_schema_make(struct es_schema *schema, const struct es_options *options,
                    struct search_client *client);
/* "zeebe-record_process-instance", with that character behind the prefix. */
void es_put_family(struct text *out, const struct es_options *options, char separator,
                   uint32_t type);

#endif
