// The supervisor runs one unmodified Linux x86-64 program, with its child processes, on virtual time.
//
// A seccomp filter stops the program at each system call that could block or reveal the real world, and the supervisor
// handles the call through ptrace. Only one thread runs at a time, until it has to wait. A run therefore depends only
// on the seed and on the requests of harness. The supervisor is not a security sandbox.
//
// This header declares what the files share, in one section per file.
#ifndef SUPERVISOR_H
#define SUPERVISOR_H

#include <limits.h>
#include <netinet/in.h>
#include <poll.h>
#include <signal.h>
#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>
#include <sys/types.h>
#include <sys/uio.h>
#include <sys/user.h>

#define COUNT(array) (sizeof(array) / sizeof((array)[0]))

// A time or a duration in nanoseconds.
typedef int64_t Time;
#define MICROSECOND ((Time)1000)
#define MILLISECOND ((Time)1000000)
#define SECOND ((Time)1000000000)
#define NEVER INT64_MAX

// An address in the program's memory.
typedef uint64_t Address;

typedef struct {
  Time at;   // NEVER if there is no deadline.
  bool wall; // Whether `at` is on the wall clock, which can jump.
} Deadline;
#define NO_DEADLINE ((Deadline){NEVER, false})

typedef enum {
  DESCRIPTOR_UNKNOWN, // Not looked up yet, or not open.
  DESCRIPTOR_FILE,    // Never blocks.
  DESCRIPTOR_DISK,    // A file or a directory that disk.c tracks.
  DESCRIPTOR_RANDOM,  // /dev/random or /dev/urandom.
  DESCRIPTOR_PIPE,    // A pipe or a socket.
  DESCRIPTOR_EVENT,   // An eventfd, an epoll instance or the like.
} DescriptorKind;

typedef struct Socket Socket;

typedef struct {
  DescriptorKind kind;
  int copy;         // The supervisor's duplicate of a descriptor that it polls, writes or lists, otherwise -1.
  Socket *socket;   // Null unless it is an emulated IPv4 socket.
  uint64_t signals; // The signals that a signalfd delivers, otherwise 0.
} Descriptor;

typedef struct Thread Thread;

// The last reading of a process's CPU time. See watchdog.c.
typedef struct {
  Time time;
  uint64_t busy_period;
} CpuSample;

typedef struct {
  uint32_t real;
  uint32_t effective;
  uint32_t saved;
} IdSet;

// The virtual user and group of a process in an image. See credentials.c.
typedef struct {
  IdSet user;
  IdSet group;
} Credentials;

typedef struct {
  pid_t pid;
  pid_t id;        // The virtual id, which the program sees.
  pid_t parent_id; // The virtual id of the process that created it.
  Address vdso;
  CpuSample cpu_sample;
  Credentials credentials;
  bool keeps_capabilities; // See PR_SET_KEEPCAPS in prctl(2).
  Descriptor *descriptors; // Indexed by the program's descriptor numbers.
  size_t descriptor_count;
  Thread *vfork_parent; // The thread that waits until this process calls exec or exits.
  bool stops_at_output; // See filter_stop_at_output.
  bool may_have_signal; // Whether a signal may be pending.
  bool gone;
} Process;

typedef enum {
  RUNNABLE,
  WAITS_FOR_TIME, // Only a deadline or a signal ends the wait.
  WAITS_FOR_FUTEX,
  WAITS_FOR_DESCRIPTORS,
  WAITS_FOR_CHILD,
  WAITS_FOR_DISK,
  WAITS_FOR_VFORK,
  WAITS_FOR_SIBLINGS, // A main thread that has called exit while other threads live.
  PREEMPTED,          // Its turn has ended at a system call, which is handled after a short delay.
  GONE,
} ThreadState;

// Why a thread's wait has ended. The handler of its call is then called again with this reason.
typedef enum { WAKE_NONE, WAKE_READY, WAKE_TIMEOUT, WAKE_SIGNAL } Wake;

struct Thread {
  pid_t tid;
  pid_t id; // The virtual id, which the program sees.
  Process *process;
  ThreadState state;
  Wake wake;
  struct user_regs_struct registers; // At the start of the current system call.
  bool yields;                       // Whether its turn ends after the current system call.
  bool call_postponed;               // Whether its turn has ended before the current system call was handled.
  int idle_calls;                    // Calls that found nothing to do since the thread last waited.
  bool is_throttled;                 // Whether it waits only because it made too many such calls.
  int cpu;                           // The CPU to which it is bound, or -1.
  pid_t clone_result;                // The virtual id that an unfinished clone must return, or 0.
  bool has_refused_sendfile;         // See on_image_sendfile.
  int sendfile_source;
  Address clear_tid; // See set_tid_address(2).

  // The current wait.
  Deadline deadline;
  bool has_wait_mask; // Whether the call replaces the signal mask while it waits.
  uint64_t wait_mask;
  uint64_t awaited_signals; // See sigtimedwait(2).
  struct {
    Address address;
    uint32_t value;
    uint64_t ticket; // Orders the waiters.
  } futex;
  struct pollfd *watches; // With the program's descriptor numbers.
  size_t watch_count;
  size_t written; // The progress of a blocking write.
  bool waited_for_disk;
  int disk_error;
};

// Handles a system call at which a thread has stopped. A handler calls call_return to complete the call, or thread_wait
// to make the thread wait. If it calls neither, the kernel executes the call. After a wait, the handler is called again
// with `wake` set.
typedef void Handler(Thread *thread);

// buffer.c

typedef struct {
  char *bytes;
  size_t length;
  size_t capacity;
} Buffer;

// Like realloc, but does not fail.
void *resize(void *memory, size_t size);
// Makes the buffer longer, and returns the new part.
void *buffer_extend(Buffer *buffer, size_t length);
void buffer_append(Buffer *buffer, const void *bytes, size_t length);

// channel.c

typedef enum {
  EVENT_DATA,        // Bytes of the stream with the event's number. It goes in both directions.
  EVENT_ARGUMENT,    // The program's path, or its next argument.
  EVENT_VARIABLE,    // An environment variable.
  EVENT_DIRECTORY,   // The working directory.
  EVENT_START,       // "SEED PID_OFFSET CPU_LIMIT_MS MEMORY_LIMIT_MIB MAX_OUTPUT_BYTES CLOCK_READ_NS"
  EVENT_EXIT,        // The number is the exit code. This kind and the next four end the program.
  EVENT_SIGNAL,      // The number is the fatal signal.
  EVENT_EXEC_ERROR,  // The number is an errno.
  EVENT_FLOOD,       // The number is the stream to which the program wrote too much, or of which it read too little.
  EVENT_UNSUPPORTED, // The bytes are the reason.

  // The remaining kinds are for servers and their clients. Sockets are numbered like streams. Numbers that the
  // supervisor chooses are odd and start at 3, and numbers that harness chooses are even and start at 4. Addresses are
  // IPv4, in dotted notation.
  EVENT_NETWORK,   // To the supervisor, before EVENT_START: "ADDRESS HOST_NAME". Gives the program a network.
                   // Unless the number is 0, a thread is preempted at one in that many system calls.
  EVENT_LISTEN,    // From the supervisor: "ADDRESS PORT". The address is 0.0.0.0 if the socket accepts any.
  EVENT_CONNECT,   // From the supervisor: "ADDRESS PORT LOCAL_PORT". EVENT_CONNECTED answers it.
  EVENT_CONNECTED, // To the supervisor: "ERRNO", which is 0 on success.
  EVENT_ACCEPT,    // To the supervisor, for a new socket: "LISTENER LOCAL_ADDRESS PEER_ADDRESS PEER_PORT".
  EVENT_SHUTDOWN,  // In both directions: the sender will send no more data.
  EVENT_CLOSE,     // From the supervisor: the program has closed the socket. Later events for it are ignored.
  EVENT_RESET,     // To the supervisor: the peer has reset the connection. No further event follows for it.
  EVENT_EXECUTED,  // From the supervisor: the path of an executable that a process has started.
  EVENT_DISK,      // In both directions: a change to the files in the working directory.
  EVENT_INODES,    // To the supervisor: the inodes of earlier incarnations. The number is the highest one in use.
  EVENT_REFUSED,   // From the supervisor, for any program: a call that works on Linux has failed. The bytes name it.

  // These kinds go to the supervisor of a server in an image, before EVENT_START.
  EVENT_ROOT,  // The working directory in the image. EVENT_DIRECTORY then names the folder that root.c describes.
               // The number is 1 for a read-only root.
  EVENT_MOUNT, // The target of a mount, without symbolic links. The number is a MountKind.
  EVENT_USER,  // "UID GID"
} EventKind;

typedef struct {
  EventKind kind;
  uint32_t number;
  const char *bytes;
  size_t length;
} Event;

typedef struct {
  int requests[2];
  int responses[2];
} Pipes;

bool pipes_open(Pipes *pipes);
void pipes_close(const Pipes *pipes);
// Writes to `text` a description that lets harness open the pipes of the process `pid`.
void pipes_describe(const Pipes *pipes, pid_t pid, char *text, size_t size);
// Waits until harness has opened the pipes, and makes them the channel of this process.
bool channel_accept(const Pipes *pipes);
// Waits for a request. Returns false if harness has closed the channel.
bool channel_receive(Time *monotonic, Time *wall);
// Takes the next event of the request.
bool channel_next_event(Event *event);
// Adds an event to the response, and returns the space for its bytes.
void *channel_add_event(EventKind kind, uint32_t number, size_t length);
void channel_respond(Time next);
bool channel_is_closed(void);

// session.c

// Serves the requests for one program.
_Noreturn void session_run(void);
// Kills the program, sends a last response with this event, and exits.
_Noreturn void session_end(EventKind kind, uint32_t number, const char *text);
// Ends the session with a reason that completes "The simulation cannot run the program on n0, because ...".
_Noreturn void unsupported(const char *format, ...) __attribute__((format(printf, 1, 2)));
// Tells harness that a call fails although it works on Linux, so that a later failure is not blamed on the program.
// `call` is a constant that completes "The simulation refused ...".
void report_refusal(const char *call);
// Ends the session because a system call of the supervisor has failed with errno.
_Noreturn void fail(const char *call);

// launch.c

typedef struct {
  char **arguments;
  char **variables;
  char *directory;
} Launch;

// Returns the reason why runs may not be deterministic on this machine, or null.
const char *launch_find_limitation(void);
// Checks that this machine lets the supervisor trace programs. Returns null if it does, and otherwise the reason.
const char *launch_check(void);
void launch_program(const Launch *launch);
// Ends the session with the wait status of the main process.
_Noreturn void launch_report_exit(int status);

// directory.c

// An empty file system is mounted over this folder, so that the mount points created in it leave no trace on the
// machine.
#define PRIVATE_FOLDER "/dev/shm/"
// The limits of a server's file systems in memory, which hold its POSIX shared memory and its files in /tmp.
#define SERVER_MOUNT_OPTIONS "size=1g,nr_inodes=100k"

// Finds out whether directory_enter may use namespaces.
void directory_probe(void);
// Enters the working directory, and the namespaces of a program that has a network.
void directory_enter(const char *directory, const char *program);

// root.c

typedef enum {
  MOUNT_DISK,
  MOUNT_SHARED_DISK, // A copy of a volume that another service mounts too.
  MOUNT_WRITABLE,
  MOUNT_READ_ONLY,
  MOUNT_MEMORY,
} MountKind;

// These two functions keep their strings.
void root_enable(const char *directory, bool read_only);
void root_add_mount(MountKind kind, const char *target);
// Whether the program runs in an image.
bool root_is_enabled(void);
// Mounts the root and enters it. Call it in the server's folder, in new namespaces.
void root_enter(void);
const char *root_working_directory(void);
// Returns a path that leads to the server's folder from inside the root.
const char *root_folder(void);
// These three functions take an absolute path without symbolic links.
bool root_contains(const char *path);
bool root_is_on_disk(const char *path);
// Reports a refusal if another service should see a change to this file.
void root_check_change(const char *path);
// Returns whether a path exists in an image's /proc/1. Reports a missing one as a refused call.
bool root_check_pid1(const char *path);
Handler on_image_lookup;

// credentials.c

// Handles the text of an EVENT_USER.
void credentials_receive(char *settings);
Credentials credentials_initial(void);
void credentials_limit_capabilities(void);
Handler on_get_real_id, on_get_effective_id, on_get_all_ids, on_set_id, on_set_two_ids, on_set_all_ids, on_chown,
    on_capget, on_prctl;

// temporary.c

// These two functions give a server its own /tmp. The first is called before the mount namespace is set up, and the
// second afterwards. Both are called in the working directory.
void temporary_prepare(const char *directory);
void temporary_mount(void);
bool temporary_is_private(void);
// Saves the server's files in /tmp for its next incarnation. The server's processes must have ended.
void temporary_save(void);

// tracee.c

// The value of the register cs in 64-bit mode.
enum { CODE_SEGMENT_64 = 0x33 };

uint64_t argument(const Thread *thread, int index);
long call_number(const Thread *thread);
// Skips the current system call and makes it return `result`.
void call_return(Thread *thread, long result);
// Ends the current system call because a signal is pending. The call restarts if the handler has SA_RESTART.
void call_interrupt(Thread *thread);
// Executes an extra system call in a thread that has stopped at a system call, and then restores the thread's state.
// The extra call must not block.
long call_inject(Thread *thread, long number, const uint64_t arguments[6]);
// Like call_inject, for the current system call with one argument replaced.
long call_with(Thread *thread, int index, uint64_t value);
// Lets the kernel finish the current system call, and loads the registers. Returns false if the thread has died.
bool call_finish(Thread *thread);
// Like call_finish, but also returns false if the call has failed.
bool call_succeeds(Thread *thread);
void registers_load(Thread *thread);
void registers_store(const Thread *thread, const struct user_regs_struct *registers);
bool memory_read(const Thread *thread, Address address, void *bytes, size_t length);
bool memory_write(const Thread *thread, Address address, const void *bytes, size_t length);
// Reads a string, which is cut off if it does not fit.
bool memory_read_string(const Thread *thread, Address address, char *text, size_t size);
// Writes the output of the current system call to the program's memory. The call then returns `result`, or EFAULT if
// the write failed.
void call_return_bytes(Thread *thread, long result, Address address, const void *bytes, size_t length);
// Reads /proc/TID/NAME as a string, which is empty on failure.
void read_proc_file(pid_t tid, const char *name, char *text, size_t size);
// Returns the letter for the state of a thread in /proc/TID/stat, or 0.
int read_proc_state(pid_t tid);

// threads.c

// The threads in the order of their creation.
extern Thread *threads[];
extern size_t thread_count;

void threads_start(pid_t pid);
// Waits until the running thread stops, and returns its wait status. Marks it as GONE if it has died instead.
int thread_await(Thread *thread);
// Registers the thread or process that `parent` has just created.
void thread_cloned(Thread *parent);
void process_release_vfork_parent(Process *process);
void process_kill(Process *process);
// Frees the threads and processes that are gone.
void threads_sweep(void);
void threads_kill_all(void);
Handler on_exit_thread, on_set_tid_address;

// ids.c

void ids_start(int offset);
pid_t id_assign(pid_t real, bool is_process);
// These return 0 for an unknown id.
pid_t id_to_virtual(pid_t real);
pid_t id_to_real(pid_t id);
Handler on_getpid, on_gettid, on_getppid, on_process_group, on_call_with_pid, on_wait4, on_waitid;

// scheduler.c

// Makes threads lose their turn at one in `period` system calls, or never if it is 0.
void scheduler_set_preemption(uint32_t period);
// Runs threads until all of them are waiting, or until they have used up the time of the current step. Returns the time
// of the next step.
Time scheduler_run(void);
void thread_wait(Thread *thread, ThreadState state);
void thread_wake(Thread *thread, Wake wake);
// Ends the turn of a thread whose call found nothing to do. If the thread makes too many such calls, this function
// makes it wait in `state` and returns true.
bool thread_throttle(Thread *thread, ThreadState state);
Handler on_sched_yield;

// watchdog.c

void watchdog_start(Time max_cpu_time, long max_memory_mib);
// Records that the program is idle: all its threads are waiting voluntarily.
void watchdog_idle(void);
// Must be called after each stop. Ends the session if the program has been busy for too long without becoming idle, or
// uses too much memory.
void watchdog_check_usage(const Thread *thread);
// Records that the running thread has stopped.
void watchdog_reset(void);
// Lengthens the interval between ticks. Called for a tick that occurs while the supervisor waits for harness.
void watchdog_slow_down(void);
// Handles a tick that occurs while a thread runs. Ends the session if the thread does not stop, or if harness is gone.
void watchdog_check(const Thread *thread);

// syscalls.c

// System calls with a higher number than epoll_pwait2 fail with ENOSYS, as on an older kernel.
enum { LAST_KNOWN_CALL = 441 };

// Returns what the seccomp filter does with a call.
uint32_t syscalls_filter_action(unsigned number);
void syscalls_handle(Thread *thread);
// Reports a refused sendfile, unless the current call reads its source instead. Also called when a thread dies.
void syscalls_check_fallback(Thread *thread);

// filter.c

bool filter_install(void);
// Makes the process and its future children stop at writes to descriptors 1 and 2. This is needed once these
// descriptors may have been redirected.
void filter_stop_at_output(Thread *thread);

// exec.c

// Prepares a process that has just called exec.
void exec_prepare(Thread *thread);

// vdso.c

// The clocks, in memory that the supervisor shares with all processes of the program.
typedef struct {
  Time monotonic;
  Time wall_offset;
  int32_t reads_left; // The vDSO makes a system call when this runs out.
  Time read_time;     // The time that passes with each reading.
} Clocks;

Clocks *vdso_create(void);
// Maps the vDSO into a process that has just called exec.
void vdso_map(Thread *thread);
// The address in the program of a small area for the arguments of injected calls.
Address vdso_scratch(const Thread *thread);
// Copies bytes to the area of vdso_scratch, and returns the area's address.
Address vdso_share(const Thread *thread, const void *bytes, size_t length);

// clock.c

// The values of the program's clocks when the clocks of harness show 0. The wall clock starts on 1 January 2025.
#define MONOTONIC_START (1000 * SECOND)
#define WALL_START (1735689600 * SECOND)

void clock_start(void);
void clock_set_read_time(Time time);
// Starts a step, setting the program's clocks from the monotonic and wall times of harness.
void clock_set(Time monotonic, Time wall);
// The program's monotonic clock.
Time clock_now(void);
// The program's wall clock.
Time clock_wall(void);
// Reads a clock on behalf of the program. Each reading advances virtual time slightly.
Time clock_read(clockid_t clock);
void clock_advance_to(Time monotonic);
// The time that the program has used since the start of the step.
Time clock_lead(void);
// Takes a time on the program's monotonic clock, and returns the time of the first step at which that time has been
// reached.
Time clock_step_for(Time monotonic);
Deadline deadline_after(Time duration);
Deadline deadline_at(clockid_t clock, Time time);
// The deadline on the monotonic clock.
Time deadline_monotonic(Deadline deadline);
Time deadline_remaining(Deadline deadline);
// Reads a timespec (unit 1) or a timeval (unit MICROSECOND). If it is invalid, fails the call and returns false.
bool time_read(Thread *thread, Address address, Time unit, Time *time);
bool time_write(const Thread *thread, Address address, Time unit, Time time);
Handler on_clock_gettime, on_clock_getres, on_gettimeofday, on_time, on_nanosleep, on_clock_nanosleep;

// timers.c

// Fires the timers that are due, and returns the monotonic time of the next one.
Time timers_fire(void);
void timers_close_descriptor(const Process *process, int descriptor);
void timers_remove(const Process *process, bool keep_alarm);
Handler on_alarm, on_setitimer, on_getitimer, on_timer_create, on_timer_settime, on_timer_gettime, on_timer_delete,
    on_timerfd_create, on_timerfd_settime, on_timerfd_gettime;

// futex.c

// Wakes the threads whose futexes have changed.
void futex_wake_threads(void);
Handler on_futex;

// signals.c

// Sends a signal to a process, or to one of its threads if `tid` is not 0.
void signal_send(Process *process, pid_t tid, const siginfo_t *info);
// Records that a signal may be pending.
void signals_expect(Process *process);
// The signals that are pending for a thread or its process.
uint64_t signals_pending(pid_t tid);
// Replaces the real pid and CPU times in `info` with virtual values. A signal that the supervisor sent appears to come
// from the receiving process.
void signal_translate(const Thread *thread, siginfo_t *info);
// Wakes and returns a waiting thread that has a signal to handle, or returns null. The thread must run next.
Thread *signals_wake_thread(void);
// Handles a thread that has stopped before a signal. Returns the signal to deliver, or 0.
int signal_intercept(Thread *thread, int signal);
// Reads from `address` the signal mask that applies while the current call waits. If `address` is null, the call has no
// such mask.
void signals_read_wait_mask(Thread *thread, Address address);
// Ends the current call with EINTR, and delivers the pending signal under the signal mask that the call specified for
// its wait.
void signals_interrupt_with_mask(Thread *thread);
Handler on_kill, on_tkill, on_tgkill, on_pause, on_sigsuspend, on_sigtimedwait;

// signalfd.c

// Makes each signalfd of a process ready if one of its signals is pending for the thread `tid`.
void signalfd_update(const Process *process, pid_t tid);
// Completes a read from a signalfd. Returns false if none of the signals is pending.
bool signalfd_read(Thread *thread, uint64_t signals);
Handler on_signalfd;

// locks.c

Handler on_flock, on_fcntl;

// descriptors.c

// Looks up a descriptor of the program. Its kind is DESCRIPTOR_UNKNOWN if it is not open.
Descriptor descriptor_find(Thread *thread, int number);
// Returns what is known about a descriptor without looking it up.
Descriptor descriptor_cached(const Process *process, int number);
// Returns a new duplicate of a descriptor of the program.
int descriptor_copy(Thread *thread, int number);
void descriptors_forget_all(Process *process);
Handler on_close, on_dup2, on_close_range;

// polling.c

// Makes the thread wait until a descriptor has one of the events.
void polling_wait_for(Thread *thread, int number, short events);
bool polling_is_ready(int copy, short events);
// Drains the output streams, and wakes the threads whose descriptors are ready.
void polling_wake_threads(void);
Handler on_poll, on_select, on_epoll_wait;

// io.c

// The memory that a call reads into or writes from.
typedef struct {
  struct iovec parts[IOV_MAX];
  size_t count;
  size_t bytes;
} Vector;

// Reads the buffers of the current call into `vector`. Returns false if the arguments are invalid, in which case the
// kernel reports the error.
bool vector_read(const Thread *thread, Vector *vector);
// Copies `length` bytes from the program, starting at `offset` within the vector.
bool vector_gather(const Thread *thread, const Vector *vector, size_t offset, char *bytes, size_t length);
bool io_is_blocking(int copy, uint64_t flags);
// Returns true if the descriptor in the call's first argument is ready. Otherwise either fails the call or makes the
// thread wait, and returns false.
bool io_await(Thread *thread, Descriptor descriptor, short events, uint64_t flags);
Handler on_read, on_receive, on_write, on_sendto, on_sendmsg, on_connect;

// network.c

// Gives the program a network. `settings` is the text of EVENT_NETWORK.
void network_enable(const char *settings);
// Whether the program is a server or a client of servers.
bool network_is_enabled(void);
in_addr_t network_address(void);
// Sets the addresses and the host name in new namespaces.
bool network_configure(void);
// Returns the fixed content that the program sees in place of the machine's file at `path`, or null if that file is not
// replaced.
const char *network_fixed_file(const char *path);

// sockets.c

typedef enum { SOCKET_NEW, SOCKET_LISTENING, SOCKET_CONNECTING, SOCKET_CONNECTED, SOCKET_CLOSED } SocketState;

typedef struct {
  in_addr_t address; // In network byte order.
  uint16_t port;     // In host byte order.
} Endpoint;

typedef struct {
  int level;
  int name;
  union {
    struct timeval time;
    int number;
  } value;
} SocketOption;

typedef struct {
  SocketOption list[16];
  size_t count;
} SocketOptions;

struct Socket {
  int type; // SOCK_STREAM or SOCK_DGRAM.
  SocketState state;
  uint32_t stream; // Its number in events, or 0 if harness does not know it.
  Endpoint local;
  Endpoint peer;
  SocketOptions options;
  int error;        // The errno that the next call reports, or 0.
  bool may_retry;   // Whether it can connect again after a failure, because a thread blocks in connect.
  Socket *listener; // Null unless it waits to be accepted.
  int end;          // The supervisor's end of the pair, or -1.
  ino_t inode;      // Of the program's end.
  Buffer input;     // Received bytes, of which the first `fed` are in the pair.
  size_t fed;
  enum { INPUT_OPEN, INPUT_ENDING, INPUT_ENDED } input_state;
  bool output_ended;
  Socket *older;
};

Socket *socket_create(int type);
// Gives the program a descriptor for the socket. Returns its number or a negative errno.
long socket_open(Thread *thread, Socket *socket, int flags);
Socket *socket_with_inode(ino_t inode);
bool socket_is_port_taken(const Socket *socket, Endpoint local);
void socket_listen(Socket *socket, int copy);
// Returns the oldest connection that waits to be accepted, or null.
Socket *socket_next_pending(const Socket *listener);
// Removes an accepted connection from its listener's queue. Call it after socket_open.
void socket_accepted(Socket *socket, int listener_copy);
void socket_connect(Socket *socket, int copy);
void socket_end_output(Socket *socket);
void socket_close(Socket *socket);
void sockets_handle(const Event *event);
// Writes as much input to the program's sockets as fits.
void sockets_feed(void);
// Returns a descriptor that is readable if there is something to drain, or -1.
int sockets_descriptor(void);
// Reports to harness the data that the program has sent and the sockets that it has closed. Returns false if there was
// nothing to report.
bool sockets_drain(void);

// socket-calls.c

// Completes the call with `result`, and writes a value to the buffer in argument `index`. The next argument points to
// the buffer's length.
void socket_return_value(Thread *thread, long result, int index, const void *bytes, socklen_t length);
int socket_take_error(Descriptor descriptor);
// These two functions check whether the descriptor is an IPv4 socket whose state does not allow the read or write. If
// so, they handle the call and return true.
bool socket_refuse_read(Thread *thread, Descriptor descriptor);
bool socket_refuse_write(Thread *thread, Descriptor descriptor, uint64_t flags);
Handler on_socket, on_bind, on_listen, on_accept, on_network_connect, on_getsockname, on_getpeername, on_shutdown,
    on_sendmmsg;

// socket-options.c

// Whether an option of the level SOL_SOCKET is on.
bool socket_has_option(const Socket *socket, int name);
// Returns the deadline of a call that starts to wait for POLLIN or POLLOUT.
Deadline socket_deadline(const Socket *socket, short events);
Handler on_setsockopt, on_getsockopt;

// local-sockets.c

void local_bind(Thread *thread);
// Returns false if the socket address is a path that the program has not bound.
bool local_may_reach(const Thread *thread, Address address, socklen_t length);
void local_peer_credentials(Thread *thread, int copy);

// disk.c

// Handles an EVENT_DISK. The first such event starts the tracking of files, and must precede EVENT_START.
void disk_receive(const Event *event);
bool disk_tracks_call(unsigned number);
// Whether a link in /proc leads to a tracked file.
bool disk_contains(const char *link);
// Handles the current call like a Handler. Returns false if the call does not concern a tracked file.
bool disk_handle(Thread *thread);

// disk-inodes.c

// Handles an EVENT_INODES.
void inodes_receive(const Event *event);

// streams.c

enum { STREAM_COUNT = 3 };

// Creates standard input, output and error, and returns the program's ends.
void streams_open(int ends[STREAM_COUNT]);
void streams_limit_output(size_t max_bytes);
void streams_add_input(const char *bytes, size_t length);
// Writes as much input to the program's pipe as fits.
void streams_feed(void);
int streams_output_pipe(int stream);
// Moves output from its pipe to the response. Returns false if there was none.
bool streams_drain(int stream);
// Moves the last output to the response, after the program has ended.
void streams_finish(void);

// random.c

void random_start(uint32_t seed);
// Returns a number below `bound`, from a sequence that is independent of the program's random bytes.
size_t random_choice(size_t bound);
bool random_fill(const Thread *thread, Address address, size_t length);
Handler on_getrandom;

// cpu.c

// Emulates the instruction at which a thread has faulted. Returns false if it is not one that the supervisor traps.
bool cpu_emulate(Thread *thread);

// placement.c

// Called before the supervisor waits for a request. From time to time, it lets the kernel move the supervisor to
// another CPU. placement_settle is called after the wait, and pins the supervisor again.
void placement_release(void);
void placement_settle(void);
// Moves a thread to the supervisor's CPU.
void placement_follow(Thread *thread);

// machine.c

Handler on_open, on_mkdir, on_sched_getaffinity, on_getcpu, on_getrusage, on_times, on_sysinfo;

#endif
