/* The frames of native stack traces, in the format of the sanitizers:
 *
 *     #1 0x7f17f21a19bf in flush /src/ledger.c:84:9 (/src/ledger.so+0x19bf)
 *
 * Everything after the number is optional. */
#ifndef SIM_EXPORTER_HOST_NATIVE_FRAMES_H
#define SIM_EXPORTER_HOST_NATIVE_FRAMES_H

#include "sim/base/text.h"

/* An option that makes sanitizers name the module of each frame, which identifies the plugin's. */
#define SIM_FRAME_FORMAT_OPTION "stack_trace_format='    #%n %p %F %S (%m+%o)'"

struct sim_frame {
    unsigned number;
    char function[200], file[400], module[400]; /* empty = unknown */
    unsigned long line;                         /* 0 = unknown */
    unsigned long long offset;                  /* in the module */
};

bool sim_frame_parse(text_view line, struct sim_frame *frame);
/* Whether it is the user's code, and not that of Waggle, a library or a system header. `plugin` is
 * the path of the shared object, or NULL. */
bool sim_frame_is_own(const struct sim_frame *frame, const char *plugin);
/* As in "ledger.c:84, in flush". To be freed. */
char *sim_frame_place(const struct sim_frame *frame, const char *plugin);
/* Copies the text, adding functions and lines to the user's frames that lack them. To be freed. */
char *sim_frames_symbolize(text_view text, const char *plugin);

#endif
