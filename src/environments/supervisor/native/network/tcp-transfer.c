// Moves data between the program's memory and the buffers of a TCP socket.
#include "network.h"

#include <errno.h>
#include <sys/param.h>
#include <unistd.h>

// Returns how many more bytes of a write of `length` fit into the send buffer, or a negative errno.
static long find_space(Thread *thread, Descriptor descriptor, size_t length, int flags) {
  const Socket *socket = descriptor.socket;
  if (socket->state == SOCKET_CONNECTING) return -EAGAIN;
  if (socket->state == SOCKET_CONNECTED && !socket->output_ended) {
    size_t size = socket_number(socket, SOL_SOCKET, SO_SNDBUF);
    return (long)MIN(size - MIN(size, socket->queued), length - thread->written);
  }
  // A partial write succeeds, and leaves the error to the next call.
  if (thread->written > 0) return -EPIPE;
  int error = socket->error != 0 ? socket_take_error(descriptor) : EPIPE;
  if (error == EPIPE && !(flags & MSG_NOSIGNAL))
    signal_send(thread->process, thread->tid, &(siginfo_t){.si_signo = SIGPIPE, .si_code = SI_TKILL});
  return -error;
}

// Accounts for `count` bytes that have been appended to the output, and returns the result of the write.
static long finish_send(Thread *thread, Descriptor descriptor, size_t count, size_t length) {
  Socket *socket = descriptor.socket;
  sockets_count_output(count);
  socket->queued += count;
  thread->written += count;
  if (socket->queued * 3 / 2 > (size_t)socket_number(socket, SOL_SOCKET, SO_SNDBUF))
    pair_plug(&socket->pair, descriptor.copy);
  return thread->written == length ? (long)length : -EAGAIN;
}

long tcp_send(Thread *thread, Descriptor descriptor, const Message *message) {
  if (message->flags & MSG_OOB) report_refusal("urgent TCP data");
  if (message->flags & (MSG_OOB | MSG_FASTOPEN)) return -EOPNOTSUPP;
  Buffer *output = &descriptor.socket->output;
  long count = find_space(thread, descriptor, message->vector.bytes, message->flags);
  if (count < 0) return count;
  if (vector_gather(thread, &message->vector, thread->written, buffer_extend(output, count), count))
    return finish_send(thread, descriptor, count, message->vector.bytes);
  output->length -= count;
  return -EFAULT;
}

long tcp_send_file(Thread *thread, Descriptor descriptor, int file, off_t offset, size_t length) {
  Buffer *output = &descriptor.socket->output;
  long count = find_space(thread, descriptor, length, 0);
  if (count < 0) return count;
  if (pread(file, buffer_extend(output, count), count, offset) != count) fail("pread");
  return finish_send(thread, descriptor, count, length);
}

// Returns the result of a read that has found no data.
static long receive_nothing(Descriptor descriptor) {
  const Socket *socket = descriptor.socket;
  if (socket->peer_finished) return 0;
  if (socket->error != 0) return -socket_take_error(descriptor);
  if (socket->input_ended) return 0;
  return socket->state == SOCKET_NEW ? -ENOTCONN : -EAGAIN;
}

static long receive_input(Thread *thread, Descriptor descriptor, const Message *message) {
  Socket *socket = descriptor.socket;
  size_t count = MIN(socket_unread(socket), message->vector.bytes - thread->written);
  if (count > 0 && !(message->flags & MSG_TRUNC) &&
      !vector_scatter(thread, &message->vector, thread->written, socket->input.bytes + socket->taken, count))
    return -EFAULT;
  bool wants_more =
      (message->flags & MSG_WAITALL) && thread->written + count < message->vector.bytes && !socket->input_ended;
  if (message->flags & MSG_PEEK) {
    if (wants_more && io_is_blocking(descriptor.copy, message->flags)) report_refusal("MSG_PEEK with MSG_WAITALL");
    return (long)count;
  }
  socket_consume(socket, count);
  socket->consumed += count;
  thread->written += count;
  pair_take_input(&socket->pair, descriptor.copy, socket_unread(socket) > 0);
  return wants_more ? -EAGAIN : (long)thread->written;
}

long tcp_receive(Thread *thread, Descriptor descriptor, Message *message) {
  if (descriptor.socket->state == SOCKET_LISTENING) return -ENOTCONN;
  if (message->flags & MSG_OOB) return -EINVAL;
  bool has_data = socket_unread(descriptor.socket) > 0 || thread->written > 0;
  long result = has_data ? receive_input(thread, descriptor, message) : receive_nothing(descriptor);
  // As in Linux, a read of no bytes waits, but succeeds when it times out.
  if (result == -EAGAIN && message->vector.bytes == 0 && thread->wake == WAKE_TIMEOUT &&
      io_is_blocking(descriptor.copy, message->flags))
    result = 0;
  if (result >= 0 || thread->written > 0) message_finish(thread, message, (struct iovec){0}, 0, (struct iovec){0});
  return result;
}
