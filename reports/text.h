/* Small helpers of the writers: names of enums, numbers as people read them, shell words. */
#ifndef WG_REPORTS_TEXT_H
#define WG_REPORTS_TEXT_H

#include "reports/result.h"
#include "sim/base/safe_text.h"

#include <stddef.h>
#include <stdio.h>

#define WG_CAUSE_COUNT 9
#define WG_CAUSES_ALWAYS_WRITTEN 8 /* later ones appear in results only if they occurred */

const char *wg_verdict_name(enum wg_verdict verdict);
/* Name of a cause of duplicates (enum sim_duplicate_cause), or NULL for an unused number. */
const char *wg_cause_name(uint32_t cause);
/* Name of enum wg_sink. */
const char *wg_sink_name(uint32_t sink);
/* count in total, per million; 0 when total is 0. */
uint64_t wg_per_million(uint64_t count, uint64_t total);
/* "0.0123%" */
void wg_format_ratio(uint64_t per_million, char *out, size_t size);
/* "12.3 MiB", "2m30s", "1,234,567" */
void wg_format_bytes(uint64_t bytes, char *out, size_t size);
void wg_format_time(int64_t ns, char *out, size_t size);
void wg_format_count(uint64_t count, char *out, size_t size);
/* One word of a command line: in single quotes unless all its characters are harmless. To be freed.
 */
char *wg_shell_word(const char *text);

#endif
