/* Text in XML files. */
#ifndef WG_REPORTS_XML_H
#define WG_REPORTS_XML_H

#include <stdio.h>

/* For an element or an attribute. `text` may be NULL, or invalid UTF-8. */
void wg_xml_text(const char *text, FILE *out);

#endif
