/* Two-sided tests of whether two samples differ, which assume no distribution. */
#ifndef WG_REPORTS_COMPARE_SIGNIFICANCE_H
#define WG_REPORTS_COMPARE_SIGNIFICANCE_H

#include <stdint.h>

/* The p-value of the Mann-Whitney U test for two sorted samples, which may have ties. */
double wg_rank_sum_p(const uint64_t *a, uint32_t a_count, const uint64_t *b, uint32_t b_count);
/* The p-value of samples of these sizes that do not overlap. */
double wg_least_p(uint32_t a_count, uint32_t b_count);
/* The p-value of the sign test, from the numbers of pairs that rose and fell. */
double wg_sign_p(uint32_t rises, uint32_t falls);

#endif
