// Preloaded into a node. While the file that SYNC_DELAY_FILE names exists, each sync first waits for the milliseconds in it.
// If a word follows the number, only the files whose paths contain it are slow.
#define _GNU_SOURCE
#include <dlfcn.h>
#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <time.h>
#include <unistd.h>

static int has_in_path(int descriptor, const char *part) {
    char link[32], path[1024] = "";
    snprintf(link, sizeof link, "/proc/self/fd/%d", descriptor);
    return readlink(link, path, sizeof path - 1) > 0 && strstr(path, part);
}

static int sync_late(const char *function, int descriptor) {
    FILE *file = fopen(getenv("SYNC_DELAY_FILE"), "re");
    if (file) {
        long ms;
        char part[64] = "";
        if (fscanf(file, "%ld %63s", &ms, part) < 1 || !has_in_path(descriptor, part)) ms = 0;
        fclose(file);
        struct timespec left = {ms / 1000, ms % 1000 * 1000000};
        while (nanosleep(&left, &left) && errno == EINTR) {}
    }
    return ((int (*)(int))dlsym(RTLD_NEXT, function))(descriptor);
}

int fsync(int descriptor) { return sync_late("fsync", descriptor); }
int syncfs(int descriptor) { return sync_late("syncfs", descriptor); }
int fdatasync(int descriptor) { return sync_late("fdatasync", descriptor); }
