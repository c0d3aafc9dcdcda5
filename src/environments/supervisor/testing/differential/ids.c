// Sequences of calls that take or return the id of a process, a thread or a process group. Ids are printed by name.
#include "fuzzer.h"

#include <errno.h>
#include <fcntl.h>
#include <linux/capability.h>
#include <linux/kcmp.h>
#include <poll.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/ioctl.h>
#include <sys/prctl.h>
#include <sys/resource.h>
#include <sys/shm.h>
#include <sys/socket.h>
#include <sys/syscall.h>
#include <sys/uio.h>
#include <sys/wait.h>
#include <time.h>
#include <unistd.h>

// The child leads its own process group, and holds a lock on `file`.
enum { ZERO, SELF, CHILD, ZOMBIE, REAPED, OUTSIDER, ID_COUNT };
static const char *const names[ID_COUNT] = {"0", "self", "child", "zombie", "reaped", "outsider"};
static pid_t ids[ID_COUNT];
static int pair[2];
static int file;

static void show_id(pid_t id) {
  int index = 0;
  while (index < ID_COUNT && ids[index] != abs(id)) index++;
  printf("  %s%s\n", id < 0 ? "-" : "", index < ID_COUNT ? names[index] : "another id");
}

static void set_owner(int who) {
  int sign = who == CHILD || who == OUTSIDER ? PICK(1, -1) : 1, command = PICK(FIOSETOWN, SIOCSPGRP);
  struct f_owner_ex owner = {sign < 0 ? F_OWNER_PGRP : PICK(F_OWNER_PID, F_OWNER_TID), ids[who]};
  pid_t id = sign * ids[who];
  int way = below(3);
  if (way == 0) show(fcntl(pair[0], F_SETOWN, id), "F_SETOWN(%d * %s)", sign, names[who]);
  if (way == 1) show(fcntl(pair[0], F_SETOWN_EX, &owner), "F_SETOWN_EX(%d, %s)", owner.type, names[who]);
  if (way == 2) show(ioctl(pair[0], command, &id), "ioctl(%#x, %d * %s)", command, sign, names[who]);
  show(ioctl(pair[0], PICK(FIOGETOWN, SIOCGPGRP), &id), "  get owner");
  show_id(id);
  show_id(fcntl(pair[0], F_GETOWN));
  // The C library would take a group with a small id for an error.
  if (id >= 0) show_id(syscall(SYS_fcntl, pair[0], F_GETOWN));
}

static void query(int who) {
  static const long numbers[] = {SYS_sched_getparam, SYS_sched_getscheduler, SYS_sched_rr_get_interval,
                                 SYS_get_robust_list, SYS_getsid};
  long number = numbers[below(COUNT(numbers))], kind = who == SELF ? PRIO_PROCESS : PICK(PRIO_PROCESS, PRIO_PGRP);
  pid_t id = ids[who];
  struct __user_cap_header_struct header = {_LINUX_CAPABILITY_VERSION_3, id};
  struct iovec local = {received, 8}, remote = {pattern, 8};
  clockid_t clock = 0;
  // Only the errors are compared, because the results depend on the machine.
  const char *format = "%s(%s)", *name = names[who];
  show(syscall(number, id, received, received + 64) < 0 ? -1 : 0, "call %ld (%s)", number, name);
  show(syscall(SYS_sched_getattr, id, received, 56, 0), format, "sched_getattr", name);
  show(syscall(SYS_prlimit64, id, RLIMIT_CORE, NULL, received), format, "prlimit", name);
  show(syscall(SYS_getpriority, kind, id) < 0 ? -1 : 0, "getpriority(%ld, %s)", kind, name);
  show(syscall(SYS_ioprio_get, kind + 1, id) < 0 ? -1 : 0, "ioprio_get(%ld, %s)", kind, name);
  show(syscall(SYS_capget, &header, received), format, "capget", name);
  show(clock_getcpuclockid(id, &clock), format, "clock_getcpuclockid", name);
  // Whether a zombie may be inspected depends on the user namespace.
  if (who == ZOMBIE) return;
  show(process_vm_readv(id, &local, 1, &remote, 1, 0), format, "process_vm_readv", name);
  show(syscall(SYS_kcmp, ids[SELF], id, KCMP_FILE, file, file), format, "kcmp", name);
}

static void name_thread(int who) {
  if (who == ZERO) return;
  show(kill(ids[who], 0), "kill(%s, 0)", names[who]);
  if (who == ZOMBIE) return;
  show(syscall(SYS_tgkill, ids[SELF], ids[who], 0), "tgkill(self, %s, 0)", names[who]);
  struct sigevent event = {.sigev_notify = SIGEV_THREAD_ID, .sigev_signo = SIGUSR1, ._sigev_un._tid = ids[who]};
  int timer = 0;
  if (show(syscall(SYS_timer_create, CLOCK_MONOTONIC, &event, &timer), "timer_create(%s)", names[who]) == 0)
    syscall(SYS_timer_delete, timer);
}

static void read_ids(void) {
  struct flock lock = {.l_type = F_WRLCK};
  show(fcntl(file, PICK(F_GETLK, F_OFD_GETLK), &lock), "get lock");
  show_id(lock.l_pid);
  struct ucred peer = {0};
  show(getsockopt(pair[0], SOL_SOCKET, SO_PEERCRED, &peer, &(socklen_t){sizeof peer}), "SO_PEERCRED");
  show_id(peer.pid);
  show_id(getpgid(ids[CHILD]));
  struct shmid_ds status = {0};
  int segment = shmget(IPC_PRIVATE, 1, 0600);
  show(shmctl(segment, IPC_STAT, &status), "shmctl");
  shmctl(segment, IPC_RMID, NULL);
  show_id(status.shm_cpid);
}

// A child signals this process while it waits: with kill, with tgkill, or by writing to a socket that this process
// owns.
static void await_signal(void) {
  int ends[2], way = below(3);
  sigset_t set;
  sigemptyset(&set);
  sigaddset(&set, SIGIO);
  sigprocmask(SIG_BLOCK, &set, NULL);
  socketpair(AF_UNIX, SOCK_STREAM, 0, ends);
  fcntl(ends[0], F_SETOWN, ids[SELF]);
  ioctl(ends[0], FIOASYNC, &(int){1});
  pid_t sender = fork();
  if (sender == 0) {
    usleep(100);
    if (way == 0) kill(ids[SELF], SIGIO);
    if (way == 1) syscall(SYS_tgkill, ids[SELF], ids[SELF], SIGIO);
    if (way == 2 && write(ends[1], "", 1) != 1) abort();
    for (;;) pause();
  }
  siginfo_t info = {0};
  show(sigtimedwait(&set, &info, &(struct timespec){.tv_sec = 60}), "sigtimedwait(way %d)", way);
  show(info.si_pid == sender, "  from the sender");
  ioctl(ends[0], FIOASYNC, &(int){0});
  kill(sender, SIGKILL);
  waitpid(sender, NULL, 0);
}

// This process adopts a grandchild, which reports its new parent.
static void adopt_orphan(void) {
  int ends[2], status = 0;
  if (pipe(ends) != 0) abort();
  prctl(PR_SET_CHILD_SUBREAPER, 1);
  pid_t parent = fork();
  if (parent == 0) {
    setpgid(0, 0);
    close(ends[1]);
    if (fork() == 0) _exit(poll(&(struct pollfd){ends[0], POLLIN, 0}, 1, -1) == 1 && getppid() == ids[SELF]);
    _exit(0);
  }
  waitpid(parent, NULL, 0);
  close(ends[1]);
  show(waitpid(-parent, &status, 0) > 0 && WEXITSTATUS(status) == 1, "orphan is adopted");
}

static pid_t start_zombie(void) {
  pid_t pid = fork();
  if (pid == 0) _exit(0);
  waitid(P_PID, pid, &(siginfo_t){0}, WEXITED | WNOWAIT);
  return pid;
}

void run_ids(void) {
  ids[SELF] = getpid();
  ids[OUTSIDER] = outsider;
  file = open("lock", O_RDWR | O_CREAT, 0600);
  socketpair(AF_UNIX, SOCK_STREAM, 0, pair);
  ids[CHILD] = fork();
  if (ids[CHILD] == 0) {
    prctl(PR_SET_PDEATHSIG, SIGKILL);
    setpgid(0, 0);
    fcntl(file, F_SETLK, &(struct flock){.l_type = F_WRLCK});
    if (write(pair[1], "", 1) != 1) abort();
    for (;;) pause();
  }
  if (read(pair[0], received, 1) != 1) abort();
  ids[ZOMBIE] = start_zombie();
  ids[REAPED] = waitpid(start_zombie(), NULL, 0);
  for (int calls = 2 + below(6); calls > 0; calls--) {
    int choice = below(20), who = below(ID_COUNT);
    if (choice < 6)
      set_owner(who);
    else if (choice < 11)
      query(who);
    else if (choice < 14)
      name_thread(who);
    else if (choice < 16)
      read_ids();
    else if (choice < 19)
      await_signal();
    else
      adopt_orphan();
  }
  kill(ids[CHILD], SIGKILL);
  waitpid(ids[CHILD], NULL, 0);
  waitpid(ids[ZOMBIE], NULL, 0);
}
