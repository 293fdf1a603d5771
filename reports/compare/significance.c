/* See significance.h. Ranks are doubled, so that the mean rank of a tie is a whole number. */
#include "reports/compare/significance.h"

#include "sim/base/memory.h"

#include <math.h>
#include <stdlib.h>

#define EXACT_MAX 30u /* values in both samples; more are approximately normal */

struct ranking {
    uint64_t ranks[EXACT_MAX], sum_of_a;
    double ties; /* the sum of t^3 - t over groups of t equal values */
};

static double log_choose(double n, double k) {
    return lgamma(n + 1) - lgamma(k + 1) - lgamma(n - k + 1);
}

double wg_least_p(uint32_t a_count, uint32_t b_count) {
    return fmin(1, 2 * exp(-log_choose(a_count + b_count, a_count)));
}

static struct ranking rank(const uint64_t *a, uint32_t a_count, const uint64_t *b,
                           uint32_t b_count) {
    struct ranking ranking = {.sum_of_a = 0};
    for (uint64_t i = 0, j = 0; i < a_count || j < b_count;) {
        uint64_t value = j == b_count || (i < a_count && a[i] < b[j]) ? a[i] : b[j];
        uint64_t first = i + j, first_of_a = i;
        while (i < a_count && a[i] == value) {
            i++;
        }
        while (j < b_count && b[j] == value) {
            j++;
        }
        uint64_t end = i + j, doubled = first + end + 1;
        ranking.sum_of_a += (i - first_of_a) * doubled;
        ranking.ties += pow((double)(end - first), 3) - (double)(end - first);
        for (uint64_t k = first; k < end && k < EXACT_MAX; k++) {
            ranking.ranks[k] = doubled;
        }
    }
    return ranking;
}

/* Counts the ways in which `chosen` of the ranks give each sum. */
static double exact_p(const struct ranking *ranking, size_t chosen, size_t count) {
    size_t sums = count * (count + 1) + 1, reached = 0;
    double *ways = sim_must_zeros((chosen + 1) * sums * sizeof *ways);
    ways[0] = 1;
    for (size_t i = 0; i < count; reached += ranking->ranks[i++]) {
        for (size_t k = chosen <= i ? chosen : i + 1; k > 0 && k + count - i > chosen; k--) {
            for (size_t sum = 0; sum <= reached; sum++) {
                ways[k * sums + sum + ranking->ranks[i]] += ways[(k - 1) * sums + sum];
            }
        }
    }
    double below = 0, above = 0, all = 0;
    for (size_t sum = 0; sum < sums; sum++) {
        below += sum <= ranking->sum_of_a ? ways[chosen * sums + sum] : 0;
        above += sum >= ranking->sum_of_a ? ways[chosen * sums + sum] : 0;
        all += ways[chosen * sums + sum];
    }
    free(ways);
    return fmin(1, 2 * fmin(below, above) / all);
}

double wg_rank_sum_p(const uint64_t *a, uint32_t a_count, const uint64_t *b, uint32_t b_count) {
    if (a_count == 0 || b_count == 0 || (a[0] == b[b_count - 1] && b[0] == a[a_count - 1])) {
        return 1;
    }
    if (a[0] > b[b_count - 1] || b[0] > a[a_count - 1]) {
        return wg_least_p(a_count, b_count);
    }
    struct ranking ranking = rank(a, a_count, b, b_count);
    if (a_count + b_count <= EXACT_MAX) {
        return exact_p(&ranking, a_count, a_count + b_count);
    }
    double n = a_count + b_count;
    double variance = (double)a_count * b_count / 12 * (n + 1 - ranking.ties / (n * (n - 1)));
    double distance = fmax(0, fabs((double)ranking.sum_of_a - a_count * (n + 1)) / 2 - 0.5);
    return fmax(erfc(distance / sqrt(2 * variance)), wg_least_p(a_count, b_count));
}

double wg_sign_p(uint32_t rises, uint32_t falls) {
    double n = rises + falls, tail = 0;
    for (uint32_t k = 0; k <= rises && k <= falls; k++) {
        tail += exp(log_choose(n, k) - n * log(2));
    }
    return fmin(1, 2 * tail);
}
