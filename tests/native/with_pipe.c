/* Uses the default sink. Its pipes get the numbers of descriptors that were open in the folder
 * `url`, and it relies on writing to them. */
#include "batching.h"

#include <assert.h>
#include <dirent.h>
#include <fcntl.h>

static void disconnect(struct batch *batch) {
    (void)batch;
}

static void use_pipes(const char *folder) {
    int ends[2], listed = open(folder, O_RDONLY | O_DIRECTORY);
    assert(pipe(ends) == 0);
    closedir(fdopendir(listed));
    assert(dup(ends[1]) == listed);
    assert(write(listed, "x", 1) == 1);
    int replaced = open(folder, O_RDONLY | O_DIRECTORY);
    dup2(ends[1], replaced);
    assert(write(replaced, "x", 1) == 1);
    close(replaced);
    close(listed);
    close(ends[0]);
    close(ends[1]);
}

static int store(struct batch *batch) {
    const struct wg_exporter_host *host = batch->host;
    int is_done = 1;
    use_pipes(batch->url);
    for (int i = 0; is_done && i < batch->count; i++) {
        struct wg_exporter_str document = {batch->documents[i], strlen(batch->documents[i])};
        is_done = host->sink_put(batch->ctx, batch->positions[i], document) == WG_EXPORTER_OK;
    }
    return is_done && host->sink_flush(batch->ctx) == WG_EXPORTER_OK;
}
