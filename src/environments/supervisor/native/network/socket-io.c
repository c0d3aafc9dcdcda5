// The system calls that send and receive on emulated sockets, and those that transfer several messages or a file.
#include "network.h"

#include <errno.h>
#include <sys/param.h>
#include <sys/stat.h>
#include <sys/syscall.h>
#include <unistd.h>

// Transfers a message on one of the kernel's sockets.
static long transfer_locally(Thread *thread, int copy, short direction, const Message *message) {
  if (direction == POLLOUT && !local_may_reach(thread, (Address)message->header.msg_name, message->header.msg_namelen))
    return -ENOENT;
  if (direction == POLLOUT && local_refuse_credentials(thread, &message->header)) return -EPERM;
  long number = direction == POLLIN ? SYS_recvmsg : SYS_sendmsg;
  uint64_t arguments[6] = {argument(thread, 0), message->header_address, message->flags | MSG_DONTWAIT};
  long result = call_inject(thread, number, arguments);
  if (result != -EAGAIN || !polling_is_ready(copy, direction)) return result;
  // Waiting for readiness would not help. For example, a datagram socket reports its shutdown only to a blocking read.
  arguments[2] = message->flags;
  return call_inject(thread, number, arguments);
}

// Transfers one message without waiting. Returns its length or a negative errno.
static long transfer(Thread *thread, Descriptor descriptor, short direction, Address header, int flags) {
  Message message;
  int error = message_read(thread, header, flags, &message);
  if (error != 0) return -error;
  if (descriptor.socket == NULL) return transfer_locally(thread, descriptor.copy, direction, &message);
  long number = call_number(thread);
  if (message.vector.bytes == 0 && (number == SYS_read || number == SYS_readv || number == SYS_writev)) return 0;
  if (direction == POLLIN && (flags & MSG_ERRQUEUE)) return -EAGAIN;
  if (descriptor.socket->type == SOCK_STREAM)
    return direction == POLLIN ? tcp_receive(thread, descriptor, &message) : tcp_send(thread, descriptor, &message);
  if (direction == POLLIN) return udp_receive(thread, descriptor, &message);
  // A socket that the program has just closed must not get the datagram.
  sockets_drain();
  return udp_send(thread, descriptor, &message);
}

// Completes the call or makes it wait. A call that has made progress returns that in place of an error.
static void conclude(Thread *thread, Descriptor descriptor, short direction, int flags, long result, size_t progress) {
  if (result == -EAGAIN)
    io_wait(thread, descriptor, direction, flags & MSG_ERRQUEUE ? MSG_DONTWAIT : flags, progress);
  else
    call_return(thread, progress > 0 ? (long)progress : result);
}

void socket_transfer(Thread *thread, Descriptor descriptor, short direction, int flags) {
  bool has_header = call_number(thread) == SYS_sendmsg || call_number(thread) == SYS_recvmsg;
  long result = transfer(thread, descriptor, direction, has_header ? argument(thread, 1) : 0, flags);
  conclude(thread, descriptor, direction, flags, result, thread->written);
}

// Handles sendmmsg and recvmmsg.
void on_multiple_messages(Thread *thread) {
  Descriptor descriptor = descriptor_find(thread, (int)argument(thread, 0));
  if (descriptor.socket_type == 0) return;
  short direction = call_number(thread) == SYS_recvmmsg ? POLLIN : POLLOUT;
  int flags = (int)argument(thread, 3) & ~MSG_WAITFORONE;
  // Linux checks the timeout of recvmmsg only after each message. Here it has always expired by then.
  bool waits_once = direction == POLLIN && ((argument(thread, 3) & MSG_WAITFORONE) || argument(thread, 4) != 0);
  if (thread->wake == WAKE_NONE) thread->messages = 0;
  long result = 0;
  if (direction == POLLIN && thread->wake == WAKE_NONE && !(flags & MSG_ERRQUEUE))
    result = -socket_take_error(descriptor);
  while (result >= 0 && thread->messages < MIN((unsigned)argument(thread, 2), IOV_MAX)) {
    Address header = argument(thread, 1) + thread->messages * sizeof(struct mmsghdr);
    result = transfer(thread, descriptor, direction, header, flags);
    unsigned length = result < 0 ? thread->written : (size_t)result;
    if (result >= 0 || length > 0)
      memory_write(thread, header + offsetof(struct mmsghdr, msg_len), &length, sizeof length);
    if (result < 0) break;
    thread->messages++;
    thread->written = 0;
    if (waits_once) flags |= MSG_DONTWAIT;
  }
  conclude(thread, descriptor, direction, flags, result, thread->messages + (thread->written > 0));
}

// Sends the next part of a file, and advances the offset. Returns the same as tcp_send.
static long send_file_part(Thread *thread, Descriptor target, int file, off_t size) {
  Address offset_address = argument(thread, 2);
  off_t offset = lseek(file, 0, SEEK_CUR);
  if (offset_address != 0) memory_read(thread, offset_address, &offset, sizeof offset);
  size_t before = thread->written;
  if (offset >= size || argument(thread, 3) == 0) return 0;
  long result = tcp_send_file(thread, target, file, offset, MIN(argument(thread, 3), before + size - offset));
  offset += (off_t)(thread->written - before);
  if (offset_address != 0)
    memory_write(thread, offset_address, &offset, sizeof offset);
  else
    lseek(file, offset, SEEK_SET);
  return result;
}

static long send_file(Thread *thread, Descriptor target, int file) {
  // Only regular files can be sent, as sendfile(2) says. Other sources could block, or differ between runs.
  struct stat status;
  if (fstat(file, &status) != 0 || !S_ISREG(status.st_mode)) return -EINVAL;
  if (target.socket == NULL) return io_attempt(thread, target.copy);
  if (target.socket->type == SOCK_DGRAM) {
    report_refusal("sendfile to a UDP socket");
    return -EINVAL;
  }
  // With a length of 0, the kernel only checks the arguments.
  long result = call_with(thread, 3, 0);
  return result < 0 ? result : send_file_part(thread, target, file, status.st_size);
}

void on_sendfile(Thread *thread) {
  Descriptor target = descriptor_find(thread, (int)argument(thread, 0));
  int source = (int)argument(thread, 1);
  if (target.kind == DESCRIPTOR_UNKNOWN || descriptor_find(thread, source).kind == DESCRIPTOR_UNKNOWN) return;
  int file = descriptor_copy(thread, source);
  long result = send_file(thread, target, file);
  close(file);
  conclude(thread, target, POLLOUT, 0, result, thread->written);
}
