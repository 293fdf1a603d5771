/* See setup.h. Scenarios that differ in their cluster, load or exporters get a sentence each. */
#include "reports/html/setup.h"

#include "reports/html/html.h"

#include <string.h>

#define SETUPS_SHOWN 3u
#define SCENARIOS_READ 256u

struct setups {
    struct wg_phrase sentences[SETUPS_SHOWN];
    const char *scenarios[SETUPS_SHOWN]; /* the first that has each */
    uint32_t count;
    bool has_more;
};

static void add_setup(struct setups *all, const char *scenario, struct wg_phrase sentence) {
    for (uint32_t i = 0; i < all->count; i++) {
        if (strcmp(all->sentences[i].text, sentence.text) == 0) {
            return;
        }
    }
    all->has_more = all->count == SETUPS_SHOWN;
    if (!all->has_more) {
        all->scenarios[all->count] = scenario;
        all->sentences[all->count++] = sentence;
    }
}

static struct wg_phrase sentence_of(const struct wg_page *page, struct wg_runs own) {
    if (own.count > 1 && own.all->drawn) {
        return wg_phrase("Simulations of Camunda in which each seed draws its own scenario.");
    }
    struct wg_phrase text = page->setup_of(page->ctx, own.all);
    return text.text[0] != '\0'
               ? text
               : wg_phrase("A simulation of Camunda; the results do not include its scenario.");
}

void wg_put_setup(const struct wg_page *page, const char *subject, FILE *out) {
    struct setups all = {.count = 0};
    for (uint32_t i = 0, read = 0; i < page->runs.count && !all.has_more; read++) {
        struct wg_runs own = wg_runs_of(page->runs, page->runs.all[i].scenario);
        add_setup(&all, own.all->scenario, sentence_of(page, own));
        i += own.count;
        all.has_more |= read == SCENARIOS_READ;
    }
    for (uint32_t i = 0; i < all.count; i++) {
        const char *scenario = all.count > 1 ? all.scenarios[i] : "";
        bool has_both = subject[0] != '\0' && scenario[0] != '\0';
        bool has_any = subject[0] != '\0' || scenario[0] != '\0';
        wg_html(out, "<p class=\"setup\">%s%s%s%s%-s%s</p>\n", subject, has_both ? ", " : "",
                scenario, has_any ? ": " : "", wg_html_glued(all.sentences[i].text).text,
                all.has_more && i + 1 == all.count ? " Further scenarios may differ." : "");
    }
}
