/* Takes from a node what some hosts lack. tests/check hosts loads it with LD_PRELOAD, and names
 * the missing feature in HOST_LACKS. Only files below a folder "volume" are affected. */
#define _GNU_SOURCE
#include <errno.h>
#include <fcntl.h>
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/socket.h>
#include <sys/stat.h>
#include <sys/syscall.h>
#include <unistd.h>

static int lacks(const char *feature) {
  const char *missing = getenv("HOST_LACKS");
  return missing != NULL && strcmp(missing, feature) == 0;
}

static int is_on_volume(int fd) {
  char link[32], path[4096] = {0};
  snprintf(link, sizeof link, "/proc/self/fd/%d", fd);
  return readlink(link, path, sizeof path - 1) > 0 && strstr(path, "/volume") != NULL;
}

static long fail(int error) {
  errno = error;
  return -1;
}

int socket(int family, int type, int protocol) {
  return family == AF_INET6 && lacks("ipv6") ? fail(EAFNOSUPPORT) : syscall(SYS_socket, family, type, protocol);
}

int fsync(int fd) {
  struct stat file;
  int fails = lacks("fsync") && is_on_volume(fd) && fstat(fd, &file) == 0 && S_ISDIR(file.st_mode);
  return fails ? fail(EINVAL) : syscall(SYS_fsync, fd);
}

int fcntl(int fd, int command, ...) {
  va_list more;
  va_start(more, command);
  void *argument = va_arg(more, void *);
  va_end(more);
  int fails = command == F_SETLK && lacks("locks") && is_on_volume(fd);
  return fails ? fail(ENOLCK) : syscall(SYS_fcntl, fd, command, argument);
}

void *mmap(void *at, size_t bytes, int rights, int flags, int fd, off_t offset) {
  int fails = (flags & MAP_SHARED) && lacks("mmap") && is_on_volume(fd);
  return (void *)(fails ? fail(ENODEV) : syscall(SYS_mmap, at, bytes, rights, flags, fd, offset));
}

int fcntl64(int, int, ...) __attribute__((alias("fcntl")));
void *mmap64(void *, size_t, int, int, int, off64_t) __THROW __attribute__((alias("mmap")));
