/* Signatures of requests to S3, version 4 (AWS4-HMAC-SHA256), with the hash of the body.
 *
 * libcurl's CURLOPT_AWS_SIGV4 is not used, because supported versions sign real requests wrongly,
 * which MinIO then rejects. 8.14.1 (Debian 13) signs a '+' in a query as a space, and prefixes and
 * continuation tokens may have one; it also refuses CURLOPT_PATH_AS_IS. 7.88.1 (Debian 12) signs
 * the headers that it is told to leave out. */
#ifndef SIM_STORE_AWS_SIGN_H
#define SIM_STORE_AWS_SIGN_H

#include <stddef.h>

enum { AWS_HASH_TEXT = 65, AWS_TIME_TEXT = 17, AWS_SIGNED_HEADERS = 8, AWS_AUTHORIZATION = 1024 };

struct aws_request {
    const char *method;
    const char *path;  /* as it is sent: encoded by aws_encode */
    const char *query; /* likewise, without '?': names in byte order, each with '=' */
    /* "name:value" in lower-case names and their byte order, host among them; ends with NULL */
    const char *headers[AWS_SIGNED_HEADERS + 1];
    const char *body_hash;
    const char *time; /* "20130524T000000Z", as in x-amz-date */
};

struct aws_credentials {
    const char *region, *access_key, *secret_key;
};

/* Hexadecimal SHA-256. */
void aws_hash(const void *bytes, size_t len, char out[static AWS_HASH_TEXT]);
/* Appends `text` to `out`, of which `size` bytes in all may be used: every byte that is not a
 * letter, a digit or one of -._~ becomes %XX, a '/' only if asked for. False: it does not fit. */
int aws_encode(char *out, size_t size, const char *text, int slash_too);
/* The value of the header Authorization. False: it does not fit. late.h must have been loaded. */
int aws_sign(const struct aws_request *request, const struct aws_credentials *credentials,
             char out[static AWS_AUTHORIZATION]);

#endif
