/* See quirk_releases.h. docs/reference/quirks.md has the same table. */
#include "sim/world/spec/quirk_releases.h"

#include <stddef.h>

#define UP_TO(minor) WG_ZEEBE_8_6, WG_ZEEBE_8_##minor, "8.6 to 8." #minor

static const struct sim_quirk_releases rows[WG_QUIRK_COUNT] = {
    [WG_QUIRK_OPEN_TRIED_AGAIN] = {UP_TO(8), "fixed in 8.8.0", "#20837, #38724, #38757",
                                   "an exporter is disabled while it fails to open", NULL},
    [WG_QUIRK_BROADCAST_REVIVES] = {UP_TO(9), "fixed in 8.10", "#55585",
                                    "a follower receives the position of a disabled exporter",
                                    " configuration-fidelity retention "},
    [WG_QUIRK_PAUSE_FILE_NOT_CUT] = {UP_TO(9), "fixed in 8.10", "#55838",
                                     "a hard pause follows a soft pause",
                                     " giving-up liveness export-at-least-once "},
    [WG_QUIRK_RESUME_MAKES_ZERO] = {UP_TO(8), "fixed in 8.7.29 and 8.8.24", "#52257",
                                    "a soft pause ends before an exporter's first acknowledgement",
                                    " liveness export-at-least-once retention "},
    [WG_QUIRK_RETURNED_STAYS_DISABLED] = {UP_TO(7),
                                          "fixed in 8.7 around September 2025, and in 8.6 around "
                                          "October 2025",
                                          "#35504, #37369, #39460",
                                          "a removed exporter returns to the configuration",
                                          " configuration-fidelity retention "},
    [WG_QUIRK_JOINER_VOTES_AT_ONCE] = {UP_TO(9), "fixed in 8.9.21",
                                       "#15679, #61173, #61886, #62841",
                                       "a replica joins while another one does not respond", NULL},
    [WG_QUIRK_RESERVED_LATE] = {UP_TO(7), "fixed around October 2025", "#38882, #38927, #38928",
                                "a snapshot is taken just after a backup's checkpoint",
                                " backup-failure "},
    [WG_QUIRK_ONLY_LATEST_FAILS] = {UP_TO(8), "fixed in March 2026", "#41200, #47836",
                                    "a new leader finds an unfinished backup before the latest",
                                    " backup-end liveness "},
    [WG_QUIRK_CLOSE_UNOPENED] = {UP_TO(8), NULL, "#28243, #28314, #28315", NULL, NULL},
    [WG_QUIRK_EXPORTING_ANSWERS_OK] = {UP_TO(10), NULL, "Camunda's documentation", NULL, NULL}};

const struct sim_quirk_releases *sim_quirk_releases_of(enum wg_quirk quirk) {
    return rows[quirk].versions != NULL ? &rows[quirk] : NULL;
}

uint64_t sim_quirks_of_version(uint32_t version) {
    uint64_t quirks = 0;
    for (enum wg_quirk quirk = 0; quirk < WG_QUIRK_COUNT; quirk++) {
        const struct sim_quirk_releases *row = sim_quirk_releases_of(quirk);
        if (row != NULL && row->first <= version && version <= row->last) {
            quirks |= wg_quirk_bit(quirk);
        }
    }
    return quirks;
}
