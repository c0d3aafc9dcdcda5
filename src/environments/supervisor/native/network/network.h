// Layer 5: the sockets of a server or a client.
#ifndef NETWORK_H
#define NETWORK_H

#include "../process/process.h"

// sockets.c

typedef enum { SOCKET_NEW, SOCKET_LISTENING, SOCKET_CONNECTING, SOCKET_CONNECTED, SOCKET_CLOSED } SocketState;

typedef struct {
  in_addr_t address; // In network byte order.
  uint16_t port;     // In host byte order.
} Endpoint;

typedef struct {
  int level;
  int name;
  union {
    struct timeval time;
    int number;
  } value;
} SocketOption;

typedef struct {
  SocketOption list[16];
  size_t count;
} SocketOptions;

struct Socket {
  int type; // SOCK_STREAM or SOCK_DGRAM.
  SocketState state;
  uint32_t stream; // Its number in events, or 0 if harness does not know it.
  Endpoint local;
  Endpoint peer;
  SocketOptions options;
  int error;        // The errno that the next call reports, or 0.
  bool may_retry;   // Whether it can connect again after a failure, because a thread blocks in connect.
  Socket *listener; // Null unless it waits to be accepted.
  int end;          // The supervisor's end of the pair, or -1.
  Buffer input;     // Received bytes, of which the first `fed` are in the pair.
  size_t fed;
  enum { INPUT_OPEN, INPUT_ENDING, INPUT_ENDED } input_state;
  bool output_ended;
};

Socket *socket_create(int type);
// Gives the program a descriptor for the socket. Returns its number or a negative errno.
long socket_open(Thread *thread, Socket *socket, int flags);
bool socket_is_port_taken(const Socket *socket, Endpoint local);
void socket_listen(Socket *socket, int copy);
// Returns the oldest connection that waits to be accepted, or null.
Socket *socket_next_pending(const Socket *listener);
// Removes an accepted connection from its listener's queue. Call it after socket_open.
void socket_accepted(Socket *socket, int listener_copy);
void socket_connect(Socket *socket, int copy);
void socket_end_output(Socket *socket);
void socket_close(Socket *socket);
void sockets_handle(const Event *event);
// Writes as much input to the program's sockets as fits.
void sockets_feed(void);
// Returns a descriptor that is readable if there is something to drain, or -1.
int sockets_descriptor(void);
// Reports to harness the data that the program has sent and the sockets that it has closed. Returns false if there was
// nothing to report.
bool sockets_drain(void);
// Completes the call with `result`, and writes a value to the buffer in argument `index`. The next argument points to
// the buffer's length.
void socket_return_value(Thread *thread, long result, int index, const void *bytes, socklen_t length);

// socket-options.c

SocketOption socket_option(const Socket *socket, int level, int name);
// Whether an option of the level SOL_SOCKET is on.
bool socket_has_option(const Socket *socket, int name);
// Returns the deadline of a call that starts to wait for POLLIN or POLLOUT.
Deadline socket_deadline(const Socket *socket, short events);
Handler on_setsockopt;

// blocking.c

bool io_is_blocking(int copy, uint64_t flags);
// Returns true if the descriptor in the call's first argument is ready. Otherwise either fails the call or makes the
// thread wait, and returns false.
bool io_await(Thread *thread, Descriptor descriptor, short events, uint64_t flags);

// local-sockets.c

void local_bind(Thread *thread);
// Returns false if the socket address is a path that the program has not bound.
bool local_may_reach(const Thread *thread, Address address, socklen_t length);
void local_peer_credentials(Thread *thread, int copy);

// socket-calls.c

int socket_take_error(Descriptor descriptor);
// These two functions check whether the descriptor is an IPv4 socket whose state does not allow the read or write. If
// so, they handle the call and return true.
bool socket_refuse_read(Thread *thread, Descriptor descriptor);
bool socket_refuse_write(Thread *thread, Descriptor descriptor, uint64_t flags);
Handler on_socket, on_bind, on_listen, on_accept, on_network_connect, on_getsockname, on_getpeername, on_shutdown,
    on_sendmmsg;

// socket-status.c

Handler on_getsockopt;

#endif
