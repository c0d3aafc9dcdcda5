// The folders of /proc, which show only the program's own processes and threads, under their virtual ids. /proc/1 is
// another name for the main process.
#include "process.h"

#include <ctype.h>
#include <dirent.h>
#include <fcntl.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

// Skips the first component of a path if it is `name`.
static bool take(const char **path, const char *name) {
  size_t length = strlen(name);
  if (strncmp(*path, name, length) != 0 || ((*path)[length] != '/' && (*path)[length] != '\0')) return false;
  *path += length + strspn(*path + length, "/");
  return true;
}

static ProcTask find_task(pid_t id) {
  for (size_t i = 0; i < thread_count; i++) {
    const Thread *thread = threads[i];
    bool is_main = thread->process->parent_id == 1 && thread->id == thread->process->id;
    if (thread->state != GONE && (id == 1 ? is_main : thread->id == id)) return (ProcTask){thread, id};
  }
  return (ProcTask){0};
}

static ProcTask take_task(const char **path) {
  char name[16];
  pid_t id = (pid_t)strtol(*path, NULL, 10);
  snprintf(name, sizeof name, "%d", id);
  return take(path, name) ? find_task(id) : (ProcTask){0};
}

// Resolves the part of a path that follows /proc/PID.
static ProcKind resolve_in_task(const char *path, bool is_thread, ProcEntry *entry) {
  if (entry->task.thread == NULL) return PROC_MISSING;
  const Process *process = entry->task.thread->process;
  snprintf(entry->real_path, sizeof entry->real_path, "/proc/%d/task", process->pid);
  if (!is_thread && take(&path, "task")) {
    if (*path == '\0') return PROC_THREADS;
    entry->task = take_task(&path);
    if (entry->task.thread == NULL || entry->task.thread->process != process) return PROC_MISSING;
    is_thread = true;
  }
  // In an image, these two lead to the log even if the main process has redirected its output. See root.c.
  bool is_log = root_has_pid1() && entry->task.id == 1 && (strcmp(path, "fd/1") == 0 || strcmp(path, "fd/2") == 0);
  snprintf(entry->real_path, sizeof entry->real_path, "/proc/%d/%s", is_log ? 1 : entry->task.thread->tid, path);
  if (*path == '\0') return is_thread ? PROC_THREAD : PROC_PROCESS;
  for (entry->file = proc_files(); entry->file->name != NULL; entry->file++) {
    if (!take(&path, entry->file->name)) continue;
    return *path == '\0' && (entry->file->content != NULL || entry->file->print != NULL) ? PROC_GENERATED : PROC_REAL;
  }
  return PROC_MISSING;
}

ProcKind proc_resolve(const Thread *thread, const char *path, ProcEntry *entry) {
  if (strcmp(path, "/proc/mounts") == 0 || strcmp(path, "/etc/mtab") == 0) path = "/proc/self/mounts";
  if (!take(&path, "/proc")) return PROC_OTHER;
  *entry = (ProcEntry){.task = {thread, thread->id}, .real_path = "/proc"};
  if (*path == '\0') return PROC_PROCESSES;
  if (take(&path, "thread-self")) return resolve_in_task(path, true, entry);
  if (take(&path, "self"))
    entry->task = find_task(thread->process->id);
  else if (isdigit((unsigned char)*path))
    entry->task = take_task(&path);
  else
    return PROC_OTHER;
  return resolve_in_task(path, false, entry);
}

// To list a folder, the program opens a stand-in with empty entries in its private memory file system. The stand-in is
// named after the folder's path, with a colon for each slash.
static const char *listings_folder(void) { return root_is_enabled() ? "/dev/.proc/" : PRIVATE_FOLDER ".proc/"; }

static bool has_listings;

static void add_entries(int folder, ProcKind kind, const Process *process) {
  if (kind == PROC_PROCESS || kind == PROC_THREAD) {
    for (const ProcFile *file = proc_files(); file->name != NULL; file++) mknodat(folder, file->name, S_IFREG, 0);
    if (kind == PROC_PROCESS) mkdirat(folder, "task", S_IRWXU);
    return;
  }
  for (size_t i = 0; i < thread_count; i++) {
    const Thread *thread = threads[i];
    bool is_listed = kind == PROC_THREADS ? thread->process == process : thread->id == thread->process->id;
    char name[16];
    snprintf(name, sizeof name, "%d", thread->id);
    if (is_listed && thread->state != GONE) mkdirat(folder, name, S_IRWXU);
  }
}

void proc_prepare_listing(ProcKind kind, ProcEntry *entry) {
  const Process *process = entry->task.thread->process;
  char name[48] = "";
  if (kind == PROC_THREAD)
    snprintf(name, sizeof name, ":%d:task:%d", process->id, entry->task.id);
  else if (kind != PROC_PROCESSES)
    snprintf(name, sizeof name, ":%d%s", entry->task.id, kind == PROC_THREADS ? ":task" : "");
  snprintf(entry->real_path, sizeof entry->real_path, "%s:proc%s", listings_folder(), name);
  mkdir(listings_folder(), S_IRWXU);
  mkdir(entry->real_path, S_IRWXU);
  DIR *folder = opendir(entry->real_path);
  if (folder == NULL) fail("opendir");
  for (const struct dirent *old = NULL; (old = readdir(folder)) != NULL;)
    unlinkat(dirfd(folder), old->d_name, AT_REMOVEDIR);
  add_entries(dirfd(folder), kind, process);
  closedir(folder);
  has_listings = true;
}

void proc_make_absolute(const Thread *thread, int directory, char path[LOOKUP_BYTES]) {
  if (!has_listings || directory == AT_FDCWD || path[0] == '/' || path[0] == '\0') return;
  char link[64];
  char target[LOOKUP_BYTES] = {0};
  snprintf(link, sizeof link, "/proc/%d/fd/%d", thread->tid, directory);
  ssize_t length = readlink(link, target, sizeof target / 2);
  size_t prefix = strlen(listings_folder());
  if (length < 0 || strncmp(target, listings_folder(), prefix) != 0) return;
  for (char *colon = target; (colon = strchr(colon, ':')) != NULL;) *colon = '/';
  snprintf(target + length, sizeof target - length, "/%s", strcmp(path, ".") == 0 ? "" : path);
  memcpy(path, target + prefix, sizeof target - prefix);
}
