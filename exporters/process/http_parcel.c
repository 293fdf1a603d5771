/* Both are two numbers and some texts (http_parcel.h). */
#include "exporters/process/http_parcel.h"

#include "exporters/process/parcel.h"

#include <stdlib.h>

enum { FRAME_BYTES = 16 }; /* of the numbers; of a text's length and padding */

static char *pack(int64_t first, int64_t second, const struct wg_exporter_str *texts, size_t count,
                  uint64_t room, uint64_t *ret_len) {
    struct wg_parcel parcel = {.room = FRAME_BYTES};
    *ret_len = 0;
    for (size_t i = 0; i < count; i++) {
        parcel.room += (texts[i].len < room ? texts[i].len : room) + FRAME_BYTES;
    }
    parcel.bytes = parcel.room > room ? NULL : calloc(1, parcel.room);
    if (parcel.bytes == NULL) {
        return NULL;
    }
    wg_pack_number(&parcel, first);
    wg_pack_number(&parcel, second);
    for (size_t i = 0; i < count; i++) {
        wg_pack_text(&parcel, texts[i]);
    }
    *ret_len = parcel.len;
    return (char *)parcel.bytes;
}

static struct wg_parcel parcel_on(struct wg_exporter_str text) {
    return (struct wg_parcel){.bytes = (uint8_t *)text.ptr, .room = text.len};
}

char *wg_pack_request(const struct wg_exporter_http_request *request, uint64_t room,
                      uint64_t *ret_len) {
    const struct wg_exporter_str texts[] = {
        request->method, request->url, request->headers, request->user, request->password,
        request->body,
        {(const char *)request->positions, request->position_count * sizeof(int64_t)}};
    return pack(request->flags, request->timeout_ns, texts, sizeof texts / sizeof texts[0], room,
                ret_len);
}

bool wg_unpack_request(struct wg_exporter_str text, struct wg_exporter_http_request *ret_request) {
    struct wg_parcel parcel = parcel_on(text);
    ret_request->struct_size = sizeof *ret_request;
    ret_request->flags = (uint32_t)wg_unpack_number(&parcel);
    ret_request->timeout_ns = wg_unpack_number(&parcel);
    ret_request->method = wg_unpack_text(&parcel);
    ret_request->url = wg_unpack_text(&parcel);
    ret_request->headers = wg_unpack_text(&parcel);
    ret_request->user = wg_unpack_text(&parcel);
    ret_request->password = wg_unpack_text(&parcel);
    ret_request->body = wg_unpack_text(&parcel);
    struct wg_exporter_str positions = wg_unpack_text(&parcel);
    ret_request->positions = (const void *)positions.ptr;
    ret_request->position_count = positions.len / sizeof(int64_t);
    return !parcel.broken;
}

char *wg_pack_response(const struct wg_exporter_http_response *response, uint64_t room,
                       uint64_t *ret_len) {
    const struct wg_exporter_str texts[] = {response->headers, response->body, response->error};
    return pack(response->outcome, response->status, texts, sizeof texts / sizeof texts[0], room,
                ret_len);
}

bool wg_unpack_response(struct wg_exporter_str text, struct wg_exporter_http_response *response) {
    struct wg_parcel parcel = parcel_on(text);
    response->outcome = (int32_t)wg_unpack_number(&parcel);
    response->status = (int32_t)wg_unpack_number(&parcel);
    response->headers = wg_unpack_text(&parcel);
    response->body = wg_unpack_text(&parcel);
    response->error = wg_unpack_text(&parcel);
    return !parcel.broken;
}
