/* `_source`: which members of a document a response shows. */
#include "exporters/common/json_scan.h"
#include "sim/sinks/search/engine.h"

struct filter {
    text_view includes, excludes;
    struct text path;
    struct text *out;
};

static bool is_listed(text_view patterns, const struct text *path) {
    for (struct scan pattern = scan_items(patterns); scan_next(&pattern);) {
        if (search_name_fits(scan_text(pattern.value), text_all(path))) {
            return true;
        }
    }
    return false;
}

/* Returns whether anything of the value is to be shown. */
static bool put_value(struct filter *filter, text_view value, bool is_included) {
    struct text *out = filter->out;
    bool is_array = scan_begins(value, '['), any = false;
    size_t path_len = filter->path.len;
    if (!is_array && !scan_begins(value, '{')) {
        text_put(out, value);
        return is_included;
    }
    text_add(out, is_array ? "[" : "{");
    for (struct scan part = is_array ? scan_items(value) : scan_members(value); scan_next(&part);) {
        size_t before = out->len;
        text_comma(out);
        if (!is_array) {
            text_add(&filter->path, path_len == 0 ? "" : ".");
            text_put(&filter->path, part.name);
            text_format(out, "\"%.*s\":", TEXT_ARG(part.name));
        }
        bool is_shown = !is_listed(filter->excludes, &filter->path) &&
                        put_value(filter, part.value,
                                  is_included || is_listed(filter->includes, &filter->path));
        out->len = is_shown ? out->len : before;
        any = any || is_shown;
        filter->path.len = path_len;
    }
    text_add(out, is_array ? "]" : "}");
    return any || is_included;
}

void search_put_source(struct text *out, text_view source, text_view fields) {
    if (fields.len == 0 || text_is(fields, "true")) {
        text_put(out, source);
        return;
    }
    struct filter filter = {.includes =
                                scan_begins(fields, '{') ? scan_get(fields, "includes") : fields,
                            .excludes = scan_get(fields, "excludes"),
                            .out = out};
    struct scan first = scan_items(filter.includes);
    put_value(&filter, source, !scan_next(&first));
    text_free(&filter.path);
}

static void put_names(struct text *out, text_view names) {
    text_add(out, "[");
    while (names.len > 0) {
        text_view name = text_cut(&names, ',');
        text_comma(out);
        text_format(out, "\"%.*s\"", TEXT_ARG(name));
    }
    text_add(out, "]");
}

text_view search_source_parameters(const struct search_call *call) {
    text_view source = search_parameter(call, "_source");
    text_view includes = search_parameter(call, "_source_includes");
    text_view excludes = search_parameter(call, "_source_excludes");
    includes = includes.len > 0 || text_is(source, "true") ? includes : source;
    if (text_is(source, "false") || includes.len + excludes.len == 0) {
        return source;
    }
    struct text *json = &call->engine->scratch;
    json->len = 0;
    text_add(json, "{\"includes\":");
    put_names(json, includes);
    text_add(json, ",\"excludes\":");
    put_names(json, excludes);
    text_add(json, "}");
    return text_all(json);
}
