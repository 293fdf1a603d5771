/* Preloaded into a server's programs if the user is not in /etc/passwd, as in many containers.
 * PostgreSQL looks up the user's name, although it is told which superuser to create. */
#include <pwd.h>
#include <unistd.h>

__attribute__((visibility("default"))) struct passwd *getpwuid(uid_t uid) {
    static char name[] = "waggle", none[] = "", root[] = "/";
    static struct passwd entry = {
        .pw_name = name, .pw_passwd = none, .pw_gecos = none, .pw_dir = root, .pw_shell = none};
    entry.pw_uid = uid;
    entry.pw_gid = getgid();
    return &entry;
}
