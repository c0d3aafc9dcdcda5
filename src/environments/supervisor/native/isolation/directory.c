// Gives the working directory the same path in every run, by mounting it in a private namespace. Where namespaces are
// forbidden, the program sees the real path. A program with a network requires namespaces, and also gets its own user,
// host name, System V shared memory and network.
#include "isolation.h"

#include <errno.h>
#include <fcntl.h>
#include <sched.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mount.h>
#include <sys/prctl.h>
#include <sys/stat.h>
#include <sys/syscall.h>
#include <sys/wait.h>
#include <unistd.h>

#define FIXED_DIRECTORY PRIVATE_FOLDER "node"
#define HOME_LINK PRIVATE_FOLDER "home"

static bool has_namespaces;
static bool is_confined;

void directory_confine(void) { is_confined = true; }

bool directory_is_confined(void) { return is_confined; }

static void limit_capabilities(void) {
  for (int number = 0; prctl(PR_CAPBSET_READ, number) >= 0; number++)
    if (CAP_TO_INDEX(number) > 0 || !(CAPABILITIES & CAP_TO_MASK(number))) prctl(PR_CAPBSET_DROP, number);
  struct __user_cap_header_struct header = {_LINUX_CAPABILITY_VERSION_3, 0};
  struct __user_cap_data_struct sets[_LINUX_CAPABILITY_U32S_3] = {{CAPABILITIES, CAPABILITIES, 0}};
  if (syscall(SYS_capset, &header, sets) != 0) fail("capset");
}

static bool enter_namespaces(void) {
  if (!network_is_enabled()) return unshare(CLONE_NEWNS) == 0 || users_enter_namespace();
  if (!users_enter_namespace() || unshare(CLONE_NEWUTS | CLONE_NEWIPC | CLONE_NEWNET) != 0) return false;
  return network_configure();
}

static bool isolate_mounts(void) { return enter_namespaces() && mount(NULL, "/", NULL, MS_REC | MS_SLAVE, NULL) == 0; }

static bool rename_current_directory(void) {
  const char *options = network_is_enabled() ? SERVER_MOUNT_OPTIONS : NULL;
  return isolate_mounts() && mount("tmpfs", PRIVATE_FOLDER, "tmpfs", 0, options) == 0 &&
         mkdir(FIXED_DIRECTORY, S_IRWXU) == 0 && mount(".", FIXED_DIRECTORY, NULL, MS_BIND | MS_REC, NULL) == 0 &&
         chdir(FIXED_DIRECTORY) == 0;
}

// Tests whether namespaces work. Some systems allow a user namespace but no mounts in it. The test runs in a child
// process, because entering a namespace cannot be undone.
void directory_probe(void) {
  pid_t pid = fork();
  if (pid == 0) _exit(chdir("/usr") == 0 && rename_current_directory() && users_drop_capabilities() ? 0 : 1);
  int status = 0;
  has_namespaces = pid > 0 && waitpid(pid, &status, 0) == pid && status == 0;
}

static bool has_setting(const char *path, char value) {
  char text[2] = {0};
  int file = open(path, O_RDONLY | O_CLOEXEC);
  if (file < 0) return false;
  bool matches = read(file, text, sizeof text) == sizeof text && text[0] == value && text[1] == '\n';
  close(file);
  return matches;
}

// The file has the profile's name and its mode, as in "cri-containerd.apparmor.d (enforce)".
static bool is_confined_by_apparmor(void) {
  char text[256] = {0};
  int file = open("/proc/self/attr/current", O_RDONLY | O_CLOEXEC);
  if (file < 0) return false;
  bool is_enforced = read(file, text, sizeof text - 1) > 0 && strstr(text, " (enforce)") != NULL;
  close(file);
  return is_enforced;
}

// Returns the setting that may forbid namespaces here, and how to change it.
static const char *find_restriction(void) {
  if (has_setting("/proc/sys/user/max_user_namespaces", '0'))
    return "Allow them with `sudo sysctl user.max_user_namespaces=15000`";
  if (has_setting("/proc/sys/user/max_net_namespaces", '0'))
    return "Allow them with `sudo sysctl user.max_net_namespaces=15000`";
  if (has_setting("/proc/sys/kernel/unprivileged_userns_clone", '0'))
    return "Allow them with `sudo sysctl kernel.unprivileged_userns_clone=1`";
  const bool is_pod = getenv("KUBERNETES_SERVICE_HOST") != NULL;
  if (is_pod && prctl(PR_GET_SECCOMP) > 0)
    return "A seccomp profile applies to this pod. Set its securityContext.seccompProfile.type to Unconfined";
  if (is_pod && is_confined_by_apparmor())
    return "An AppArmor profile applies to this pod. Set its securityContext.appArmorProfile.type to Unconfined";
  if (prctl(PR_GET_SECCOMP) > 0)
    return "A seccomp profile applies to harness. In a container, allow them with `--security-opt seccomp=unconfined "
           "--security-opt apparmor=unconfined`";
  if (has_setting("/proc/sys/kernel/apparmor_restrict_unprivileged_userns", '1'))
    return "Allow them with `sudo sysctl kernel.apparmor_restrict_unprivileged_userns=0`";
  return "Check the sysctl user.max_user_namespaces, and the security profile if this is a container";
}

void directory_require_namespaces(bool (*enter)(void)) {
  // Read the settings before entering a new user namespace, which has its own limits.
  const char *restriction = find_restriction();
  if (!enter())
    unsupported("it needs user namespaces, which could not be set up (%s). %s", strerror(errno), restriction);
}

static void enter_image(void) {
  directory_require_namespaces(isolate_mounts);
  root_enter();
  limit_capabilities();
}

// Makes the machine's files read-only. The server's folder is below PRIVATE_FOLDER.
static void protect_machine(void) {
  const char *const folders[] = {"/proc", PRIVATE_FOLDER, "/tmp"};
  const size_t count = COUNT(folders) - !temporary_is_private();
  int copies[COUNT(folders)];
  for (size_t i = 0; i < count; i++) copies[i] = mounts_copy(folders[i]);
  if (!mounts_restrict_all(MS_RDONLY)) fail("mount_setattr");
  for (size_t i = 0; i < count; i++) mounts_attach(copies[i], folders[i]);
  if (chdir(FIXED_DIRECTORY) != 0) fail("chdir");
}

static void isolate_server(const char *directory) {
  temporary_prepare(directory);
  directory_require_namespaces(rename_current_directory);
  temporary_mount();
  if (is_confined) protect_machine();
  const char *home = getenv("HOME");
  if (symlink(home != NULL && home[0] == '/' ? home : "/nonexistent", HOME_LINK) != 0) fail("symlink");
  if (!users_drop_capabilities()) fail("capset");
}

void directory_enter(const char *directory, const char *program) {
  if (chdir(directory) != 0) fail("chdir");
  bool would_hide_program = strncmp(program, PRIVATE_FOLDER, strlen(PRIVATE_FOLDER)) == 0;
  if (root_is_enabled())
    enter_image();
  else if (network_is_enabled())
    isolate_server(directory);
  else if (has_namespaces && !would_hide_program && !(rename_current_directory() && users_drop_capabilities()))
    fail("mount");
}
