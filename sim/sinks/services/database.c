/* The relational database of the `rdbms` exporter: its replicas, failovers, backups and dumps, and
 * what it tells the checkers. A record that is applied twice counts as stored twice. */
#include "sim/sinks/services/database.h"

#include <stdlib.h>

static void *create(struct sim_service *service, const struct sim_service_options *options) {
    const struct sim_scenario *scenario = sim_service_scenario(service);
    struct sim_database *database = sim_must_zeros(sizeof *database);
    (void)options;
    database->service = service;
    database->part_count = scenario->exporter_count * scenario->cluster.partitions;
    database->parts = sim_must_zeros((database->part_count + 1) * sizeof *database->parts);
    for (uint32_t i = 0; i < database->part_count; i++) {
        struct sim_database_part *part = &database->parts[i];
        part->service = service;
        part->exporter = i / scenario->cluster.partitions;
        part->partition = i % scenario->cluster.partitions + 1;
        part->replica_position = part->highest_replicated = WG_POSITION_NONE;
        sim_rows_init(&part->rows);
        sim_rows_init(&part->dumped);
    }
    return database;
}

static void destroy(void *self) {
    struct sim_database *database = self;
    for (uint32_t i = 0; i < database->part_count; i++) {
        sim_rows_done(&database->parts[i].rows);
        sim_rows_done(&database->parts[i].dumped);
        judge_map_free(&database->parts[i].end_dates);
    }
    free(database->parts);
    free(database);
}

struct sim_database_part *sim_database_part(const struct sim_database *database, uint32_t exporter,
                                            wg_partition_id partition) {
    uint32_t partitions = sim_service_scenario(database->service)->cluster.partitions;
    return &database->parts[exporter * partitions + partition - 1];
}

static bool serves(const struct sim_database *database, uint32_t exporter) {
    return sim_service_of(database->service->all, exporter) == database->service;
}

const struct rdbms_options *sim_database_options(struct sim_database_part *part,
                                                 const struct sim_exporter_options *build) {
    if (build != part->build) {
        part->build = build;
        part->options = rdbms_options_parse(build->args_json);
    }
    return &part->options;
}

void sim_database_replicate(struct sim_database_part *part) {
    wg_time until = sim_service_now(part->service) - part->service->options->replication_lag;
    for (; part->replicated < part->rows.log.count; part->replicated++) {
        struct sim_row_change change = sim_rows_change(&part->rows, part->replicated);
        if (change.at > until) {
            break;
        }
        if (change.kind == SIM_CHANGE_POSITION) {
            part->replica_position = change.position;
        }
    }
    if (part->replica_position > part->highest_replicated) {
        part->highest_replicated = part->replica_position;
    }
}

/* --- evidence for the checkers ---------------------------------------------------------------- */

void sim_database_holds(const struct sim_database_part *part, wg_position position,
                        enum sim_holding how) {
    struct sim_held_record record = {part->exporter, part->partition, position, 0};
    sim_service_holds(part->service, &record, how);
}

static void witness(void *self, uint32_t exporter, wg_partition_id partition,
                    const struct wg_record *record) {
    static const char of_process[] = "\257bpmnElementType\247PROCESS"; /* MessagePack */
    bool ends =
        record->intent == WG_PI_ELEMENT_COMPLETED || record->intent == WG_PI_ELEMENT_TERMINATED;
    if (record->value_type == WG_VT_PROCESS_INSTANCE && ends &&
        memmem(record->value.ptr, record->value.len, of_process, sizeof of_process - 1) != NULL) {
        judge_map_put(&sim_database_part(self, exporter, partition)->end_dates,
                      (uint64_t)record->key, (uint64_t)record->timestamp_ms);
    }
}

/* For an exporter that is configured to wait for the replicas, durable means replicated. */
static void check_acknowledgement(void *self, const struct sim_fact *fact) {
    uint32_t exporter = (uint32_t)fact->b;
    if (fact->kind != SIM_FACT_PLUGIN_ACK || !serves(self, exporter)) {
        return;
    }
    struct sim_database_part *part = sim_database_part(self, exporter, fact->partition);
    struct sim_service *service = part->service;
    const struct rdbms_options *options =
        sim_database_options(part, sim_services_build_on(service->all, fact->node, exporter));
    bool waits = rdbms_waits_for_replicas(options, service->options->replication_lag);
    sim_database_replicate(part);
    if (waits && (wg_position)fact->c > part->highest_replicated) {
        sim_service_violate(service, "ack-soundness",
                            sim_reason_position("ack-before-durable", (wg_position)fact->c),
                            SIM_BLAME_PLUGIN, fact->partition, (int32_t)exporter,
                            "exporter %s on broker %u acknowledged position %lld while the "
                            "replicas of its database were at position %lld",
                            sim_service_scenario(service)->exporters[exporter].id, fact->node,
                            (long long)fact->c, (long long)part->highest_replicated);
    }
}

/* --- the backlog of history cleanup ----------------------------------------------------------- */

void sim_database_expect_cleanup(const struct sim_database_part *part, wg_position position,
                                 uint32_t rows, int64_t expiry_ms) {
    int64_t left_ms = expiry_ms - sim_service_wall_ms(part->service);
    int64_t most_ms = INT64_MAX / 2 / WG_MS;
    left_ms = left_ms < 0 ? 0 : left_ms > most_ms ? most_ms : left_ms;
    sim_meter_task_add(sim_service_meter(part->service, part->exporter), part->partition, position,
                       rows, sim_service_now(part->service) + left_ms * WG_MS);
}

static void recount_backlog(const struct sim_database_part *part) {
    sim_meter_task_done(sim_service_meter(part->service, part->exporter), part->partition,
                        UINT64_MAX);
    for (uint32_t i = 0; i < part->rows.ended.count; i++) {
        struct sim_ended_instance instance = sim_rows_ended(&part->rows, i);
        sim_database_expect_cleanup(part, 0, instance.rows, instance.expiry_ms);
    }
}

/* --- going back ------------------------------------------------------------------------------- */

static uint32_t common_changes(const struct sim_rows *a, const struct sim_rows *b) {
    uint32_t count = 0;
    while (count < a->log.count && count < b->log.count &&
           sim_rows_change(a, count).transaction == sim_rows_change(b, count).transaction) {
        count++;
    }
    return count;
}

static void report_difference(const struct sim_database_part *part, const struct sim_rows *next) {
    uint32_t common = common_changes(&part->rows, next);
    for (uint32_t i = common; i < part->rows.log.count; i++) {
        struct sim_row_change change = sim_rows_change(&part->rows, i);
        if (change.kind == SIM_CHANGE_ROW && !change.is_deleted) {
            sim_database_holds(part, change.position, SIM_HOLD_FORGOTTEN);
        }
    }
    for (uint32_t i = 0; i < next->log.count; i++) {
        struct sim_row_change change = sim_rows_change(next, i);
        bool was_held = i < common && !sim_rows_change(&part->rows, i).is_deleted;
        if (change.kind == SIM_CHANGE_ROW && !was_held) {
            sim_database_holds(part, change.position, SIM_HOLD_ADDED);
        }
        if (change.is_deleted) {
            sim_database_holds(part, change.position, SIM_HOLD_EXPIRED);
        }
    }
}

/* The primary and its replicas continue from the first `count` changes of `source`. */
static void go_back(struct sim_database_part *part, const struct sim_rows *source, uint32_t count) {
    struct sim_rows next = sim_rows_copy(source, count);
    report_difference(part, &next);
    sim_rows_done(&part->rows);
    part->rows = next;
    part->replicated = count;
    part->replica_position = next.position;
    part->backed_up = count < part->backed_up ? count : part->backed_up;
    recount_backlog(part);
}

/* A restart is a failover to a replica. */
static bool strike(void *self, enum sim_blow blow) {
    struct sim_database *database = self;
    bool has_lost = false;
    for (uint32_t i = 0; i < database->part_count; i++) {
        struct sim_database_part *part = &database->parts[i];
        sim_database_replicate(part);
        part->backed_up = blow == SIM_BLOW_COPY ? part->rows.log.count : part->backed_up;
        uint32_t kept = blow == SIM_BLOW_RESTART ? part->replicated : part->backed_up;
        if (kept < part->rows.log.count) {
            go_back(part, &part->rows, kept);
            sim_writer_of(part->service->all, part->exporter, part->partition)->written =
                part->rows.position;
            has_lost = true;
        }
    }
    return has_lost;
}

static void dump(void *self) {
    struct sim_database *database = self;
    for (uint32_t i = 0; i < database->part_count; i++) {
        struct sim_database_part *part = &database->parts[i];
        sim_rows_done(&part->dumped);
        part->dumped = sim_rows_copy(&part->rows, part->rows.log.count);
    }
}

/* The brokers go back as well. */
static void reset(struct sim_database_part *part, const struct sim_rows *source, uint32_t count) {
    go_back(part, source, count);
    part->backed_up = count;
    part->highest_replicated = part->rows.position;
}

static void load_dump(void *self) {
    struct sim_database *database = self;
    for (uint32_t i = 0; i < database->part_count; i++) {
        struct sim_database_part *part = &database->parts[i];
        if (serves(database, part->exporter)) {
            reset(part, &part->dumped, part->dumped.log.count);
        }
    }
}

static void clear(void *self, uint32_t exporter) {
    struct sim_database *database = self;
    for (uint32_t i = 0; i < database->part_count; i++) {
        if (database->parts[i].exporter == exporter) {
            reset(&database->parts[i], &database->parts[i].rows, 0);
        }
    }
}

/* Later positions now belong to new records. */
static void restored(void *self, bool from_dump) {
    struct sim_database *database = self;
    (void)from_dump;
    for (uint32_t i = 0; i < database->part_count; i++) {
        struct sim_database_part *part = &database->parts[i];
        wg_position last = sim_service_last_position(part->service, part->partition);
        part->measured = last < part->measured ? last : part->measured;
    }
}

/* --- figures ---------------------------------------------------------------------------------- */

static uint64_t count_rows(void *self, uint32_t exporter) {
    const struct sim_database *database = self;
    uint64_t count = 0;
    for (uint32_t i = 0; i < database->part_count; i++) {
        count += database->parts[i].exporter == exporter ? database->parts[i].rows.count : 0;
    }
    return count;
}

static const struct rdbms_options *current_options(const struct sim_service *service,
                                                   uint32_t exporter) {
    return sim_database_options(sim_database_part(service->self, exporter, 1),
                                sim_services_build_on(service->all, 0, exporter));
}

static struct wg_cleanup_pace cleanup_pace(const struct sim_database *database, uint32_t exporter,
                                           const struct rdbms_options *options) {
    uint32_t partitions = sim_service_scenario(database->service)->cluster.partitions;
    uint64_t instances = 0, widest = 0;
    for (wg_partition_id p = 1; p <= partitions; p++) {
        const uint32_t *rows = sim_database_part(database, exporter, p)->ended_rows;
        instances += rows[RDBMS_INSTANCES];
        widest += sim_rows_widest(rows);
    }
    double width = instances == 0 ? 0 : (double)widest / (double)instances;
    struct rdbms_options reported = rdbms_with_reported_defaults(*options);
    return (struct wg_cleanup_pace){
        .is_known = true,
        .limit_per_day = wg_scaled_count(partitions, rdbms_cleanup_limit(options, width)),
        .reported_limit_per_day =
            wg_scaled_count(partitions, rdbms_cleanup_limit(&reported, width)),
        .rows_per_thousand = wg_scaled_count(1000, width),
        .is_limited_by_rows = rdbms_cleanups_per_batch(options, width) > 1};
}

static void describe_retention(const struct sim_service *service, uint32_t exporter) {
    const struct rdbms_options *options = current_options(service, exporter);
    struct sim_meter *meter = sim_service_meter(service, exporter);
    sim_meter_set_retention(meter, WG_STEADY_BOUNDED, options->history_ttl / WG_MS);
    sim_meter_set_cleanup(meter, cleanup_pace(service->self, exporter, options));
}

static void finish(void *self) {
    struct sim_database *database = self;
    for (uint32_t e = 0; e < sim_service_scenario(database->service)->exporter_count; e++) {
        if (serves(database, e)) {
            describe_retention(database->service, e);
        }
    }
}

static void measure(void *self) {
    struct sim_database *database = self;
    uint64_t rows = 0, deleted = 0;
    for (uint32_t i = 0; i < database->part_count; i++) {
        rows += database->parts[i].rows.count;
        deleted += database->parts[i].rows.deleted;
    }
    sim_service_figure(database->service, "commits", database->commits);
    sim_service_figure(database->service, "conflicts", database->conflicts);
    sim_service_figure(database->service, "rows", rows);
    sim_service_figure(database->service, "cleanups", database->cleanups);
    sim_service_figure(database->service, "deletedRows", deleted);
}

bool sim_services_has_position(const struct sim_services *services, uint32_t exporter) {
    return services != NULL && sim_service_of(services, exporter)->type == &sim_database_service;
}

wg_position sim_services_position(const struct sim_services *services, uint32_t exporter,
                                  wg_partition_id partition, bool of_dump) {
    const struct sim_database_part *part =
        sim_database_part(sim_service_of(services, exporter)->self, exporter, partition);
    return of_dump ? part->dumped.position : part->rows.position;
}

wg_time sim_services_ack_delay(const struct sim_services *services) {
    wg_time longest = 0;
    for (uint32_t e = 0; services != NULL && e < services->ports.scenario->exporter_count; e++) {
        if (!sim_services_has_position(services, e)) {
            continue;
        }
        const struct sim_service *service = sim_service_of(services, e);
        const struct rdbms_options *options = current_options(service, e);
        wg_time delay = options->wait == RDBMS_WAIT_DELAY ? options->delay
                        : options->wait == RDBMS_WAIT_REPLICAS
                            ? service->options->replication_lag + options->polling_interval
                            : 0;
        longest = delay > longest ? delay : longest;
    }
    return longest;
}

const struct sim_service_type sim_database_service = {.create = create,
                                                      .destroy = destroy,
                                                      .serve = sim_database_serve,
                                                      .strike = strike,
                                                      .witness = witness,
                                                      .call = check_acknowledgement,
                                                      .measure = measure,
                                                      .finish = finish,
                                                      .dump = dump,
                                                      .load_dump = load_dump,
                                                      .restored = restored,
                                                      .count = count_rows,
                                                      .clear = clear};
