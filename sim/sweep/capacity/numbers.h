/* Arithmetic on non-negative estimates, without the maths library. */
#ifndef SIM_CAPACITY_NUMBERS_H
#define SIM_CAPACITY_NUMBERS_H

#include <stdint.h>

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

#endif
