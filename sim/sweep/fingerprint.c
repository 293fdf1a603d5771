/* FNV-1a: against mistakes, not against anybody's will. */
#include "sim/sweep/fingerprint.h"

#include "sim/base/fnv.h"
#include "sim/base/memory.h"
#include "sim/os/attached_overlay.h"
#include "sim/os/files.h"
#include "sim/os/secrets/secrets.h"
#include "sim/sweep/exporter_files.h"
#include "sim/sweep/reached_names.h"

#include <stdlib.h>
#include <string.h>

static uint64_t add_file(uint64_t hash, const char *path) {
    size_t len = 0;
    void *bytes = cli_file_bytes(path, &len);
    hash = sim_fnv(hash, bytes, len);
    free(bytes);
    return hash;
}

uint64_t cli_fingerprint_file(const char *path) {
    return add_file(SIM_FNV_EMPTY, path);
}

struct files {
    uint64_t hash;
    struct sim_patterns omitted;
};

static void add_exporter_file(void *ctx, const char *path) {
    struct files *files = ctx;
    for (uint32_t i = 0; i < files->omitted.count; i++) {
        if (strcmp(files->omitted.items[i], path) == 0) {
            return;
        }
    }
    files->hash = add_file(files->hash, path);
}

/* The hash is stored, so it must not allow guessing a password or its length. */
uint64_t cli_fingerprint_text(const struct sim_secrets *secrets, const char *text) {
    char *masked = sim_must_copy(text);
    sim_secrets_mask_text(secrets, masked);
    uint64_t hash = SIM_FNV_EMPTY;
    bool was_masked = false;
    for (size_t i = 0; masked[i] != '\0'; i++) {
        bool is_masked = masked[i] != text[i] || (was_masked && masked[i] == '*');
        hash = is_masked && was_masked ? hash : sim_fnv(hash, &masked[i], 1);
        was_masked = is_masked;
    }
    free(masked);
    return hash;
}

static uint64_t add_files(struct files files, const struct sim_scenario *scenario) {
    for (uint32_t i = 0; i < scenario->process_count; i++) {
        const char *text = scenario->processes[i].text;
        files.hash = sim_fnv(files.hash, text, strlen(text));
    }
    cli_exporter_files(scenario, add_exporter_file, &files);
    return files.hash;
}

uint64_t cli_fingerprint_files(const struct sim_scenario *scenario) {
    return add_files((struct files){.hash = SIM_FNV_EMPTY}, scenario);
}

uint64_t cli_fingerprint_inputs(const struct sim_scenario *scenario) {
    const char *overlay = sim_overlay_attached_to(scenario->path);
    uint64_t hash = cli_fingerprint_text(scenario->secrets, overlay == NULL ? "" : overlay);
    return add_files((struct files){hash, scenario->base_files}, scenario);
}

uint64_t cli_fingerprint_tables(void) {
    uint64_t hash = SIM_FNV_EMPTY;
    struct wg_reached all;
    cli_reached_init(&all);
    for (uint32_t kind = 0; kind < WG_REACHED_KINDS; kind++) {
        for (uint32_t i = 0; i < all.counts[kind]; i++) {
            hash = sim_fnv(hash, all.rows[kind][i].name, strlen(all.rows[kind][i].name) + 1);
        }
    }
    wg_reached_done(&all);
    return hash;
}
