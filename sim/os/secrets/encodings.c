/* See encodings.h. The styles are those of common libraries in Python, Java, Go, PHP and
 * JavaScript. */
#include "sim/os/secrets/encodings.h"

#include "sim/base/memory.h"
#include "sim/base/safe_text.h"
#include "sim/base/text.h"
#include "waggle/codec/base64.h"

#include <ctype.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

static const struct escape_style {
    const char *backslashed; /* these characters get a backslash */
    const char *numbered;    /* these are written as \u00XX */
    bool ascii_only, upper_case;
} escape_styles[] = {{"\"\\", "", false, false},      {"\"\\", "", true, false},
                     {"\"\\", "", true, true},        {"\"\\/", "", true, false},
                     {"\"\\", "<>&", false, false},   {"\"\\", "<>&='", false, false},
                     {"'\\", "", false, false},       {"\\", "", false, false}};

static const struct url_style {
    const char *unreserved; /* besides letters and digits */
    bool plus_for_space, upper_case;
} url_styles[] = {{"-._~", false, true}, {"-._~", false, false}, {"-._~/", false, true},
                  {"-._~", true, true},  {"-._*", true, true},   {"-._~!*'()", false, true}};

/* These characters are doubled: in a standard literal, in one of MySQL or with E'', and in a name.
 * MySQL's own libraries use backslashes instead. */
static const char *const sql_styles[] = {"'", "'\\", "\"", NULL};
static const struct escape_style mysql_style = {"'\"\\", "", false, false};
/* A statement may in turn be quoted in JSON, or by Python's repr. */
static const struct escape_style *const sql_quotations[] = {NULL, &escape_styles[0],
                                                            &escape_styles[1], &escape_styles[6]};

/* Java's Properties.store, to a stream and to a writer. */
static const struct escape_style properties_styles[] = {{"\\=:#!", "", true, true},
                                                        {"\\=:#!", "", false, false}};

/* `&` and `<` are always replaced. NULL leaves the character as it is. */
static const struct xml_style {
    const char *greater, *quote, *apostrophe;
} xml_styles[] = {{"&gt;", NULL, NULL},         {"&gt;", "&quot;", NULL},
                  {"&gt;", "&quot;", "&apos;"}, {"&gt;", "&quot;", "&#39;"},
                  {"&gt;", "&quot;", "&#x27;"}, {"&gt;", "&#34;", "&#39;"},
                  {NULL, "&quot;", NULL},       {NULL, NULL, NULL}};
/* For the characters outside ASCII. */
enum xml_reference { XML_LITERAL, XML_DECIMAL, XML_UPPER_HEX, XML_LOWER_HEX, XML_REFERENCES };

enum {
    XML_STYLES = sizeof xml_styles / sizeof xml_styles[0],
    SQL_STYLES = sizeof sql_styles / sizeof sql_styles[0],
    SQL_QUOTATIONS = sizeof sql_quotations / sizeof sql_quotations[0],
    ESCAPE_STYLES = sizeof escape_styles / sizeof escape_styles[0],
    /* Each style once, then inside a JSON string of each of the first two styles. */
    FIRST_URL = SIM_ENCODING_JSON + 3 * ESCAPE_STYLES,
    FIRST_BASE64 = FIRST_URL + sizeof url_styles / sizeof url_styles[0],
    PYTHON_BYTES = FIRST_BASE64 + 2 * 3, /* two alphabets at three offsets */
    PYTHON_BYTES_IN_JSON,
    OWN_JSON, /* as in the args that an exporter gets: all control characters are \u00XX */
    OWN_JSON_IN_JSON,
    FIRST_SQL,
    FIRST_PROPERTIES = FIRST_SQL + SQL_STYLES * SQL_QUOTATIONS,
    FIRST_XML = FIRST_PROPERTIES + sizeof properties_styles / sizeof properties_styles[0]
};
static_assert(FIRST_URL == (int)SIM_ENCODING_URL, "the first style encodes all that is reserved");
static_assert(FIRST_XML + XML_STYLES * XML_REFERENCES == (int)SIM_ENCODINGS,
              "every encoding is counted");

/* Returns the length of the UTF-8 character at `text`; 1 for an invalid byte. */
static size_t read_character(const char *text, uint32_t *ret_code) {
    size_t len = wg_utf8_length(text, strnlen(text, 4));
    len = len == 0 ? 1 : len;
    *ret_code = wg_utf8_decode(text, len);
    return len;
}

static void write_numbered(uint32_t code, bool upper_case, FILE *out) {
    if (code > 0xffff) {
        write_numbered(0xd800 + ((code - 0x10000) >> 10 & 0x3ff), upper_case, out);
        code = 0xdc00 + (code & 0x3ff);
    }
    fprintf(out, upper_case ? "\\u%04X" : "\\u%04x", code);
}

static void write_escaped(const char *value, const struct escape_style *style, FILE *out) {
    static const char controls[] = "\b\f\n\r\t", letters[] = "bfnrt";
    for (size_t len; *value != '\0'; value += len) {
        uint32_t code;
        const char *control = strchr(controls, *value);
        len = read_character(value, &code);
        if (control != NULL || strchr(style->backslashed, *value) != NULL) {
            fprintf(out, "\\%c", control != NULL ? letters[control - controls] : *value);
        } else if (code < ' ' || (code > 0x7f && style->ascii_only) ||
                   strchr(style->numbered, *value) != NULL) {
            write_numbered(code, style->upper_case, out);
        } else {
            fwrite(value, 1, len, out);
        }
    }
}

static void write_percent_encoded(const char *value, const struct url_style *style, FILE *out) {
    for (; *value != '\0'; value++) {
        unsigned char byte = (unsigned char)*value;
        if (isalnum(byte) || strchr(style->unreserved, byte) != NULL) {
            fputc(byte, out);
        } else if (byte == ' ' && style->plus_for_space) {
            fputc('+', out);
        } else {
            fprintf(out, style->upper_case ? "%%%02X" : "%%%02x", byte);
        }
    }
}

/* Only the characters that depend on `value` alone, when `offset` other bytes precede it in a group
 * of three. So the password is found in "user:password", whoever the user is. */
static void write_base64(const char *value, size_t offset, bool for_urls, FILE *out) {
    size_t len = offset + strlen(value), first = wg_base64_length(offset, WG_BASE64_URL);
    char *bytes = sim_must_zeros(len + wg_base64_length(len, WG_BASE64_STANDARD));
    char *text = bytes + len;
    memcpy(bytes + offset, value, len - offset);
    wg_base64_encode(text, bytes, len, for_urls ? WG_BASE64_URL : WG_BASE64_STANDARD);
    fwrite(text + first, 1, len > offset ? len * 4 / 3 - first : 0, out);
    free(bytes);
}

static void write_python_bytes(const char *value, FILE *out) {
    for (; *value != '\0'; value++) {
        unsigned char byte = (unsigned char)*value;
        fprintf(out, byte >= 0x7f ? "\\x%02x" : byte == '\\' ? "\\%c" : "%c", byte);
    }
}

static void write_own_json(const char *value, FILE *out) {
    struct text escaped = {0};
    text_escaped(&escaped, text_of(value));
    fputs(text_terminate(&escaped), out);
    text_free(&escaped);
}

static void write_sql(const char *value, uint32_t index, FILE *out) {
    const char *doubled = sql_styles[index % SQL_STYLES];
    if (index >= SQL_STYLES) {
        char *inner = sim_encode(value, FIRST_SQL + index % SQL_STYLES);
        write_escaped(inner, sql_quotations[index / SQL_STYLES], out);
        free(inner);
    } else if (doubled == NULL) {
        write_escaped(value, &mysql_style, out);
    } else {
        for (; *value != '\0'; value++) {
            fprintf(out, "%.*s%c", strchr(doubled, *value) != NULL, value, *value);
        }
    }
}

static void write_xml(const char *value, const struct xml_style *style,
                      enum xml_reference reference, FILE *out) {
    for (size_t len; *value != '\0'; value += len) {
        uint32_t code;
        len = read_character(value, &code);
        const char *entity = code == '&'    ? "&amp;"
                             : code == '<'  ? "&lt;"
                             : code == '>'  ? style->greater
                             : code == '"'  ? style->quote
                             : code == '\'' ? style->apostrophe
                                            : NULL;
        if (entity != NULL) {
            fputs(entity, out);
        } else if (code <= 0x7f || reference == XML_LITERAL) {
            fwrite(value, 1, len, out);
        } else if (reference == XML_DECIMAL) {
            fprintf(out, "&#%u;", code);
        } else {
            fprintf(out, reference == XML_UPPER_HEX ? "&#x%X;" : "&#x%x;", code);
        }
    }
}

char *sim_encode(const char *value, uint32_t encoding) {
    char *text = NULL;
    size_t len = 0;
    FILE *out = sim_must(open_memstream(&text, &len));
    if (encoding == SIM_ENCODING_NONE) {
        fputs(value, out);
    } else if (encoding < SIM_ENCODING_JSON + ESCAPE_STYLES) {
        write_escaped(value, &escape_styles[encoding - SIM_ENCODING_JSON], out);
    } else if (encoding < FIRST_URL) {
        uint32_t index = encoding - SIM_ENCODING_JSON;
        char *inner = sim_encode(value, SIM_ENCODING_JSON + index % ESCAPE_STYLES);
        write_escaped(inner, &escape_styles[index / ESCAPE_STYLES - 1], out);
        free(inner);
    } else if (encoding < FIRST_BASE64) {
        write_percent_encoded(value, &url_styles[encoding - FIRST_URL], out);
    } else if (encoding >= FIRST_XML) {
        uint32_t index = encoding - FIRST_XML;
        write_xml(value, &xml_styles[index % XML_STYLES], index / XML_STYLES, out);
    } else if (encoding >= FIRST_PROPERTIES) {
        write_escaped(value, &properties_styles[encoding - FIRST_PROPERTIES], out);
    } else if (encoding >= FIRST_SQL) {
        write_sql(value, encoding - FIRST_SQL, out);
    } else if (encoding == PYTHON_BYTES) {
        write_python_bytes(value, out);
    } else if (encoding == OWN_JSON) {
        write_own_json(value, out);
    } else if (encoding == PYTHON_BYTES_IN_JSON || encoding == OWN_JSON_IN_JSON) {
        char *inner = sim_encode(value, encoding - 1);
        write_escaped(inner, &escape_styles[0], out);
        free(inner);
    } else {
        write_base64(value, (encoding - FIRST_BASE64) % 3, encoding - FIRST_BASE64 >= 3, out);
    }
    if (fclose(out) != 0) {
        sim_out_of_memory();
    }
    return text;
}

bool sim_encoding_is_base64(uint32_t encoding) {
    return encoding >= FIRST_BASE64 && encoding < PYTHON_BYTES;
}
