// The system calls that create, name and connect sockets in a program that has a network.
#include "network.h"

#include <errno.h>
#include <linux/netlink.h>
#include <sys/socket.h>
#include <sys/syscall.h>

enum { DNS_PORT = 53 };
enum { FIRST_EPHEMERAL_PORT = 32768, EPHEMERAL_PORTS = 28232, SOCKET_FLAGS = SOCK_NONBLOCK | SOCK_CLOEXEC };

static Descriptor first_argument(Thread *thread) { return descriptor_find(thread, (int)argument(thread, 0)); }

static bool is_loopback(in_addr_t address) { return ntohl(address) >> IN_CLASSA_NSHIFT == IN_LOOPBACKNET; }

// Reads the address of bind or connect. Returns 0 or an errno.
static int read_endpoint(const Thread *thread, Endpoint *endpoint) {
  struct sockaddr_in address;
  if ((socklen_t)argument(thread, 2) < sizeof address) return EINVAL;
  if (!memory_read(thread, argument(thread, 1), &address, sizeof address)) return EFAULT;
  *endpoint = (Endpoint){address.sin_addr.s_addr, ntohs(address.sin_port)};
  return address.sin_family == AF_INET ? 0 : EAFNOSUPPORT;
}

static void return_endpoint(Thread *thread, long result, Endpoint endpoint) {
  const struct sockaddr_in address = {AF_INET, htons(endpoint.port), {endpoint.address}, {0}};
  socket_return_value(thread, result, 1, &address, sizeof address);
}

static long open_internet_socket(Thread *thread) {
  int type = (int)argument(thread, 1) & ~SOCKET_FLAGS;
  int protocol = (int)argument(thread, 2);
  if (type != SOCK_STREAM && type != SOCK_DGRAM) return -EPERM;
  if (protocol != 0 && protocol != (type == SOCK_STREAM ? IPPROTO_TCP : IPPROTO_UDP)) return -EPROTONOSUPPORT;
  Socket *socket = socket_create(type);
  long result = socket_open(thread, socket, (int)argument(thread, 1) & SOCKET_FLAGS);
  if (result < 0) socket_close(socket);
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
  if (family == AF_INET)
    call_return(thread, open_internet_socket(thread));
  else if (family != AF_UNIX && (family != AF_NETLINK || (int)argument(thread, 2) != NETLINK_ROUTE))
    call_return(thread, -EAFNOSUPPORT);
}

// Binds the socket. If the requested port is 0, chooses a free port. Returns 0 or an errno.
static int bind_to(Socket *socket, Endpoint local) {
  static unsigned ports_tried;
  // Drain the sockets first, so that those that the program has closed release their ports.
  sockets_drain();
  for (int attempts = local.port == 0 ? EPHEMERAL_PORTS : 1, port = local.port; attempts > 0; attempts--) {
    if (port == 0) local.port = FIRST_EPHEMERAL_PORT + ports_tried++ % EPHEMERAL_PORTS;
    if (socket_is_port_taken(socket, local)) continue;
    socket->local = local;
    return 0;
  }
  return EADDRINUSE;
}

static int bind_socket(const Thread *thread, Socket *socket) {
  Endpoint local;
  int error = read_endpoint(thread, &local);
  if (error != 0) return error;
  if (local.address != INADDR_ANY && local.address != network_address() && !is_loopback(local.address))
    return EADDRNOTAVAIL;
  return socket->local.port != 0 ? EINVAL : bind_to(socket, local);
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
  int error = bind_to(socket, socket->local);
  if (error == 0) socket_listen(socket, copy);
  return error;
}

void on_listen(Thread *thread) {
  Descriptor descriptor = first_argument(thread);
  if (descriptor.socket != NULL) call_return(thread, -listen_on(descriptor.socket, descriptor.copy));
}

// Handles accept and accept4.
void on_accept(Thread *thread) {
  Descriptor descriptor = first_argument(thread);
  if (descriptor.socket != NULL && descriptor.socket->state != SOCKET_LISTENING) {
    call_return(thread, -EINVAL);
    return;
  }
  if (!io_await(thread, descriptor, POLLIN, 0) || descriptor.socket == NULL) return;
  Socket *socket = socket_next_pending(descriptor.socket);
  int flags = call_number(thread) == SYS_accept4 ? (int)argument(thread, 3) & SOCKET_FLAGS : 0;
  long result = socket_open(thread, socket, flags);
  if (result >= 0) socket_accepted(socket, descriptor.copy);
  if (result >= 0 && argument(thread, 1) != 0)
    return_endpoint(thread, result, socket->peer);
  else
    call_return(thread, result);
}

int socket_take_error(Descriptor descriptor) {
  int error = descriptor.socket->error;
  descriptor.socket->error = 0;
  // Also clear the kernel's own error, which keeps POLLERR set until it is read.
  int ignored = 0;
  if (error != 0) getsockopt(descriptor.copy, SOL_SOCKET, SO_ERROR, &ignored, &(socklen_t){sizeof ignored});
  return error;
}

// Starts connecting a socket. Returns 0 or an errno. The result is EINPROGRESS once the connection request has been
// sent to harness.
static int start_connect(const Thread *thread, Socket *socket, int copy) {
  Endpoint peer;
  int error = read_endpoint(thread, &peer);
  if (error != 0) return error;
  Endpoint local = socket->local;
  if (local.address == INADDR_ANY)
    local.address =
        is_loopback(peer.address) || peer.address == INADDR_ANY ? htonl(INADDR_LOOPBACK) : network_address();
  if (local.port != 0)
    socket->local = local;
  else if (bind_to(socket, local) != 0)
    return EADDRNOTAVAIL;
  socket->peer = peer;
  if (socket->type == SOCK_DGRAM) return 0;
  socket_connect(socket, copy);
  return EINPROGRESS;
}

// Connects the socket to the address in the current call. Returns 0 or an errno.
static int connect_socket(const Thread *thread, Descriptor descriptor) {
  Socket *socket = descriptor.socket;
  if (socket->error != 0) return socket_take_error(descriptor);
  switch (socket->state) {
  case SOCKET_NEW:
    return start_connect(thread, socket, descriptor.copy);
  case SOCKET_CONNECTING:
    return EALREADY;
  case SOCKET_CLOSED:
    return ECONNABORTED;
  default:
    return thread->wake == WAKE_NONE ? EISCONN : 0;
  }
}

void on_network_connect(Thread *thread) {
  Descriptor descriptor = first_argument(thread);
  if (descriptor.socket == NULL) {
    if (!local_may_reach(thread, argument(thread, 1), argument(thread, 2))) call_return(thread, -ENOENT);
    return;
  }
  int error = connect_socket(thread, descriptor);
  bool waits = (error == EINPROGRESS || error == EALREADY) && io_is_blocking(descriptor.copy, 0);
  descriptor.socket->may_retry = waits && thread->wake != WAKE_TIMEOUT;
  if (descriptor.socket->may_retry)
    io_await(thread, descriptor, POLLOUT, 0);
  else
    call_return(thread, waits ? -EINPROGRESS : -error);
}

void on_getsockname(Thread *thread) {
  const Socket *socket = first_argument(thread).socket;
  if (socket != NULL) return_endpoint(thread, 0, socket->local);
}

void on_getpeername(Thread *thread) {
  const Socket *socket = first_argument(thread).socket;
  if (socket == NULL) return;
  if (socket->type == SOCK_STREAM ? socket->state == SOCKET_CONNECTED : socket->peer.port != 0)
    return_endpoint(thread, 0, socket->peer);
  else
    call_return(thread, -ENOTCONN);
}

static int shut_down(Socket *socket, unsigned how) {
  if (how > SHUT_RDWR) return EINVAL;
  if (socket->state == SOCKET_NEW || socket->state == SOCKET_CLOSED) return ENOTCONN;
  if (socket->state != SOCKET_CONNECTED) {
    if (socket->state == SOCKET_CONNECTING) socket->error = ECONNRESET;
    if (socket->state == SOCKET_CONNECTING || how != SHUT_WR) socket_close(socket);
    return 0;
  }
  if (how != SHUT_RD) socket_end_output(socket);
  if (how != SHUT_WR && socket->input_state == INPUT_OPEN) socket->input_state = INPUT_ENDING;
  sockets_feed();
  return 0;
}

void on_shutdown(Thread *thread) {
  Socket *socket = first_argument(thread).socket;
  if (socket != NULL) call_return(thread, -shut_down(socket, argument(thread, 1)));
}

bool socket_refuse_read(Thread *thread, Descriptor descriptor) {
  const Socket *socket = descriptor.socket;
  if (socket == NULL || socket->type == SOCK_DGRAM) return false;
  char byte = 0;
  if (socket->state == SOCKET_NEW || socket->state == SOCKET_LISTENING) {
    call_return(thread, -ENOTCONN);
    return true;
  }
  if (socket->error == 0 || recv(descriptor.copy, &byte, 1, MSG_PEEK | MSG_DONTWAIT) > 0) return false;
  call_return(thread, -socket_take_error(descriptor));
  return true;
}

// Returns the destination of the current write, or of its first message.
static Endpoint find_destination(const Thread *thread, const Socket *socket) {
  struct msghdr message = {0};
  if (call_number(thread) == SYS_sendto) message.msg_name = (void *)argument(thread, 4);
  if (call_number(thread) == SYS_sendmsg || call_number(thread) == SYS_sendmmsg)
    memory_read(thread, argument(thread, 1), &message, sizeof message);
  struct sockaddr_in address;
  if (message.msg_name == NULL || !memory_read(thread, (Address)message.msg_name, &address, sizeof address))
    return socket->peer;
  return (Endpoint){address.sin_addr.s_addr, ntohs(address.sin_port)};
}

// A failed send to a local name server is not reported as a refusal. Many programs look up names at startup, and that
// also fails on Linux if the name server in resolv.conf is not running.
static bool is_name_server(Endpoint endpoint) { return endpoint.port == DNS_PORT && is_loopback(endpoint.address); }

bool socket_refuse_write(Thread *thread, Descriptor descriptor, uint64_t flags) {
  const Socket *socket = descriptor.socket;
  if (socket == NULL || (socket->state == SOCKET_CONNECTED && !socket->output_ended)) return false;
  if (thread->written > 0) {
    call_return(thread, (long)thread->written);
  } else if (socket->type == SOCK_DGRAM) {
    if (!is_name_server(find_destination(thread, socket))) report_refusal("a UDP send");
    call_return(thread, -ENETUNREACH);
  } else if (socket->state == SOCKET_CONNECTING) {
    io_await(thread, descriptor, POLLOUT, flags);
  } else if (socket->error != 0) {
    call_return(thread, -socket_take_error(descriptor));
  } else {
    if (!(flags & MSG_NOSIGNAL))
      signal_send(thread->process, thread->tid, &(siginfo_t){.si_signo = SIGPIPE, .si_code = SI_TKILL});
    call_return(thread, -EPIPE);
  }
  return true;
}

// Handles sendmmsg, which always fails. The C library uses it to send DNS queries. On other sockets, most programs fall
// back to sendmsg.
void on_sendmmsg(Thread *thread) {
  if (socket_refuse_write(thread, first_argument(thread), argument(thread, 3))) return;
  report_refusal("sendmmsg");
  call_return(thread, -ENOSYS);
}
