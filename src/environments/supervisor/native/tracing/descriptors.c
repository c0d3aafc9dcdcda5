// What the supervisor knows about the program's descriptors.
//
// A descriptor is looked up on first use. If it can block, the supervisor keeps a copy with which it polls. The copy is
// closed together with the original, so that the other end of a pipe notices.
#include "tracing.h"

#include <errno.h>
#include <fcntl.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/socket.h>
#include <sys/stat.h>
#include <sys/syscall.h>
#include <sys/sysmacros.h>
#include <sys/un.h>
#include <unistd.h>

#define UNKNOWN ((Descriptor){.kind = DESCRIPTOR_UNKNOWN, .copy = -1})

// A message that passes a file descriptor to the supervisor's socket.
typedef struct {
  struct msghdr header;
  struct sockaddr_un address;
  _Alignas(struct cmsghdr) char control[CMSG_SPACE(sizeof(int))];
} Transfer;

static int receiver = -1;

static void send_descriptor(Thread *thread, int number) {
  Transfer transfer = {.address.sun_family = AF_UNIX, .header.msg_namelen = sizeof transfer.address};
  struct sockaddr *address = (struct sockaddr *)&transfer.address;
  if (receiver < 0) {
    receiver = socket(AF_UNIX, SOCK_DGRAM | SOCK_CLOEXEC | SOCK_NONBLOCK, 0);
    // Binding without a name makes the kernel choose one (autobind).
    if (receiver < 0 || bind(receiver, address, sizeof(sa_family_t)) != 0) fail("bind");
  }
  getsockname(receiver, address, &transfer.header.msg_namelen);
  const struct cmsghdr control = {
      .cmsg_len = CMSG_LEN(sizeof number), .cmsg_level = SOL_SOCKET, .cmsg_type = SCM_RIGHTS};
  memcpy(transfer.control, &control, sizeof control);
  memcpy(transfer.control + CMSG_LEN(0), &number, sizeof number);
  transfer.header.msg_name = (void *)(vdso_scratch(thread) + offsetof(Transfer, address));
  transfer.header.msg_control = (void *)(vdso_scratch(thread) + offsetof(Transfer, control));
  transfer.header.msg_controllen = sizeof transfer.control;

  long sender = call_inject(thread, SYS_socket, (const uint64_t[6]){AF_UNIX, SOCK_DGRAM});
  call_inject(thread, SYS_sendmsg, (const uint64_t[6]){sender, vdso_share(thread, &transfer, sizeof transfer)});
  call_inject(thread, SYS_close, (const uint64_t[6]){sender});
}

// Returns -1 if pidfd_getfd is missing or forbidden, as it is in containers by default.
static int take_descriptor(const Thread *thread, int number) {
  // Older C libraries do not define these numbers.
  enum { PIDFD_OPEN = 434, PIDFD_GETFD = 438 };
  const int process = (int)syscall(PIDFD_OPEN, thread->process->pid, 0);
  if (process < 0) return -1;
  const int copy = (int)syscall(PIDFD_GETFD, process, number, 0);
  close(process);
  return copy;
}

// Copies a descriptor of the program. The fallback passes it over a Unix socket, which stops the thread six times.
int descriptor_copy(Thread *thread, int number) {
  const int taken = take_descriptor(thread, number);
  if (taken >= 0) return taken;
  send_descriptor(thread, number);
  Transfer transfer = {.header = {.msg_control = transfer.control, .msg_controllen = sizeof transfer.control}};
  if (recvmsg(receiver, &transfer.header, MSG_CMSG_CLOEXEC) < 0 || transfer.header.msg_controllen == 0) fail("recvmsg");
  int copy = -1;
  memcpy(&copy, transfer.control + CMSG_LEN(0), sizeof copy);
  return copy;
}

typedef struct {
  ino_t inode;
  Socket *socket;
} KnownSocket;

// All emulated sockets. A socket stays here after it is closed, because a descriptor may still refer to it.
static Buffer known_sockets;

static Socket *socket_with_inode(ino_t inode) {
  const KnownSocket *list = (KnownSocket *)known_sockets.bytes;
  for (size_t i = known_sockets.length / sizeof *list; i-- > 0;)
    if (list[i].inode == inode) return list[i].socket;
  return NULL;
}

int descriptor_attach_socket(Thread *thread, int number, Socket *socket) {
  int copy = descriptor_find(thread, number).copy;
  struct stat status;
  if (fstat(copy, &status) != 0) fail("fstat");
  buffer_append(&known_sockets, &(KnownSocket){status.st_ino, socket}, sizeof(KnownSocket));
  thread->process->descriptors[number].socket = socket;
  return copy;
}

static bool is_epoll(const char *link) {
  char target[32] = {0};
  return readlink(link, target, sizeof target - 1) > 0 && strcmp(target, "anon_inode:[eventpoll]") == 0;
}

static Descriptor look_up(Thread *thread, int number) {
  char path[64];
  struct stat status;
  snprintf(path, sizeof path, "/proc/%d/fd/%d", thread->tid, number);
  if (stat(path, &status) != 0) {
    if (errno != ENOENT) fail("stat");
    return UNKNOWN;
  }
  if (S_ISFIFO(status.st_mode) || S_ISSOCK(status.st_mode))
    return (Descriptor){.kind = DESCRIPTOR_PIPE,
                        .copy = descriptor_copy(thread, number),
                        .socket = S_ISSOCK(status.st_mode) ? socket_with_inode(status.st_ino) : NULL};
  if ((status.st_mode & S_IFMT) == 0)
    return (Descriptor){.kind = DESCRIPTOR_EVENT, .copy = descriptor_copy(thread, number), .is_epoll = is_epoll(path)};
  if ((S_ISREG(status.st_mode) || S_ISDIR(status.st_mode)) && disk_contains(path))
    return (Descriptor){.kind = DESCRIPTOR_DISK, .copy = descriptor_copy(thread, number)};
  if (S_ISDIR(status.st_mode) && root_is_enabled())
    return (Descriptor){.kind = DESCRIPTOR_FILE, .copy = descriptor_copy(thread, number)};
  bool is_random = S_ISCHR(status.st_mode) && (status.st_rdev == makedev(1, 8) || status.st_rdev == makedev(1, 9));
  return (Descriptor){.kind = is_random ? DESCRIPTOR_RANDOM : DESCRIPTOR_FILE, .copy = -1};
}

Descriptor descriptor_cached(const Process *process, int number) {
  return number >= 0 && (size_t)number < process->descriptor_count ? process->descriptors[number] : UNKNOWN;
}

Descriptor descriptor_find(Thread *thread, int number) {
  Process *process = thread->process;
  Descriptor known = descriptor_cached(process, number);
  if (known.kind != DESCRIPTOR_UNKNOWN || number < 0) return known;
  Descriptor found = look_up(thread, number);
  if (found.kind == DESCRIPTOR_UNKNOWN) return found;
  found.is_write_only = found.kind == DESCRIPTOR_PIPE && (fcntl(found.copy, F_GETFL) & O_WRONLY);
  if (found.kind == DESCRIPTOR_PIPE)
    getsockopt(found.copy, SOL_SOCKET, SO_TYPE, &found.socket_type, &(socklen_t){sizeof(int)});
  if ((size_t)number >= process->descriptor_count) {
    process->descriptors = resize(process->descriptors, (number + 1) * sizeof(Descriptor));
    while (process->descriptor_count <= (size_t)number) process->descriptors[process->descriptor_count++] = UNKNOWN;
  }
  process->descriptors[number] = found;
  return found;
}

void descriptor_forget(Process *process, int number) {
  Descriptor descriptor = descriptor_cached(process, number);
  if (descriptor.copy >= 0) close(descriptor.copy);
  if (descriptor.kind != DESCRIPTOR_UNKNOWN) process->descriptors[number] = UNKNOWN;
}

void descriptors_forget_all(Process *process) {
  for (size_t number = 0; number < process->descriptor_count; number++) descriptor_forget(process, (int)number);
  free(process->descriptors);
  process->descriptors = NULL;
  process->descriptor_count = 0;
}
