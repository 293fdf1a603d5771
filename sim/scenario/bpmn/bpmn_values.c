/* See bpmn_values.h. */
#include "sim/scenario/bpmn/bpmn_values.h"

#include <string.h>

#define BPMN_NAMESPACE "http://www.omg.org/spec/BPMN/20100524/MODEL"
#define ZEEBE_NAMESPACE "http://camunda.org/schema/zeebe/1.0"

uint32_t sim_bpmn_line(const xmlNode *node) {
    long line = node == NULL ? 0 : late_xml.xmlGetLineNo(node);
    return line > 0 ? (uint32_t)line : 0;
}

static bool is_of(const xmlNode *node, const char *space, const char *name) {
    return node->type == XML_ELEMENT_NODE && node->ns != NULL &&
           strcmp((const char *)node->ns->href, space) == 0 &&
           strcmp((const char *)node->name, name) == 0;
}

bool sim_bpmn_is(const xmlNode *node, const char *name) {
    return is_of(node, BPMN_NAMESPACE, name);
}

static const xmlNode *child_of(const xmlNode *node, const char *space, const char *name) {
    const xmlNode *child = node == NULL ? NULL : node->children;
    while (child != NULL && !is_of(child, space, name)) {
        child = child->next;
    }
    return child;
}

const xmlNode *sim_bpmn_child(const xmlNode *node, const char *name) {
    return child_of(node, BPMN_NAMESPACE, name);
}

const xmlNode *sim_bpmn_extension(const xmlNode *node, const char *name) {
    return child_of(sim_bpmn_child(node, "extensionElements"), ZEEBE_NAMESPACE, name);
}

/* The attribute's text if it is plain; entities leave other nodes. */
static const char *text_of(const xmlNode *node, const char *name) {
    const xmlAttr *attribute =
        node == NULL || node->type != XML_ELEMENT_NODE ? NULL : node->properties;
    while (attribute != NULL &&
           (attribute->ns != NULL || strcmp((const char *)attribute->name, name) != 0)) {
        attribute = attribute->next;
    }
    const xmlNode *text = attribute == NULL ? NULL : attribute->children;
    return text != NULL && text->type == XML_TEXT_NODE && text->next == NULL
               ? (const char *)text->content
               : NULL;
}

const char *sim_bpmn_attribute(const xmlNode *node, const char *name) {
    const char *text = text_of(node, name);
    return text == NULL ? "" : text;
}

bool sim_bpmn_flag(const xmlNode *node, const char *name, bool standard) {
    const char *text = sim_bpmn_attribute(node, name);
    return standard ? strcmp(text, "false") != 0 && strcmp(text, "0") != 0
                    : strcmp(text, "true") == 0 || strcmp(text, "1") == 0;
}

bool sim_bpmn_is_zeebe(const xmlNode *node, const char *name) {
    return is_of(node, ZEEBE_NAMESPACE, name);
}
