/* Python names an exception after its frames, Java and Node.js before them, and Go in a line that
 * begins with "panic:". Frames are indented. */
#include "sim/exporter_host/isolation/stack_trace.h"

#include <string.h>

static bool begins(const char *text, const char *prefix) {
    return strncmp(text, prefix, strlen(prefix)) == 0;
}

bool sim_names_exception(text_view line) {
    return memmem(line.ptr, line.len, "Error", strlen("Error")) != NULL ||
           memmem(line.ptr, line.len, "Exception", strlen("Exception")) != NULL;
}

text_view sim_exception_in(const char *output) {
    text_view found = {"", 0}, heading = found;
    bool is_in_traceback = false, is_in_message = false;
    for (const char *at = output; *at != '\0'; at += strspn(at, "\r\n")) {
        text_view line = {at, strcspn(at, "\r\n")};
        size_t indent = strspn(at, " \t");
        at += line.len;
        if (indent > 0) {
            bool is_frame = begins(line.ptr + indent, "at ");
            found = is_frame && heading.len > 0 ? heading : found;
            is_in_message = is_in_message && !is_frame;
        } else if (is_in_traceback || begins(line.ptr, "panic: ")) {
            found = line;
            is_in_traceback = false;
        } else {
            is_in_traceback = begins(line.ptr, "Traceback (most recent call last)");
            heading = sim_names_exception(line) || !is_in_message ? line : heading;
            is_in_message = is_in_message || sim_names_exception(line);
        }
    }
    return found;
}
