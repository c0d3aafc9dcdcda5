// The options of emulated sockets, with the defaults of Linux. Options that only tune performance can be read back, but
// have no effect.
#include "network.h"

#include <errno.h>
#include <netinet/tcp.h>
#include <sys/param.h>

enum {
  UDP_BUFFER_BYTES = 212992,
  TCP_RECEIVE_BYTES = 131072,
  // The send buffers of a new connection over Ethernet and over loopback.
  TCP_SEND_BYTES = 87040,
  TCP_LOOPBACK_SEND_BYTES = 2626560,
  MIN_SEND_BYTES = 4608,
  MIN_RECEIVE_BYTES = 2304,
  MAX_BUFFER_BYTES = 4 << 20,
};

#define KEY(level, name) ((uint64_t)(level) << 32 | (unsigned)(name))

// Returns the index of an option, or the number of options if it has not been set.
static size_t find(const SocketOptions *options, int level, int name) {
  size_t index = 0;
  while (index < options->count && (options->list[index].level != level || options->list[index].name != name)) index++;
  return index;
}

static int default_value(const Socket *socket, int level, int name) {
  switch (KEY(level, name)) {
  case KEY(SOL_SOCKET, SO_SNDBUF):
    if (socket->type == SOCK_DGRAM) return UDP_BUFFER_BYTES;
    if (ip_is_loopback(socket->peer.ip) || ip_equals(socket->peer.ip, socket->local.ip)) return TCP_LOOPBACK_SEND_BYTES;
    return TCP_SEND_BYTES + socket->send_buffer_growth;
  case KEY(SOL_SOCKET, SO_RCVBUF):
    return socket->type == SOCK_DGRAM ? UDP_BUFFER_BYTES : TCP_RECEIVE_BYTES;
  case KEY(SOL_SOCKET, SO_RCVLOWAT):
    return 1;
  case KEY(IPPROTO_IP, IP_TTL):
    return 64;
  case KEY(IPPROTO_TCP, TCP_MAXSEG):
    return 1460;
  case KEY(IPPROTO_TCP, TCP_KEEPIDLE):
    return 7200;
  case KEY(IPPROTO_TCP, TCP_KEEPINTVL):
    return 75;
  case KEY(IPPROTO_TCP, TCP_KEEPCNT):
    return 9;
  default:
    return 0;
  }
}

SocketOption socket_option(const Socket *socket, int level, int name) {
  size_t index = find(&socket->options, level, name);
  if (index < socket->options.count) return socket->options.list[index];
  SocketOption option = {0};
  option.value.number = default_value(socket, level, name);
  return option;
}

int socket_number(const Socket *socket, int level, int name) { return socket_option(socket, level, name).value.number; }

// Offloading, zero-copy sends and kernel TLS are missing, as in older kernels.
bool socket_knows_option(const Socket *socket, int level, int name) {
  if (level == SOL_SOCKET) return name != SO_ZEROCOPY;
  if (level == IPPROTO_TCP) return socket->type == SOCK_STREAM && name != TCP_ULP && name != TCP_INQ;
  return level == IPPROTO_IP || (level == IPPROTO_IPV6 && socket->family == AF_INET6);
}

// Checks a value, and changes it to the one that Linux would keep. Returns 0 or an errno.
static int normalize(SocketOption *option) {
  int *number = &option->value.number;
  switch (KEY(option->level, option->name)) {
  case KEY(SOL_SOCKET, SO_SNDBUF):
  case KEY(SOL_SOCKET, SO_RCVBUF):
    *number = 2 * (*number < 0 ? MAX_BUFFER_BYTES : MIN(*number, MAX_BUFFER_BYTES));
    *number = MAX(*number, option->name == SO_SNDBUF ? MIN_SEND_BYTES : MIN_RECEIVE_BYTES);
    return 0;
  case KEY(SOL_SOCKET, SO_RCVTIMEO):
  case KEY(SOL_SOCKET, SO_SNDTIMEO):
    return option->value.time.tv_usec < 0 || option->value.time.tv_usec >= SECOND / MICROSECOND ? EDOM : 0;
  case KEY(SOL_SOCKET, SO_REUSEADDR):
  case KEY(SOL_SOCKET, SO_REUSEPORT):
  case KEY(SOL_SOCKET, SO_KEEPALIVE):
  case KEY(IPPROTO_TCP, TCP_NODELAY):
  case KEY(IPPROTO_IP, IP_PKTINFO):
  case KEY(IPPROTO_IPV6, IPV6_RECVPKTINFO):
  case KEY(IPPROTO_IPV6, IPV6_V6ONLY):
    *number = *number != 0;
    return 0;
  case KEY(IPPROTO_TCP, TCP_KEEPIDLE):
  case KEY(IPPROTO_TCP, TCP_KEEPINTVL):
  case KEY(IPPROTO_TCP, TCP_KEEPCNT):
    return *number < 1 || *number > (option->name == TCP_KEEPCNT ? INT8_MAX : INT16_MAX) ? EINVAL : 0;
  case KEY(IPPROTO_TCP, TCP_USER_TIMEOUT):
    return *number < 0 ? EINVAL : 0;
  default:
    return 0;
  }
}

int socket_set_option(Socket *socket, SocketOption option) {
  int error = normalize(&option);
  if (error != 0) return error;
  size_t index = find(&socket->options, option.level, option.name);
  if (index == COUNT(socket->options.list)) unsupported("it sets more than %zu options of a socket", index);
  socket->options.list[index] = option;
  if (index == socket->options.count) socket->options.count++;
  return 0;
}
