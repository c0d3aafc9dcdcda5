// Layer 3: control of the program's threads through ptrace, and access to their memory and descriptors.
#ifndef TRACING_H
#define TRACING_H

#include "../isolation/isolation.h"

#include <sys/stat.h>

// tracee.c

uint64_t argument(const Thread *thread, int index);
long call_number(const Thread *thread);
void registers_load(Thread *thread);
// Ends the session if the loaded registers are those of a 32-bit program.
void registers_check_native(const Thread *thread);
void registers_store(const Thread *thread, const Registers *registers);
bool memory_read(const Thread *thread, Address address, void *bytes, size_t length);
bool memory_write(const Thread *thread, Address address, const void *bytes, size_t length);
// Reads a string, which is cut off if it does not fit.
bool memory_read_string(const Thread *thread, Address address, char *text, size_t size);
// Reads /proc/TID/NAME as a string, which is empty on failure.
void read_proc_file(pid_t tid, const char *name, char *text, size_t size);
// Returns the letter for the state of a thread in /proc/TID/stat, or 0.
int read_proc_state(pid_t tid);
// Returns the real pid of the parent, or 0.
pid_t read_proc_parent(pid_t tid);
// The result is valid until the next call.
const char *thread_name(const Thread *thread);

// regions.c

typedef struct {
  Address start;
  Address end;
  bool is_writable;
  uint64_t offset; // In the file.
  dev_t device;
  ino_t inode;
  char path[PATH_MAX];
} Region;

// Finds the first shared region that overlaps a range of addresses.
bool region_find_shared(const Thread *thread, Address start, Address end, Region *region);
bool region_find(const Thread *thread, Address address, Region *region);

// modules.c

// A part of a mapped file. Reads past its end return 0.
typedef struct {
  const char *bytes;
  size_t length;
  Address address; // The address that the linker gave its first byte.
} Span;

typedef struct {
  struct stat status;
  Span file;
  bool is_go;
  uint64_t digest;    // Covers the first page, which holds the build id.
  Span frame_index;   // .eh_frame_hdr
  Span frame_records; // .eh_frame
  Span go_table;
} Module;

// A position in a module. Unknown names are empty.
typedef struct {
  uint64_t offset; // In the file.
  Address address; // As linked.
  char file_name[100];
  char function[200];
} Location;

Span span_from(Span span, uint64_t offset);
Span span_cut(Span span, uint64_t length);
uint64_t span_number(Span span, uint64_t offset, size_t size);
// Searches sorted pairs of 32-bit numbers for the last pair whose first number is at most `key`.
Span span_search(Span table, uint64_t count, int64_t key);
// Returns null if the address is not in a readable file. The result is valid until the next call.
const Module *module_locate(const Thread *thread, Address address, Location *location);

// stack.c

// Describes the stack of a thread that has stopped at a system call, innermost frame first and without repetitions.
// Each frame is a line with four fields between tabs: the module's digest, the offset in its file, the file's name and
// the function. The result is valid until the next call.
const char *stack_describe(const Thread *thread);
// Names the code that a stopped thread executes, as in "spin_lock of libdb.so". The result is valid until the next
// call.
const char *stack_describe_top(const Thread *thread);

// waits.c

enum { MAX_THREADS = 4096 };

// A deadline this close to the start of a step expires within that step, without waiting for the next step. Go relies
// on such short sleeps to hand over work from a thread that blocks.
#define LOOKAHEAD (250 * MICROSECOND)

// The threads in the order of their creation.
extern Thread *threads[];
extern size_t thread_count;

void thread_count_turn(bool had_last_turn);
void thread_wait(Thread *thread, ThreadState state);
void thread_wake(Thread *thread, Wake wake);
// Ends the turn of a thread whose call found nothing to do. If the thread makes too many such calls, this function
// makes it wait in `state` and returns true.
bool thread_throttle(Thread *thread, ThreadState state);
// Returns the thread that polled last, with a call that found nothing to do or with a very short wait. Returns null if
// there is no such thread, or if it has died.
Thread *thread_find_poller(void);

// ids.c

enum { FIRST_ID = 4200000 };

void ids_start(int offset);
pid_t id_assign(pid_t real, bool is_process);
// Returns null unless the thread is alive.
Thread *id_find_thread(pid_t id);
// These return 0 for an id that does not belong to the program.
pid_t id_to_virtual(pid_t real);
pid_t id_to_real(pid_t id);
// Like id_to_real, but also for a process that has been reaped. The result may name a process outside the program.
pid_t id_to_last_real(pid_t id);

// watchdog.c

void watchdog_start(Time max_cpu_time, long max_memory_mib);
// Records that the program is idle: all its threads are waiting voluntarily.
void watchdog_idle(void);
// Must be called after each stop. Ends the session if the program has been busy for too long without becoming idle, or
// uses too much memory.
void watchdog_check_usage(const Thread *thread);
// Must be called after each step. Stops a node program that polls instead of waiting.
void watchdog_count_step(bool is_idle);
// Stops a program whose thread spins, with a reason in printf format. For a server, this ends the session as
// unsupported at once. A node program instead gets SIGABRT in the spinning thread, which makes Go and Python print
// their stacks. In that case this function returns, and the caller must let the program run on.
void watchdog_stop_spin(const Thread *thread, const char *format, ...) __attribute__((format(printf, 2, 3)));
// Records that the running thread has stopped.
void watchdog_reset(void);
// Handles a tick that occurs while a thread runs. Ends the session if the thread does not stop, or if harness is gone.
// Interrupts a thread that may be in a busy-wait loop.
void watchdog_check(Thread *thread);
// The number of single steps that may be spent on the interrupted thread.
size_t watchdog_step_budget(void);

// threads.c

// Registers the main process. `on_death` is called for each thread that dies, with its wait status. If it was the last
// thread of its process, the process is `gone`.
void threads_start(pid_t pid, void (*on_death)(Thread *thread, int status));
// Waits until the running thread stops, and returns its wait status. Marks it as GONE if it has died instead.
int thread_await(Thread *thread);
// Registers the thread or process that `parent` has just created.
void thread_cloned(Thread *parent);
void process_release_vfork_parent(Process *process);
size_t process_count_threads(const Process *process);
void process_kill(Process *process);
// Frees the threads and processes that are gone.
void threads_sweep(void);
void threads_kill_all(void);
void thread_prepare_exit(Thread *thread);

// spin.c

// Examines a thread that the watchdog has interrupted. Returns true if it is in a busy-wait loop, and is now stopped at
// a deterministic point. `status` is set to the wait status of another stop that must be handled, or to 0.
bool spin_stop(Thread *thread, int *status);

// calls.c

// Skips the current system call, so that the thread makes it again when it continues.
void call_rewind(Thread *thread);
// Skips the current system call and makes it return `result`.
void call_return(Thread *thread, long result);
// Ends the current system call because a signal is pending. The call restarts if the handler has SA_RESTART.
void call_interrupt(Thread *thread);
// Executes an extra system call in a thread that has stopped at a system call, and then restores the thread's state.
// The extra call must not block.
long call_inject(Thread *thread, long number, const uint64_t arguments[6]);
// Executes another system call in place of the current one, which then has its result.
void call_replace(Thread *thread, long number, const uint64_t arguments[6]);
// Like call_inject, for the current system call with one argument replaced.
long call_with(Thread *thread, int index, uint64_t value);
// Lets the kernel finish the current system call, and loads the registers. Returns false if the thread has died.
bool call_finish(Thread *thread);
// Like call_finish, but also returns false if the call has failed.
bool call_succeeds(Thread *thread);
// Writes the output of the current system call to the program's memory. The call then returns `result`, or EFAULT if
// the write failed.
void call_return_bytes(Thread *thread, long result, Address address, const void *bytes, size_t length);

// filter.c

// A system call whose argument `index` has this value, such as a command of fcntl.
typedef struct {
  uint32_t number;
  uint32_t index;
  uint32_t value;
  Handler *handler;
} Command;

// The commands always stop the thread. Their list ends with one that has no handler.
bool filter_install(uint32_t (*action_for)(unsigned number), const Command *commands);
// Makes all processes stop at writes to descriptors 1 and 2, for stalls.c. Must be called before the program starts.
void filter_watch_output(void);
bool filter_watches_output(void);
// Makes the process and its future children stop at writes to descriptors 1 and 2. This is needed once these
// descriptors may have been redirected.
void filter_stop_at_output(Thread *thread);

// placement.c

// Called before the supervisor waits for a request. From time to time, it lets the kernel move the supervisor to
// another CPU. placement_settle is called after the wait, and pins the supervisor again.
void placement_release(void);
void placement_settle(void);
// Moves a thread to the supervisor's CPU.
void placement_follow(Thread *thread);

// vector.c

// The memory that a call reads into or writes from.
typedef struct {
  struct iovec parts[IOV_MAX];
  size_t count;
  size_t bytes;
} Vector;

// Reads the buffers of the current call into `vector`. Returns false if the arguments are invalid, in which case the
// kernel reports the error.
bool vector_read(const Thread *thread, Vector *vector);
// Like vector_read, for the array of `count` iovecs at an address.
bool vector_load(const Thread *thread, Address address, size_t count, Vector *vector);
// Copies `length` bytes from the program, starting at `offset` within the vector.
bool vector_gather(const Thread *thread, const Vector *vector, size_t offset, char *bytes, size_t length);
// Like vector_gather, but copies to the program.
bool vector_scatter(const Thread *thread, const Vector *vector, size_t offset, const char *bytes, size_t length);

// descriptors.c

// Looks up a descriptor of the program. Its kind is DESCRIPTOR_UNKNOWN if it is not open.
Descriptor descriptor_find(Thread *thread, int number);
// Returns what is known about a descriptor without looking it up.
Descriptor descriptor_cached(const Process *process, int number);
// Returns a new duplicate of a descriptor of the program.
int descriptor_copy(Thread *thread, int number);
// Makes a descriptor and its future duplicates refer to an emulated socket. Returns the supervisor's copy.
int descriptor_attach_socket(Thread *thread, int number, Socket *socket);
void descriptor_forget(Process *process, int number);
void descriptors_forget_all(Process *process);

// readiness.c

// Makes the thread wait until a descriptor has one of the events.
void polling_wait_for(Thread *thread, int number, short events);
bool polling_is_ready(int copy, short events);
void polling_resize_watches(Thread *thread, size_t count);
void polling_add(int copy, short events);
// Polls the copies that have been added since the last call, without waiting, and returns the results in order.
const struct pollfd *polling_check(void);

#endif
