/* What the files of the hook share. */
#ifndef WG_FUZZ_HOOK_INTERPOSE_H
#define WG_FUZZ_HOOK_INTERPOSE_H

#include "exporters/fuzz-hook/hook.h"

#include <dlfcn.h>

#define EXPORTED __attribute__((visibility("default")))
#define CALLER ((uintptr_t)__builtin_return_address(0))

/* Declares `real`, the function that the enclosing one hides. Other libraries' constructors may run
 * before ours, so it is looked up at its first use. */
#define FIND_REAL(name)                                                                            \
    static __typeof__(name) *real;                                                                 \
    if (real == NULL) {                                                                            \
        *(void **)&real = dlsym(RTLD_NEXT, #name);                                                 \
    }

extern struct wg_fuzz_hook wg_hook __attribute__((visibility("hidden")));

static inline bool is_in_plugin(uintptr_t address) {
    return address >= wg_hook.start && address < wg_hook.end;
}

#endif
