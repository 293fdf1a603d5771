/* Walks a process ahead of an instance, draws a flow at each gateway, and notes what every
 * expression on the way has to give; FEEL's solver finds variables for that. The flows that were
 * not drawn are walked later, so their wishes give way. An expression that reads what a mapping, a
 * script or a multi-instance body will make is wrapped in contexts that make the same. */
#include "sim/run/workload/guesses.h"

#include "sim/base/memory.h"
#include "sim/run/workload/workload_internal.h"

#include <ctype.h>
#include <stdlib.h>

#define GOALS_MAX 160u
#define BINDINGS_MAX 96u
#define WRAPS_MAX 12u
#define CALLS_DEEP_MAX 3u
#define CALLS_MAX 32u
#define FIXED_MAX 512u
#define NODES_MAX 300u /* that one walk enters, which bounds its time and its depth */
#define UNREAD_NODES_MAX 32u /* the same behind output mappings whose targets nothing reads */
#define FALLBACK_GATEWAYS_MAX 8u /* that a response looks ahead on a flow that was not drawn */
#define TEXTS_ROOM (128u << 10)

enum { SITE_FLOW = 100, SITE_FURTHER_FLOW, SITE_ENOUGH, SITE_TOOL_COUNT, SITE_TOOL };

/* A variable, or a path into one, will be this FEEL text. */
struct binding {
    struct wg_bytes target, text;
};

/* Expressions that read a tool's call are for the worker that makes the call, and for no other. */
enum goal_filter { ALL_GOALS, NO_TOOL_CALLS, ONLY_TOOL_CALLS };

struct plan {
    const struct workload_guess *guess;
    struct wg_feel *feel;
    bool answers; /* the walk stops where the next response can take over */
    enum goal_filter filter;
    struct wg_feel_goal goals[GOALS_MAX];
    struct binding bindings[BINDINGS_MAX]; /* of the way that is being walked */
    struct wg_bytes fixed[FIXED_MAX];
    uint32_t goal_count, binding_count, fixed_count, calls;
    struct wg_writer texts;
    uint8_t room[TEXTS_ROOM];
};

struct walk {
    struct plan *plan;
    const struct wg_model *model;
    uint32_t calls_deep;
    uint32_t nodes_left;
    uint32_t fallback_gateways; /* on this way, since it first took a flow that was not drawn */
    bool *entered, *left; /* one allocation */
};

static struct walk new_walk(struct plan *plan, const struct wg_model *model, uint32_t calls_deep) {
    bool *marks = sim_must_zeros(2 * sizeof *marks * model->count);
    return (struct walk){plan, model, calls_deep, NODES_MAX, 0, marks, marks + model->count};
}

static void put(struct plan *plan, const char *before, struct wg_bytes text, const char *behind) {
    wg_write_bytes(&plan->texts, before, strlen(before));
    wg_write_bytes(&plan->texts, text.ptr, text.len);
    wg_write_bytes(&plan->texts, behind, strlen(behind));
}

static struct wg_bytes put_since(const struct plan *plan, const uint8_t *start) {
    return wg_bytes_of(start, plan->texts.failed ? 0 : (size_t)(plan->texts.at - start));
}

/* Empty stays empty. */
static struct wg_bytes framed(struct plan *plan, const char *before, struct wg_bytes text,
                              const char *behind) {
    const uint8_t *start = plan->texts.at;
    if (text.len > 0) {
        put(plan, before, text, behind);
    }
    return put_since(plan, start);
}

static bool mentions(struct wg_bytes text, struct wg_bytes word) {
    for (uint32_t at = 0; word.len > 0 && at + word.len <= text.len; at++) {
        if (text.ptr[at] == word.ptr[0] && memcmp(text.ptr + at, word.ptr, word.len) == 0) {
            return true;
        }
    }
    return false;
}

/* Line ends close the comments that a text may end with. */
static struct wg_bytes wrapped(struct plan *plan, const struct binding *binding,
                               struct wg_bytes text) {
    const uint8_t *start = plan->texts.at;
    uint32_t levels = 0;
    for (uint32_t from = 0, i = 0; i <= binding->target.len; i++) {
        if (i == binding->target.len || binding->target.ptr[i] == '.') {
            put(plan, "{`", wg_bytes_of(binding->target.ptr + from, i - from), "`:");
            from = i + 1;
            levels++;
        }
    }
    put(plan, "(", binding->text, "\n)");
    while (levels-- > 1) {
        wg_write_le(&plan->texts, '}', 1);
    }
    put(plan, ",goal_:(", text, "\n)}.goal_");
    return put_since(plan, start);
}

static bool reads_tool_call(struct wg_bytes text) {
    return mentions(text, wg_bytes_str("toolCall.")) || mentions(text, wg_bytes_str("`toolCall`"));
}

static void wish(struct plan *plan, struct wg_bytes text, enum wg_feel_want want, bool truth) {
    for (uint32_t i = plan->binding_count, wraps = 0; i-- > 0 && wraps < WRAPS_MAX;) {
        if (mentions(text, plan->bindings[i].target)) {
            text = wrapped(plan, &plan->bindings[i], text);
            wraps++;
        }
    }
    if (plan->filter != ALL_GOALS && reads_tool_call(text) != (plan->filter == ONLY_TOOL_CALLS)) {
        return;
    }
    for (uint32_t i = 0; i < plan->goal_count; i++) {
        if (plan->goals[i].want == want && wg_bytes_equal(plan->goals[i].text, text)) {
            return;
        }
    }
    if (text.len > 0 && plan->goal_count < GOALS_MAX) {
        plan->goals[plan->goal_count++] = (struct wg_feel_goal){text, want, truth, false};
    }
}

static void bind_to(struct plan *plan, struct wg_bytes target, struct wg_bytes text) {
    if (target.len > 0 && text.len > 0 && plan->binding_count < BINDINGS_MAX) {
        plan->bindings[plan->binding_count++] = (struct binding){target, text};
    }
}

static void fix(struct plan *plan, struct wg_bytes variable) {
    if (variable.len > 0 && plan->fixed_count < FIXED_MAX) {
        plan->fixed[plan->fixed_count++] = variable;
    }
}

/* Empty if the attribute is no expression. */
static struct wg_bytes feel_in(struct wg_bytes attribute) {
    return wg_model_is_expression(attribute) ? wg_bytes_of(attribute.ptr + 1, attribute.len - 1)
                                             : wg_bytes_of(NULL, 0);
}

/* Empty if the property is no expression. A plain process that is called has variables instead. */
static struct wg_bytes expression(const struct walk *walk, uint32_t element,
                                  enum wg_model_property name) {
    struct wg_bytes text = wg_model_property(walk->model, element, name);
    struct wg_model_element e = wg_model_at(walk->model, element);
    if (wg_model_is_general(walk->model)) {
        return feel_in(text);
    }
    if (name == WG_PROP_COLLECTION && e.kind == WG_MODEL_MULTI) {
        text = wg_model_text(walk->model, element);
    } else if (name == WG_PROP_CORRELATION_KEY && wg_model_event_of(&e) == WG_ON_MESSAGE) {
        text = wg_model_second(walk->model, element);
    }
    return framed(walk->plan, "`", text, "`");
}

/* Each parameter that the text declares with fromAi gets a value of its type. */
static void wish_parameters(struct plan *plan, struct wg_bytes text) {
    static const struct {
        const char *type, *test;
        enum wg_feel_want want;
    } rows[] = {{"number", "", WG_FEEL_NUMBER},
                {"integer", "", WG_FEEL_NUMBER},
                {"array", "", WG_FEEL_LIST},
                {"boolean", " instance of boolean", WG_FEEL_BOOLEAN},
                {"object", " instance of context", WG_FEEL_BOOLEAN},
                {NULL, "", WG_FEEL_TEXT}};
    const struct wg_feel_ai_parameter *each = NULL;
    if (!mentions(text, wg_bytes_str("fromAi")) ||
        !wg_feel_ai_parameters(plan->feel, text, &each)) {
        return;
    }
    for (; each != NULL; each = each->next) {
        const uint8_t *start = plan->texts.at;
        size_t row = 0;
        while (rows[row].type != NULL &&
               !wg_bytes_equal(each->type, wg_bytes_str(rows[row].type))) {
            row++;
        }
        for (uint32_t i = 0; i < each->path.count; i++) {
            put(plan, i == 0 ? "`" : ".`", each->path.names[i], "`");
        }
        put(plan, "", wg_bytes_str(rows[row].test), "");
        wish(plan, put_since(plan, start), rows[row].want, true);
    }
}

static void pass_mappings(struct walk *walk, uint32_t element, enum wg_model_property sources,
                          enum wg_model_property targets) {
    struct wg_model_values all_sources = wg_model_values_of(walk->model, element, sources);
    struct wg_model_values all_targets = wg_model_values_of(walk->model, element, targets);
    for (struct wg_bytes source; (source = wg_model_next_value(&all_sources)).len > 0;) {
        struct wg_bytes text = wg_bytes_str("\"text\"");
        if (wg_model_is_expression(source)) {
            text = wg_bytes_of(source.ptr + 1, source.len - 1);
            wish_parameters(walk->plan, text);
            wish(walk->plan, text, WG_FEEL_ANY, false);
        }
        bind_to(walk->plan, wg_model_next_value(&all_targets), text);
    }
}

static void wish_listeners(struct walk *walk, uint32_t element, enum wg_listener_event event) {
    struct wg_model_listener each;
    for (uint32_t i = 0; wg_model_listener(walk->model, element, event, i, &each); i++) {
        wish(walk->plan, feel_in(each.type), WG_FEEL_TEXT, false);
        wish(walk->plan, feel_in(each.retries), WG_FEEL_NUMBER, false);
    }
}

static void wish_properties(struct walk *walk, uint32_t element) {
    static const struct {
        enum wg_model_property name;
        enum wg_feel_want want;
    } rows[] = {
        {WG_PROP_NAME, WG_FEEL_TEXT},
        {WG_PROP_RETRIES, WG_FEEL_NUMBER},
        {WG_PROP_CORRELATION_KEY, WG_FEEL_KEY},
        {WG_PROP_DURATION, WG_FEEL_DURATION},
        {WG_PROP_DATE, WG_FEEL_DATE_TIME},
        {WG_PROP_CYCLE, WG_FEEL_CYCLE},
        {WG_PROP_COLLECTION, WG_FEEL_LIST},
        {WG_PROP_ASSIGNEE, WG_FEEL_TEXT},
        {WG_PROP_CANDIDATE_GROUPS, WG_FEEL_TEXTS},
        {WG_PROP_CANDIDATE_USERS, WG_FEEL_TEXTS},
        {WG_PROP_DUE_DATE, WG_FEEL_DATE_TIME},
        {WG_PROP_FOLLOW_UP_DATE, WG_FEEL_DATE_TIME},
        {WG_PROP_FORM_REFERENCE, WG_FEEL_TEXT},
        {WG_PROP_PRIORITY, WG_FEEL_NUMBER},
    };
    bool is_ad_hoc = wg_model_at(walk->model, element).kind == WG_MODEL_AD_HOC;
    for (size_t i = 0; i < sizeof rows / sizeof *rows; i++) {
        struct wg_bytes text = expression(walk, element, rows[i].name);
        if (text.len > 0 && !(is_ad_hoc && rows[i].name == WG_PROP_COLLECTION)) {
            wish(walk->plan, text, rows[i].want, false);
        }
    }
    if (wg_model_property(walk->model, element, WG_PROP_LISTENER).len > 0) {
        for (enum wg_listener_event event = WG_AT_START; event < WG_AT_COUNT; event++) {
            wish_listeners(walk, element, event);
        }
    }
}

static void enter(struct walk *walk, uint32_t element);

static bool is_error_for_nobody(const struct walk *walk, uint32_t element) {
    const struct workload_guess *guess = walk->plan->guess;
    struct wg_model_element thrown = wg_model_at(walk->model, element);
    bool uncaught = thrown.kind == WG_MODEL_END && thrown.event == WG_ON_ERROR;
    for (uint32_t i = 0; uncaught && i < guess->model_count; i++) {
        for (uint32_t j = 1; uncaught && j < guess->models[i].count; j++) {
            struct wg_model_element e = wg_model_at(&guess->models[i], j);
            uncaught = e.event != WG_ON_ERROR || e.kind == WG_MODEL_END;
        }
    }
    return uncaught;
}

/* A new instance is not sent round a loop: that is left to answers, which can end it too. */
static uint32_t draw_flow(struct walk *walk, const struct wg_model_element *gateway) {
    const struct workload_guess *guess = walk->plan->guess;
    uint32_t drawn = sim_choose(guess->stream, SITE_FLOW, gateway->out_count);
    for (uint32_t i = 0; i < gateway->out_count; i++) {
        uint32_t flow = gateway->first_out + (drawn + i) % gateway->out_count;
        uint32_t target = wg_model_at(walk->model, flow).target;
        if ((walk->plan->answers || !walk->entered[target]) && !is_error_for_nobody(walk, target)) {
            return flow;
        }
    }
    return gateway->first_out + drawn;
}

/* Returns the flow that is taken. */
static uint32_t decide(struct walk *walk, const struct wg_model_element *gateway) {
    uint32_t drawn = draw_flow(walk, gateway);
    struct wg_bytes condition = expression(walk, drawn, WG_PROP_CONDITION);
    bool several = gateway->kind == WG_MODEL_INCLUSIVE;
    uint32_t end = several ? (uint32_t)gateway->first_out + gateway->out_count : drawn;
    wish(walk->plan, condition, WG_FEEL_BOOLEAN, true);
    for (uint32_t flow = gateway->first_out; flow < end; flow++) {
        bool also = several && condition.len > 0 &&
                    sim_choose(walk->plan->guess->stream, SITE_FURTHER_FLOW, 2) == 1;
        wish(walk->plan, expression(walk, flow, WG_PROP_CONDITION), WG_FEEL_BOOLEAN, also);
    }
    return drawn;
}

static bool decides(const struct wg_model_element *e) {
    return (e->kind == WG_MODEL_EXCLUSIVE || e->kind == WG_MODEL_INCLUSIVE) && e->out_count > 0;
}

static void leave(struct walk *walk, uint32_t element);

/* After the element's output mappings. */
static void move_on(struct walk *walk, const struct wg_model_element *e) {
    uint32_t before = walk->fallback_gateways;
    if (decides(e)) {
        if (walk->plan->answers && before > FALLBACK_GATEWAYS_MAX &&
            !walk->plan->guess->looks_far_ahead) {
            return;
        }
        walk->fallback_gateways += before > 0;
        enter(walk, wg_model_at(walk->model, decide(walk, e)).target);
        walk->fallback_gateways = before + 1;
    }
    for (uint32_t i = 0; i < e->out_count; i++) {
        enter(walk, wg_model_at(walk->model, e->first_out + i).target);
    }
    walk->fallback_gateways = before;
    if (wg_model_leads_on(e)) {
        enter(walk, e->target);
    } else if (e->out_count == 0 && (e->flags & WG_MODEL_FOR_COMPENSATION) == 0) {
        leave(walk, e->scope);
    }
}

/* --- ad-hoc sub-processes --------------------------------------------------------------------- */

uint32_t workload_draw_tools(struct sim_stream *stream, const struct wg_model *model,
                             uint32_t ad_hoc, uint32_t ret_tools[WORKLOAD_TOOLS_MAX]) {
    uint32_t *all = sim_must_alloc(model->count * sizeof *all), left = 0, count = 0;
    for (uint32_t i = ad_hoc; (i = wg_model_next_activatable(model, ad_hoc, i)) != 0;) {
        all[left++] = i;
    }
    uint32_t wanted = 1 + sim_choose(stream, SITE_TOOL_COUNT, WORKLOAD_TOOLS_MAX);
    while (count < wanted && left > 0) {
        uint32_t at = sim_choose(stream, SITE_TOOL, left);
        ret_tools[count++] = all[at];
        all[at] = all[--left];
    }
    free(all);
    return count;
}

bool workload_collects_tool_results(const struct wg_model *model, uint32_t ad_hoc) {
    return mentions(wg_model_property(model, ad_hoc, WG_PROP_RESULT),
                    wg_bytes_str("toolCallResult"));
}

static void wish_active(struct walk *walk, struct wg_bytes collection, const uint32_t *tools,
                        uint32_t count) {
    struct plan *plan = walk->plan;
    const uint8_t *start = plan->texts.at;
    put(plan, "(", collection, "\n) = [");
    for (uint32_t i = 0; i < count; i++) {
        put(plan, "\"", wg_model_id(walk->model, tools[i]), i + 1 < count ? "\"," : "\"]");
    }
    wish(plan, put_since(plan, start), WG_FEEL_BOOLEAN, true);
}

static void wish_call_id(struct plan *plan) {
    wish(plan, wg_bytes_str("toolCall._meta.id"), WG_FEEL_TEXT, false);
}

static void enter_ad_hoc(struct walk *walk, uint32_t ad_hoc) {
    struct plan *plan = walk->plan;
    struct wg_bytes collection = expression(walk, ad_hoc, WG_PROP_COLLECTION);
    uint32_t tools[WORKLOAD_TOOLS_MAX];
    uint32_t count = workload_draw_tools(plan->guess->stream, walk->model, ad_hoc, tools);
    enum goal_filter filter = plan->filter;
    if (collection.len > 0 && count > 0) {
        bool is_one_call = reads_tool_call(collection);
        wish_active(walk, collection, tools, is_one_call ? 1 : count);
        wish_active(walk, collection, tools, 1); /* if the expression gives only one */
        if (is_one_call) {
            wish_call_id(plan);
        }
        enter(walk, tools[0]);
    }
    if (!plan->answers) {
        wish(plan, expression(walk, ad_hoc, WG_PROP_CONDITION), WG_FEEL_BOOLEAN, true);
        leave(walk, ad_hoc);
    } else if (wg_model_property(walk->model, ad_hoc, WG_PROP_OUTPUT_TARGET).len > 0) {
        leave(walk, ad_hoc); /* what is not mapped does not come out */
    }
    plan->filter = filter == ALL_GOALS && (collection.len == 0 || reads_tool_call(collection))
                       ? NO_TOOL_CALLS
                       : filter;
    for (uint32_t i = ad_hoc; filter != ONLY_TOOL_CALLS &&
                              (i = wg_model_next_activatable(walk->model, ad_hoc, i)) != 0;) {
        enter(walk, i);
    }
    plan->filter = filter;
}

static bool responds_inside(const struct walk *walk, uint32_t scope) {
    if (!walk->plan->answers || walk->calls_deep > 0) {
        return false; /* a called process does not have the element that responds */
    }
    uint32_t at = walk->plan->guess->element;
    while (at > scope) {
        at = wg_model_at(walk->model, at).scope;
    }
    return at == scope;
}

/* A tool returns what the output element reads, such as `toolCallResult`. */
static void wish_results(struct walk *walk, uint32_t element) {
    struct wg_bytes text = expression(walk, element, WG_PROP_RESULT);
    const struct wg_feel_path *path = NULL;
    if (text.len == 0 || !wg_feel_reads(walk->plan->feel, text, &path)) {
        return;
    }
    for (; path != NULL; path = path->next) {
        if (!wg_bytes_equal(path->names[0], wg_bytes_str("toolCall"))) {
            wish(walk->plan, framed(walk->plan, "`", path->names[0], "`"), WG_FEEL_ANY, false);
        }
    }
}

/* Only a response from inside keeps the sub-process open, because the next one can end it. */
static void leave_inner_instance(struct walk *walk, uint32_t ad_hoc) {
    struct plan *plan = walk->plan;
    uint32_t around = wg_model_at(walk->model, ad_hoc).scope;
    bool fulfilled = true;
    if (responds_inside(walk, ad_hoc)) {
        wish_results(walk, ad_hoc);
        if (wg_model_at(walk->model, around).kind == WG_MODEL_MULTI) {
            wish_results(walk, around);
        }
        fulfilled = sim_choose(plan->guess->stream, SITE_ENOUGH, 3) > 0;
    }
    if (plan->filter != ONLY_TOOL_CALLS && wg_model_text(walk->model, ad_hoc).len == 0) {
        enum goal_filter filter = plan->filter;
        plan->filter = ALL_GOALS;
        wish(plan, expression(walk, ad_hoc, WG_PROP_CONDITION), WG_FEEL_BOOLEAN, fulfilled);
        leave(walk, ad_hoc);
        plan->filter = filter;
    }
}

/* As the AI agent connector does, if the model looks like one of its own. */
static void call_tool(struct walk *walk, uint32_t tool) {
    struct plan *plan = walk->plan;
    uint32_t ad_hoc = wg_model_at(walk->model, wg_model_at(walk->model, tool).scope).scope;
    plan->filter = ONLY_TOOL_CALLS;
    if (mentions(wg_model_text(walk->model, ad_hoc), wg_bytes_str("agenticai")) ||
        reads_tool_call(expression(walk, ad_hoc, WG_PROP_RESULT))) {
        wish(plan, framed(plan, "toolCall._meta.name = \"", wg_model_id(walk->model, tool), "\""),
             WG_FEEL_BOOLEAN, true);
        wish_call_id(plan);
    }
    enter(walk, tool);
}

/* --- other elements --------------------------------------------------------------------------- */

static void leave(struct walk *walk, uint32_t element) {
    struct wg_model_element e = wg_model_at(walk->model, element);
    struct plan *plan = walk->plan;
    if (element == 0 || walk->left[element]) {
        return;
    }
    walk->left[element] = true;
    if (e.kind == WG_MODEL_AD_HOC_INNER) {
        leave_inner_instance(walk, e.scope);
        return;
    }
    if (e.kind == WG_MODEL_AD_HOC) {
        bind_to(plan, wg_model_property(walk->model, element, WG_PROP_RESULT_VARIABLE),
                framed(plan, "[", expression(walk, element, WG_PROP_RESULT), "\n]"));
    } else if (e.kind == WG_MODEL_SCRIPT || e.kind == WG_MODEL_MULTI) {
        struct wg_bytes result = expression(walk, element, WG_PROP_RESULT);
        bool enough = sim_choose(plan->guess->stream, SITE_ENOUGH, 2) == 1;
        wish_parameters(plan, result);
        wish(plan, result, WG_FEEL_ANY, false);
        wish(plan, expression(walk, element, WG_PROP_CONDITION), WG_FEEL_BOOLEAN, enough);
        bind_to(plan, wg_model_property(walk->model, element, WG_PROP_RESULT_VARIABLE),
                e.kind == WG_MODEL_MULTI ? framed(plan, "[", result, "\n]") : result);
    }
    pass_mappings(walk, element, WG_PROP_OUTPUT_SOURCE, WG_PROP_OUTPUT_TARGET);
    move_on(walk, &e);
}

static void call(const struct walk *caller, uint32_t element) {
    struct plan *plan = caller->plan;
    struct wg_bytes id = expression(caller, element, WG_PROP_NAME);
    wish(plan, framed(plan, "(", id, "\n) = \"" SIM_STAND_IN "\""), WG_FEEL_BOOLEAN, true);
    for (uint32_t i = 0; i < plan->guess->model_count && caller->calls_deep < CALLS_DEEP_MAX; i++) {
        const struct wg_model *model = &plan->guess->models[i];
        if (model->count > 0 &&
            wg_bytes_equal(wg_model_id(model, 0), wg_model_text(caller->model, element)) &&
            plan->calls++ < CALLS_MAX) {
            struct walk walk = new_walk(plan, model, caller->calls_deep + 1);
            wish_properties(&walk, 0);
            enter(&walk, wg_model_at(model, 0).first_out);
            free(walk.entered);
        }
    }
}

/* Its answer will be free to set any variable. */
static bool is_answered(const struct walk *walk, uint32_t element) {
    struct wg_model_element e = wg_model_at(walk->model, element);
    return (e.kind == WG_MODEL_TASK || e.kind == WG_MODEL_USER_TASK || e.event == WG_ON_MESSAGE) &&
           wg_model_property(walk->model, element, WG_PROP_OUTPUT_TARGET).len == 0;
}

static void enter_compensation_handlers(struct walk *walk) {
    for (uint32_t i = 1; i < walk->model->count; i++) {
        struct wg_model_element e = wg_model_at(walk->model, i);
        if (e.kind == WG_MODEL_BOUNDARY && e.event == WG_ON_COMPENSATION) {
            enter(walk, e.target);
        }
    }
}

static void enter(struct walk *walk, uint32_t element) {
    struct wg_model_element e = wg_model_at(walk->model, element);
    struct plan *plan = walk->plan;
    uint32_t bindings = plan->binding_count;
    if (element == 0 || walk->entered[element] || walk->nodes_left == 0) {
        return;
    }
    walk->nodes_left--;
    walk->entered[element] = true;
    pass_mappings(walk, element, WG_PROP_INPUT_SOURCE, WG_PROP_INPUT_TARGET);
    if (e.kind == WG_MODEL_CALL) {
        call(walk, element);
    } else if (e.kind == WG_MODEL_DECISION && element != plan->guess->element) {
        fix(plan, wg_model_property(walk->model, element, WG_PROP_RESULT_VARIABLE));
    }
    wish_properties(walk, element);
    if (e.kind == WG_MODEL_MULTI) {
        bind_to(plan, wg_model_second(walk->model, element),
                framed(plan, "(", expression(walk, element, WG_PROP_COLLECTION), "\n)[1]"));
        bind_to(plan, wg_bytes_str("loopCounter"), wg_bytes_str("1"));
    }
    if (e.event == WG_ON_COMPENSATION) {
        enter_compensation_handlers(walk);
    }
    if (e.kind == WG_MODEL_AD_HOC) {
        enter_ad_hoc(walk, element);
    } else if (e.kind == WG_MODEL_MULTI || wg_model_is_container(&e)) {
        enter(walk, e.target);
    } else if (!plan->answers || !is_answered(walk, element)) {
        leave(walk, element);
    }
    uint32_t holder = e.kind == WG_MODEL_START ? e.scope : element;
    plan->binding_count = e.kind == WG_MODEL_START ? plan->binding_count : bindings;
    for (uint32_t i = 0; (i = wg_model_next_attached(walk->model, holder, i)) != 0;) {
        enter(walk, i);
    }
    plan->binding_count = bindings;
}

/* The local variables of a process are those of all its elements. */
static void prepare(struct walk *walk, uint32_t element) {
    struct wg_model_element e = wg_model_at(walk->model, element);
    if (e.kind != WG_MODEL_CALL) {
        wish_properties(walk, element);
    }
    if (decides(&e)) {
        decide(walk, &e);
    }
    for (uint32_t i = 1; element == 0 && i < walk->model->count; i++) {
        struct wg_model_element start = wg_model_at(walk->model, i);
        if (start.kind == WG_MODEL_START && start.scope == 0) {
            enter(walk, i);
        }
    }
}

/* Whether the text has the variable's name, and not only as the start of a longer one. */
static bool has_name(struct wg_bytes text, struct wg_bytes name) {
    const uint8_t *end = text.ptr + text.len;
    for (const uint8_t *at = text.ptr; end - at >= name.len; at++) {
        if (*at == name.ptr[0] && memcmp(at, name.ptr, name.len) == 0 &&
            (at + name.len == end || !isalnum(at[name.len]))) {
            return true;
        }
    }
    return false;
}

/* Whether another element may read the variable that an output mapping of `element` sets. */
static bool may_be_read(const struct wg_model *model, uint32_t element, struct wg_bytes target) {
    const uint8_t *dot = memchr(target.ptr, '.', target.len);
    struct wg_bytes name =
        dot == NULL ? target : wg_bytes_of(target.ptr, (size_t)(dot - target.ptr));
    for (uint32_t i = 0; i < model->count; i++) {
        struct wg_reader all = wg_model_values_of(model, i, WG_PROP_NAME).in;
        if (i != element && (wg_model_at(model, i).kind == WG_MODEL_CALL ||
                             has_name(wg_bytes_of(all.at, wg_reader_left(&all)), name))) {
            return true;
        }
    }
    return false;
}

/* Then no response of the element can influence what comes after it. */
static bool has_only_unread_outputs(const struct wg_model *model, uint32_t element) {
    struct wg_model_values targets = wg_model_values_of(model, element, WG_PROP_OUTPUT_TARGET);
    struct wg_bytes target = wg_model_next_value(&targets);
    bool has_outputs = target.len > 0;
    while (target.len > 0 && !may_be_read(model, element, target)) {
        target = wg_model_next_value(&targets);
    }
    return has_outputs && target.len == 0;
}

static void respond(struct walk *walk, uint32_t element) {
    struct wg_model_element e = wg_model_at(walk->model, element);
    for (uint32_t at = element; at != 0; at = wg_model_at(walk->model, at).scope) {
        fix(walk->plan, wg_model_property(walk->model, at, WG_PROP_ITEM));
    }
    if (walk->plan->guess->occasion == GUESS_RESPONSE) {
        if (walk->model->count > UNREAD_NODES_MAX && !walk->plan->guess->looks_far_ahead &&
            has_only_unread_outputs(walk->model, element)) {
            walk->nodes_left = UNREAD_NODES_MAX;
        }
        leave(walk, element);
    } else if (element != 0) {
        walk->left[element] = true;
        move_on(walk, &e);
    }
}

/* Of an answer to an element with output mappings, only what they read comes through. */
static void fix_unread(struct wg_feel *feel, struct plan *plan, struct wg_bytes goal) {
    const struct workload_guess *guess = plan->guess;
    const struct wg_feel_path *path = NULL;
    if (wg_model_property(guess->model, guess->element, WG_PROP_OUTPUT_SOURCE).len == 0 ||
        !wg_feel_reads(feel, goal, &path)) {
        return;
    }
    for (; path != NULL; path = path->next) {
        struct wg_bytes source;
        struct wg_model_values sources =
            wg_model_values_of(guess->model, guess->element, WG_PROP_OUTPUT_SOURCE);
        do {
            source = wg_model_next_value(&sources);
        } while (source.len > 0 && !mentions(source, path->names[0]));
        if (source.len == 0) {
            fix(plan, path->names[0]);
        }
    }
}

/* What may be anything comes last, when other goals have said what it should be. */
static struct wg_bytes solve(struct wg_feel *feel, struct plan *plan) {
    struct wg_feel_goal goals[GOALS_MAX];
    struct wg_feel_problem problem = {.goals = goals, .serial = plan->guess->serial};
    struct wg_bytes document;
    for (uint32_t round = 0; round < 2; round++) {
        for (uint32_t i = 0; i < plan->goal_count; i++) {
            if ((plan->goals[i].want == WG_FEEL_ANY) == (round == 1)) {
                goals[problem.goal_count++] = plan->goals[i];
            }
        }
    }
    for (uint32_t i = 0; i < plan->goal_count && plan->guess->occasion == GUESS_RESPONSE; i++) {
        fix_unread(feel, plan, goals[i].text);
    }
    problem.fixed = plan->fixed;
    problem.fixed_count = plan->fixed_count;
    return plan->goal_count > 0 && wg_feel_solve(feel, &problem, &plan->guess->scope, &document)
               ? document
               : wg_bytes_of(NULL, 0);
}

struct wg_bytes workload_guess(struct wg_feel *feel, const struct workload_guess *guess) {
    struct plan *plan = sim_must_alloc(sizeof *plan);
    plan->guess = guess;
    plan->feel = feel;
    plan->answers = guess->occasion == GUESS_RESPONSE || guess->occasion == GUESS_END_LISTENER;
    plan->filter = ALL_GOALS;
    plan->goal_count = plan->binding_count = plan->fixed_count = plan->calls = 0;
    plan->texts = wg_writer_on(plan->room, sizeof plan->room);
    for (uint32_t i = 0; i < guess->fixed_count; i++) {
        fix(plan, guess->fixed[i]);
    }
    fix(plan, wg_bytes_str("numberOfInstances"));
    fix(plan, wg_bytes_str("numberOfActiveInstances"));
    fix(plan, wg_bytes_str("numberOfCompletedInstances"));
    fix(plan, wg_bytes_str("loopCounter"));
    struct walk walk = new_walk(plan, guess->model, 0);
    if (plan->answers) {
        respond(&walk, guess->element);
    } else if (guess->occasion == GUESS_START_LISTENER) {
        prepare(&walk, guess->element);
    } else if (guess->occasion == GUESS_TOOL_CALL) {
        fix(plan, wg_bytes_str("toolCallResult"));
        call_tool(&walk, guess->element);
    } else {
        wish_properties(&walk, 0); /* the listeners of the process */
        enter(&walk, guess->element);
    }
    struct wg_bytes document = solve(feel, plan);
    free(walk.entered);
    free(plan);
    return document;
}
