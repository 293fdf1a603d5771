/* Sums over runs. Situations and judges come by number, faults by the names of their counters. */
#include "reports/verdict/reached.h"

#include <stdlib.h>
#include <string.h>

#include "reports/result_parts.h"
#include "sim/base/memory.h"

#define FAULT_PREFIX "fault.effect."

void wg_reached_make(struct wg_reached *reached, enum wg_reached_kind kind, uint32_t count) {
    reached->counts[kind] = count;
    reached->rows[kind] = sim_must(calloc(count + 1, sizeof **reached->rows));
}

void wg_reached_done(struct wg_reached *reached) {
    for (uint32_t kind = 0; kind < WG_REACHED_KINDS; kind++) {
        free(reached->rows[kind]);
    }
    *reached = (struct wg_reached){0};
}

static void add(struct wg_reached_row *row, uint64_t count) {
    row->count += count;
    row->runs += count > 0;
}

static void add_numbers(struct wg_reached *reached, enum wg_reached_kind kind,
                        const uint64_t *numbers, uint32_t count) {
    for (uint32_t i = 0; i < count && i < reached->counts[kind]; i++) {
        add(&reached->rows[kind][i], numbers[i]);
    }
}

static void add_fault(struct wg_reached *reached, const struct wg_result_counter *counter) {
    size_t prefix = sizeof FAULT_PREFIX - 1;
    if (strncmp(counter->name, FAULT_PREFIX, prefix) != 0) {
        return;
    }
    for (uint32_t i = 0; i < reached->counts[WG_REACHED_FAULTS]; i++) {
        if (strcmp(reached->rows[WG_REACHED_FAULTS][i].name, counter->name + prefix) == 0) {
            add(&reached->rows[WG_REACHED_FAULTS][i], counter->value);
        }
    }
}

void wg_reached_add(struct wg_reached *reached, struct wg_run_result *run) {
    wg_run_read(run);
    sim_offload_touch(run->situations);
    for (uint32_t i = 0; i < run->counter_count; i++) {
        add_fault(reached, &run->counters[i]);
    }
    add_numbers(reached, WG_REACHED_SITUATIONS, run->situations, run->situation_count);
    add_numbers(reached, WG_REACHED_JUDGES, run->judged, run->judged_count);
    sim_offload_free(run->situations);
    sim_offload_free(run->judged);
    run->situations = run->judged = NULL;
    run->situation_count = run->judged_count = 0;
}

uint32_t wg_reached_zeros(const struct wg_reached *reached, enum wg_reached_kind kind) {
    uint32_t zeros = 0;
    for (uint32_t i = 0; i < reached->counts[kind]; i++) {
        zeros += reached->rows[kind][i].count == 0;
    }
    return zeros;
}

const char *wg_reached_kind_name(enum wg_reached_kind kind) {
    static const char *const names[] = {"faults", "situations", "judges"};
    return names[kind];
}

const char *wg_reached_kind_label(enum wg_reached_kind kind) {
    static const char *const labels[] = {"faults", "coverage points", "invariants"};
    return labels[kind];
}

static void list_zeros(const struct wg_reached *reached, enum wg_reached_kind kind, FILE *out) {
    if (wg_reached_zeros(reached, kind) > 0) {
        fprintf(out, "%s not reached:\n", wg_reached_kind_label(kind));
    }
    for (uint32_t i = 0; i < reached->counts[kind]; i++) {
        if (reached->rows[kind][i].count == 0) {
            fprintf(out, "  %s\n", reached->rows[kind][i].name);
        }
    }
}

void wg_reached_print(const struct wg_reached *reached, bool list, FILE *out) {
    uint32_t zeros = 0;
    for (uint32_t kind = 0; kind < WG_REACHED_KINDS; kind++) {
        uint32_t all = reached->counts[kind], missing = wg_reached_zeros(reached, kind);
        fprintf(out, "%s%u of %u %s", kind == 0 ? "reached: " : ", ", all - missing, all,
                wg_reached_kind_label(kind));
        zeros += missing;
    }
    if (zeros > 0 && !list) {
        fprintf(out, " (--list-unreached lists the other %u)", zeros);
    }
    fputc('\n', out);
    for (uint32_t kind = 0; kind < WG_REACHED_KINDS && list; kind++) {
        list_zeros(reached, kind, out);
    }
}
