// The types that all layers share.
#ifndef TYPES_H
#define TYPES_H

#include "../arch/arch.h"

#include <limits.h>
#include <netinet/in.h>
#include <poll.h>
#include <signal.h>
#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>
#include <sys/types.h>
#include <sys/uio.h>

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

// The kinds after DESCRIPTOR_DISK are those whose reads the supervisor has to handle.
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
  Socket *socket;   // Null unless it is an emulated TCP or UDP socket.
  int socket_type;  // The type that the kernel reports, or 0 if it is no socket.
  uint64_t signals; // The signals that a signalfd delivers, otherwise 0.
  bool is_epoll;
  bool is_write_only; // Only set for a pipe.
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
  pid_t parent_id; // The virtual id of its parent.
  Time started_at;
  Address vdso;
  CpuSample cpu_sample;
  Credentials credentials;
  bool keeps_capabilities; // See PR_SET_KEEPCAPS in prctl(2).
  Descriptor *descriptors; // Indexed by the program's descriptor numbers.
  size_t descriptor_count;
  Thread *vfork_parent; // The thread that waits until this process calls exec or exits.
  bool stops_at_output; // See filter_stop_at_output.
  bool may_have_signal; // Whether a signal may be pending.
  bool owns_file;       // Whether the kernel may send it SIGIO or SIGURG. See F_SETOWN in fcntl(2).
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
  PREEMPTED,          // Its turn has ended at a system call, which is handled after a short delay or a stall.
  SPINS,              // It was stopped in a busy-wait loop, and continues after a delay. See spin.c.
  GONE,
} ThreadState;

// Why a thread's wait has ended. The handler of its call is then called again with this reason.
typedef enum { WAKE_NONE, WAKE_READY, WAKE_TIMEOUT, WAKE_SIGNAL } Wake;

typedef struct {
  Address address;
  bool is_shared;  // Whether it was named without FUTEX_PRIVATE_FLAG.
  uint32_t mask;   // See FUTEX_WAIT_BITSET.
  uint64_t ticket; // Orders the waiters.
} Futex;

struct Thread {
  pid_t tid;
  pid_t id; // The virtual id, which the program sees.
  Process *process;
  ThreadState state;
  Wake wake;
  Registers registers; // At the start of the current system call.
  bool yields;         // Whether its turn ends after the current system call.
  int error;           // The errno with which the supervisor has completed the current system call, or 0.
  bool call_postponed; // Whether its turn has ended before the current system call was handled.
  int idle_calls;      // Calls that found nothing to do since the thread last waited.
  bool is_throttled;   // Whether it waits only because it made too many such calls.
  int cpu;             // The CPU to which it is bound, or -1.
  pid_t clone_result;  // The virtual id that an unfinished clone must return, or 0.
  Address clear_tid;   // See set_tid_address(2).

  // Busy-wait loops. See spin.c.
  bool may_be_interrupted; // Whether the watchdog may send it SIGSTOP.
  bool is_interrupted;     // Whether that signal is pending or being handled.
  size_t spin_period;      // The number of instructions in its last loop.
  uint32_t spins;          // How often it was stopped in a loop.
  int spins_in_a_row;      // How often since its last system call.

  // The current wait.
  Deadline deadline;
  bool has_wait_mask; // Whether the call replaces the signal mask while it waits.
  uint64_t wait_mask;
  uint64_t awaited_signals; // See sigtimedwait(2).
  Futex futex;
  struct pollfd *watches; // With the program's descriptor numbers.
  size_t watch_count;
  size_t written;  // The progress of a blocking write.
  size_t messages; // The progress of sendmmsg or recvmmsg.
  bool waited_for_disk;
  int disk_error;
  off_t position_before, position_after; // The file position around a write that waits for its sync.
  bool halts_after_call;
};

// Handles a system call at which a thread has stopped. A handler calls call_return to complete the call, or thread_wait
// to make the thread wait. If it calls neither, the kernel executes the call. After a wait, the handler is called again
// with `wake` set.
typedef void Handler(Thread *thread);

#endif
