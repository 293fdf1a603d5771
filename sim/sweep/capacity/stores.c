/* See stores.h. */
#include "sim/sweep/capacity/stores.h"

#include "reports/fields.h"

#include <jansson.h>

#define DAY 86400.0
#define YEAR CAPACITY_YEAR

bool capacity_is_too_small(const struct capacity_volume *volume) {
    return volume->full_after >= 0 && (volume->needed >= 0 || volume->full_after < YEAR);
}

/* How often a search engine stores each document of that exporter. */
static double copies_in(const struct sim_exporter_options *exporter) {
    json_t *args = json_loads(exporter->args_json, 0, NULL);
    int64_t replicas = wg_int_field(json_object_get(args, "index"), "numberOfReplicas");
    json_decref(args);
    return 1 + most(0, (double)replicas);
}

/* What the exporters of a service hold after that time. A sink without a known bound grows. */
static double held_after(const struct sim_scenario *scenario, const struct capacity_rates *rates,
                         uint32_t service, double time) {
    double bytes = 0;
    for (uint32_t e = 0; e < scenario->exporter_count; e++) {
        const struct wg_growth *sink = &rates->exporters[e].sink;
        double grown = (double)sink->bytes_per_day * time / DAY;
        if (scenario->exporters[e].service == service + 1) {
            bool is_bounded = wg_growth_steady(sink) == WG_STEADY_BOUNDED;
            double once = is_bounded ? least(grown, (double)wg_growth_steady_bytes(sink)) : grown;
            bytes += once * copies_in(&scenario->exporters[e]);
        }
    }
    return bytes;
}

static double needed_by(const struct sim_scenario *scenario, const struct capacity_rates *rates,
                        uint32_t service) {
    double bytes = 0;
    bool is_unbounded = false;
    for (uint32_t e = 0; e < scenario->exporter_count; e++) {
        const struct wg_growth *sink = &rates->exporters[e].sink;
        if (scenario->exporters[e].service != service + 1) {
            continue;
        }
        if (sink->state != WG_GROWTH_MEASURED || wg_growth_steady(sink) == WG_STEADY_UNKNOWN) {
            return CAPACITY_UNKNOWN;
        }
        is_unbounded |= wg_growth_steady(sink) == WG_STEADY_UNBOUNDED;
        double once = is_unbounded ? 0 : (double)wg_growth_steady_bytes(sink);
        bytes += once * copies_in(&scenario->exporters[e]);
    }
    return is_unbounded ? CAPACITY_NEVER : bytes;
}

static struct capacity_volume volume_of(const struct sim_scenario *scenario,
                                        const struct capacity_rates *rates, uint32_t service) {
    struct capacity_volume volume = {&scenario->services[service],
                                     needed_by(scenario, rates, service), CAPACITY_NEVER, false};
    double size = (double)volume.service->disk_bytes, early = 0, late = 100 * YEAR;
    for (uint32_t e = 0; e < scenario->exporter_count; e++) {
        volume.has_replicas |=
            scenario->exporters[e].service == service + 1 && copies_in(&scenario->exporters[e]) > 1;
    }
    if (volume.needed == CAPACITY_UNKNOWN) {
        volume.full_after = CAPACITY_UNKNOWN;
    } else if (held_after(scenario, rates, service, late) > size) {
        while (late - early > 1) {
            double middle = (early + late) / 2;
            *(held_after(scenario, rates, service, middle) > size ? &late : &early) = middle;
        }
        volume.full_after = late;
    }
    return volume;
}

static bool is_full_sooner(const struct capacity_volume *one, const struct capacity_volume *other) {
    return one->full_after >= 0 && (other->full_after < 0 || one->full_after < other->full_after);
}

/* A backup has each partition's snapshot and the whole segments that its leader still keeps. These
 * begin at the last snapshot, or at the previous continuous backup that preceded it. */
static struct capacity_backups backups_of(const struct sim_scenario *scenario,
                                          const struct capacity_rates *rates) {
    struct capacity_model m = capacity_model_of(scenario, rates);
    double keep = in_seconds(m.cluster->store.keep), every = m.backup_every;
    double span = m.continuous ? most(every, (m.period + every) / 2) : m.period / 2 + m.lag;
    double snapshot = capacity_snapshots_at(&m, capacity_sized_at(&m));
    struct capacity_backups backups = {
        .each = m.cluster->partitions *
                (span * rates->log_bytes + m.segment + snapshot / rates->replicas),
        .kept = keep > 0 ? round_up(keep / every) + 1 : CAPACITY_NEVER,
        .discarded = capacity_backup_gap(&m) + capacity_upload_time(&m, 0)};
    backups.all = keep > 0 ? backups.kept * backups.each : CAPACITY_NEVER;
    capacity_model_done(&m);
    return backups;
}

struct capacity_stores capacity_stores_of(const struct sim_scenario *scenario,
                                          const struct capacity_rates *rates) {
    struct capacity_stores stores = {.volume_count = 0};
    if (!capacity_is_linear(rates)) {
        return stores;
    }
    for (uint32_t i = 0; i < scenario->service_count; i++) {
        if (scenario->services[i].disk_bytes == 0) {
            continue;
        }
        struct capacity_volume volume = volume_of(scenario, rates, i);
        uint32_t at = stores.volume_count++;
        for (; at > 0 && is_full_sooner(&volume, &stores.volumes[at - 1]); at--) {
            stores.volumes[at] = stores.volumes[at - 1];
        }
        stores.volumes[at] = volume;
    }
    stores.has_backups = scenario->cluster.store.on != 0 && scenario->cluster.store.every > 0;
    if (stores.has_backups) {
        stores.backups = backups_of(scenario, rates);
    }
    return stores;
}
