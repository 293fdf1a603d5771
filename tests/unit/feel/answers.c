/* What our engine makes of each line of standard input, in the form of cases.txt. */
#include "waggle/feel/feel.h"

#include <stdio.h>

int main(void) {
    static uint8_t room[1 << 22];
    char line[4096], text[sizeof line + 16];
    while (fgets(line, sizeof line, stdin) != NULL) {
        struct wg_feel feel;
        struct wg_feel_scope scope = {0};
        struct wg_feel_result result;
        line[strcspn(line, "\n")] = '\0';
        snprintf(text, sizeof text, "string([%s])", line);
        wg_feel_open(&feel, NULL, room, sizeof room);
        if (wg_feel_evaluate(&feel, wg_bytes_str(text), WG_FEEL_TEXT, &scope, &result)) {
            printf("%s  ==>  %.*s\n", line, (int)result.text.len - 2, result.text.ptr + 1);
        } else {
            printf("%s  ==>  fails\n", line);
        }
    }
    return 0;
}
