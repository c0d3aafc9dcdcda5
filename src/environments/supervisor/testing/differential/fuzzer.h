// A differential fuzzer. It makes seeded random sequences of system calls and prints their results, which must be the
// same on Linux and under the supervisor. `linux-comparison.random.test.ts` compares them.
//
// A result must not depend on the speed of the machine. Timeouts are therefore either tiny or never reached.
#ifndef FUZZER_H
#define FUZZER_H

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

#define COUNT(array) (sizeof(array) / sizeof((array)[0]))
// Draws one of its arguments.
#define PICK(...) ((const long[]){__VA_ARGS__}[below(COUNT(((const long[]){__VA_ARGS__})))])

enum { BUFFER_BYTES = 1 << 18, FAR_SECONDS = 100000 };

// Fixed random bytes to write, and a buffer to read into.
extern char pattern[BUFFER_BYTES];
extern char received[BUFFER_BYTES];

// An id that names no process of the fuzzer. Under the supervisor it is the real pid of a process outside the program.
extern int outsider;

long below(long bound);
// Prints a call with its result, or with errno if the result is -1. Returns the result.
long show(long result, const char *format, ...) __attribute__((format(printf, 2, 3)));
// Prints a hash of the bytes, if `length` is positive.
void show_bytes(const void *bytes, long length);

// Starts a call that may block in another thread, and settles. Returns false if too many are blocked already.
bool start_call(const char *name, long number, const long arguments[6]);
// Lets tiny timeouts expire and loopback packets arrive, and waits until every started call has returned or is blocked.
// Prints the results of those that have returned.
void settle(void);
int count_blocked_calls(void);
// Sends a signal to each blocked call, with or without SA_RESTART, and settles.
void interrupt_calls(bool restart);

// Each of these runs one sequence. Afterwards, blocked calls are interrupted and descriptors are closed.
void run_files(void);
void run_polls(void);
void run_timers(void);
void run_futexes(void);
void run_sockets(void);
void run_ids(void);

#endif
