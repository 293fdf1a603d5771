/* The routes that read a run which stands still. They see the cluster only as const. */
#include "reports/figures/figure_table.h"
#include "reports/text.h"
#include "sim/base/units.h"
#include "sim/cli/live/live.h"
#include "sim/storage_checks/storage_checks.h"
#include "sim/judges/gauges.h"
#include "sim/judges/held_records.h"
#include "sim/run/cluster/cluster.h"
#include "sim/run/cluster/run_folder.h"
#include "sim/scenario/diagnostics.h"

#include <inttypes.h>
#include <stdlib.h>

#define FIGURES_MAX 256

/* A route with its arguments taken off the front one by one. */
struct reading {
    const struct live *live;
    const struct sim_cluster *c;
    text_view rest;
    struct text *out;
};

static struct wg_phrase take_word(struct reading *r) {
    text_view word = text_cut(&r->rest, '/');
    return wg_phrase("%.*s", TEXT_ARG(word));
}

static bool take_partition(struct reading *r, wg_partition_id *ret_partition) {
    struct wg_phrase word = take_word(r);
    uint64_t number = 0;
    if (!cli_parse_u64(word.text, sim_cluster_partitions(r->c), &number) || number == 0) {
        text_format(r->out, "there is no partition `%s`; they are numbered from 1 to %u", word.text,
                    sim_cluster_partitions(r->c));
        return false;
    }
    *ret_partition = (wg_partition_id)number;
    return true;
}

static bool take_exporter(struct reading *r, uint32_t *ret_exporter) {
    struct wg_phrase word = take_word(r);
    const struct sim_scenario *scenario = r->c->scenario;
    for (*ret_exporter = 0; *ret_exporter < scenario->exporter_count; ++*ret_exporter) {
        if (strcmp(scenario->exporters[*ret_exporter].id, word.text) == 0) {
            return true;
        }
    }
    text_format(r->out, "expected the ID of one of the scenario's exporters, found `%s`",
                word.text);
    return false;
}

static bool put(struct reading *r, int64_t number) {
    text_int(r->out, number);
    return true;
}

static bool read_time(struct reading *r) {
    return put(r, r->live->driver.now);
}

static bool read_leader(struct reading *r) {
    wg_partition_id p;
    if (!take_partition(r, &p)) {
        return false;
    }
    wg_node_id leader = sim_cluster_leader(r->c, p);
    return put(r, leader == WG_NODE_NONE ? -1 : (int64_t)leader);
}

static bool read_committed(struct reading *r) {
    wg_partition_id p;
    return take_partition(r, &p) && put(r, sim_judges_last_position(r->c->judges, p));
}

static bool read_acknowledged(struct reading *r) {
    wg_partition_id p;
    uint32_t e;
    return take_exporter(r, &e) && take_partition(r, &p) &&
           put(r, sim_gauge_export(r->c->judges, p, e).position);
}

static bool sees_sink(struct reading *r, wg_partition_id p, uint32_t e) {
    const struct sim_export_stats *counts = sim_gauge_counts(r->c->judges, p, e);
    bool is_unseen = sim_gauge_is_unseen(r->c->judges, p, e) && counts->delivered > 0;
    if (is_unseen) {
        text_format(r->out,
                    "exporter `%s` has stored nothing in a simulated sink; Waggle reads "
                    "external storage only at the end",
                    r->c->scenario->exporters[e].id);
    }
    return !is_unseen;
}

static bool read_stored(struct reading *r) {
    wg_partition_id p;
    uint32_t e;
    if (!take_exporter(r, &e) || !take_partition(r, &p) || !sees_sink(r, p, e)) {
        return false;
    }
    wg_position last = sim_judges_last_position(r->c->judges, p);
    text_add(r->out, "[");
    for (wg_position at = 1; at <= last; at++) {
        if (sim_sink_holds(r->c->judges, p, e, at)) {
            text_format(r->out, "%s%" PRId64, r->out->len > 1 ? "," : "", at);
        }
    }
    text_add(r->out, "]");
    return true;
}

static bool take_stored(struct reading *r, wg_partition_id p, uint32_t e, wg_position *ret_at) {
    struct wg_phrase word = take_word(r);
    wg_position last = sim_judges_last_position(r->c->judges, p);
    uint64_t number = 0;
    if (last < 1 || !cli_parse_u64(word.text, (uint64_t)last, &number) || number == 0 ||
        !sim_sink_holds(r->c->judges, p, e, (wg_position)number)) {
        text_format(r->out, "the sink has no record at position `%s` of partition %u", word.text,
                    p);
        return false;
    }
    *ret_at = (wg_position)number;
    return true;
}

static bool read_document(struct reading *r) {
    wg_partition_id p;
    wg_position at;
    uint32_t e;
    if (!take_exporter(r, &e) || !take_partition(r, &p) || !sees_sink(r, p, e) ||
        !take_stored(r, p, e, &at)) {
        return false;
    }
    text_view document = sim_storage_checks_last_document(r->c->plugins.storage_checks, e, p, at);
    if (document.len == 0) {
        text_add(r->out, "Waggle has no document for this record; it keeps those of your own "
                         "exporters, for the latest few MiB of records");
        return false;
    }
    if (memchr(document.ptr, '\0', document.len) != NULL) {
        text_add(r->out, "the document is not text: it contains a zero byte");
        return false;
    }
    text_put(r->out, document);
    return true;
}

/* --- figures ---------------------------------------------------------------------------------- */

static bool read_exported(struct reading *r) {
    uint64_t sum = 0;
    for (uint32_t e = 0; e < r->c->scenario->exporter_count; e++) {
        for (wg_partition_id p = 1; p <= r->c->partition_count; p++) {
            sum += sim_gauge_counts(r->c->judges, p, e)->delivered;
        }
    }
    return put(r, (int64_t)sum);
}

static bool read_duplicates(struct reading *r, bool in_sink) {
    uint64_t sum = 0;
    uint32_t e;
    if (!take_exporter(r, &e)) {
        return false;
    }
    for (wg_partition_id p = 1; p <= r->c->partition_count; p++) {
        if (in_sink && !sees_sink(r, p, e)) {
            return false;
        }
        sum += in_sink ? sim_gauge_sink(r->c->judges, p, e).stored_twice
                       : sim_gauge_counts(r->c->judges, p, e)->duplicates;
    }
    return put(r, (int64_t)sum);
}

static void reject_figure(struct reading *r, const char *name) {
    const char *names[FIGURES_MAX];
    uint32_t count = 0;
    if (wg_figure_named(name) != NULL) {
        text_format(r->out, "the figure `%s` is known only after the run has finished", name);
        return;
    }
    for (; count < wg_named_figure_count && count < FIGURES_MAX; count++) {
        names[count] = wg_named_figures[count].name;
    }
    const char *meant = sim_nearest(name, names, count);
    text_format(r->out, "unknown figure `%s`; ", name);
    text_format(r->out, meant != NULL ? "did you mean `%s`?" : "`%s` lists them",
                meant != NULL ? meant : "waggle list --figures");
}

static bool read_figure(struct reading *r) {
    struct wg_phrase name = take_word(r);
    if (strcmp(name.text, "committed") == 0) {
        return put(r, (int64_t)sim_judges_committed(r->c->judges, 0));
    }
    if (strcmp(name.text, "exported") == 0) {
        return read_exported(r);
    }
    if (strcmp(name.text, "deliveredAgain") == 0 || strcmp(name.text, "storedTwice") == 0) {
        return read_duplicates(r, strcmp(name.text, "storedTwice") == 0);
    }
    reject_figure(r, name.text);
    return false;
}

void live_write_figures(const struct sim_scenario *scenario, const struct wg_run_result *result,
                        struct text *out) {
    text_add(out, "{");
    for (uint32_t i = 0; result->verdict != WG_ERROR && i < wg_named_figure_count; i++) {
        const struct wg_named_figure *figure = &wg_named_figures[i];
        bool has_id = figure->source->is_per_exporter;
        for (uint32_t e = 0; e < (has_id ? scenario->exporter_count : 1); e++) {
            const char *id = has_id ? scenario->exporters[e].id : NULL;
            struct wg_figure amount = wg_figure_read(figure, result, id);
            if (amount.known) {
                text_format(out, "%s\"%s%s%s\":%" PRIu64, out->len > 1 ? "," : "", figure->name,
                            has_id ? "/" : "", has_id ? id : "", amount.value);
            }
        }
    }
    text_add(out, "}");
}

/* --- routes ----------------------------------------------------------------------------------- */

/* Without a recording, which only a failed run keeps, an isolated exporter must run again. */
static bool read_replay(struct reading *r) {
    char *file = wg_shell_word(r->live->options.file);
    text_format(r->out, "waggle %s %s --seed %" PRIu64,
                sim_scenario_is_isolated(r->c->scenario) ? "run" : "replay", file, r->c->run->seed);
    free(file);
    return true;
}

static const struct {
    const char *name;
    bool (*read)(struct reading *r);
} routes[] = {{"time", read_time},           {"leader", read_leader},
              {"committed", read_committed}, {"acknowledged", read_acknowledged},
              {"stored", read_stored},       {"figure", read_figure},
              {"document", read_document},   {"replay", read_replay}};

bool live_read(const struct live *live, const char *route, struct text *out) {
    struct reading r = {live, live->driver.cluster, text_of(route), out};
    struct wg_phrase name = take_word(&r);
    for (size_t i = 0; i < sizeof routes / sizeof routes[0]; i++) {
        if (strcmp(name.text, routes[i].name) != 0) {
            continue;
        }
        bool is_read = routes[i].read(&r);
        if (is_read && r.rest.len > 0) {
            out->len = 0;
            text_format(out, "unexpected argument `%.*s`", TEXT_ARG(r.rest));
        }
        return is_read && r.rest.len == 0;
    }
    text_add(out, "there is no such route");
    return false;
}
