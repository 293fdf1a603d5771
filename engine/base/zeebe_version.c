/* What each simulated version of Zeebe does; docs/reference/fidelity.md gives the sources. */
#include "waggle/zeebe_version.h"

const char *const wg_zeebe_version_names[WG_ZEEBE_VERSION_COUNT] = {"8.6", "8.7", "8.8", "8.9",
                                                                    "8.10"};

/* One trait per line, in the list of the version that introduced it. */
/* clang-format off */
#define SINCE_8_8 \
    .identity_setup = true, \
    .accept_intent = true, \
    .purge = true, \
    .exports_for_optimize = true, \
    .removed_exporter_holds_log = true, \
    .exporter_deletion = true, \
    .backup_runtime_route = true

#define SINCE_8_9 SINCE_8_8, \
    .optimize_mode = true, \
    .continuous_backups = true

#define SINCE_8_10 SINCE_8_9, \
    .accept_record = true, \
    .backup_state_route = true, \
    .request_replay = true, \
    .reopen = true, \
    .optimize_mode_by_default = true, \
    .strict_configuration = true, \
    .context_identity = true
/* clang-format on */

const struct wg_zeebe_traits wg_zeebe_traits[WG_ZEEBE_VERSION_COUNT] = {
    [WG_ZEEBE_8_6] = {.broker_version = {8, 6, 0}, .protocol = WG_ZEEBE_8_6},
    [WG_ZEEBE_8_7] = {.broker_version = {8, 7, 0}, .protocol = WG_ZEEBE_8_6},
    [WG_ZEEBE_8_8] = {.broker_version = {8, 8, 0}, .protocol = WG_ZEEBE_8_8, SINCE_8_8},
    [WG_ZEEBE_8_9] = {.broker_version = {8, 9, 0}, .protocol = WG_ZEEBE_8_8, SINCE_8_9},
    [WG_ZEEBE_8_10] = {.broker_version = {8, 10, 0}, .protocol = WG_ZEEBE_8_10, SINCE_8_10},
};
