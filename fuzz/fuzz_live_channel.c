/* What a client of waggle/harness.h sends over its socket. Each request fits its buffers, and the
 * channel closes at the first malformed one or at the end. */
#include "fuzz/fuzz.h"

#include "sim/cli/live/channel.h"

#include <string.h>
#include <sys/socket.h>
#include <unistd.h>

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size) {
    static struct live_channel channel;
    int sockets[2];
    size_t used = 0;
    FUZZ_CHECK(socketpair(AF_UNIX, SOCK_STREAM, 0, sockets) == 0);
    FUZZ_CHECK(size == 0 || send(sockets[1], data, size, MSG_DONTWAIT) > 0);
    close(sockets[1]);
    FUZZ_CHECK(live_channel_open(&channel, sockets[0]) == NULL);
    for (const struct http_request *one; (one = live_channel_next(&channel, 0)) != NULL;) {
        FUZZ_CHECK(strlen(one->method) < sizeof channel.method);
        FUZZ_CHECK(strlen(one->uri) < sizeof channel.uri);
        FUZZ_CHECK(one->body_bytes <= HTTP_BODY_MAX && one->body[one->body_bytes] == '\0');
        used += strlen(one->method) + strlen(one->uri) + strlen("  0\n") + one->body_bytes;
    }
    FUZZ_CHECK(!channel.is_open && used <= size);
    return 0;
}
