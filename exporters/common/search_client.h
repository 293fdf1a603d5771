/* An exporter's line to Elasticsearch or OpenSearch, through the host. */
#ifndef WG_EXPORTERS_SEARCH_CLIENT_H
#define WG_EXPORTERS_SEARCH_CLIENT_H

#include "exporters/common/json_scan.h"

enum { CLIENT_ERROR, CLIENT_WARNING, CLIENT_INFO }; /* the levels of host->log */

struct search_client {
    const struct wg_exporter_host *host;
    struct wg_exporter_ctx *ctx;
    char urls[1024]; /* with commas between them; none = the sink of the scenario */
    char user[256], password[256];
    int64_t timeout_ms;
    size_t url_at; /* where the one in use begins */
    bool is_opensearch;
    /* The request: client_begin starts it, the caller adds to the body. */
    const char *method;
    struct text url, body;
    size_t path_at;
    /* The last answer, while the host's call lasts. */
    int32_t status; /* 0 = there was none */
    text_view answer;
    struct text problem; /* why the last thing failed */
};

void client_init(struct search_client *client, const struct wg_exporter_host *host,
                 struct wg_exporter_ctx *ctx);
void client_done(struct search_client *client);
/* Returns the body, which is empty. */
struct text *client_begin(struct search_client *client, const char *method, const char *path, ...)
    __attribute__((format(printf, 3, 4)));
/* These three say whether the answer was a success, and a whole JSON object. */
bool client_send(struct search_client *client);
bool client_send_bulk(struct search_client *client, text_view lines, const int64_t *positions,
                      size_t position_count);
bool client_take(struct search_client *client, uint32_t timer);
/* Sends without waiting; the timer comes when client_take has the answer. */
bool client_start(struct search_client *client, uint32_t timer);

/* The work of a purge: deletes all documents of the indices whose names begin with `start`. */
bool client_delete_documents(struct search_client *client, const char *start);

/* Whether the last answer was that error. */
bool client_was_refused(const struct search_client *client, const char *type);
/* Whether all shards and documents took part in the last answer, whose status does not tell. */
bool client_answer_is_complete(struct search_client *client);
/* Notes a problem; always false. */
bool client_fail(struct search_client *client, const char *format, ...)
    __attribute__((format(printf, 2, 3)));
/* Logs the problem behind those words. */
void client_log(const struct search_client *client, int32_t level, const char *what);
void client_count(const struct search_client *client, const char *metric, size_t more);

#endif
