/* See backup_scratch.h. Segments are filled up with zeros to their full size: those become holes.
 */
#include "sim/zeebe/backup/backup_scratch.h"

#include "sim/base/exit_codes.h"
#include "sim/base/memory.h"
#include "sim/os/file_disk.h"
#include "sim/os/files.h"
#include "sim/zeebe/store/run_task.h"

#include <errno.h>
#include <fcntl.h>
#include <signal.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

static const struct wg_disk_ops *file_ops; /* of file_disk.c */
static int temporary = -1;
static const char *temporary_dir;
static int write_error; /* errno of the last write that failed */
static char reason[STORE_REASON_BYTES];

static bool is_zero(const uint8_t *bytes, size_t len) {
    return len > 0 && bytes[0] == 0 && memcmp(bytes, bytes + 1, len - 1) == 0;
}

static wg_status write_or_skip(struct wg_disk *disk, wg_file file, uint64_t offset,
                               struct wg_buf *buf, uint32_t from, uint32_t len) {
    errno = ENOSPC; /* a short write sets none */
    wg_status status = is_zero(buf->bytes + from, len)
                           ? file_ops->resize(disk, file, offset + len)
                           : file_ops->write(disk, file, offset, buf, from, len);
    write_error = status == WG_OK ? write_error : errno;
    return status;
}

/* Nothing here has to outlive the process. */
static wg_status no_sync(struct wg_disk *disk, wg_file file) {
    (void)disk, (void)file;
    return WG_OK;
}
static wg_status no_sync_dir(struct wg_disk *disk, const char *dir) {
    (void)disk, (void)dir;
    return WG_OK;
}

/* Whatever it is called in the backup. */
static wg_status open_file(struct wg_disk *disk, const char *path, bool create,
                           wg_file *ret_file) {
    int file = fcntl(temporary, F_DUPFD_CLOEXEC, 0);
    (void)disk, (void)path, (void)create;
    *ret_file = (wg_file)file;
    return file < 0 ? WG_IO : WG_OK;
}

/* A file that goes with its last descriptor. */
static int make_temporary(const char *dir) {
    char path[4096];
    int len = snprintf(path, sizeof path, "%s/waggle-XXXXXX", dir);
    int file = len < (int)sizeof path ? mkostemp(path, O_CLOEXEC) : -1;
    if (file >= 0) {
        (void)unlink(path);
    }
    return file;
}

bool cli_scratch_open(struct cli_scratch *scratch, struct wg_env *env) {
    static struct wg_disk_ops ops;
    const char *dir = getenv("TMPDIR");
    dir = dir == NULL || dir[0] == 0 ? P_tmpdir : dir;
    temporary = make_temporary(dir);
    if (temporary < 0) {
        cli_usage_error("cannot create a temporary file in %s (TMPDIR): %s", dir, strerror(errno));
        return false;
    }
    if (!cli_file_disk_open(env, dir)) {
        close(temporary);
        return false;
    }
    temporary_dir = dir;
    signal(SIGXFSZ, SIG_IGN);
    file_ops = env->disk_ops;
    ops = *file_ops;
    ops.open = open_file;
    ops.write = write_or_skip;
    ops.sync = no_sync;
    ops.sync_dir = no_sync_dir;
    env->disk_ops = &ops;
    scratch->env = env;
    scratch->file = temporary;
    return true;
}

void cli_scratch_release(struct cli_scratch *scratch) {
    if (scratch->in != NULL) {
        fclose(scratch->in);
    }
    scratch->in = NULL;
    scratch->size = 0;
    cli_window_free(&scratch->window);
}

void cli_scratch_close(struct cli_scratch *scratch) {
    cli_scratch_release(scratch);
    close(scratch->file);
    cli_file_disk_close(scratch->env);
}

static const char *fail_locally(struct cli_scratch *scratch, int error) {
    snprintf(scratch->failure, sizeof scratch->failure,
             "cannot use a temporary file in %.300s: %s; TMPDIR needs space for the largest file "
             "of the backup",
             temporary_dir, strerror(error));
    return scratch->failure;
}

/* Reads through a descriptor of its own. False: errno says why. */
static bool begin_reading(struct cli_scratch *scratch, int file) {
    struct stat info;
    if (fstat(file, &info) != 0 || lseek(file, 0, SEEK_SET) != 0) {
        return false;
    }
    int own = fcntl(file, F_DUPFD_CLOEXEC, 0);
    if (own < 0) {
        return false;
    }
    scratch->in = sim_must(fdopen(own, "rb"));
    scratch->size = (uint64_t)info.st_size;
    scratch->window.source = cli_file_source(scratch->in);
    return true;
}

static const char *open_in_folder(struct cli_scratch *scratch, struct wg_bytes name) {
    char *path = cli_text("%s%.*s", scratch->folder, (int)name.len, (const char *)name.ptr);
    int file = open(path, O_RDONLY | O_CLOEXEC);
    bool good = file >= 0 && begin_reading(scratch, file);
    if (!good) {
        snprintf(scratch->failure, sizeof scratch->failure, "cannot read %.300s: %s", path,
                 strerror(errno));
    }
    if (file >= 0) {
        close(file);
    }
    free(path);
    return good ? NULL : scratch->failure;
}

const char *cli_scratch_fetch(struct cli_scratch *scratch, const struct wg_backup_manifest *backup,
                              const struct wg_backup_file *file, bool of_snapshot) {
    struct wg_backup_manifest one = *backup;
    const char *why;
    one.snapshot = (struct wg_backup_files){true, file, of_snapshot ? 1 : 0};
    one.segments = (struct wg_backup_files){true, file, of_snapshot ? 0 : 1};
    cli_scratch_release(scratch);
    if (scratch->failure[0] != 0) {
        return scratch->failure;
    }
    if (scratch->folder != NULL) {
        return open_in_folder(scratch, file->name);
    }
    struct wg_backup_task *task =
        wg_backup_fetch(scratch->env, &scratch->layout, &one, "temporary");
    wg_status status = store_run_task(scratch->store, scratch->env, task, &why);
    snprintf(reason, sizeof reason, "%s", why);
    wg_backup_task_free(task);
    if (write_error != 0) {
        return fail_locally(scratch, write_error);
    }
    if (status == WG_IO) {
        snprintf(scratch->failure, sizeof scratch->failure, "the store cannot be read: %s", reason);
    }
    if (status != WG_OK) {
        return reason;
    }
    return begin_reading(scratch, scratch->file) ? NULL : fail_locally(scratch, errno);
}

struct wg_bytes cli_scratch_read(struct cli_scratch *scratch, uint64_t offset, uint32_t len) {
    struct wg_bytes bytes = cli_window_at(&scratch->window, offset, len);
    if (ferror(scratch->in) && scratch->failure[0] == 0) {
        snprintf(scratch->failure, sizeof scratch->failure, "cannot read a fetched file: %s",
                 strerror(errno));
    }
    return bytes;
}
