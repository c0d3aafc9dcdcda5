// Layer 2: the namespaces, file systems and identity with which the program starts.
#ifndef ISOLATION_H
#define ISOLATION_H

#include "../base/base.h"

#include <fcntl.h>
#include <linux/capability.h>
#include <sys/un.h>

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
// Creates a file or a directory with its parents, unless it exists. A failure shows when the path is used.
void root_create_path(const char *path, bool is_directory);

// temporary.c

// These two functions give a server its own /tmp. The first is called before the mount namespace is set up, and the
// second afterwards. Both are called in the working directory.
void temporary_prepare(const char *directory);
void temporary_mount(void);
// Mounts an overlay on /tmp whose changes go to the existing folder `changes`. Returns false if the kernel refuses
// that.
bool temporary_overlay(const char *changes, const char *work);
bool temporary_is_private(void);
// Whether a real path names one of the machine's files that the private /tmp shows unchanged.
bool temporary_is_from_machine(const char *path);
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

// mounts.c

// Adds MS_RDONLY or MS_NOSUID to every mount of the namespace. It fails before Linux 5.12.
bool mounts_restrict_all(uint64_t flags);
// Returns a detached copy of a folder with the mounts below it, which mounts_restrict_all does not affect.
int mounts_copy(const char *folder);
void mounts_attach(int copy, const char *folder);

// users.c

// Makes every user and group keep its id in the new user namespace.
void users_keep_ids(void);
// Sets the ids that the caller gets in its new user namespace.
void users_choose_ids(uid_t user, gid_t group);
// Sets additional Linux capabilities, such as CAP_NET_ADMIN, that users_drop_capabilities will not drop.
void users_keep_capabilities(uint32_t mask);
// Enters a new user namespace and a new mount namespace.
bool users_enter_namespace(void);
// Whether the namespace also has the ids of other users and groups, which only root can map.
bool users_are_all_mapped(void);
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

// Makes directory_enter mount the machine's files read-only for a server.
void directory_confine(void);
bool directory_is_confined(void);
// Calls `enter`. If that fails, exits with an error that names the setting that forbids user namespaces.
void directory_require_namespaces(bool (*enter)(void));
// Finds out whether directory_enter may use namespaces.
void directory_probe(void);
// Enters the working directory, and the namespaces of a program that has a network.
void directory_enter(const char *directory, const char *program);

// outside.c

typedef enum { CHANGE_OPEN, CHANGE_CONTENT, CHANGE_CREATE, CHANGE_REMOVE } FileChange;

// A system call that changes a file. Its first argument is the path or, with `has_folder`, the folder of the path.
typedef struct {
  int number;
  FileChange change;
  bool has_folder;
} ChangingCall;

enum { CHANGING_CALL_COUNT = 12, CHANGING_FLAGS = O_WRONLY | O_RDWR | O_CREAT | O_TRUNC, DNS_PORT = 53 };

extern const ChangingCall changing_calls[CHANGING_CALL_COUNT];

// Reads up to a page of a process's memory, and returns how many bytes it got.
size_t outside_read(pid_t pid, uint64_t address, void *bytes, size_t length);
// Whether the system call is about to fail because its file is on a read-only mount of the machine. If so, sets `path`.
bool outside_find_write(pid_t pid, long number, const uint64_t arguments[], char path[PATH_MAX]);
// Whether the address names a socket of one of the machine's servers. If so, sets `path`.
bool outside_find_socket(pid_t pid, const struct sockaddr_un *address, char path[PATH_MAX]);
// Whether a DNS query asks for the IPv4 address of a host. If so, sets `name`.
bool outside_find_host(const unsigned char *query, size_t length, char name[NAME_MAX + 1]);

// monitor.c

// The address of the monitor's name server, from a range that is reserved for documentation. It must match
// `local/namespace-network.ts`.
#define NAME_SERVER "192.0.2.53"
#define RESOLVER_SETTINGS "nameserver " NAME_SERVER "\n"

// Starts the monitor of this process and its future children. It logs to monitor.log in TMPDIR. Call it in new
// namespaces, with the capabilities that they give.
void monitor_start(void);

// confinement.c

// The arguments are a private folder, the folders that the command may change, `--`, and the command. The private
// folder has the file `hosts`, which replaces /etc/hosts. If it has the folder `changes`, the command gets a private
// /tmp.
_Noreturn void confinement_run(char *const arguments[]);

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
