// The table of the system calls that the supervisor handles or refuses. The kernel executes all other calls directly.
#include "session.h"

#include <errno.h>
#include <fcntl.h>
#include <linux/seccomp.h>
#include <stdio.h>
#include <sys/ioctl.h>
#include <sys/prctl.h>
#include <sys/shm.h>
#include <sys/syscall.h>

// The numbers of system calls that older C libraries do not define.
#ifndef SYS_close_range
#define SYS_close_range 436
#endif
#ifndef SYS_faccessat2
#define SYS_faccessat2 439
#endif
#ifndef SYS_openat2
#define SYS_openat2 437
#endif
#ifndef SYS_epoll_pwait2
#define SYS_epoll_pwait2 441
#endif
#ifndef PR_SCHED_CORE
#define PR_SCHED_CORE 62
#endif

typedef struct {
  const char *name;
  Handler *handler; // Null if the call only returns `error`.
  int error;
} Call;

static Handler on_ignored, on_unsupported, on_missing, on_pwritev2;

#define HANDLE(name, handler) [SYS_##name] = {#name, handler, 0}
#define UNSUPPORTED(name) [SYS_##name] = {#name, on_unsupported, 0}
// The call succeeds without effect.
#define IGNORE(name) [SYS_##name] = {#name, NULL, 0}
// The call fails with an error that programs expect from older kernels or containers. Many runtimes probe for such
// calls.
#define REFUSE(name, error) [SYS_##name] = {#name, NULL, error}
// The call fails, although a program may rely on it. The program is allowed to continue, because most programs fall
// back to other calls.
#define MISSING(name, error) [SYS_##name] = {#name, on_missing, error}

static const Call calls[CALL_TABLE_SIZE] = {
    // Time.
    HANDLE(clock_gettime, on_clock_gettime),
    HANDLE(clock_getres, on_clock_getres),
    HANDLE(gettimeofday, on_gettimeofday),
    HANDLE(time, on_time),
    HANDLE(nanosleep, on_nanosleep),
    HANDLE(clock_nanosleep, on_clock_nanosleep),
    REFUSE(adjtimex, EPERM),
    REFUSE(clock_adjtime, EPERM),
    REFUSE(clock_settime, EPERM),
    REFUSE(settimeofday, EPERM),

    // Timers.
    HANDLE(alarm, on_alarm),
    HANDLE(setitimer, on_setitimer),
    HANDLE(getitimer, on_getitimer),
    HANDLE(timer_create, on_timer_create),
    HANDLE(timer_settime, on_timer_settime),
    HANDLE(timer_gettime, on_timer_gettime),
    HANDLE(timer_getoverrun, on_timer_getoverrun),
    HANDLE(timer_delete, on_timer_delete),
    HANDLE(timerfd_create, on_timerfd_create),
    HANDLE(timerfd_settime, on_timerfd_settime),
    HANDLE(timerfd_gettime, on_timerfd_gettime),

    // Threads and processes. Ptrace itself reports clone, fork and exec.
    HANDLE(futex, on_futex),
    HANDLE(sched_yield, on_sched_yield),
    HANDLE(exit, on_exit_thread),
    HANDLE(set_tid_address, on_set_tid_address),
    HANDLE(wait4, on_wait4),
    HANDLE(waitid, on_waitid),
    HANDLE(getpid, on_getpid),
    HANDLE(gettid, on_gettid),
    HANDLE(getppid, on_getppid),
    HANDLE(getpgrp, on_process_group),
    HANDLE(getpgid, on_process_group),
    HANDLE(setpgid, on_process_group),
    HANDLE(getsid, on_process_group),
    HANDLE(setsid, on_process_group),
    HANDLE(prlimit64, on_call_with_pid),
    HANDLE(sched_getparam, on_call_with_pid),
    HANDLE(sched_getscheduler, on_call_with_pid),
    HANDLE(sched_getattr, on_call_with_pid),
    HANDLE(sched_rr_get_interval, on_call_with_pid),
    HANDLE(get_robust_list, on_call_with_pid),
    HANDLE(process_vm_readv, on_call_with_pid),
    HANDLE(process_vm_writev, on_call_with_pid),
    HANDLE(migrate_pages, on_call_with_pid),
    HANDLE(move_pages, on_call_with_pid),
    HANDLE(kcmp, on_kcmp),
    HANDLE(getpriority, on_get_priority),
    HANDLE(ioprio_get, on_get_priority),
    HANDLE(capget, on_capabilities),
    HANDLE(capset, on_capabilities),
    IGNORE(sched_setattr),
    IGNORE(sched_setparam),
    IGNORE(sched_setscheduler),
    IGNORE(sched_setaffinity),
    IGNORE(setpriority),
    IGNORE(ioprio_set),
    REFUSE(pidfd_open, ENOSYS),
    MISSING(pidfd_send_signal, ENOSYS),
    REFUSE(rseq, ENOSYS),
    UNSUPPORTED(ptrace),

    // Signals.
    HANDLE(kill, on_kill),
    HANDLE(tkill, on_tkill),
    HANDLE(tgkill, on_tgkill),
    HANDLE(pause, on_pause),
    HANDLE(rt_sigsuspend, on_sigsuspend),
    HANDLE(rt_sigtimedwait, on_sigtimedwait),
    UNSUPPORTED(rt_sigqueueinfo),
    UNSUPPORTED(rt_tgsigqueueinfo),
    UNSUPPORTED(signalfd),
    UNSUPPORTED(signalfd4),

    // Descriptors.
    HANDLE(read, on_read),
    HANDLE(readv, on_read),
    HANDLE(write, on_write),
    HANDLE(writev, on_write),
    HANDLE(close, on_close),
    HANDLE(close_range, on_close_range),
    HANDLE(dup2, on_dup2),
    HANDLE(dup3, on_dup2),
    HANDLE(poll, on_poll),
    HANDLE(ppoll, on_poll),
    HANDLE(select, on_select),
    HANDLE(pselect6, on_select),
    HANDLE(epoll_wait, on_epoll_wait),
    HANDLE(epoll_pwait, on_epoll_wait),
    HANDLE(epoll_pwait2, on_epoll_wait),
    REFUSE(preadv2, ENOSYS),
    HANDLE(pwritev2, on_pwritev2),
    HANDLE(sendfile, on_sendfile),
    MISSING(splice, EINVAL),
    MISSING(tee, EINVAL),
    MISSING(vmsplice, ENOSYS),
    REFUSE(io_setup, ENOSYS),
    REFUSE(io_uring_setup, ENOSYS),
    REFUSE(io_uring_enter, ENOSYS),
    REFUSE(io_uring_register, ENOSYS),

    // Sockets. Socket pairs work, and runtimes may create and bind a socket to probe for IPv6.
    HANDLE(recvfrom, on_receive),
    HANDLE(recvmsg, on_receive),
    HANDLE(sendto, on_sendto),
    HANDLE(sendmsg, on_sendmsg),
    HANDLE(connect, on_connect),
    UNSUPPORTED(listen),
    UNSUPPORTED(recvmmsg),
    UNSUPPORTED(sendmmsg),

    // Files. Syncs are skipped: a crash of the program loses no writes, so waiting for the disk would only cost time.
    HANDLE(open, on_open),
    HANDLE(openat, on_open),
    REFUSE(openat2, ENOSYS),
    [MKDIR_CALL] = {"mkdir", on_mkdir, 0},
    IGNORE(fsync),
    IGNORE(fdatasync),

    // The machine.
    HANDLE(getrandom, on_getrandom),
    HANDLE(sched_getaffinity, on_sched_getaffinity),
    HANDLE(getcpu, on_getcpu),
    HANDLE(getrusage, on_getrusage),
    HANDLE(times, on_times),
    HANDLE(sysinfo, on_sysinfo),
    REFUSE(perf_event_open, ENOSYS),
    REFUSE(bpf, EPERM),
    REFUSE(fanotify_init, EPERM),

    // Communication with processes outside the program.
    UNSUPPORTED(msgget),
    UNSUPPORTED(msgctl),
    UNSUPPORTED(semget),
    UNSUPPORTED(semctl),
    UNSUPPORTED(mq_open),
};

// These entries take precedence for a program that has a network.
static const Call server_calls[CALL_TABLE_SIZE] = {
    // Sockets.
    HANDLE(socket, on_socket),
    HANDLE(bind, on_bind),
    HANDLE(listen, on_listen),
    HANDLE(accept, on_accept),
    HANDLE(accept4, on_accept),
    HANDLE(connect, on_network_connect),
    HANDLE(getsockname, on_getsockname),
    HANDLE(getpeername, on_getpeername),
    HANDLE(getsockopt, on_getsockopt),
    HANDLE(setsockopt, on_setsockopt),
    HANDLE(shutdown, on_shutdown),
    HANDLE(sendmmsg, on_multiple_messages),
    HANDLE(recvmmsg, on_multiple_messages),
    HANDLE(ioctl, on_queue_length),

    // Signals and file locks.
    HANDLE(signalfd, on_signalfd),
    HANDLE(signalfd4, on_signalfd),
    HANDLE(flock, on_flock),
    HANDLE(fcntl, on_fcntl),
};

// These entries apply to a server in an image.
static const Call image_calls[CALL_TABLE_SIZE] = {
    // Users and groups. A process has no supplementary groups.
    HANDLE(getuid, on_get_real_id),
    HANDLE(getgid, on_get_real_id),
    HANDLE(geteuid, on_get_effective_id),
    HANDLE(getegid, on_get_effective_id),
    HANDLE(getresuid, on_get_all_ids),
    HANDLE(getresgid, on_get_all_ids),
    HANDLE(setuid, on_set_id),
    HANDLE(setgid, on_set_id),
    HANDLE(setreuid, on_set_two_ids),
    HANDLE(setregid, on_set_two_ids),
    HANDLE(setresuid, on_set_all_ids),
    HANDLE(setresgid, on_set_all_ids),
    IGNORE(getgroups),
    IGNORE(setgroups),
    HANDLE(chown, on_chown),
    HANDLE(fchown, on_chown),
    HANDLE(lchown, on_chown),
    HANDLE(fchownat, on_chown),

    // Capabilities.
    HANDLE(capget, on_capget),
    IGNORE(capset),
    HANDLE(prctl, on_prctl),
};

// These entries apply to a server, but not to its clients, which look up many paths as they load.
static const Call lookup_calls[CALL_TABLE_SIZE] = {
    // Files.
    HANDLE(stat, on_lookup),
    HANDLE(lstat, on_lookup),
    HANDLE(newfstatat, on_lookup),
    HANDLE(statx, on_lookup),
    HANDLE(access, on_lookup),
    HANDLE(faccessat, on_lookup),
    HANDLE(faccessat2, on_lookup),

    // Links and programs.
    HANDLE(readlink, on_readlink),
    HANDLE(readlinkat, on_readlink),
    HANDLE(execve, on_execve),
};

// The commands that take or return a process id. They take precedence over the tables above.
static const Command id_commands[] = {
    {SYS_fcntl, 1, F_SETOWN, on_set_owner},
    {SYS_fcntl, 1, F_GETOWN, on_get_owner},
    {SYS_fcntl, 1, F_SETOWN_EX, on_set_owner_ex},
    {SYS_fcntl, 1, F_GETOWN_EX, on_get_owner_ex},
    {SYS_fcntl, 1, F_GETLK, on_get_lock},
    {SYS_fcntl, 1, F_OFD_GETLK, on_get_lock},
    {SYS_ioctl, 1, FIOSETOWN, on_ioctl_set_id},
    {SYS_ioctl, 1, SIOCSPGRP, on_ioctl_set_id},
    {SYS_ioctl, 1, TIOCSPGRP, on_ioctl_set_id},
    {SYS_ioctl, 1, FIOGETOWN, on_ioctl_get_id},
    {SYS_ioctl, 1, SIOCGPGRP, on_ioctl_get_id},
    {SYS_ioctl, 1, TIOCGPGRP, on_ioctl_get_id},
    {SYS_ioctl, 1, TIOCGSID, on_ioctl_get_id},
    {SYS_getsockopt, 2, SO_PEERCRED, on_getsockopt},
    {SYS_setsockopt, 2, SO_PASSCRED, on_setsockopt},
    {SYS_shmctl, 1, IPC_STAT, on_shared_memory_status},
    {SYS_shmctl, 1, SHM_STAT, on_shared_memory_status},
    {SYS_shmctl, 1, SHM_STAT_ANY, on_shared_memory_status},
    {SYS_prctl, 0, PR_SET_PTRACER, on_ignored},
    {SYS_prctl, 0, PR_SCHED_CORE, on_ignored},
    {0},
};

static const Call *find_call(unsigned long number) {
  static const Call unknown = {.error = ENOSYS};
  if (number > LAST_KNOWN_CALL) return &unknown;
  if (disk_is_enabled() && lookup_calls[number].name != NULL) return &lookup_calls[number];
  if (root_is_enabled() && image_calls[number].name != NULL) return &image_calls[number];
  return network_is_enabled() && server_calls[number].name != NULL ? &server_calls[number] : &calls[number];
}

static void on_ignored(Thread *thread) { call_return(thread, 0); }

static void on_unsupported(Thread *thread) {
  unsupported("it uses the system call %s, which the supervisor does not emulate",
              find_call(call_number(thread))->name);
}

static void on_missing(Thread *thread) {
  const Call *call = find_call(call_number(thread));
  report_refusal(call->name);
  call_return(thread, -call->error);
}

// Always fails with ENOSYS. If the call has no flags, the C library falls back to pwritev.
static void on_pwritev2(Thread *thread) {
  if ((int)argument(thread, 5) != 0) report_refusal("pwritev2 with flags");
  call_return(thread, -ENOSYS);
}

const char *syscalls_name(unsigned long number) {
  static char text[40];
  snprintf(text, sizeof text, "system call %ld", (long)number);
  return find_call(number)->name != NULL ? find_call(number)->name : text;
}

bool syscalls_is_probe(const Thread *thread) {
  unsigned long number = call_number(thread);
  if (number > LAST_KNOWN_CALL || lookup_calls[number].name != NULL) return true;
  if (number == SYS_fcntl && (argument(thread, 1) == F_GETFL || argument(thread, 1) == F_SETFL)) return true;
  return find_call(number)->handler == NULL && !disk_tracks_call(number);
}

// Remembers a call that has failed with one of the errors that stand for a missing feature.
static void remember_if_declined(unsigned long number, int error) {
#define NAME(error) [error] = #error
  static const char *const names[] = {NAME(EPERM),       NAME(ENOSYS),       NAME(EOPNOTSUPP),
                                      NAME(ENOPROTOOPT), NAME(EAFNOSUPPORT), NAME(EPROTONOSUPPORT)};
  if ((size_t)error >= COUNT(names) || names[error] == NULL) return;
  char text[80];
  snprintf(text, sizeof text, "%s (%s)", syscalls_name(number), names[error]);
  recent_add(RECENT_DECLINED, text);
}

static void dispatch(Thread *thread, unsigned long number) {
  for (const Command *command = id_commands; command->handler != NULL; command++) {
    if (command->number != number || (uint32_t)argument(thread, (int)command->index) != command->value) continue;
    command->handler(thread);
    return;
  }
  if (number <= LAST_KNOWN_CALL && disk_handle(thread)) return;
  const Call *call = find_call(number);
  if (call->handler != NULL)
    call->handler(thread);
  else if (call->name != NULL || call->error != 0)
    call_return(thread, -call->error);
}

static void report_outside_write(const Thread *thread, unsigned long number) {
  const uint64_t arguments[] = {argument(thread, 0), argument(thread, 1), argument(thread, 2)};
  char path[PATH_MAX];
  if (outside_find_write(thread->tid, (long)number, arguments, path)) report_blocked(BLOCKED_WRITE, path);
}

void syscalls_handle(Thread *thread) {
  unsigned long number = call_number(thread);
  registers_check_native(thread);
  thread->error = 0;
  if (directory_is_confined() && !root_is_enabled()) report_outside_write(thread, number);
  dispatch(thread, number);
  remember_if_declined(number, thread->error);
}

static uint32_t filter_action(unsigned number) {
  if (disk_tracks_call(number)) return SECCOMP_RET_TRACE;
  const Call *call = find_call(number);
  if (call->name == NULL) return SECCOMP_RET_ALLOW;
  // A server stops at declined calls, so that they can be named. Every thread of glibc probes for rseq.
  if (disk_is_enabled() && call->error != 0 && number != SYS_rseq) return SECCOMP_RET_TRACE;
  return call->handler != NULL ? SECCOMP_RET_TRACE : SECCOMP_RET_ERRNO | call->error;
}

bool syscalls_install_filter(void) { return filter_install(filter_action, id_commands); }
