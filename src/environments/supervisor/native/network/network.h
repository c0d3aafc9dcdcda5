// Layer 5: the sockets of a server or a client.
#ifndef NETWORK_H
#define NETWORK_H

#include "../process/process.h"

#include <sys/socket.h>

// endpoints.c

// An IPv6 address, or an IPv4 address in its mapped form.
typedef struct in6_addr Ip;

typedef struct {
  Ip ip;
  uint16_t port; // In host byte order.
} Endpoint;

typedef union {
  struct sockaddr_in v4;
  struct sockaddr_in6 v6;
} SocketAddress;

typedef struct {
  char text[64];
} EndpointText;

Ip ip_from_v4(in_addr_t address);
bool ip_is_v4(Ip ip);
bool ip_equals(Ip one, Ip other);
// Whether it is 0.0.0.0 or ::.
bool ip_is_any(Ip ip);
bool ip_is_loopback(Ip ip);
// Whether it is an address of this host.
bool ip_is_own(Ip ip);
// Whether it is an IPv4 address for multicast or broadcast.
bool ip_is_group(Ip ip);
bool endpoint_equals(Endpoint one, Endpoint other);
// Returns the family of a socket address in the program's memory, or -1.
int endpoint_family(const Thread *thread, Address address, socklen_t length);
// Reads a socket address that must be of this family. Returns 0 or an errno.
int endpoint_read(const Thread *thread, Address address, socklen_t length, int family, Endpoint *endpoint);
socklen_t endpoint_encode(Endpoint endpoint, int family, SocketAddress *address);
// Returns "ADDRESS PORT".
EndpointText endpoint_format(Endpoint endpoint);
// Takes "ADDRESS PORT" from the start of a text.
Endpoint endpoint_parse(char **text);

// sockets.c

// The state of a TCP socket. A UDP socket is always SOCKET_NEW.
typedef enum { SOCKET_NEW, SOCKET_LISTENING, SOCKET_CONNECTING, SOCKET_CONNECTED, SOCKET_CLOSED } SocketState;

typedef struct {
  int level;
  int name;
  union {
    struct timeval time;
    struct linger linger;
    int number;
  } value;
} SocketOption;

typedef struct {
  SocketOption list[24];
  size_t count;
} SocketOptions;

// See socket-pair.c.
typedef struct {
  int end; // The supervisor's end, or -1.
  int tokens;
  bool is_plugged;
  bool has_ended_input;
  bool has_hung_up;
} SocketPair;

struct Socket {
  int family; // AF_INET or AF_INET6.
  int type;   // SOCK_STREAM or SOCK_DGRAM.
  SocketState state;
  Endpoint bound; // The argument of bind. Connecting fills in its wildcards, which gives `local`.
  Endpoint local;
  Endpoint peer;
  SocketOptions options;
  SocketPair pair;
  int error;    // The errno that the next call reports, or 0.
  Buffer input; // Received bytes or datagrams, of which the program has read the first `taken` bytes.
  size_t taken;
  bool input_ended;
  bool output_ended;

  // TCP only.
  uint32_t stream;          // Its number in events, or 0 if harness does not know it.
  Socket *listener;         // Null unless it waits to be accepted.
  bool owes_connect_result; // Whether the next connect reports the result of an earlier one.
  bool may_retry;           // Whether it can connect again after a failure, because a thread blocks in connect.
  bool peer_finished;       // Whether a FIN has arrived.
  Buffer output;            // Written bytes that have not been reported to harness.
  size_t consumed;          // The number of read bytes that have not been reported.
  size_t queued;            // The number of bytes in the send buffer.
  int send_buffer_growth;
};

enum { MAX_SOCKETS = 4096 };

// The sockets that can still receive, in the order of their creation.
extern Socket *sockets[];
extern size_t socket_count;

Socket *socket_create(int family, int type);
// Removes a socket from `sockets`. Descriptors may still refer to it.
void socket_remove(Socket *socket);
size_t socket_unread(const Socket *socket);
void socket_consume(Socket *socket, size_t length);
int socket_take_error(Descriptor descriptor);
// Whether the socket's local address includes `ip`.
bool socket_covers(const Socket *socket, Ip ip);
// Sets the local endpoint, and chooses a free port if its port is 0. Returns 0 or an errno.
int socket_bind(Socket *socket, Endpoint local);
// Finds the source address for a destination, and replaces a wildcard in the destination. Returns 0 or an errno.
int socket_route(const Socket *socket, Ip *destination, Ip *source);
// Ends the session if the program sends too much.
void sockets_count_output(size_t length);

// socket-pair.c

// Gives the program a descriptor for the socket. Returns its number or a negative errno.
long pair_open(Thread *thread, Socket *socket, int flags);
// Makes the socket readable, which is a new event for edge-triggered epoll.
void pair_signal_input(SocketPair *pair);
// Must be called after a read. `copy` is a copy of the program's descriptor.
void pair_take_input(SocketPair *pair, int copy, bool has_more);
// These two functions make the socket unwritable and writable.
void pair_plug(SocketPair *pair, int copy);
void pair_unplug(SocketPair *pair);
// Signals POLLRDHUP and POLLHUP according to the directions that have ended. This cannot be undone.
void pair_signal_shutdown(Socket *socket);
// Signals POLLHUP, and POLLERR if requested. This cannot be undone.
void pair_close(SocketPair *pair, bool has_error);
// Returns a socket whose last descriptor the program has closed, or null.
Socket *pair_next_closed(void);
// Returns a descriptor that is readable if the program has closed a socket, or -1.
int sockets_descriptor(void);

// socket-options.c

// Returns the value that the program has set, or the default.
SocketOption socket_option(const Socket *socket, int level, int name);
int socket_number(const Socket *socket, int level, int name);
// Whether the simulated kernel has the option.
bool socket_knows_option(const Socket *socket, int level, int name);
// Returns 0 or an errno.
int socket_set_option(Socket *socket, SocketOption option);

// blocking.c

bool io_is_blocking(int copy, uint64_t flags);
// Handles a call that cannot proceed until the descriptor in its first argument has one of the events. Makes the thread
// wait if it may. Otherwise the call returns `progress`, or fails if that is 0.
void io_wait(Thread *thread, Descriptor descriptor, short events, uint64_t flags, size_t progress);
// Returns true if the descriptor is ready, and otherwise calls io_wait.
bool io_await(Thread *thread, Descriptor descriptor, short events, uint64_t flags);
// Lets the kernel execute the current call with O_NONBLOCK set on the descriptor, and returns the result.
long io_attempt(Thread *thread, int copy);

// messages.c

// The arguments of a call that sends or receives.
typedef struct {
  Vector vector;
  int flags;
  Address header_address; // The msghdr in the program's memory, or 0 if the call has none.
  struct msghdr header;
} Message;

// Reads the msghdr at an address, or the arguments of the current call if the address is 0. Returns 0 or an errno.
int message_read(const Thread *thread, Address header, int flags, Message *message);
// Writes the sender's address, which may be empty, the flags and the ancillary data of a received message.
void message_finish(const Thread *thread, Message *message, struct iovec sender, int flags, struct iovec control);

// tcp.c

void tcp_listen(Socket *socket, int copy);
void tcp_connect(Socket *socket, int copy);
// Returns the oldest connection that waits to be accepted, or null.
Socket *tcp_next_pending(const Socket *listener);
// Removes an accepted connection from its listener's queue. Call it after pair_open.
void tcp_accepted(Socket *socket, int listener_copy);
// Returns 0 or an errno.
int tcp_shutdown(Socket *socket, int how);
void tcp_close(Socket *socket);
// Tells harness the options that govern its timers and its flow control.
void tcp_report_options(const Socket *socket);
// Reports what the program has written and read.
void tcp_flush(Socket *socket);
void tcp_handle(const Event *event);

// tcp-transfer.c

// These functions return a number of bytes or a negative errno. EAGAIN means that a blocking call must wait, after it
// has transferred `thread->written` bytes.
long tcp_send(Thread *thread, Descriptor descriptor, const Message *message);
long tcp_send_file(Thread *thread, Descriptor descriptor, int file, off_t offset, size_t length);
long tcp_receive(Thread *thread, Descriptor descriptor, Message *message);

// udp.c

// These two functions return 0 or an errno.
int udp_connect(const Thread *thread, Socket *socket);
int udp_shutdown(Socket *socket, int how);
// These two functions return a number of bytes or a negative errno.
long udp_send(const Thread *thread, Descriptor descriptor, const Message *message);
long udp_receive(const Thread *thread, Descriptor descriptor, Message *message);
size_t udp_next_length(const Socket *socket);
void udp_handle(const Event *event);

// local-sockets.c

void local_bind(Thread *thread);
// Returns false if the socket address is a path that the program has not bound.
bool local_may_reach(const Thread *thread, Address address, socklen_t length);
// These report a refusal and return true if the current setsockopt, or a message to send, would exchange credentials.
// The kernel would use real pids in them.
bool local_refuse_passcred(const Thread *thread);
bool local_refuse_credentials(const Thread *thread, const struct msghdr *header);
// Returns false if the kernel has no credentials for the descriptor.
bool local_peer_credentials(int copy, struct ucred *peer);

// socket-calls.c

// Reports to harness what the program has written and read.
void sockets_flush(void);
// Also reports the sockets that the program has closed. Returns false if there were none.
bool sockets_drain(void);
Handler on_socket, on_bind, on_listen, on_accept, on_network_connect, on_shutdown, on_setsockopt;

// socket-io.c

// Handles a call that receives (POLLIN) or sends (POLLOUT) one message on an emulated socket.
void socket_transfer(Thread *thread, Descriptor descriptor, short direction, int flags);
Handler on_multiple_messages, on_sendfile;

// socket-status.c

// Completes the call with `result`, and writes an address to its second and third argument.
void socket_return_endpoint(Thread *thread, long result, int family, Endpoint endpoint);
Handler on_getsockname, on_getpeername, on_getsockopt, on_queue_length;

#endif
