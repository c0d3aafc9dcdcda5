// Writes through shared mappings. They need no system call, so the supervisor keeps a copy of each mapped file, and
// reports the blocks that differ from it.
#include "disk.h"

#include <fcntl.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <unistd.h>

// Every sync compares the whole file, except for its holes. Files with more data than this are not tracked.
enum { MAX_TRACKED_BYTES = 16 << 20, MAX_MAPPED_FILES = 256 };
#define COLLECTION_INTERVAL (5 * SECOND)

typedef struct {
  ino_t inode;
  int file;
  int copy; // A sparse file in memory, with the contents that harness knows.
  char *path;
} MappedFile;

static MappedFile files[MAX_MAPPED_FILES];
static size_t file_count;
static Time last_collection;

// Updates a range of the copy. Returns false if the range has too much data.
static bool copy_changes(const MappedFile *mapped, off_t start, off_t end, bool reports) {
  static char current[16 * BLOCK_BYTES];
  static char known[sizeof current];
  const off_t size = status_of(mapped->file).st_size;
  if (ftruncate(mapped->copy, size) != 0) fail("ftruncate");
  // Start at a block even at the end of the file, where lseek finds no data.
  start -= start % BLOCK_BYTES;
  for (size_t total = 0; (start = lseek(mapped->file, start, SEEK_DATA)) >= 0 && start < end;) {
    start -= start % BLOCK_BYTES;
    ssize_t count = pread(mapped->file, current, sizeof current, start);
    if (count <= 0 || pread(mapped->copy, known, count, start) != count) return false;
    for (ssize_t at = 0; at < count && start + at < end; at += BLOCK_BYTES) {
      ssize_t length = count - at < BLOCK_BYTES ? count - at : BLOCK_BYTES;
      // Count only blocks that are not all zeros, because real file systems differ in their holes.
      if (current[at] != 0 || memcmp(current + at, current + at + 1, length - 1) != 0) total += length;
      if (total > MAX_TRACKED_BYTES) return false;
      if (memcmp(current + at, known + at, length) == 0) continue;
      if (reports) {
        uint32_t age = (clock_now() - last_collection) / MILLISECOND;
        disk_save_bytes(start + at, known + at, length);
        disk_report(REPORT_STORE,
                    (Report){mapped->inode, (double)size, (double)(start + at), (double)length, .value = age}, "");
      }
      if (pwrite(mapped->copy, current + at, length, start + at) != length) return false;
    }
    start += count;
  }
  return true;
}

static void compare(MappedFile *mapped, off_t start, off_t end, bool reports) {
  if (status_of(mapped->file).st_nlink > 0) {
    if (copy_changes(mapped, start, end, reports)) return;
    disk_report(REPORT_MAP, (Report){.inode = mapped->inode}, mapped->path);
  }
  close(mapped->file);
  close(mapped->copy);
  free(mapped->path);
  *mapped = files[--file_count];
}

static MappedFile *find_file(ino_t inode) {
  for (size_t i = 0; i < file_count; i++)
    if (files[i].inode == inode) return &files[i];
  return NULL;
}

void mappings_collect(ino_t inode, off_t start, off_t end) {
  disk_discard_saved();
  for (size_t i = file_count; i-- > 0;)
    if (inode == ALL_FILES || files[i].inode == inode) compare(&files[i], start, end, true);
}

void mappings_collect_if_due(void) {
  if (clock_now() - last_collection < COLLECTION_INTERVAL) return;
  mappings_collect(ALL_FILES, 0, INT64_MAX);
  last_collection = clock_now();
}

void mappings_update(ino_t inode, off_t start, off_t end) {
  MappedFile *mapped = find_file(inode);
  if (mapped == NULL || start >= end) return;
  fallocate(mapped->copy, FALLOC_FL_PUNCH_HOLE | FALLOC_FL_KEEP_SIZE, start, end - start);
  compare(mapped, start, end, false);
}

// Handles mmap. The seccomp filter lets other mappings pass, so only shared mappings of files get here.
bool on_disk_mmap(Thread *thread) {
  int file = argument(thread, 2) & PROT_WRITE ? disk_descriptor(thread, 4) : -1;
  Entry entry;
  Link link = link_to(file);
  if (file < 0 || !is_writable(file) || !disk_find_path(link.text, true, &entry)) return false;
  if (entry.status.st_nlink == 0 || find_file(entry.status.st_ino) != NULL) return false;
  int own = file_count < MAX_MAPPED_FILES ? open(link.text, O_RDONLY | O_CLOEXEC) : -1;
  disk_report(REPORT_MAP, (Report){.inode = entry.status.st_ino, .value = own >= 0}, entry.path);
  if (own < 0) return false;
  files[file_count++] = (MappedFile){entry.status.st_ino, own, memfd_create("copy", MFD_CLOEXEC), strdup(entry.path)};
  mappings_update(entry.status.st_ino, 0, entry.status.st_size);
  return false;
}
