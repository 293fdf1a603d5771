/* The routes that read a run which stands still. They see the cluster only as const. */
#include "reports/text.h"
#include "sim/base/units.h"
#include "sim/cli/live/live.h"
#include "sim/judges/gauges.h"
#include "sim/judges/held_records.h"
#include "sim/run/cluster/cluster.h"
#include "sim/run/cluster/run_folder.h"
#include "sim/storage_checks/stored_documents.h"

#include <inttypes.h>
#include <stdlib.h>

/* A route with its arguments taken off the front one by one. */
struct reading {
    struct live *live;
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
    return live_find_exporter(r->live, take_word(r).text, ret_exporter, r->out);
}

static bool put(struct reading *r, int64_t number) {
    text_int(r->out, number);
    return true;
}

static bool read_time(struct reading *r) {
    return put(r, r->live->driver.now);
}

static bool read_faults(struct reading *r) {
    return put(r, r->c->scenario->fault_count);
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

/* With `only_changes`, the list begins with the position from which it replaces the last one. */
static bool list_stored(struct reading *r, bool only_changes) {
    wg_partition_id p;
    uint32_t e;
    if (!take_exporter(r, &e) || !take_partition(r, &p) || !live_sees_sink(r->live, e, p, r->out)) {
        return false;
    }
    wg_position first = only_changes ? sim_sink_take_changes(r->c->judges, p, e) : 1;
    wg_position last = sim_judges_last_position(r->c->judges, p);
    text_add(r->out, "[");
    if (only_changes) {
        text_int(r->out, first);
    }
    for (wg_position at = first; at <= last; at++) {
        if (sim_sink_holds(r->c->judges, p, e, at)) {
            text_add(r->out, r->out->len > 1 ? "," : "");
            text_int(r->out, at);
        }
    }
    text_add(r->out, "]");
    return true;
}

static bool read_stored(struct reading *r) {
    return list_stored(r, false);
}

static bool read_stored_changes(struct reading *r) {
    return list_stored(r, true);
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

static text_view document_at(const struct reading *r, uint32_t e, wg_partition_id p,
                             wg_position at) {
    return live_documents_find(&r->live->documents, (struct sim_held_record){e, p, at, 0});
}

static bool reject_missing_document(struct reading *r) {
    r->out->len = 0;
    text_format(r->out, "Waggle has no document for a stored record; it keeps the latest %d MiB of "
                        "those that exporters write as text", LIVE_DOCUMENTS_MIB);
    return false;
}

static bool read_document(struct reading *r) {
    wg_partition_id p;
    wg_position at;
    uint32_t e;
    if (!take_exporter(r, &e) || !take_partition(r, &p) || !live_sees_sink(r->live, e, p, r->out) ||
        !take_stored(r, p, e, &at)) {
        return false;
    }
    text_view document = document_at(r, e, p, at);
    if (document.len == 0) {
        return reject_missing_document(r);
    }
    if (memchr(document.ptr, '\0', document.len) != NULL) {
        text_add(r->out, "the document is not text: it contains a zero byte");
        return false;
    }
    text_put(r->out, document);
    return true;
}

static bool put_documents(struct reading *r, uint32_t e, wg_partition_id p) {
    wg_position last = sim_judges_last_position(r->c->judges, p);
    for (wg_position at = 1; at <= last; at++) {
        text_view document = document_at(r, e, p, at);
        if (!sim_sink_holds(r->c->judges, p, e, at)) {
            continue;
        }
        if (document.len == 0) {
            return reject_missing_document(r);
        }
        sim_put_record_document(r->out, p, at, document);
    }
    return true;
}

static bool read_contents(struct reading *r) {
    uint32_t e;
    bool is_read = take_exporter(r, &e);
    for (wg_partition_id p = 1; is_read && p <= sim_cluster_partitions(r->c); p++) {
        is_read = live_sees_sink(r->live, e, p, r->out);
    }
    for (wg_partition_id p = 1; is_read && p <= sim_cluster_partitions(r->c); p++) {
        is_read = put_documents(r, e, p);
    }
    uint32_t service = is_read ? r->c->scenario->exporters[e].service : 0;
    if (service != 0 && r->c->scenario->services[service - 1].kind == SIM_SERVICE_SEARCH) {
        sim_put_other_documents(r->out, r->c->services, e);
    }
    return is_read;
}

static bool read_database(struct reading *r) {
    uint32_t e;
    return take_exporter(r, &e) && live_read_database(r->live, e, r->out);
}

static bool read_login(struct reading *r) {
    uint32_t e;
    return take_exporter(r, &e) && live_read_login(r->live, e, r->out);
}

static bool read_folder(struct reading *r) {
    return live_read_folder(r->live, r->out);
}

static bool read_figure(struct reading *r) {
    struct wg_phrase name = take_word(r), owner = take_word(r);
    return live_read_figure(r->live, name.text, owner.text, r->out);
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
    bool is_text;
} routes[] = {{"time", read_time, false},
              {"faults", read_faults, false},
              {"leader", read_leader, false},
              {"committed", read_committed, false},
              {"acknowledged", read_acknowledged, false},
              {"stored", read_stored, false},
              {"stored-changes", read_stored_changes, false},
              {"figure", read_figure, false},
              {"document", read_document, true},
              {"contents", read_contents, true},
              {"database", read_database, true},
              {"login", read_login, true},
              {"folder", read_folder, true},
              {"replay", read_replay, true}};

bool live_read(struct live *live, const char *route, struct text *out, bool *ret_is_text) {
    struct reading r = {live, live->driver.cluster, text_of(route), out};
    struct wg_phrase name = take_word(&r);
    for (size_t i = 0; i < sizeof routes / sizeof routes[0]; i++) {
        if (strcmp(name.text, routes[i].name) != 0) {
            continue;
        }
        bool is_read = routes[i].read(&r);
        *ret_is_text = routes[i].is_text;
        if (is_read && r.rest.len > 0) {
            out->len = 0;
            text_format(out, "unexpected argument `%.*s`", TEXT_ARG(r.rest));
        }
        return is_read && r.rest.len == 0;
    }
    text_add(out, "there is no such route");
    return false;
}
