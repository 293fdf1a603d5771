/* Shows progress. */
#include "sim/sweep/progress.h"

#include "reports/phrase.h"

#include <stdio.h>
#include <stdlib.h>
#include <unistd.h>

#define BAR_WIDTH 30
#define TERMINAL_EVERY_NS 100000000
#define PLAIN_EVERY_NS INT64_C(5000000000)
#define LONG_AFTER_NS INT64_C(3000000000)
#define SECOND_NS 1000000000

void cli_progress_start(struct cli_progress *progress, uint32_t total, bool quiet) {
    const char *no_color = getenv("NO_COLOR");
    *progress = (struct cli_progress){.quiet = quiet,
                                      .terminal = isatty(STDERR_FILENO) == 1,
                                      .total = total,
                                      .started_ns = cli_monotonic_ns()};
    progress->color = progress->terminal && (no_color == NULL || no_color[0] == '\0');
    progress->shown_ns = progress->started_ns;
}

/* Where a long run is, and the time left if the rest is as fast as what has run so far. */
static struct wg_phrase outlook(const struct cli_progress *progress, int64_t now) {
    const struct cli_running *running = &progress->running;
    struct wg_phrase text = {""};
    double done = progress->done + running->share;
    if (running->heals_at_ns > 0 && now - running->started_ns >= LONG_AFTER_NS) {
        text = running->virtual_ns < running->heals_at_ns
                   ? wg_phrase(", at %s of %s", wg_clock(running->virtual_ns).text,
                               wg_clock(running->heals_at_ns).text)
                   : wg_phrase(", at %s, verifying", wg_clock(running->virtual_ns).text);
    }
    if (running->started_ns != 0 && now - progress->started_ns >= LONG_AFTER_NS &&
        done > 1e-4 && done < progress->total) {
        double seconds = (double)(now - progress->started_ns) / SECOND_NS;
        double left = seconds * (progress->total - done) / done + 1;
        wg_phrase_add(&text, ", about %s left",
                      wg_clock((int64_t)(left < 1e9 ? left : 1e9) * SECOND_NS).text);
    }
    return text;
}

static void show_bar(const struct cli_progress *progress) {
    double done = progress->done + progress->running.share;
    fputs("\r[", stderr);
    for (uint32_t i = 1; i <= BAR_WIDTH; i++) {
        fputc((double)i * progress->total <= done * BAR_WIDTH ? '#' : '.', stderr);
    }
    fputs("] ", stderr);
}

static void show(struct cli_progress *progress, int64_t now, struct wg_phrase more) {
    bool is_red = progress->color && progress->failed > 0;
    progress->shown_ns = now;
    if (progress->terminal) {
        show_bar(progress);
    }
    int len = fprintf(stderr, "%u/%u runs, %s%u failed%s, %lld s%s", progress->done,
                      progress->total, is_red ? "\033[31m" : "", progress->failed,
                      is_red ? "\033[0m" : "",
                      (long long)((now - progress->started_ns) / SECOND_NS), more.text);
    if (progress->terminal) { /* spaces cover the rest of a longer line */
        fprintf(stderr, " %*s", progress->shown_len > len ? progress->shown_len - len : 0, "");
    } else {
        fputc('\n', stderr);
    }
    progress->shown_len = len;
    fflush(stderr);
}

void cli_progress_update(struct cli_progress *progress, uint32_t done, uint32_t failed,
                         struct cli_running running) {
    progress->running = running;
    progress->done = done;
    progress->failed = failed;
    int64_t now = cli_monotonic_ns();
    int64_t every = progress->terminal ? TERMINAL_EVERY_NS : PLAIN_EVERY_NS;
    if (!progress->quiet && now - progress->shown_ns >= every) {
        show(progress, now, outlook(progress, now));
    }
}

void cli_progress_end(struct cli_progress *progress) {
    if (progress->quiet) {
        return;
    }
    progress->running.share = 0;
    show(progress, cli_monotonic_ns(), (struct wg_phrase){""});
    if (progress->terminal) {
        fputc('\n', stderr);
    }
}
