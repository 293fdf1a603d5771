/* Reading BPMN 2.0: libxml2 parses, without network, entities or document types, and what is known
 * here becomes elements of the compact form, with the ids of the file. Everything else is a problem
 * with its line: a process that means more than is run would be judged by what it does not say.
 * Order of building: a container, then its nodes, then events that stand at them, then the flows of
 * each node, one node after the other, which is what the compact form asks for. */
#include "sim/base/memory.h"
#include "sim/base/utf16.h"
#include "sim/scenario/bpmn/bpmn_reader.h"

#include <errno.h>
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>

#define PARSE_OPTIONS                                                                              \
    (XML_PARSE_NONET | XML_PARSE_NOERROR | XML_PARSE_NOWARNING | XML_PARSE_BIG_LINES)

static void note(struct sim_bpmn *bpmn, enum sim_bpmn_fault fault,
                 const struct sim_bpmn_problem *problem) {
    bpmn->fault = fault;
    for (uint32_t i = 0; i < bpmn->problem_count; i++) {
        if (bpmn->problems[i].line == problem->line &&
            strcmp(bpmn->problems[i].message, problem->message) == 0) {
            return; /* of a message that several events refer to */
        }
    }
    if (bpmn->problem_count < SIM_BPMN_PROBLEMS_MAX) {
        uint32_t at = bpmn->problem_count++;
        for (; at > 0 && bpmn->problems[at - 1].line > problem->line; at--) {
            bpmn->problems[at] = bpmn->problems[at - 1];
        }
        bpmn->problems[at] = *problem;
    }
}

void bpmn_problem(struct bpmn_reader *r, const xmlNode *node, const char *format, ...) {
    struct sim_bpmn_problem problem = {.line = sim_bpmn_line(node)};
    if (r->model->failed) {
        return; /* elements are missing, of which one problem speaks */
    }
    va_list args;
    va_start(args, format);
    vsnprintf(problem.message, sizeof problem.message, format, args);
    va_end(args);
    note(r->out, SIM_BPMN_NOT_SUPPORTED, &problem);
}

void bpmn_needs(struct bpmn_reader *r, const xmlNode *node, enum wg_zeebe_version since,
                const char *what) {
    if (since > r->version) {
        bpmn_problem(r, node, "%s needs Zeebe %s or later, but `cluster.version` is %s", what,
                     wg_zeebe_version_names[since], wg_zeebe_version_names[r->version]);
    }
}

uint32_t bpmn_add(struct bpmn_reader *r, const xmlNode *node, enum wg_model_kind kind) {
    const char *id = sim_bpmn_attribute(node, "id");
    if (*id == '\0' || strlen(id) > WG_MODEL_GENERAL_NAME_MAX) {
        bpmn_problem(r, node, "`%s` needs an id of up to %u characters", (const char *)node->name,
                     WG_MODEL_GENERAL_NAME_MAX);
        return 0;
    }
    struct bpmn_entry *first = bpmn_entry_of(r, BPMN_IDS, 0, id);
    if (first->node != NULL && first->node != node) {
        bpmn_problem(r, node, "duplicate element id `%s`; the first is on line %u", id,
                     sim_bpmn_line(first->node));
        return 0;
    }
    if (r->model->failed || r->model->count == WG_MODEL_ELEMENTS_MAX) {
        r->model->failed = true;
        return 0;
    }
    uint32_t element = wg_model_add(r->model, kind, wg_bytes_str(id), wg_bytes_str(""), 0);
    r->nodes[element] = node;
    r->names[element] = "";
    r->first_flows[element] = NULL;
    if (first->node == NULL) {
        first->node = node;
        first->element = element;
    }
    return element;
}

uint32_t bpmn_find(struct bpmn_reader *r, const xmlNode *node, const char *attribute) {
    uint32_t found = bpmn_entry_of(r, BPMN_IDS, 0, sim_bpmn_attribute(node, attribute))->element;
    const struct wg_model_element *e = &r->elements[found];
    return e->kind != WG_MODEL_FLOW && e->scope == r->model->scope ? found : 0;
}

/* --- containers -------------------------------------------------------------------------------- */

/* It says nothing, or is read at another time. */
static bool is_passed_over(const xmlNode *node) {
    static const char *const names[] = {"documentation",
                                        "extensionElements",
                                        "incoming",
                                        "outgoing",
                                        "textAnnotation",
                                        "association",
                                        "group",
                                        "laneSet",
                                        "dataObject",
                                        "dataObjectReference",
                                        "dataStoreReference",
                                        "dataInputAssociation",
                                        "dataOutputAssociation",
                                        "property",
                                        "ioSpecification",
                                        "multiInstanceLoopCharacteristics",
                                        "standardLoopCharacteristics",
                                        "completionCondition",
                                        "boundaryEvent",
                                        "sequenceFlow"};
    for (size_t i = 0; i < sizeof names / sizeof *names; i++) {
        if (sim_bpmn_is(node, names[i])) {
            return true;
        }
    }
    return node->type != XML_ELEMENT_NODE;
}

static void read_node(struct bpmn_reader *r, const xmlNode *node) {
    static const struct {
        const char *name;
        enum wg_model_kind kind;
    } gateways[] = {{"exclusiveGateway", WG_MODEL_EXCLUSIVE},
                    {"parallelGateway", WG_MODEL_PARALLEL},
                    {"inclusiveGateway", WG_MODEL_INCLUSIVE},
                    {"eventBasedGateway", WG_MODEL_EVENT_GATEWAY}};
    if (is_passed_over(node) || bpmn_read_activity(r, node) || bpmn_read_event(r, node)) {
        return;
    }
    for (size_t i = 0; i < sizeof gateways / sizeof *gateways; i++) {
        if (sim_bpmn_is(node, gateways[i].name)) {
            bpmn_add(r, node, gateways[i].kind);
            return;
        }
    }
    bpmn_problem(r, node, "`%s` is not supported", (const char *)node->name);
    if (*sim_bpmn_attribute(node, "id") != '\0') {
        bpmn_add(r, node, WG_MODEL_PASS);
    }
}

static void check_starts(struct bpmn_reader *r, uint32_t scope) {
    uint32_t all = 0, plain = 0, first_plain = 0;
    for (uint32_t i = scope + 1; i < r->model->count; i++) {
        const struct wg_model_element *e = &r->elements[i];
        if (e->kind == WG_MODEL_START && e->scope == scope) {
            all++;
            first_plain = e->event == WG_ON_NONE && plain++ == 0 ? i : first_plain;
        }
    }
    if (scope == 0) {
        r->elements[0].first_out = (uint16_t)first_plain;
    }
    if (all == 0 || plain > 1 || (scope != 0 && all > 1)) {
        bpmn_problem(r, r->nodes[scope], "`%s` needs one start event%s", bpmn_id(r, scope),
                     scope == 0 && all > 0
                         ? "; additional start events need a timer, message or signal"
                         : "");
    }
}

void bpmn_read_container(struct bpmn_reader *r, uint32_t scope) {
    uint32_t around = r->model->scope;
    const struct wg_model_element *e = &r->elements[scope];
    BPMN_EACH(child, r->nodes[scope]) {
        bool beside_inner =
            e->kind == WG_MODEL_AD_HOC_INNER && sim_bpmn_flag(child, "triggeredByEvent", false);
        r->model->scope = beside_inner ? e->scope : scope;
        read_node(r, child);
    }
    r->model->scope = scope;
    BPMN_EACH(child, r->nodes[scope]) {
        if (sim_bpmn_is(child, "boundaryEvent")) {
            bpmn_read_event(r, child);
        }
    }
    bpmn_read_flows(r);
    bpmn_index_associations(r, r->nodes[scope]);
    if (e->kind != WG_MODEL_AD_HOC && e->kind != WG_MODEL_AD_HOC_INNER) {
        check_starts(r, scope);
    }
    r->model->scope = around;
}

/* --- documents --------------------------------------------------------------------------------- */

/* If none is executable, the first one all the same: what else it lacks is said at once. */
static const xmlNode *find_process(struct bpmn_reader *r, const xmlNode *root, const char *wanted) {
    struct sim_bpmn *out = r->out;
    const xmlNode *found = NULL;
    BPMN_EACH(child, root) {
        if (!sim_bpmn_is(child, "process") || !sim_bpmn_flag(child, "isExecutable", false)) {
            continue;
        }
        if (out->process_count == SIM_BPMN_PROCESSES_MAX) {
            bpmn_problem(r, child, "more than %u executable processes", SIM_BPMN_PROCESSES_MAX);
            break;
        }
        const char *id = sim_bpmn_attribute(child, "id");
        snprintf(out->processes[out->process_count++], sizeof *out->processes, "%s", id);
        found = found == NULL && (wanted == NULL || strcmp(id, wanted) == 0) ? child : found;
    }
    if (out->process_count == 0) {
        found = sim_bpmn_child(root, "process");
        bpmn_problem(r, found != NULL ? found : root, "no process with isExecutable=\"true\"");
    } else if (found == NULL) {
        bpmn_problem(r, root, "no executable process has the id `%s`", wanted);
    }
    return found;
}

static void read_document(struct bpmn_reader *r, const xmlNode *root, const char *wanted) {
    if (root == NULL || !sim_bpmn_is(root, "definitions")) {
        bpmn_problem(r, root, "the file has no BPMN 2.0 `definitions`");
        return;
    }
    BPMN_EACH(child, root) {
        struct bpmn_entry *entry =
            bpmn_entry_of(r, BPMN_DEFINITIONS, 0, sim_bpmn_attribute(child, "id"));
        entry->node = entry->node != NULL ? entry->node : child;
    }
    const xmlNode *process = find_process(r, root, wanted);
    if (process != NULL) {
        bpmn_add(r, process, WG_MODEL_PROCESS);
    }
    if (r->model->count > 0) {
        const char *tag = sim_bpmn_attribute(sim_bpmn_extension(process, "versionTag"), "value");
        if (*tag != '\0' && strlen(tag) <= WG_MODEL_GENERAL_NAME_MAX) {
            wg_model_add_property(r->model, 0, WG_PROP_VERSION_TAG, wg_bytes_str(tag));
        }
        bpmn_read_container(r, 0);
        bpmn_index_associations(r, root);
        bpmn_check_circles(r);
    }
    for (uint32_t i = 0; i < r->model->count; i++) {
        bpmn_read_compensation(r, i);
        bpmn_read_listeners(r, i);
    }
    if (r->model->failed) {
        r->model->failed = false;
        bpmn_problem(r, process,
                     "the process has more than %u,%03u nodes and flows, or %u MiB of expressions "
                     "and headers",
                     WG_MODEL_ELEMENTS_MAX / 1000, WG_MODEL_ELEMENTS_MAX % 1000,
                     WG_MODEL_PROPERTIES_MAX >> 20);
    }
}

static void ignore(void *ctx, const char *format, ...) {
    (void)ctx, (void)format;
}

/* libxml2 compares each attribute of an element with all others. Returns the line of the first tag
 * with too many; 0 = none. */
static uint32_t line_of_crowded_tag(const char *at, const char *end) {
    uint32_t line = 1, attributes = 0;
    bool in_tag = false;
    for (const char *closer = NULL; at < end; at++) {
        size_t left = (size_t)(end - at);
        line += *at == '\n';
        if (closer != NULL) {
            bool closes = left >= strlen(closer) && memcmp(at, closer, strlen(closer)) == 0;
            closer = closes ? NULL : closer;
        } else if (left > 2 && memcmp(at, "<!", 2) == 0) {
            closer = at[2] == '-' ? "-->" : at[2] == '[' ? "]]>" : ">";
        } else if (*at == '<' || *at == '>') {
            in_tag = *at == '<';
            attributes = 0;
        } else if (in_tag && (*at == '"' || *at == '\'')) {
            closer = *at == '"' ? "\"" : "'";
        } else if (in_tag && *at == '=' && ++attributes > SIM_BPMN_ATTRIBUTES_MAX) {
            return line;
        }
    }
    return 0;
}

static xmlDoc *parse(const char *bytes, size_t len, struct sim_bpmn_problem *ret_problem) {
    *ret_problem = (struct sim_bpmn_problem){.message = "not valid XML"};
    if (len > SIM_BPMN_SIZE_MAX) {
        snprintf(ret_problem->message, sizeof ret_problem->message,
                 "the file is larger than %u MiB", SIM_BPMN_SIZE_MAX >> 20);
        return NULL;
    }
    ret_problem->line = line_of_crowded_tag(bytes, bytes + len);
    if (ret_problem->line > 0) {
        snprintf(ret_problem->message, sizeof ret_problem->message,
                 "an element has more than %u attributes", SIM_BPMN_ATTRIBUTES_MAX);
        return NULL;
    }
    const char *problem = sim_encoding_problem((text_view){bytes, len});
    if (problem != NULL) {
        ret_problem->line = 1;
        snprintf(ret_problem->message, sizeof ret_problem->message, "%s", problem);
        return NULL;
    }
    if (!late_load_xml()) {
        *ret_problem = (struct sim_bpmn_problem){.message = LATE_XML_MISSING};
        return NULL;
    }
    xmlParserCtxt *parser = sim_must(late_xml.xmlNewParserCtxt());
    /* An editor that saves as UTF-16 leaves the declaration as it was. */
    bool is_utf16 = sim_has_utf16_mark((text_view){bytes, len});
    int options = PARSE_OPTIONS | (is_utf16 ? XML_PARSE_IGNORE_ENC : 0);
    late_xml.xmlSetGenericErrorFunc(NULL, ignore); /* encodings complain past the options */
    errno = 0;
    xmlDoc *document = late_xml.xmlCtxtReadMemory(parser, bytes, (int)len, NULL, NULL, options);
    bool ran_out = document == NULL && errno == ENOMEM; /* libxml2 may blame the file */
    late_xml.xmlSetGenericErrorFunc(NULL, NULL);
    const xmlError *error = late_xml.xmlCtxtGetLastError(parser);
    if (ran_out || (error != NULL && error->code == XML_ERR_NO_MEMORY)) {
        sim_out_of_memory();
    }
    if (document == NULL && error != NULL && error->message != NULL) {
        const char *why = error->message;
        const char *advice = strstr(why, " use XML_PARSE_HUGE"); /* for whoever calls the library */
        int length = advice == NULL ? (int)strcspn(why, "\n") : (int)(advice - why);
        ret_problem->line = (uint32_t)error->line;
        snprintf(ret_problem->message, sizeof ret_problem->message, "%.*s", length, why);
    }
    late_xml.xmlFreeParserCtxt(parser);
    if (document != NULL && document->intSubset != NULL) {
        *ret_problem = (struct sim_bpmn_problem){1, "DOCTYPE declarations are not allowed"};
        late_xml.xmlFreeDoc(document);
        return NULL;
    }
    return document;
}

bool sim_bpmn_compile(const char *bytes, size_t len, const char *process,
                      enum wg_zeebe_version version, struct sim_bpmn *ret_bpmn) {
    struct sim_bpmn_problem problem;
    memset(ret_bpmn, 0, offsetof(struct sim_bpmn, model));
    wg_model_begin(&ret_bpmn->model, ret_bpmn->properties, sizeof ret_bpmn->properties);
    xmlDoc *document = parse(bytes, len, &problem);
    if (document == NULL) {
        note(ret_bpmn, SIM_BPMN_NO_XML, &problem);
        return false;
    }
    struct bpmn_reader *r = sim_must_alloc(sizeof *r);
    r->out = ret_bpmn;
    r->version = version;
    r->model = &ret_bpmn->model;
    r->elements = r->model->elements;
    r->index = NULL;
    read_document(r, late_xml.xmlDocGetRootElement(document), process);
    bpmn_index_free(r);
    free(r);
    late_xml.xmlFreeDoc(document);
    return ret_bpmn->fault == SIM_BPMN_FINE;
}

char *sim_bpmn_as_utf8(const char *bytes, size_t len) {
    struct sim_bpmn_problem ignored;
    xmlDoc *document = parse(bytes, len, &ignored);
    xmlChar *dump = NULL;
    int size;
    if (document != NULL) {
        late_xml.xmlDocDumpMemoryEnc(document, &dump, &size, "UTF-8");
        late_xml.xmlFreeDoc(document);
    }
    char *text = dump == NULL ? NULL : strdup((const char *)dump);
    late_xml_free(dump);
    return text;
}
