// Layer 5: the disk of a server, which holds the files in its working directory or in the volumes of its image.
#ifndef DISK_H
#define DISK_H

#include "../process/process.h"

#include <sys/stat.h>

// The size of the disk. A program that needs more is stopped.
#define DISK_BYTES ((off_t)1 << 30)
enum { DISK_FILES = 100000, BLOCK_BYTES = 4096 };

// The kind of report in an EVENT_DISK from the supervisor, sent as the event's number. `disk-events.ts` describes the
// kinds.
typedef enum {
  REPORT_WRITE_REQUEST,
  REPORT_SYNC_REQUEST,
  REPORT_WRITE,
  REPORT_RESIZE,
  REPORT_CREATE,
  REPORT_LINK,
  REPORT_REMOVE,
  REPORT_REPLACE,
  REPORT_RENAME,
  REPORT_CLOSE,
  REPORT_MAP,
  REPORT_FLUSH,
  REPORT_OUTSIDE,
  REPORT_INODE, // Consists of an Inode instead of a Report.
  REPORT_STORE,
  REPORT_HALT,
  REPORT_DIRECT_WRITE,
  REPORT_NO_SPACE,
} ReportKind;

// The header of an EVENT_DISK from the supervisor. It is followed by a path, and then by the extents that disk_save has
// collected.
typedef struct {
  uint64_t inode;
  double size;   // Of the file, before the change.
  double offset; // Of a write, or the new size.
  double length; // Of a write.
  uint32_t value;
  uint32_t path_length;
} Report;

// Handles a system call like a Handler. Returns false if the call does not concern the disk.
typedef bool DiskHandler(Thread *thread);

// A directory entry on the disk, which may or may not exist.
typedef struct {
  char path[PATH_MAX]; // Relative to the working directory, without symbolic links.
  bool exists;
  // Whether a lookup has failed because the file is in an image's root, but not on the disk. `path` is then absolute,
  // as it is if only the file's directory exists there.
  bool is_in_root;
  struct stat status;
} Entry;

// Passed as an offset to mean the current file position.
#define AT_POSITION ((off_t)(-1))
// Passed as an inode to mean all files.
#define ALL_FILES ((ino_t)0)

// disk-lookup.c

typedef struct {
  char text[32];
} Link;

// These four functions take a descriptor of the supervisor.
Link link_to(int file);
struct stat status_of(int file);
bool is_writable(int file);
bool is_readable(int file);
// Looks up a path that the current system call takes. `path` is the index of the path argument. `directory` is the
// index of the directory descriptor that the path is relative to, or -1 if there is none. Returns false if the path is
// not on the disk.
bool disk_find(const Thread *thread, int directory, int path, bool follow, Entry *entry);
// Like disk_find, but takes an absolute path in the supervisor's own memory.
bool disk_find_path(char *path, bool follow, Entry *entry);
// Returns the supervisor's copy of the descriptor in argument `index`, or -1 if the file is not on the disk.
int disk_descriptor(Thread *thread, int index);
// Looks up the descriptor in the first argument without making a copy of it.
bool disk_find_descriptor(const Thread *thread, Entry *entry);
// Looks up an existing file from the first two arguments and the flags of a call such as fstatat.
bool disk_find_at(const Thread *thread, uint64_t flags, Entry *entry);

// disk.c

// Saves a range of a file that the next reported change will overwrite or remove, so that the change can be undone.
void disk_save(const char *path, off_t start, off_t end);
void disk_save_bytes(off_t offset, const char *bytes, off_t length);
void disk_save_link(const char *path);
void disk_discard_saved(void);
void disk_report(ReportKind kind, Report report, const char *path);
// These two functions make the thread wait for a write or a sync. The thread's handler is then called again, and finds
// the outcome of a sync in `disk_error`.
void disk_await_write(Thread *thread);
void disk_await_sync(Thread *thread, ino_t inode);
void disk_finish_wait(pid_t id, int error);
// Lets a number of writes proceed without a request to harness.
void disk_grant_writes(long count, Time latency);
// Records that the program has used more space. Ends the session if the disk is too small.
void disk_count_usage(off_t bytes);
_Noreturn void disk_report_overflow(void);

// disk-watch.c

// A call that is about to change the disk. `core/observed/disk-calls.ts` describes the kinds and the fields.
typedef struct {
  enum { CALL_WRITE, CALL_SYNC, CALL_CREATE, CALL_TRUNCATE, CALL_ALLOCATE, CALL_RENAME, CALL_REMOVE } kind;
  const char *path;
  const char *target;
  off_t size, start, end;
  uint32_t requester; // The number of an asynchronous request, or 0 for the thread.
} DiskCall;

// These three functions return a negative errno if the call must fail. A sync fails only later, when harness answers
// the request for it. They set the thread's `halts_after_call`.
long watch_call(Thread *thread, DiskCall call);
// Fills in the path and the size from a descriptor of the supervisor.
long watch_file_call(Thread *thread, int file, DiskCall call);
// May shorten the data.
long watch_write(Thread *thread, int file, Buffer *data, off_t offset, int options, uint32_t requester);
// Completes the current call if it must fail.
bool watch_fails_call(Thread *thread, DiskCall call);
// Lets no thread run again.
void watch_halt(void);
bool watch_is_halted(void);

// disk-inodes.c

typedef struct {
  uint64_t real;
  uint64_t number; // The number that the program sees, or 0 if it has not seen the file yet.
  Time created;
  Time accessed; // Reads do not change it, as with the mount option noatime.
  Time modified;
  Time changed;
  off_t reserved; // The end of the space that fallocate has reserved, which may be past the end of the file.
} Inode;

// Returns the virtual inode of a file. Call it before showing the file's metadata to the program.
const Inode *inode_reveal(ino_t real);
off_t *inode_reserved(ino_t real);
// Assigns a new virtual inode number to a new file. The file system may have reused the real number.
void inode_create(ino_t real);
// These functions update a file's timestamps. Call them after reporting the change itself, so that a power loss undoes
// either both the change and the timestamps or neither.
void inode_touch_contents(ino_t real, Time time);
void inode_touch_status(ino_t real);
// Updates the times of the directory that contains the path.
void inode_touch_parent(const char *path);
// Handles an EVENT_INODES.
void inodes_receive(const Event *event);
DiskHandler on_disk_set_times, on_disk_set_status, on_disk_set_owner;

// root-inodes.c

uint64_t root_inode_number(const char *path);
// Whether the file has a virtual modification time. Of the directories, only those in a shared volume do.
bool root_stores_time(const Entry *entry);
Inode root_inode(const Entry *entry);
// Sets a file's modification time to a virtual time.
void root_touch(const char *path, Time time);
void root_touch_status(const Entry *entry);

// shared-times.c

DiskHandler shared_handle;

// disk-outside.c

void outside_check(const Thread *thread, int number, bool is_sync);
bool outside_write_to_root(Thread *thread, int number);

// disk-mappings.c

// Reports what the program has stored in a range of a file, or of ALL_FILES, through shared mappings. Call it before
// the range is synced or changed, and before disk_save.
void mappings_collect(ino_t inode, off_t start, off_t end);
// Called at the start of each step. Collects the stores to all files at intervals, so that their age is known.
void mappings_collect_if_due(void);
// Records that the supervisor has changed a range of a file.
void mappings_update(ino_t inode, off_t start, off_t end);
DiskHandler on_disk_mmap;

// disk-direct.c

// Like F_GETFL and F_SETFL for a descriptor of the supervisor, with O_DIRECT as the program sees it.
int direct_get_flags(int file);
// Returns 0 or a negative errno.
int direct_set_flags(int file, int flags);
DiskHandler on_disk_fcntl;

// disk-contents.c

// The flags of pwritev2 and of asynchronous writes.
enum { KNOWN_OPTIONS = RWF_HIPRI | RWF_DSYNC | RWF_SYNC | RWF_NOWAIT | RWF_APPEND };

void contents_set_full(bool value);
// Whether a write to this range of the file needs new space while the disk is full. If so, also tells harness.
bool contents_lacks_space(int file, off_t start, off_t end);
off_t contents_write_start(int file, off_t offset, int options);
// Returns the number of written bytes, or a negative errno.
long contents_write(int file, const Buffer *data, off_t offset, int options);
bool contents_needs_sync(int file, int options);
// These two functions are called before and after a change of size.
void contents_prepare_resize(const char *path, const struct stat *before, off_t size);
void contents_report_resize(const struct stat *before, off_t size);
void contents_punch_hole(int file, off_t start, off_t end);

// disk-data.c

DiskHandler on_disk_read, on_disk_write, on_disk_copy, on_disk_sendfile, on_disk_truncate, on_disk_allocate,
    on_disk_close, on_disk_sync;

// disk-aio.c

// Continues the asynchronous request with this number, if there is one, once harness has answered it.
void aio_continue(uint32_t number, int error);
DiskHandler on_io_setup, on_io_submit, on_io_getevents, on_io_destroy;

// disk-names.c

DiskHandler on_disk_open, on_disk_create, on_disk_remove, on_disk_rename;

// disk-status.c

DiskHandler on_disk_stat, on_disk_statfs, on_disk_getdents;

// disk-calls.c

// Handles an EVENT_DISK. The first such event starts the tracking of files, and must precede EVENT_START.
void disk_receive(const Event *event);
bool disk_tracks_call(unsigned number);
// Handles the current call like a Handler. Returns false if the call does not concern a tracked file.
bool disk_handle(Thread *thread);

#endif
