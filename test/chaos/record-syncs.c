/*
 * An LD_PRELOAD library that records what a process has made durable. See disk.ts.
 *
 * $SYNC_RECORDS/DEVICE/INODE holds a file's synced bytes, or a line "INODE MODE NAME" for each synced entry of a
 * directory. Syncs on a device without such a directory are not recorded.
 *
 * If the file $POWER_CUT holds "COUNT:TEXT", the process is killed in sync number COUNT after it has printed TEXT.
 */
#define _GNU_SOURCE
#include <dirent.h>
#include <fcntl.h>
#include <limits.h>
#include <pthread.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/sendfile.h>
#include <sys/stat.h>
#include <sys/syscall.h>
#include <unistd.h>

constexpr off_t WHOLE_FILE = -1;

static pthread_mutex_t lock = PTHREAD_MUTEX_INITIALIZER;
static _Atomic int syncs_until_cut;

static void start_countdown_if_due(const void *printed, size_t length) {
  const char *path = getenv("POWER_CUT");
  FILE *file = path == nullptr || syncs_until_cut > 0 ? nullptr : fopen(path, "re");
  if (file == nullptr) return;
  int count;
  char text[100] = "";
  if (fscanf(file, "%d:%99[^\n]", &count, text) >= 1 && memmem(printed, length, text, strlen(text)) != nullptr)
    syncs_until_cut = count;
  fclose(file);
}

static void record_directory(const char *source, const char *record) {
  char temporary[PATH_MAX + sizeof ".new"];
  sprintf(temporary, "%s.new", record);
  FILE *out = fopen(temporary, "we");
  if (out == nullptr) return;
  DIR *directory = opendir(source);
  struct stat it;
  for (struct dirent *entry; (entry = readdir(directory)) != nullptr;) {
    const char *name = entry->d_name;
    if (strcmp(name, ".") == 0 || strcmp(name, "..") == 0) continue;
    if (fstatat(dirfd(directory), name, &it, AT_SYMLINK_NOFOLLOW) == 0)
      fprintf(out, "%lu %u %s\n", it.st_ino, it.st_mode, name);
  }
  closedir(directory);
  fclose(out);
  rename(temporary, record);
}

static void record_bytes(int fd, const char *source, const char *record, off_t from, off_t to) {
  int out = open(record, O_WRONLY | O_CREAT | O_CLOEXEC, 0600);
  if (out < 0) return;
  // Closing a second descriptor would release SQLite's locks, so only a write-only file is opened again.
  int in = (fcntl(fd, F_GETFL) & O_ACCMODE) == O_WRONLY ? open(source, O_RDONLY | O_CLOEXEC) : fd;
  lseek(out, from, SEEK_SET);
  while (from < to && sendfile(out, in, &from, to - from) > 0) {}
  if (in != fd) close(in);
  close(out);
}

static void record_sync(int fd, off_t from, off_t length) {
  struct stat it;
  char source[PATH_MAX], record[PATH_MAX];
  pthread_mutex_lock(&lock);
  start_countdown_if_due("", 0);
  if (syncs_until_cut > 0 && --syncs_until_cut == 0) raise(SIGKILL);
  fstat(fd, &it);
  snprintf(source, sizeof source, "/proc/self/fd/%d", fd);
  snprintf(record, sizeof record, "%s/%lu/%lu", getenv("SYNC_RECORDS"), it.st_dev, it.st_ino);
  if (S_ISDIR(it.st_mode)) {
    record_directory(source, record);
  } else if (length == WHOLE_FILE) {
    record_bytes(fd, source, record, 0, it.st_size);
    truncate(record, it.st_size);
  } else {
    record_bytes(fd, source, record, from, from + length);
  }
  pthread_mutex_unlock(&lock);
}

int fsync(int fd) {
  int result = syscall(SYS_fsync, fd);
  if (result == 0) record_sync(fd, 0, WHOLE_FILE);
  return result;
}

int fdatasync(int fd) {
  return fsync(fd);
}

ssize_t pwrite64(int fd, const void *bytes, size_t length, off64_t position) {
  ssize_t count = syscall(SYS_pwrite64, fd, bytes, length, position);
  if (count > 0 && (fcntl(fd, F_GETFL) & O_DSYNC) != 0) record_sync(fd, position, count);
  return count;
}

ssize_t write(int fd, const void *bytes, size_t length) {
  if (fd == STDOUT_FILENO || fd == STDERR_FILENO) start_countdown_if_due(bytes, length);
  return syscall(SYS_write, fd, bytes, length);
}
