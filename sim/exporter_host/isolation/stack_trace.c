/* Python names an exception after its frames, and Java, Node.js and Go before them. Frames are
 * indented, except for the line with the function in Go. */
#include "sim/exporter_host/isolation/stack_trace.h"

#include "sim/os/files.h"

#include <stdlib.h>
#include <string.h>

static bool begins(const char *text, const char *prefix) {
    return strncmp(text, prefix, strlen(prefix)) == 0;
}

bool sim_names_exception(text_view line) {
    return memmem(line.ptr, line.len, "Error", strlen("Error")) != NULL ||
           memmem(line.ptr, line.len, "Exception", strlen("Exception")) != NULL;
}

static bool is_go_frame(const char *line) {
    return line[0] == '\t' && memmem(line, strcspn(line, "\n"), ".go:", strlen(".go:")) != NULL;
}

static bool is_inside_go_trace(text_view line) {
    const char *end = line.ptr + line.len;
    return begins(line.ptr, "goroutine ") || begins(line.ptr, "[signal ") ||
           is_go_frame(end + strspn(end, "\r\n"));
}

text_view sim_exception_in(const char *output) {
    text_view found = {"", 0}, heading = found;
    bool is_in_traceback = false, is_in_message = false;
    for (const char *at = output; *at != '\0'; at += strspn(at, "\r\n")) {
        text_view line = {at, strcspn(at, "\r\n")};
        size_t indent = strspn(at, " \t");
        at += line.len;
        if (indent > 0) {
            bool is_frame = begins(line.ptr + indent, "at ") || is_go_frame(line.ptr);
            found = is_frame && heading.len > 0 ? heading : found;
            is_in_message = is_in_message && !is_frame;
        } else if (is_in_traceback || begins(line.ptr, "panic: ")) {
            found = line;
            heading = is_in_traceback ? heading : line;
            is_in_message = is_in_message || !is_in_traceback;
            is_in_traceback = false;
        } else if (!is_inside_go_trace(line)) {
            is_in_traceback = begins(line.ptr, "Traceback (most recent call last)");
            heading = sim_names_exception(line) || !is_in_message ? line : heading;
            is_in_message = is_in_message || sim_names_exception(line);
        }
    }
    return found;
}

/* --- places ----------------------------------------------------------------------------------- */

static bool is_of_library(const char *frame) {
    static const char *const signs[] = {"/lib/python", "/lib64/python", "-packages/", "\"<",
                                        "node_modules", "node:", "/pkg/mod/", "/src/runtime/",
                                        "/local/go/src/", "/usr/lib/go", "\truntime/"};
    bool is_found = false;
    for (size_t i = 0; i < sizeof signs / sizeof *signs; i++) {
        is_found |= strstr(frame, signs[i]) != NULL;
    }
    return is_found;
}

static char *place_of_frame(text_view line, bool is_python) {
    char frame[600], path[400], number[12], function[80] = "<";
    snprintf(frame, sizeof frame, "%.*s", TEXT_ARG(line));
    const char *file = is_python ? NULL : strrchr(frame, '/');
    if ((frame[0] != ' ' && frame[0] != '\t') || is_of_library(frame)) {
        return NULL;
    }
    if (sscanf(frame, " File \"%399[^\"]\", line %11[0-9], in %79s", path, number, function) < 2 &&
        (file == NULL || sscanf(file, "/%399[^:( ]:%11[0-9]", path, number) < 2)) {
        return NULL;
    }
    bool is_named = function[0] != '<';
    return cli_text("%s:%s%s%s", basename(path), number, is_named ? ", in " : "",
                    is_named ? function : "");
}

char *sim_place_in(const char *output) {
    text_view exception = sim_exception_in(output);
    const char *traceback = NULL;
    char *place = NULL;
    if (exception.len == 0) {
        return NULL;
    }
    for (const char *at = output; (at = strstr(at, "Traceback (")) != NULL && at < exception.ptr;) {
        traceback = at++;
    }
    bool is_python = traceback != NULL;
    const char *panic = strstr(exception.ptr, "\npanic("); /* the frames above it recover */
    text_view rest = is_python ? text_between(traceback, exception.ptr)
                               : text_of(panic != NULL ? panic : exception.ptr);
    while (rest.len > 0 && (is_python || place == NULL)) {
        char *found = place_of_frame(text_cut(&rest, '\n'), is_python);
        if (found != NULL) {
            free(place);
            place = found;
        }
    }
    return place;
}

text_view sim_split_error(const char *error, char **ret_place) {
    *ret_place = sim_place_in(error);
    if (*ret_place != NULL) {
        return sim_exception_in(error);
    }
    for (const char *at = error; (at = strstr(at, " (")) != NULL; at++) {
        int len = 0;
        char digit[2];
        if (sscanf(at, " (%*[^ .:()].%*[a-z]:%1[0-9]%n", digit, &len) == 1 &&
            strchr(at + len, ')') != NULL) {
            *ret_place = sim_must(strndup(at + 2, strcspn(at + 2, ")")));
            return text_between(error, at);
        }
    }
    return text_of(error);
}
