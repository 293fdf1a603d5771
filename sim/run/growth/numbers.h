/* Arithmetic on non-negative estimates, without the maths library. */
#ifndef SIM_CAPACITY_NUMBERS_H
#define SIM_CAPACITY_NUMBERS_H

#include <stdint.h>

/* Values that are not quantities; all real ones are 0 or more. */
#define CAPACITY_UNKNOWN (-1.0)
#define CAPACITY_NEVER (-2.0) /* it does not happen, or it has no bound */

static inline double least(double a, double b) {
    return a < b ? a : b;
}

static inline double most(double a, double b) {
    return a > b ? a : b;
}

static inline double round_down(double x) {
    return x < 0x1p62 ? (double)(uint64_t)most(0, x) : x;
}

static inline double round_up(double x) {
    return round_down(x) < x ? round_down(x) + 1 : round_down(x);
}

static inline double fraction(double x) {
    return x - round_down(x);
}

static inline double square_root(double x) {
    double root = most(1, x);
    while (root * root > 1.001 * x + 1e-9) {
        root = (root + x / root) / 2;
    }
    return root;
}

static inline double in_seconds(int64_t ns) {
    return (double)ns / 1e9;
}

#endif
