/* See history.h. A dump may have any order, so its lines wait in a file while their places are
 * sorted. */
#include "sim/kit/cases/baselines/history.h"

#include "reports/audit/sorter.h"
#include "sim/os/own_files.h"
#include "sim/storage_checks/history_file.h"
#include "sim/storage_checks/offered.h"
#include "sim/kit/cases/cases.h"
#include "sim/os/files.h"
#include "sim/os/input_files.h"
#include "sim/run/run.h"
#include "sim/scenario/scenario_load.h"
#include "sim/zeebe/formats/whole_records.h"
#include "waggle/base/hash.h"

#include <errno.h>
#include <inttypes.h>
#include <stdlib.h>
#include <unistd.h>

enum { SORT_BYTES = 16 << 20 };

struct place {
    int64_t partition, position;
    uint64_t identity; /* equal for copies of one record, in whatever format */
    uint64_t offset, bytes;
};

struct spool {
    FILE *lines;
    uint64_t bytes;
    struct wg_sorter *places;
    struct text line;
};

static bool comes_before(const void *left, const void *right) {
    const struct place *a = left, *b = right;
    return a->partition != b->partition ? a->partition < b->partition : a->position < b->position;
}

static int cannot_write(const char *path) {
    return cli_usage_error("cannot write %s: %s", path, strerror(errno));
}

static int open_spool(struct spool *spool, const char *path) {
    char *name = cli_text("%s.XXXXXX", path);
    int file = mkstemp(name);
    *spool = (struct spool){.lines = file >= 0 && unlink(name) == 0 ? fdopen(file, "w+") : NULL};
    int status = spool->lines == NULL ? cannot_write(path) : CLI_OK;
    spool->places =
        wg_sorter_new(sizeof(struct place), SORT_BYTES, sim_scratch_root(), comes_before);
    free(name);
    return status;
}

static const char *add_record(void *ctx, const struct wg_record *record,
                              wg_partition_id partition) {
    struct spool *spool = ctx;
    const int64_t traits[] = {record->timestamp_ms, record->value_type, record->intent};
    spool->line.len = 0;
    const char *problem = sim_history_put(record, partition, &spool->line);
    if (problem == NULL) {
        struct place place = {partition, record->position, wg_hash_bytes(traits, sizeof traits, 0),
                              spool->bytes, spool->line.len};
        wg_sorter_add(spool->places, &place);
        spool->bytes += fwrite(spool->line.ptr, 1, spool->line.len, spool->lines);
    }
    return problem;
}

static int copy_sorted(struct spool *spool, FILE *out, const char *path) {
    struct place place, last = {0};
    for (; wg_sorter_take(spool->places, &place); last = place) {
        char *line = text_room(&spool->line, place.bytes);
        if (!comes_before(&last, &place) && place.identity != last.identity) {
            return cli_usage_error("--history has two different records at position %" PRId64
                                   " of partition %" PRId64 "; pass the data of one cluster",
                                   place.position, place.partition);
        }
        if (comes_before(&last, &place) &&
            (pread(fileno(spool->lines), line, place.bytes, (off_t)place.offset) !=
                 (ssize_t)place.bytes ||
             fwrite(line, 1, place.bytes, out) != place.bytes)) {
            return cannot_write(path);
        }
    }
    errno = wg_sorter_error(spool->places);
    return errno != 0 ? cannot_write(sim_scratch_root()) : CLI_OK;
}

static int write_sorted(struct spool *spool, const char *path) {
    if (!sim_input_allows_writing(path) || !sim_own_claim(path)) {
        return CLI_USAGE;
    }
    FILE *out = fflush(spool->lines) == 0 && !ferror(spool->lines) ? fopen(path, "we") : NULL;
    if (out == NULL) {
        return cannot_write(path);
    }
    int status = copy_sorted(spool, out, path);
    status = fclose(out) != 0 && status == CLI_OK ? cannot_write(path) : status;
    if (status != CLI_OK) {
        remove(path); /* a part would pass for a history */
    }
    return status;
}

static int close_spool(struct spool *spool, int status, const char *path) {
    if (spool->lines != NULL) {
        status = status == CLI_OK ? write_sorted(spool, path) : status;
        fclose(spool->lines);
    }
    wg_sorter_free(spool->places);
    text_free(&spool->line);
    return status;
}

int kit_import_history(const char *const *inputs, const char *path) {
    struct spool spool;
    int status = open_spool(&spool, path);
    status = status == CLI_OK ? cli_read_whole_records(inputs, add_record, &spool) : status;
    return close_spool(&spool, status, path);
}

/* --- a simulated history ---------------------------------------------------------------------- */

enum { PARTITIONS = 2 };

/* The last two instances stay open, because a later record may hide a wrong value. The log is cut
 * there, so the turn of the year, which follows the load, is left out. */
static json_t *built_in_keys(const struct kit_target *target) {
    static const struct kit_case test = {.cluster = KIT_HISTORY_CLUSTER("2"),
                                         .histories = SIM_ALL_HISTORIES & ~SIM_HISTORY(NEW_YEAR)};
    json_t *keys = kit_case_keys(&test, target);
    KIT_ADD(keys, "workload",
            "process: one-task, from: 40s, until: 41500ms, burst: { size: 2, every: 1s }, "
            "variables: 16B, workers: { timeout: 1s }");
    return keys;
}

static struct sim_scenario *scenario_for(const struct kit_command *command) {
    static const struct kit_case own = {.cluster = KIT_ONE_BROKER ", partitions: 2",
                                        .workload = "burst: { size: 2, every: 10s }, until: 31s"};
    const struct kit_target *target = &command->target;
    struct sim_diagnostics diagnostics = {0};
    struct sim_scenario *scenario = NULL;
    char path[PATH_MAX];
    json_t *recorder = kit_parse("exporters: [{ id: all, type: recorder }]");
    json_object_set(recorder, "cluster", json_object_get(target->setup, "cluster"));
    struct kit_plan plan = {.keys = target->workload != NULL ? kit_case_keys(&own, target)
                                                             : built_in_keys(target),
                            .exporter = recorder};
    char *yaml = kit_plan_scenario(&plan, target, "history");
    kit_command_path(command, "history.yaml", path); /* beside the BPMN files */
    if (sim_scenario_parse(path, yaml, strlen(yaml), &scenario, &diagnostics) != 0) {
        sim_diagnostics_print(&diagnostics, stderr);
    }
    sim_diagnostics_done(&diagnostics);
    free(yaml);
    kit_plan_done(&plan);
    json_decref(recorder);
    return scenario;
}

static bool is_command(const struct wg_record *record, uint8_t value_type) {
    return record->record_type == WG_COMMAND && record->value_type == value_type;
}

/* The log ends before the first poll for the jobs of its last instance. */
static size_t length_of(const struct sim_offered_partition *log) {
    size_t end = log->count;
    while (end > 0 &&
           !is_command(&log->records[end - 1]->record, WG_VT_PROCESS_INSTANCE_CREATION)) {
        end--;
    }
    end = end == 0 ? log->count : end;
    while (end < log->count && !is_command(&log->records[end]->record, WG_VT_JOB_BATCH)) {
        end++;
    }
    return end;
}

/* Most polls of workers find no job, and would only make the file long. */
static bool is_idle_poll(const struct sim_offered_record *each) {
    struct text json = {0};
    if (each->record.value_type == WG_VT_JOB_BATCH) {
        sim_offered_json(each, &json);
    }
    bool is_idle = strstr(text_terminate(&json), "\"jobKeys\":[]") != NULL;
    text_free(&json);
    return is_idle;
}

bool kit_visit_simulated_history(const struct kit_command *command, kit_history_visitor *visit,
                                 void *ctx) {
    struct sim_scenario *scenario = scenario_for(command);
    struct sim_black_box box = {0};
    struct sim_offered records;
    struct wg_run_result result;
    if (scenario == NULL) {
        return false;
    }
    struct sim_run_options options = {
        .scenario = scenario, .seed = command->seed, .black_box = &box, .exported = &records};
    sim_offered_init(&records, PARTITIONS, true);
    sim_run(&options, &result);
    for (wg_partition_id p = 1; p <= PARTITIONS; p++) {
        const struct sim_offered_partition *log = &records.partitions[p - 1];
        for (size_t i = 0, end = length_of(log); i < end; i++) {
            if (!is_idle_poll(log->records[i])) {
                visit(ctx, &log->records[i]->record, p);
            }
        }
    }
    wg_run_result_done(&result);
    sim_offered_done(&records);
    sim_scenario_free(scenario);
    return true;
}

static void spool_record(void *spool, const struct wg_record *record, wg_partition_id partition) {
    add_record(spool, record, partition);
}

int kit_simulate_history(const struct kit_command *command, const char *path) {
    struct spool spool;
    int status = open_spool(&spool, path);
    if (status == CLI_OK && !kit_visit_simulated_history(command, spool_record, &spool)) {
        status = CLI_INTERNAL;
    }
    return close_spool(&spool, status, path);
}
