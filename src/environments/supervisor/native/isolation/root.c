// Runs a server inside the root file system of a container image.
//
// The root is an overlay, so the unpacked image stays unchanged. The supervisor enters the root too, and therefore
// resolves paths and symbolic links as the server does. Harness prepares these entries of the server's folder:
//
//   image    a link to the unpacked image
//   changes  the overlay's upper layer, with the folders dev and proc
//   work     the overlay's work folder
//   root     the overlay's mount point
//   disk     the sources of the mounts that are on the simulated disk, each under the path of its target
//   files    the sources of the other private mounts, likewise
//   shared-N a relative link to the source of the mount with the index N, if other services mount it too
#include "isolation.h"

#include <errno.h>
#include <fcntl.h>
#include <stdio.h>
#include <string.h>
#include <sys/mount.h>
#include <sys/stat.h>
#include <sys/statvfs.h>
#include <unistd.h>

// With `volatile`, unmounting does not sync the real disk.
#define OVERLAY_OPTIONS "userxattr,volatile,lowerdir=image,upperdir=changes,workdir=work"

typedef struct {
  MountKind kind;
  const char *target;
  int source;
} Mount;

static const char *working_directory;
// Each mount follows those that contain it.
static Mount *mounts;
static size_t mount_count;
static char folder_link[32];
static bool is_read_only;
static bool has_pid1;

void root_enable(const char *directory, bool read_only) {
  working_directory = directory;
  is_read_only = read_only;
}

bool root_is_enabled(void) { return working_directory != NULL; }

const char *root_working_directory(void) { return working_directory; }

const char *root_folder(void) { return folder_link; }

void root_add_mount(MountKind kind, const char *target) {
  mounts = resize(mounts, (mount_count + 1) * sizeof *mounts);
  mounts[mount_count++] = (Mount){kind, target, -1};
}

static bool contains(const char *folder, const char *path) {
  size_t length = strlen(folder);
  return strncmp(path, folder, length) == 0 && (path[length] == '/' || path[length] == '\0');
}

static MountKind find_kind(const char *path) {
  for (size_t i = mount_count; i > 0; i--)
    if (contains(mounts[i - 1].target, path)) return mounts[i - 1].kind;
  return MOUNT_WRITABLE;
}

static bool is_shared(MountKind kind) { return kind == MOUNT_SHARED || kind == MOUNT_SHARED_READ_ONLY; }

bool root_is_on_disk(const char *path) { return find_kind(path) == MOUNT_DISK; }

bool root_is_shared(const char *path) { return is_shared(find_kind(path)); }

bool root_has_shared_mount(void) {
  for (size_t i = 0; i < mount_count; i++)
    if (is_shared(mounts[i].kind)) return true;
  return false;
}

bool root_contains(const char *path) { return root_is_enabled() && path[0] == '/' && !contains("/proc", path); }

static void mount_overlay(void) {
  if (mount("overlay", "root", "overlay", 0, OVERLAY_OPTIONS) != 0)
    unsupported("its image could not be mounted as an overlay (%s). That needs Linux 5.11, and TMPDIR on a local file "
                "system that is not itself an overlay. In a container, mount a volume at /tmp, such as an emptyDir",
                strerror(errno));
  // Remove the marker that would keep the next incarnation from mounting a volatile overlay.
  unlink("work/work/incompat/volatile/dirty");
  rmdir("work/work/incompat/volatile");
  rmdir("work/work/incompat");
  chmod("work/work", S_IRWXU);
}

void root_create_path(const char *path, bool is_directory) {
  char parent[PATH_MAX];
  for (const char *end = strchr(path + 1, '/'); end != NULL; end = strchr(end + 1, '/')) {
    snprintf(parent, sizeof parent, "%.*s", (int)(end - path), path);
    mkdir(parent, ACCESSPERMS);
  }
  if (is_directory)
    mkdir(path, ACCESSPERMS);
  else
    mknod(path, S_IFREG | DEFFILEMODE, 0);
}

static bool bind_path(const char *source, const char *target) {
  struct stat status;
  if (stat(source, &status) != 0) return false;
  root_create_path(target, S_ISDIR(status.st_mode));
  return mount(source, target, NULL, MS_BIND | MS_REC, NULL) == 0;
}

static bool mount_memory(const char *target) {
  root_create_path(target, true);
  return mount("tmpfs", target, "tmpfs", 0, SERVER_MOUNT_OPTIONS) == 0;
}

static void mount_kernel_files(void) {
  static const char *const targets[] = {"root/proc",     "root/dev/null",   "root/dev/zero",
                                        "root/dev/full", "root/dev/random", "root/dev/urandom"};
  if (!mount_memory("root/dev") || !mount_memory("root/dev/shm")) fail("mount");
  // A new tmpfs is sticky and writable for all. In such a folder, Linux refuses O_CREAT on another user's device, so
  // `>/dev/null` would fail unless root runs harness.
  if (chmod("root/dev", S_IRWXU | S_IRGRP | S_IXGRP | S_IROTH | S_IXOTH) != 0) fail("chmod");
  for (size_t i = 0; i < COUNT(targets); i++)
    if (!bind_path(targets[i] + strlen("root"), targets[i])) fail("mount");
  if (symlink("/proc/self/fd", "root/dev/fd") != 0 || symlink("fd/0", "root/dev/stdin") != 0 ||
      symlink("fd/1", "root/dev/stdout") != 0 || symlink("fd/2", "root/dev/stderr") != 0)
    fail("symlink");
}

static bool make_read_only(const char *target) {
  struct statvfs status;
  if (statvfs(target, &status) != 0) return false;
  // A user namespace may not clear these flags.
  unsigned long locked = status.f_flag & (MS_NOSUID | MS_NODEV | MS_NOEXEC);
  return mount(NULL, target, NULL, MS_REMOUNT | MS_BIND | MS_RDONLY | locked, NULL) == 0;
}

static bool attach(const Mount *entry) {
  if (entry->kind == MOUNT_MEMORY) return mount_memory(entry->target);
  char source[32];
  snprintf(source, sizeof source, "/proc/self/fd/%d", entry->source);
  const bool is_writable = entry->kind != MOUNT_READ_ONLY && entry->kind != MOUNT_SHARED_READ_ONLY;
  return bind_path(source, entry->target) && close(entry->source) == 0 &&
         (is_writable || make_read_only(entry->target));
}

// Replaces /proc/1 with a folder that has only fd/1 and fd/2, which lead to the container's output.
static void mount_pid1(void) {
  // This fails if /proc hides the processes of other users.
  has_pid1 = mount_memory("/proc/1");
  if (!has_pid1) return;
  root_create_path("/proc/1/fd", true);
  for (int stream = STDOUT_FILENO; stream < STREAM_COUNT; stream++) {
    char target[64];
    snprintf(target, sizeof target, "/proc/%d/fd/%d", getpid(), streams_output_pipe(stream));
    if (symlink(target, stream == STDOUT_FILENO ? "/proc/1/fd/1" : "/proc/1/fd/2") != 0) fail("symlink");
  }
  if (!make_read_only("/proc/1")) fail("mount");
}

void root_enter(void) {
  umask(S_IWGRP | S_IWOTH);
  mount_overlay();
  mount_kernel_files();
  snprintf(folder_link, sizeof folder_link, "/proc/self/fd/%d/.", open(".", O_PATH | O_CLOEXEC));
  // Look up the sources inside the run's folder and the targets inside the server's root, so that no symbolic link
  // leads to the machine's files.
  if (chroot("..") != 0) fail("chroot");
  for (size_t i = 0; i < mount_count; i++) {
    char source[PATH_MAX];
    if (is_shared(mounts[i].kind))
      snprintf(source, sizeof source, "shared-%zu", i);
    else
      snprintf(source, sizeof source, "%s%s", mounts[i].kind == MOUNT_DISK ? "disk" : "files", mounts[i].target);
    if (mounts[i].kind != MOUNT_MEMORY) mounts[i].source = open(source, O_PATH | O_CLOEXEC);
  }
  if (chroot("root") != 0 || chdir("/") != 0) fail("chroot");
  for (size_t i = 0; i < mount_count; i++)
    if (!attach(&mounts[i])) unsupported("%.300s could not be mounted (%s)", mounts[i].target, strerror(errno));
  root_create_path(working_directory, true);
  mount_pid1();
  if (is_read_only && !make_read_only("/")) fail("mount");
}

bool root_has_pid1(void) { return has_pid1; }
