/* Reads the partition's position from the database, and commits transactions. */
#include "exporters/common/json_scan.h"
#include "exporters/rdbms/parts.h"

#include <stdio.h>

/* Longer than the broker's longest back-off, so that a waiting record can ask for a reopen. */
#define RESTART_AFTER (11000 * RDBMS_MS)

static struct wg_exporter_http_response send_request(struct rdbms *self, const char *method,
                                                     const char *url, text_view body) {
    struct wg_exporter_http_request request = {.struct_size = sizeof request,
                                               .method = text_of(method),
                                               .url = text_of(url),
                                               .body = body};
    struct wg_exporter_http_response response = {.struct_size = sizeof response};
    self->host->http(self->ctx, &request, &response);
    if (response.status != 200) {
        struct text message = {0};
        text_add(&message, "a database request failed: ");
        if (response.status != 0) {
            text_format(&message, "status %d", response.status);
        }
        text_put(&message, response.error);
        self->host->log(self->ctx, RDBMS_WARNING, text_all(&message));
        text_free(&message);
    }
    return response;
}

bool rdbms_read_positions(struct rdbms *self, struct rdbms_positions *ret_positions) {
    struct wg_exporter_http_response response = send_request(self, "GET", "/position", TEXT_NONE);
    text_view body = response.status == 200 ? scan_whole(response.body) : TEXT_NONE;
    return scan_int(scan_get(body, "primary"), &ret_positions->primary) &&
           scan_int(scan_get(body, "replicas"), &ret_positions->replicas);
}

void rdbms_diverge(struct rdbms *self) {
    self->has_diverged = true;
    self->host->log(self->ctx, RDBMS_WARNING,
                    text_of("the position in the database is not the expected one"));
    self->host->schedule(self->ctx, RDBMS_RESTART, RESTART_AFTER);
}

int32_t rdbms_commit(struct rdbms *self) {
    char url[96];
    snprintf(url, sizeof url, "/commit?expected=%lld&position=%lld", (long long)self->committed,
             (long long)self->received);
    return send_request(self, "POST", url, text_all(&self->queue.lines)).status;
}
