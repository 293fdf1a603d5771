/* See s3_xml.h. Elements are known by their names, whatever their namespace: not all servers give
 * one. A document type is refused, as it can define texts that grow. */
#include "sim/zeebe/store/s3_xml.h"

#include "sim/base/percent.h"
#include "sim/os/late_xml.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

enum { MOST_BYTES = 16 << 20 };

/* The root if it is called so; NULL (and nothing to free) otherwise. */
static xmlDoc *parse(const void *xml, size_t len, const char *root) {
    const int options = XML_PARSE_NONET | XML_PARSE_NOERROR | XML_PARSE_NOWARNING;
    if (!late_load_xml() || len == 0 || len > MOST_BYTES) {
        return NULL;
    }
    xmlDoc *doc = late_xml.xmlReadMemory(xml, (int)len, "answer", NULL, options);
    const xmlNode *top = doc == NULL ? NULL : late_xml.xmlDocGetRootElement(doc);
    if (top == NULL || doc->intSubset != NULL || strcmp((const char *)top->name, root) != 0) {
        late_xml.xmlFreeDoc(doc);
        return NULL;
    }
    return doc;
}

static const xmlNode *find(const xmlNode *parent, const char *name) {
    const xmlNode *each = parent->children;
    while (each != NULL &&
           (each->type != XML_ELEMENT_NODE || strcmp((const char *)each->name, name) != 0)) {
        each = each->next;
    }
    return each;
}

/* The text of a child, "" if there is none; free it. */
static char *child_text(const xmlNode *parent, const char *name) {
    const xmlNode *node = find(parent, name);
    xmlChar *text = node == NULL ? NULL : late_xml.xmlNodeGetContent(node);
    char *copy = strdup(text == NULL ? "" : (const char *)text);
    late_xml_free(text);
    return copy;
}

static bool child_is(const xmlNode *parent, const char *name, const char *expected) {
    char *text = child_text(parent, name);
    bool same = text != NULL && strcmp(text, expected) == 0;
    free(text);
    return same;
}

/* Frees `key`. S3 writes a space as `+`; %00 stays as it is. */
static char *decode_key(char *key) {
    struct text decoded = {};
    for (char *plus = key; (plus = strchr(plus, '+')) != nullptr;) {
        *plus = ' ';
    }
    sim_percent_decode(&decoded, text_of(key), false);
    free(key);
    return text_terminate(&decoded);
}

static int by_bytes(const void *a, const void *b) {
    return strcmp(*(char *const *)a, *(char *const *)b);
}

bool s3_read_list(const void *xml, size_t len, const char *after, struct s3_page *ret_page) {
    *ret_page = (struct s3_page){.names = calloc(S3_PAGE_NAMES, sizeof *ret_page->names)};
    xmlDoc *doc = parse(xml, len, "ListBucketResult");
    if (doc == NULL || ret_page->names == NULL) {
        late_xml.xmlFreeDoc(doc);
        return false;
    }
    const xmlNode *root = late_xml.xmlDocGetRootElement(doc);
    bool encoded = child_is(root, "EncodingType", "url");
    ret_page->more = child_is(root, "IsTruncated", "true");
    for (const xmlNode *each = root->children; each != NULL; each = each->next) {
        if (each->type != XML_ELEMENT_NODE || strcmp((const char *)each->name, "Contents") != 0 ||
            ret_page->count == S3_PAGE_NAMES) {
            continue;
        }
        char *name = child_text(each, "Key");
        if (name != NULL && encoded) {
            name = decode_key(name);
        }
        if (name != NULL && name[0] != 0 && strcmp(name, after) > 0) {
            ret_page->names[ret_page->count++] = name;
        } else {
            free(name);
        }
    }
    if (ret_page->count == 0 && ret_page->more && !child_is(root, "NextContinuationToken", "")) {
        ret_page->token = child_text(root, "NextContinuationToken");
    }
    late_xml.xmlFreeDoc(doc);
    qsort(ret_page->names, ret_page->count, sizeof *ret_page->names, by_bytes);
    return ret_page->count > 0 || !ret_page->more;
}

void s3_page_free(struct s3_page *page) {
    for (uint32_t i = 0; i < page->count; i++) {
        free(page->names[i]);
    }
    free(page->names);
    free(page->token);
    *page = (struct s3_page){0};
}

void s3_read_error(const void *xml, size_t len, struct s3_error *ret_error) {
    *ret_error = (struct s3_error){{0}, {0}};
    xmlDoc *doc = parse(xml, len, "Error");
    if (doc != NULL) {
        char *code = child_text(late_xml.xmlDocGetRootElement(doc), "Code");
        char *message = child_text(late_xml.xmlDocGetRootElement(doc), "Message");
        snprintf(ret_error->code, sizeof ret_error->code, "%s", code == NULL ? "" : code);
        snprintf(ret_error->message, sizeof ret_error->message, "%s",
                 message == NULL ? "" : message);
        free(code);
        free(message);
        late_xml.xmlFreeDoc(doc);
    }
}

bool s3_read_upload(const void *xml, size_t len, char id[static S3_UPLOAD_ID]) {
    xmlDoc *doc = parse(xml, len, "InitiateMultipartUploadResult");
    char *text = doc == NULL ? NULL : child_text(late_xml.xmlDocGetRootElement(doc), "UploadId");
    bool good = text != NULL && text[0] != 0 && strlen(text) < S3_UPLOAD_ID;
    if (good) {
        memcpy(id, text, strlen(text) + 1);
    }
    free(text);
    late_xml.xmlFreeDoc(doc);
    return good;
}
