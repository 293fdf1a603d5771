/* The table of URL parameters (url_parameters.h). Clients spell one name in many ways, such as
 * sslMode, ssl-mode and ssl_mode, so only letters and digits are compared, in lower case. */
#include "sim/sinks/database/url_parameters.h"

#include "sim/base/text.h"

#include <ctype.h>
#include <fnmatch.h>

#define OFF "false 0 no off disable disabled"
#define OPTIONAL OFF " allow prefer preferred"

/* The first row that matches applies. Lists are separated by spaces, and `*` is any text. */
static const struct rule {
    const char *servers, *names;
    enum sim_db_meaning meaning;
    const char *harmless_values;
} rules[] = {
    {"*", "user username", SIM_DB_NAMES_USER, ""},
    {"*", "password", SIM_DB_NAMES_PASSWORD, ""},
    {"postgresql mysql redis", "db dbname database databasename pgdbname", SIM_DB_NAMES_DATABASE,
     ""},

    {"*", "host hostaddr hostname address addr port path socket unixsocket* socketpath",
     SIM_DB_NAMES_SERVER, ""},
    {"*", "socketfactory* cloudsqlinstance proxyhost socksproxyhost", SIM_DB_NAMES_SERVER, ""},
    {"postgresql", "pghost pgport servername portnumber service servicefile", SIM_DB_NAMES_SERVER,
     ""},
    {"mysql", "localsocket pipe namedpipe* sharedmemory propertiestransform", SIM_DB_NAMES_SERVER,
     ""},
    {"mysql", "readdefault* optionfiles dnssrv", SIM_DB_NAMES_SERVER, OFF},
    {"mysql", "protocol", SIM_DB_NAMES_SERVER, "tcp"},
    {"redis", "sentinel* mastername", SIM_DB_NAMES_SERVER, ""},
    {"mongodb", "srv* loadbalanced", SIM_DB_NAMES_SERVER, OFF},
    {"kafka", "bootstrapservers metadatabrokerlist", SIM_DB_NAMES_SERVER, ""},

    /* These only configure TLS in case it is used. */
    {"postgresql",
     "sslcert sslkey sslpassword* sslcrl* sslsni sslcompression ssl*version "
     "sslfactory* sslhostnameverifier sslresponsetimeout",
     SIM_DB_HARMLESS, ""},
    {"mysql", "ssldisabled tlsversion* tlsciphersuites", SIM_DB_HARMLESS, ""},

    {"postgresql", "sslnegotiation", SIM_DB_DEMANDS_TLS, "postgres"},
    {"postgresql", "gssencmode channelbinding", SIM_DB_DEMANDS_TLS, OPTIONAL},
    {"mysql", "verifyservercertificate", SIM_DB_DEMANDS_TLS, OFF},
    {"kafka", "securityprotocol", SIM_DB_DEMANDS_TLS, "plaintext saslplaintext"},
    {"*", "ssl* *ssl tls* *tls", SIM_DB_DEMANDS_TLS, OPTIONAL}};

static bool matches(const char *patterns, const char *written) {
    struct text word = {0}, pattern = {0};
    bool found = false;
    for (; *written != '\0'; written++) {
        if (isalnum((unsigned char)*written)) {
            text_put(&word, (text_view){written, 1});
        }
    }
    for (text_view rest = text_of(patterns); rest.len > 0 && !found; pattern.len = 0) {
        text_put(&pattern, text_cut(&rest, ' '));
        found = fnmatch(text_terminate(&pattern), text_terminate(&word), FNM_CASEFOLD) == 0;
    }
    text_free(&word);
    text_free(&pattern);
    return found;
}

enum sim_db_meaning sim_db_meaning_of(const struct sim_db_server *server, const char *name,
                                      const char *value) {
    for (size_t i = 0; i < sizeof rules / sizeof rules[0]; i++) {
        if (matches(rules[i].servers, server->name) && matches(rules[i].names, name)) {
            return matches(rules[i].harmless_values, value) ? SIM_DB_HARMLESS : rules[i].meaning;
        }
    }
    return SIM_DB_HARMLESS;
}
