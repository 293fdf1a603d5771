/* See release.h. */
#include "sim/base/release.h"

#include "sim/base/version.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

uint32_t sim_release_parse(const char *text) {
    uint32_t release = 0;
    for (const char *separator = ".."; text != nullptr; separator++) {
        size_t digits = strspn(text, "0123456789");
        if (digits == 0 || digits > 3 || text[digits] != *separator) {
            return 0;
        }
        release = release * 1000 + (uint32_t)strtoul(text, nullptr, 10);
        text = *separator != '\0' ? text + digits + 1 : nullptr;
    }
    return release;
}

struct sim_release_name sim_release_name(uint32_t release) {
    struct sim_release_name name;
    snprintf(name.text, sizeof name.text, "%u.%u.%u", release / 1'000'000, release / 1000 % 1000,
             release % 1000);
    return name;
}

struct sim_release_name sim_simulator_name() {
    uint32_t own = sim_release_parse(CLI_VERSION);
    return sim_release_name(own > SIM_RELEASE_0_12 ? own : SIM_RELEASE_0_12);
}
