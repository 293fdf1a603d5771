/* A stack is entered once by setcontext and from then on by _longjmp: swapcontext would ask the
 * kernel for the signal mask twice for every record. */
#undef _FORTIFY_SOURCE /* its longjmp takes another stack for a damaged one */
#define _GNU_SOURCE    /* MAP_STACK */
#include "sim/exporter_host/call_stack.h"
#include "sim/base/memory.h"

#include <setjmp.h>
#include <stdlib.h>
#include <sys/mman.h>
#include <ucontext.h>

/* AddressSanitizer must be told of each switch, also if only a plugin brings its runtime. */
#define WEAK __attribute__((weak))
/* NOLINTBEGIN(readability-identifier-naming): the runtime has chosen these names */
WEAK void __sanitizer_start_switch_fiber(void **fake, const void *bottom, size_t bytes);
WEAK void __sanitizer_finish_switch_fiber(void *fake, const void **bottom, size_t *bytes);
WEAK void __asan_unpoison_memory_region(const volatile void *memory, size_t bytes);
/* NOLINTEND(readability-identifier-naming) */
#define IF_LOADED(function, ...) (function != NULL ? function(__VA_ARGS__) : (void)0)
#define LEAVING(own, to)                                                                           \
    IF_LOADED(__sanitizer_start_switch_fiber, &(own)->fake, (to)->bottom, (to)->bytes)
#define ARRIVED(own, from)                                                                         \
    IF_LOADED(__sanitizer_finish_switch_fiber, (own)->fake, &(from)->bottom, &(from)->bytes)
#define CLEAN(memory, bytes) IF_LOADED(__asan_unpoison_memory_region, memory, bytes)

/* As much as a main thread has; pages that nobody touches cost nothing. */
#define STACK_BYTES ((size_t)8 << 20)
#define GUARD_BYTES ((size_t)256 << 10)

struct side {
    jmp_buf place;
    const void *bottom; /* this and the rest: for the address sanitizer */
    size_t bytes;
    void *fake;
};

struct sim_call_stack {
    struct side inside, outside;
    char *memory;
    void (*function)(void *); /* NULL = it has returned */
    void *argument;
};

static struct sim_call_stack *starting; /* makecontext hands over no pointer */

static void __attribute__((noinline)) change(struct side *own, struct side *other) {
    if (_setjmp(own->place) == 0) {
        LEAVING(own, other);
        _longjmp(other->place, 1);
    }
    ARRIVED(own, other);
}

void sim_call_stack_wait(struct sim_call_stack *stack) { change(&stack->inside, &stack->outside); }

static void serve_calls(void) {
    struct sim_call_stack *stack = starting;
    ARRIVED(&stack->inside, &stack->outside);
    for (;;) {
        stack->function = NULL;
        sim_call_stack_wait(stack);
        stack->function(stack->argument);
    }
}

static void __attribute__((noinline)) enter_first(void) {
    ucontext_t context;
    getcontext(&context);
    context.uc_stack = (stack_t){.ss_sp = starting->memory + GUARD_BYTES, .ss_size = STACK_BYTES};
    context.uc_link = NULL;
    makecontext(&context, serve_calls, 0);
    if (_setjmp(starting->outside.place) == 0) {
        LEAVING(&starting->outside, &starting->inside);
        setcontext(&context);
    }
    ARRIVED(&starting->outside, &starting->inside);
}

struct sim_call_stack *sim_call_stack_new(void) {
    struct sim_call_stack *stack = calloc(1, sizeof *stack);
    char *memory = mmap(NULL, GUARD_BYTES + STACK_BYTES, PROT_READ | PROT_WRITE,
                        MAP_PRIVATE | MAP_ANONYMOUS | MAP_NORESERVE | MAP_STACK, -1, 0);
    if (stack == NULL || memory == MAP_FAILED || mprotect(memory, GUARD_BYTES, PROT_NONE) != 0) {
        sim_out_of_memory();
    }
    stack->memory = memory;
    stack->inside.bottom = memory + GUARD_BYTES;
    stack->inside.bytes = STACK_BYTES;
    starting = stack;
    enter_first();
    return stack;
}

void sim_call_stack_free(struct sim_call_stack *stack) {
    if (stack != NULL) {
        CLEAN(stack->memory + GUARD_BYTES, STACK_BYTES);
        munmap(stack->memory, GUARD_BYTES + STACK_BYTES);
        free(stack);
    }
}

bool sim_call_stack_resume(struct sim_call_stack *stack) {
    change(&stack->outside, &stack->inside);
    return stack->function == NULL;
}

bool sim_call_stack_run(struct sim_call_stack *stack, void (*function)(void *), void *argument) {
    stack->function = function;
    stack->argument = argument;
    return sim_call_stack_resume(stack);
}
