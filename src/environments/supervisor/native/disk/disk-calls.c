// Dispatches the system calls and the events that concern the disk.
#include "disk.h"

#include <stdio.h>
#include <stdlib.h>
#include <sys/syscall.h>

static DiskHandler *const handlers[CALL_TABLE_SIZE] = {
    [SYS_write] = on_disk_write,
    [SYS_writev] = on_disk_write,
    [SYS_pwrite64] = on_disk_write,
    [SYS_pwritev] = on_disk_write,
    [SYS_copy_file_range] = on_disk_copy,
    [SYS_truncate] = on_disk_truncate,
    [SYS_ftruncate] = on_disk_truncate,
    [SYS_fallocate] = on_disk_allocate,
    [SYS_close] = on_disk_close,
    [SYS_fcntl] = on_disk_fcntl,
    [SYS_mmap] = on_disk_mmap,
    [SYS_pwritev2] = on_disk_write,
    [SYS_preadv2] = on_disk_read,
    [SYS_sendfile] = on_disk_sendfile,

    [SYS_io_setup] = on_io_setup,
    [SYS_io_submit] = on_io_submit,
    [SYS_io_getevents] = on_io_getevents,
    [SYS_io_pgetevents] = on_io_getevents,
    [SYS_io_destroy] = on_io_destroy,

    [SYS_fsync] = on_disk_sync,
    [SYS_fdatasync] = on_disk_sync,
    [SYS_msync] = on_disk_sync,
    [SYS_sync] = on_disk_sync,
    [SYS_syncfs] = on_disk_sync,
    [SYS_sync_file_range] = on_disk_sync,

    [SYS_open] = on_disk_open,
    [SYS_openat] = on_disk_open,
    [SYS_creat] = on_disk_open,
    [SYS_mkdir] = on_disk_create,
    [SYS_mkdirat] = on_disk_create,
    [SYS_link] = on_disk_create,
    [SYS_linkat] = on_disk_create,
    [SYS_symlink] = on_disk_create,
    [SYS_symlinkat] = on_disk_create,
    [SYS_unlink] = on_disk_remove,
    [SYS_unlinkat] = on_disk_remove,
    [SYS_rmdir] = on_disk_remove,
    [SYS_rename] = on_disk_rename,
    [SYS_renameat] = on_disk_rename,
    [SYS_renameat2] = on_disk_rename,

    [SYS_stat] = on_disk_stat,
    [SYS_lstat] = on_disk_stat,
    [SYS_fstat] = on_disk_stat,
    [SYS_newfstatat] = on_disk_stat,
    [SYS_statx] = on_disk_stat,
    [SYS_statfs] = on_disk_statfs,
    [SYS_fstatfs] = on_disk_statfs,
    [SYS_getdents64] = on_disk_getdents,

    [SYS_utime] = on_disk_set_times,
    [SYS_utimes] = on_disk_set_times,
    [SYS_futimesat] = on_disk_set_times,
    [SYS_utimensat] = on_disk_set_times,
    [SYS_chmod] = on_disk_set_status,
    [SYS_fchmod] = on_disk_set_status,
    [SYS_fchmodat] = on_disk_set_status,
    [SYS_chown] = on_disk_set_owner,
    [SYS_fchown] = on_disk_set_owner,
    [SYS_lchown] = on_disk_set_owner,
    [SYS_fchownat] = on_disk_set_owner,
};

bool disk_tracks_call(unsigned number) { return disk_is_enabled() && handlers[number] != NULL; }

bool disk_handle(Thread *thread) {
  if (!disk_tracks_call(call_number(thread))) return false;
  // Discard any extents left over from a failed call.
  disk_discard_saved();
  bool is_handled = handlers[call_number(thread)](thread) || (root_has_shared_mount() && shared_handle(thread));
  if (thread->halts_after_call && thread->state == RUNNABLE) {
    thread->yields = true;
    watch_halt();
  }
  return is_handled;
}

// Handles a disk event from harness. The event's text is "ERRNO" or "ERRNO QUICK_WRITES QUICK_WRITE_NANOSECONDS". The
// event's number identifies the thread or the asynchronous request that is being answered. The number 0 is special:
// such an event marks the disk as full if ERRNO is nonzero, and as not full otherwise.
void disk_receive(const Event *event) {
  char text[64];
  snprintf(text, sizeof text, "%.*s", (int)event->length, event->bytes);
  char *rest = text;
  int error = (int)strtol(rest, &rest, 10);
  if (*rest != '\0') {
    long count = strtol(rest, &rest, 10);
    disk_grant_writes(count, strtol(rest, &rest, 10));
  }
  disk_enable();
  disk_discard_saved();
  if (event->number == 0) contents_set_full(error != 0);
  disk_finish_wait((pid_t)event->number, error);
  aio_continue(event->number, error);
}
