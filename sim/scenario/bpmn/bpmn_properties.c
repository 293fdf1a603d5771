/* Attributes and texts of a BPMN file become properties of elements. What needs no variables is
 * evaluated here, so that it fails with its line rather than in a run. */
#include "sim/scenario/bpmn/bpmn_reader.h"
#include "waggle/feel/feel.h"

#include <ctype.h>

#define ANY_DAY_MS INT64_C(1700000000000)

enum form { EITHER, EXPRESSION, PATH };

static const struct {
    enum form form;
    enum wg_feel_want want;
} rules[WG_PROP_COUNT] = {
    [WG_PROP_NAME] = {EITHER, WG_FEEL_TEXT},
    [WG_PROP_RETRIES] = {EITHER, WG_FEEL_NUMBER},
    [WG_PROP_PRIORITY] = {EITHER, WG_FEEL_NUMBER},
    [WG_PROP_DURATION] = {EITHER, WG_FEEL_DURATION},
    [WG_PROP_DATE] = {EITHER, WG_FEEL_DATE_TIME},
    [WG_PROP_DUE_DATE] = {EITHER, WG_FEEL_DATE_TIME},
    [WG_PROP_FOLLOW_UP_DATE] = {EITHER, WG_FEEL_DATE_TIME},
    [WG_PROP_CYCLE] = {EITHER, WG_FEEL_CYCLE},
    [WG_PROP_CANDIDATE_GROUPS] = {EITHER, WG_FEEL_TEXTS},
    [WG_PROP_CANDIDATE_USERS] = {EITHER, WG_FEEL_TEXTS},
    [WG_PROP_CONDITION] = {EXPRESSION},
    [WG_PROP_CORRELATION_KEY] = {EXPRESSION},
    [WG_PROP_COLLECTION] = {EXPRESSION},
    [WG_PROP_RESULT] = {EXPRESSION},
    [WG_PROP_ITEM] = {PATH},
    [WG_PROP_RESULT_VARIABLE] = {PATH},
    [WG_PROP_INPUT_TARGET] = {PATH},
    [WG_PROP_OUTPUT_TARGET] = {PATH},
};

static struct wg_bytes trimmed(const char *text) {
    struct wg_bytes bytes = wg_bytes_str(text + strspn(text, " \t\r\n"));
    while (bytes.len > 0 && isspace(bytes.ptr[bytes.len - 1])) {
        bytes.len--;
    }
    return bytes;
}

static bool is_path(struct wg_bytes text) {
    bool good = text.len <= WG_MODEL_GENERAL_NAME_MAX && text.ptr[text.len - 1] != '.';
    for (uint32_t i = 0; good && i < text.len; i++) {
        good = (i > 0 && text.ptr[i - 1] != '.') || strchr(".=$", text.ptr[i]) == NULL;
    }
    return good;
}

/* NULL = nothing. `alone`: there will be no variables. */
static const char *what_is_wrong(struct wg_feel *feel, enum wg_model_property name,
                                 struct wg_bytes text, bool alone) {
    const struct wg_feel_scope nothing = {.now_ms = ANY_DAY_MS};
    struct wg_feel_result result;
    struct wg_bytes expression;
    bool is_expression = wg_feel_is_expression(text, &expression);
    if (text.len > UINT16_MAX) {
        return "it is longer than 64 KiB";
    }
    if (rules[name].form == PATH) {
        return is_path(text) ? NULL : "expected a variable name, such as `order`";
    }
    if (rules[name].form == EXPRESSION && !is_expression) {
        return "expected a FEEL expression, which begins with `=`";
    }
    if (is_expression && !alone) {
        return wg_feel_check(feel, expression) ? NULL : feel->message;
    }
    if (!wg_feel_attribute(feel, text, rules[name].want, &nothing, &result)) {
        return feel->message;
    }
    return name == WG_PROP_NAME &&
                   (result.text.len == 0 || result.text.len > WG_MODEL_GENERAL_NAME_MAX)
               ? "a name must have 1 to 200 characters"
               : NULL;
}

static struct wg_bytes text_of(const char *raw, enum wg_model_property name, bool is_attribute) {
    struct wg_bytes text = trimmed(raw);
    bool keeps_blanks = is_attribute && !wg_model_is_expression(text) &&
                        (name == WG_PROP_NAME || name == WG_PROP_INPUT_SOURCE);
    return keeps_blanks ? wg_bytes_str(raw) : text;
}

/* `label` names the text in a problem. */
static bool check(struct bpmn_reader *r, enum wg_model_property name, const xmlNode *node,
                  const char *label, struct wg_bytes text, bool alone) {
    struct wg_feel feel;
    wg_feel_open(&feel, NULL, r->feel_memory, sizeof r->feel_memory);
    const char *wrong = what_is_wrong(&feel, name, text, alone);
    if (wrong != NULL) {
        int shown = (int)strcspn((const char *)text.ptr, "\r\n");
        bpmn_problem(r, node, "%s `%.*s%s`: %s", label, shown < 60 ? shown : 60,
                     (const char *)text.ptr, shown > 60 ? "..." : "", wrong);
    }
    wg_feel_close(&feel);
    return wrong == NULL;
}

struct wg_bytes bpmn_checked(struct bpmn_reader *r, enum wg_model_property name,
                             const xmlNode *node, const char *attribute) {
    struct wg_bytes text = text_of(sim_bpmn_attribute(node, attribute), name, true);
    if (text.len > 0) {
        check(r, name, node, attribute, text, false);
    }
    return text;
}

bool bpmn_property(struct bpmn_reader *r, uint32_t element, enum wg_model_property name,
                   const xmlNode *node, const char *attribute) {
    const struct wg_model_element *e = &r->elements[element];
    xmlChar *content = node == NULL || attribute != NULL ? NULL : late_xml.xmlNodeGetContent(node);
    const char *raw = attribute != NULL ? sim_bpmn_attribute(node, attribute)
                      : content != NULL ? (const char *)content
                                        : "";
    struct wg_bytes text = text_of(raw, name, attribute != NULL);
    bool alone = e->kind == WG_MODEL_START && e->scope == 0 && rules[name].want != WG_FEEL_ANY;
    if (node != NULL && text.len > 0 &&
        check(r, name, node, attribute != NULL ? attribute : (const char *)node->name, text,
              alone)) {
        wg_model_add_property(r->model, element, name, text);
    }
    late_xml_free(content);
    return text.len > 0;
}

static void read_mappings(struct bpmn_reader *r, uint32_t element, const char *word,
                          enum wg_model_property source, enum wg_model_property target) {
    uint32_t count = 0;
    BPMN_EACH(child, sim_bpmn_extension(r->nodes[element], "ioMapping")) {
        if (!sim_bpmn_is_zeebe(child, word)) {
            continue;
        }
        if (count++ == WG_MODEL_MAPPINGS_MAX) {
            bpmn_problem(r, child, "more than %u %s mappings", WG_MODEL_MAPPINGS_MAX, word);
            return;
        }
        if (!bpmn_property(r, element, source, child, "source")) {
            wg_model_add_property(r->model, element, source, wg_bytes_str("=null"));
        }
        if (!bpmn_property(r, element, target, child, "target")) {
            bpmn_problem(r, child, "an %s mapping needs a target", word);
        }
    }
}

void bpmn_read_mappings(struct bpmn_reader *r, uint32_t element) {
    const struct wg_model_element *e = &r->elements[element];
    /* These are activated when all is over; Zeebe passes over their inputs too. */
    if (e->kind != WG_MODEL_START && (e->flags & WG_MODEL_ATTACHED) == 0) {
        read_mappings(r, element, "input", WG_PROP_INPUT_SOURCE, WG_PROP_INPUT_TARGET);
    }
    read_mappings(r, element, "output", WG_PROP_OUTPUT_SOURCE, WG_PROP_OUTPUT_TARGET);
}

/* As in Zeebe, one without key or value is left out. */
static void add_header(struct bpmn_reader *r, uint32_t element, const char *key,
                       const char *value) {
    if (*key != '\0' && *value != '\0') {
        wg_model_add_property(r->model, element, WG_PROP_HEADER_KEY, wg_bytes_str(key));
        wg_model_add_property(r->model, element, WG_PROP_HEADER_VALUE, wg_bytes_str(value));
    }
}

void bpmn_read_headers(struct bpmn_reader *r, uint32_t element) {
    const char *keys[WG_MODEL_MAPPINGS_MAX];
    uint32_t count = 0;
    BPMN_EACH(child, sim_bpmn_extension(r->nodes[element], "taskHeaders")) {
        if (!sim_bpmn_is_zeebe(child, "header")) {
            continue;
        }
        if (count == WG_MODEL_MAPPINGS_MAX) {
            bpmn_problem(r, child, "more than %u headers", WG_MODEL_MAPPINGS_MAX);
            return;
        }
        const char *key = sim_bpmn_attribute(child, "key");
        for (uint32_t i = 0; i < count && *key != '\0'; i++) {
            if (strcmp(keys[i], key) == 0) {
                bpmn_problem(r, child, "duplicate header key `%s`", key);
            }
        }
        keys[count++] = key;
        add_header(r, element, key, sim_bpmn_attribute(child, "value"));
    }
    if (r->elements[element].guise == WG_AS_USER_TASK) {
        const xmlNode *form = sim_bpmn_extension(r->nodes[element], "formDefinition");
        add_header(r, element, "io.camunda.zeebe:formKey", sim_bpmn_attribute(form, "formKey"));
    }
}
