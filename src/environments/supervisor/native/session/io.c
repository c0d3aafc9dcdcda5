// The system calls that read and write. The supervisor lets the kernel execute such a call only if it cannot block.
#include "session.h"

#include <errno.h>
#include <fcntl.h>
#include <sys/socket.h>
#include <sys/syscall.h>
#include <unistd.h>

static void read_random(Thread *thread) {
  Vector vector;
  if (!vector_read(thread, &vector)) return;
  bool filled = true;
  for (size_t i = 0; i < vector.count && filled; i++)
    filled = random_fill(thread, (Address)vector.parts[i].iov_base, vector.parts[i].iov_len);
  call_return(thread, filled ? (long)vector.bytes : -EFAULT);
}

// Lets the kernel read from a pipe or one of its own sockets, once that cannot block.
static void await_input(Thread *thread, Descriptor descriptor, int flags) {
  if (descriptor.copy < 0 || polling_is_ready(descriptor.copy, POLLIN)) return;
  // Some reads fail at once, such as that of a listener.
  if (descriptor.socket_type != 0 && recv(descriptor.copy, NULL, 0, flags | MSG_PEEK | MSG_DONTWAIT) < 0 &&
      errno != EAGAIN)
    return;
  io_wait(thread, descriptor, POLLIN, flags, 0);
}

static bool wants_bytes(const Thread *thread) {
  Vector vector;
  return argument(thread, 2) != 0 &&
         (call_number(thread) == SYS_read || !vector_read(thread, &vector) || vector.bytes > 0);
}

// Handles read and readv.
void on_read(Thread *thread) {
  Descriptor descriptor = descriptor_find(thread, (int)argument(thread, 0));
  if (descriptor.signals != 0 && signalfd_read(thread, descriptor.signals)) return;
  // The kernel reports these errors without waiting.
  if (descriptor.is_write_only || descriptor.is_epoll) return;
  if (descriptor.kind == DESCRIPTOR_EVENT && call_number(thread) == SYS_read && argument(thread, 2) < sizeof(uint64_t))
    return;
  if (descriptor.kind == DESCRIPTOR_RANDOM)
    read_random(thread);
  else if (descriptor.socket != NULL)
    socket_transfer(thread, descriptor, POLLIN, 0);
  else if (wants_bytes(thread))
    await_input(thread, descriptor, 0);
}

// The kernel would block in recvfrom with MSG_WAITALL, so the thread receives the data in parts.
static void receive_all(Thread *thread, Descriptor descriptor) {
  long count = 0;
  do {
    const uint64_t rest[6] = {argument(thread, 0),
                              argument(thread, 1) + thread->written,
                              argument(thread, 2) - thread->written,
                              argument(thread, 3) | MSG_DONTWAIT,
                              argument(thread, 4),
                              argument(thread, 5)};
    count = call_inject(thread, SYS_recvfrom, rest);
    if (count > 0) thread->written += count;
  } while (count > 0 && thread->written < argument(thread, 2));
  if (count == -EAGAIN)
    io_wait(thread, descriptor, POLLIN, argument(thread, 3), thread->written);
  else
    call_return(thread, thread->written > 0 ? (long)thread->written : count);
}

// Handles recvfrom and recvmsg.
void on_receive(Thread *thread) {
  int flags = (int)argument(thread, call_number(thread) == SYS_recvfrom ? 3 : 2);
  Descriptor descriptor = descriptor_find(thread, (int)argument(thread, 0));
  if (descriptor.socket != NULL)
    socket_transfer(thread, descriptor, POLLIN, flags);
  else if (descriptor.socket_type == SOCK_STREAM && call_number(thread) == SYS_recvfrom &&
           (flags & (MSG_WAITALL | MSG_PEEK)) == MSG_WAITALL && io_is_blocking(descriptor.copy, flags))
    receive_all(thread, descriptor);
  else if (descriptor.socket_type != 0)
    await_input(thread, descriptor, flags);
}

// Writes until the pipe is full. Returns 0 if everything has been written, otherwise an errno.
static int write_without_blocking(Thread *thread, const Vector *vector, int copy) {
  static char chunk[65536];
  // Setting O_NONBLOCK also affects the program's descriptor, but that is safe because none of its threads is running.
  int flags = fcntl(copy, F_GETFL);
  fcntl(copy, F_SETFL, flags | O_NONBLOCK);
  int error = 0;
  while (error == 0 && thread->written < vector->bytes) {
    size_t length = vector->bytes - thread->written < sizeof chunk ? vector->bytes - thread->written : sizeof chunk;
    ssize_t count = vector_gather(thread, vector, thread->written, chunk, length) ? write(copy, chunk, length) : -1;
    if (count < 0)
      error = errno;
    else
      thread->written += count;
  }
  fcntl(copy, F_SETFL, flags);
  return error;
}

// Starts a blocking write to one of the kernel's sockets. The thread makes this call itself, which keeps the message
// whole, with its address and ancillary data. Returns true if a part of a stream remains to be written.
static bool start_message(Thread *thread, Descriptor descriptor, size_t length) {
  long result = io_attempt(thread, descriptor.copy);
  if (result == -EAGAIN)
    io_await(thread, descriptor, POLLOUT, 0);
  else if (result < 0 || (size_t)result == length)
    call_return(thread, result);
  else
    thread->written = result;
  return thread->written > 0;
}

// Writes to a pipe or a socket. The supervisor performs a blocking write in parts, because it may exceed the capacity.
static void write_pipe(Thread *thread, Descriptor descriptor, int flags) {
  if (descriptor.socket != NULL) {
    socket_transfer(thread, descriptor, POLLOUT, flags);
    return;
  }
  Vector vector;
  if (!io_is_blocking(descriptor.copy, flags) || !vector_read(thread, &vector)) return;
  if (descriptor.socket_type != 0 && thread->written == 0 && !start_message(thread, descriptor, vector.bytes)) return;
  int error = write_without_blocking(thread, &vector, descriptor.copy);
  if (error == EAGAIN)
    io_wait(thread, descriptor, POLLOUT, flags, thread->written);
  else if (thread->written > 0)
    call_return(thread, (long)thread->written);
  // On any other error, the kernel executes the call, which fails in the same way and raises SIGPIPE if appropriate.
}

// Handles write and writev.
void on_write(Thread *thread) {
  Descriptor descriptor = descriptor_find(thread, (int)argument(thread, 0));
  if (descriptor.kind == DESCRIPTOR_PIPE) write_pipe(thread, descriptor, 0);
}

static void refuse_internet_address(const Thread *thread, Address address) {
  sa_family_t family = AF_UNSPEC;
  if (address != 0) memory_read(thread, address, &family, sizeof family);
  if (family == AF_INET || family == AF_INET6) unsupported("it uses a network socket");
}

static void send_to(Thread *thread, Address address, socklen_t length, int flags) {
  Descriptor descriptor = descriptor_find(thread, (int)argument(thread, 0));
  if (!network_is_enabled()) refuse_internet_address(thread, address);
  if (network_is_enabled() && !local_may_reach(thread, address, length))
    call_return(thread, -ENOENT);
  else if (descriptor.socket_type != 0)
    write_pipe(thread, descriptor, flags);
}

void on_sendto(Thread *thread) { send_to(thread, argument(thread, 4), argument(thread, 5), (int)argument(thread, 3)); }

void on_sendmsg(Thread *thread) {
  struct msghdr message = {0};
  memory_read(thread, argument(thread, 1), &message, sizeof message);
  if (local_refuse_credentials(thread, &message))
    call_return(thread, -EPERM);
  else
    send_to(thread, (Address)message.msg_name, message.msg_namelen, (int)argument(thread, 2));
}

// Refuses every connection, because local services such as nscd run on real time. The C library works without them if
// their socket is missing.
void on_connect(Thread *thread) {
  refuse_internet_address(thread, argument(thread, 1));
  call_return(thread, -ENOENT);
}
