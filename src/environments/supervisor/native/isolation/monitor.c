// The monitor is a process that watches an untraced, confined command and all its descendants.
//
// The namespaces already block connections to other hosts and writes to the machine's files, but not connections to the
// machine's Unix sockets. The monitor refuses those. It also logs every blocked attempt, so that harness does not blame
// a store for the consequences. A seccomp filter hands the calls to the monitor; see seccomp_unotify(2).
#include "isolation.h"

#include <arpa/inet.h>
#include <errno.h>
#include <fcntl.h>
#include <linux/audit.h>
#include <linux/filter.h>
#include <linux/seccomp.h>
#include <net/if.h>
#include <poll.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/ioctl.h>
#include <sys/param.h>
#include <sys/syscall.h>
#include <sys/xattr.h>
#include <time.h>
#include <unistd.h>

// Headers older than Linux 5.19 and 6.6 lack these.
#define WAIT_KILLABLE_RECV (1UL << 5)
#define SET_FLAGS SECCOMP_IOW(4, __u64)
#define SYNC_WAKE_UP 1UL

#define LOAD(field) BPF_STMT(BPF_LD | BPF_W | BPF_ABS, offsetof(struct seccomp_data, field))
#define RETURN(action) BPF_STMT(BPF_RET | BPF_K, action)
#define JUMP(comparison, value, if_true, if_false) BPF_JUMP(BPF_JMP | (comparison) | BPF_K, value, if_true, if_false)

typedef union {
  struct sockaddr any;
  struct sockaddr_in v4;
  struct sockaddr_in6 v6;
  struct sockaddr_un local;
} SocketAddress;

typedef union {
  struct cmsghdr header;
  char bytes[CMSG_SPACE(sizeof(int))];
} OneDescriptor;

static int log_file;
// The ports that a process of the command has passed to bind, for TCP or UDP.
static bool is_bound[UINT16_MAX + 1];

// Appends a record to the log; `local/monitor-log.ts` reads it. `pid` is 0 if the process is unknown.
static void log_attempt(const char *kind, const char *target, pid_t pid) {
  char path[64];
  char program[32] = {0};
  snprintf(path, sizeof path, "/proc/%d/exe", pid);
  char executable[PATH_MAX] = {0};
  if (readlink(path, executable, sizeof executable - 1) > 0)
    snprintf(program, sizeof program, "%s", basename(executable));
  char record[PATH_MAX + 64];
  const int length = snprintf(record, sizeof record, "%s%c%s%c%s%c", kind, 0, target, 0, program, 0);
  // A program that retries in a loop gets one record in each tenth of a second.
  static uint64_t recent[64];
  struct timespec now;
  clock_gettime(CLOCK_MONOTONIC, &now);
  const uint64_t digest = digest_bytes(record, length);
  const uint64_t stamp = digest + (uint64_t)((now.tv_sec * SECOND + now.tv_nsec) / (100 * MILLISECOND));
  if (recent[digest % COUNT(recent)] != stamp && write(log_file, record, length) > 0)
    recent[digest % COUNT(recent)] = stamp;
}

// A server in an image has its own files and its own loopback interface.
static bool is_in_image(pid_t pid) {
  char link[64];
  char root[2];
  snprintf(link, sizeof link, "/proc/%d/root", pid);
  return readlink(link, root, sizeof root) > 1;
}

static bool is_tcp(pid_t pid, int descriptor) {
  char link[64];
  char protocol[32] = {0};
  snprintf(link, sizeof link, "/proc/%d/fd/%d", pid, descriptor);
  return getxattr(link, "system.sockprotoname", protocol, sizeof protocol - 1) > 0 && strstr(protocol, "TCP") != NULL;
}

static bool has_route(const SocketAddress *address) {
  const int probe = socket(address->any.sa_family, SOCK_DGRAM, 0);
  const bool is_routed = connect(probe, &address->any, sizeof address->v6) == 0;
  close(probe);
  return is_routed;
}

static void check_connection(pid_t pid, int descriptor, const SocketAddress *address) {
  const bool is_v4 = address->any.sa_family == AF_INET;
  const bool is_mapped = !is_v4 && IN6_IS_ADDR_V4MAPPED(&address->v6.sin6_addr);
  const void *ip = is_v4 ? (void *)&address->v4.sin_addr : &address->v6.sin6_addr.s6_addr[is_mapped ? 12 : 0];
  char host[INET6_ADDRSTRLEN];
  inet_ntop(is_v4 || is_mapped ? AF_INET : AF_INET6, ip, host, sizeof host);
  const uint16_t port = ntohs(address->v4.sin_port);
  const bool is_loopback = strncmp(host, "127.", 4) == 0 || strcmp(host, "::1") == 0 || strcmp(host, "0.0.0.0") == 0;
  if (is_loopback ? is_bound[port] || is_in_image(pid) : has_route(address)) return;
  char target[sizeof host + 16];
  snprintf(target, sizeof target, is_v4 || is_mapped ? "%s:%d" : "[%s]:%d", host, port);
  // Programs connect a UDP socket to a public address to learn their own address.
  if (is_tcp(pid, descriptor)) log_attempt(is_loopback ? "loopback" : "connection", target, pid);
}

static void note_bind(pid_t pid, uint16_t port) {
  if (is_bound[port] || is_in_image(pid)) return;
  is_bound[port] = true;
  char text[8];
  snprintf(text, sizeof text, "%d", port);
  log_attempt("bind", text, pid);
}

// Returns the error with which the call must fail, or 0 if the kernel may execute it.
static int check_socket_call(pid_t pid, const struct seccomp_data *call) {
  const __u64 *name = call->args + (call->nr == SYS_sendto ? 4 : 1);
  const size_t length = MIN((socklen_t)name[1], sizeof(SocketAddress));
  SocketAddress address = {0};
  // The monitor may lack the permission to read the address. Then allow the call only if it is a bind, or if the length
  // is that of an IP address.
  if (outside_read(pid, name[0], &address, length) < length)
    return length == sizeof address.v4 || length == sizeof address.v6 || call->nr == SYS_bind ? 0 : EACCES;
  const bool is_ip = address.any.sa_family == AF_INET || address.any.sa_family == AF_INET6;
  if (is_ip && call->nr == SYS_bind) note_bind(pid, ntohs(address.v4.sin_port));
  if (is_ip && call->nr == SYS_connect) check_connection(pid, (int)call->args[0], &address);
  char path[PATH_MAX];
  if (address.any.sa_family != AF_UNIX || call->nr == SYS_bind || !outside_find_socket(pid, &address.local, path) ||
      is_in_image(pid))
    return 0;
  log_attempt("connection", path, pid);
  return ECONNREFUSED;
}

static void answer_call(int listener) {
  struct seccomp_notif request = {0};
  // This fails if the process has been killed meanwhile.
  if (ioctl(listener, SECCOMP_IOCTL_NOTIF_RECV, &request) != 0) return;
  const pid_t pid = (pid_t)request.pid;
  const int number = request.data.nr;
  int error = 0;
  char path[PATH_MAX];
  uint64_t arguments[COUNT(request.data.args)];
  memcpy(arguments, request.data.args, sizeof arguments);
  if (number == SYS_connect || number == SYS_bind || number == SYS_sendto)
    error = check_socket_call(pid, &request.data);
  else if (outside_find_write(pid, number, arguments, path) && !is_in_image(pid))
    log_attempt("write", path, pid);
  struct seccomp_notif_resp response = {request.id, 0, -error, error == 0 ? SECCOMP_USER_NOTIF_FLAG_CONTINUE : 0};
  ioctl(listener, SECCOMP_IOCTL_NOTIF_SEND, &response);
}

// Answers that the host does not exist. Without this name server, the log would miss a database that has a host name.
static void answer_query(int name_server) {
  enum { FLAGS = 2, IS_RESPONSE = 0x80, CAN_RECURSE = 0x80, NO_SUCH_NAME = 3 };
  unsigned char query[512];
  SocketAddress sender;
  socklen_t sender_length = sizeof sender;
  const ssize_t length = recvfrom(name_server, query, sizeof query, 0, &sender.any, &sender_length);
  if (length <= FLAGS + 1) return;
  char name[NAME_MAX + 1];
  if (outside_find_host(query, length, name)) log_attempt("lookup", name, 0);
  query[FLAGS] |= IS_RESPONSE;
  query[FLAGS + 1] = CAN_RECURSE | NO_SUCH_NAME;
  sendto(name_server, query, length, 0, &sender.any, sender_length);
}

// Adds the name server's address to the loopback interface, and returns a socket that listens there.
static int open_name_server(void) {
  const int server = socket(AF_INET, SOCK_DGRAM | SOCK_CLOEXEC, 0);
  const struct sockaddr_in address = {AF_INET, htons(DNS_PORT), {inet_addr(NAME_SERVER)}, {0}};
  struct ifreq alias = {.ifr_name = "lo:dns"};
  struct ifreq mask = alias;
  memcpy(&alias.ifr_addr, &address, sizeof address);
  memcpy(&mask.ifr_netmask, &(struct sockaddr_in){AF_INET, 0, {INADDR_BROADCAST}, {0}}, sizeof address);
  if (ioctl(server, SIOCSIFFLAGS, &(struct ifreq){.ifr_name = "lo", .ifr_flags = IFF_UP}) != 0 ||
      ioctl(server, SIOCSIFADDR, &alias) != 0 || ioctl(server, SIOCSIFNETMASK, &mask) != 0 ||
      bind(server, (const struct sockaddr *)&address, sizeof address) != 0)
    fail("bind");
  return server;
}

// Returns the descriptor on which the calls arrive.
static int install_filter(void) {
  // clang-format off
  const struct sock_filter start[] = {
      LOAD(arch),
      JUMP(BPF_JEQ, ARCH_AUDIT, 1, 0), RETURN(SECCOMP_RET_ALLOW),
      LOAD(nr),
      JUMP(BPF_JEQ, SYS_connect, 1, 0),
      JUMP(BPF_JEQ, SYS_bind, 0, 1), RETURN(SECCOMP_RET_USER_NOTIF),
      // Most calls of sendto have no address, or an IP address.
      JUMP(BPF_JEQ, SYS_sendto, 0, 6),
      LOAD(args[5]),
      JUMP(BPF_JEQ, 0, 3, 0),
      JUMP(BPF_JEQ, sizeof(struct sockaddr_in), 2, 0),
      JUMP(BPF_JEQ, sizeof(struct sockaddr_in6), 1, 0), RETURN(SECCOMP_RET_USER_NOTIF),
      RETURN(SECCOMP_RET_ALLOW),
  };
  Buffer code = {0};
  buffer_append(&code, start, sizeof start);
  for (const ChangingCall *call = changing_calls; call < changing_calls + CHANGING_CALL_COUNT; call++) {
    const struct sock_filter always[] = {JUMP(BPF_JEQ, call->number, 0, 1), RETURN(SECCOMP_RET_USER_NOTIF)};
    const struct sock_filter by_flags[] = {
        JUMP(BPF_JEQ, call->number, 0, 4),
        LOAD(args[call->has_folder + 1]),
        JUMP(BPF_JSET, CHANGING_FLAGS, 0, 1), RETURN(SECCOMP_RET_USER_NOTIF),
        RETURN(SECCOMP_RET_ALLOW),
    };
    const bool is_open = call->change == CHANGE_OPEN;
    buffer_append(&code, is_open ? by_flags : always, is_open ? sizeof by_flags : sizeof always);
  }
  // clang-format on
  buffer_append(&code, &(struct sock_filter)RETURN(SECCOMP_RET_ALLOW), sizeof(struct sock_filter));
  const struct sock_fprog program = {code.length / sizeof(struct sock_filter), (struct sock_filter *)code.bytes};
  const unsigned long flags = SECCOMP_FILTER_FLAG_NEW_LISTENER | SECCOMP_FILTER_FLAG_SPEC_ALLOW;
  // With this flag, a signal cannot interrupt a call that the monitor has received.
  long listener = syscall(SYS_seccomp, SECCOMP_SET_MODE_FILTER, flags | WAIT_KILLABLE_RECV, &program);
  if (listener < 0 && errno == EINVAL) listener = syscall(SYS_seccomp, SECCOMP_SET_MODE_FILTER, flags, &program);
  if (listener < 0) fail("seccomp");
  free(code.bytes);
  return (int)listener;
}

// Runs until the last watched process has ended.
static _Noreturn void watch(int listener, int name_server) {
  // Switch directly between the caller and the monitor, which shortens the time in which a signal can interrupt a call.
  ioctl(listener, SET_FLAGS, SYNC_WAKE_UP);
  struct pollfd sources[] = {{listener, POLLIN, 0}, {name_server, POLLIN, 0}};
  while (poll(sources, COUNT(sources), -1) > 0 && !(sources[0].revents & (POLLHUP | POLLNVAL))) {
    if (sources[0].revents != 0) answer_call(listener);
    if (sources[1].revents != 0) answer_query(name_server);
  }
  _exit(0);
}

void monitor_start(void) {
  char log_path[PATH_MAX];
  snprintf(log_path, sizeof log_path, "%s/monitor.log", getenv("TMPDIR"));
  const int name_server = open_name_server();
  int ends[2];
  log_file = open(log_path, O_WRONLY | O_CREAT | O_APPEND | O_CLOEXEC, S_IRUSR | S_IWUSR);
  if (log_file < 0 || socketpair(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC, 0, ends) != 0) fail("open");
  OneDescriptor control = {.header = {CMSG_LEN(sizeof(int)), SOL_SOCKET, SCM_RIGHTS}};
  struct msghdr message = {NULL, 0, &(struct iovec){&(char){0}, 1}, 1, &control, sizeof control, 0};
  int listener = -1;
  // The monitor is forked first, because its own calls must not be filtered.
  const pid_t pid = fork();
  if (pid < 0) fail("fork");
  if (pid == 0) {
    setsid();
    close(ends[1]);
    // Close the command's streams and its channel to harness, which waits until they have no writer. Only these
    // descriptors lack FD_CLOEXEC.
    for (int number = 0; number < ends[0]; number++)
      if (fcntl(number, F_GETFD) == 0) close(number);
    if (recvmsg(ends[0], &message, 0) <= 0) _exit(1);
    memcpy(&listener, CMSG_DATA(&control.header), sizeof listener);
    watch(listener, name_server);
  }
  listener = install_filter();
  memcpy(CMSG_DATA(&control.header), &listener, sizeof listener);
  if (sendmsg(ends[1], &message, 0) < 0) fail("sendmsg");
  close(listener);
}
