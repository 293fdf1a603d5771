/* Decides what the gateway does with a request, and builds its pages (gateway.h). */
#include "sim/sinks/services/gateway.h"

#include "sim/sinks/services/internal.h"
#include "sim/sinks/services/responses.h"

#include <time.h>

/* In the order of the words of `service.redirect`. */
enum page { PAGE_MAINTENANCE, PAGE_LOGIN };
static const char *const page_paths[] = {"/.waggle/maintenance", "/.waggle/login"};

/* --- pages ------------------------------------------------------------------------------------ */

static struct sim_http_response html(uint32_t status, const char *title) {
    struct text body = {0};
    text_format(&body, "<!DOCTYPE html>\n<html><title>%s</title><body><h1>%s</h1></body></html>\n",
                title, title);
    return (struct sim_http_response){.status = status,
                                      .headers = sim_must_copy("content-type: text/html\n"),
                                      .body = text_terminate(&body),
                                      .body_bytes = body.len};
}

/* Its Location is only a path, so a client that follows it stays with the same server. */
static struct sim_http_response redirect_to(uint32_t status, enum page page) {
    struct sim_http_response response = html(status, "Moved temporarily");
    sim_response_add_header(&response, "location", page_paths[page]);
    return response;
}

static struct sim_http_response page_response(enum page page) {
    return page == PAGE_LOGIN ? html(200, "Please log in") : html(503, "Down for maintenance");
}

/* Only the end is compared, because some clients append a Location to their base path. */
static bool is_page(text_view path, enum page *ret_page) {
    for (size_t page = 0; page < sizeof page_paths / sizeof page_paths[0]; page++) {
        size_t len = strlen(page_paths[page]);
        if (path.len >= len && memcmp(path.ptr + path.len - len, page_paths[page], len) == 0) {
            *ret_page = (enum page)page;
            return true;
        }
    }
    return false;
}

const char *sim_gateway_page_of(text_view url) {
    enum page page;
    return is_page(text_cut(&url, '?'), &page) ? page_paths[page] : "";
}

/* --- errors ----------------------------------------------------------------------------------- */

/* Whether a gateway sends this status after the service has received the request. */
static bool has_forwarded(uint32_t status) { return status == 502 || status == 504; }

/* Not with strftime, whose names depend on a locale that a shared object may have set. */
static void add_retry_date(struct sim_http_response *response, time_t at) {
    static const char days[] = "SunMonTueWedThuFriSat";
    static const char months[] = "JanFebMarAprMayJunJulAugSepOctNovDec";
    struct text date = {0};
    struct tm utc;
    gmtime_r(&at, &utc);
    text_format(&date, "%.3s, %02d %.3s %d %02d:%02d:%02d GMT", &days[(size_t)utc.tm_wday * 3],
                utc.tm_mday, &months[(size_t)utc.tm_mon * 3], utc.tm_year + 1900, utc.tm_hour,
                utc.tm_min, utc.tm_sec);
    sim_response_add_header(response, "retry-after", text_terminate(&date));
    text_free(&date);
}

/* Retry-After is short, because an exporter's own client may wait for it in real time. */
static struct sim_http_response error_page(uint32_t status, int64_t wall_ms) {
    struct sim_http_response response = html(status, "The gateway could not complete the request");
    if (status == 429) {
        sim_response_add_retry_after(&response, WG_SECOND);
    } else if (status == 503) {
        add_retry_date(&response, (time_t)(wall_ms / 1000 + 1));
    }
    return response;
}

/* --- requests --------------------------------------------------------------------------------- */

/* A response that nobody reads tests nothing, so it does not count as a hit. */
static bool suffers(const struct sim_gateway_exchange *x, enum sim_trouble trouble) {
    return !x->has_hung_up && sim_service_suffers(x->service, trouble);
}

static void respond(const struct sim_gateway_exchange *x, struct sim_http_response response) {
    sim_http_response_done(x->response);
    *x->response = response;
    x->response->body_bytes = strcmp(x->request->method, "HEAD") == 0 ? 0 : response.body_bytes;
}

static void send_error_page(const struct sim_gateway_exchange *x) {
    uint32_t status = (uint32_t)x->service->hit_value[SIM_TROUBLE_GATEWAY];
    respond(x, error_page(status, sim_service_wall_ms(x->service)));
    if (x->service->hit_option[SIM_TROUBLE_GATEWAY] != 0) {
        sim_response_add_interim(x->response);
    }
}

static void send_redirect(const struct sim_gateway_exchange *x) {
    uint32_t status = (uint32_t)x->service->hit_value[SIM_TROUBLE_REDIRECT];
    enum page page = (enum page)x->service->hit_option[SIM_TROUBLE_REDIRECT];
    respond(x, x->request->follows_redirects ? page_response(page) : redirect_to(status, page));
}

bool sim_gateway_responds(const struct sim_gateway_exchange *x) {
    const uint64_t *value = x->service->troubles.value;
    enum page page;
    if (is_page(x->path, &page)) {
        respond(x, page_response(page));
    } else if (suffers(x, SIM_TROUBLE_REDIRECT)) {
        send_redirect(x);
    } else if (!has_forwarded((uint32_t)value[SIM_TROUBLE_GATEWAY]) &&
               suffers(x, SIM_TROUBLE_GATEWAY)) {
        send_error_page(x);
    } else if (value[SIM_TROUBLE_MALFORMED] == SIM_MALFORMED_GARBAGE &&
               suffers(x, SIM_TROUBLE_MALFORMED)) {
        sim_response_malform(x->response, SIM_MALFORMED_GARBAGE);
    } else {
        return false;
    }
    return true;
}

bool sim_gateway_fails_to_relay(const struct sim_gateway_exchange *x) {
    const uint64_t *value = x->service->troubles.value;
    enum sim_malformation how = (enum sim_malformation)value[SIM_TROUBLE_MALFORMED];
    if (x->response->outcome != WG_EXPORTER_HTTP_ANSWERED) {
        return false;
    }
    if (has_forwarded((uint32_t)value[SIM_TROUBLE_GATEWAY]) && suffers(x, SIM_TROUBLE_GATEWAY)) {
        send_error_page(x);
    } else if (how != SIM_MALFORMED_GARBAGE && x->response->body_bytes > 0 &&
               suffers(x, SIM_TROUBLE_MALFORMED)) {
        sim_response_malform(x->response, how);
    } else {
        return false;
    }
    return true;
}
