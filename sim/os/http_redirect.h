/* Follows HTTP redirects as RFC 9110, section 15.4, describes them. libcurl cannot do this for us:
 * it keeps a custom method after a 303. */
#ifndef SIM_STORE_HTTP_REDIRECT_H
#define SIM_STORE_HTTP_REDIRECT_H

#include "sim/os/http.h"

/* The length of scheme, host and port; 0 if `url` is not an HTTP or HTTPS address. */
size_t http_origin_bytes(const char *url);
/* Like http_send, and follows up to five redirects within `request->seconds`, which must not be 0.
 * A 303 is followed with GET; the others repeat method and body. Credentials and cookies are sent
 * to the first origin only. */
void http_send_following(struct http *http, const struct http_request *request,
                         struct http_answer *answer);

#endif
