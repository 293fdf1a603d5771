/* Posts events with libcurl. -DBUG=NAME plants the bug on the line with that comment. */
#include "batching.h"

#include <curl/curl.h>

enum { none, long_response, lost_headers, gives_up };
#ifndef BUG
#define BUG none
#endif

struct response {
    size_t len;
    char text[512];
};

static void disconnect(struct batch *batch) {
    curl_easy_cleanup(batch->client);
    batch->client = NULL;
}

static size_t receive(const char *bytes, size_t size, size_t count, void *ctx) {
    struct response *response = ctx;
    size_t room = sizeof response->text - 1 - response->len;
    size_t len = count < room || BUG == long_response ? count : room;
    memcpy(response->text + response->len, bytes, len); /* long_response */
    response->len += len;
    return size * count;
}

static char *body_of(const struct batch *batch) {
    char *body = NULL;
    size_t len = 0;
    FILE *out = open_memstream(&body, &len);
    for (int i = 0; i < batch->count; i++) {
        fprintf(out, "%c%s", i == 0 ? '[' : ',', batch->documents[i]);
    }
    fputc(']', out);
    fclose(out);
    return body;
}

static int store(struct batch *batch) {
    CURL *curl = batch->client = batch->client != NULL ? batch->client : curl_easy_init();
    const char *type = "Content-Type: application/json";
    struct curl_slist *headers = curl_slist_append(NULL, type); /* lost_headers */
    struct response response = {0};
    char *body = body_of(batch);
    long status = 0;
    curl_easy_setopt(curl, CURLOPT_URL, batch->url);
    curl_easy_setopt(curl, CURLOPT_NOPROXY, "*");
    curl_easy_setopt(curl, CURLOPT_HTTPHEADER, headers);
    curl_easy_setopt(curl, CURLOPT_POSTFIELDS, body);
    curl_easy_setopt(curl, CURLOPT_TIMEOUT, 5L);
    curl_easy_setopt(curl, CURLOPT_WRITEFUNCTION, receive);
    curl_easy_setopt(curl, CURLOPT_WRITEDATA, &response);
    CURLcode code = curl_easy_perform(curl);
    curl_easy_getinfo(curl, CURLINFO_RESPONSE_CODE, &status);
    curl_easy_setopt(curl, CURLOPT_HTTPHEADER, NULL);
    free(body);
    if (status != 429 || BUG != lost_headers) {
        curl_slist_free_all(headers);
    }
    if (code != CURLE_OK || status / 100 != 2) {
        warn(batch, code != CURLE_OK ? curl_easy_strerror(code) : response.text);
        if (BUG == gives_up) { /* gives_up */
            warn(batch, "the batch is skipped");
        }
        return BUG == gives_up;
    }
    return 1;
}
