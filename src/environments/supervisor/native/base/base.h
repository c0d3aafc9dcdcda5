// Layer 1: memory, the channel to harness, the virtual clocks and the standard streams.
#ifndef BASE_H
#define BASE_H

#include "types.h"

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
// FNV-1a.
uint64_t digest_bytes(const void *bytes, size_t length);

// ticks.c

void ticks_start(void);
void ticks_speed_up(void);
void ticks_slow_down(void);
Time ticks_interval(void);
// Whether there has been a tick since the last call.
bool ticks_take(void);

// channel.c

typedef enum {
  EVENT_DATA,        // Bytes of the stream with the event's number. It goes in both directions.
  EVENT_ARGUMENT,    // The program's path, or its next argument.
  EVENT_VARIABLE,    // An environment variable.
  EVENT_DIRECTORY,   // The working directory.
  EVENT_START,       // "SEED PID_OFFSET CPU_LIMIT_MS MEMORY_LIMIT_MIB MAX_OUTPUT_BYTES CLOCK_READ_NS"
  EVENT_EXIT,        // The number is the exit code. This kind and the next four end the program.
  EVENT_SIGNAL,      // The number is the fatal signal. Harness sends SIGTERM, or 0 to kill and get the last events.
                     // With a real pid in the bytes, harness sends any signal to that process alone.
  EVENT_EXEC_ERROR,  // The number is an errno.
  EVENT_FLOOD,       // The number is the stream to which the program wrote too much, or of which it read too little.
  EVENT_UNSUPPORTED, // The bytes are the reason. The number is UNSUPPORTED_SPIN or 0.

  // The remaining kinds are for servers and their clients. Sockets are numbered like streams. Numbers that the
  // supervisor chooses are odd and start at 5, and numbers that harness chooses are even and start at 4. Addresses are
  // in dotted notation, except for :: and ::1.
  EVENT_NETWORK,   // To the supervisor, before EVENT_START: "ADDRESS HOST_NAME". Gives the program a network.
                   // Further lines of that form name the other hosts.
                   // Unless the number is 0, a thread is preempted at one in that many system calls.
  EVENT_LISTEN,    // From the supervisor: "ADDRESS PORT IPV6_V6ONLY". The address may be a wildcard.
  EVENT_CONNECT,   // From the supervisor: "ADDRESS PORT LOCAL_ADDRESS LOCAL_PORT". EVENT_CONNECTED answers it.
  EVENT_CONNECTED, // To the supervisor: "ERRNO", which is 0 on success.
  EVENT_ACCEPT,    // To the supervisor, for a new socket: "LISTENER ADDRESS PORT PEER_ADDRESS PEER_PORT".
  EVENT_SHUTDOWN,  // In both directions: the sender will send no more data.
  EVENT_CLOSE,     // From the supervisor: the program has closed the socket. Later events for it are ignored.
  EVENT_RESET,     // In both directions: "ERRNO". The connection is aborted. No further event follows for it.
  EVENT_EXECUTED,  // From the supervisor: the path of an executable that a process has started.
  EVENT_DISK,      // In both directions: a change to the files in the working directory.
  EVENT_INODES,    // To the supervisor: the inodes of earlier incarnations. The number is the highest one in use.
  EVENT_REFUSED,   // From the supervisor, for any program: a call that works on Linux has failed. The bytes name it.

  // These kinds go to the supervisor of a server in an image, before EVENT_START.
  EVENT_ROOT,  // The working directory in the image. EVENT_DIRECTORY then names the folder that root.c describes.
               // The number is 1 for a read-only root.
  EVENT_MOUNT, // The target of a mount, without symbolic links. The number is a MountKind.
  EVENT_USER,  // "UID GID"

  // More kinds for sockets.
  EVENT_OPTIONS,  // From the supervisor: "SO_SNDBUF SO_RCVBUF TCP_USER_TIMEOUT TCP_KEEPIDLE TCP_KEEPINTVL TCP_KEEPCNT".
                  // TCP_KEEPIDLE is 0 without keepalive.
  EVENT_WINDOW,   // "BYTES" that the program has read, or, to the supervisor, that have left the send buffer.
  EVENT_DATAGRAM, // In both directions: "TO_ADDRESS TO_PORT FROM_ADDRESS FROM_PORT\n", followed by the payload.
  EVENT_UNREACHABLE, // The answer to a datagram for a closed port, in the same form.

  // From the supervisor, when a server ends or a request has a negative time: an item of the list with the event's
  // number. That is a RecentKind, or RECENT_KINDS for the threads, whose items are a wait and a name on two lines.
  // The list after that has the real pids of the processes.
  EVENT_DIAGNOSIS,
  EVENT_QUESTION,   // The number is a QuestionKind.
  EVENT_DEBUG,      // To the supervisor, also in a request with a negative time. See debug.c.
  EVENT_STALLS,     // To the supervisor: 0 before the start enables stalls.c, and a thread's id releases that thread.
  EVENT_ASSERTIONS, // To the supervisor, before EVENT_START: enables assertions.c. From it: the new bytes of that file.
  // To the supervisor, before EVENT_START: confines the program. From it: the number is a BlockedKind, and the text
  // names what the program has tried to reach.
  EVENT_BLOCKED,
} EventKind;

typedef enum { BLOCKED_CONNECTION, BLOCKED_LOOKUP, BLOCKED_WRITE } BlockedKind;

// The number of the events of all UDP sockets.
enum { DATAGRAM_STREAM = 3 };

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

typedef struct {
  long result;
  bool halts;
} Answer;

typedef enum { QUESTION_DISK, QUESTION_DEBUG, QUESTION_STALL } QuestionKind;

// Whether the current request allows questions about the disk.
bool channel_takes_questions(void);
// Sends the events so far and a question, and waits for the answer. The step then continues.
Answer channel_ask(QuestionKind kind, const Buffer *question);

// recent.c

typedef enum {
  RECENT_DECLINED, // Calls that the supervisor has refused or declined.
  RECENT_HIDDEN,   // Paths in /proc and /sys that it does not provide.
  RECENT_MISSING,  // Other paths that did not exist.
  RECENT_KINDS,
} RecentKind;

void recent_add(RecentKind kind, const char *text);
// Forgets the missing paths with the same file name, because a search for the file has succeeded.
void recent_forget_file(const char *path);
// Returns null after the last item.
const char *recent_item(RecentKind kind, size_t index);

// ending.c

// Sets the function with which session_end kills the program and collects its last output.
void session_before_end(void (*stop)(void));
// Kills the program, sends a last response with this event, and exits.
_Noreturn void session_end(EventKind kind, uint32_t number, const char *text);
// Ends the session with a reason that completes "The simulation cannot run the program on n0, because ...".
_Noreturn void unsupported(const char *format, ...) __attribute__((format(printf, 1, 2)));
// The `number` of an EVENT_UNSUPPORTED that reports a spinning program, which runs without ever waiting.
enum { UNSUPPORTED_SPIN = 1 };
// Records why the program counts as spinning, but lets it keep running. When the session ends later, for whatever
// cause, it reports UNSUPPORTED_SPIN with this reason.
void session_set_reason(const char *reason);
bool session_has_reason(void);
// Tells harness that a call fails although it works on Linux, so that a later failure is not blamed on the program.
// `call` is a constant that completes "The simulation refused ...".
void report_refusal(const char *call);
// Tells harness that a confined program has tried to reach something outside its run.
void report_blocked(BlockedKind kind, const char *target);
// Ends the session because a system call of the supervisor has failed with errno.
_Noreturn void fail(const char *call);

// assertions.c

// The path under which the program opens the file. supervised-environment.ts has its folder too.
#define ASSERTIONS_PATH "/dev/shm/sdk.jsonl"

void assertions_enable(void);
bool assertions_are_enabled(void);
// The supervisor's descriptor of the file, which is created on first use.
int assertions_file(void);
// Moves the file's content to the response. No thread may be running.
void assertions_drain(void);

// vdso.c

// The clocks, in memory that the supervisor shares with all processes of the program. The vDSO's code in arch/
// depends on the layout.
typedef struct {
  Time monotonic;
  Time wall_offset;
  int32_t reads_left; // The vDSO makes a system call when this runs out.
  Time read_time;     // The time that passes with each reading.
  Time cpu;           // The sum of those times, which serves as the CPU time of every process and thread.
} Clocks;

Clocks *vdso_create(void);
// The file that each process maps, and its size.
int vdso_file(void);
size_t vdso_bytes(void);
// The address in the program of a small area for the arguments of injected calls.
Address vdso_scratch(const Thread *thread);
// Copies bytes to the area of vdso_scratch, and returns the area's address.
Address vdso_share(const Thread *thread, const void *bytes, size_t length);

// clock.c

// The values of the program's clocks when the clocks of harness show 0. The wall clock starts on 1 January 2025.
#define MONOTONIC_START (1000 * SECOND)
#define WALL_START (1735689600 * SECOND)

// Longer times are clamped to this value (over 100 years), so that sums do not overflow.
#define MAX_WAIT_SECONDS ((Time)4000000000)

void clock_start(void);
void clock_set_read_time(Time time);
// Whether reading a clock takes no time. The number of such readings must not affect the run, because V8 reads clocks
// at moments that depend on its heap, and so on the environment variables and paths of harness.
bool clock_is_free(void);
// Makes each reading of a clock advance virtual time by `factor` times the value given to clock_set_read_time.
void clock_scale_read_time(int factor);
// Starts a step, setting the program's clocks from the monotonic and wall times of harness.
void clock_set(Time monotonic, Time wall);
// Lets the program read the clocks a number of times without a stop.
void clock_allow_reads(void);
// The program's monotonic clock.
Time clock_now(void);
// The program's wall clock.
Time clock_wall(void);
// Reads a clock on behalf of the program. Each reading advances virtual time slightly.
Time clock_read(clockid_t clock);
bool clock_counts_cpu_time(clockid_t clock);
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
// Whether the program has ever written to standard output.
bool streams_have_output(void);

#endif
