/* What speaks to S3, without a server: signatures, settings, and answers as XML. */
#include "sim/os/late.h"
#include "sim/zeebe/store/aws_sign.h"
#include "sim/zeebe/store/s3_xml.h"
#include "sim/zeebe/store/settings.h"
#include "tests/lib/test_env.h"

#include <setjmp.h>
#include <stdarg.h>
#include <cmocka.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

/* --- signatures ------------------------------------------------------------------------------- */

/* The requests and signatures that Amazon's manual of S3 gives as examples. */
static void signs_as_amazon_does(void **state) {
    static const struct aws_credentials credentials = {
        "us-east-1", "AKIAIOSFODNN7EXAMPLE", "wJalrXUtnFEMI/K7MDENG/bPxRfiCYEXAMPLEKEY"};
#define HOST "host:examplebucket.s3.amazonaws.com"
#define EMPTY "e3b0c44298fc1c149afbf4c8996fb92427ae41e4649b934ca495991b7852b855"
#define WELCOME "44ce7dd67c959e0d3524ffac1771dfbba87d2b6b4b4e99e42034a8b803f8b072"
#define HASH(hash) ("x-amz-content-sha256:" hash)
#define DATE "x-amz-date:20130524T000000Z"
    static const struct {
        const char *key, *signature;
        struct aws_request request;
    } rows[] = {{"test.txt",
                 "f0e8bdb87c964420e857bd35b5d6ed310bd44f0170aba48dd91039c6036bdb41",
                 {"GET",
                  NULL,
                  "",
                  {HOST, "range:bytes=0-9", HASH(EMPTY), DATE},
                  EMPTY,
                  "20130524T000000Z"}},
                {"test$file.text",
                 "98ad721746da40c64f1a55b78f14c238d841ea1380cd77a1b5971af0ece108bd",
                 {"PUT",
                  NULL,
                  "",
                  {"date:Fri, 24 May 2013 00:00:00 GMT", HOST, HASH(WELCOME), DATE,
                   "x-amz-storage-class:REDUCED_REDUNDANCY"},
                  WELCOME,
                  "20130524T000000Z"}},
                {"",
                 "fea454ca298b7da1c68078a5d1bdbfbbe0d65c699e0f91ac7a200a0136783543",
                 {"GET", NULL, "lifecycle=", {HOST, HASH(EMPTY), DATE}, EMPTY, "20130524T000000Z"}},
                {"",
                 "34b48302e7b5fa45bde8084f4b7868a86f0a534bc59db6670ed5711ef69dc6f7",
                 {"GET",
                  NULL,
                  "max-keys=2&prefix=J",
                  {HOST, HASH(EMPTY), DATE},
                  EMPTY,
                  "20130524T000000Z"}}};
    char hash[AWS_HASH_TEXT];
    const char *why;
    (void)state;
    assert_true(late_load(&why));
    aws_hash("Welcome to Amazon S3.", 21, hash);
    assert_string_equal(hash, WELCOME);
    for (size_t i = 0; i < sizeof rows / sizeof rows[0]; i++) {
        char path[64] = "/";
        char authorization[AWS_AUTHORIZATION];
        struct aws_request request = rows[i].request;
        assert_true(aws_encode(path, sizeof path, rows[i].key, 0));
        request.path = path;
        assert_true(aws_sign(&request, &credentials, authorization));
        assert_string_equal(strstr(authorization, "Signature=") + 10, rows[i].signature);
    }
}

static void encodes_names(void **state) {
    char out[32] = "";
    (void)state;
    assert_true(aws_encode(out, sizeof out, "a/b c~\xc3\xa9", 0));
    assert_string_equal(out, "a/b%20c~%C3%A9");
    out[0] = 0;
    assert_true(aws_encode(out, sizeof out, "a/b+", 1));
    assert_string_equal(out, "a%2Fb%2B");
    out[0] = 0;
    assert_false(aws_encode(out, 8, "aaaaaaaaaaaa", 1));
}

/* --- settings --------------------------------------------------------------------------------- */

static struct store_settings settings;
static char why[STORE_REASON_BYTES];

static void read_settings(const char *yaml, const char *const *environment, bool good) {
    char path[] = P_tmpdir "/waggle-settings-XXXXXX";
    int fd = mkstemp(path);
    assert_true(fd >= 0);
    assert_int_equal(write(fd, yaml, strlen(yaml)), (ssize_t)strlen(yaml));
    close(fd);
    assert_int_equal(store_settings_read(&settings, path, environment, why), good);
    unlink(path);
}

static void reads_a_brokers_file(void **state) {
    static const char *const none[] = {NULL};
    (void)state;
    read_settings("zeebe:\n  broker:\n    data:\n      backup:\n        store: S3\n        s3:\n"
                  "          bucketName: b\n          region: eu-central-1\n"
                  "          access-key: ${KEY:a:b}\n          secretKey: \"x${SECRET}y\"\n"
                  "          base_path: ~\n          forcePathStyleAccess: true\n",
                  (const char *const[]){"SECRET=of all", "XSECRET=no", NULL}, true);
    assert_string_equal(settings.values[STORE_STORE], "S3");
    assert_string_equal(settings.values[STORE_BUCKET], "b");
    assert_string_equal(settings.values[STORE_REGION], "eu-central-1");
    assert_string_equal(settings.values[STORE_ACCESS_KEY], "a:b");
    assert_string_equal(settings.values[STORE_SECRET_KEY], "xof ally");
    assert_string_equal(settings.values[STORE_BASE_PATH], "");
    assert_string_equal(settings.values[STORE_PATH_STYLE], "true");
    read_settings("zeebe.broker.data.backup: {store: s3, filesystem.basePath: /x}\n---\n"
                  "zeebe.broker.data.backup.store: FILESYSTEM\n---\n"
                  "spring.config.activate.on-profile: test\nzeebe.broker.data.backup.store: NONE\n",
                  none, true);
    assert_string_equal(settings.values[STORE_STORE], "FILESYSTEM");
    assert_string_equal(settings.values[STORE_FOLDER], "/x");
    read_settings("zeebe: [\n", none, false);
    assert_non_null(strstr(why, ":2: "));
    assert_false(store_settings_read(&settings, "/no/such/file", none, why));
}

static void environment_goes_first(void **state) {
    (void)state;
    read_settings("zeebe.broker.data.backup: {store: GCS, s3: {secretKey: of-the-file}}",
                  (const char *const[]){"ZEEBE_BROKER_DATA_BACKUP_STORE=S3",
                                        "ZEEBE_BROKER_DATA_BACKUP_S3_BUCKET_NAME=b",
                                        "zeebe.broker.data.backup.s3.endpoint=http://h",
                                        "AWS_DEFAULT_REGION=r1", "AWS_ACCESS_KEY_ID=k",
                                        "AWS_SECRET_ACCESS_KEY=s", "AWS_SESSION_TOKEN=t", NULL},
                  true);
    assert_string_equal(settings.values[STORE_STORE], "S3");
    assert_string_equal(settings.values[STORE_BUCKET], "b");
    assert_string_equal(settings.values[STORE_ENDPOINT], "http://h");
    assert_string_equal(settings.values[STORE_REGION], "r1");
    /* Half a pair of keys does not count. */
    assert_string_equal(settings.values[STORE_ACCESS_KEY], "k");
    assert_string_equal(settings.values[STORE_SECRET_KEY], "s");
    assert_string_equal(settings.values[STORE_SESSION_TOKEN], "t");
}

static void says_what_is_missing(void **state) {
    static const struct {
        const char *yaml, *words;
    } rows[] = {{"{x: y}", "no backup store"},
                {"{store: NONE}", "no backup store"},
                {"{store: GCS}", "not GCS"},
                {"{store: AZURE}", "not AZURE"},
                {"{store: S3}", "bucketName"},
                {"{store: S3, s3: {bucketName: b}}", "AWS_REGION"},
                {"{store: S3, s3: {bucketName: b, region: r, accessKey: k}}", "secretKey"},
                {"{store: S3, s3: {bucketName: b, region: r, accessKey: k, secretKey: hush, "
                 "basePath: /x}}",
                 "basePath"},
                {"{store: S3, s3: {bucketName: b, region: r, accessKey: k, secretKey: hush, "
                 "endpoint: host}}",
                 "endpoint"},
                {"{store: S3, s3: {bucketName: b, region: r, accessKey: k, secretKey: hush, "
                 "endpoint: 'http://k:hush@host'}}",
                 "endpoint"},
                {"{store: FILESYSTEM}", "basePath"},
                {"{store: FILESYSTEM, filesystem: {basePath: /no/such}}", "/no/such"}};
    static const char *const none[] = {NULL};
    struct wg_env *env = test_env_new();
    struct wg_backup_layout layout;
    char yaml[512];
    (void)state;
    for (size_t i = 0; i < sizeof rows / sizeof rows[0]; i++) {
        snprintf(yaml, sizeof yaml, "zeebe.broker.data.backup: %s", rows[i].yaml);
        read_settings(yaml, none, true);
        assert_null(store_open(env, &settings, &layout, why));
        assert_non_null(strstr(why, rows[i].words));
        assert_null(strstr(why, "hush"));
    }
    test_env_free(env);
}

/* --- answers ---------------------------------------------------------------------------------- */

static bool read_list(const char *xml, const char *after, struct s3_page *page) {
    return s3_read_list(xml, strlen(xml), after, page);
}

/* Must be the first test, because libxml2 is loaded on first use. */
static void rejects_an_empty_first_response(void **state) {
    char id[S3_UPLOAD_ID];
    (void)state;
    assert_false(s3_read_upload("", 0, id));
}

static void reads_lists(void **state) {
    struct s3_page page;
    (void)state;
    assert_true(read_list("<ListBucketResult xmlns='x'><EncodingType>url</EncodingType>"
                          "<IsTruncated>true</IsTruncated><Contents><Key>b%2Fc+d%2B%zz</Key>"
                          "</Contents><Contents><Key>a&amp;</Key><Size>1</Size></Contents>"
                          "</ListBucketResult>",
                          "", &page));
    assert_true(page.more);
    assert_int_equal(page.count, 2);
    assert_string_equal(page.names[0], "a&");
    assert_string_equal(page.names[1], "b/c d+%zz");
    s3_page_free(&page);
    assert_true(read_list("<ListBucketResult><Contents><Key>a%2B+</Key></Contents>"
                          "</ListBucketResult>",
                          "", &page));
    assert_string_equal(page.names[0], "a%2B+");
    s3_page_free(&page);
    /* Who is asked for what comes behind b and says a again would do so for ever. */
    assert_false(read_list("<ListBucketResult><IsTruncated>true</IsTruncated><Contents>"
                           "<Key>a</Key></Contents></ListBucketResult>",
                           "b", &page));
    s3_page_free(&page);
    static const char *const bad[] = {"", "<html/>", "<ListBucketResult>", "{}",
                                      "<!DOCTYPE l [<!ENTITY a 'b'>]><ListBucketResult/>"};
    for (size_t i = 0; i < sizeof bad / sizeof bad[0]; i++) {
        assert_false(read_list(bad[i], "", &page));
        s3_page_free(&page);
    }
}

static void reads_errors_and_uploads(void **state) {
    struct s3_error error;
    char id[S3_UPLOAD_ID];
    const char *xml = "<?xml version='1.0'?>\n<Error><Code>SlowDown</Code><Message>Please "
                      "reduce</Message></Error>";
    (void)state;
    s3_read_error(xml, strlen(xml), &error);
    assert_string_equal(error.code, "SlowDown");
    assert_string_equal(error.message, "Please reduce");
    s3_read_error("<html>", 6, &error);
    assert_string_equal(error.code, "");
    assert_false(s3_read_upload(xml, strlen(xml), id));
    xml = "<InitiateMultipartUploadResult><UploadId>a+b/c</UploadId>"
          "</InitiateMultipartUploadResult>";
    assert_true(s3_read_upload(xml, strlen(xml), id));
    assert_string_equal(id, "a+b/c");
}

int main(void) {
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(rejects_an_empty_first_response),
        cmocka_unit_test(signs_as_amazon_does),
        cmocka_unit_test(encodes_names),
        cmocka_unit_test(reads_a_brokers_file),
        cmocka_unit_test(environment_goes_first),
        cmocka_unit_test(says_what_is_missing),
        cmocka_unit_test(reads_lists),
        cmocka_unit_test(reads_errors_and_uploads),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
