// Preloaded into a node. While the file that SYNC_DELAY_FILE names exists, each sync first waits for the milliseconds in it.
#define _GNU_SOURCE
#include <dlfcn.h>
#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <time.h>

static int sync_late(const char *function, int descriptor) {
    FILE *file = fopen(getenv("SYNC_DELAY_FILE"), "re");
    if (file) {
        long ms;
        if (fscanf(file, "%ld", &ms) != 1) ms = 0;
        fclose(file);
        struct timespec left = {ms / 1000, ms % 1000 * 1000000};
        while (nanosleep(&left, &left) && errno == EINTR) {}
    }
    return ((int (*)(int))dlsym(RTLD_NEXT, function))(descriptor);
}

int fsync(int descriptor) { return sync_late("fsync", descriptor); }
int syncfs(int descriptor) { return sync_late("syncfs", descriptor); }
int fdatasync(int descriptor) { return sync_late("fdatasync", descriptor); }
