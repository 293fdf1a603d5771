/* Finds shards and sees that they are parts of one sweep, each once. */
#include "sim/sweep/shards.h"

#include "reports/result_file.h"
#include "sim/base/memory.h"
#include "sim/os/files.h"
#include "sim/sweep/run_dir.h"

#include <errno.h>
#include <inttypes.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

const struct cli_shard_format cli_sweep_format = {CLI_RUN_DIR_MARK, "sweep", cli_plan_read,
                                                  cli_plan_difference};

static bool has_file(const struct cli_shard_format *format, const char *folder) {
    char *path = cli_text("%s/%s", folder, format->file);
    bool exists = access(path, F_OK) == 0;
    free(path);
    return exists;
}

bool cli_is_merged(const struct cli_shard_format *format, const char *folder) {
    char *path = cli_text("%s/%s", folder, format->file);
    json_t *plan = json_load_file(path, 0, NULL);
    bool merged = json_is_true(json_object_get(plan, "merged"));
    json_decref(plan);
    free(path);
    return merged;
}

bool cli_shards_exist(const struct cli_shard_format *format, const char *const *paths,
                      uint32_t path_count) {
    bool exist = false;
    for (uint32_t i = 0; i < path_count && !exist; i++) {
        struct sim_listing listing = sim_list_folder(paths[i], SIM_BY_BYTES);
        exist = has_file(format, paths[i]);
        for (size_t k = 0; k < listing.count && !exist; k++) {
            char *path = cli_text("%s/%s", paths[i], listing.names[k]);
            exist = has_file(format, path) && !cli_is_merged(format, path);
            free(path);
        }
        free(listing.names);
    }
    return exist;
}

static bool belongs(const struct cli_shards *shards, const json_t *plan, const char *path) {
    const struct cli_shard_dir *first = &shards->dirs[0];
    char *difference = shards->format->difference(shards->plan, plan);
    if (difference == NULL && cli_plan_shard(plan).count != first->shard.count) {
        difference = cli_text("%" PRIu64 " shards, not %" PRIu64, cli_plan_shard(plan).count,
                              first->shard.count);
    }
    if (difference == NULL) {
        return true;
    }
    cli_usage_error("%s belongs to a different %s than %s: %s", path, shards->format->noun,
                    first->path, difference);
    free(difference);
    return false;
}

static bool add_shard(struct cli_shards *shards, const char *path) {
    if (cli_is_merged(shards->format, path)) { /* an earlier one, beside its shards */
        fprintf(stderr, "waggle: ignoring %s: it is a merged result, not a shard\n", path);
        return true;
    }
    json_t *plan = shards->format->read(path);
    bool good = plan != NULL && (shards->count == 0 || belongs(shards, plan, path));
    if (good) {
        struct cli_shard_dir *dirs =
            sim_must_realloc(shards->dirs, (shards->count + 1) * sizeof *dirs);
        shards->dirs = dirs;
        shards->plan = shards->count == 0 ? json_incref(plan) : shards->plan;
        dirs[shards->count++] =
            (struct cli_shard_dir){cli_text("%s", path), cli_plan_shard(plan), json_incref(plan)};
    }
    json_decref(plan);
    return good;
}

static bool add_folder(struct cli_shards *shards, const char *folder) {
    struct sim_listing listing = sim_list_folder(folder, SIM_BY_VERSION);
    if (listing.names == NULL) {
        cli_usage_error("%s: %s; merge takes the run directories (--out) of shards", folder,
                        strerror(errno));
        return false;
    }
    bool good = true, any = false;
    for (size_t i = 0; i < listing.count; i++) {
        char *path = cli_text("%s/%s", folder, listing.names[i]);
        if (listing.names[i][0] != '.' && has_file(shards->format, path)) {
            good = add_shard(shards, path) && good;
            any = true;
        }
        free(path);
    }
    free(listing.names);
    if (!any) {
        cli_usage_error("%s is not a run directory and contains none; a card needs --shard",
                        folder);
    }
    return good && any;
}

static int compare_numbers(const void *a, const void *b) {
    const struct cli_shard_dir *left = a, *right = b;
    if (left->shard.number != right->shard.number) {
        return left->shard.number < right->shard.number ? -1 : 1;
    }
    return strcmp(left->path, right->path);
}

bool cli_shards_find(const struct cli_shard_format *format, const char *const *paths,
                     uint32_t path_count, struct cli_shards *ret_shards) {
    bool good = true;
    *ret_shards = (struct cli_shards){.format = format};
    for (uint32_t i = 0; i < path_count; i++) {
        good = (has_file(format, paths[i]) ? add_shard : add_folder)(ret_shards, paths[i]) && good;
    }
    if (ret_shards->count == 0) {
        if (good) {
            cli_usage_error(
                "merge needs the run directories of shards, or a folder that contains them");
        }
        return false;
    }
    struct cli_shard_dir *dirs = ret_shards->dirs;
    qsort(dirs, ret_shards->count, sizeof *dirs, compare_numbers);
    for (uint32_t i = 1; i < ret_shards->count; i++) {
        if (dirs[i].shard.number == dirs[i - 1].shard.number) {
            cli_usage_error("shard %" PRIu64 " appears twice: %s and %s", dirs[i].shard.number,
                            dirs[i - 1].path, dirs[i].path);
            good = false;
        }
    }
    return good;
}

bool cli_shards_tell_missing(const struct cli_shards *shards) {
    uint64_t all = shards->dirs[0].shard.count, wanted = 1;
    for (uint32_t i = 0; i <= shards->count; i++) {
        uint64_t next = i < shards->count ? shards->dirs[i].shard.number : all + 1;
        if (next == wanted + 1) {
            fprintf(stderr, "waggle: shard %" PRIu64 " of %" PRIu64 " is missing\n", wanted, all);
        } else if (next > wanted) {
            fprintf(stderr,
                    "waggle: shards %" PRIu64 " to %" PRIu64 " of %" PRIu64 " are missing\n",
                    wanted, next - 1, all);
        }
        wanted = next + 1;
    }
    return shards->count < all;
}

static json_t *read_reached(const char *run_dir) {
    char *path = cli_text("%s/results.json", run_dir);
    struct wg_result_file results;
    char ignored[100];
    wg_result_file_read(path, &results, ignored, sizeof ignored);
    json_t *reached = json_incref(results.reached);
    wg_result_file_done(&results);
    free(path);
    return reached;
}

static void name_rows(json_t *stored, struct wg_reached *reached) {
    for (uint32_t kind = 0; kind < WG_REACHED_KINDS; kind++) {
        json_t *rows = json_object_get(stored, wg_reached_kind_name(kind)), *row;
        const char *name;
        uint32_t i = 0;
        wg_reached_make(reached, kind, (uint32_t)json_object_size(rows));
        json_object_foreach(rows, name, row) {
            reached->rows[kind][i++].name = name;
        }
    }
}

static void add_rows(const json_t *stored, struct wg_reached *reached) {
    for (uint32_t kind = 0; kind < WG_REACHED_KINDS; kind++) {
        const json_t *rows = json_object_get(stored, wg_reached_kind_name(kind));
        for (uint32_t i = 0; i < reached->counts[kind]; i++) {
            struct wg_reached_row *sum = &reached->rows[kind][i];
            const json_t *row = json_object_get(rows, sum->name);
            sum->count += (uint64_t)json_integer_value(json_object_get(row, "count"));
            sum->runs += (uint32_t)json_integer_value(json_object_get(row, "runs"));
        }
    }
}

bool cli_shards_sum_reached(struct cli_shards *shards, struct wg_reached *reached) {
    shards->reached = read_reached(shards->dirs[0].path);
    name_rows(shards->reached, reached);
    for (uint32_t i = 0; i < shards->count; i++) {
        json_t *stored = read_reached(shards->dirs[i].path);
        if (stored == NULL) {
            wg_reached_done(reached);
            return false;
        }
        add_rows(stored, reached);
        json_decref(stored);
    }
    return true;
}

void cli_shards_done(struct cli_shards *shards) {
    for (uint32_t i = 0; i < shards->count; i++) {
        free(shards->dirs[i].path);
        json_decref(shards->dirs[i].plan);
    }
    free(shards->dirs);
    json_decref(shards->plan);
    json_decref(shards->reached);
}
