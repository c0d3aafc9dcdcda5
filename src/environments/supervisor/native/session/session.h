// Layer 6: the dispatch of system calls, the scheduler, and the life cycle of a supervisor.
#ifndef SESSION_H
#define SESSION_H

#include "../disk/disk.h"
#include "../network/network.h"

// io.c

Handler on_read, on_receive, on_write, on_sendto, on_sendmsg, on_connect;

// syscalls.c

// Makes the calling process stop at the calls that the supervisor handles.
bool syscalls_install_filter(void);
// The result is valid until the next call.
const char *syscalls_name(unsigned long number);
// Whether the current call only looks up a path or probes for a feature. Such calls are never preempted: their number
// depends on PATH and on the C library, so they must not consume random numbers.
bool syscalls_is_probe(const Thread *thread);
void syscalls_handle(Thread *thread);

// diagnosis.c

void diagnosis_send(void);

// debug.c

void debug_receive(const Event *event);
// Called in the main process before its exec. Without it, Yama would let only the supervisor attach to the process.
void debug_allow_attaching(void);
// Sets the requested breakpoints, if any, in the process of a main thread.
void debug_set_breakpoints(const Thread *thread);
// Returns false unless a breakpoint has caused the SIGTRAP. That breakpoint is removed, and may end the session.
bool debug_handle_trap(Thread *thread);

// stalls.c

typedef enum {
  STALL_NONE,
  STALL_HOLD,        // The thread must wait for stalls_release.
  STALL_IGNORE_STOP, // The thread has stopped only for the question, and must continue as if it had not stopped.
} StallOutcome;

// Must be called at the start of each system call, once the registers are loaded.
StallOutcome stalls_check(const Thread *thread);
void stalls_release(pid_t id);

// scheduler.c

// Makes threads lose their turn at one in `period` system calls, or never if it is 0.
void scheduler_set_preemption(uint32_t period);
// Runs threads until all of them are waiting, or until they have used up the time of the current step. Returns the time
// of the next step.
Time scheduler_run(void);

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
// Sends a signal to the process with this real pid, or to all if it is 0. The program then ends with its last process.
void launch_signal(pid_t pid, int number);

// session.c

// Serves the requests for one program.
_Noreturn void session_run(void);

#endif
