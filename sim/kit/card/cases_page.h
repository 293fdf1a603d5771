/* The manual's page of test cases, written from their rows. */
#ifndef SIM_KIT_CASES_PAGE_H
#define SIM_KIT_CASES_PAGE_H

#include <stdio.h>

void kit_cases_page(FILE *out);

#endif
