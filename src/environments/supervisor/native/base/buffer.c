// Memory allocation and growing byte buffers.
#include "base.h"

#include <stdlib.h>
#include <string.h>

void *resize(void *memory, size_t size) {
  void *resized = realloc(memory, size > 0 ? size : 1);
  if (resized == NULL) abort();
  return resized;
}

void *buffer_extend(Buffer *buffer, size_t length) {
  if (buffer->bytes == NULL || buffer->length + length > buffer->capacity) {
    buffer->capacity = 2 * (buffer->length + length);
    buffer->bytes = resize(buffer->bytes, buffer->capacity);
  }
  buffer->length += length;
  return buffer->bytes + buffer->length - length;
}

void buffer_append(Buffer *buffer, const void *bytes, size_t length) {
  memcpy(buffer_extend(buffer, length), bytes, length);
}

uint64_t digest_bytes(const void *bytes, size_t length) {
  uint64_t digest = 0xcbf29ce484222325;
  for (size_t i = 0; i < length; i++) digest = (digest ^ ((const unsigned char *)bytes)[i]) * 0x100000001b3;
  return digest;
}
