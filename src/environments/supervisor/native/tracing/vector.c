// The buffers of the calls that read and write.
#include "tracing.h"

#include <sys/socket.h>
#include <sys/syscall.h>

static bool measure(Vector *vector) {
  vector->bytes = 0;
  for (size_t i = 0; i < vector->count; i++) {
    if (vector->parts[i].iov_len > INT_MAX) return false;
    vector->bytes += vector->parts[i].iov_len;
  }
  return true;
}

bool vector_load(const Thread *thread, Address address, size_t count, Vector *vector) {
  vector->count = count;
  return count <= IOV_MAX && memory_read(thread, address, vector->parts, count * sizeof(struct iovec)) &&
         measure(vector);
}

bool vector_read(const Thread *thread, Vector *vector) {
  long number = call_number(thread);
  if (number == SYS_readv || number == SYS_writev || number == SYS_pwritev || number == SYS_pwritev2)
    return vector_load(thread, argument(thread, 1), argument(thread, 2), vector);
  if (number == SYS_sendmsg) {
    struct msghdr message;
    return memory_read(thread, argument(thread, 1), &message, sizeof message) &&
           vector_load(thread, (Address)message.msg_iov, message.msg_iovlen, vector);
  }
  vector->count = 1;
  vector->parts[0] = (struct iovec){(void *)argument(thread, 1), argument(thread, 2)};
  return measure(vector);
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
