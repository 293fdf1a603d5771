/* Posts through the multi interface of libcurl (poster.h). */
#define _GNU_SOURCE
#include <curl/curl.h>
#include <stdatomic.h>

struct loop {
    CURLM *multi;
    CURL *request; /* NULL between two attempts */
    atomic_bool must_stop;
};

#include "poster.h"

static size_t discard(const char *bytes, size_t size, size_t count, void *unused) {
    (void)bytes;
    (void)unused;
    return size * count;
}

static void hang_up(struct loop *loop) {
    if (loop->request != NULL) {
        curl_multi_remove_handle(loop->multi, loop->request);
        curl_easy_cleanup(loop->request);
        loop->request = NULL;
    }
}

static void post(struct poster *p) {
    CURL *request = p->loop.request = curl_easy_init();
    if (request == NULL) {
        return;
    }
    curl_easy_setopt(request, CURLOPT_URL, p->url);
    curl_easy_setopt(request, CURLOPT_PROXY, "");
    curl_easy_setopt(request, CURLOPT_WRITEFUNCTION, discard);
    curl_easy_setopt(request, CURLOPT_POSTFIELDSIZE, (long)p->sending.len);
    curl_easy_setopt(request, CURLOPT_POSTFIELDS, p->sending.lines);
    curl_easy_setopt(request, CURLOPT_TIMEOUT_MS, BUG == no_timeout ? 0L : (long)TIMEOUT_MS);
    if (curl_multi_add_handle(p->loop.multi, request) != CURLM_OK) {
        hang_up(&p->loop);
    }
}

static void collect(struct poster *p) {
    int left;
    const CURLMsg *done = curl_multi_info_read(p->loop.multi, &left);
    long status = 0;
    if (done == NULL) {
        return;
    }
    if (done->data.result == CURLE_OK) {
        curl_easy_getinfo(done->easy_handle, CURLINFO_RESPONSE_CODE, &status);
    }
    hang_up(&p->loop);
    end_attempt(p, status);
}

static void *loop_run(void *poster) {
    struct poster *p = poster;
    for (int64_t tick_ms = now_ms() + TICK_MS; !p->loop.must_stop;) {
        int running;
        if (now_ms() >= tick_ms) {
            tick_ms = now_ms() + TICK_MS;
            if (p->loop.request == NULL && take_batch(p)) {
                post(p);
            }
        }
        curl_multi_perform(p->loop.multi, &running);
        collect(p);
        int64_t left_ms = tick_ms - now_ms();
        curl_multi_poll(p->loop.multi, NULL, 0, left_ms > 0 ? (int)left_ms : 0, NULL);
    }
    return NULL;
}

static bool loop_open(struct poster *p) {
    p->loop.must_stop = false;
    return (p->loop.multi = curl_multi_init()) != NULL;
}

static void loop_stop(struct poster *p) {
    p->loop.must_stop = true;
    curl_multi_wakeup(p->loop.multi);
}

static void loop_close(struct poster *p) {
    hang_up(&p->loop);
    curl_multi_cleanup(p->loop.multi);
}
