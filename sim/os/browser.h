/* Shows a page to a person who sits at this computer. */
#ifndef SIM_OS_BROWSER_H
#define SIM_OS_BROWSER_H

/* Opens the file with the desktop's browser if standard output is a terminal, there is a display,
 * and CI is not set. It does not wait for the browser, and ignores errors. */
void sim_browser_open(const char *path);

#endif
