/* All that our side of S3 does, against a real server on this machine.
 *
 * usage: s3_checks ENDPOINT KEY SECRET [conditions] [matches-missing] [region]
 *
 * The words say what the server cares for: conditions of a PUT, the region in a signature. See
 * also store_checks.h. */
#include "sim/os/http.h"
#include "sim/zeebe/store/aws_sign.h"
#include "sim/zeebe/store/settings.h"
#include "tests/lib/store_checks.h"
#include "tests/lib/test_env.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <time.h>

enum { NAMES = 1010 };

static char why[STORE_REASON_BYTES] = "";

static void check(bool condition, const char *what) {
    if (!condition) {
        fprintf(stderr, "s3_checks: %s: %s\n", what, why);
        exit(1);
    }
    printf("ok %s\n", what);
}

/* The store needs a bucket that is there; so this request is made by hand. */
static void make_bucket(const struct store_settings *settings) {
    const char *endpoint = settings->values[STORE_ENDPOINT];
    char url[STORE_SETTING_BYTES + 128];
    char path[128];
    char headers[4][AWS_AUTHORIZATION + 16];
    char hash[AWS_HASH_TEXT];
    char when[AWS_TIME_TEXT];
    char authorization[AWS_AUTHORIZATION];
    const char *wrong = "";
    struct http *http = http_new(&wrong);
    struct http_answer answer;
    time_t now = time(NULL);
    snprintf(why, sizeof why, "%s", http == NULL ? wrong : "");
    check(http != NULL, "libraries are loaded");
    strftime(when, sizeof when, "%Y%m%dT%H%M%SZ", gmtime(&now));
    aws_hash("", 0, hash);
    snprintf(path, sizeof path, "/%.100s", settings->values[STORE_BUCKET]);
    snprintf(headers[0], sizeof headers[0], "host:%.100s", strstr(endpoint, "//") + 2);
    snprintf(headers[1], sizeof headers[1], "x-amz-content-sha256:%s", hash);
    snprintf(headers[2], sizeof headers[2], "x-amz-date:%s", when);
    struct aws_request signing = {.method = "PUT", .path = path, .query = "",
                                  .headers = {headers[0], headers[1], headers[2]},
                                  .body_hash = hash, .time = when};
    struct aws_credentials credentials = {settings->values[STORE_REGION],
                                          settings->values[STORE_ACCESS_KEY],
                                          settings->values[STORE_SECRET_KEY]};
    check(aws_sign(&signing, &credentials, authorization), "a signature");
    snprintf(headers[3], sizeof headers[3], "authorization:%s", authorization);
    snprintf(url, sizeof url, "%s%s", endpoint, path);
    const char *lines[] = {headers[0], headers[1], headers[2], headers[3], NULL};
    struct http_request request = {
        .method = "PUT", .url = url, .headers = lines, .body = "", .most_bytes = 1 << 20};
    http_send(http, &request, &answer);
    snprintf(why, sizeof why, "HTTP %u", answer.status);
    /* 409: it is left over from another run. */
    check(answer.outcome == HTTP_ANSWERED && (answer.status == 200 || answer.status == 409),
          "a bucket is made");
    http_free(http);
}

/* The outcome of each kind of call with these settings: all have to be the same. */
static void expect_denied(struct wg_env *env, const struct store_settings *settings,
                          const char *what) {
    static const struct wg_store_call calls[] = {{.kind = WG_STORE_PUT, .key = "a"},
                                                 {.kind = WG_STORE_GET, .key = "a", .length = 1},
                                                 {.kind = WG_STORE_LIST, .key = ""},
                                                 {.kind = WG_STORE_DELETE, .key = "a"},
                                                 {.kind = WG_STORE_BEGIN, .key = "a"}};
    struct store *store = store_open_s3(env, settings, why);
    check(store != NULL, "a store is opened");
    for (size_t i = 0; i < sizeof calls / sizeof calls[0]; i++) {
        struct wg_store_answer answer;
        struct wg_store_call call = calls[i];
        call.content = call.kind == WG_STORE_PUT ? wg_buf_copy(env, "x", 1) : NULL;
        store_call(store, &call, &answer);
        snprintf(why, sizeof why, "call %zu: result %u, %s", i, answer.result,
                 answer.reason == NULL ? "ok" : answer.reason);
        if (answer.result != WG_STORE_DENIED || answer.reason == NULL ||
            strstr(answer.reason, settings->values[STORE_SECRET_KEY]) != NULL) {
            check(false, what);
        }
    }
    check(true, what);
    store_free(store);
}

static void set(struct store_settings *settings, enum store_setting setting, const char *value) {
    snprintf(settings->values[setting], STORE_SETTING_BYTES, "%s", value);
}

int main(int argc, char **argv) {
    struct wg_env *env = test_env_new();
    static struct store_settings settings;
    static struct store_settings wrong;
    uint32_t flags = 0;
    bool region = false;
    if (argc < 4) {
        fputs("usage: s3_checks ENDPOINT KEY SECRET [WORD...]\n", stderr);
        return 2;
    }
    for (int i = 4; i < argc; i++) {
        flags |= strcmp(argv[i], "conditions") == 0 ? STORE_KEEPS_CONDITIONS | STORE_IS_EXACT : 0;
        flags |= strcmp(argv[i], "matches-missing") == 0 ? STORE_MATCHES_MISSING : 0;
        region = region || strcmp(argv[i], "region") == 0;
    }
    set(&settings, STORE_STORE, "S3");
    set(&settings, STORE_ENDPOINT, argv[1]);
    set(&settings, STORE_ACCESS_KEY, argv[2]);
    set(&settings, STORE_SECRET_KEY, argv[3]);
    set(&settings, STORE_REGION, "us-east-1");
    set(&settings, STORE_BUCKET, "backups");
    make_bucket(&settings);
    struct store *store = store_open_s3(env, &settings, why);
    check(store != NULL, "a store is opened");
    check_store(store, flags, NAMES);
    check(true, "put, get, list over pages, delete, parts, odd names");
    check_backup(store, WG_MANIFEST_S3, "");
    check_backup(store, WG_MANIFEST_S3, "some/base");
    check(true, "a backup saved, found, fetched and deleted");
    store_free(store);
    wrong = settings;
    set(&wrong, STORE_SECRET_KEY, "not-the-secret");
    expect_denied(env, &wrong, "a wrong secret is refused");
    wrong = settings;
    set(&wrong, STORE_BUCKET, "no-such-bucket");
    expect_denied(env, &wrong, "a missing bucket is told");
    if (region) {
        wrong = settings;
        set(&wrong, STORE_REGION, "eu-west-9");
        expect_denied(env, &wrong, "a wrong region is refused");
    }
    test_env_free(env);
    return 0;
}
