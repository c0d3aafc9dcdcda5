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

// Finds the parts of a vector that hold `length` bytes from `offset` on, and returns their number.
static size_t slice(const Vector *vector, size_t offset, size_t length, struct iovec parts[IOV_MAX]) {
  size_t used = 0;
  for (size_t i = 0; i < vector->count && length > 0; i++) {
    const struct iovec *part = &vector->parts[i];
    if (offset >= part->iov_len) {
      offset -= part->iov_len;
      continue;
    }
    size_t count = part->iov_len - offset < length ? part->iov_len - offset : length;
    parts[used++] = (struct iovec){(void *)((Address)part->iov_base + offset), count};
    offset = 0;
    length -= count;
  }
  return used;
}

bool vector_gather(const Thread *thread, const Vector *vector, size_t offset, char *bytes, size_t length) {
  struct iovec parts[IOV_MAX];
  size_t count = slice(vector, offset, length, parts);
  return process_vm_readv(thread->tid, &(struct iovec){bytes, length}, 1, parts, count, 0) == (ssize_t)length;
}

bool vector_scatter(const Thread *thread, const Vector *vector, size_t offset, const char *bytes, size_t length) {
  struct iovec parts[IOV_MAX];
  size_t count = slice(vector, offset, length, parts);
  return process_vm_writev(thread->tid, &(struct iovec){(void *)bytes, length}, 1, parts, count, 0) == (ssize_t)length;
}
