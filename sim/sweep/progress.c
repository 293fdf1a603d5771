/* Shows progress. */
#include "sim/sweep/progress.h"

#include "reports/phrase.h"
#include "sim/base/safe_output.h"
#include "sim/base/safe_text.h"
#include "sim/base/verbose.h"
#include "sim/os/files.h"
#include "sim/os/launcher.h"

#include <poll.h>
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/ioctl.h>
#include <sys/wait.h>
#include <unistd.h>

#define BAR_WIDTH 30
#define BAR_WIDTH_LEAST 5
#define BAR_FRAME 3 /* its brackets and a space */
#define USUAL_COLUMNS 80
#define TERMINAL_EVERY_NS 100000000
#define PLAIN_EVERY_NS INT64_C(10000000000)
#define LONGEST_SILENCE_NS INT64_C(300000000000) /* CI systems stop jobs that print nothing */
#define ERASE_LINE "\r\033[K"
#define NOTICEABLE 0.002 /* of a run */
#define LONG_AFTER_NS INT64_C(3000000000)
#define REMIND_AFTER_NS INT64_C(15000000000)
#define AWAIT_EVERY_MS 5
#define SECOND_NS 1000000000

/* Of the whole process, because one silence may span many short sweeps. */
static struct {
    bool is_off;
    bool has_status; /* the terminal shows a line that must be erased */
    bool is_reminder; /* that line */
    int fd;
    int64_t began_ns, shown_ns; /* 0 = no work has begun yet */
} output = {.fd = STDERR_FILENO};

static void note_work(int64_t now) {
    if (output.began_ns == 0) {
        output.began_ns = output.shown_ns = now;
    }
}

/* The last column stays empty: a line that wraps cannot be overwritten. */
static int terminal_room(void) {
    struct winsize size;
    bool is_known = ioctl(output.fd, TIOCGWINSZ, &size) == 0 && size.ws_col > 0;
    return (is_known ? size.ws_col : USUAL_COLUMNS) - 1;
}

/* Lines that cannot be erased become rarer as the work continues, so that they do not bury the
 * result. */
static int64_t plain_interval(int64_t least_ns, int64_t elapsed_ns) {
    return sim_is_verbose() || elapsed_ns < least_ns ? least_ns
           : elapsed_ns < LONGEST_SILENCE_NS         ? elapsed_ns
                                                     : LONGEST_SILENCE_NS;
}

void cli_progress_clear(void) {
    if (output.has_status) {
        dprintf(output.fd, ERASE_LINE);
    }
    output.has_status = output.is_reminder = false;
}

static void put_line(const char *line) {
    char *whole = cli_text("%s\n", line);
    sim_output_write(output.fd, text_of(whole));
    free(whole);
}

void cli_progress_status(const char *line) {
    if (output.is_off) {
        return;
    }
    if (sim_is_verbose()) {
        put_line(line);
    } else if (isatty(output.fd) == 1) {
        char *safe = wg_safe_copy(line); /* one line, which is erased again */
        dprintf(output.fd, ERASE_LINE);
        sim_output_write(output.fd, text_of(wg_phrase("%.*s", terminal_room(), safe).text));
        dprintf(output.fd, "\r");
        free(safe);
        output.has_status = true;
    }
}

void cli_progress_switch_off(void) { output.is_off = true; }

void cli_progress_redirect(int fd) { output.fd = fd; }

void cli_progress_line(const char *line) {
    output.shown_ns = cli_monotonic_ns();
    if (!output.is_off) {
        dprintf(output.fd, "%s", isatty(output.fd) == 1 ? ERASE_LINE : "");
        put_line(line);
    }
}

void cli_progress_say(const char *format, ...) {
    char line[400] = "waggle: ";
    size_t len = strlen(line);
    va_list arguments;
    va_start(arguments, format);
    vsnprintf(line + len, sizeof line - len, format, arguments);
    va_end(arguments);
    cli_progress_line(line);
}

void cli_progress_remind(const char *activity, const char *subject,
                         const struct cli_running *running) {
    int64_t now = cli_monotonic_ns();
    note_work(now);
    if (now - output.shown_ns < REMIND_AFTER_NS) {
        return;
    }
    bool is_in_place = isatty(output.fd) == 1 && !sim_is_verbose();
    if (!is_in_place && now - output.shown_ns <
                            plain_interval(REMIND_AFTER_NS, output.shown_ns - output.began_ns)) {
        return;
    }
    struct wg_phrase place = {""};
    if (running != NULL && running->heals_at_ns > 0) {
        place = wg_phrase(", at %s of virtual time", wg_clock(running->virtual_ns).text);
    }
    struct wg_phrase line = wg_phrase("still %s %s%s (%lld s in total)", activity, subject,
                                      place.text, (long long)((now - output.began_ns) / SECOND_NS));
    if (is_in_place) {
        cli_progress_status(line.text);
        output.is_reminder = true;
        output.shown_ns = now;
    } else {
        cli_progress_say("%s", line.text);
    }
}

int cli_progress_await(pid_t child, struct sim_masked_pipe *pipe, const char *activity,
                       const char *subject) {
    int status = -1;
    pid_t ended;
    while ((ended = waitpid(child, &status, WNOHANG)) == 0) {
        poll(NULL, 0, AWAIT_EVERY_MS);
        sim_masked_pipe_drain(pipe);
        cli_progress_remind(activity, subject, NULL);
        sim_launcher_check();
    }
    cli_progress_clear();
    return ended == child ? status : -1;
}

void cli_progress_start(struct cli_progress *progress, uint32_t total, bool quiet) {
    *progress = (struct cli_progress){.quiet = quiet || output.is_off,
                                      .terminal = isatty(STDERR_FILENO) == 1,
                                      .total = total,
                                      .started_ns = cli_monotonic_ns()};
    progress->color = progress->terminal && sim_allows_color();
    progress->shown_ns = progress->started_ns;
    note_work(progress->started_ns);
}

/* If the rest is as fast as the work so far; 0 = unknown. Nothing counts the work of the final
 * checks, so the estimate runs down meanwhile. */
static double seconds_left(const struct cli_progress *progress, int64_t now) {
    double done = progress->measured;
    int64_t began = progress->started_ns + progress->preparation_ns;
    if (progress->running.started_ns == 0 || now - began < LONG_AFTER_NS || done <= 1e-4) {
        return 0;
    }
    double whole = (double)(progress->measured_ns - began) * progress->total / done;
    return (whole - (double)(now - began)) / SECOND_NS;
}

/* Where a long run is, and the time left. */
static struct wg_phrase outlook(const struct cli_progress *progress, int64_t now) {
    const struct cli_running *running = &progress->running;
    struct wg_phrase text = {""};
    if (running->heals_at_ns > 0 && now - running->started_ns >= LONG_AFTER_NS) {
        text = running->virtual_ns < running->heals_at_ns
                   ? wg_phrase(", at %s of %s", wg_clock(running->virtual_ns).text,
                               wg_clock(running->heals_at_ns).text)
                   : wg_phrase(", at %s, %s", wg_clock(running->virtual_ns).text,
                               running->has_backlog ? "catching up" : "verifying");
    }
    double left = seconds_left(progress, now);
    if (left > 0) {
        wg_phrase_add(&text, ", about %s left",
                      wg_clock((int64_t)(left < 1e9 ? left + 1 : 1e9) * SECOND_NS).text);
    }
    return text;
}

/* Returns the columns that it has taken of `room`. */
static int show_bar(const struct cli_progress *progress, int room) {
    double done = progress->done + progress->running.share;
    int width = room - BAR_FRAME < BAR_WIDTH ? room - BAR_FRAME : BAR_WIDTH;
    if (width < BAR_WIDTH_LEAST) {
        return 0;
    }
    fputc('[', stderr);
    for (int i = 1; i <= width; i++) {
        fputc((double)i * progress->total <= done * width ? '#' : '.', stderr);
    }
    fputs("] ", stderr);
    return width + BAR_FRAME;
}

static void show_on_terminal(struct cli_progress *progress, const char *runs, const char *failed,
                             const char *rest) {
    bool is_red = progress->color && progress->failed > 0;
    int room = terminal_room(), counts = (int)(strlen(runs) + strlen(failed));
    FILE *raw = sim_output_raw(stderr);
    fputc('\r', raw);
    int len = show_bar(progress, room - counts - (int)strlen(rest) - 1) + counts;
    fprintf(raw, "%s%s%s%s", runs, is_red ? "\033[31m" : "", failed, is_red ? "\033[0m" : "");
    len += fprintf(stderr, "%.*s ", room - len > 1 ? room - len - 1 : 0, rest);
    int covered = progress->shown_len < room ? progress->shown_len : room;
    fprintf(stderr, "%*s", covered > len ? covered - len : 0, ""); /* the rest of a longer line */
    progress->shown_len = len;
}

static void show(struct cli_progress *progress, int64_t now, struct wg_phrase more) {
    struct wg_phrase runs = wg_phrase("%u/%u runs, ", progress->done, progress->total);
    struct wg_phrase failed = wg_phrase("%u failed", progress->failed);
    struct wg_phrase rest =
        wg_phrase(", %lld s%s", (long long)((now - progress->started_ns) / SECOND_NS), more.text);
    progress->shown_ns = output.shown_ns = now;
    if (progress->terminal) {
        show_on_terminal(progress, runs.text, failed.text, rest.text);
    } else {
        fprintf(stderr, "%s%s%s\n", runs.text, failed.text, rest.text);
    }
    fflush(stderr);
}

void cli_progress_update(struct cli_progress *progress, uint32_t done, uint32_t failed,
                         struct cli_running running) {
    progress->running = running;
    progress->done = done;
    progress->failed = failed;
    int64_t now = cli_monotonic_ns();
    double share = done + running.share, least = NOTICEABLE * (share < 1 ? share : 1);
    if (share < progress->measured - least || share > progress->measured + least) {
        progress->measured = share;
        progress->measured_ns = now;
    }
    int64_t every = progress->terminal
                        ? TERMINAL_EVERY_NS
                        : plain_interval(PLAIN_EVERY_NS, progress->shown_ns - progress->started_ns);
    if (!progress->quiet && now - progress->shown_ns >= every) {
        show(progress, now, outlook(progress, now));
    }
}

void cli_progress_end(struct cli_progress *progress) {
    if (output.is_reminder) {
        cli_progress_clear();
    }
    if (progress->quiet) {
        return;
    }
    if (!sim_is_verbose()) {
        fputs(progress->shown_len > 0 ? ERASE_LINE : "", sim_output_raw(stderr));
        return;
    }
    progress->running.share = 0;
    show(progress, cli_monotonic_ns(), (struct wg_phrase){""});
    if (progress->terminal) {
        fputc('\n', stderr);
    }
}
