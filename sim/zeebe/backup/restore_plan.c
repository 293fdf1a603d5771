/* See restore_plan.h. Values come from files and manifests, so none may steer a terminal. */
#include "sim/zeebe/backup/restore_plan.h"

#include "sim/os/files.h"

#include "reports/text.h"

#include <inttypes.h>
#include <stdlib.h>
#include <unistd.h>

static void begin_row(const char *name, FILE *out) { fprintf(out, "%-19s ", name); }

static void end_row(const char *origin, FILE *out) {
    fputs(" (", out);
    wg_print_safe(origin, out);
    fputs(")\n", out);
}

static void print_row(const char *name, const char *value, const char *origin, FILE *out) {
    begin_row(name, out);
    wg_print_safe(value, out);
    end_row(origin, out);
}

static void print_number(const char *name, const struct store_number *number, FILE *out) {
    begin_row(name, out);
    fprintf(out, "%" PRIu32, number->value);
    end_row(number->origin, out);
}

/* A relative path starts at the working directory, which need not be the broker's. */
static void print_path(const char *name, const char *path, const char *origin, FILE *out) {
    char here[STORE_PATH_BYTES];
    begin_row(name, out);
    if (path[0] != '/' && getcwd(here, sizeof here) != NULL) {
        wg_print_safe(here, out);
        fputs(here[1] == 0 ? "" : "/", out);
    }
    wg_print_safe(path, out);
    end_row(origin, out);
}

static void print_profiles(const struct sim_spring_config *config, FILE *out) {
    char place[STORE_PLACE_BYTES];
    struct sim_spring_property active = sim_spring_find_below(config, "spring.profiles.active");
    if (active.source == NULL) {
        active = sim_spring_find_below(config, "spring.profiles.include");
    }
    begin_row("profiles:", out);
    for (size_t i = 0; i < json_array_size(config->profiles); i++) {
        fputs(i == 0 ? "" : ", ", out);
        wg_print_safe(json_string_value(json_array_get(config->profiles, i)), out);
    }
    end_row(active.source == NULL ? "default" : store_place_of(active, place), out);
}

static void print_placement(const struct store_placement *placement, FILE *out) {
    print_number("node ID:", &placement->node, out);
    print_number("cluster size:", &placement->brokers, out);
    print_number("partition count:", &placement->partitions, out);
    print_number("replication factor:", &placement->replicas, out);
    print_row("partitioning:", placement->is_fixed ? "FIXED" : "ROUND_ROBIN",
              placement->scheme_origin, out);
    begin_row("partitions:", out);
    for (uint32_t i = 0; i < placement->own_count; i++) {
        fprintf(out, "%s%" PRIu32, i == 0 ? "" : ", ", placement->own[i]);
    }
    fputs(placement->own_count == 0 ? "none" : "", out);
    end_row(placement->own_origin, out);
    print_path("data directory:", placement->directory, placement->directory_origin, out);
}

void restore_plan_print_settings(const struct sim_spring_config *config,
                                 const struct store_placement *placement,
                                 const struct store_settings *settings, FILE *out) {
    print_profiles(config, out);
    print_placement(placement, out);
    for (enum store_setting i = 0; i < STORE_SETTING_COUNT; i++) {
        char name[40];
        snprintf(name, sizeof name, "%s:", store_setting_name(i));
        if (settings->values[i][0] != 0) {
            (i == STORE_FOLDER ? print_path : print_row)(name, store_setting_shown(settings, i),
                                                         settings->origins[i], out);
        }
    }
}

void restore_plan_print_copies(const struct store_selection *selection, const char *directory,
                               FILE *out) {
    for (uint32_t i = 0; i < selection->count;) {
        uint32_t partition = selection->copies[i].manifest->partition_id;
        char *text = cli_text("partition %" PRIu32 ": into %s/%s/partitions/%" PRIu32, partition,
                              directory, selection->root, partition);
        wg_print_safe(text, out);
        free(text);
        const char *lead = ", from the copy of";
        for (; i < selection->count && selection->copies[i].manifest->partition_id == partition;
             i++) {
            fprintf(out, "%s broker %" PRIu32, lead, selection->copies[i].manifest->node_id);
            lead = ", or else";
        }
        fputc('\n', out);
    }
}
