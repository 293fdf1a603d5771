/* Helpers of the writers. */
#include "reports/text.h"

#include <inttypes.h>
#include <stdlib.h>
#include <string.h>

#include "sim/base/memory.h"

static const char *const verdict_names[] = {"passed", "failed", "error", "skipped"};
static const char *const cause_names[WG_CAUSE_COUNT] = {
    "failover",         "restart",          "power_loss",  "retry",
    "director_restart", "snapshot_install", "unexplained", "restore", "replay"};

const char *wg_verdict_name(enum wg_verdict verdict) {
    return verdict_names[verdict];
}

const char *wg_cause_name(uint32_t cause) {
    return cause < WG_CAUSE_COUNT ? cause_names[cause] : NULL;
}

static const char *const sink_names[] = {"simulated", "not seen", "contents", "state"};
#define SINKS (sizeof sink_names / sizeof sink_names[0])

const char *wg_sink_name(uint32_t sink) { return sink < SINKS ? sink_names[sink] : "unknown"; }

uint64_t wg_per_million(uint64_t count, uint64_t total) {
    return total == 0 ? 0 : (uint64_t)((unsigned __int128)count * 1000000 / total);
}

void wg_format_ratio(uint64_t per_million, char *out, size_t size) {
    snprintf(out, size, "%" PRIu64 ".%04" PRIu64 "%%", per_million / 10000, per_million % 10000);
}

void wg_format_bytes(uint64_t bytes, char *out, size_t size) {
    static const char *const units[] = {"B", "KiB", "MiB", "GiB", "TiB"};
    size_t unit = 0;
    uint64_t tenths = bytes;
    while (unit < 4 && tenths >= 1024) {
        tenths = unit == 0 ? tenths * 10 / 1024 : tenths / 1024;
        unit++;
        if (tenths < 10240) {
            break;
        }
    }
    if (unit == 0) {
        snprintf(out, size, "%" PRIu64 " B", bytes);
    } else {
        snprintf(out, size, "%" PRIu64 ".%" PRIu64 " %s", tenths / 10, tenths % 10, units[unit]);
    }
}

void wg_format_time(int64_t ns, char *out, size_t size) {
    int64_t ms = ns / 1000000;
    const char *sign = ms < 0 ? "-" : ""; /* times in the warm-up are negative */
    ms = ms < 0 ? -ms : ms;
    if (ms < 60000) {
        snprintf(out, size, "%s%" PRId64 ".%03" PRId64 "s", sign, ms / 1000, ms % 1000);
    } else if (ms < 3600000) {
        snprintf(out, size, "%s%" PRId64 "m%02" PRId64 "s", sign, ms / 60000, ms / 1000 % 60);
    } else {
        snprintf(out, size, "%s%" PRId64 "h%02" PRId64 "m", sign, ms / 3600000, ms / 60000 % 60);
    }
}

void wg_format_count(uint64_t count, char *out, size_t size) {
    char digits[24];
    int n = snprintf(digits, sizeof digits, "%" PRIu64, count);
    size_t used = 0;
    for (int i = 0; i < n && used + 2 < size; i++) {
        if (i > 0 && (n - i) % 3 == 0) {
            out[used++] = ',';
        }
        out[used++] = digits[i];
    }
    out[used] = '\0';
}

char *wg_shell_word(const char *text) {
    static const char harmless[] =
        "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789-_./,:@%+=";
    size_t len = strlen(text), used = 0;
    char *word = sim_must_alloc(len * 4 + 3);
    bool quote = len == 0 || strspn(text, harmless) != len || text[0] == '-';
    used += (size_t)sprintf(word, "%s", quote ? "'" : "");
    for (size_t i = 0; i < len; i++) {
        used += (size_t)sprintf(word + used, text[i] == '\'' ? "'\\''" : "%c", text[i]);
    }
    sprintf(word + used, "%s", quote ? "'" : "");
    return word;
}
