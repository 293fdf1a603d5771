/* Bytes as the file of `replay --answers`: it is rejected with a reason, or its entries lie within
 * the file, and a recording of them gives the same entries again. */
#include "fuzz/memory_file.h"

#include "sim/exporter_host/isolation/plugin_tape.h"
#include "waggle/base/hash.h"

#include <string.h>

enum { ENTRY_HEAD_BYTES = 8 };

struct digest {
    uint64_t hash, bytes;
};

/* Takes all entries, and puts them into `copy` unless that is NULL. */
static struct digest read_all(struct sim_plugin_tape *tape, struct sim_plugin_tape *copy) {
    struct digest digest = {0, 0};
    enum sim_tape_kind kind;
    const uint8_t *bytes;
    size_t len;
    for (;;) {
        bool is_response = sim_plugin_tape_next_is(tape, SIM_TAPE_RESPONSE);
        if (!sim_plugin_tape_take(tape, &kind, &bytes, &len)) {
            return digest;
        }
        FUZZ_CHECK(bytes != NULL && is_response == (kind == SIM_TAPE_RESPONSE));
        digest.hash = wg_hash_bytes(bytes, len, wg_hash_mix(digest.hash, kind));
        digest.bytes += ENTRY_HEAD_BYTES + len;
        sim_plugin_tape_put(copy, kind, bytes, len);
    }
}

static void check_entries(struct sim_plugin_tape *tape, size_t size) {
    char message[128];
    struct memory_file file = memory_file_of("", 0);
    struct sim_plugin_tape *copy =
        sim_plugin_tape_new(file.path, false, 7, message, sizeof message);
    struct digest first = read_all(tape, copy);
    FUZZ_CHECK(copy != NULL && first.bytes < size);
    sim_plugin_tape_free(copy);
    copy = sim_plugin_tape_new(file.path, true, 7, message, sizeof message);
    FUZZ_CHECK(copy != NULL);
    struct digest again = read_all(copy, NULL);
    FUZZ_CHECK(again.hash == first.hash && again.bytes == first.bytes);
    sim_plugin_tape_free(copy);
    close(file.fd);
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size) {
    static const char secret[] = "dummy-password";
    struct memory_file file = memory_file_of(data, size);
    char message[128] = "";
    struct sim_plugin_tape *tape = sim_plugin_tape_new(file.path, true, 0, message, sizeof message);
    if (tape == NULL) {
        FUZZ_CHECK(strstr(message, "no recorded exporter responses") != NULL);
    } else {
        struct sim_secrets *secrets = sim_secrets_new();
        sim_secrets_add(secrets, "PASSWORD", secret, sizeof secret - 1, false);
        sim_plugin_tape_set_secrets(tape, secrets);
        check_entries(tape, size);
        sim_plugin_tape_free(tape);
        sim_secrets_free(secrets);
    }
    close(file.fd);
    return 0;
}
