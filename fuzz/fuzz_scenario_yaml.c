/* A scenario file: accepted, or refused with at least one reason. What follows a form feed is the
 * file base.yaml beside it, for `extends`. */
#include "fuzz/fuzz.h"

#include "sim/os/secrets/secrets.h"
#include "sim/scenario/load_secrets.h"
#include "sim/scenario/scenario_load.h"

#include <string.h>
#include <unistd.h>

static int parse_with_base(const uint8_t *data, size_t size, size_t own_size,
                           struct sim_scenario **ret, struct sim_diagnostics *diagnostics) {
    char folder[] = "/tmp/waggle-fuzz-XXXXXX", path[64], base[64];
    FUZZ_CHECK(mkdtemp(folder) != NULL);
    snprintf(path, sizeof path, "%s/fuzz.yaml", folder);
    snprintf(base, sizeof base, "%s/base.yaml", folder);
    FILE *out = fopen(base, "wb");
    FUZZ_CHECK(out != NULL);
    fwrite(data + own_size + 1, 1, size - own_size - 1, out);
    fclose(out);
    int result = sim_scenario_parse(path, (const char *)data, own_size, ret, diagnostics);
    FUZZ_CHECK(unlink(base) == 0 && rmdir(folder) == 0);
    return result;
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size) {
    struct sim_scenario *scenario = NULL;
    struct sim_diagnostics diagnostics = {0};
    const uint8_t *end = size == 0 ? NULL : memchr(data, '\f', size);
    int result =
        end != NULL
            ? parse_with_base(data, size, (size_t)(end - data), &scenario, &diagnostics)
            : sim_scenario_parse("fuzz.yaml", (const char *)data, size, &scenario, &diagnostics);
    FUZZ_CHECK((result == 0) == (scenario != NULL));
    FUZZ_CHECK(result == 0 || diagnostics.count > 0);
    struct sim_secrets *secrets = sim_secrets_of_source((const char *)data, size);
    sim_secrets_mask(secrets, diagnostics.source, diagnostics.source_len);
    sim_secrets_free(secrets);
    sim_scenario_free(scenario);
    sim_diagnostics_done(&diagnostics);
    return 0;
}
