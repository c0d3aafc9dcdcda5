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
  else if (argument(thread, 2) != 0 && !socket_refuse_read(thread, descriptor))
    io_await(thread, descriptor, POLLIN, 0);
}

// The kernel would block in recvfrom with MSG_WAITALL, so the supervisor receives the data in parts.
static void receive_all(Thread *thread, Descriptor descriptor) {
  static char chunk[65536];
  ssize_t count = 1;
  while (count > 0 && thread->written < argument(thread, 2)) {
    size_t missing = argument(thread, 2) - thread->written;
    count = recv(descriptor.copy, chunk, missing < sizeof chunk ? missing : sizeof chunk, MSG_DONTWAIT);
    if (count > 0 && memory_write(thread, argument(thread, 1) + thread->written, chunk, count))
      thread->written += count;
  }
  bool is_interrupted = thread->wake == WAKE_SIGNAL || thread->wake == WAKE_TIMEOUT;
  if (count < 0 && errno == EAGAIN && (thread->written == 0 || !is_interrupted))
    io_await(thread, descriptor, POLLIN, 0);
  else
    call_return(thread, (long)thread->written);
}

// Handles recvfrom and recvmsg.
void on_receive(Thread *thread) {
  uint64_t flags = argument(thread, call_number(thread) == SYS_recvfrom ? 3 : 2);
  Descriptor descriptor = descriptor_find(thread, (int)argument(thread, 0));
  if (thread->written == 0 && socket_refuse_read(thread, descriptor)) return;
  if (descriptor.socket != NULL && call_number(thread) == SYS_recvfrom &&
      (flags & (MSG_WAITALL | MSG_PEEK)) == MSG_WAITALL && io_is_blocking(descriptor.copy, flags))
    receive_all(thread, descriptor);
  else
    io_await(thread, descriptor, POLLIN, flags);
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

// Performs a blocking write to a pipe. The supervisor writes the data in parts, because it may exceed the capacity of
// the pipe.
static void write_pipe(Thread *thread, int copy, uint64_t flags) {
  Vector vector;
  if (!io_is_blocking(copy, flags) || !vector_read(thread, &vector)) return;
  int error = write_without_blocking(thread, &vector, copy);
  if (error == EAGAIN && thread->wake != WAKE_SIGNAL)
    polling_wait_for(thread, (int)argument(thread, 0), POLLOUT);
  else if (thread->written > 0)
    call_return(thread, (long)thread->written);
  else if (error == EAGAIN)
    call_interrupt(thread);
  // On any other error, the kernel executes the call, which fails in the same way and raises SIGPIPE if appropriate.
}

// Handles write and writev.
void on_write(Thread *thread) {
  Descriptor descriptor = descriptor_find(thread, (int)argument(thread, 0));
  if (descriptor.kind == DESCRIPTOR_PIPE && !socket_refuse_write(thread, descriptor, 0))
    write_pipe(thread, descriptor.copy, 0);
}

static void refuse_internet_address(const Thread *thread, Address address) {
  sa_family_t family = AF_UNSPEC;
  if (address != 0) memory_read(thread, address, &family, sizeof family);
  if (family == AF_INET || family == AF_INET6) unsupported("it uses a network socket");
}

// Checks the destination address of the current call. If the destination is not allowed, fails the call and returns
// false.
static bool check_destination(Thread *thread, Address address, socklen_t length) {
  if (!network_is_enabled()) refuse_internet_address(thread, address);
  if (!network_is_enabled() || local_may_reach(thread, address, length)) return true;
  call_return(thread, -ENOENT);
  return false;
}

void on_sendto(Thread *thread) {
  if (!check_destination(thread, argument(thread, 4), argument(thread, 5))) return;
  Descriptor descriptor = descriptor_find(thread, (int)argument(thread, 0));
  if (socket_refuse_write(thread, descriptor, argument(thread, 3))) return;
  if (descriptor.kind == DESCRIPTOR_PIPE && argument(thread, 4) == 0)
    write_pipe(thread, descriptor.copy, argument(thread, 3));
}

void on_sendmsg(Thread *thread) {
  struct msghdr message = {0};
  memory_read(thread, argument(thread, 1), &message, sizeof message);
  if (!check_destination(thread, (Address)message.msg_name, message.msg_namelen)) return;
  Descriptor descriptor = descriptor_find(thread, (int)argument(thread, 0));
  if (descriptor.socket == NULL)
    io_await(thread, descriptor, POLLOUT, argument(thread, 2));
  else if (!socket_refuse_write(thread, descriptor, argument(thread, 2)))
    write_pipe(thread, descriptor.copy, argument(thread, 2));
}

// Refuses every connection, because local services such as nscd run on real time. The C library works without them if
// their socket is missing.
void on_connect(Thread *thread) {
  refuse_internet_address(thread, argument(thread, 1));
  call_return(thread, -ENOENT);
}
