// The program's IPv4 sockets, and the events with which harness carries their data.
//
// Each is one end of a Unix socket pair, so the kernel provides reading, writing, polling, dup and fork. The supervisor
// holds the other end, which hangs up when the program has closed its last descriptor. A listener is readable because
// it holds one byte per pending connection. A socket that must not be writable has a full send buffer.
#include "network.h"

#include <arpa/inet.h>
#include <errno.h>
#include <fcntl.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/epoll.h>
#include <sys/socket.h>
#include <sys/syscall.h>
#include <unistd.h>

enum {
  // The size of a socket's buffer, which the kernel doubles. It is set explicitly because the default varies by
  // machine.
  BUFFER_BYTES = 106496,
  // The number of filler bytes that make a socket unwritable. The kernel reports a socket as writable while at most a
  // quarter of its buffer is in use.
  PLUG_BYTES = BUFFER_BYTES / 2,
  MAX_OPEN_SOCKETS = 4096,
  MAX_MIB_PER_SECOND = 256,
};

static Socket *open_sockets[MAX_OPEN_SOCKETS];
static size_t open_count;
// An epoll instance that watches the supervisor's end of each socket pair.
static int ends = -1;
static char chunk[2 * BUFFER_BYTES];

Socket *socket_create(int type) {
  if (open_count == MAX_OPEN_SOCKETS) unsupported("it has more than %d sockets at once", MAX_OPEN_SOCKETS);
  Socket *socket = resize(NULL, sizeof *socket);
  *socket = (Socket){.type = type, .end = -1};
  open_sockets[open_count++] = socket;
  return socket;
}

static void set_buffer_size(int descriptor) {
  const int bytes = BUFFER_BYTES;
  setsockopt(descriptor, SOL_SOCKET, SO_SNDBUF, &bytes, sizeof bytes);
}

long socket_open(Thread *thread, Socket *socket, int flags) {
  int pair[2] = {0};
  Address address = vdso_share(thread, pair, sizeof pair);
  long result = call_inject(thread, SYS_socketpair, (const uint64_t[6]){AF_UNIX, SOCK_STREAM | flags, 0, address});
  if (result < 0) return result;
  memory_read(thread, address, pair, sizeof pair);
  socket->end = descriptor_copy(thread, pair[1]);
  call_inject(thread, SYS_close, (const uint64_t[6]){pair[1]});
  set_buffer_size(descriptor_attach_socket(thread, pair[0], socket));
  set_buffer_size(socket->end);
  fcntl(socket->end, F_SETFL, O_NONBLOCK);
  if (ends < 0) ends = epoll_create1(EPOLL_CLOEXEC);
  if (epoll_ctl(ends, EPOLL_CTL_ADD, socket->end, &(struct epoll_event){EPOLLIN, {.ptr = socket}}) != 0)
    fail("epoll_ctl");
  return pair[0];
}

static Socket *socket_with_stream(uint32_t stream) {
  for (size_t i = 0; i < open_count; i++)
    if (open_sockets[i]->stream == stream) return open_sockets[i];
  return NULL;
}

static void report(EventKind kind, const Socket *socket, const char *text) {
  memcpy(channel_add_event(kind, socket->stream, strlen(text)), text, strlen(text));
}

static void release(Socket *socket) {
  size_t index = 0;
  while (open_sockets[index] != socket) index++;
  memmove(&open_sockets[index], &open_sockets[index + 1], (--open_count - index) * sizeof(Socket *));
  if (socket->end >= 0) close(socket->end);
  free(socket->input.bytes);
  socket->input = (Buffer){0};
  socket->end = -1;
  socket->state = SOCKET_CLOSED;
}

static void report_and_release(Socket *socket) {
  if (socket->stream != 0 && socket->state != SOCKET_CLOSED) report(EVENT_CLOSE, socket, "");
  release(socket);
}

Socket *socket_next_pending(const Socket *listener) {
  for (size_t i = 0; i < open_count; i++)
    if (open_sockets[i]->listener == listener) return open_sockets[i];
  return NULL;
}

void socket_close(Socket *socket) {
  report_and_release(socket);
  for (Socket *pending; (pending = socket_next_pending(socket)) != NULL;) report_and_release(pending);
}

static void count_output(size_t length) {
  static size_t bytes;
  static Time second;
  if (clock_now() - second >= SECOND) {
    second = clock_now();
    bytes = 0;
  }
  bytes += length;
  if (bytes <= (size_t)MAX_MIB_PER_SECOND << 20) return;
  bytes = 0;
  unsupported("it sends more than %d MiB per second", MAX_MIB_PER_SECOND);
}

// Moves the data that the program has written to the socket into the response to harness.
static void forward(const Socket *socket) {
  for (ssize_t count = sizeof chunk; count == sizeof chunk;) {
    count = read(socket->end, chunk, sizeof chunk);
    if (count <= 0) return;
    memcpy(channel_add_event(EVENT_DATA, socket->stream, count), chunk, count);
    count_output(count);
  }
}

int sockets_descriptor(void) { return ends; }

bool sockets_drain(void) {
  static struct epoll_event events[MAX_OPEN_SOCKETS];
  int count = ends < 0 ? 0 : epoll_wait(ends, events, MAX_OPEN_SOCKETS, 0);
  for (int i = 0; i < count; i++) {
    Socket *socket = events[i].data.ptr;
    if (socket->state == SOCKET_CONNECTED) forward(socket);
    if (events[i].events & EPOLLHUP) socket_close(socket);
  }
  return count > 0;
}

static void feed(Socket *socket) {
  Buffer *input = &socket->input;
  if (input->length > 0) {
    ssize_t count = send(socket->end, input->bytes + socket->fed, input->length - socket->fed, MSG_NOSIGNAL);
    if (count > 0) socket->fed += count;
    if (socket->fed == input->length || (count < 0 && errno == EPIPE)) input->length = socket->fed = 0;
  }
  if (input->length > 0 || socket->input_state != INPUT_ENDING) return;
  shutdown(socket->end, SHUT_WR);
  socket->input_state = INPUT_ENDED;
}

void sockets_feed(void) {
  for (size_t i = 0; i < open_count; i++)
    if (open_sockets[i]->end >= 0) feed(open_sockets[i]);
}

static void watch(Socket *socket, uint32_t events) {
  epoll_ctl(ends, EPOLL_CTL_MOD, socket->end, &(struct epoll_event){events, {.ptr = socket}});
}

static void plug(Socket *socket, int copy) {
  watch(socket, 0);
  if (send(copy, chunk, PLUG_BYTES, MSG_DONTWAIT) != PLUG_BYTES) fail("send");
}

static void unplug(Socket *socket) {
  if (read(socket->end, chunk, PLUG_BYTES) != PLUG_BYTES) fail("read");
  watch(socket, EPOLLIN);
}

static void start_stream(Socket *socket, int copy, SocketState state) {
  static uint32_t last_stream = 1;
  socket->stream = last_stream += 2;
  socket->state = state;
  plug(socket, copy);
}

void socket_listen(Socket *socket, int copy) {
  char text[64];
  start_stream(socket, copy, SOCKET_LISTENING);
  snprintf(text, sizeof text, "%s %d", inet_ntoa((struct in_addr){socket->local.address}), socket->local.port);
  report(EVENT_LISTEN, socket, text);
}

void socket_connect(Socket *socket, int copy) {
  char text[64];
  start_stream(socket, copy, SOCKET_CONNECTING);
  snprintf(text, sizeof text, "%s %d %d", inet_ntoa((struct in_addr){socket->peer.address}), socket->peer.port,
           socket->local.port);
  report(EVENT_CONNECT, socket, text);
}

// Reports the end of the socket's output to harness. The socket pair itself is not shut down, because the supervisor
// takes a hangup to mean that the program has closed the socket.
void socket_end_output(Socket *socket) {
  if (socket->output_ended) return;
  socket->output_ended = true;
  forward(socket);
  report(EVENT_SHUTDOWN, socket, "");
}

bool socket_is_port_taken(const Socket *socket, Endpoint local) {
  for (size_t i = 0; i < open_count; i++) {
    const Socket *other = open_sockets[i];
    if (other == socket || other->type != socket->type || other->local.port != local.port) continue;
    if (other->local.address != local.address && other->local.address != INADDR_ANY && local.address != INADDR_ANY)
      continue;
    bool both_reuse = socket_has_option(socket, SO_REUSEADDR) && socket_has_option(other, SO_REUSEADDR);
    if (both_reuse && other->state != SOCKET_LISTENING) continue;
    if (socket_has_option(socket, SO_REUSEPORT) && socket_has_option(other, SO_REUSEPORT))
      report_refusal("a second bind with SO_REUSEPORT");
    return true;
  }
  return false;
}

static void finish_connect(Socket *socket, int error) {
  socket->error = error;
  if (error != 0 && !socket->may_retry) {
    // Signal the error by closing the supervisor's end. The filler bytes from `plug` are still unread, so the kernel
    // reports POLLERR to the program.
    release(socket);
    return;
  }
  unplug(socket);
  socket->state = error == 0 ? SOCKET_CONNECTED : SOCKET_NEW;
  if (error != 0) socket->stream = 0;
}

static void add_pending(uint32_t stream, char *text) {
  Socket *listener = socket_with_stream(strtoul(strsep(&text, " "), NULL, 10));
  Socket *socket = socket_create(SOCK_STREAM);
  socket->stream = stream;
  if (listener == NULL) {
    report_and_release(socket);
    return;
  }
  socket->state = SOCKET_CONNECTED;
  socket->listener = listener;
  socket->options = listener->options;
  socket->local = (Endpoint){inet_addr(strsep(&text, " ")), listener->local.port};
  socket->peer.address = inet_addr(strsep(&text, " "));
  socket->peer.port = strtoul(text, NULL, 10);
  buffer_append(&listener->input, "", 1);
}

static void reset(Socket *socket) {
  if (socket->end >= 0) feed(socket);
  // As in Linux, if the input has already ended, a reset does not affect reads and only makes writes fail.
  if (socket->input_state != INPUT_ENDED) socket->error = ECONNRESET;
  if (socket->listener == NULL)
    release(socket);
  else
    socket->state = SOCKET_CLOSED;
}

void socket_accepted(Socket *socket, int listener_copy) {
  recv(listener_copy, chunk, 1, MSG_DONTWAIT);
  socket->listener = NULL;
  feed(socket);
  if (socket->state == SOCKET_CLOSED) release(socket);
}

void sockets_handle(const Event *event) {
  char text[128] = {0};
  if (event->kind != EVENT_DATA) memcpy(text, event->bytes, event->length < sizeof text ? event->length : 0);
  if (event->kind == EVENT_ACCEPT) {
    add_pending(event->number, text);
    return;
  }
  Socket *socket = socket_with_stream(event->number);
  if (socket == NULL) return;
  if (event->kind == EVENT_CONNECTED) finish_connect(socket, (int)strtol(text, NULL, 10));
  if (event->kind == EVENT_RESET) reset(socket);
  if (socket->input_state != INPUT_OPEN) return;
  if (event->kind == EVENT_DATA) buffer_append(&socket->input, event->bytes, event->length);
  if (event->kind == EVENT_SHUTDOWN) socket->input_state = INPUT_ENDING;
}

void socket_return_value(Thread *thread, long result, int index, const void *bytes, socklen_t length) {
  socklen_t space = 0;
  bool written = memory_read(thread, argument(thread, index + 1), &space, sizeof space) &&
                 memory_write(thread, argument(thread, index), bytes, length < space ? length : space);
  call_return_bytes(thread, written ? result : -EFAULT, argument(thread, index + 1), &length, sizeof length);
}
