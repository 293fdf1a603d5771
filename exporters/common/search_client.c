/* Requests to a search engine, and what went wrong with them in words. */
#include "exporters/common/search_client.h"

#include <stdarg.h>
#include <stdio.h>

enum { USUAL_TIMEOUT_MS = 30000, LONGEST_PATH = 2048, LONGEST_PROBLEM = 400 };

void client_init(struct search_client *client, const struct wg_exporter_host *host,
                 struct wg_exporter_ctx *ctx) {
    *client = (struct search_client){.host = host, .ctx = ctx, .timeout_ms = USUAL_TIMEOUT_MS};
}

void client_done(struct search_client *client) {
    text_free(&client->url);
    text_free(&client->body);
    text_free(&client->problem);
}

bool client_fail(struct search_client *client, const char *format, ...) {
    char words[LONGEST_PROBLEM];
    va_list list;
    va_start(list, format);
    vsnprintf(words, sizeof words, format, list);
    va_end(list);
    client->problem.len = 0;
    text_add(&client->problem, words);
    return false;
}

void client_log(const struct search_client *client, int32_t level, const char *what) {
    struct text line = {.ptr = NULL};
    text_format(&line, "%s: %.*s", what, TEXT_ARG(client->problem));
    client->host->log(client->ctx, level, text_all(&line));
    text_free(&line);
}

void client_count(const struct search_client *client, const char *metric, size_t more) {
    client->host->metric(client->ctx, text_of(metric), (int64_t)more);
}

struct text *client_begin(struct search_client *client, const char *method, const char *path, ...) {
    text_view base = {client->urls + client->url_at, strcspn(client->urls + client->url_at, ", ")};
    char whole_path[LONGEST_PATH];
    va_list list;
    va_start(list, path);
    vsnprintf(whole_path, sizeof whole_path, path, list);
    va_end(list);
    base.len -= base.len > 0 && base.ptr[base.len - 1] == '/';
    client->method = method;
    client->url.len = client->body.len = 0;
    client->path_at = base.len;
    text_put(&client->url, base);
    text_add(&client->url, whole_path);
    return &client->body;
}

static void turn_to_next_url(struct search_client *client) {
    client->url_at += strcspn(client->urls + client->url_at, ", ");
    client->url_at += strspn(client->urls + client->url_at, ", ");
    client->url_at = client->urls[client->url_at] == 0 ? 0 : client->url_at;
}

static struct wg_exporter_http_request request_of(const struct search_client *client,
                                                  text_view body) {
    bool has_lines = body.len > 0 && body.ptr[body.len - 1] == '\n';
    return (struct wg_exporter_http_request){
        .struct_size = sizeof(struct wg_exporter_http_request),
        .method = text_of(client->method),
        .url = text_all(&client->url),
        .headers = text_of(has_lines ? "Content-Type: application/x-ndjson"
                                     : "Content-Type: application/json"),
        .user = text_of(client->user),
        .password = text_of(client->password),
        .body = body,
        .timeout_ns = (client->timeout_ms < INT32_MAX ? client->timeout_ms : INT32_MAX) * 1000000};
}

static bool hear(struct search_client *client, int32_t result,
                 const struct wg_exporter_http_response *response) {
    client->status = result == WG_EXPORTER_OK ? response->status : 0;
    client->answer = client->status == 0 ? TEXT_NONE : scan_whole(response->body);
    if (client->status == 0 || client->status >= 502) {
        turn_to_next_url(client);
    }
    if (client->status == 0) {
        return client_fail(client, "no response (%.*s)", TEXT_ARG(response->error));
    }
    if (client->status < 200 || client->status >= 300) {
        text_view error = scan_get(client->answer, "error");
        text_view reason = scan_text(scan_begins(error, '{') ? scan_get(error, "reason") : error);
        return client_fail(client, "status %d%s%.*s", client->status, reason.len > 0 ? ", " : "",
                           TEXT_ARG(reason));
    }
    return scan_begins(client->answer, '{') ||
           client_fail(client, "the response is not a complete JSON object");
}

static bool exchange(struct search_client *client, const struct wg_exporter_http_request *request) {
    struct wg_exporter_http_response response = {.struct_size = sizeof response};
    if (hear(client, client->host->http(client->ctx, request, &response), &response)) {
        return true;
    }
    text_view target =
        text_between(client->url.ptr + client->path_at, client->url.ptr + client->url.len);
    text_view path = text_cut(&target, '?');
    return client_fail(client, "%s %.*s: %.*s", client->method, TEXT_ARG(path),
                       TEXT_ARG(client->problem));
}

bool client_send(struct search_client *client) {
    struct wg_exporter_http_request request = request_of(client, text_all(&client->body));
    return exchange(client, &request);
}

bool client_send_bulk(struct search_client *client, text_view lines, const int64_t *positions,
                      size_t position_count) {
    struct wg_exporter_http_request request = request_of(client, lines);
    request.positions = positions;
    request.position_count = position_count;
    return exchange(client, &request);
}

bool client_start(struct search_client *client, uint32_t timer) {
    struct wg_exporter_http_request request = request_of(client, text_all(&client->body));
    return client->host->http_start(client->ctx, &request, timer) == WG_EXPORTER_OK ||
           client_fail(client, "the host did not accept the request");
}

bool client_take(struct search_client *client, uint32_t timer) {
    struct wg_exporter_http_response response = {.struct_size = sizeof response};
    return hear(client, client->host->http_take(client->ctx, timer, &response), &response);
}

bool client_was_refused(const struct search_client *client, const char *type) {
    return text_is(scan_text(scan_path(client->answer, text_of("error.type"))), type);
}

bool client_answer_is_complete(struct search_client *client) {
    for (struct scan member = scan_members(client->answer); scan_next(&member);) {
        struct scan failure = scan_items(member.value);
        if ((text_is(member.name, "timed_out") && text_is(member.value, "true")) ||
            (text_is(member.name, "_shards") &&
             scan_int_or(scan_get(member.value, "failed"), 0) != 0) ||
            (text_is(member.name, "failures") && scan_next(&failure))) {
            return client_fail(client, "the request succeeded only in part (%.*s: %.*s)",
                               TEXT_ARG(member.name), TEXT_ARG(member.value));
        }
    }
    return true;
}

bool client_delete_documents(struct search_client *client, const char *start) {
    client_begin(client, "POST", "/%s*/_refresh", start); /* or the query misses recent writes */
    bool good = client_send(client) && client_answer_is_complete(client);
    if (good) {
        text_add(client_begin(client, "POST", "/%s*/_delete_by_query?refresh=true", start),
                 "{\"query\":{\"match_all\":{}}}");
        good = client_send(client) && client_answer_is_complete(client);
    }
    if (!good) {
        client_log(client, CLIENT_ERROR, "the documents were not deleted");
    }
    return good;
}
