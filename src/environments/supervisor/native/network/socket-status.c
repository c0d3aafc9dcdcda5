// getsockopt, which reports both the options and the state of a socket.
#include "network.h"

#include <netinet/tcp.h>
#include <sys/socket.h>

enum { REPORTED_BUFFER_BYTES = 212992, SEGMENT_BYTES = 1460 };

// Returns the default value of a SOL_SOCKET option, which applies if the program has not set the option.
static int socket_level_value(Descriptor descriptor, int name) {
  const Socket *socket = descriptor.socket;
  switch (name) {
  case SO_ERROR:
    return socket_take_error(descriptor);
  case SO_DOMAIN:
    return AF_INET;
  case SO_TYPE:
    return socket->type;
  case SO_PROTOCOL:
    return socket->type == SOCK_STREAM ? IPPROTO_TCP : IPPROTO_UDP;
  case SO_ACCEPTCONN:
    return socket->state == SOCKET_LISTENING;
  case SO_SNDBUF:
  case SO_RCVBUF:
    return REPORTED_BUFFER_BYTES;
  default:
    return 0;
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
    if (level == SOL_SOCKET && name == SO_PEERCRED) local_peer_credentials(thread, descriptor.copy);
    return;
  }
  SocketOption option = socket_option(descriptor.socket, level, name);
  if (option.name == 0 && level == SOL_SOCKET) option.value.number = socket_level_value(descriptor, name);
  if (option.name == 0 && level == IPPROTO_TCP && name == TCP_MAXSEG) option.value.number = SEGMENT_BYTES;
  const struct tcp_info info = {.tcpi_state = tcp_states[descriptor.socket->state]};
  const void *value = level == IPPROTO_TCP && name == TCP_INFO ? (const void *)&info : &option.value;
  // If the option's value does not fit in the buffer, report the truncated length. Calls that return an address report
  // the full length instead.
  socklen_t length = value_length(level, name);
  socklen_t space = length;
  memory_read(thread, argument(thread, 4), &space, sizeof space);
  socket_return_value(thread, 0, 3, value, length < space ? length : space);
}
