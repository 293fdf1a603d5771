/* One row of points for each exporter and each replica of the partitions that are followed, for
 * the disks of the first brokers, and for rejected requests. */
#include "sim/run/story/curves.h"

#include "reports/figures/place.h"
#include "reports/result_json.h"
#include "sim/judges/gauges.h"
#include "sim/run/cluster/cluster.h"
#include "sim/run/story/backlogs.h"
#include "sim/run/story/log_sizes.h"
#include "sim/run/story/usage.h"

#include <jansson.h>
#include <stdlib.h>
#include <string.h>

#define POINTS 720u
#define FOLLOWED_PARTITIONS 256u /* which of them matter is known only at the end */
#define PARTITIONS 3u
#define EXPORTERS 8u
#define REPLICAS 5u
#define DISKS 9u

enum row_kind { EXPORTER, REPLICA, DISK, REQUESTS };
enum { POSITION, BEHIND, UNSTORED };    /* values of an exporter */
enum { ALLOCATED, USED, HELD, HOLDER }; /* of a replica */
static const char *const exporter_values[] = {"position", "behind", "unstored", NULL};
static const char *const replica_values[] = {"allocated_kib", "used_kib", "held_kib", "holder",
                                             NULL};
static const char *const disk_values[] = {"used_kib", "log_kib", NULL};
static const char *const request_values[] = {"rejected", NULL};
static const char *const *const value_names[] = {exporter_values, replica_values, disk_values,
                                                 request_values};

struct point {
    int64_t values[HOLDER + 1];
};

struct row {
    wg_partition_id partition; /* 0 for disks and requests */
    enum row_kind kind;
    uint32_t who; /* exporter or broker */
    struct point *points;
};

struct sim_curves {
    const struct sim_cluster *c;
    struct row *rows;
    uint32_t row_count, point_count;
    wg_time step;
};

static void add_row(struct sim_curves *curves, wg_partition_id p, enum row_kind kind,
                    uint32_t who) {
    curves->rows[curves->row_count++] =
        (struct row){p, kind, who, sim_must_alloc(POINTS * sizeof(struct point))};
}

static void add_partition(struct sim_curves *curves, wg_partition_id p) {
    const struct wg_partition_options *partition = &curves->c->partitions[p - 1];
    for (uint32_t e = 0; e < curves->c->scenario->exporter_count; e++) {
        add_row(curves, p, EXPORTER, e);
    }
    for (wg_node_id node = 0; node < curves->c->broker_count; node++) {
        bool is_followed = (sim_member_bit(partition, node) & ((1U << REPLICAS) - 1)) != 0;
        if (is_followed || (curves->c->scenario->cluster.can_change && node < DISKS)) {
            add_row(curves, p, REPLICA, node);
        }
    }
}

struct sim_curves *sim_curves_new(const struct sim_cluster *c, wg_partition_id first) {
    struct sim_curves *curves = sim_must_zeros(sizeof *curves);
    curves->c = c;
    curves->step = WG_SECOND;
    uint32_t followed =
        c->partition_count < FOLLOWED_PARTITIONS ? c->partition_count : FOLLOWED_PARTITIONS;
    size_t rows = (size_t)(followed + 1) * (c->scenario->exporter_count + REPLICAS + DISKS);
    curves->rows = sim_must_alloc((rows + DISKS + 1) * sizeof *curves->rows);
    for (wg_partition_id p = 1; p <= followed; p++) {
        add_partition(curves, p);
    }
    if (first > followed) {
        add_partition(curves, first);
    }
    for (wg_node_id node = 0; node < c->broker_count && node < DISKS; node++) {
        add_row(curves, 0, DISK, node);
    }
    add_row(curves, 0, REQUESTS, 0);
    return curves;
}

void sim_curves_free(struct sim_curves *curves) {
    for (uint32_t i = 0; i < curves->row_count; i++) {
        free(curves->rows[i].points);
    }
    free(curves->rows);
    free(curves);
}

static struct point measure(const struct sim_cluster *c, const struct row *row) {
    wg_partition_id p = row->partition;
    if (row->kind == REQUESTS) {
        return (struct point){{(int64_t)sim_usage_just_rejected(c->usage)}};
    }
    if (row->kind == DISK) {
        const struct wg_broker_usage *usage = sim_usage_of_broker(c->usage, row->who);
        return (struct point){
            {(int64_t)(usage->disk.final >> 10), (int64_t)(usage->log.final >> 10)}};
    }
    if (row->kind == REPLICA) {
        struct sim_log_size size = sim_log_size(c->log_sizes, row->who, p);
        return (struct point){{(int64_t)(size.allocated >> 10), (int64_t)(size.used >> 10),
                               (int64_t)(size.held >> 10), size.holder}};
    }
    wg_position position = sim_gauge_export(c->judges, p, row->who).position;
    wg_position behind = sim_judges_last_position(c->judges, p) - position;
    int64_t peak = (int64_t)sim_backlogs_peaks(sim_usage_backlogs(c->usage), row->who, p).recent;
    return (struct point){{position,
                           behind > peak && sim_judges_owes(c->judges, p, row->who) ? behind : peak,
                           (int64_t)sim_gauge_unstored(c->judges, p, row->who)}};
}

static struct point worse(struct point a, struct point b) {
    a.values[HOLDER] = b.values[HELD] > a.values[HELD] ? b.values[HOLDER] : a.values[HOLDER];
    for (uint32_t i = 0; i < HOLDER; i++) {
        a.values[i] = b.values[i] > a.values[i] ? b.values[i] : a.values[i];
    }
    return a;
}

static void double_step(struct sim_curves *curves) {
    for (uint32_t r = 0; r < curves->row_count; r++) {
        struct point *points = curves->rows[r].points;
        for (uint32_t i = 0; i < curves->point_count; i++) {
            points[i / 2] = i % 2 == 0 ? points[i] : worse(points[i / 2], points[i]);
        }
    }
    curves->point_count = (curves->point_count + 1) / 2;
    curves->step *= 2;
}

void sim_curves_tick(struct sim_curves *curves) {
    const struct sim_cluster *c = curves->c;
    wg_time since = c->phase == SIM_PHASE_WARMUP ? 0 : c->now - c->t0;
    while (since / curves->step >= POINTS) {
        double_step(curves);
    }
    uint32_t last = (uint32_t)(since / curves->step);
    for (uint32_t r = 0; r < curves->row_count; r++) {
        struct point *points = curves->rows[r].points, now = measure(c, &curves->rows[r]);
        for (uint32_t i = curves->point_count; i <= last; i++) {
            points[i] = now;
        }
        points[last] = worse(points[last], now);
    }
    curves->point_count = last + 1;
}

static json_t *row_json(const struct sim_curves *curves, const struct row *row) {
    const char *const *names = value_names[row->kind];
    json_t *object = json_object();
    if (row->kind == EXPORTER) {
        json_object_set_new(object, "exporter", wg_json_text(curves->c->exporters[row->who].id));
    } else if (row->kind != REQUESTS) {
        json_object_set_new(object, "broker", json_integer(row->who));
    }
    for (uint32_t value = 0; names[value] != NULL; value++) {
        json_t *list = json_array();
        for (uint32_t i = 0; i < curves->point_count; i++) {
            json_array_append_new(list, json_integer(row->points[i].values[value]));
        }
        json_object_set_new(object, names[value], list);
    }
    return object;
}

/* A replica or partition that no change of the cluster has added. */
static bool has_never_existed(const struct sim_curves *curves, const struct row *row) {
    const struct sim_cluster *c = curves->c;
    bool is_empty = c->scenario->cluster.can_change &&
                    (row->kind == REPLICA || row->partition > sim_cluster_partitions(c));
    for (uint32_t i = 0; i < curves->point_count && is_empty; i++) {
        is_empty = row->points[i].values[0] == 0;
    }
    return is_empty;
}

/* Of many exporters, the notable one takes the last place. */
static bool is_shown(const struct sim_cluster *c, uint32_t exporter, const char *notable) {
    uint32_t last = EXPORTERS - 1;
    for (uint32_t e = EXPORTERS; notable != NULL && e < c->scenario->exporter_count; e++) {
        last = strcmp(c->exporters[e].id, notable) == 0 ? e : last;
    }
    return exporter < EXPORTERS - 1 || exporter == last;
}

/* Does nothing if the list is full or has that partition, or if the partition has no rows. */
static void append_partition(const struct sim_curves *curves, wg_partition_id p,
                             const char *notable_exporter, json_t *list) {
    bool is_wanted = json_array_size(list) < PARTITIONS;
    for (size_t i = 0; i < json_array_size(list); i++) {
        is_wanted &= json_integer_value(json_object_get(json_array_get(list, i), "partition")) != p;
    }
    json_t *partition = NULL;
    for (uint32_t r = 0; is_wanted && r < curves->row_count; r++) {
        const struct row *row = &curves->rows[r];
        if (row->partition != p || has_never_existed(curves, row) ||
            (row->kind == EXPORTER && !is_shown(curves->c, row->who, notable_exporter))) {
            continue;
        }
        if (partition == NULL) {
            partition =
                json_pack("{s:i, s:[], s:[]}", "partition", (int)p, "exporters", "replicas");
            json_array_append_new(list, partition);
        }
        json_array_append_new(
            json_object_get(partition, row->kind == REPLICA ? "replicas" : "exporters"),
            row_json(curves, row));
    }
}

void sim_curves_tell(const struct sim_curves *curves, const struct wg_run_result *result,
                     json_t *story) {
    const struct sim_cluster *c = curves->c;
    json_t *partitions = json_array(), *disks = json_array();
    const char *exporter = wg_notable_exporter(result);
    uint32_t notable[PARTITIONS], count = wg_notable_partitions(result, notable, PARTITIONS);
    for (uint32_t i = 0; i < count; i++) {
        append_partition(curves, notable[i], exporter, partitions);
    }
    if (c->scenario->cluster.can_change) { /* partition 1 is never added, and rarely moves */
        append_partition(curves, c->partition_count, exporter, partitions);
    }
    for (wg_partition_id p = 1; p <= PARTITIONS; p++) {
        append_partition(curves, p, exporter, partitions);
    }
    for (const struct row *row = curves->rows; row < curves->rows + curves->row_count; row++) {
        if (row->kind == DISK) {
            json_array_append_new(disks, row_json(curves, row));
        } else if (row->kind == REQUESTS) {
            json_object_set_new(story, "requests", row_json(curves, row));
        }
    }
    json_object_set_new(story, "step_ns", json_integer(curves->step));
    json_object_set_new(story, "partitions", partitions);
    json_object_set_new(story, "disks", disks);
}
