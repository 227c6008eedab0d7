// Preloaded into every process of a TestCopy: fci-copy, the server and its tools. It gives them a loopback address of
// their own, and lets the test's DiskMonitor see and delay their file operations.
#define _GNU_SOURCE
#undef _FORTIFY_SOURCE
#include <arpa/inet.h>
#include <errno.h>
#include <fcntl.h>
#include <limits.h>
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/shm.h>
#include <sys/syscall.h>
#include <sys/un.h>
#include <unistd.h>

static struct sockaddr_un monitor = {.sun_family = AF_UNIX};
static struct in_addr own_address;
static in_port_t group_port;
static char program[NAME_MAX];

// Servers overwrite their arguments and their environment with a process title.
__attribute__((constructor)) static void initialise(void) {
    snprintf(monitor.sun_path, sizeof monitor.sun_path, "%s", getenv("TEST_MONITOR"));
    snprintf(program, sizeof program, "%s", program_invocation_short_name);
    inet_aton(getenv("TEST_ADDRESS"), &own_address);
    group_port = htons(atoi(getenv("TEST_PORT")));
}

// Announces an operation and waits for permission. Without a monitor, it returns at once.
static int begin(const char *operation, const char *path, const char *target) {
    int saved = errno, connected;
    int connection = socket(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC, 0);
    do {
        connected = connect(connection, (struct sockaddr *) &monitor, sizeof monitor);
    } while (connected < 0 && errno == EINTR);
    char directory[PATH_MAX], line[4 * PATH_MAX];
    if (connected == 0 && getcwd(directory, sizeof directory)) {
        snprintf(line, sizeof line, "%s\t%s\t%s\t%s\t%s\n", program, operation, directory, path, target);
        send(connection, line, strlen(line), MSG_NOSIGNAL);
        while (read(connection, line, 1) < 0 && errno == EINTR) {}
    }
    errno = saved;
    return connection;
}

// The monitor permits no other operation until the connection ends.
static int end(int connection, int result) {
    int saved = errno;
    shutdown(connection, SHUT_RDWR);
    close(connection);
    errno = saved;
    return result;
}

#define STEP(operation, path, target, call) \
    ({ int connection = begin(operation, path, target); end(connection, call); })

int rename(const char *old, const char *to) { return STEP("RENAME", old, to, renameat(AT_FDCWD, old, AT_FDCWD, to)); }
int link(const char *old, const char *to) { return STEP("LINK", old, to, linkat(AT_FDCWD, old, AT_FDCWD, to, 0)); }
int unlink(const char *path) { return STEP("DELETE", path, path, unlinkat(AT_FDCWD, path, 0)); }
int rmdir(const char *path) { return STEP("DELETE", path, path, unlinkat(AT_FDCWD, path, AT_REMOVEDIR)); }
int mkdir(const char *path, mode_t mode) { return STEP("WRITE", path, path, mkdirat(AT_FDCWD, path, mode)); }
int chmod(const char *path, mode_t mode) { return STEP("CHMOD", path, path, fchmodat(AT_FDCWD, path, mode, 0)); }

int open(const char *path, int flags, ...) {
    va_list rest;
    va_start(rest, flags);
    mode_t mode = flags & O_CREAT ? va_arg(rest, mode_t) : 0;
    va_end(rest);
    return flags & (O_CREAT | O_TRUNC | O_WRONLY)
        ? STEP("WRITE", path, path, openat(AT_FDCWD, path, flags, mode))
        : openat(AT_FDCWD, path, flags, mode);
}
int open64(const char *path, int flags, ...) __attribute__((alias("open")));

// The page cache survives the tests' crashes, so waiting for the disk would only take time.
int fsync(int file) {
    char name[32], path[PATH_MAX] = "";
    snprintf(name, sizeof name, "/proc/self/fd/%d", file);
    return readlink(name, path, sizeof path - 1) < 0 ? -1 : STEP("SYNC", path, path, 0);
}
int fdatasync(int file) { return fsync(file); }

// The servers of a group all listen on the same port of "all addresses".
int bind(int file, const struct sockaddr *address, socklen_t length) {
    struct sockaddr_in own;
    if (address->sa_family == AF_INET6) {
        errno = EADDRNOTAVAIL;
        return -1;
    }
    if (address->sa_family == AF_INET) {
        memcpy(&own, address, sizeof own);
        own.sin_addr = own_address;
        address = (struct sockaddr *) &own;
    }
    return syscall(SYS_bind, file, address, length);
}

// Only the group's servers can be reached. A sealed Redis would otherwise try port 1 of the real host.
int connect(int file, const struct sockaddr *address, socklen_t length) {
    if (address->sa_family == AF_INET && ((const struct sockaddr_in *) address)->sin_port != group_port) {
        errno = ECONNREFUSED;
        return -1;
    }
    return syscall(SYS_connect, file, address, length);
}

// A killed server would leave its shared memory behind.
void *shmat(int id, const void *address, int flags) {
    void *memory = (void *) syscall(SYS_shmat, id, address, flags);
    struct shmid_ds status;
    if (memory != (void *) -1 && shmctl(id, IPC_STAT, &status) == 0 && status.shm_cpid == getpid()) {
        shmctl(id, IPC_RMID, NULL);
    }
    return memory;
}
