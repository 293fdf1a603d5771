/* The routes that drive a run: let time pass, inject or end a fault, take a step.
 *
 * A fault or step is in the scenario's file before it is carried out. It gets a moment at which
 * nothing else is due, so its place in the queue is the same when that file is replayed. */
#include "reports/figures/availability.h"
#include "reports/figures/figure_table.h"
#include "reports/phrase.h"
#include "reports/verdict/actions.h"
#include "sim/base/units.h"
#include "sim/cli/live/live.h"
#include "sim/run/cluster/cluster.h"
#include "sim/run/faults/added.h"
#include "sim/scenario/fragment.h"
#include "sim/scenario/scenario_dump.h"
#include "sim/scenario/yaml_tree.h"
#include "sim/world/spec/step_table.h"

#include <errno.h>
#include <stdlib.h>
#include <unistd.h>

#define MICROSECOND (WG_MS / 1000)
#define WAIT_LIMIT (10 * WG_MINUTE)
#define LONGEST_RUN (30 * 24 * 60 * WG_MINUTE) /* as for `duration` */
/* What still loads, with the largest request on top. */
#define FILE_MAX ((long)(SIM_YAML_MAX_BYTES - 8 * HTTP_BODY_MAX))

/* --- the file --------------------------------------------------------------------------------- */

/* To be freed. */
static char *scenario_text(const struct live *live) {
    char *folder = sim_must_copy(live->options.file);
    *strrchr(folder, '/') = '\0';
    char *text = sim_scenario_text(live->options.scenario, folder);
    free(folder);
    return text;
}

/* Of an entry of a list, counted from 1. */
static uint32_t line_in(const char *text, const char *list, uint32_t number) {
    const char *entry = strstr(text, wg_phrase("\n%s:\n", list).text);
    uint32_t line = 2;
    for (uint32_t i = 0; entry != NULL && i < number; i++) {
        entry = strstr(entry + 1, "\n  - ");
    }
    for (const char *at = text; entry != NULL && at < entry; at++) {
        line += *at == '\n';
    }
    return line;
}

/* Both lists stand below the faults. */
static void update_expected_lines(const struct sim_scenario *scenario, const char *text) {
    for (uint32_t i = 0; i < scenario->expect_count; i++) {
        scenario->expects[i].line = line_in(text, "expect", i + 1);
    }
    for (uint32_t i = 0; i < scenario->tolerate_count; i++) {
        scenario->tolerates[i].line = line_in(text, "tolerate", i + 1);
    }
}

static void save(struct live *live) {
    char *text = scenario_text(live);
    update_expected_lines(live->options.scenario, text);
    if (ftruncate(fileno(live->file), 0) != 0 || fputs(text, live->file) < 0 ||
        fflush(live->file) != 0) {
        struct sim_cluster *c = live->driver.cluster;
        snprintf(c->error, sizeof c->error, "cannot write %.300s: %s", live->options.file,
                 strerror(errno));
        c->failed_start = c->bad_input = true;
    }
    free(text);
}

void live_extend(struct live *live, wg_time until) {
    wg_time duration = (until / WG_SECOND + 1) * WG_SECOND; /* the next check of the phase */
    if (live->is_driven) {
        live->options.scenario->duration =
            duration > live->own_duration ? duration : live->own_duration;
        save(live);
    }
}

bool live_is_full(const struct live *live) {
    return live->options.scenario->step_count >= SIM_STEPS_MAX || ftell(live->file) > FILE_MAX;
}

void live_update_fault_lines(const struct live *live, const struct wg_run_result *result) {
    if (!live->is_driven) {
        return;
    }
    char *text = scenario_text(live);
    for (uint32_t i = 0; i < result->action_count; i++) {
        struct wg_action *own = &result->actions[i];
        if (own->kind == WG_ACTION_FAULT && own->line != 0) {
            own->line = line_in(text, "faults", own->number);
        }
    }
    const struct wg_availability *all = result->availability;
    for (uint32_t i = 0; all != nullptr && i < all->recovery_count; i++) {
        struct wg_recovery *own = &all->recoveries[i];
        own->line = own->entry != 0 ? line_in(text, "faults", own->entry) : own->line;
    }
    free(text);
}

/* --- waiting ---------------------------------------------------------------------------------- */

static bool reject(struct live *live, const char *reason) {
    live_channel_say(&live->channel, LIVE_REJECTED, reason);
    return false;
}

static bool reject_fragment(struct live *live, char *errors) {
    reject(live, errors);
    free(errors);
    return false;
}

static bool wait_for(struct live *live, struct sim_wait wait, bool (*resume)(struct live *)) {
    if (wait.until >= LONGEST_RUN) {
        return reject(live, "a run cannot last longer than 30 days");
    }
    if (wait.until >= live->options.scenario->duration) { /* the run may not survive the wait */
        live_extend(live, wait.until);
    }
    live->driver.wait = wait;
    live->resume = resume;
    return true;
}

static bool tell_time(struct live *live) {
    live_channel_answer(&live->channel, 200, wg_phrase("%lld", (long long)live->driver.now).text);
    return false;
}

static bool pass_time(struct live *live, wg_time duration) {
    return wait_for(live, (struct sim_wait){.until = live->driver.now + duration}, tell_time);
}

static bool run_for(struct live *live, const char *text) {
    int64_t duration = 0;
    if (!cli_parse_duration(text, &duration)) {
        return reject(live,
                      wg_phrase("expected a duration, such as 30s, found `%.60s`", text).text);
    }
    return pass_time(live, duration < LONGEST_RUN ? duration : LONGEST_RUN);
}

static bool end_condition(struct live *live) {
    const struct sim_wait *wait = &live->driver.wait;
    if (!wait->is_met) {
        struct wg_figure limit = {(uint64_t)live->wait_limit, true};
        return reject(live, wg_phrase("the condition was not met within %s of virtual time: it "
                                      "occurred %u times, and needs %u. `within` sets this limit",
                                      wg_amount_phrase(WG_UNIT_NS, limit).text, wait->seen,
                                      wait->condition.nth)
                                .text);
    }
    return wait->condition.delay > 0 ? pass_time(live, wait->condition.delay) : tell_time(live);
}

static bool run_until(struct live *live, const char *yaml) {
    struct sim_wait wait = {.kind = SIM_WAIT_CONDITION};
    live->wait_limit = WAIT_LIMIT;
    char *errors =
        sim_fragment_condition(live->options.scenario, yaml, &wait.condition, &live->wait_limit);
    wait.until = live->driver.now + live->wait_limit;
    return errors != NULL ? reject_fragment(live, errors) : wait_for(live, wait, end_condition);
}

static bool find_moment(struct live *live, bool (*resume)(struct live *)) {
    wg_time next = (live->driver.now / MICROSECOND + 1) * MICROSECOND;
    return wait_for(live, (struct sim_wait){.kind = SIM_WAIT_FREE_MOMENT, .until = next}, resume);
}

/* --- faults and steps ------------------------------------------------------------------------- */

static bool begin_fault(struct live *live) {
    struct sim_scenario *scenario = live->options.scenario;
    struct sim_cluster *c = live->driver.cluster;
    scenario->faults =
        sim_must_realloc(scenario->faults, (scenario->fault_count + 1) * sizeof *scenario->faults);
    struct sim_fault_options *fault = &scenario->faults[scenario->fault_count++];
    *fault = live->fault;
    fault->at = live->driver.now;
    char *text = scenario_text(live);
    fault->line = line_in(text, "faults", scenario->fault_count);
    free(text);
    save(live);
    sim_fault_plan_add(c->faults, c->choices);
    return pass_time(live, 0);
}

static bool inject(struct live *live, const char *yaml) {
    if (live->options.scenario->fault_count >= SIM_SESSION_FAULTS_MAX || live_is_full(live)) {
        return reject(live, "the run has reached its limit of faults");
    }
    char *errors = sim_fragment_fault(live->options.scenario, yaml, &live->fault);
    return errors != NULL ? reject_fragment(live, errors) : find_moment(live, begin_fault);
}

static bool end_fault(struct live *live) {
    struct sim_cluster *c = live->driver.cluster;
    wg_time now = c->t0 + live->driver.now, end = now, duration = 0;
    if (sim_fault_end_early(c, live->ending_fault, now, &end, &duration)) {
        live->options.scenario->faults[live->ending_fault - 1].duration = duration;
        save(live);
    }
    return pass_time(live, end - now);
}

static bool heal(struct live *live, const char *text) {
    uint32_t count = live->options.scenario->fault_count;
    uint64_t number = 0;
    if (!cli_parse_u64(text, count, &number) || number == 0) {
        return reject(live,
                      wg_phrase("expected the number of one of the run's %u faults, counted from "
                                "1, found `%.60s`", count, text).text);
    }
    live->ending_fault = (uint32_t)number;
    const char *obstacle = sim_fault_why_no_early_end(live->driver.cluster, live->ending_fault);
    return obstacle != NULL ? reject(live, obstacle) : find_moment(live, end_fault);
}

/* A response has been passed on when it came. */
static bool end_step(struct live *live) {
    return !live->driver.wait.is_met &&
           reject(live, "the step had no response within 10 virtual minutes; its target may have "
                        "been down");
}

static bool end_silent_step(struct live *live) {
    live_channel_answer(&live->channel, 204, "");
    return false;
}

static bool begin_step(struct live *live) {
    struct sim_scenario *scenario = live->options.scenario;
    struct sim_cluster *c = live->driver.cluster;
    uint32_t index = scenario->step_count++;
    wg_time now = live->driver.now;
    scenario->steps = sim_must_realloc(scenario->steps, (index + 1) * sizeof *scenario->steps);
    scenario->steps[index] = live->step;
    scenario->steps[index].at = now;
    scenario->steps[index].line = 0;
    save(live);
    if (live->step.action != SIM_STEP_REQUEST) { /* requests take turns */
        sim_cluster_push(c, c->t0 + now, SIM_ITEM_STEP, index, 0, NULL);
    }
    struct sim_wait response = {
        .kind = SIM_WAIT_RESPONSE, .until = now + WAIT_LIMIT, .step = index};
    return sim_step_has_answer(&live->step)
               ? wait_for(live, response, end_step)
               : wait_for(live, (struct sim_wait){.until = now}, end_silent_step);
}

static bool take_step(struct live *live, const char *yaml) {
    if (live_is_full(live)) {
        return reject(live, "the run has reached its limit of steps");
    }
    char *errors = sim_fragment_step(live->options.scenario, yaml, &live->step);
    return errors != NULL ? reject_fragment(live, errors) : find_moment(live, begin_step);
}

static bool finish(struct live *live, const char *body) {
    (void)body;
    live->owes_verdict = true;
    live->stays = false;
    return false;
}

static bool check(struct live *live, const char *body) {
    (void)body;
    live->owes_verdict = live->stays = true;
    return false;
}

/* --- routes ----------------------------------------------------------------------------------- */

static const struct {
    const char *name;
    bool (*begin)(struct live *live, const char *body);
} routes[] = {{"run-for", run_for},
              {"run-until", run_until},
              {"inject", inject},
              {"heal", heal},
              {"step", take_step},
              {"check", check},
              {"finish", finish}};

static bool read_run(struct live *live, const char *route) {
    struct text out = {0};
    bool is_text = false;
    if (!live_read(live, route, &out, &is_text)) {
        reject(live, text_terminate(&out));
    } else if (is_text) {
        live_channel_say(&live->channel, 200, text_terminate(&out));
    } else {
        live_channel_answer(&live->channel, 200, text_terminate(&out));
    }
    text_free(&out);
    return false;
}

bool live_drive(struct live *live, const struct http_request *request, const char *route) {
    if (!live->channel.is_local) {
        live_channel_say(&live->channel, 403, "this route is only served on a loopback address");
        return false;
    }
    if (strcmp(request->method, "GET") == 0) {
        return read_run(live, route);
    }
    for (size_t i = 0; i < sizeof routes / sizeof routes[0]; i++) {
        if (strcmp(request->method, "POST") == 0 && strcmp(route, routes[i].name) == 0) {
            live->is_driven = true;
            return live->result != NULL && routes[i].begin != finish
                       ? reject(live, "the run has already finished, and can only be read")
                       : routes[i].begin(live, request->body);
        }
    }
    return reject(live, "there is no such route");
}
