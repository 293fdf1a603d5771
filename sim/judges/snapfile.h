/* The judges' own reading of the files of a snapshot: the metadata (JSON) and the state (rows by
 * column family). Shares nothing with engine/snapshot and engine/state. */
#ifndef SIM_JUDGES_SNAPFILE_H
#define SIM_JUDGES_SNAPFILE_H

#include "waggle/record.h"

#define JUDGE_STATE_EXPORTERS 32u /* rows kept; one more than that is not judged */

struct judge_snapshot_metadata {
    wg_position processed, exported;
    wg_position last_followup; /* WG_POSITION_NONE = unknown: its maker was still replaying */
};
/* False if one of the three numbers is missing or malformed. */
bool judge_snapshot_metadata_read(struct wg_bytes json, struct judge_snapshot_metadata *ret);

struct judge_exporter_row {
    struct wg_bytes id, metadata; /* borrowed from the bytes read */
    wg_position position;
    uint64_t version; /* of its metadata */
};

struct judge_snapshot_state {
    uint64_t digest; /* of the rows that are the same on every replica */
    wg_position processed; /* as the state itself says; WG_POSITION_NONE = it does not */
    struct wg_bytes shared; /* those rows, borrowed from the bytes read */
    uint32_t count;
    struct judge_exporter_row exporters[JUDGE_STATE_EXPORTERS];
};
/* False if the bytes are not a whole, sound state. */
bool judge_snapshot_state_read(struct wg_bytes bytes, struct judge_snapshot_state *ret_state);

struct judge_state_row {
    uint8_t family;
    struct wg_bytes key, value;
};
/* Takes the first row off `rows`; false = there is none. */
bool judge_state_row_take(struct wg_bytes *rows, struct judge_state_row *ret_row);

#define JUDGE_ROW_TEXT 200u
/* "row 0008000000000005 of column family 7". */
const char *judge_state_row_text(const struct judge_state_row *row, char text[JUDGE_ROW_TEXT]);
/* Names the first row in which two brokers' states differ, in a clause that begins with a colon;
 * empty if there is none. */
const char *judge_state_difference(struct wg_bytes rows, wg_node_id node,
                                   struct wg_bytes other_rows, wg_node_id other,
                                   char text[JUDGE_ROW_TEXT]);

#endif
