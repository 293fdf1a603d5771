/* The simulated search engine: that part of Elasticsearch and OpenSearch which exporters use. What
 * it does not know it refuses by name; it never passes over a query that it has not understood. */
#ifndef SIM_SERVICES_SEARCH_ENGINE_H
#define SIM_SERVICES_SEARCH_ENGINE_H

#include "sim/sinks/search/index.h"

#define SEARCH_GENERATED_ID "made-" /* begins an ID that the engine has chosen */

enum search_entry_kind { SEARCH_COMPONENT, SEARCH_TEMPLATE, SEARCH_ILM_POLICY, SEARCH_ISM_POLICY };

/* One version of a template or a policy. */
struct search_entry {
    struct search_entry *older;
    enum search_entry_kind kind;
    struct text name, body;
    int64_t seq_no;
    int64_t age_ms; /* of a policy: at which an index is deleted, -1 = never */
    wg_time from, until;
};

/* Of one exporter and partition: the records that have no document of their own. */
struct search_stream {
    bool names_positions; /* so "position" in its documents does not make them records */
    struct sim_paged_deque stored_at; /* wg_time by position; WG_TIME_NEVER = not stored */
};

struct search_call;
struct search_write;

enum search_change {
    SEARCH_DROP,
    SEARCH_REFRESH,
    SEARCH_FLUSH,
    SEARCH_SETTINGS,
    SEARCH_MAPPING,
    SEARCH_ALIAS,
    SEARCH_UNALIAS,
    SEARCH_MANAGE,
    SEARCH_UNMANAGE
};

/* Is told what requests do to indices. */
struct search_watcher {
    void (*created)(void *ctx, struct search_index *index);
    void (*will_change)(void *ctx, const struct search_index *index, enum search_change change);
    /* `source` is empty for a deletion. */
    void (*will_write)(void *ctx, const struct search_write *write, text_view source);
};

struct search_engine {
    struct sim_service *service;
    const struct sim_service_options *options;
    struct search_index *indices;
    struct search_index *deleted; /* those that a restore would bring back */
    struct search_index *last_written;
    struct search_entry *entries;
    struct search_stream *streams;
    uint32_t exporters, partitions;
    wg_time now, refreshed_at, flushed_at, copied_at, dumped_at;
    wg_time late_shards_until; /* then other shards become the late ones */
    uint32_t late_shards_seed;
    bool is_full;
    bool has_lost; /* a fault has taken something away that it had answered for */
    bool had_lost_at_dump;
    bool has_expired_records;
    uint64_t made_ids, expired_indices;
    bool refreshes_late;    /* because of a fault */
    uint64_t late_searches; /* and counts, during such a fault */
    struct search_write *items; /* of a bulk */
    size_t item_capacity;
    struct text out, merged, path, scratch, body;
    struct text old_source; /* of the document that is being written or read */
    /* Hears of an index before retention deletes it; may be NULL. */
    void (*expires)(void *ctx, const struct search_index *index);
    /* Hears of a document before it gets that source, or none; may be NULL. */
    void (*changes)(void *ctx, const struct search_call *call, const struct search_write *write,
                    const struct search_version *before, text_view source);
    void *ctx;
    /* Like `changes`, for growth.h; may be NULL. */
    void (*measures)(const struct search_call *call, const struct search_write *write,
                     const struct search_version *before, text_view source);
    void (*measure_expiry)(const struct search_engine *engine, const struct search_index *index);
    const struct search_watcher *watcher; /* may be NULL */
    void *watcher_ctx;
    /* Is called before retention or a restore removes records; may be NULL. */
    void (*check_records)(struct search_engine *engine);
    wg_time records_checked_at;
    bool has_wrong_sequence;
};

/* A request that is being served. Its answer grows in engine->out. */
struct search_call {
    struct search_engine *engine;
    const struct sim_service_request *request;
    struct sim_service_answer *answer; /* but for its status and body */
    text_view names[2]; /* the open places of its route, decoded */
    text_view parameters, body;
    bool refreshes; /* searches are to see its writes at once */
    int variant;    /* of its route */
    uint32_t shards, failed_shards; /* search_choose_failed_shards */
    uint32_t status;
    struct search_refusal refusal;
};

/* --- engine.c --- */
void search_engine_init(struct search_engine *engine, struct sim_service *service,
                        const struct sim_service_options *options);
void search_engine_done(struct search_engine *engine);
/* Catches up with the time that has passed: refreshes, and deletes what has come of age. */
void search_engine_advance(struct search_engine *engine);
/* The age at which its policy deletes the index; -1 = never. */
int64_t search_retention_ms(const struct search_engine *engine, const struct search_index *index);
bool search_engine_strike(struct search_engine *engine, enum sim_blow blow);
/* A dump has the indices with their documents; templates, policies and mappings stay. */
void search_engine_dump(struct search_engine *engine);
void search_engine_load_dump(struct search_engine *engine);
/* No later fault takes the engine back to before this moment. */
void search_engine_make_permanent(struct search_engine *engine);

/* --- compare.c --- */
/* As sim_services_compare. */
bool search_engine_compare(const struct search_engine *one, const struct search_engine *other,
                           uint64_t *ret_different);

/* As sim_services_list. */
enum sim_listing_state search_engine_list(const struct search_engine *engine, bool with_records,
                                          struct text *out);

/* --- copy.c --- */
/* As the service type's `copy`. `to` has been advanced. */
void search_engine_copy(struct search_engine *to, struct search_engine *from,
                        const uint32_t *heirs);

/* --- routes.c --- */
void search_engine_serve(struct search_engine *engine, const struct sim_service_request *request,
                         struct sim_service_answer *answer);
/* Of the URL; "true" for one without a value. */
text_view search_parameter(const struct search_call *call, const char *name);
/* Whether the object has no members but those, which have commas between them. */
bool search_knows_all(text_view object, const char *known, struct search_refusal *refusal);

/* --- catalog.c --- */
/* Whether a name fits a list of patterns with "*"; "-" before one excludes. */
bool search_name_fits(text_view patterns, text_view name);
bool search_index_is_meant(const struct search_index *index, text_view patterns);
/* Whether each name of the list that is no pattern is an index or an alias. */
bool search_all_exist(struct search_call *call, text_view patterns);
struct search_index *search_index_named(const struct search_engine *engine, text_view name);
struct search_entry *search_entry_named(const struct search_engine *engine,
                                        enum search_entry_kind kind, text_view name);
/* Checks the settings and aliases in the body of an index, or in the `template` of a template. */
bool search_check_layer(const struct search_engine *engine, text_view layer,
                        struct search_refusal *refusal);
/* With what its templates say, and then `body`. NULL = refused. */
struct search_index *search_create_index(struct search_engine *engine, text_view name,
                                         text_view body, struct search_refusal *refusal);
void search_delete_index(struct search_engine *engine, struct search_index *index,
                         enum sim_holding how);
/* `options`: a JSON object, or none. */
void search_add_alias(struct search_index *index, text_view alias, text_view options);
void search_remove_alias(struct search_index *index, text_view alias);
/* They have been checked. */
void search_apply_settings(struct search_index *index, text_view settings);

/* --- shards.c --- */
/* Lets searches see the writes up to that time in about half of the shards, which change once per
 * `period`. */
void search_refresh_some_shards(struct search_engine *engine, wg_time up_to, wg_time period);
/* Whether a fault hits one item or shard of a request for several; call->refusal then says so. */
bool search_part_fails(struct search_call *call);
/* Once per request. search_find then skips the failed shards of these indices. */
void search_choose_failed_shards(struct search_call *call, text_view indices);
/* False = refused. */
bool search_has_working_shard(struct search_call *call);
/* Appends an array item for each failed shard to the response. */
void search_put_shard_failures(const struct search_call *call, text_view indices);
/* Appends the member `_shards` to the response. */
void search_put_shards(const struct search_call *call, bool is_search);
/* Except its failed shards. */
void search_refresh_index(const struct search_call *call, struct search_index *index);

/* --- settings.c --- */
bool search_settings_check(const struct search_engine *engine, text_view json,
                           struct search_refusal *refusal);
void search_settings_merge(struct text *settings, text_view json);
/* Of merged settings; `name` is without "index.". */
text_view search_setting(const struct text *settings, const char *name);

/* --- request_body.c --- */
/* Also chooses the media type of the response. */
bool search_check_media_types(struct search_call *call);
/* JSON in which equal strings are equal bytes, control characters aside; in `buffer` if need be. */
text_view search_normalize_escapes(text_view body, struct text *buffer);

/* --- source_filter.c --- */
/* `fields`: the value of `_source` in a search. */
void search_put_source(struct text *out, text_view source, text_view fields);
/* That value, as the parameters of the URL give it; it replaces the content of engine->scratch. */
text_view search_source_parameters(const struct search_call *call);

/* --- holdings.c: what the judges are told --- */
/* Fills in which record a document with those marks is. */
void search_identify(const struct search_call *call, const struct search_index *index,
                     const text_view *marks, text_view source, struct search_version *version);
/* A document changes; either may be NULL. `gone`: what is told of a record that leaves it. */
void search_tell_change(struct search_engine *engine, const struct search_version *before,
                        const struct search_version *after, enum sim_holding gone);
/* For the content check: `after`, with that source, is about to replace `before`. */
void search_show_document(struct search_engine *engine, const struct search_index *index,
                          const struct search_version *before, const struct search_version *after,
                          text_view source);
/* The request has succeeded as a whole. */
void search_tell_positions(const struct search_call *call);
void search_forget_positions(struct search_engine *engine, wg_time after);
/* For purges: the documents of an exporter that are records, or that records were worked into. */
uint64_t search_count_exported(struct search_engine *engine, uint32_t exporter);
void search_delete_exported(struct search_engine *engine, uint32_t exporter);

/* --- write.c --- */
enum search_action { SEARCH_INDEX, SEARCH_CREATE, SEARCH_UPDATE, SEARCH_DELETE };
struct search_write {
    enum search_action action;
    text_view index, id, routing, version, version_type, if_seq_no, body;
    const struct search_hit *copy_of; /* it is that record, or none as that is none */
    /* What has come of it. */
    struct search_index *target;
    int64_t written_version, written_seq_no;
    wg_position position; /* that the document names, or 0 */
    const char *result;
    uint32_t status;
    bool is_outdated; /* refused because the index has this document or a newer one */
    bool is_record;
};
/* False: call->refusal says why not. */
bool search_write(struct search_call *call, struct search_write *write);
bool search_check_routing(struct search_call *call, const struct search_index *index,
                          text_view routing);
void search_put_error(struct text *out, const struct search_refusal *refusal);
/* The whole body of a response that is an error. */
void search_put_failure(struct text *out, const struct search_refusal *refusal);

/* --- what routes lead to; false = refused --- */
bool search_serve_bulk(struct search_call *call);
bool search_serve_write(struct search_call *call); /* variant: the action */
bool search_serve_get(struct search_call *call);
bool search_serve_source(struct search_call *call);
bool search_serve_multi_get(struct search_call *call);
bool search_serve_about(struct search_call *call);
bool search_serve_health(struct search_call *call);
bool search_serve_sink_flush(struct search_call *call);
bool search_serve_search(struct search_call *call);
bool search_serve_count(struct search_call *call);
bool search_serve_reindex(struct search_call *call);
bool search_serve_delete_by_query(struct search_call *call);
bool search_serve_put_entry(struct search_call *call); /* variant of these three: the kind */
bool search_serve_get_entry(struct search_call *call);
bool search_serve_delete_entry(struct search_call *call);
bool search_serve_create_index(struct search_call *call);
enum search_part { SEARCH_ALL_PARTS, SEARCH_ITS_MAPPING, SEARCH_ITS_SETTINGS };
bool search_serve_describe(struct search_call *call); /* variant: the part */
bool search_serve_get_aliases(struct search_call *call); /* variant: which name is the alias */
bool search_serve_aliases(struct search_call *call);
bool search_serve_change(struct search_call *call); /* variant: what is done to indices */
/* "true", or "false" under a fault. */
const char *search_acknowledged(struct search_call *call);
bool search_acknowledge(struct search_call *call);

#endif
