// The system calls that report the addresses, the options and the state of a socket.
#include "network.h"

#include <errno.h>
#include <netinet/tcp.h>
#include <sys/ioctl.h>
#include <sys/param.h>

// Completes the call with `result`, and writes a value to the buffer in argument `index`. The next argument points to
// the buffer's length.
static void return_value(Thread *thread, long result, int index, const void *bytes, socklen_t length) {
  socklen_t space = 0;
  bool written = memory_read(thread, argument(thread, index + 1), &space, sizeof space) &&
                 memory_write(thread, argument(thread, index), bytes, MIN(length, space));
  call_return_bytes(thread, written ? result : -EFAULT, argument(thread, index + 1), &length, sizeof length);
}

void socket_return_endpoint(Thread *thread, long result, int family, Endpoint endpoint) {
  SocketAddress address;
  return_value(thread, result, 1, &address, endpoint_encode(endpoint, family, &address));
}

void on_getsockname(Thread *thread) {
  const Socket *socket = descriptor_find(thread, (int)argument(thread, 0)).socket;
  if (socket != NULL) socket_return_endpoint(thread, 0, socket->family, socket->local);
}

void on_getpeername(Thread *thread) {
  const Socket *socket = descriptor_find(thread, (int)argument(thread, 0)).socket;
  if (socket == NULL) return;
  if (socket->type == SOCK_STREAM ? socket->state == SOCKET_CONNECTED : socket->peer.port != 0)
    socket_return_endpoint(thread, 0, socket->family, socket->peer);
  else
    call_return(thread, -ENOTCONN);
}

// Handles ioctl with FIONREAD or TIOCOUTQ. Harness acknowledges data in batches, so a writable socket counts as empty.
void on_queue_length(Thread *thread) {
  const Socket *socket = descriptor_find(thread, (int)argument(thread, 0)).socket;
  if (socket == NULL) return;
  int length = (int)(socket->type == SOCK_DGRAM ? udp_next_length(socket) : socket_unread(socket));
  if ((unsigned)argument(thread, 1) == TIOCOUTQ) length = socket->pair.is_plugged ? (int)socket->queued : 0;
  if (socket->state == SOCKET_LISTENING)
    call_return(thread, -EINVAL);
  else
    call_return_bytes(thread, 0, argument(thread, 2), &length, sizeof length);
}

static int socket_level_value(Descriptor descriptor, int name) {
  const Socket *socket = descriptor.socket;
  switch (name) {
  case SO_ERROR:
    return socket_take_error(descriptor);
  case SO_DOMAIN:
    return socket->family;
  case SO_TYPE:
    return socket->type;
  case SO_PROTOCOL:
    return socket->type == SOCK_STREAM ? IPPROTO_TCP : IPPROTO_UDP;
  case SO_ACCEPTCONN:
    return socket->state == SOCKET_LISTENING;
  default:
    return socket_number(socket, SOL_SOCKET, name);
  }
}

static socklen_t value_length(int level, int name) {
  if (level == IPPROTO_IP && name == IP_OPTIONS) return 0;
  if (level == IPPROTO_TCP && name == TCP_INFO) return sizeof(struct tcp_info);
  if (level == SOL_SOCKET && name == SO_LINGER) return sizeof(struct linger);
  return level == SOL_SOCKET && (name == SO_RCVTIMEO || name == SO_SNDTIMEO) ? sizeof(struct timeval) : sizeof(int);
}

void on_getsockopt(Thread *thread) {
  static const uint8_t tcp_states[] = {[SOCKET_NEW] = TCP_CLOSE,
                                       [SOCKET_LISTENING] = TCP_LISTEN,
                                       [SOCKET_CONNECTING] = TCP_SYN_SENT,
                                       [SOCKET_CONNECTED] = TCP_ESTABLISHED,
                                       [SOCKET_CLOSED] = TCP_CLOSE};
  Descriptor descriptor = descriptor_find(thread, (int)argument(thread, 0));
  int level = (int)argument(thread, 1);
  int name = (int)argument(thread, 2);
  if (descriptor.socket == NULL) {
    struct ucred peer;
    if (level == SOL_SOCKET && name == SO_PEERCRED && local_peer_credentials(descriptor.copy, &peer))
      return_value(thread, 0, 3, &peer, sizeof peer);
    return;
  }
  if (!socket_knows_option(descriptor.socket, level, name)) {
    bool knows_level = socket_knows_option(descriptor.socket, level, 0) || level == IPPROTO_UDP;
    call_return(thread, knows_level || descriptor.socket->family == AF_INET6 ? -ENOPROTOOPT : -EOPNOTSUPP);
    return;
  }
  SocketOption option = socket_option(descriptor.socket, level, name);
  if (level == SOL_SOCKET) option.value.number = socket_level_value(descriptor, name);
  struct tcp_info info = {.tcpi_state = tcp_states[descriptor.socket->state]};
  if (info.tcpi_state == TCP_ESTABLISHED && descriptor.socket->peer_finished) info.tcpi_state = TCP_CLOSE_WAIT;
  if (info.tcpi_state == TCP_ESTABLISHED && descriptor.socket->output_ended) info.tcpi_state = TCP_FIN_WAIT2;
  const void *value = level == IPPROTO_TCP && name == TCP_INFO ? (const void *)&info : &option.value;
  // If the option's value does not fit in the buffer, report the truncated length. Calls that return an address report
  // the full length instead.
  socklen_t length = value_length(level, name);
  socklen_t space = length;
  memory_read(thread, argument(thread, 4), &space, sizeof space);
  return_value(thread, 0, 3, value, MIN(length, space));
}
