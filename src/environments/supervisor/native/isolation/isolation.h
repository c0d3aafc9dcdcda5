// Layer 2: the namespaces, file systems and identity with which the program starts.
#ifndef ISOLATION_H
#define ISOLATION_H

#include "../base/base.h"

#include <linux/capability.h>

// root.c

typedef enum {
  MOUNT_DISK,
  MOUNT_WRITABLE,
  MOUNT_READ_ONLY,
  MOUNT_MEMORY,
  MOUNT_SHARED, // A volume that another service mounts too.
  MOUNT_SHARED_READ_ONLY,
} MountKind;

// These two functions keep their strings.
void root_enable(const char *directory, bool read_only);
void root_add_mount(MountKind kind, const char *target);
// Whether the program runs in an image.
bool root_is_enabled(void);
// Mounts the root and enters it. Call it in the server's folder, in new namespaces.
void root_enter(void);
const char *root_working_directory(void);
// Returns a path that leads to the server's folder from inside the root.
const char *root_folder(void);
// These three functions take an absolute path without symbolic links.
bool root_contains(const char *path);
bool root_is_on_disk(const char *path);
bool root_is_shared(const char *path);
bool root_has_shared_mount(void);
// Whether /proc/1/fd/1 and /proc/1/fd/2 lead to the output of the program.
bool root_has_pid1(void);

// temporary.c

// These two functions give a server its own /tmp. The first is called before the mount namespace is set up, and the
// second afterwards. Both are called in the working directory.
void temporary_prepare(const char *directory);
void temporary_mount(void);
bool temporary_is_private(void);
// Saves the server's files in /tmp for its next incarnation. The server's processes must have ended.
void temporary_save(void);

// identity.c

// Gives the program a network. `settings` is the text of EVENT_NETWORK.
void network_enable(const char *settings);
// Whether the program is a server or a client of servers.
bool network_is_enabled(void);
in_addr_t network_address(void);
// Sets the addresses and the host name in new namespaces.
bool network_configure(void);
// Returns the fixed content that the program sees in place of the machine's file at `path`, or null if that file is not
// replaced.
const char *network_fixed_file(const char *path);

// users.c

// Sets the ids that the caller gets in its new user namespace.
void users_choose_ids(uid_t user, gid_t group);
// Sets additional Linux capabilities, such as CAP_NET_ADMIN, that users_drop_capabilities will not drop.
void users_keep_capabilities(uint32_t mask);
// Enters a new user namespace and a new mount namespace.
bool users_enter_namespace(void);
// Whether the namespace also has the ids of other users and groups, which only root can map.
bool users_are_all_mapped(void);
// Adds MS_RDONLY or MS_NOSUID to every mount of the namespace. It fails before Linux 5.12.
bool mounts_restrict_all(uint64_t flags);
// Limits the supervisor to the capabilities that the program will have. The program must open the supervisor's
// descriptors in /proc, which is allowed only if the supervisor has no capability that the program lacks.
bool users_drop_capabilities(void);

// directory.c

// An empty file system is mounted over this folder, so that the mount points created in it leave no trace on the
// machine.
#define PRIVATE_FOLDER "/dev/shm/"
// The limits of a server's file systems in memory, which hold its POSIX shared memory and its files in /tmp.
#define SERVER_MOUNT_OPTIONS "size=1g,nr_inodes=100k"

// The real capabilities of the supervisor and of a server in an image. users_drop_capabilities says why they match.
enum {
  CAPABILITIES = CAP_TO_MASK(CAP_CHOWN) | CAP_TO_MASK(CAP_DAC_OVERRIDE) | CAP_TO_MASK(CAP_FOWNER) |
  CAP_TO_MASK(CAP_FSETID) | CAP_TO_MASK(CAP_KILL) | CAP_TO_MASK(CAP_SETGID) | CAP_TO_MASK(CAP_SETUID) |
  CAP_TO_MASK(CAP_SETPCAP) | CAP_TO_MASK(CAP_NET_BIND_SERVICE) | CAP_TO_MASK(CAP_SYS_CHROOT) |
  CAP_TO_MASK(CAP_SYS_PTRACE)
};

// Finds out whether directory_enter may use namespaces.
void directory_probe(void);
// Enters the working directory, and the namespaces of a program that has a network.
void directory_enter(const char *directory, const char *program);

// enclosure.c

// As in a shell, a command killed by a signal exits with this number plus the signal's, such as 137 for SIGKILL.
enum { SIGNAL_EXIT_BASE = 128 };

// With `has_containers`, the command may create network namespaces, and start containers in them.
_Noreturn void enclosure_run(char *const command[], bool has_containers);
void enclosure_write(const char *path, const char *text);

// container.c

// Runs a server in its container image. The arguments are the path of a network namespace, the server's folder, its
// host name, the image's settings (see read_events in container.c), `--`, and the command.
_Noreturn void container_run(char *const arguments[]);

// disk-location.c

void disk_enable(void);
bool disk_is_enabled(void);
// Reads the target of a link in /proc, and makes it relative to the working directory. Returns false if the target is
// not on the disk.
bool disk_relative_path(const char *link, char path[PATH_MAX]);
// Whether a link in /proc leads to a tracked file.
bool disk_contains(const char *link);

#endif
