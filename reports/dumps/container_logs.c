/* Container runtimes wrap each line that a process prints, and split long ones into parts of
 * 16 KiB. This restores the process's own output, with the line numbers of the file.
 *
 *   Docker:     {"log":"text\n","stream":"stdout","time":"..."}   a part has no "\n"
 *   Kubernetes: 2026-05-28T20:26:40.000Z stdout F text            a part has P in place of F */
#include "reports/dumps/reader_internal.h"

#include <stdlib.h>

#define LONGEST_LINE (32u << 20)
#define LONGEST_TIME 40u

static const char docker_start[] = "{\"log\":\"";

struct unwrapper {
    struct wg_cursor *in;
    struct text part;
    struct text open[2]; /* the unfinished lines of stdout and stderr */
    struct text out;
    size_t out_at;
    uint64_t owed_lines; /* of parts; they become blank lines */
};

struct entry {
    bool is_stderr, is_partial;
};

/* The length of the Kubernetes prefix at the cursor; 0 = there is none. */
static size_t prefix_at(const char *at, struct entry *ret_entry) {
    size_t time = strspn(at, "0123456789-:.+TZ");
    if (time < sizeof "2026-05-28T20:26:40" || time > LONGEST_TIME) {
        return 0;
    }
    at += time;
    bool is_stderr = strncmp(at, " stderr ", 8) == 0;
    if ((!is_stderr && strncmp(at, " stdout ", 8) != 0) || (at[8] != 'P' && at[8] != 'F')) {
        return 0;
    }
    *ret_entry = (struct entry){is_stderr, at[8] == 'P'};
    return time + 9 + (at[9] == ' ');
}

static bool is_docker_entry(const char *at) {
    return strncmp(at, docker_start, strlen(docker_start)) == 0;
}

/* Moves to the next line. `text` gets what was skipped, and may be NULL. */
static void finish_line(struct wg_cursor *in, struct text *text) {
    while (wg_cursor_look(in) != WG_CURSOR_END) {
        const char *end = memchr(in->at, '\n', (size_t)(in->end - in->at));
        if (text != NULL && text->len < LONGEST_LINE) {
            text_put(text, text_between(in->at, end != NULL ? end : in->end));
        }
        in->at = end != NULL ? end + 1 : in->end;
        if (end != NULL) {
            break;
        }
    }
}

static struct entry read_docker_entry(struct wg_cursor *in, struct text *part) {
    static const char of_stderr[] = ",\"stream\":\"stderr\"";
    struct entry entry = {false, false};
    in->at += strlen(docker_start) - 1;
    if (wg_cursor_unquote(in, part)) {
        wg_cursor_look(in);
        entry.is_stderr = strncmp(in->at, of_stderr, strlen(of_stderr)) == 0;
        entry.is_partial = part->len == 0 || part->ptr[part->len - 1] != '\n';
        part->len -= !entry.is_partial;
    }
    finish_line(in, NULL);
    return entry;
}

/* Lines without a wrapper pass unchanged. */
static struct entry read_entry(struct wg_cursor *in, struct text *part) {
    struct entry entry = {false, false};
    part->len = 0;
    if (is_docker_entry(in->at)) {
        return read_docker_entry(in, part);
    }
    in->at += prefix_at(in->at, &entry);
    finish_line(in, part);
    part->len -= part->len > 0 && part->ptr[part->len - 1] == '\r';
    return entry;
}

static void emit(struct unwrapper *self, struct text *line) {
    text_put(&self->out, text_all(line));
    line->len = 0;
    text_add(&self->out, "\n");
}

static void unwrap_next(struct unwrapper *self) {
    if (self->owed_lines > 0 && self->open[0].len + self->open[1].len == 0) {
        self->owed_lines--;
        text_add(&self->out, "\n");
        return;
    }
    struct entry entry = read_entry(self->in, &self->part);
    struct text *line = &self->open[entry.is_stderr];
    text_put(line, text_all(&self->part));
    if (entry.is_partial && line->len < LONGEST_LINE) {
        self->owed_lines++;
    } else {
        emit(self, line);
    }
}

static size_t read_unwrapped(void *ctx, char *out, size_t most) {
    struct unwrapper *self = ctx;
    if (self->out_at == self->out.len) {
        self->out_at = self->out.len = 0;
        while (self->out.len == 0 && wg_cursor_look(self->in) != WG_CURSOR_END) {
            unwrap_next(self);
        }
        for (size_t i = 0; i < 2 && self->out.len == 0; i++) {
            if (self->open[i].len > 0) {
                emit(self, &self->open[i]);
            }
        }
    }
    size_t len = self->out.len - self->out_at < most ? self->out.len - self->out_at : most;
    if (len > 0) {
        memcpy(out, self->out.ptr + self->out_at, len);
    }
    self->out_at += len;
    return len;
}

/* Other programs also write objects that begin with "log"; Docker's go on with "stream". */
static bool begins_like_container_log(const struct wg_cursor *cursor) {
    struct entry entry;
    struct wg_cursor ahead = *cursor;
    ahead.source.read = NULL;
    if (!is_docker_entry(ahead.at)) {
        return prefix_at(ahead.at, &entry) > 0;
    }
    ahead.at += strlen(docker_start) - 1;
    return wg_cursor_skip_value(&ahead) && strncmp(ahead.at, ",\"stream\":", 10) == 0;
}

bool dump_read_container_log(struct dump_reader *reader, struct wg_cursor *cursor) {
    if (!begins_like_container_log(cursor)) {
        return false;
    }
    struct unwrapper self = {.in = cursor};
    struct wg_cursor output = wg_cursor_of_source((struct wg_byte_source){read_unwrapped, &self});
    reader->is_container_log = true;
    reader->is_listing = reader->has_pairs = false; /* the output is not in sight as a whole */
    dump_read_lines(reader, &output);
    free(output.window);
    text_free(&self.part);
    text_free(&self.open[0]);
    text_free(&self.open[1]);
    text_free(&self.out);
    return true;
}
