// The buffers of the calls that read and write.
#include "tracing.h"

#include <sys/socket.h>
#include <sys/syscall.h>

bool vector_read(const Thread *thread, Vector *vector) {
  if (call_number(thread) == SYS_readv || call_number(thread) == SYS_writev || call_number(thread) == SYS_pwritev) {
    vector->count = argument(thread, 2);
    if (vector->count > IOV_MAX) return false;
    if (!memory_read(thread, argument(thread, 1), vector->parts, vector->count * sizeof(struct iovec))) return false;
  } else if (call_number(thread) == SYS_sendmsg) {
    struct msghdr message;
    if (!memory_read(thread, argument(thread, 1), &message, sizeof message) || message.msg_iovlen > IOV_MAX)
      return false;
    vector->count = message.msg_iovlen;
    if (!memory_read(thread, (Address)message.msg_iov, vector->parts, vector->count * sizeof(struct iovec)))
      return false;
  } else {
    vector->count = 1;
    vector->parts[0] = (struct iovec){(void *)argument(thread, 1), argument(thread, 2)};
  }
  vector->bytes = 0;
  for (size_t i = 0; i < vector->count; i++) {
    if (vector->parts[i].iov_len > INT_MAX) return false;
    vector->bytes += vector->parts[i].iov_len;
  }
  return true;
}

bool vector_gather(const Thread *thread, const Vector *vector, size_t offset, char *bytes, size_t length) {
  for (size_t i = 0; i < vector->count && length > 0; i++) {
    const struct iovec *part = &vector->parts[i];
    if (offset >= part->iov_len) {
      offset -= part->iov_len;
      continue;
    }
    size_t count = part->iov_len - offset < length ? part->iov_len - offset : length;
    if (!memory_read(thread, (Address)part->iov_base + offset, bytes, count)) return false;
    offset = 0;
    bytes += count;
    length -= count;
  }
  return true;
}
