/* One segment of a broker's journal into an audit. */
#ifndef SIM_CLI_JOURNAL_AUDIT_H
#define SIM_CLI_JOURNAL_AUDIT_H

#include "reports/audit/dump_input.h"
#include "waggle/journal/journal_verify.h"
#include "waggle/record.h"

/* By its name or by its first eight bytes. */
bool cli_is_segment(const char *path, const char *head);

struct cli_segment_reader {
    void *ctx;
    /* `partition` is 0 if the file's name does not say. */
    void (*record)(void *ctx, const struct wg_record *record, uint16_t partition, uint64_t offset);
    void (*damage)(void *ctx, uint64_t offset, const char *what);
};
/* Reads the source to its end. false: WG_VERIFY_FRAME_TOO_LARGE. */
bool cli_read_segment(const char *path, struct wg_byte_source source,
                      const struct cli_segment_reader *reader);
void cli_audit_segment(struct wg_audit *audit, const char *path, struct wg_byte_source source);

#endif
