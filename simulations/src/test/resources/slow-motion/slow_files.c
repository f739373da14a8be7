// Delays the reads and writes of chosen processes in chosen files. SlowFiles preloads this library.
//
// SLOW_FILES_RULE names a file that contains MILLISECONDS|PROCESS|PATH, as in SlowFiles.Rule.
// A delay ends early when that file is deleted. A delayed process keeps creating the file that
// SLOW_FILES_SIGN names. Signal handlers call write(), so everything here is safe in a handler.
#define _GNU_SOURCE
#include <errno.h>
#include <fcntl.h>
#include <poll.h>
#include <stdlib.h>
#include <string.h>
#include <sys/syscall.h>
#include <sys/types.h>

// unistd.h is left out, because it may define the functions below as inline functions or macros.
long syscall(long number, ...);

enum { TICK_MILLIS = 50, TEXT_BYTES = 512 };

static const char *rule_file;
static const char *sign_file;

// PostgreSQL later overwrites the environment with its process title.
__attribute__((constructor)) static void read_environment(void) {
  const char *rule = getenv("SLOW_FILES_RULE");
  const char *sign = getenv("SLOW_FILES_SIGN");
  if (rule != NULL && sign != NULL) {
    sign_file = strdup(sign);
    rule_file = strdup(rule);
  }
}

// Reads the start of a file, with spaces in place of NUL bytes.
static int read_text(const char *file, char *text) {
  long fd = syscall(SYS_openat, AT_FDCWD, file, O_RDONLY | O_CLOEXEC);
  if (fd < 0) return 0;
  long length = syscall(SYS_read, fd, text, TEXT_BYTES - 1);
  syscall(SYS_close, fd);
  if (length <= 0) return 0;
  for (long i = 0; i < length; i++) {
    if (text[i] == '\0') text[i] = ' ';
  }
  text[length] = '\0';
  return 1;
}

static int read_path(int fd, char *path) {
  char link[32] = "/proc/self/fd/";
  char *digit = link + strlen(link);
  for (int rest = fd; rest >= 10; rest /= 10) digit++;
  for (; digit[0] != '/'; digit--, fd /= 10) *digit = (char)('0' + fd % 10);
  long length = syscall(SYS_readlinkat, AT_FDCWD, link, path, TEXT_BYTES - 1);
  if (length <= 0) return 0;
  path[length] = '\0';
  return 1;
}

// Returns the delay that the rule asks for, or 0.
static int millis_for(int fd) {
  char rule[TEXT_BYTES], text[TEXT_BYTES];
  if (rule_file == NULL || fd < 0 || !read_text(rule_file, rule)) return 0;
  char *process = strchr(rule, '|');
  char *path = strrchr(rule, '|');
  if (process == path) return 0;
  *process++ = *path++ = '\0';
  if (!read_path(fd, text) || strstr(text, path) == NULL) return 0;
  if (!read_text("/proc/self/cmdline", text) || strstr(text, process) == NULL) return 0;
  return atoi(rule);
}

static void delay(int fd) {
  int saved = errno;
  for (int left = millis_for(fd); left > 0 && millis_for(fd) > 0; left -= TICK_MILLIS) {
    long sign = syscall(SYS_openat, AT_FDCWD, sign_file, O_RDONLY | O_CREAT | O_CLOEXEC, 0644);
    if (sign >= 0) syscall(SYS_close, sign);
    poll(NULL, 0, TICK_MILLIS);
  }
  errno = saved;
}

ssize_t read(int fd, void *bytes, size_t count) {
  delay(fd);
  return syscall(SYS_read, fd, bytes, count);
}

ssize_t write(int fd, const void *bytes, size_t count) {
  delay(fd);
  return syscall(SYS_write, fd, bytes, count);
}

ssize_t pread(int fd, void *bytes, size_t count, off_t offset) {
  delay(fd);
  return syscall(SYS_pread64, fd, bytes, count, offset);
}

ssize_t pwrite(int fd, const void *bytes, size_t count, off_t offset) {
  delay(fd);
  return syscall(SYS_pwrite64, fd, bytes, count, offset);
}

ssize_t pread64(int fd, void *bytes, size_t count, off_t offset) __attribute__((alias("pread")));

ssize_t pwrite64(int fd, const void *bytes, size_t count, off_t offset)
    __attribute__((alias("pwrite")));
