// The file metadata that the program sees on the disk. Inode numbers, timestamps, free space and the order of directory
// entries depend neither on the real file system nor on real time.
#include "disk.h"

#include <dirent.h>
#include <errno.h>
#include <linux/magic.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/statfs.h>
#include <sys/syscall.h>
#include <sys/sysmacros.h>
#include <time.h>
#include <unistd.h>

// The disk size that the program sees. It is larger than the real limit, because many stores refuse to work on a small
// disk.
#define REPORTED_BLOCKS (((off_t)64 << 30) / BLOCK_BYTES)
enum { DEVICE_MAJOR = 240 };

static struct timespec to_timespec(Time time) {
  Time nanoseconds = (time % SECOND + SECOND) % SECOND;
  return (struct timespec){(time - nanoseconds) / SECOND, nanoseconds};
}

static struct statx_timestamp to_timestamp(Time time) {
  const struct timespec parts = to_timespec(time);
  return (struct statx_timestamp){.tv_sec = parts.tv_sec, .tv_nsec = parts.tv_nsec};
}

static struct stat virtual_status(struct stat status, const Inode *inode) {
  status.st_atim = to_timespec(inode->accessed);
  status.st_mtim = to_timespec(inode->modified);
  status.st_ctim = to_timespec(inode->changed);
  status.st_ino = inode->number;
  status.st_dev = makedev(DEVICE_MAJOR, 0);
  if (S_ISDIR(status.st_mode)) {
    status.st_size = BLOCK_BYTES;
    // Report a link count of 1, which by convention means that the number of subdirectories is unknown.
    status.st_nlink = 1;
  }
  status.st_blksize = BLOCK_BYTES;
  status.st_blocks = (status.st_size + BLOCK_BYTES - 1) / BLOCK_BYTES * (BLOCK_BYTES / S_BLKSIZE);
  return status;
}

static struct statx to_statx(const struct stat *status, const Inode *inode) {
  return (struct statx){.stx_mask = STATX_BASIC_STATS | STATX_BTIME,
                        .stx_blksize = status->st_blksize,
                        .stx_nlink = status->st_nlink,
                        .stx_uid = status->st_uid,
                        .stx_gid = status->st_gid,
                        .stx_mode = status->st_mode,
                        .stx_ino = status->st_ino,
                        .stx_size = status->st_size,
                        .stx_blocks = status->st_blocks,
                        .stx_atime = to_timestamp(inode->accessed),
                        .stx_btime = to_timestamp(inode->created),
                        .stx_ctime = to_timestamp(inode->changed),
                        .stx_mtime = to_timestamp(inode->modified),
                        .stx_dev_major = DEVICE_MAJOR,
                        .stx_dev_minor = minor(status->st_dev)};
}

static bool find_subject(const Thread *thread, Entry *entry) {
  long number = call_number(thread);
  entry->is_in_root = false;
  if (number == SYS_fstat || number == SYS_fstatfs) return disk_find_descriptor(thread, entry);
  if (number != SYS_newfstatat && number != SYS_statx)
    return disk_find(thread, -1, 0, number != SYS_lstat, entry) && entry->exists;
  return disk_find_at(thread, argument(thread, number == SYS_statx ? 2 : 3), entry);
}

// Handles stat, lstat, fstat, newfstatat and statx.
bool on_disk_stat(Thread *thread) {
  Entry entry;
  if (!find_subject(thread, &entry) && !entry.is_in_root) return false;
  const Inode inode = entry.is_in_root ? root_inode(&entry) : *inode_reveal(entry.status.st_ino);
  struct stat status = virtual_status(entry.status, &inode);
  if (entry.is_in_root) status.st_dev = makedev(DEVICE_MAJOR, 1);
  if (root_is_enabled()) {
    // Owners are not stored. Every file appears to belong to the caller, as servers require of their data.
    status.st_uid = thread->process->credentials.user.effective;
    status.st_gid = thread->process->credentials.group.effective;
  }
  if (call_number(thread) == SYS_statx) {
    const struct statx extended = to_statx(&status, &inode);
    call_return_bytes(thread, 0, argument(thread, 4), &extended, sizeof extended);
  } else {
    Address address = argument(thread, call_number(thread) == SYS_newfstatat ? 2 : 1);
    call_return_bytes(thread, 0, address, &status, sizeof status);
  }
  return true;
}

// Handles statfs and fstatfs.
bool on_disk_statfs(Thread *thread) {
  static const struct statfs status = {.f_type = EXT4_SUPER_MAGIC,
                                       .f_bsize = BLOCK_BYTES,
                                       .f_frsize = BLOCK_BYTES,
                                       .f_blocks = REPORTED_BLOCKS,
                                       .f_bfree = REPORTED_BLOCKS,
                                       .f_bavail = REPORTED_BLOCKS,
                                       .f_files = DISK_FILES,
                                       .f_ffree = DISK_FILES,
                                       .f_namelen = NAME_MAX};
  Entry entry;
  if (!find_subject(thread, &entry) && !entry.is_in_root) return false;
  call_return_bytes(thread, 0, argument(thread, 1), &status, sizeof status);
  return true;
}

// The sorted entries of a directory at the time when the program started to read it.
typedef struct {
  ino_t inode;
  struct dirent **entries;
  int count;
} Listing;

static const Listing *find_listing(int directory, ino_t inode, bool is_start) {
  // The listings of open directories, indexed by the supervisor's copy of each descriptor.
  static Buffer listings;
  while (listings.length <= directory * sizeof(Listing)) buffer_append(&listings, &(Listing){0}, sizeof(Listing));
  Listing *listing = (Listing *)listings.bytes + directory;
  if (!is_start && listing->inode == inode) return listing;
  for (int i = 0; i < listing->count; i++) free(listing->entries[i]);
  free((void *)listing->entries);
  *listing = (Listing){.inode = inode};
  listing->count = scandirat(directory, ".", &listing->entries, NULL, alphasort);
  return listing;
}

static uint64_t listed_number(const Entry *directory, const struct dirent *entry) {
  if (!directory->is_in_root) return inode_reveal(entry->d_ino)->number;
  char path[PATH_MAX + NAME_MAX + 1];
  snprintf(path, sizeof path, "%s/%s", strcmp(directory->path, "/") == 0 ? "" : directory->path, entry->d_name);
  return root_inode_number(path);
}

// Handles getdents. The directory's file position serves as the index of the next entry.
bool on_disk_getdents(Thread *thread) {
  static Buffer records;
  int directory = descriptor_find(thread, (int)argument(thread, 0)).copy;
  Entry listed = {0};
  if (directory < 0 || (!disk_find_descriptor(thread, &listed) && !listed.is_in_root)) return false;
  if (!S_ISDIR(listed.status.st_mode)) return false;
  off_t index = lseek(directory, 0, SEEK_CUR);
  if (index < 0) return false;
  const Listing *listing = find_listing(directory, listed.status.st_ino, index == 0);
  for (records.length = 0; index < listing->count; index++) {
    const struct dirent *entry = listing->entries[index];
    size_t length = (offsetof(struct dirent, d_name) + strlen(entry->d_name) + 8) / 8 * 8;
    if (records.length + length > (unsigned)argument(thread, 2)) break;
    struct dirent record;
    memset(&record, 0, sizeof record);
    record.d_ino = listed_number(&listed, entry);
    record.d_off = index + 1;
    record.d_reclen = length;
    record.d_type = entry->d_type;
    memcpy(record.d_name, entry->d_name, strlen(entry->d_name));
    buffer_append(&records, &record, length);
  }
  lseek(directory, index, SEEK_SET);
  if (records.length == 0)
    call_return(thread, index < listing->count ? -EINVAL : 0);
  else
    call_return_bytes(thread, (long)records.length, argument(thread, 1), records.bytes, records.length);
  return true;
}
