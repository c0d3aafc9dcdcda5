// Unix and netlink sockets in a program that has a network. The kernel provides these sockets, but a network namespace
// does not isolate socket paths. The supervisor therefore lets the program reach only the paths that it has bound
// itself.
#include "network.h"

#include <limits.h>
#include <linux/netlink.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/socket.h>
#include <sys/stat.h>
#include <sys/un.h>

typedef struct {
  dev_t device;
  ino_t inode;
  bool is_shared; // Whether the file is in a volume that another service mounts too.
} SocketFile;

static Buffer bound_files;

// Looks up the file that a Unix socket address names. Returns false if the address is not a path. `file` is all zeros
// if the file does not exist.
static bool find_file(const Thread *thread, Address address, socklen_t length, SocketFile *file) {
  struct sockaddr_un name = {0};
  if (address == 0 || length > sizeof name) return false;
  memory_read(thread, address, &name, length);
  if (name.sun_family != AF_UNIX || name.sun_path[0] == '\0') return false;
  char path[PATH_MAX];
  snprintf(path, sizeof path, "/proc/%d/%s/%.*s", thread->tid, name.sun_path[0] == '/' ? "root" : "cwd",
           (int)sizeof name.sun_path, name.sun_path);
  struct stat status;
  char real[PATH_MAX];
  const bool is_shared = root_has_shared_mount() && realpath(path, real) != NULL && root_is_shared(real);
  *file = stat(path, &status) == 0 ? (SocketFile){status.st_dev, status.st_ino, is_shared} : (SocketFile){0};
  return true;
}

void local_bind(Thread *thread) {
  static uint32_t last_netlink_port;
  struct sockaddr_nl netlink = {0};
  memory_read(thread, argument(thread, 1), &netlink, sizeof netlink);
  if (netlink.nl_family == AF_NETLINK) {
    // Assign a deterministic port id. The kernel would use the real pid.
    netlink.nl_pid = ++last_netlink_port;
    call_return(thread, call_with(thread, 1, vdso_share(thread, &netlink, sizeof netlink)));
    return;
  }
  SocketFile file;
  if (call_finish(thread) && thread->registers.result == 0 &&
      find_file(thread, argument(thread, 1), argument(thread, 2), &file) && file.inode != 0)
    buffer_append(&bound_files, &file, sizeof file);
}

bool local_may_reach(const Thread *thread, Address address, socklen_t length) {
  SocketFile file;
  if (!find_file(thread, address, length, &file)) return true;
  const SocketFile *bound = (const SocketFile *)bound_files.bytes;
  for (size_t i = 0; i < bound_files.length / sizeof file; i++)
    if (bound[i].device == file.device && bound[i].inode == file.inode) return true;
  if (file.is_shared) report_refusal("a connection to another service's Unix socket");
  struct sockaddr_un name = {0};
  char path[PATH_MAX];
  if (directory_is_confined() && !root_is_enabled() && memory_read(thread, address, &name, length) &&
      outside_find_socket(thread->tid, &name, path))
    report_blocked(BLOCKED_CONNECTION, path);
  return false;
}

static bool refuse_credentials(void) {
  report_refusal("SCM_CREDENTIALS");
  return true;
}

bool local_refuse_passcred(const Thread *thread) {
  int value = 0;
  return (int)argument(thread, 1) == SOL_SOCKET && (int)argument(thread, 2) == SO_PASSCRED &&
         memory_read(thread, argument(thread, 3), &value, sizeof value) && value != 0 && refuse_credentials();
}

bool local_refuse_credentials(const Thread *thread, const struct msghdr *header) {
  struct cmsghdr part;
  for (size_t offset = 0; offset + sizeof part <= header->msg_controllen; offset += CMSG_ALIGN(part.cmsg_len)) {
    // The kernel reports a malformed message.
    if (!memory_read(thread, (Address)header->msg_control + offset, &part, sizeof part) ||
        part.cmsg_len < sizeof part || part.cmsg_len > INT32_MAX)
      return false;
    if (part.cmsg_level == SOL_SOCKET && part.cmsg_type == SCM_CREDENTIALS) return refuse_credentials();
  }
  return false;
}

bool local_peer_credentials(int copy, struct ucred *peer) {
  if (getsockopt(copy, SOL_SOCKET, SO_PEERCRED, peer, &(socklen_t){sizeof *peer}) != 0) return false;
  for (size_t i = 0; i < thread_count && root_is_enabled(); i++) {
    if (threads[i]->tid != peer->pid) continue;
    peer->uid = threads[i]->process->credentials.user.effective;
    peer->gid = threads[i]->process->credentials.group.effective;
  }
  peer->pid = id_to_virtual(peer->pid);
  return true;
}
