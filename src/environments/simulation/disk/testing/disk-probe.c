// Executes one file operation per line of input, and prints its result. It
// keeps up to ten files open, by number.
#define _GNU_SOURCE
#include <errno.h>
#include <fcntl.h>
#include <linux/aio_abi.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/stat.h>
#include <sys/syscall.h>
#include <sys/uio.h>
#include <unistd.h>

static int files[10];
static char *mapping;

static int open_flags(const char *letters) {
  return O_RDWR | O_CREAT | (strchr(letters, 'a') ? O_APPEND : 0) |
         (strchr(letters, 't') ? O_TRUNC : 0) |
         (strchr(letters, 's') ? O_SYNC : 0) |
         (strchr(letters, 'd') ? O_DSYNC : 0) |
         (strchr(letters, 'x') ? O_DIRECT : 0);
}

static int replace(int *file, int opened) {
  if (opened < 0)
    return -1;
  if (*file > 0)
    close(*file);
  *file = opened;
  return 0;
}

static long submit(struct iocb request) {
  static aio_context_t context;
  struct io_event event;
  if (context == 0)
    syscall(SYS_io_setup, 1, &context);
  if (syscall(SYS_io_submit, context, 1, (struct iocb *[]){&request}) < 0 ||
      syscall(SYS_io_getevents, context, 1, 1, &event, NULL) < 0)
    return -1;
  errno = -event.res;
  return event.res;
}

// Writes through a temporary mapping, as far as the file reaches.
static long write_mapped(int file, const char *bytes, long length, long start) {
  struct stat status;
  if (fstat(file, &status) != 0 || start >= status.st_size)
    return 0;
  char *all = mmap(NULL, status.st_size, PROT_WRITE, MAP_SHARED, file, 0);
  long space = status.st_size - start;
  memcpy(all + start, bytes, length < space ? length : space);
  return munmap(all, status.st_size);
}

static long execute(const char *name, const char *a, const char *b,
                    const char *c, const char *d) {
#define IS(text) (strcmp(name, text) == 0)
  static _Alignas(4096) char bytes[1 << 24];
  int *file = &files[abs(atoi(a)) % 10];
  // The arguments of a write are the character to write, a length and an offset.
  size_t length = atol(c);
  if (strstr(name, "write") != NULL)
    memset(bytes, b[0], length);
  const struct iovec halves[] = {{bytes, length / 2},
                                 {bytes, length - length / 2}};
  if (IS("open"))
    return replace(file, open(b, open_flags(c), 0644));
  if (IS("opendir"))
    return replace(file, open(b, O_RDONLY));
  if (IS("close"))
    return replace(file, 0);
  if (IS("write"))
    return write(*file, bytes, length);
  if (IS("writev"))
    return writev(*file, halves, 2);
  if (IS("pwrite"))
    return pwrite(*file, bytes, length, atol(d));
  if (IS("pwritev"))
    return pwritev(*file, halves, 2, atol(d));
  if (IS("pwritev2"))
    return pwritev2(*file, halves, 2, 0, *d == 'd' ? RWF_DSYNC : 0);
  if (IS("mapped_write"))
    return write_mapped(*file, bytes, length, atol(d));
  if (IS("aio_write"))
    return submit((struct iocb){.aio_lio_opcode = IOCB_CMD_PWRITE,
                                .aio_fildes = *file,
                                .aio_buf = (size_t)bytes,
                                .aio_nbytes = length,
                                .aio_rw_flags = *d == 'd' ? RWF_DSYNC : 0});
  if (IS("aio_sync"))
    return submit(
        (struct iocb){.aio_lio_opcode = IOCB_CMD_FSYNC, .aio_fildes = *file});
  if (IS("punch"))
    return fallocate(*file, FALLOC_FL_PUNCH_HOLE | FALLOC_FL_KEEP_SIZE, atol(b),
                     length);
  if (IS("copy"))
    return copy_file_range(files[atoi(b)], &(off_t){0}, *file, NULL, length, 0);
  if (IS("dup2"))
    return dup2(*file, atoi(b)) < 0 ? -1 : (*file = atoi(b), 0);
  if (IS("dup"))
    return replace(file, dup(files[atoi(b)]));
  if (IS("set_flags"))
    return fcntl(*file, F_SETFL, fcntl(*file, F_GETFL) | open_flags(b));
  if (IS("clear_flags"))
    return fcntl(*file, F_SETFL, fcntl(*file, F_GETFL) & ~open_flags(b));
  if (IS("ftruncate"))
    return ftruncate(*file, atol(b));
  if (IS("truncate"))
    return truncate(a, atol(b));
  if (IS("reserve"))
    return fallocate(*file, FALLOC_FL_KEEP_SIZE, 0, atol(b));
  if (IS("zero"))
    return fallocate(*file, FALLOC_FL_ZERO_RANGE, 0, atol(b));
  if (IS("posix_fallocate"))
    return (errno = posix_fallocate(*file, 0, atol(b))) == 0 ? 0 : -1;
  if (IS("fallocate"))
    return fallocate(*file, 0, 0, atol(b));
  if (IS("fsync"))
    return fsync(*file);
  if (IS("fdatasync"))
    return fdatasync(*file);
  if (IS("syncfs"))
    return syncfs(*file);
  if (IS("sync"))
    return sync(), 0;
  if (IS("sync_file_range"))
    return sync_file_range(*file, 0, 0,
                           SYNC_FILE_RANGE_WRITE | SYNC_FILE_RANGE_WAIT_AFTER);
  if (IS("mmap"))
    return (mapping = mmap(NULL, 1, PROT_WRITE, MAP_SHARED, *file, 0)) ==
                   MAP_FAILED
               ? -1
               : 0;
  if (IS("store"))
    return *mapping = a[0], 0;
  if (IS("msync"))
    return msync(mapping, 1, MS_SYNC);
  if (IS("mkdir"))
    return mkdir(a, 0755);
  if (IS("rmdir"))
    return rmdir(a);
  if (IS("unlink"))
    return unlink(a);
  if (IS("rename"))
    return rename(a, b);
  if (IS("link"))
    return link(a, b);
  if (IS("symlink"))
    return symlink(a, b);
  if (IS("sleep"))
    return sleep(atoi(a));
  abort();
}

int main(void) {
  char line[256];
  while (fgets(line, sizeof line, stdin) != NULL) {
    char words[5][64] = {{0}};
    sscanf(line, "%63s %63s %63s %63s %63s", words[0], words[1], words[2],
           words[3], words[4]);
    long result = execute(words[0], words[1], words[2], words[3], words[4]);
    printf("%ld\n", result < 0 ? -errno : result);
    fflush(stdout);
  }
}
