/* Writes the parts of a report card to standard output as they become known. */
#ifndef SIM_KIT_OUTPUT_H
#define SIM_KIT_OUTPUT_H

#include "sim/kit/summary/card.h"
#include "sim/kit/target/command.h"

/* Writes nothing if the sink was checked. */
void kit_output_unchecked_sink(const struct kit_command *command, const struct kit_card *card);
/* Without `has_text`, even --verbose names the case only in the summary. */
void kit_output_case(const struct kit_command *command, const struct kit_card *card,
                     const struct kit_case_result *result, bool has_text);
/* `page` is the path of the card's page. */
void kit_output_summary(const struct kit_command *command, const struct kit_card *card,
                        const char *page);
/* The summary and the closing line, as a file gets them. */
void kit_output_end(const struct kit_card *card, const char *page, FILE *out);
/* Ends the output of a card or a search in the command's format. Frees `fields`, which are those of
 * its JSON. */
void kit_output_overview(const struct kit_command *command, const struct wg_overview *summary,
                         json_t *fields, const char *closing_line);
/* Prints the headline of a failure that has just been seen, like progress. */
void kit_output_unconfirmed(const struct kit_naming *naming, const struct kit_case_result *result);

#endif
