// The states of TCP sockets, and the events with which harness carries their connections.
#include "network.h"

#include <errno.h>
#include <netinet/tcp.h>
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/param.h>

enum { MAX_SEND_BUFFER_GROWTH = 4 << 20 };

__attribute__((format(printf, 3, 4))) static void report(EventKind kind, const Socket *socket, const char *format,
                                                         ...) {
  if (socket->stream == 0) return;
  char text[160];
  va_list values;
  va_start(values, format);
  int length = vsnprintf(text, sizeof text, format, values);
  va_end(values);
  memcpy(channel_add_event(kind, socket->stream, length), text, length);
}

void tcp_report_options(const Socket *socket) {
  report(EVENT_OPTIONS, socket, "%d %d %d %d %d %d", socket_number(socket, SOL_SOCKET, SO_SNDBUF),
         socket_number(socket, SOL_SOCKET, SO_RCVBUF), socket_number(socket, IPPROTO_TCP, TCP_USER_TIMEOUT),
         socket_number(socket, SOL_SOCKET, SO_KEEPALIVE) ? socket_number(socket, IPPROTO_TCP, TCP_KEEPIDLE) : 0,
         socket_number(socket, IPPROTO_TCP, TCP_KEEPINTVL), socket_number(socket, IPPROTO_TCP, TCP_KEEPCNT));
}

void tcp_flush(Socket *socket) {
  if (socket->consumed > 0) report(EVENT_WINDOW, socket, "%zu", socket->consumed);
  socket->consumed = 0;
  Buffer *output = &socket->output;
  if (output->length > 0)
    memcpy(channel_add_event(EVENT_DATA, socket->stream, output->length), output->bytes, output->length);
  free(output->bytes);
  *output = (Buffer){0};
}

static void start_stream(Socket *socket, int copy, SocketState state) {
  static uint32_t last_stream = DATAGRAM_STREAM;
  socket->stream = last_stream += 2;
  socket->state = state;
  pair_plug(&socket->pair, copy);
}

void tcp_listen(Socket *socket, int copy) {
  start_stream(socket, copy, SOCKET_LISTENING);
  report(EVENT_LISTEN, socket, "%s %d", endpoint_format(socket->local).text,
         socket_number(socket, IPPROTO_IPV6, IPV6_V6ONLY));
}

void tcp_connect(Socket *socket, int copy) {
  start_stream(socket, copy, SOCKET_CONNECTING);
  socket->owes_connect_result = true;
  report(EVENT_CONNECT, socket, "%s %s", endpoint_format(socket->peer).text, endpoint_format(socket->local).text);
  tcp_report_options(socket);
}

Socket *tcp_next_pending(const Socket *listener) {
  for (size_t i = 0; i < socket_count; i++)
    if (sockets[i]->listener == listener) return sockets[i];
  return NULL;
}

// Ends both directions. The program can still read the data that has arrived.
static void terminate(Socket *socket, int error) {
  tcp_flush(socket);
  socket->error = error;
  socket->stream = 0;
  socket->state = SOCKET_CLOSED;
  socket->input_ended = socket->output_ended = true;
  if (socket->listener == NULL) socket_remove(socket);
}

static void send_reset(Socket *socket, int error) {
  tcp_flush(socket);
  report(EVENT_RESET, socket, "%d", ECONNRESET);
  terminate(socket, error);
}

void tcp_close(Socket *socket) {
  struct linger linger = socket_option(socket, SOL_SOCKET, SO_LINGER).value.linger;
  if (socket->state == SOCKET_CONNECTED && linger.l_onoff && linger.l_linger == 0) {
    send_reset(socket, 0);
    return;
  }
  tcp_flush(socket);
  if (socket->stream != 0) channel_add_event(EVENT_CLOSE, socket->stream, 0);
  terminate(socket, socket->state == SOCKET_CONNECTING ? ECONNRESET : 0);
  for (Socket *pending; (pending = tcp_next_pending(socket)) != NULL;) {
    pending->listener = NULL;
    socket_consume(pending, socket_unread(pending));
    send_reset(pending, 0);
  }
}

void tcp_accepted(Socket *socket, int listener_copy) {
  Socket *listener = socket->listener;
  socket->listener = NULL;
  pair_take_input(&listener->pair, listener_copy, tcp_next_pending(listener) != NULL);
  if (socket_unread(socket) > 0) pair_signal_input(&socket->pair);
  pair_signal_shutdown(socket);
  if (socket->state == SOCKET_CLOSED) socket_remove(socket);
}

static void apply_shutdown(Socket *socket) {
  if (socket->peer_finished && socket->output_ended) socket->state = SOCKET_CLOSED;
  pair_signal_shutdown(socket);
}

int tcp_shutdown(Socket *socket, int how) {
  socket->owes_connect_result = false;
  if (socket->state == SOCKET_NEW || socket->state == SOCKET_CLOSED) return ENOTCONN;
  if (socket->state != SOCKET_CONNECTED) {
    if (socket->state == SOCKET_LISTENING && how == SHUT_WR) return 0;
    tcp_close(socket);
    socket->state = SOCKET_NEW;
    socket->input_ended = false;
    return 0;
  }
  if (how != SHUT_RD && !socket->output_ended) {
    tcp_flush(socket);
    channel_add_event(EVENT_SHUTDOWN, socket->stream, 0);
    socket->output_ended = true;
  }
  socket->input_ended |= how != SHUT_WR;
  apply_shutdown(socket);
  return 0;
}

static Socket *find_stream(uint32_t stream) {
  for (size_t i = 0; i < socket_count; i++)
    if (sockets[i]->stream == stream) return sockets[i];
  return NULL;
}

static void add_pending(uint32_t stream, char *text) {
  Socket *listener = find_stream(strtoul(strsep(&text, " "), NULL, 10));
  Socket *socket = socket_create(listener == NULL ? AF_INET : listener->family, SOCK_STREAM);
  socket->stream = stream;
  if (listener == NULL) {
    send_reset(socket, 0);
    return;
  }
  socket->state = SOCKET_CONNECTED;
  socket->listener = listener;
  socket->options = listener->options;
  socket->local = endpoint_parse(&text);
  socket->peer = endpoint_parse(&text);
  tcp_report_options(socket);
  pair_signal_input(&listener->pair);
}

static void finish_connect(Socket *socket, int error) {
  pair_unplug(&socket->pair);
  if (error == 0) {
    socket->state = SOCKET_CONNECTED;
  } else if (socket->may_retry) {
    socket->state = SOCKET_NEW;
    socket->error = error;
    socket->stream = 0;
  } else {
    terminate(socket, error);
  }
}

static void add_input(Socket *socket, const Event *event) {
  if (socket->input_ended && socket->output_ended) {
    send_reset(socket, ECONNRESET);
    return;
  }
  buffer_append(&socket->input, event->bytes, event->length);
  pair_signal_input(&socket->pair);
}

// As in Linux, a full send buffer grows with the acknowledged data, and is writable again once a third of it is free.
static void acknowledge(Socket *socket, size_t length) {
  socket->queued -= length;
  if (!socket->pair.is_plugged) return;
  socket->send_buffer_growth = (int)MIN(socket->send_buffer_growth + length, MAX_SEND_BUFFER_GROWTH);
  if (socket->queued * 3 / 2 <= (size_t)socket_number(socket, SOL_SOCKET, SO_SNDBUF)) pair_unplug(&socket->pair);
}

void tcp_handle(const Event *event) {
  char text[160] = {0};
  if (event->kind != EVENT_DATA) memcpy(text, event->bytes, MIN(event->length, sizeof text - 1));
  if (event->kind == EVENT_ACCEPT) add_pending(event->number, text);
  Socket *socket = find_stream(event->number);
  if (socket == NULL || socket->state == SOCKET_CLOSED) return;
  int value = (int)strtol(text, NULL, 10);
  if (event->kind == EVENT_CONNECTED) finish_connect(socket, value);
  if (event->kind == EVENT_DATA) add_input(socket, event);
  if (event->kind == EVENT_WINDOW) acknowledge(socket, value);
  if (event->kind == EVENT_RESET) terminate(socket, value == ECONNRESET && socket->peer_finished ? EPIPE : value);
  if (event->kind != EVENT_SHUTDOWN) return;
  socket->peer_finished = socket->input_ended = true;
  apply_shutdown(socket);
}
