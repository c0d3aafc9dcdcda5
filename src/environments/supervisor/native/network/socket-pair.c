// The readiness of emulated sockets.
//
// The program's descriptor is one end of a Unix socket pair, so the kernel provides polling, dup and fork. The pair
// carries none of the program's data. The supervisor holds the other end, and uses it to control what polling reports:
//
// - The socket is readable while it holds a token, which is one byte.
// - It is unwritable while its send buffer is full of filler bytes.
// - Closing one end while it has unread bytes gives the other end POLLERR. For that purpose, the supervisor's end
//   always has one such byte.
#include "network.h"

#include <sys/epoll.h>
#include <sys/syscall.h>
#include <unistd.h>

enum {
  // The kernel doubles this size, and reports a socket as writable while at most a quarter of the result is in use.
  BUFFER_BYTES = 8192,
  PLUG_BYTES = BUFFER_BYTES / 2,
  MAX_TOKENS = 64,
};

// An epoll instance that watches the supervisor's end of each pair for a hangup.
static int ends = -1;
static char filler[PLUG_BYTES + 1];

static void send_filler(int descriptor, size_t length) { send(descriptor, filler, length, MSG_DONTWAIT); }

long pair_open(Thread *thread, Socket *socket, int flags) {
  int pair[2] = {0};
  Address address = vdso_share(thread, pair, sizeof pair);
  long result = call_inject(thread, SYS_socketpair, (const uint64_t[6]){AF_UNIX, SOCK_STREAM | flags, 0, address});
  if (result < 0) return result;
  memory_read(thread, address, pair, sizeof pair);
  socket->pair = (SocketPair){.end = descriptor_copy(thread, pair[1])};
  call_inject(thread, SYS_close, (const uint64_t[6]){pair[1]});
  int copy = descriptor_attach_socket(thread, pair[0], socket);
  setsockopt(copy, SOL_SOCKET, SO_SNDBUF, &(int){BUFFER_BYTES}, sizeof(int));
  send_filler(copy, 1);
  if (ends < 0) ends = epoll_create1(EPOLL_CLOEXEC);
  if (epoll_ctl(ends, EPOLL_CTL_ADD, socket->pair.end, &(struct epoll_event){EPOLLET, {.ptr = socket}}) != 0)
    fail("epoll_ctl");
  return pair[0];
}

void pair_signal_input(SocketPair *pair) {
  if (pair->end < 0 || pair->tokens == MAX_TOKENS) return;
  if (pair->has_ended_input) {
    // No token can be sent any more, but a repeated shutdown is an event too.
    shutdown(pair->end, SHUT_WR);
    return;
  }
  send_filler(pair->end, 1);
  pair->tokens++;
}

void pair_take_input(SocketPair *pair, int copy, bool has_more) {
  int surplus = pair->tokens - has_more;
  if (pair->end < 0 || pair->has_ended_input || surplus <= 0) return;
  recv(copy, filler, surplus, MSG_DONTWAIT);
  pair->tokens -= surplus;
}

void pair_plug(SocketPair *pair, int copy) {
  if (pair->is_plugged) return;
  send_filler(copy, PLUG_BYTES);
  // This byte remains after pair_unplug. It is sent separately, because the kernel frees only whole messages.
  send_filler(copy, 1);
  pair->is_plugged = true;
}

void pair_unplug(SocketPair *pair) {
  if (pair->is_plugged) recv(pair->end, filler, PLUG_BYTES + 1, MSG_DONTWAIT);
  pair->is_plugged = false;
}

void pair_signal_shutdown(Socket *socket) {
  SocketPair *pair = &socket->pair;
  if (socket->output_ended) pair_unplug(pair);
  if (pair->end < 0 || !socket->input_ended) return;
  // This token stays unread, so that pair_next_closed can tell the program's close from this hangup.
  pair_signal_input(pair);
  pair->has_ended_input = true;
  pair->has_hung_up = socket->output_ended;
  shutdown(pair->end, pair->has_hung_up ? SHUT_RDWR : SHUT_WR);
}

void pair_close(SocketPair *pair, bool has_error) {
  if (pair->end < 0) return;
  pair_unplug(pair);
  if (!has_error) recv(pair->end, filler, 1, MSG_DONTWAIT);
  epoll_ctl(ends, EPOLL_CTL_DEL, pair->end, NULL);
  close(pair->end);
  pair->end = -1;
}

Socket *pair_next_closed(void) {
  for (struct epoll_event event; ends >= 0 && epoll_wait(ends, &event, 1, 0) == 1;) {
    Socket *socket = event.data.ptr;
    if (!socket->pair.has_hung_up || (event.events & EPOLLERR)) return socket;
  }
  return NULL;
}

int sockets_descriptor(void) { return ends; }
