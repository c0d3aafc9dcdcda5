// Starts the main process of the program under ptrace, with settings that do not depend on the user's shell.
#include "session.h"

#include <errno.h>
#include <sys/mman.h>
#include <sys/personality.h>
#include <sys/prctl.h>
#include <sys/ptrace.h>
#include <sys/resource.h>
#include <sys/stat.h>
#include <sys/syscall.h>
#include <sys/wait.h>
#include <unistd.h>

enum {
  TRACE_OPTIONS = PTRACE_O_TRACESECCOMP | PTRACE_O_TRACECLONE | PTRACE_O_TRACEFORK | PTRACE_O_TRACEVFORK |
      PTRACE_O_TRACEEXEC | PTRACE_O_TRACESYSGOOD | PTRACE_O_EXITKILL,
  STACK_BYTES = 8 << 20,
  SERVER_DESCRIPTORS = 16384,
};

// Points to the errno of a failed exec. The main process shares this memory with the supervisor until it execs.
static int *exec_error;
static pid_t main_pid;
static bool is_terminating;

const char *launch_check(void) {
  enum { ALLOWED, NO_PTRACE, NO_SECCOMP };
  pid_t pid = fork();
  if (pid == 0) {
    int result = ptrace(PTRACE_TRACEME, 0, 0, 0) != 0 ? NO_PTRACE : syscalls_install_filter() ? ALLOWED : NO_SECCOMP;
    syscall(SYS_exit_group, result);
  }
  int status = 0;
  if (pid < 0 || waitpid(pid, &status, 0) < 0) return "the supervisor could not create a process";
  if (!WIFEXITED(status) || WEXITSTATUS(status) == NO_PTRACE)
    return "this process has no permission to trace its children with ptrace";
  return WEXITSTATUS(status) == NO_SECCOMP ? "this process has no permission to install a seccomp filter" : NULL;
}

const char *launch_find_limitation(void) {
  if (personality(ADDR_NO_RANDOMIZE) < 0) return "address randomization cannot be turned off";
  return arch_find_limitation();
}

static void set_soft_limit(int resource, rlim_t value) {
  struct rlimit limit;
  if (getrlimit(resource, &limit) != 0) return;
  limit.rlim_cur = value < limit.rlim_max ? value : limit.rlim_max;
  setrlimit(resource, &limit);
}

static void execute(const Launch *launch) {
  if (!root_is_enabled()) {
    execve(launch->arguments[0], launch->arguments, launch->variables);
  } else if (chdir(root_working_directory()) == 0) {
    // Search the image's PATH here, because the image may have no shell.
    environ = launch->variables;
    execvp(launch->arguments[0], launch->arguments);
  }
}

static _Noreturn void become_program(const Launch *launch, const int ends[STREAM_COUNT]) {
  prctl(PR_SET_PDEATHSIG, SIGKILL);
  for (int stream = 0; stream < STREAM_COUNT; stream++) dup2(ends[stream], stream);
  setpgid(0, 0);
  umask(S_IWGRP | S_IWOTH);
  for (int number = 1; number < NSIG; number++) signal(number, SIG_DFL);
  // Fix the stack limit, because it determines where the kernel puts memory mappings.
  set_soft_limit(RLIMIT_STACK, STACK_BYTES);
  set_soft_limit(RLIMIT_CORE, 0);
  // Fix the hard limit on descriptors too, because servers raise the soft limit to the hard limit and size their tables
  // accordingly.
  if (network_is_enabled()) setrlimit(RLIMIT_NOFILE, &(struct rlimit){SERVER_DESCRIPTORS, SERVER_DESCRIPTORS});
  personality(ADDR_NO_RANDOMIZE);
  debug_allow_attaching();
  if (ptrace(PTRACE_TRACEME, 0, 0, 0) == 0 && raise(SIGSTOP) == 0 && syscalls_install_filter()) execute(launch);
  *exec_error = errno;
  _exit(1);
}

static _Noreturn void report_exit(int status) {
  if (*exec_error != 0) session_end(EVENT_EXEC_ERROR, *exec_error, "");
  if (WIFSIGNALED(status)) session_end(EVENT_SIGNAL, WTERMSIG(status), "");
  session_end(EVENT_EXIT, WEXITSTATUS(status), "");
}

static bool is_live_process(const Thread *thread) {
  return thread->tid == thread->process->pid && !thread->process->gone;
}

void launch_signal(pid_t pid, int number) {
  is_terminating = true;
  for (size_t i = 0; i < thread_count; i++)
    if (is_live_process(threads[i]) && (pid == 0 || pid == threads[i]->tid))
      signal_send(threads[i]->process, 0, &(siginfo_t){.si_signo = number, .si_code = SI_USER});
}

static bool has_live_thread(void) {
  for (size_t i = 0; i < thread_count; i++)
    if (threads[i]->state != GONE) return true;
  return false;
}

static void on_death(Thread *thread, int status) {
  Process *process = thread->process;
  if (!process->gone) return;
  if (is_terminating ? !has_live_thread() : process->pid == main_pid) report_exit(status);
  descriptors_forget_all(process);
  timers_remove(process, false);
  // The parent gets SIGCHLD, and children may have requested a parent-death signal.
  for (size_t i = 0; i < thread_count; i++)
    if (threads[i]->tid == threads[i]->process->pid) signals_expect(threads[i]->process);
}

void launch_program(const Launch *launch) {
  exec_error = mmap(NULL, sizeof *exec_error, PROT_READ | PROT_WRITE, MAP_SHARED | MAP_ANONYMOUS, -1, 0);
  if (exec_error == MAP_FAILED) fail("mmap");
  // Adopt orphans, so that they are reaped here.
  prctl(PR_SET_CHILD_SUBREAPER, 1);
  set_soft_limit(RLIMIT_NOFILE, RLIM_INFINITY);
  int ends[STREAM_COUNT];
  streams_open(ends);
  directory_enter(launch->directory, launch->arguments[0]);

  pid_t pid = fork();
  if (pid < 0) fail("fork");
  if (pid == 0) become_program(launch, ends);
  for (int stream = 0; stream < STREAM_COUNT; stream++) close(ends[stream]);
  main_pid = pid;
  threads_start(pid, on_death);
  threads[0]->process->credentials = credentials_initial();
  thread_await(threads[0]);
  if (ptrace(PTRACE_SETOPTIONS, pid, 0, TRACE_OPTIONS) != 0) fail("ptrace");
}
