/* Checker search-layout: the indices of the built-in search exporters are what their arguments ask
 * for. It reads those arguments itself, and shares no rule with the exporters. */
#ifndef SIM_SEARCH_CHECKS_LAYOUT_H
#define SIM_SEARCH_CHECKS_LAYOUT_H

#include "sim/sinks/search_checks/calendar.h"
#include "sim/sinks/search_checks/json_walk.h"
#include "sim/sinks/search_checks/judges.h"
#include "sim/sinks/search_checks/record_text.h"

#define LAYOUT_INVARIANT "search-layout"
#define LAYOUT_NAME_BYTES 128 /* the exporters reject longer names */

/* What the arguments of one build of an exporter ask for. It points into itself: do not copy it. */
struct layout_plan {
    const struct sim_exporter_options *build;
    bool is_camunda, creates_schema, has_quirks;
    text_view args, prefix, date_pattern;
    text_view policy;
    char prefix_chars[LAYOUT_NAME_BYTES], policy_chars[LAYOUT_NAME_BYTES];
    int64_t age_ms; /* at which retention deletes an index; -1 = never */
    int64_t shards; /* 0 = by value type */
    int64_t replicas, bulk_size, bulk_bytes;
    text_view rollover;
    int64_t archive_batch, preview_bytes, incident_batch;
    wg_time timeout, bulk_delay, incident_delay, archiver_delay, archiver_longest_delay;
};

/* One exporter on one partition. */
struct layout_writer {
    wg_time checked_instance; /* when it was opened, and ... */
    uint64_t checked_changes; /* ... search_layout.changes, at the last check of all indices */
    struct text archive;      /* the destination of its last reindex */
    wg_position sampled;      /* the record whose document is compared next, or 0, ... */
    struct text sample;       /* ... and its JSON */
};

struct layout_exporter {
    bool is_checked, has_upgrades;
    bool shares_schema; /* its prefix or policy is also another exporter's */
    bool is_reported;
    struct layout_plan plan; /* of the build that sent the latest request, ... */
    wg_time latest_at;       /* ... and its time */
    wg_time other_build_at;  /* of the latest request from another build; -1 = none */
    const struct sim_exporter_options *filtered_build; /* whose filter was checked last */
    struct layout_writer *writers; /* by partition */
};

struct search_layout {
    struct search_engine *engine;
    struct layout_exporter *exporters;
    const struct sim_service_request *request; /* of a checked exporter, while it is served */
    struct layout_exporter *sender;
    wg_time damaged_at; /* when a fault last took indices or templates away; -1 = never */
    bool has_foreign_schema; /* user-supplied code has changed templates, policies or indices */
    uint64_t changes;        /* to indices, templates and policies */
    int64_t bulk_bytes;      /* of the documents that the request has stored so far */
    uint64_t documents;      /* that checked exporters have written */
    struct text name;
    struct record_text record;
    struct layout_pace *pace;
};

/* --- layout_plan.c --- */
/* False if the build is not of a built-in search exporter. */
bool layout_plan_of(const struct sim_exporter_options *build, struct layout_plan *ret_plan);
/* The name with ${run.id} replaced, in `buffer`. */
text_view layout_with_run_id(text_view name, char buffer[LAYOUT_NAME_BYTES]);
/* Whether the `elasticsearch` exporter is to export such records. */
bool layout_wants_record_type(const struct layout_plan *plan, uint8_t record_type);
bool layout_wants_value_type(const struct layout_plan *plan, const char *name);
/* Appends the end of the name of the archive for an instance that ended then. */
void layout_put_archive_date(struct text *out, const struct layout_plan *plan, int64_t ended_ms);

/* An index name, taken apart. */
struct layout_name {
    text_view family; /* "process-instance", or "operate-list-view-8.3.0_" */
    bool is_dated;
};
/* False if the index is not one of that exporter's. */
bool layout_parse_name(const struct layout_plan *plan, text_view name, struct layout_name *ret);

/* --- layout_filters.c; `index`: from sim_service_value_filters --- */
bool layout_wants_record(struct text *buffer, text_view index, const struct wg_record *record);

/* --- layout.c --- */
/* Reports a violation by the sender of the request, once per exporter. */
void layout_report(struct search_layout *layout, const char *reason, const char *format, ...)
    __attribute__((format(printf, 3, 4)));
/* The same outside the serving of a request. */
void layout_report_on(struct search_layout *layout, uint32_t exporter, wg_partition_id partition,
                      struct sim_reason reason, const char *format, ...)
    __attribute__((format(printf, 5, 6)));
/* Whether the sender alone has shaped its schema since it was opened; counts it if not. */
bool layout_is_undisputed(struct search_layout *layout, bool needs_templates);

/* --- layout_pace.c --- */
struct layout_pace *layout_pace_new(const struct search_engine *engine);
void layout_pace_free(struct layout_pace *pace);

/* --- layout_indices.c --- */
/* Handlers of search_engine.watcher. */
void layout_on_creation(void *ctx, struct search_index *index);
void layout_on_change(void *ctx, const struct search_index *index, enum search_change change);
/* Whether the mapping of the index suits the properties of that document. */
void layout_check_types(struct search_layout *layout, const struct search_index *index,
                        text_view source);
/* Before a request is served. */
void layout_check_retention(struct search_layout *layout);

/* --- layout_documents.c --- */
/* Handler of search_engine.watcher. */
void layout_on_write(void *ctx, const struct search_write *write, text_view source);
/* After a request was served. */
void layout_check_batch(struct search_layout *layout, const struct sim_service_answer *answer);

#endif
