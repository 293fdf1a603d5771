/* A run as its clients see it. Takes requests from the channel, makes steps of the scenario
 * of them, and gives back what these are answered.
 *
 * Always: a request is a step in the scenario's file before it is carried out, so that a run that
 * dies of it can be repeated. What is carried out is what the file says, not what came in. */
#include "sim/base/memory.h"
#include "sim/base/percent.h"
#include "sim/cli/live/live.h"
#include "sim/run/cluster/cluster.h"
#include "sim/scenario/scenario_dump.h"
#include "sim/world/spec/cluster_request.h"
#include "sim/world/spec/step_table.h"
#include "sim/world/spec/unsimulated.h"

#include <stdlib.h>
#include <string.h>
#include <time.h>

#define LOOK_EVERY_MS 100
#define PREFIX "/actuator"

static int64_t real_ns(void) {
    struct timespec now;
    clock_gettime(CLOCK_MONOTONIC, &now);
    return (int64_t)now.tv_sec * WG_SECOND + now.tv_nsec;
}

/* --- texts ------------------------------------------------------------------------------------ */

/* YAML cannot hold every byte, and no call needs others than these: white space becomes blanks, the
 * rest something that is in no name. */
static char *plain(const char *text) {
    char *copy = sim_must_copy(text);
    for (char *c = copy; *c != '\0'; c++) {
        if (*c == '\t' || *c == '\n' || *c == '\r') {
            *c = ' ';
        } else if (*c < ' ' || *c > '~') {
            *c = '*';
        }
    }
    return copy;
}

/* The address that the command prints ends in PREFIX, which every path may have. */
static const char *path_of(const struct http_request *request) {
    bool has_prefix = strncmp(request->uri, PREFIX "/", sizeof PREFIX) == 0;
    return request->uri + (has_prefix ? strlen(PREFIX) : 0);
}

/* "GET /backups/7", or NULL: no call looks like that. */
static char *name_request(const struct http_request *request) {
    const char *method = strcmp(request->method, "HEAD") == 0 ? "GET" : request->method;
    char text[SIM_REQUEST_MAX + 2];
    snprintf(text, sizeof text, "%s %s", method, path_of(request));
    if (!sim_step_is_request(text)) {
        return NULL;
    }
    struct text decoded = {};
    sim_percent_decode(&decoded, text_of(text), true);
    char *name = plain(text_terminate(&decoded));
    text_free(&decoded);
    return name;
}

/* --- requests --------------------------------------------------------------------------------- */

static void record(struct live *live, char *request, const char *body, wg_time now) {
    struct sim_scenario *scenario = live->options.scenario;
    wg_time pause = live->options.settings.step;
    if (pause == 0) {
        pause = real_ns() - live->answered_ns;
    }
    wg_time at = (now + pause + WG_MS - 1) / WG_MS * WG_MS;
    scenario->steps =
        sim_must_realloc(scenario->steps, (scenario->step_count + 1) * sizeof *scenario->steps);
    struct sim_step_options *step = &scenario->steps[scenario->step_count++];
    *step = (struct sim_step_options){.at = at,
                                      .action = SIM_STEP_REQUEST,
                                      .target_kind = SIM_TARGET_ALL,
                                      .exporter = -1,
                                      .source = -1};
    step->request = request;
    step->body = body[0] == '\0' ? NULL : plain(body);
    sim_scenario_dump_step(scenario, scenario->step_count - 1, live->file);
    fflush(live->file);
    live->driver.wait = (struct sim_wait){
        .kind = SIM_WAIT_RESPONSE, .until = WG_TIME_NEVER, .step = scenario->step_count - 1};
}

static bool is_shutdown(const struct http_request *request) {
    return strcmp(request->method, "POST") == 0 &&
           strcmp(request->uri, PREFIX "/shutdown") == 0;
}

/* Such a request cannot become a step: a replay would reserve what it needs, and carry it out. */
static bool rejects_change(struct live *live, char *request, const char *body) {
    struct sim_step_options step = {.request = request, .body = plain(body)};
    struct sim_cluster_request change;
    const char *reason = sim_cluster_request_parse(request, step.body, &change)
                             ? sim_step_why_unsimulated(live->options.scenario, &step)
                             : NULL;
    free(step.body);
    if (reason != NULL) {
        fprintf(stderr, "waggle: warning: %s was not simulated. %s\n", request, reason);
        live_channel_say(&live->channel, 501, reason);
    }
    return reason != NULL;
}

/* Whether it goes on to the cluster; else it has been answered here. */
static bool take(struct live *live, const struct http_request *request, wg_time now) {
    if (strncmp(path_of(request), LIVE_PREFIX, strlen(LIVE_PREFIX)) == 0) {
        return live_drive(live, request, path_of(request) + strlen(LIVE_PREFIX));
    }
    if (live->result != NULL) {
        live_channel_say(&live->channel, 503, "the run has already finished");
        return false;
    }
    char *name = name_request(request);
    if (name == NULL) {
        live_channel_answer(&live->channel, 404, "");
        return false;
    }
    if (live_is_full(live)) {
        free(name);
        live_channel_say(&live->channel, 503, "the run has reached its limit of requests");
        return false;
    }
    if (rejects_change(live, name, request->body)) {
        free(name);
        return false;
    }
    record(live, name, request->body, now);
    return true;
}

static bool is_dismissed(const struct live *live) {
    return __atomic_load_n(&live->options.box->stop, __ATOMIC_RELAXED) != 0;
}

/* Answers requests until one lets the run go on, which it returns, or until the session ends. */
static bool serve(struct live *live, wg_time now) {
    bool found = false, over = false;
    live->options.box->waits = 1;
    while (!found && !over && live->channel.is_open && !live->owes_verdict) {
        const struct http_request *request = live_channel_next(&live->channel, LOOK_EVERY_MS);
        over = is_dismissed(live);
        if (request != NULL && is_shutdown(request)) {
            live_channel_say(&live->channel, 200, "the run will continue to its end");
            over = true;
        } else if (request != NULL && !over) {
            found = take(live, request, now);
        }
    }
    live->options.box->waits = 0;
    return found;
}

static bool next(void *ctx, wg_time now) {
    struct live *live = ctx;
    bool (*resume)(struct live *) = live->resume;
    live->resume = NULL;
    bool found = !is_dismissed(live) && ((resume != NULL && resume(live)) || serve(live, now));
    if (!found) {
        live_extend(live, now);
    }
    if (!found && !live->owes_verdict) {
        live_channel_close(&live->channel);
    }
    return found;
}

static void answer(void *ctx, uint32_t status, const char *body) {
    struct live *live = ctx;
    live_channel_answer(&live->channel, status, body);
    live->answered_ns = real_ns();
}

static void keep_document(void *ctx, uint32_t exporter, int64_t partition, wg_position position,
                          text_view text) {
    struct live *live = ctx;
    struct sim_held_record record = {exporter, (wg_partition_id)partition, position, 0};
    live_documents_add(&live->documents, record, text);
}

/* --- the end of the run ----------------------------------------------------------------------- */

static void before_checks(void *ctx) {
    struct live *live = ctx;
    if (live->stays) {
        live->options.box->waits = 1;
        live_storage_save(live);
        live->options.box->waits = 0;
    }
}

static void after_checks(void *ctx, const struct wg_run_result *result) {
    struct live *live = ctx;
    struct text verdict = {0};
    live_update_fault_lines(live, result);
    if (!live->owes_verdict) {
        return;
    }
    live->result = result;
    live->driver.now = live->driver.cluster->now - live->driver.cluster->t0;
    live->options.box->waits = 1;
    live_storage_restore(live);
    live_write_verdict(live, &verdict);
    __atomic_store_n(&live->options.box->has_verdict, 1, __ATOMIC_RELAXED);
    while (live->owes_verdict) {
        live->owes_verdict = false;
        live_channel_answer(&live->channel, 200, text_terminate(&verdict));
        if (live->stays) {
            serve(live, live->driver.now);
        }
    }
    live->options.box->waits = 0;
    text_free(&verdict);
}

/* --- the session ------------------------------------------------------------------------------ */

const struct sim_session *live_session_new(const struct live_options *options) {
    struct live *live = sim_must_zeros(sizeof *live);
    const char *why = live_channel_open(&live->channel, options->socket);
    live->options = *options;
    live->driver.session =
        (struct sim_session){live, next, answer, keep_document, before_checks, after_checks};
    live->driver.follows_requests = live->channel.door != NULL;
    live->own_duration = options->scenario->duration;
    live->file = fopen(options->file, "ae");
    live->answered_ns = real_ns();
    if (live->file == NULL || why != NULL) {
        fprintf(stderr, "waggle: %s\n", live->file == NULL ? "cannot record the requests" : why);
        live_session_end(&live->driver.session);
        return NULL;
    }
    return &live->driver.session;
}

void live_session_end(const struct sim_session *session) {
    struct live *live = session->ctx;
    live_storage_done(live);
    live_documents_done(&live->documents);
    live_channel_close(&live->channel);
    if (live->file != NULL) {
        fclose(live->file);
    }
    free(live);
}
