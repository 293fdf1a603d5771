/* `waggle restore`: what Zeebe's restore app does on each node, with the broker's own settings.
 * Nothing is written before the settings, the directory and the manifests have been checked. */
#include "sim/cli/cli.h"
#include "sim/os/files.h"
#include "sim/os/host_env.h"
#include "sim/os/tree_disk.h"
#include "sim/zeebe/backup/backup_verify.h"
#include "sim/zeebe/backup/restore_plan.h"
#include "sim/zeebe/backup/restore_stage.h"
#include "sim/zeebe/store/run_task.h"

#include "reports/text.h"

#include <inttypes.h>
#include <signal.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

struct arguments {
    const char *config;
    uint64_t id;
    bool dry_run;
};

static const struct cli_option options[] = {
    {"backupId", 0, "ID", "ID of the backup to restore"},
    {"config", 0, "FILE",
     "The broker's application.yaml; variables such as CAMUNDA_CLUSTER_NODEID override it"},
    {"dry-run", 0, NULL,
     "Print the settings and check the directory and manifests without writing anything"},
    /* Options of Camunda's restore, which are only here to be rejected by name. */
    {"from", 0, "TIME", NULL},
    {"to", 0, "TIME", NULL},
};

static bool take_id(struct arguments *arguments, const char *value) {
    uint64_t id = 0;
    bool is_number = cli_parse_u64(value, INT64_MAX, &id) && id > 0;
    if (strchr(value, ',') != NULL || (is_number && arguments->id != 0 && arguments->id != id)) {
        cli_usage_error("restoring from several backups is not supported; give one --backupId");
        return false;
    }
    if (!is_number) {
        cli_usage_error("%s: a backup ID must be a positive integer", value);
    }
    arguments->id = id;
    return is_number;
}

static bool take(void *ctx, const struct cli_option *option, const char *value) {
    struct arguments *arguments = ctx;
    if (option == NULL) {
        cli_usage_error("restore takes no argument %s", value);
        return false;
    }
    if (strcmp(option->name, "backupId") == 0) {
        return take_id(arguments, value);
    }
    if (strcmp(option->name, "dry-run") == 0) {
        arguments->dry_run = true;
        return true;
    }
    if (strcmp(option->name, "config") != 0) {
        cli_usage_error("--%s: restoring from several backups or to a point in time is not "
                        "supported; give one --backupId",
                        option->name);
        return false;
    }
    if (value[0] == 0 || (arguments->config != NULL && strcmp(arguments->config, value) != 0)) {
        cli_usage_error("--config needs one file; name others with spring.config.import");
        return false;
    }
    arguments->config = value;
    return true;
}

struct job {
    struct arguments arguments;
    struct sim_spring_config *config;
    struct store_settings settings;
    struct store_placement placement;
    struct wg_env env;
    struct store_catalog catalog;
    struct store_selection selection;
};

static void print_reason(const char *reason) {
    wg_print_safe(reason, stderr);
    fputc('\n', stderr);
}

static void print_failure(const struct job *job, const char *reason) {
    fprintf(stderr, "waggle: backup %" PRIu64 " %s restored: ", job->arguments.id,
            job->arguments.dry_run ? "cannot be" : "was not");
    print_reason(reason);
}

/* --- writing ---------------------------------------------------------------------------------- */

static enum wg_backup_step next(void *restore, wg_time now, struct wg_store_call *ret_call,
                                wg_time *ret_wake) {
    return wg_restore_next(restore, now, ret_call, ret_wake);
}

static void answer(void *restore, wg_time now, const struct wg_store_answer *said) {
    wg_restore_answer(restore, now, said);
}

static void on_damaged(void *ctx, const struct wg_backup_manifest *copy, const char *reason) {
    (void)ctx;
    fprintf(stderr,
            "waggle: partition %" PRIu32 ": skipping the damaged copy of broker %" PRIu32 ": ",
            copy->partition_id, copy->node_id);
    print_reason(reason);
}

struct verification {
    const char *stage;
    char why[STORE_REASON_BYTES];
};

/* A copy that `waggle backup verify` would call damaged is not restored. */
static wg_status verify_copy(void *ctx, const struct wg_backup_manifest *copy, const char *folder,
                             const char **ret_reason) {
    struct verification *verification = ctx;
    char *path = cli_text("%s/%s", verification->stage, folder);
    wg_status status = cli_backup_verify_fetched(copy, path, verification->why);
    free(path);
    *ret_reason = verification->why;
    return status;
}

/* Restores into the folder `stage`, which no broker looks at. */
static wg_status restore_into(struct job *job, const char *stage) {
    struct wg_env *env = &job->env;
    struct verification verification = {.stage = stage};
    char root[64];
    snprintf(root, sizeof root, "%s/partitions", job->selection.root);
    struct wg_restore_options restore_options = {
        .layout = job->catalog.layout,
        .checkpoint = job->arguments.id,
        .partitions = job->placement.own,
        .partition_count = job->placement.own_count,
        .cluster_partitions = job->placement.partitions.value,
        .root = root,
        .copies = job->selection.copies,
        .copy_count = job->selection.count,
        .check = verify_copy,
        .on_damaged = on_damaged,
        .ctx = &verification};
    if (!cli_tree_disk_open(env, stage)) {
        return WG_IO;
    }
    const char *reason = "another restore is in progress there";
    struct wg_restore *restore = wg_restore_new(env, &restore_options);
    wg_status status = env->disk_ops->lock(env->disk);
    if (status == WG_OK) {
        store_run(job->catalog.store, env, &(struct store_work){restore, next, answer});
        status = wg_restore_status(restore, &reason);
    }
    if (status != WG_OK) {
        print_failure(job, reason);
    }
    wg_restore_free(restore);
    cli_tree_disk_close(env);
    return status;
}

static bool write_data(struct job *job) {
    struct restore_stage stage = {.dir = job->placement.directory};
    signal(SIGXFSZ, SIG_IGN); /* a limit on file sizes is an error after which we clean up */
    wg_status status = restore_stage_begin(&stage) ? restore_into(job, stage.path) : WG_IO;
    if (status == WG_OK && restore_stage_finish(&stage, job->selection.root)) {
        return true;
    }
    if (status != WG_LOCKED) {
        restore_stage_drop(&stage);
    }
    return false;
}

/* --- checking --------------------------------------------------------------------------------- */

static bool read_settings(struct job *job) {
    char why[STORE_REASON_BYTES] = "";
    job->config = store_config_load(job->arguments.config, (const char *const *)environ, why);
    if (job->config != NULL && store_placement_of(&job->placement, job->config, why) &&
        store_settings_of(&job->settings, job->config, why)) {
        job->catalog.env = &job->env;
        job->catalog.store = store_open(&job->env, &job->settings, &job->catalog.layout, why);
    }
    if (job->catalog.store == NULL) {
        fputs("waggle: ", stderr);
        print_reason(why);
    }
    return job->catalog.store != NULL;
}

/* A broker that is started here would read one of these without being told to. */
static void warn_of_unread_file(const struct job *job) {
    static const char *const paths[] = {"config/application.yaml", "application.yaml"};
    for (size_t i = 0; i < 2 && job->config->count > 0 && !job->config->sources[0].is_file; i++) {
        if (job->arguments.config == NULL && access(paths[i], F_OK) == 0) {
            fprintf(stderr, "waggle: warning: %s is not read; name it with --config\n", paths[i]);
        }
    }
}

static int restore_broker(struct job *job) {
    const struct arguments *arguments = &job->arguments;
    const char *dir = job->placement.directory;
    FILE *plan = arguments->dry_run ? stdout : stderr;
    restore_plan_print_settings(job->config, &job->placement, &job->settings, plan);
    fflush(plan);
    warn_of_unread_file(job);
    if (!restore_stage_spares(dir, job->settings.values[STORE_FOLDER], "the backup store") ||
        !restore_stage_spares(dir, arguments->config, "the configuration file")) {
        return CLI_USAGE;
    }
    if (!restore_stage_check(dir)) {
        return CLI_FAILED;
    }
    wg_status status = store_select(&job->catalog, &job->placement, arguments->id, &job->selection);
    if (status != WG_OK) {
        print_failure(job, job->catalog.reason);
        return status == WG_UNSUPPORTED ? CLI_USAGE : CLI_FAILED;
    }
    if (job->selection.unreadable[0] != 0) {
        fputs("waggle: skipping a damaged copy: ", stderr);
        print_reason(job->selection.unreadable);
    }
    restore_plan_print_copies(&job->selection, dir, plan);
    if (arguments->dry_run) {
        printf("Dry run: nothing was written. The backup's files were not read; to check them, run "
               "`waggle backup verify %" PRIu64 "` with the same configuration.\n",
               arguments->id);
    } else if (job->placement.own_count == 0) {
        printf("Nothing to restore: broker %" PRIu32 " has no partitions\n",
               job->placement.node.value);
    } else if (write_data(job)) {
        printf("Successfully restored broker from backup %" PRIu64 "\n", arguments->id);
    } else {
        return CLI_FAILED;
    }
    return CLI_OK;
}

static int run(const struct cli *cli, int argc, char **argv) {
    static struct job job;
    int status;
    (void)cli;
    if (!cli_parse(&cli_command_restore, argc, argv, take, &job.arguments, &status)) {
        return status;
    }
    if (job.arguments.id == 0) {
        return cli_usage_error("restore needs --backupId=ID; restoring from several backups, as "
                               "Camunda does without an ID, is not supported");
    }
    job.env = cli_host_env();
    status = read_settings(&job) ? restore_broker(&job) : CLI_USAGE;
    free(job.selection.copies);
    store_catalog_free(&job.catalog);
    store_free(job.catalog.store);
    sim_spring_free(job.config);
    explicit_bzero(&job, sizeof job);
    return status;
}

const struct cli_command cli_command_restore = {
    "restore",
    "--backupId=ID",
    "Restore one broker's data directory from a backup; run it once per broker",
    options,
    sizeof options / sizeof options[0],
    run};
