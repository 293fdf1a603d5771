/* The args of the exporter `camunda`. */
#ifndef WG_EXPORTERS_CAMUNDA_OPTIONS_H
#define WG_EXPORTERS_CAMUNDA_OPTIONS_H

#include "exporters/common/dates.h"
#include "exporters/common/search_schema.h"

/* Defects that exporters of this kind have had. */
enum camunda_quirk {
    CAMUNDA_BULK_NEVER_SPLIT = 1,
    CAMUNDA_PROCESS_OVERWRITTEN = 2,
    CAMUNDA_ARCHIVE_OVERWRITTEN = 4,
    CAMUNDA_READS_WITHOUT_REFRESH = 8,
    CAMUNDA_DEFAULT_SEARCH_SIZE = 16
};

/* Of a task in the background. */
struct camunda_pace {
    int64_t batch_size, delay_ms, longest_delay_ms;
};

struct camunda_options {
    struct exporter_bulk bulk; /* its size, delay and memory limit */
    char prefix[SCHEMA_NAME_BYTES];
    bool creates_schema;
    int64_t shards, replicas, variable_threshold;
    struct camunda_pace incidents, archiver;
    int64_t wait_ms;
    struct date_period rollover;
    struct retention retention;
    uint32_t quirks;
};

/* The work of `configure`. */
int32_t camunda_options_read(struct camunda_options *options, struct search_client *client,
                             const struct wg_exporter_filter *filter);

#endif
