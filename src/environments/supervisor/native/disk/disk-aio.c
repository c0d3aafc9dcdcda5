// Linux's asynchronous I/O, for files. Harness times each write and sync separately, so they can complete in any order.
// Reads complete at once.
//
// As in Linux, a context is the address of a ring of completions, which libraries also read directly.
#include "disk.h"

#include <errno.h>
#include <fcntl.h>
#include <linux/aio_abi.h>
#include <stdlib.h>
#include <string.h>
#include <sys/eventfd.h>
#include <sys/mman.h>
#include <sys/syscall.h>
#include <unistd.h>

#define RING_MAGIC 0xa10a10a1
// Linux's default for fs.aio-max-nr, and the least that it puts in a ring.
enum { MAX_EVENTS = 65536, MIN_EVENTS = 127 };

// The kernel's struct aio_ring. The events follow it.
typedef struct {
  uint32_t id, size, head, tail, magic, compatible_features, incompatible_features, header_bytes;
} Ring;

typedef struct Request {
  uint32_t number; // Below FIRST_ID, so that it differs from the id of every thread.
  pid_t process_id;
  Address context;
  Address address;
  struct iocb control;
  int file;
  int eventfd; // -1 if there is none.
  Buffer data;
  bool is_syncing;
  bool halts; // Whether the program halts once the request is complete.
  long result;
  struct Request *next;
} Request;

static Request *requests;

static Address event_address(Address context, size_t index) {
  return context + sizeof(Ring) + index * sizeof(struct io_event);
}

static bool read_ring(const Thread *thread, Address context, Ring *ring) {
  return memory_read(thread, context, ring, sizeof *ring) && ring->magic == RING_MAGIC && ring->head < ring->size &&
         ring->tail < ring->size;
}

static long count_events(const Ring *ring) { return (ring->tail + ring->size - ring->head) % ring->size; }

// Counts the unfinished requests of the current call's context.
static long count_requests(const Thread *thread) {
  long count = 0;
  for (const Request *request = requests; request != NULL; request = request->next)
    count += request->process_id == thread->process->id && request->context == argument(thread, 0);
  return count;
}

bool on_io_setup(Thread *thread) {
  unsigned count = argument(thread, 0);
  Address context = 0;
  // The kernel reports invalid arguments.
  if (!memory_read(thread, argument(thread, 1), &context, sizeof context) || context != 0 || count == 0) return true;
  const Ring ring = {
      .size = 2 * count + MIN_EVENTS, .magic = RING_MAGIC, .compatible_features = 1, .header_bytes = sizeof ring};
  const uint64_t mapping[6] = {0, event_address(0, ring.size), PROT_READ | PROT_WRITE, MAP_PRIVATE | MAP_ANONYMOUS, -1};
  long address = count > MAX_EVENTS ? -EAGAIN : call_inject(thread, SYS_mmap, mapping);
  if (address >= 0 && memory_write(thread, address, &ring, sizeof ring))
    call_return_bytes(thread, 0, argument(thread, 1), &address, sizeof address);
  else
    call_return(thread, address);
  return true;
}

static bool waits_for_events(const Thread *thread, Address context) {
  long number = call_number(thread);
  return thread->state == WAITS_FOR_TIME && argument(thread, 0) == context &&
         (number == SYS_io_getevents || number == SYS_io_pgetevents || number == SYS_io_destroy);
}

static void complete(Request *request, long result) {
  const Thread *owner = NULL;
  for (size_t i = 0; i < thread_count; i++) {
    if (threads[i]->process->id != request->process_id || threads[i]->state == GONE) continue;
    owner = threads[i];
    if (waits_for_events(threads[i], request->context)) thread_wake(threads[i], WAKE_READY);
  }
  Ring ring;
  if (owner != NULL && read_ring(owner, request->context, &ring)) {
    const struct io_event event = {request->control.aio_data, request->address, result, 0};
    memory_write(owner, event_address(request->context, ring.tail), &event, sizeof event);
    ring.tail = (ring.tail + 1) % ring.size;
    memory_write(owner, request->context, &ring, sizeof ring);
  }
  if (request->eventfd >= 0) {
    eventfd_write(request->eventfd, 1);
    close(request->eventfd);
  }
  if (request->halts) watch_halt();
  Request **link = &requests;
  while (*link != request) link = &(*link)->next;
  *link = request->next;
  close(request->file);
  free(request->data.bytes);
  free(request);
}

static void start_sync(Request *request) {
  ino_t inode = status_of(request->file).st_ino;
  request->is_syncing = true;
  mappings_collect(inode, 0, INT64_MAX);
  disk_report(REPORT_SYNC_REQUEST, (Report){.inode = inode, .value = request->number}, "");
}

void aio_continue(uint32_t number, int error) {
  Request *request = requests;
  while (request != NULL && request->number != number) request = request->next;
  if (request == NULL) return;
  int options = request->control.aio_rw_flags;
  if (error != 0)
    request->result = -error;
  else if (!request->is_syncing)
    request->result = contents_write(request->file, &request->data, request->control.aio_offset, options);
  if (!request->is_syncing && request->result > 0 && contents_needs_sync(request->file, options))
    start_sync(request);
  else
    complete(request, request->result);
}

// The system call that does the same as a request, or 0.
static long equivalent_call(const struct iocb *control) {
  static const long calls[] = {[IOCB_CMD_PREAD] = SYS_pread64,   [IOCB_CMD_PREADV] = SYS_preadv,
                               [IOCB_CMD_PWRITE] = SYS_pwrite64, [IOCB_CMD_PWRITEV] = SYS_pwritev,
                               [IOCB_CMD_FSYNC] = SYS_fsync,     [IOCB_CMD_FDSYNC] = SYS_fsync};
  return control->aio_lio_opcode < COUNT(calls) ? calls[control->aio_lio_opcode] : 0;
}

static bool is_write(long call) { return call == SYS_pwrite64 || call == SYS_pwritev; }

// Returns the errno with which Linux refuses a request, or 0. Loads the request's buffers.
static int check_request(Thread *thread, const struct iocb *control, int file, Vector *vector) {
  long call = equivalent_call(control);
  if (fcntl(file, F_GETFL) & O_PATH) return EBADF;
  if (control->aio_flags & IOCB_FLAG_RESFD) {
    Descriptor eventfd = descriptor_find(thread, (int)control->aio_resfd);
    if (eventfd.kind == DESCRIPTOR_UNKNOWN || (eventfd.copy >= 0 && (fcntl(eventfd.copy, F_GETFL) & O_PATH)))
      return EBADF;
    if (eventfd.kind != DESCRIPTOR_EVENT) return EINVAL;
  }
  if (call == 0) return EINVAL;
  if (call == SYS_fsync)
    return control->aio_buf || control->aio_nbytes || control->aio_offset || control->aio_rw_flags ? EINVAL : 0;
  if (control->aio_rw_flags & ~KNOWN_OPTIONS) return EOPNOTSUPP;
  if (!(is_write(call) ? is_writable(file) : is_readable(file))) return EBADF;
  if (S_ISDIR(status_of(file).st_mode) || control->aio_offset < 0) return EINVAL;
  if (call == SYS_preadv || call == SYS_pwritev)
    return vector_load(thread, control->aio_buf, control->aio_nbytes, vector) ? 0 : EINVAL;
  vector->count = 1;
  vector->bytes = control->aio_nbytes;
  vector->parts[0] = (struct iovec){(void *)control->aio_buf, vector->bytes};
  return 0;
}

// Starts a write or a sync on the disk.
static void start_change(Thread *thread, Request *request, bool is_sync) {
  const struct iocb *control = &request->control;
  long error = is_sync ? watch_file_call(thread, request->file, (DiskCall){CALL_SYNC, .requester = request->number})
                       : watch_write(thread, request->file, &request->data, control->aio_offset, control->aio_rw_flags,
                                     request->number);
  request->halts = thread->halts_after_call;
  thread->halts_after_call = false;
  if (is_sync)
    start_sync(request);
  else if (error < 0)
    complete(request, error);
  else
    disk_report(REPORT_WRITE_REQUEST, (Report){.value = request->number}, "");
}

static void start_request(Thread *thread, Request *request, const Vector *vector, bool is_on_disk) {
  const struct iocb *control = &request->control;
  long call = equivalent_call(control);
  if (!is_on_disk && (call == SYS_fsync || is_write(call)))
    outside_check(thread, (int)control->aio_fildes, call == SYS_fsync);
  if (!is_on_disk || (call != SYS_fsync && !is_write(call))) {
    const uint64_t arguments[6] = {control->aio_fildes, control->aio_buf, control->aio_nbytes, control->aio_offset};
    complete(request, call == SYS_fsync ? 0 : call_inject(thread, call, arguments));
  } else if (call == SYS_fsync) {
    start_change(thread, request, true);
  } else if (vector->bytes > DISK_BYTES) {
    disk_report_overflow();
  } else if (vector_gather(thread, vector, 0, buffer_extend(&request->data, vector->bytes), vector->bytes)) {
    start_change(thread, request, false);
  } else {
    complete(request, -EFAULT);
  }
}

// Submits the request whose address is stored at `pointer`. Returns 0 or an errno.
static int submit(Thread *thread, Address pointer) {
  static uint32_t last_number;
  Request request = {
      .process_id = thread->process->id, .context = argument(thread, 0), .eventfd = -1, .next = requests};
  const struct iocb *control = &request.control;
  if (!memory_read(thread, pointer, &request.address, sizeof request.address) ||
      !memory_read(thread, request.address, &request.control, sizeof request.control))
    return EFAULT;
  Descriptor descriptor = descriptor_find(thread, (int)control->aio_fildes);
  if (descriptor.kind == DESCRIPTOR_UNKNOWN) return EBADF;
  if (descriptor.kind > DESCRIPTOR_DISK || control->aio_lio_opcode == IOCB_CMD_POLL) {
    report_refusal("io_submit for polling, a pipe or a socket");
    return EINVAL;
  }
  request.file = descriptor.copy >= 0 ? dup(descriptor.copy) : descriptor_copy(thread, (int)control->aio_fildes);
  if (request.file < 0) fail("dup");
  Vector vector;
  int error = check_request(thread, control, request.file, &vector);
  if (error != 0) {
    close(request.file);
    return error;
  }
  if (control->aio_flags & IOCB_FLAG_RESFD)
    request.eventfd = dup(descriptor_find(thread, (int)control->aio_resfd).copy);
  request.number = last_number = last_number % (FIRST_ID - 1) + 1;
  requests = memcpy(resize(NULL, sizeof request), &request, sizeof request);
  start_request(thread, requests, &vector, descriptor.kind == DESCRIPTOR_DISK);
  return 0;
}

// In these three handlers, the kernel reports an invalid context, because it knows none.

bool on_io_submit(Thread *thread) {
  Ring ring;
  if (!read_ring(thread, argument(thread, 0), &ring) || (long)argument(thread, 1) < 0) return true;
  long space = ring.size - 1 - count_events(&ring) - count_requests(thread);
  long count = 0;
  int error = 0;
  while (error == 0 && count < (long)argument(thread, 1)) {
    error = count >= space ? EAGAIN : submit(thread, argument(thread, 2) + count * sizeof(Address));
    count += error == 0;
  }
  call_return(thread, count > 0 ? count : -error);
  return true;
}

// Moves events from the ring to the call's buffer, and returns the result of the call.
static long take_events(const Thread *thread, Ring *ring) {
  long count = 0;
  for (struct io_event event; count < (long)argument(thread, 2) && count_events(ring) > 0; count++) {
    memory_read(thread, event_address(argument(thread, 0), ring->head), &event, sizeof event);
    if (!memory_write(thread, argument(thread, 3) + count * sizeof event, &event, sizeof event)) return -EFAULT;
    ring->head = (ring->head + 1) % ring->size;
  }
  memory_write(thread, argument(thread, 0), ring, sizeof *ring);
  return count;
}

// Handles io_getevents and io_pgetevents.
bool on_io_getevents(Thread *thread) {
  Ring ring;
  long wanted = (long)argument(thread, 1);
  if (!read_ring(thread, argument(thread, 0), &ring) || wanted < 0 || wanted > (long)argument(thread, 2)) return true;
  if (thread->wake == WAKE_NONE) {
    Time timeout = 0;
    Address mask = 0;
    if (argument(thread, 4) != 0 && !time_read(thread, argument(thread, 4), 1, &timeout)) return true;
    if (argument(thread, 4) != 0) thread->deadline = deadline_after(timeout);
    if (call_number(thread) == SYS_io_pgetevents) memory_read(thread, argument(thread, 5), &mask, sizeof mask);
    signals_read_wait_mask(thread, mask);
    bool polls = wanted == 0 || deadline_remaining(thread->deadline) == 0;
    if (polls && count_events(&ring) == 0 && thread_throttle(thread, WAITS_FOR_TIME)) return true;
  }
  if (thread->wake == WAKE_SIGNAL && count_events(&ring) == 0 && thread->has_wait_mask)
    signals_interrupt_with_mask(thread);
  else if (thread->wake == WAKE_SIGNAL && count_events(&ring) == 0)
    call_return(thread, -EINTR);
  else if (thread->wake != WAKE_SIGNAL && count_events(&ring) < wanted && deadline_remaining(thread->deadline) > 0)
    thread_wait(thread, WAITS_FOR_TIME);
  else
    call_return(thread, take_events(thread, &ring));
  return true;
}

bool on_io_destroy(Thread *thread) {
  Ring ring;
  Address context = argument(thread, 0);
  if (!read_ring(thread, context, &ring)) return true;
  if (count_requests(thread) > 0) {
    // The wait cannot be interrupted.
    thread->has_wait_mask = true;
    thread->wait_mask = UINT64_MAX;
    thread_wait(thread, WAITS_FOR_TIME);
    return true;
  }
  for (size_t i = 0; i < thread_count; i++)
    if (waits_for_events(threads[i], context)) thread_wake(threads[i], WAKE_READY);
  call_return(thread, call_inject(thread, SYS_munmap, (const uint64_t[6]){context, event_address(0, ring.size)}));
  return true;
}
