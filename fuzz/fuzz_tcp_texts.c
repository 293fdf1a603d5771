/* Bytes as the address of `sink.proxy`, as an entry that names servers, and as a request to
 * describe: a valid address has a host and a port, and a description is printable. */
#include "fuzz/fuzz.h"

#include "sim/sinks/tcp_proxy/describe.h"
#include "sim/sinks/tcp_proxy/destination.h"

#include <string.h>
#include <sys/un.h>

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size) {
    struct sim_tcp_operation operation = {.kind = SIM_TCP_REQUEST, .bytes = size};
    struct sim_tcp_address address;
    char text[200];
    if (size == 0) {
        return 0;
    }
    char *written = strndup((const char *)data, size);
    if (sim_tcp_address_parse(written, &address) == NULL) {
        FUZZ_CHECK(address.port != 0 && address.host[0] != '\0');
        FUZZ_CHECK(strstr(written, address.host) != NULL);
    }
    /* No text names a remote port 0, so nothing is resolved. */
    struct sockaddr_storage destination = {.ss_family = AF_INET};
    FUZZ_CHECK(!sim_destination_is_named(&destination, written));
    *(struct sockaddr_un *)&destination = (struct sockaddr_un){AF_UNIX, "/a"};
    FUZZ_CHECK(!sim_destination_is_named(&destination, written) || strstr(written, "/a") != NULL);
    free(written);
    operation.head_len = size < sizeof operation.head ? size : sizeof operation.head;
    memcpy(operation.head, data, operation.head_len);
    sim_tcp_describe(&operation, text, sizeof text);
    for (const char *at = text; *at != '\0'; at++) {
        FUZZ_CHECK(*at >= ' ' && *at <= '~');
    }
    return 0;
}
