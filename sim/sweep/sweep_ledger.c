/* Writes and reads ledgers. A line is the run as in results, with its status, its wall time and the
 * numbers that results hold only as sums. */
#include "sim/sweep/sweep_ledger.h"

#include "reports/result_json.h"
#include "reports/result_parts.h"
#include "sim/base/memory.h"
#include "sim/os/files.h"
#include "sim/sweep/run_dir.h"

#include <errno.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

bool cli_ledger_open(struct cli_ledger *ledger, const char *run_dir) {
    char *path = cli_text("%s/" CLI_LEDGER_FILE, run_dir);
    *ledger = (struct cli_ledger){.run_dir = run_dir, .file = fopen(path, "ae")};
    free(path);
    return ledger->file != NULL || cli_run_dir_complain(run_dir);
}

static void put_line(const json_t *object, FILE *out) {
    char *line = sim_must(json_dumps(object, JSON_COMPACT));
    fprintf(out, "%s\n", line);
    fflush(out);
    free(line);
}

/* Takes the reference. */
static void put_result(struct cli_ledger *ledger, json_t *object) {
    static const char *const ours[] = {"status", "wall_ns", "situations", "judged"};
    for (size_t i = 0; i < sizeof ours / sizeof ours[0]; i++) {
        json_object_del(object, ours[i]);
    }
    put_line(object, ledger->results);
    json_decref(object);
}

bool cli_ledger_begin(struct cli_ledger *ledger, const struct cli_planned *planned, off_t bytes) {
    if (ftruncate(fileno(ledger->file), bytes) != 0) {
        return cli_run_dir_complain(ledger->run_dir);
    }
    /* If this sweep is killed, those of the one before must not pass for its results. */
    cli_remove_files(ledger->run_dir, "results.json");
    cli_remove_files(ledger->run_dir, "timing.json");
    ledger->results = cli_run_dir_stream(ledger->run_dir);
    for (uint32_t i = 0; ledger->results != NULL && i < cli_planned_count(planned); i++) {
        const struct cli_job *job = cli_planned_job_at(planned, i);
        if (job != NULL && job->earlier) {
            put_result(ledger, wg_run_result_to_json(wg_run_read(&job->result)));
        }
    }
    return ledger->results != NULL;
}

void cli_ledger_add(void *ctx, const struct cli_job *job) {
    struct cli_ledger *ledger = ctx;
    json_t *object = wg_run_result_to_json(&job->result);
    json_object_set_new(object, "status", json_integer(job->status));
    json_object_set_new(object, "wall_ns", json_integer(job->result.wall_ns));
    if (job->result.verdict == WG_FAILED) { /* a sweep before may have shrunk another failure */
        char *folder = cli_run_dir_of_run(ledger->run_dir, &job->result);
        cli_remove_files(folder, WG_SHRUNK_FILE);
        free(folder);
    }
    if (!ferror(ledger->file)) { /* half a line must stay the last */
        put_line(object, ledger->file);
    }
    put_result(ledger, object);
}

void cli_ledger_end(struct cli_ledger *ledger, const struct cli_sweep *sweep) {
    uint32_t done = 0;
    for (uint32_t i = 0; i < sweep->job_count; i++) {
        done += sweep->jobs[i].done;
    }
    if (!ferror(ledger->file)) {
        fprintf(ledger->file, "{\"ended\":true,\"runs\":%u}\n", done);
        fflush(ledger->file);
    }
}

bool cli_ledger_close(struct cli_ledger *ledger) {
    if (ledger->results != NULL) {
        fclose(ledger->results);
    }
    if (ledger->file == NULL) {
        return true;
    }
    bool good = !ferror(ledger->file);
    return (fclose(ledger->file) == 0 && good) || cli_run_dir_complain(ledger->run_dir);
}

/* What is wrong with it, or NULL. */
static const char *take_run(json_t *object, struct cli_shard shard, struct cli_planned *planned,
                            uint32_t *runs) {
    struct wg_run_result run;
    const char *name, *path;
    json_int_t wall_ns;
    int status;
    if (json_unpack(object, "{s:s, s:s, s:i, s:I}", "scenario", &name, "path", &path, "status",
                    &status, "wall_ns", &wall_ns) != 0 ||
        !wg_run_result_from_json(object, &run)) {
        return "not the result of a run";
    }
    struct cli_job *job = cli_planned_find(planned, name, run.seed);
    if (job == NULL || !cli_in_shard(shard, name, run.seed)) {
        wg_run_result_done(&run);
        return "a run that does not belong to this shard";
    }
    wg_run_result_done(&job->result);
    job->result = run;
    job->result.wall_ns = wall_ns;
    wg_run_offload(&job->result);
    job->status = status;
    *runs += !job->earlier;
    job->earlier = true;
    return NULL;
}

bool cli_ledger_read(const char *run_dir, struct cli_shard shard, struct cli_planned *planned,
                     struct cli_ledger_state *ret_state) {
    char *path = cli_text("%s/" CLI_LEDGER_FILE, run_dir);
    FILE *in = fopen(path, "re");
    const char *flaw = NULL;
    char *line = NULL;
    uint32_t runs = 0;
    size_t room = 0, number = 0;
    *ret_state = (struct cli_ledger_state){0};
    for (ssize_t len; in != NULL && flaw == NULL && (len = getline(&line, &room, in)) > 0 &&
                      line[len - 1] == '\n';
         number++) {
        json_t *object = json_loadb(line, (size_t)len, JSON_REJECT_DUPLICATES, NULL);
        ret_state->bytes += len;
        ret_state->ended = json_is_true(json_object_get(object, "ended"));
        if (!ret_state->ended) {
            flaw = take_run(object, shard, planned, &runs);
        } else if (json_integer_value(json_object_get(object, "runs")) > runs) {
            flaw = "lines are missing before this one";
        }
        json_decref(object);
    }
    bool good = in != NULL && !ferror(in) && flaw == NULL;
    if (flaw != NULL) {
        cli_usage_error("%s:%zu: %s", path, number, flaw);
    } else if (!good) {
        cli_usage_error("%s: %s", path, strerror(errno));
    }
    if (in != NULL) {
        fclose(in);
    }
    free(line);
    free(path);
    return good;
}
