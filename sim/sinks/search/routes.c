/* Which request leads where. */
#include "exporters/common/json_scan.h"
#include "sim/base/percent.h"
#include "sim/sinks/search/engine.h"

#include <stdio.h>
#include <stdlib.h>

#define ILLEGAL "illegal_argument_exception"

/* Parameters that are simulated or change nothing here; `filter_path` may be answered with more. */
#define COMMON "pretty,human,error_trace,filter_path"
#define DEFAULTS "require_alias=false,refresh=false"
#define TIMEOUTS "timeout,master_timeout,cluster_manager_timeout,wait_for_active_shards"
#define INDICES "ignore_unavailable,allow_no_indices,expand_wildcards"
#define WRITING TIMEOUTS ",refresh,routing"
#define READING "routing,preference"
#define SOURCE "_source,_source_includes,_source_excludes"

static const struct {
    bool (*serve)(struct search_call *call);
    const char *names;
} parameters[] = {
    {search_serve_bulk, WRITING},
    {search_serve_write,
     WRITING ",op_type,version,version_type,if_seq_no,if_primary_term,retry_on_conflict"},
    {search_serve_get, READING "," SOURCE ",realtime"},
    {search_serve_source, READING "," SOURCE ",realtime"},
    {search_serve_multi_get, READING "," SOURCE ",realtime"},
    {search_serve_search, READING "," INDICES ",from,size,typed_keys,timeout,request_cache,"
                                  "search_type,allow_partial_search_results,batched_reduce_size,"
                                  "max_concurrent_shard_requests,ccs_minimize_roundtrips,"
                                  "ignore_throttled," SOURCE},
    {search_serve_count, READING "," INDICES},
    {search_serve_reindex, TIMEOUTS ",refresh,slices,requests_per_second,wait_for_completion"},
    {search_serve_delete_by_query, WRITING "," INDICES ",conflicts,slices,scroll_size,"
                                           "requests_per_second,wait_for_completion,max_docs"},
    {search_serve_put_entry, TIMEOUTS ",create,cause,if_seq_no,if_primary_term"},
    {search_serve_health, TIMEOUTS ",local,wait_for_*"},
    {search_serve_change, TIMEOUTS "," INDICES ",force,wait_if_ongoing"},
    {NULL, TIMEOUTS "," INDICES ",local"}};

/* In a path, "@" stands for indices and "*" for any name. */
static const struct route {
    const char *methods, *path;
    bool (*serve)(struct search_call *call);
    int variant;
} routes[] = {
    {"POST,PUT", "_bulk", search_serve_bulk, 0},
    {"GET,POST", "@/_search", search_serve_search, 0},
    {"GET,POST", "@/_refresh", search_serve_change, SEARCH_REFRESH},
    {"POST", "_reindex", search_serve_reindex, 0},
    {"POST", "@/_delete_by_query", search_serve_delete_by_query, 0},
    {"PUT", "@", search_serve_create_index, 0},
    {"PUT,POST", "_index_template/*", search_serve_put_entry, SEARCH_TEMPLATE},
    {"GET,HEAD", "_index_template/*", search_serve_get_entry, SEARCH_TEMPLATE},
    {"DELETE", "_index_template/*", search_serve_delete_entry, SEARCH_TEMPLATE},
    {"PUT,POST", "_component_template/*", search_serve_put_entry, SEARCH_COMPONENT},
    {"GET,HEAD", "_component_template/*", search_serve_get_entry, SEARCH_COMPONENT},
    {"DELETE", "_component_template/*", search_serve_delete_entry, SEARCH_COMPONENT},
    {"PUT", "_ilm/policy/*", search_serve_put_entry, SEARCH_ILM_POLICY},
    {"GET", "_ilm/policy/*", search_serve_get_entry, SEARCH_ILM_POLICY},
    {"DELETE", "_ilm/policy/*", search_serve_delete_entry, SEARCH_ILM_POLICY},
    {"PUT", "_plugins/_ism/policies/*", search_serve_put_entry, SEARCH_ISM_POLICY},
    {"GET", "_plugins/_ism/policies/*", search_serve_get_entry, SEARCH_ISM_POLICY},
    {"DELETE", "_plugins/_ism/policies/*", search_serve_delete_entry, SEARCH_ISM_POLICY},
    {"POST", "_plugins/_ism/add/@", search_serve_change, SEARCH_MANAGE},
    {"POST", "_plugins/_ism/remove/@", search_serve_change, SEARCH_UNMANAGE},
    {"POST,PUT", "@/_bulk", search_serve_bulk, 0},
    {"POST", "@/_doc", search_serve_write, SEARCH_INDEX},
    {"PUT,POST", "@/_doc/*", search_serve_write, SEARCH_INDEX},
    {"PUT,POST", "@/_create/*", search_serve_write, SEARCH_CREATE},
    {"POST", "@/_update/*", search_serve_write, SEARCH_UPDATE},
    {"DELETE", "@/_doc/*", search_serve_write, SEARCH_DELETE},
    {"GET,HEAD", "@/_doc/*", search_serve_get, 0},
    {"GET,HEAD", "@/_source/*", search_serve_source, 0},
    {"GET,POST", "_mget", search_serve_multi_get, 0},
    {"GET,POST", "@/_mget", search_serve_multi_get, 0},
    {"GET", "_index_template", search_serve_get_entry, SEARCH_TEMPLATE},
    {"GET", "_component_template", search_serve_get_entry, SEARCH_COMPONENT},
    {"GET,POST", "_search", search_serve_search, 0},
    {"GET,POST", "_count", search_serve_count, 0},
    {"GET,POST", "@/_count", search_serve_count, 0},
    {"GET,POST", "_refresh", search_serve_change, SEARCH_REFRESH},
    {"GET,POST", "_flush", search_serve_change, SEARCH_FLUSH},
    {"GET,POST", "@/_flush", search_serve_change, SEARCH_FLUSH},
    {"GET,HEAD", "@", search_serve_describe, 0},
    {"DELETE", "@", search_serve_change, SEARCH_DROP},
    {"GET", "@/_mapping", search_serve_describe, SEARCH_ITS_MAPPING},
    {"PUT,POST", "@/_mapping", search_serve_change, SEARCH_MAPPING},
    {"GET", "@/_settings", search_serve_describe, SEARCH_ITS_SETTINGS},
    {"PUT", "@/_settings", search_serve_change, SEARCH_SETTINGS},
    {"GET", "_mapping", search_serve_describe, SEARCH_ITS_MAPPING},
    {"GET", "_settings", search_serve_describe, SEARCH_ITS_SETTINGS},
    {"GET", "_alias", search_serve_get_aliases, 0},
    {"GET,HEAD", "_alias/*", search_serve_get_aliases, 0},
    {"GET,HEAD", "@/_alias", search_serve_get_aliases, 1},
    {"GET,HEAD", "@/_alias/*", search_serve_get_aliases, 1},
    {"PUT,POST", "@/_aliases/*", search_serve_change, SEARCH_ALIAS},
    {"DELETE", "@/_aliases/*", search_serve_change, SEARCH_UNALIAS},
    {"PUT,POST", "@/_alias/*", search_serve_change, SEARCH_ALIAS},
    {"DELETE", "@/_alias/*", search_serve_change, SEARCH_UNALIAS},
    {"POST", "_aliases", search_serve_aliases, 0},
    {"GET,HEAD", "", search_serve_about, 0},
    {"GET", "_cluster/health", search_serve_health, 0},
    {"GET", "_cluster/health/@", search_serve_health, 0},
};

/* Decodes a URL's `%41`, escapes as JSON does, and writes a newline, which cannot occur otherwise
 * then, for each separator. */
static void decode(struct text *out, const char *at, char separator) {
    struct text part = {};
    for (text_view rest = text_of(at); rest.len > 0;) {
        part.len = 0;
        sim_percent_decode(&part, text_cut(&rest, separator), true);
        text_escaped(out, text_all(&part));
        text_add(out, rest.ptr != nullptr ? "\n" : "");
    }
    text_free(&part);
}

text_view search_parameter(const struct search_call *call, const char *name) {
    for (text_view rest = call->parameters; rest.len > 0;) {
        text_view value = text_cut(&rest, '\n');
        if (text_is(text_cut(&value, '='), name)) {
            return value.len > 0 ? value : text_of("true");
        }
    }
    return TEXT_NONE;
}

bool search_knows_all(text_view object, const char *known, struct search_refusal *refusal) {
    for (struct scan member = scan_members(object); scan_next(&member);) {
        if (!search_name_fits(text_of(known), member.name)) {
            return search_not_simulated(refusal, "parsing_exception",
                                        "[%.*s] is unknown or not simulated",
                                        TEXT_ARG(member.name));
        }
    }
    return true;
}

static bool follows(const struct route *route, text_view path, struct search_call *call) {
    text_view *name = call->names;
    call->names[0] = call->names[1] = TEXT_NONE;
    for (text_view pattern = text_of(route->path); pattern.len > 0;) {
        text_view wanted = text_cut(&pattern, '/'), step = text_cut(&path, '\n');
        bool may_be_indices = !scan_begins(step, '_') || text_is(step, "_all");
        if (step.len > 0 && (text_is(wanted, "*") || (text_is(wanted, "@") && may_be_indices))) {
            *name++ = step;
        } else if (!text_equal(wanted, step)) {
            return false;
        }
    }
    const char *others = call->engine->options->is_opensearch ? "_ilm/*" : "_plugins/*";
    return path.len == 0 &&
           search_name_fits(text_of(route->methods), text_of(call->request->method)) &&
           !search_name_fits(text_of(others), text_of(route->path));
}

static bool knows_parameters(const struct route *route, struct search_call *call) {
    size_t row = 0;
    while (parameters[row].serve != NULL && parameters[row].serve != route->serve) {
        row++;
    }
    for (text_view rest = call->parameters; rest.len > 0;) {
        text_view pair = text_cut(&rest, '\n'), value = pair;
        text_view name = text_cut(&value, '=');
        bool is_known = name.len == 0 || search_name_fits(text_of(COMMON), name) ||
                        search_name_fits(text_of(DEFAULTS), pair) ||
                        search_name_fits(text_of(parameters[row].names), name);
        if (!is_known || text_is(pair, "wait_for_completion=false")) {
            return search_not_simulated(&call->refusal, ILLEGAL,
                                        "the parameter [%.*s] is unknown or not simulated",
                                        TEXT_ARG(is_known ? pair : name));
        }
    }
    return true;
}

static bool follow(const struct route *route, struct search_call *call) {
    text_view refresh = search_parameter(call, "refresh");
    call->refreshes = refresh.len > 0 && !text_is(refresh, "false");
    call->variant = route->variant;
    if (!search_check_media_types(call) || !knows_parameters(route, call)) {
        return false;
    }
    call->body = search_normalize_escapes(call->body, &call->engine->body);
    if (route->serve != search_serve_bulk && call->body.len > 0) {
        call->body = scan_whole(call->body);
        if (!scan_begins(call->body, '{')) {
            return search_refuse(&call->refusal, 400, "parse_exception",
                                 "the body is no JSON object");
        }
    }
    return route->serve(call);
}

static bool dispatch(struct search_call *call) {
    const struct sim_service_request *request = call->request;
    struct text *url = &call->engine->path;
    url->len = 0;
    text_room(url, 1);
    decode(url, request->path + strspn(request->path, "/"), '/');
    size_t path_len = url->len;
    decode(url, request->query, '&');
    call->parameters = text_between(url->ptr + path_len, url->ptr + url->len);
    for (size_t i = 0; i < sizeof routes / sizeof routes[0]; i++) {
        if (follows(&routes[i], (text_view){url->ptr, path_len}, call)) {
            return follow(&routes[i], call);
        }
    }
    bool is_opensearch = call->engine->options->is_opensearch;
    if (search_name_fits(text_of(is_opensearch ? "/_ilm/*" : "/_plugins/*"),
                         text_of(request->path))) {
        return search_refuse(&call->refusal, 400, ILLEGAL,
                             "no handler found for %s %s in the simulated %s", request->method,
                             request->path, is_opensearch ? "OpenSearch" : "Elasticsearch");
    }
    return search_not_simulated(&call->refusal, ILLEGAL,
                                "no handler found for %s %s: it is unknown or not simulated",
                                request->method, request->path);
}

void search_engine_serve(struct search_engine *engine, const struct sim_service_request *request,
                         struct sim_service_answer *answer) {
    struct search_call call = {.engine = engine,
                               .request = request,
                               .answer = answer,
                               .body = {request->body, request->body_bytes},
                               .status = 200};
    search_engine_advance(engine);
    engine->out.len = 0;
    bool served =
        request->document_bytes != NULL ? search_serve_sink_flush(&call) : dispatch(&call);
    answer->is_full = engine->is_full;
    answer->status = served ? call.status : call.refusal.status;
    snprintf(answer->not_simulated, sizeof answer->not_simulated, "%.*s", SIM_REASON_MAX - 1,
             call.refusal.not_simulated);
    if (strcmp(request->method, "HEAD") == 0) {
        return;
    }
    if (!served) {
        sim_answer_error(answer, call.refusal.status, call.refusal.type, "%s", call.refusal.reason);
        answer->body.len = engine->out.len = 0;
        search_put_failure(&engine->out, &call.refusal);
    }
    if (engine->out.len > 0) {
        sim_answer_append(answer, engine->out.ptr, engine->out.len);
    }
}
