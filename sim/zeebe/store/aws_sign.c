/* See aws_sign.h. What is signed:
 *
 *   request  METHOD \n PATH \n QUERY \n "name:value\n" of each header \n NAMES \n hash of the body
 *   text     "AWS4-HMAC-SHA256" \n TIME \n DAY/REGION/s3/aws4_request \n hash of the request
 *   key      "AWS4" SECRET, by which DAY, then REGION, "s3" and "aws4_request" are signed in turn
 */
#include "sim/zeebe/store/aws_sign.h"

#include "sim/os/late.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

enum { HASH_BYTES = 32, DAY_CHARS = 8, SECRET_BYTES = 512 };

static void to_hex(const unsigned char *bytes, char out[static AWS_HASH_TEXT]) {
    for (size_t i = 0; i < HASH_BYTES; i++) {
        snprintf(out + 2 * i, 3, "%02x", bytes[i]);
    }
}

void aws_hash(const void *bytes, size_t len, char out[static AWS_HASH_TEXT]) {
    unsigned char hash[HASH_BYTES];
    late.EVP_Digest(len > 0 ? bytes : "", len, hash, NULL, late.EVP_sha256(), NULL);
    to_hex(hash, out);
}

int aws_encode(char *out, size_t size, const char *text, int slash_too) {
    static const char plain[] =
        "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789-._~";
    size_t at = strlen(out);
    for (; *text != 0 && at + 4 <= size; text++) {
        if (strchr(plain, *text) != NULL || (*text == '/' && !slash_too)) {
            out[at++] = *text;
        } else {
            at += (size_t)snprintf(out + at, 4, "%%%02X", (unsigned char)*text);
        }
    }
    out[at] = 0;
    return *text == 0;
}

static void hmac(const unsigned char *key, size_t key_len, const char *text,
                 unsigned char out[static HASH_BYTES]) {
    unsigned char made[HASH_BYTES]; /* `key` may be `out` */
    late.HMAC(late.EVP_sha256(), key, (int)key_len, (const unsigned char *)text, strlen(text),
              made, NULL);
    memcpy(out, made, sizeof made);
}

/* The hash of the canonical request, and the names of its headers with ';' between them. */
static int hash_request(const struct aws_request *request, char names[static 256],
                        char hash[static AWS_HASH_TEXT]) {
    size_t size = strlen(request->path) + strlen(request->query) + 512;
    for (const char *const *each = request->headers; *each != NULL; each++) {
        size += strlen(*each) + 1;
    }
    char *text = malloc(size);
    if (text == NULL) {
        return 0;
    }
    size_t len = (size_t)snprintf(text, size, "%s\n%s\n%s\n", request->method, request->path,
                                  request->query);
    size_t names_len = 0;
    names[0] = 0;
    for (const char *const *each = request->headers; *each != NULL; each++) {
        len += (size_t)snprintf(text + len, size - len, "%s\n", *each);
        names_len += (size_t)snprintf(names + names_len, 256 - names_len, "%s%.*s",
                                      names_len == 0 ? "" : ";", (int)strcspn(*each, ":"), *each);
    }
    len += (size_t)snprintf(text + len, size - len, "\n%s\n%s", names, request->body_hash);
    aws_hash(text, len, hash);
    free(text);
    return len < size && names_len < 256;
}

int aws_sign(const struct aws_request *request, const struct aws_credentials *credentials,
             char out[static AWS_AUTHORIZATION]) {
    char names[256];
    char hash[AWS_HASH_TEXT];
    char day[DAY_CHARS + 1];
    char scope[256];
    char text[512];
    char secret[SECRET_BYTES];
    unsigned char key[HASH_BYTES];
    snprintf(day, sizeof day, "%.8s", request->time);
    int scope_len =
        snprintf(scope, sizeof scope, "%s/%s/s3/aws4_request", day, credentials->region);
    int secret_len = snprintf(secret, sizeof secret, "AWS4%s", credentials->secret_key);
    if (!hash_request(request, names, hash) || scope_len >= (int)sizeof scope ||
        secret_len >= SECRET_BYTES) {
        return 0;
    }
    snprintf(text, sizeof text, "AWS4-HMAC-SHA256\n%s\n%s\n%s", request->time, scope, hash);
    hmac((const unsigned char *)secret, (size_t)secret_len, day, key);
    hmac(key, sizeof key, credentials->region, key);
    hmac(key, sizeof key, "s3", key);
    hmac(key, sizeof key, "aws4_request", key);
    hmac(key, sizeof key, text, key);
    explicit_bzero(secret, sizeof secret);
    to_hex(key, hash);
    int len = snprintf(out, AWS_AUTHORIZATION,
                       "AWS4-HMAC-SHA256 Credential=%s/%s, SignedHeaders=%s, Signature=%s",
                       credentials->access_key, scope, names, hash);
    return len < AWS_AUTHORIZATION;
}
