// The system calls that create, configure and connect sockets in a program that has a network.
#include "network.h"

#include <errno.h>
#include <linux/netlink.h>
#include <sys/param.h>
#include <sys/syscall.h>

enum { SOCKET_FLAGS = SOCK_NONBLOCK | SOCK_CLOEXEC };

static Descriptor first_argument(Thread *thread) { return descriptor_find(thread, (int)argument(thread, 0)); }

void sockets_flush(void) {
  for (size_t i = 0; i < socket_count; i++)
    if (sockets[i]->output.length > 0 || sockets[i]->consumed > 0) tcp_flush(sockets[i]);
}

bool sockets_drain(void) {
  sockets_flush();
  bool found = false;
  for (Socket *socket; (socket = pair_next_closed()) != NULL; found = true) {
    socket_consume(socket, socket_unread(socket));
    if (socket->type == SOCK_STREAM)
      tcp_close(socket);
    else
      socket_remove(socket);
  }
  return found;
}

static long open_internet_socket(Thread *thread) {
  int type = (int)argument(thread, 1) & ~SOCKET_FLAGS;
  int protocol = (int)argument(thread, 2);
  if (type != SOCK_STREAM && type != SOCK_DGRAM) return -EPERM;
  if (protocol != 0 && protocol != (type == SOCK_STREAM ? IPPROTO_TCP : IPPROTO_UDP)) return -EPROTONOSUPPORT;
  Socket *socket = socket_create((int)argument(thread, 0), type);
  long result = pair_open(thread, socket, (int)argument(thread, 1) & SOCKET_FLAGS);
  if (result < 0) socket_remove(socket);
  return result;
}

// Handles socket. Only known address families are allowed, because some others, such as AF_VSOCK, can reach outside the
// namespace.
void on_socket(Thread *thread) {
  int family = (int)argument(thread, 0);
  // NETLINK_SOCK_DIAG is unsupported, because the kernel does not know the emulated sockets and would list them
  // incorrectly.
  if (family == AF_NETLINK && (int)argument(thread, 2) == NETLINK_SOCK_DIAG)
    unsupported("it lists its sockets with NETLINK_SOCK_DIAG, as ss does, which the supervisor does not emulate");
  if (family == AF_INET || family == AF_INET6)
    call_return(thread, open_internet_socket(thread));
  else if (family != AF_UNIX && (family != AF_NETLINK || (int)argument(thread, 2) != NETLINK_ROUTE))
    call_return(thread, -EAFNOSUPPORT);
}

// Returns 0, or an errno if the socket has signaled a hangup, which its pair cannot take back.
static int check_reuse(const Socket *socket) {
  if (socket->pair.end >= 0) return 0;
  report_refusal("the reuse of a disconnected TCP socket");
  return ECONNABORTED;
}

static int bind_to(Socket *socket, Endpoint local) {
  // Drain the sockets first, so that those that the program has closed release their ports.
  sockets_drain();
  return socket_bind(socket, local);
}

static int bind_socket(const Thread *thread, Socket *socket) {
  Endpoint local;
  int error = endpoint_read(thread, argument(thread, 1), argument(thread, 2), socket->family, &local);
  if (error != 0) return error;
  bool is_invalid = socket->local.port != 0 || (ip_is_v4(local.ip) && socket_number(socket, IPPROTO_IPV6, IPV6_V6ONLY));
  if (is_invalid && socket->family == AF_INET6) return EINVAL;
  if (!ip_is_any(local.ip) && !ip_is_own(local.ip) && !ip_is_group(local.ip)) return EADDRNOTAVAIL;
  error = is_invalid ? EINVAL : bind_to(socket, local);
  if (error != 0) return error;
  socket->bound = local;
  if (!ip_equals(local.ip, in6addr_loopback)) return 0;
  return socket_set_option(socket, (SocketOption){IPPROTO_IPV6, IPV6_V6ONLY, {.number = 1}});
}

void on_bind(Thread *thread) {
  Descriptor descriptor = first_argument(thread);
  if (descriptor.socket != NULL)
    call_return(thread, -bind_socket(thread, descriptor.socket));
  else
    local_bind(thread);
}

static int listen_on(Socket *socket, int copy) {
  if (socket->type != SOCK_STREAM) return EOPNOTSUPP;
  if (socket->state != SOCKET_NEW) return socket->state == SOCKET_LISTENING ? 0 : EINVAL;
  int error = check_reuse(socket);
  if (error == 0) error = bind_to(socket, socket->local);
  if (error == 0) tcp_listen(socket, copy);
  return error;
}

void on_listen(Thread *thread) {
  Descriptor descriptor = first_argument(thread);
  if (descriptor.socket != NULL) call_return(thread, -listen_on(descriptor.socket, descriptor.copy));
}

static bool is_listening(Descriptor descriptor) {
  if (descriptor.socket != NULL) return descriptor.socket->state == SOCKET_LISTENING;
  int listens = 0;
  getsockopt(descriptor.copy, SOL_SOCKET, SO_ACCEPTCONN, &listens, &(socklen_t){sizeof listens});
  return listens;
}

// Handles accept and accept4.
void on_accept(Thread *thread) {
  Descriptor descriptor = first_argument(thread);
  if (!is_listening(descriptor)) {
    if (descriptor.socket != NULL) call_return(thread, descriptor.socket->type == SOCK_STREAM ? -EINVAL : -EOPNOTSUPP);
    return;
  }
  if (!io_await(thread, descriptor, POLLIN, 0) || descriptor.socket == NULL) return;
  Socket *socket = tcp_next_pending(descriptor.socket);
  int flags = call_number(thread) == SYS_accept4 ? (int)argument(thread, 3) & SOCKET_FLAGS : 0;
  long result = pair_open(thread, socket, flags);
  if (result >= 0) tcp_accepted(socket, descriptor.copy);
  if (result >= 0 && argument(thread, 1) != 0)
    socket_return_endpoint(thread, result, socket->family, socket->peer);
  else
    call_return(thread, result);
}

// Returns an errno, which is EINPROGRESS once the connection request has been sent to harness.
static int start_connect(const Thread *thread, Socket *socket, int copy) {
  Endpoint peer;
  Endpoint local = socket->local;
  int error = endpoint_read(thread, argument(thread, 1), argument(thread, 2), socket->family, &peer);
  if (error == 0) error = socket_route(socket, &peer.ip, &local.ip);
  if (error == 0) error = check_reuse(socket);
  if (error != 0) return error;
  sockets_drain();
  if (local.port != 0)
    socket->local = local;
  else if (socket_bind(socket, local) != 0)
    return EADDRNOTAVAIL;
  socket->peer = peer;
  tcp_connect(socket, copy);
  return EINPROGRESS;
}

// Connects the socket to the address in the current call. Returns 0 or an errno.
static int connect_socket(const Thread *thread, Descriptor descriptor) {
  Socket *socket = descriptor.socket;
  if (socket->type == SOCK_DGRAM) return udp_connect(thread, socket);
  if (endpoint_family(thread, argument(thread, 1), argument(thread, 2)) == AF_UNSPEC) {
    report_refusal("the reuse of a disconnected TCP socket");
    return EAFNOSUPPORT;
  }
  if (socket->state == SOCKET_CONNECTING) return EALREADY;
  if (!socket->owes_connect_result)
    return socket->state == SOCKET_NEW ? start_connect(thread, socket, descriptor.copy) : EISCONN;
  socket->owes_connect_result = false;
  if (socket->state == SOCKET_CONNECTED) return 0;
  socket->state = SOCKET_NEW;
  socket->local = socket->bound;
  socket->input_ended = socket->peer_finished = false;
  socket_consume(socket, socket_unread(socket));
  return socket->error != 0 ? socket_take_error(descriptor) : ECONNABORTED;
}

void on_network_connect(Thread *thread) {
  Descriptor descriptor = first_argument(thread);
  if (descriptor.socket == NULL) {
    if (!local_may_reach(thread, argument(thread, 1), argument(thread, 2))) call_return(thread, -ENOENT);
    return;
  }
  int error = connect_socket(thread, descriptor);
  bool waits = (error == EINPROGRESS || error == EALREADY) && io_is_blocking(descriptor.copy, 0);
  descriptor.socket->may_retry = waits && (thread->wake == WAKE_NONE || thread->wake == WAKE_READY);
  if (waits && thread->wake != WAKE_TIMEOUT)
    io_wait(thread, descriptor, POLLOUT, 0, 0);
  else
    call_return(thread, waits ? -EINPROGRESS : -error);
}

void on_shutdown(Thread *thread) {
  Socket *socket = first_argument(thread).socket;
  int how = (int)argument(thread, 1);
  // The kernel reports an invalid argument.
  if (socket == NULL || how < SHUT_RD || how > SHUT_RDWR) return;
  call_return(thread, socket->type == SOCK_STREAM ? -tcp_shutdown(socket, how) : -udp_shutdown(socket, how));
}

static int set_option(const Thread *thread, Socket *socket) {
  SocketOption option = {.level = (int)argument(thread, 1), .name = (int)argument(thread, 2)};
  socklen_t length = argument(thread, 4);
  if (!socket_knows_option(socket, option.level, option.name)) return ENOPROTOOPT;
  if (!memory_read(thread, argument(thread, 3), &option.value, MIN(length, sizeof option.value))) return EFAULT;
  if (option.level == IPPROTO_IPV6 && option.name == IPV6_V6ONLY && socket->local.port != 0) return EINVAL;
  int error = socket_set_option(socket, option);
  tcp_report_options(socket);
  return error;
}

void on_setsockopt(Thread *thread) {
  Socket *socket = first_argument(thread).socket;
  if (socket != NULL)
    call_return(thread, -set_option(thread, socket));
  else if (local_refuse_passcred(thread))
    call_return(thread, -ENOPROTOOPT);
}
