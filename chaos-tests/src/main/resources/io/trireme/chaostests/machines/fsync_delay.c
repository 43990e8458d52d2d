/* Waits before each fsync for as many milliseconds as the file that TRIREME_TEST_FSYNC_MILLIS names says.
   A change also applies to the calls that are waiting. With a negative number, fsync fails with EIO. */
#define _GNU_SOURCE
#include <errno.h>
#include <fcntl.h>
#include <stdlib.h>
#include <sys/syscall.h>
#include <time.h>
#include <unistd.h>

static long delay_millis(void) {
    const char *path = getenv("TRIREME_TEST_FSYNC_MILLIS");
    char text[16] = {0};
    int file = path ? open(path, O_RDONLY | O_CLOEXEC) : -1;
    if (file < 0) return 0;
    ssize_t length = read(file, text, sizeof text - 1);
    close(file);
    return length > 0 ? atol(text) : 0;
}

static int delayed(long call, int file) {
    long millis, waited = 0;
    while ((millis = delay_millis()) > waited) {
        long step = millis - waited < 100 ? millis - waited : 100;
        struct timespec left = {0, step * 1000000};
        while (nanosleep(&left, &left) != 0) { }
        waited += step;
    }
    if (millis < 0) {
        errno = EIO;
        return -1;
    }
    return (int) syscall(call, file);
}

int fsync(int file) {
    return delayed(SYS_fsync, file);
}

int fdatasync(int file) {
    return delayed(SYS_fdatasync, file);
}
