// Recognizes the attempts of a confined process to reach something outside its run.
//
// A confined process sees the machine's files on read-only mounts. The caller of these functions must see the same
// mounts, so that it can try a path itself.
#include "isolation.h"

#include <errno.h>
#include <fcntl.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/param.h>
#include <sys/stat.h>
#include <sys/statvfs.h>
#include <sys/syscall.h>
#include <sys/uio.h>
#include <unistd.h>

const ChangingCall changing_calls[CHANGING_CALL_COUNT] = {
    {SYS_openat, CHANGE_OPEN, .has_folder = true},     {SYS_open, CHANGE_OPEN, .has_folder = false},
    {SYS_creat, CHANGE_CONTENT, .has_folder = false},  {SYS_truncate, CHANGE_CONTENT, .has_folder = false},
    {SYS_mkdirat, CHANGE_CREATE, .has_folder = true},  {SYS_mkdir, CHANGE_CREATE, .has_folder = false},
    {SYS_unlinkat, CHANGE_REMOVE, .has_folder = true}, {SYS_unlink, CHANGE_REMOVE, .has_folder = false},
    {SYS_rmdir, CHANGE_REMOVE, .has_folder = false},   {SYS_renameat2, CHANGE_REMOVE, .has_folder = true},
    {SYS_renameat, CHANGE_REMOVE, .has_folder = true}, {SYS_rename, CHANGE_REMOVE, .has_folder = false},
};

size_t outside_read(pid_t pid, uint64_t address, void *bytes, size_t length) {
  // process_vm_readv transfers each iovec wholly or not at all, so split the read at the page boundary.
  const size_t first = MIN(length, MIN_PAGE_BYTES - address % MIN_PAGE_BYTES);
  const struct iovec parts[] = {{(void *)address, first}, {(void *)(address + first), length - first}};
  const ssize_t count = process_vm_readv(pid, &(struct iovec){bytes, length}, 1, parts, COUNT(parts), 0);
  return count < 0 ? 0 : (size_t)count;
}

// Makes `name` absolute. `folder` is a descriptor of the process, or AT_FDCWD.
static bool locate(pid_t pid, int folder, const char *name, char path[PATH_MAX]) {
  ssize_t length = 0;
  if (name[0] != '/') {
    char link[64];
    snprintf(link, sizeof link, folder == AT_FDCWD ? "/proc/%d/cwd" : "/proc/%d/fd/%d", pid, folder);
    length = readlink(link, path, PATH_MAX - 1);
    if (length < 0) return false;
    path[length++] = '/';
  }
  return snprintf(path + length, PATH_MAX - length, "%s", name) < PATH_MAX - length;
}

// Linux checks the permissions first, so this is false if the write would also fail without the confinement.
static bool is_protected(const char *path) { return access(path, W_OK) != 0 && errno == EROFS; }

static bool is_in_protected_folder(const char *path) {
  char folder[PATH_MAX];
  snprintf(folder, sizeof folder, "%.*s/", (int)(strrchr(path, '/') - path), path);
  return is_protected(folder);
}

bool outside_find_write(pid_t pid, long number, const uint64_t arguments[], char path[PATH_MAX]) {
  const ChangingCall *call = changing_calls;
  while (call < changing_calls + CHANGING_CALL_COUNT && call->number != number) call++;
  if (call == changing_calls + CHANGING_CALL_COUNT) return false;
  const uint64_t flags = call->change == CHANGE_OPEN ? arguments[call->has_folder + 1] : O_WRONLY | O_CREAT;
  if (!(flags & CHANGING_FLAGS)) return false;
  char name[PATH_MAX];
  name[outside_read(pid, arguments[call->has_folder], name, sizeof name - 1)] = '\0';
  if (name[0] == '\0' || !locate(pid, call->has_folder ? (int)arguments[0] : AT_FDCWD, name, path)) return false;
  struct stat status;
  if (lstat(path, &status) != 0)
    return call->change != CHANGE_REMOVE && flags & O_CREAT && is_in_protected_folder(path);
  if (call->change == CHANGE_REMOVE) return is_in_protected_folder(path);
  return call->change != CHANGE_CREATE && is_protected(path);
}

// The C library asks these services for the names of users and hosts. Without them, a user from a directory service
// such as LDAP would have no name.
static bool is_name_service(const char *path) {
  static const char *const folders[] = {"/run/nscd/", "/run/systemd/userdb/", "/run/systemd/resolve/",
                                        "/var/lib/sss/pipes/"};
  for (size_t i = 0; i < COUNT(folders); i++)
    if (strncmp(path, folders[i], strlen(folders[i])) == 0) return true;
  return false;
}

bool outside_find_socket(pid_t pid, const struct sockaddr_un *address, char path[PATH_MAX]) {
  char name[sizeof address->sun_path + 1] = {0};
  memcpy(name, address->sun_path, sizeof address->sun_path);
  char given[PATH_MAX];
  struct stat status;
  struct statvfs mount;
  if (name[0] == '\0' || !locate(pid, AT_FDCWD, name, given) || realpath(given, path) == NULL ||
      stat(path, &status) != 0 || !S_ISSOCK(status.st_mode) || statvfs(path, &mount) != 0)
    return false;
  return (mount.f_flag & ST_RDONLY || temporary_is_from_machine(path)) && !is_name_service(path);
}

bool outside_find_host(const unsigned char *query, size_t length, char name[NAME_MAX + 1]) {
  // RFC 1035, section 4.1: after the header come the labels, each after its length, then a zero and the type.
  enum { HEADER_BYTES = 12, TYPE_A = 1 };
  size_t end = HEADER_BYTES;
  while (end < length && query[end] != 0) end += query[end] + 1U;
  if (end == HEADER_BYTES || end + 2 >= length || end - HEADER_BYTES > NAME_MAX) return false;
  if (query[end + 1] != 0 || query[end + 2] != TYPE_A) return false;
  memcpy(name, query + HEADER_BYTES + 1, end - HEADER_BYTES);
  for (size_t at = HEADER_BYTES + query[HEADER_BYTES] + 1; at < end; at += query[at] + 1U)
    name[at - HEADER_BYTES - 1] = '.';
  return true;
}
