/* See safe_output.h. CI servers obey `##NAME[` anywhere, and GitHub's runner also `::` at the start
 * of a trimmed line. */
#include "sim/base/safe_output.h"

#include "sim/base/memory.h"
#include "sim/base/safe_text.h"
#include "sim/base/write_all.h"

#include <ctype.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

enum { PIECE_BYTES = 8 << 10, CHARACTER_BYTES = 4, ESCAPE_BYTES = 6, REPLACEMENT = 0xfffd };
enum place { IN_INDENT, AFTER_FIRST_COLON, IN_LINE };

struct line {
    enum place place;
    char command[sizeof "##teamcity"]; /* what may be the beginning of one, up to this place */
};

static struct channel {
    FILE *raw, *safe;
    struct line own_line, *line;
    char unfinished[CHARACTER_BYTES];
    size_t unfinished_len;
    bool has_failed;
} channels[2] = {{.line = &channels[0].own_line}, {.line = &channels[1].own_line}};

static struct channel *const output = &channels[0], *const errors = &channels[1];

static bool completes_command(const struct line *line, text_view rest) {
    bool is_address = rest.len > 1 && isdigit((unsigned char)rest.ptr[1]); /* such as ::1 */
    if (rest.ptr[0] == '[') {
        char command[sizeof line->command + 1];
        snprintf(command, sizeof command, "%s[", line->command);
        return wg_begins_log_command(command);
    }
    return rest.ptr[0] == ':' && line->place == AFTER_FIRST_COLON && !is_address;
}

static void follow_command(char command[static sizeof "##teamcity"], unsigned char next) {
    size_t len = strlen(command);
    if (next == '#') {
        strcpy(command, len == 1 || len == 2 ? "##" : "#");
    } else if (len >= 2 && len < strlen("##teamcity") && isalpha(next)) {
        command[len] = (char)next;
        command[len + 1] = '\0';
    } else {
        command[0] = '\0';
    }
}

/* The runner also trims spaces outside ASCII, so no such character ends the indent. */
static void advance(struct line *line, unsigned char first) {
    follow_command(line->command, first);
    if (first == '\n') {
        line->place = IN_INDENT;
    } else if (first == ':' && line->place == IN_INDENT) {
        line->place = AFTER_FIRST_COLON;
    } else if (first < 0x80 && (line->place != IN_INDENT || (first != ' ' && first != '\t'))) {
        line->place = IN_LINE;
    }
}

/* The bytes that need no second look. */
static size_t plain_length(const struct line *line, text_view rest) {
    size_t len = 0;
    if (line->place == IN_LINE && line->command[0] == '\0') {
        while (len < rest.len && rest.ptr[len] >= ' ' && rest.ptr[len] < 0x7f &&
               rest.ptr[len] != '#') {
            len++;
        }
    }
    return len;
}

static bool may_continue(text_view rest) {
    for (size_t i = 1; i < rest.len && i < CHARACTER_BYTES; i++) {
        if (!wg_utf8_continues(rest.ptr[i])) {
            return false;
        }
    }
    return rest.len < CHARACTER_BYTES && (unsigned char)rest.ptr[0] >= 0xc2;
}

/* Takes the first character of `rest`, and returns the end of what it has put at `to`. */
static char *put_character(struct line *line, text_view *rest, char *to) {
    size_t len = wg_utf8_length(rest->ptr, rest->len);
    unsigned char first = (unsigned char)rest->ptr[0];
    bool is_control = first != '\n' && first != '\t' && wg_is_control(rest->ptr, len);
    if (is_control || completes_command(line, *rest)) {
        to += sprintf(to, "\\u%04x", len == 0 ? REPLACEMENT : wg_utf8_decode(rest->ptr, len));
        first = '\\';
    } else {
        to = mempcpy(to, rest->ptr, len);
    }
    advance(line, first);
    *rest = text_between(rest->ptr + (len == 0 ? 1 : len), rest->ptr + rest->len);
    return to;
}

/* Leaves an unfinished character in `rest`. */
static char *put_escaped(struct line *line, text_view *rest, char *to) {
    while (rest->len > 0) {
        size_t plain = plain_length(line, *rest);
        if (plain > 0) {
            to = mempcpy(to, rest->ptr, plain);
            *rest = text_between(rest->ptr + plain, rest->ptr + rest->len);
        } else if (wg_utf8_length(rest->ptr, rest->len) == 0 && may_continue(*rest)) {
            break;
        } else {
            to = put_character(line, rest, to);
        }
    }
    return to;
}

bool sim_output_write(int fd, text_view text) {
    struct channel *channel = fd == STDOUT_FILENO ? output : errors;
    bool is_written = channel->raw == NULL || fflush(channel->raw) == 0;
    for (size_t at = 0; is_written && at < text.len; at += PIECE_BYTES) {
        char piece[CHARACTER_BYTES + PIECE_BYTES], escaped[ESCAPE_BYTES * sizeof piece];
        size_t len = text.len - at < PIECE_BYTES ? text.len - at : PIECE_BYTES;
        char *end = mempcpy(piece, channel->unfinished, channel->unfinished_len);
        end = mempcpy(end, text.ptr + at, len);
        text_view rest = text_between(piece, end);
        end = put_escaped(channel->line, &rest, escaped);
        memcpy(channel->unfinished, rest.ptr, channel->unfinished_len = rest.len);
        is_written = sim_write_all(fd, text_between(escaped, end));
    }
    channel->has_failed |= !is_written;
    return is_written;
}

static ssize_t write_stream(void *channel, const char *bytes, size_t len) {
    int fd = channel == output ? STDOUT_FILENO : STDERR_FILENO;
    return sim_output_write(fd, text_between(bytes, bytes + len)) ? (ssize_t)len : 0;
}

static void open_channel(struct channel *channel, FILE *raw, int buffering) {
    channel->raw = raw;
    channel->safe =
        sim_must(fopencookie(channel, "w", (cookie_io_functions_t){.write = write_stream}));
    setvbuf(channel->safe, NULL, buffering, 0);
}

bool sim_output_is_shared(void) {
    struct stat out, err;
    return fstat(STDOUT_FILENO, &out) == 0 && fstat(STDERR_FILENO, &err) == 0 &&
           out.st_dev == err.st_dev && out.st_ino == err.st_ino;
}

void sim_output_protect(void) {
    if (output->safe == NULL) {
        bool is_shared = sim_output_is_shared(); /* then no message may land within a line */
        open_channel(output, stdout, is_shared || isatty(STDOUT_FILENO) ? _IOLBF : _IOFBF);
        open_channel(errors, stderr, _IONBF);
        errors->line = is_shared ? output->line : errors->line;
    }
    stdout = output->safe;
    stderr = errors->safe;
}

void sim_output_unprotect(void) {
    stdout = sim_output_raw(stdout);
    stderr = sim_output_raw(stderr);
}

FILE *sim_output_raw(FILE *out) {
    if (out != output->safe && out != errors->safe) {
        return out;
    }
    fflush(out);
    return out == output->safe ? output->raw : errors->raw;
}

void sim_output_put_colored(const char *text, FILE *out) {
    for (const char *color; (color = strstr(text, "\033[")) != NULL;) {
        fwrite(text, 1, (size_t)(color - text), out);
        text = color + 2 + strspn(color + 2, "0123456789;");
        text += *text == 'm';
        fwrite(color, 1, (size_t)(text - color), sim_output_raw(out));
    }
    fputs(text, out);
}

bool sim_output_finish(void) {
    FILE *raw = sim_output_raw(stdout);
    return fflush(raw) == 0 && !ferror(raw) && !output->has_failed;
}
