/* The MessagePack value of a record, written as JSON with single quotes. */
#ifndef TESTS_JSON_VALUE_H
#define TESTS_JSON_VALUE_H

#include "waggle/record.h"

#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>

#include <cmocka.h>
#include <jansson.h>
#include <stdio.h>
#include <string.h>

#define VALUE_BYTES 400

static uint8_t *pack(uint8_t *at, json_t *json);

/* A variable's value is a document of its own, in a binary. */
static uint8_t *pack_binary(uint8_t *at, json_t *json) {
    uint8_t *end = pack(at + 2, json);
    at[0] = 0xC4;
    at[1] = (uint8_t)(end - at - 2);
    return end;
}

static uint8_t *pack_text(uint8_t *at, const char *text) {
    assert_in_range(strlen(text), 0, 31);
    *at++ = (uint8_t)(0xA0 | strlen(text));
    return (uint8_t *)stpcpy((char *)at, text);
}

/* Everything is small enough for the shortest forms of MessagePack. */
static uint8_t *pack(uint8_t *at, json_t *json) {
    const char *name;
    json_t *item;
    size_t index;
    if (json_is_string(json)) {
        return pack_text(at, json_string_value(json));
    }
    assert_true(json_integer_value(json) >= -32 && json_integer_value(json) < 128);
    *at++ = (uint8_t)(json_is_object(json)    ? 0x80 | (int)json_object_size(json)
                      : json_is_array(json)   ? 0x90 | (int)json_array_size(json)
                      : json_is_boolean(json) ? 0xC2 | json_is_true(json)
                                              : (int)json_integer_value(json));
    json_object_foreach(json, name, item) {
        bool is_binary = strcmp(name, "value") == 0 ||
                         (strcmp(name, "variables") == 0 && json_is_object(item));
        at = (is_binary ? pack_binary : pack)(pack_text(at, name), item);
    }
    json_array_foreach(json, index, item) { at = pack(at, item); }
    return at;
}

static struct wg_bytes __attribute__((format(printf, 2, 0)))
json_value(uint8_t buffer[VALUE_BYTES], const char *format, va_list arguments) {
    char text[VALUE_BYTES];
    vsnprintf(text, sizeof text, format, arguments);
    for (char *quote; (quote = strchr(text, '\'')) != NULL;) {
        *quote = '"';
    }
    json_t *json = json_loads(text, 0, NULL);
    assert_non_null(json);
    struct wg_bytes value = {buffer, (uint32_t)(pack(buffer, json) - buffer)};
    json_decref(json);
    return value;
}

#endif
