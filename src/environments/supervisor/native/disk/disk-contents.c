// Changes the contents and sizes of files on the disk, and reports the changes. It never syncs a real file.
#include "disk.h"

#include <errno.h>
#include <fcntl.h>
#include <time.h>
#include <unistd.h>

static bool is_full;

// Returns the inode number to report for a file. An unlinked file is reported as inode 0, because it does not survive a
// power loss.
static ino_t reported_inode(const struct stat *status) { return status->st_nlink == 0 ? 0 : status->st_ino; }

// FNV-1a.
static uint32_t digest(const char *bytes, size_t length) {
  uint32_t hash = 0x811c9dc5;
  for (size_t i = 0; i < length; i++) hash = (hash ^ (unsigned char)bytes[i]) * 0x01000193;
  return hash;
}

void contents_set_full(bool value) { is_full = value; }

static bool has_hole(int file, off_t start, off_t end) {
  // Open the file again, because lseek would move the program's position.
  int own = open(link_to(file).text, O_RDONLY | O_CLOEXEC);
  if (own < 0) return false;
  off_t hole = lseek(own, start, SEEK_HOLE);
  close(own);
  return hole < end;
}

bool contents_lacks_space(int file, off_t start, off_t end) {
  if (!is_full) return false;
  const struct stat status = status_of(file);
  const off_t reserved = *inode_reserved(status.st_ino);
  if (end <= reserved || (end <= status.st_size && !has_hole(file, start > reserved ? start : reserved, end)))
    return false;
  disk_report(REPORT_NO_SPACE, (Report){0}, "");
  return true;
}

off_t contents_write_start(int file, off_t offset, int options) {
  if ((fcntl(file, F_GETFL) & O_APPEND) || (options & RWF_APPEND)) return status_of(file).st_size;
  return offset == AT_POSITION ? lseek(file, 0, SEEK_CUR) : offset;
}

long contents_write(int file, const Buffer *data, off_t offset, int options) {
  if (data->length == 0) return 0;
  int flags = direct_get_flags(file);
  // A file that was opened with O_TMPFILE or through /proc may still have the kernel's O_DIRECT flag. Replace that flag
  // with the emulated one (see disk-direct.c).
  if (flags & O_DIRECT) direct_set_flags(file, flags);
  struct stat before = status_of(file);
  if (before.st_blocks * S_BLKSIZE > DISK_BYTES) disk_report_overflow();
  off_t start = contents_write_start(file, offset, options);
  off_t end = start + (off_t)data->length;
  mappings_collect(before.st_ino, start, end);
  if (contents_lacks_space(file, start, end)) return -ENOSPC;
  if (start < before.st_size) disk_save(link_to(file).text, start, end);
  ssize_t count = pwritev2(file, &(struct iovec){data->bytes, data->length}, 1, offset, options & RWF_APPEND);
  if (count < 0 && errno != ENOSPC && errno != EDQUOT) return -errno;
  if ((size_t)count != data->length) unsupported("the real disk that holds its files is full");
  const Report report = {reported_inode(&before), (double)before.st_size, (double)start, (double)count,
                         .value = digest(data->bytes, count)};
  disk_report(flags & O_DIRECT ? REPORT_DIRECT_WRITE : REPORT_WRITE, report, "");
  mappings_update(before.st_ino, start, end);
  inode_touch_contents(before.st_ino, clock_read(CLOCK_REALTIME));
  disk_count_usage(count);
  return count;
}

void contents_prepare_resize(const char *path, const struct stat *before, off_t size) {
  mappings_collect(before->st_ino, 0, before->st_size);
  disk_save(path, size, before->st_size);
}

void contents_report_resize(const struct stat *before, off_t size) {
  const Report report = {reported_inode(before), (double)before->st_size, .offset = (double)size};
  if (size != before->st_size) disk_report(REPORT_RESIZE, report, "");
  off_t *reserved = inode_reserved(before->st_ino);
  if (size < before->st_size && size < *reserved) *reserved = size;
  mappings_update(before->st_ino, size, before->st_size);
  inode_touch_contents(before->st_ino, size != before->st_size ? clock_read(CLOCK_REALTIME) : clock_wall());
}

// ext4 journals a new hole like a truncation, so it is reported as a change to the same size.
void contents_punch_hole(int file, off_t start, off_t end) {
  struct stat before = status_of(file);
  if (end > before.st_size) end = before.st_size;
  if (start >= end) return;
  mappings_collect(before.st_ino, 0, before.st_size);
  disk_save(link_to(file).text, start, end);
  if (fallocate(file, FALLOC_FL_PUNCH_HOLE | FALLOC_FL_KEEP_SIZE, start, end - start) != 0) fail("fallocate");
  disk_report(REPORT_RESIZE,
              (Report){reported_inode(&before), (double)before.st_size, .offset = (double)before.st_size}, "");
  mappings_update(before.st_ino, start, end);
}

bool contents_needs_sync(int file, int options) {
  return (options & (RWF_DSYNC | RWF_SYNC)) || (fcntl(file, F_GETFL) & O_DSYNC);
}
