/* A correct exporter as a program, which is held up at its first record in the way that its
 * argument names. One writes a number to the file that follows. */
#define _DEFAULT_SOURCE
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/resource.h>
#include <time.h>
#include <unistd.h>

static void write_number(const char *path, long number) {
    FILE *file = fopen(path, "w");
    if (file != nullptr) {
        fprintf(file, "%ld\n", number);
        fclose(file);
    }
}

static void stop_for_two_seconds() {
    timer_t timer;
    struct sigevent event = {.sigev_notify = SIGEV_SIGNAL, .sigev_signo = SIGCONT};
    struct itimerspec times = {.it_value.tv_sec = 2, .it_interval.tv_sec = 2};
    if (timer_create(CLOCK_MONOTONIC, &event, &timer) != 0 ||
        timer_settime(timer, 0, &times, nullptr) != 0) {
        abort();
    }
    raise(SIGSTOP);
    timer_delete(timer);
}

static void halt(const char *how, const char *path) {
    struct rlimit files;
    if (strcmp(how, "stops") == 0) {
        raise(SIGSTOP);
    } else if (strcmp(how, "stops-for-a-while") == 0) {
        stop_for_two_seconds();
    } else if (strcmp(how, "sleeps") == 0) {
        pause();
    } else if (strcmp(how, "is-killed") == 0) {
        raise(SIGKILL);
    } else if (strcmp(how, "aborts") == 0) {
        abort();
    } else if (strcmp(how, "tells-limit") == 0 && getrlimit(RLIMIT_NOFILE, &files) == 0) {
        write_number(path, (long)files.rlim_cur);
    }
}

static long long number_after(const char *line, const char *key) {
    return strtoll(strstr(line, key) + strlen(key), nullptr, 10);
}

int main(int, char **arguments) {
    char *line = nullptr;
    const char *how = arguments[1];
    for (size_t room = 0; getline(&line, &room, stdin) > 0; fflush(stdout)) {
        printf("{\"call\":%lld,\"result\":\"ok\",\"actions\":[", number_after(line, "\"call\":"));
        if (strstr(line, "\"do\":\"export\"") != nullptr) {
            long long position = number_after(line, "\"position\":");
            halt(how, arguments[2]);
            how = "";
            printf("{\"do\":\"put\",\"position\":%lld,\"document\":\"{}\"},{\"do\":\"flush\"},"
                   "{\"do\":\"ack\",\"position\":%lld}",
                   position, position);
        }
        puts("]}");
    }
    free(line);
}
