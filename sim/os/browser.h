/* Shows a page to a person who sits at this computer. */
#ifndef SIM_OS_BROWSER_H
#define SIM_OS_BROWSER_H

/* Opens the file with the desktop's browser if standard output is a terminal and there is a
 * display. It does not wait for the browser, and ignores errors. */
void sim_browser_open(const char *path);

#endif
