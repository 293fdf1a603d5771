/* Takes the callbacks of the plugin's instrumentation before libFuzzer gets them. Comparisons stay
 * here, where only the plugin's own are kept, and the program's mutator puts them into records. */
#include "exporters/fuzz-hook/interpose.h"

#include <link.h>
#include <string.h>

/* Declares a function before its definition, which only the sanitizers' headers would do. */
#define CALLBACK(name, ...)                                                                        \
    EXPORTED void name(__VA_ARGS__);                                                               \
    void name(__VA_ARGS__)

struct wg_fuzz_hook wg_hook;

struct wg_fuzz_hook *wg_fuzz_hook(void) {
    return &wg_hook;
}

EXPORTED size_t mutate(uint8_t *bytes, size_t len, size_t room,
                       unsigned seed) __asm__("LLVMFuzzerCustomMutator");
size_t mutate(uint8_t *bytes, size_t len, size_t room, unsigned seed) {
    return wg_hook.mutate(bytes, len, room, seed);
}

CALLBACK(__asan_on_error, void) {
    wg_hook.is_reporting = true;
}
CALLBACK(__ubsan_on_report, void) {
    wg_hook.is_reporting = true;
}

/* --- coverage --------------------------------------------------------------------------------- */

static int find_image(struct dl_phdr_info *image, size_t size, void *inside) {
    uintptr_t end = image->dlpi_addr;
    (void)size;
    for (int i = 0; i < image->dlpi_phnum; i++) {
        uintptr_t to = image->dlpi_addr + image->dlpi_phdr[i].p_vaddr + image->dlpi_phdr[i].p_memsz;
        end = to > end ? to : end;
    }
    if ((uintptr_t)inside < image->dlpi_addr || (uintptr_t)inside >= end) {
        return 0;
    }
    wg_hook.start = image->dlpi_addr;
    wg_hook.end = end;
    return 1;
}

void wg_fuzz_hook_find_plugin(void *inside) {
    dl_iterate_phdr(find_image, inside);
}

/* The plugin comes last, after any instrumented library that it needs. */
CALLBACK(__sanitizer_cov_8bit_counters_init, uint8_t *from, uint8_t *to) {
    FIND_REAL(__sanitizer_cov_8bit_counters_init)
    if (wg_hook.outage == NULL) {
        wg_hook.counters = from;
        wg_hook.edge_count = (size_t)(to - from);
        wg_fuzz_hook_find_plugin(from);
    }
    if (real != NULL) {
        real(from, to);
    }
}

CALLBACK(__sanitizer_cov_pcs_init, const uintptr_t *from, const uintptr_t *to) {
    FIND_REAL(__sanitizer_cov_pcs_init)
    if (wg_hook.outage == NULL) {
        wg_hook.edges = from;
    }
    if (real != NULL) {
        real(from, to);
    }
}

/* --- comparisons ------------------------------------------------------------------------------ */

/* Threads may garble a slot, which only makes a mutation useless. */
static struct wg_comparison *slot_for(uint64_t identity) {
    struct wg_comparisons *all = &wg_hook.comparisons;
    uint16_t index = (uint16_t)((identity * UINT64_C(0x9e3779b97f4a7c15) >> 40) % WG_COMPARISONS);
    if (all->slots[index].kind == WG_COMPARED_NOTHING) {
        all->used[all->used_count++ % WG_COMPARISONS] = index;
    }
    return &all->slots[index];
}

static void note_number(uint64_t identity, int64_t wanted, int64_t seen) {
    if (!wg_hook.is_active || wanted == seen) {
        return;
    }
    struct wg_comparison *slot = slot_for(identity);
    slot->kind = WG_COMPARED_NUMBER;
    slot->wanted.number = wanted;
    for (int i = 0; i < WG_SEEN_VALUES; i++) {
        if (slot->seen[i].number == seen && slot->seen_count > 0) {
            return;
        }
    }
    slot->seen[slot->seen_count++ % WG_SEEN_VALUES].number = seen;
}

/* Most comparisons with 0 are of results and flags. */
static void note_constant(uintptr_t site, int64_t wanted, int64_t seen) {
    if (wanted != 0) {
        note_number((site - wg_hook.start) ^ (uint64_t)wanted << 20, wanted, seen);
    }
}

/* Large values are usually addresses or positions. */
static void note_variables(uintptr_t site, int64_t one, int64_t other) {
    if (one == (int32_t)one && other == (int32_t)other) {
        note_number(site - wg_hook.start, other, one);
    }
}

CALLBACK(__sanitizer_cov_trace_const_cmp8, uint64_t a, uint64_t b) {
    note_constant(CALLER, (int64_t)a, (int64_t)b);
}
CALLBACK(__sanitizer_cov_trace_const_cmp4, uint32_t a, uint32_t b) {
    note_constant(CALLER, (int32_t)a, (int32_t)b);
}
CALLBACK(__sanitizer_cov_trace_const_cmp2, uint16_t a, uint16_t b) {
    note_constant(CALLER, a, b);
}
CALLBACK(__sanitizer_cov_trace_const_cmp1, uint8_t a, uint8_t b) {
    note_constant(CALLER, a, b);
}
CALLBACK(__sanitizer_cov_trace_cmp8, uint64_t a, uint64_t b) {
    note_variables(CALLER, (int64_t)a, (int64_t)b);
}
CALLBACK(__sanitizer_cov_trace_cmp4, uint32_t a, uint32_t b) {
    note_variables(CALLER, (int32_t)a, (int32_t)b);
}

/* `cases` has their number, their width, and then their values. */
CALLBACK(__sanitizer_cov_trace_switch, uint64_t value, const uint64_t *cases) {
    static uint64_t turn;
    if (cases[0] > 0) {
        note_constant(CALLER, (int64_t)cases[2 + turn++ % cases[0]], (int64_t)value);
    }
}

/* Returns a hash. It must call no function that a sanitizer reports to this file. */
static uint64_t copy_text(char *to, const char *from, size_t most) {
    uint64_t hash = 0;
    size_t len = 0;
    for (; len < most && len < WG_COMPARED_BYTES - 1 && from[len] != '\0'; len++) {
        hash = hash * 31 + (unsigned char)(to[len] = from[len]);
    }
    to[len] = '\0';
    return hash;
}

static void note_text(const char *wanted, size_t wanted_len, const char *seen, size_t seen_len) {
    union wg_compared copy;
    struct wg_comparison *slot = slot_for(copy_text(copy.text, wanted, wanted_len));
    slot->kind = WG_COMPARED_TEXT;
    slot->wanted = copy;
    if (seen != NULL) {
        copy_text(slot->seen[slot->seen_count++ % WG_SEEN_VALUES].text, seen, seen_len);
    }
}

/* A library may compare on the plugin's behalf. If neither side is one of the plugin's constants,
 * the second is more often the one that is looked for. */
static void note_texts(void *caller, const char *a, size_t a_len, const char *b, size_t b_len) {
    if (!wg_hook.is_active) {
        return;
    }
    if (is_in_plugin((uintptr_t)a)) {
        note_text(a, a_len, b, b_len);
    } else if (is_in_plugin((uintptr_t)b) || is_in_plugin((uintptr_t)caller)) {
        note_text(b, b_len, a, a_len);
    }
}

#define ON_COMPARISON(name)                                                                        \
    CALLBACK(__sanitizer_weak_hook_##name, void *caller, const char *a, const char *b,             \
             int order) {                                                                          \
        if (order != 0) {                                                                          \
            note_texts(caller, a, SIZE_MAX, b, SIZE_MAX);                                          \
        }                                                                                          \
    }
#define ON_BOUNDED_COMPARISON(name)                                                                \
    CALLBACK(__sanitizer_weak_hook_##name, void *caller, const char *a, const char *b, size_t len, \
             int order) {                                                                          \
        if (order != 0) {                                                                          \
            note_texts(caller, a, len, b, len);                                                    \
        }                                                                                          \
    }
#define ON_SEARCH(name)                                                                            \
    CALLBACK(__sanitizer_weak_hook_##name, void *caller, const char *a, const char *b,             \
             const char *found) {                                                                  \
        if (found == NULL) {                                                                       \
            note_texts(caller, a, SIZE_MAX, b, SIZE_MAX);                                          \
        }                                                                                          \
    }

ON_COMPARISON(strcmp)
ON_COMPARISON(strcasecmp)
ON_BOUNDED_COMPARISON(strncmp)
ON_BOUNDED_COMPARISON(strncasecmp)
ON_BOUNDED_COMPARISON(memcmp)
ON_SEARCH(strstr)
ON_SEARCH(strcasestr)

CALLBACK(__sanitizer_weak_hook_memmem, void *caller, const char *a, size_t a_len, const char *b,
         size_t b_len, const void *found) {
    if (found == NULL) {
        note_texts(caller, a, a_len, b, b_len);
    }
}

/* A name that is looked up in a hash table, or whose length is compared first, reaches no
 * comparison of texts. But it is measured. */
EXPORTED size_t strlen(const char *text) {
    FIND_REAL(strlen)
    if (is_in_plugin((uintptr_t)text) && wg_hook.is_active) {
        size_t len = real(text);
        if (len < WG_COMPARED_BYTES) {
            note_text(text, len, NULL, 0);
        }
        return len;
    }
    return real(text);
}
