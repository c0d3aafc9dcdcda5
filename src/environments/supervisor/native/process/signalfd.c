// Descriptors from which a process reads its signals.
//
// The kernel reports a signalfd as ready only to the process that has the signal, so the supervisor could not poll it.
// The program gets an eventfd instead, which the supervisor makes ready. It works only in the process that created it.
#include "process.h"

#include <errno.h>
#include <sys/signalfd.h>
#include <sys/syscall.h>
#include <time.h>

// Handles signalfd and signalfd4.
void on_signalfd(Thread *thread) {
  uint64_t signals = 0;
  if (!memory_read(thread, argument(thread, 1), &signals, sizeof signals)) return;
  int number = (int)argument(thread, 0);
  // signalfd4 and eventfd2 use the same flag values.
  uint64_t flags = call_number(thread) == SYS_signalfd4 ? argument(thread, 3) : 0;
  if (number == -1) number = (int)call_inject(thread, SYS_eventfd2, (const uint64_t[6]){0, flags});
  if (descriptor_find(thread, number).kind == DESCRIPTOR_EVENT) {
    thread->process->descriptors[number].signals = signals;
    signalfd_update(thread->process, thread->tid);
  } else if (number >= 0) {
    number = -EINVAL;
  }
  call_return(thread, number);
}

// Removes one of these signals from the pending ones. Returns false if there is none.
static bool take_signal(Thread *thread, uint64_t signals, struct signalfd_siginfo *record) {
  typedef struct {
    uint64_t signals;
    struct timespec timeout;
    siginfo_t info;
  } Wait;
  Address wait = vdso_share(thread, &(Wait){.signals = signals}, sizeof(Wait));
  const uint64_t arguments[6] = {wait, wait + offsetof(Wait, info), wait + offsetof(Wait, timeout), sizeof signals};
  siginfo_t info;
  if (call_inject(thread, SYS_rt_sigtimedwait, arguments) < 0 || !memory_read(thread, arguments[1], &info, sizeof info))
    return false;
  signal_translate(thread, &info);
  *record = (struct signalfd_siginfo){.ssi_signo = info.si_signo, .ssi_code = info.si_code};
  if (info.si_code == SI_TIMER) {
    record->ssi_tid = info.si_timerid;
    record->ssi_int = info.si_value.sival_int;
    record->ssi_ptr = (Address)info.si_value.sival_ptr;
  } else {
    record->ssi_pid = info.si_pid;
    record->ssi_uid = info.si_uid;
    record->ssi_status = info.si_status;
  }
  return true;
}

bool signalfd_read(Thread *thread, uint64_t signals) {
  struct signalfd_siginfo record;
  if (call_number(thread) != SYS_read) unsupported("it reads a signalfd with readv");
  if (argument(thread, 2) < sizeof record) {
    call_return(thread, -EINVAL);
    return true;
  }
  size_t length = 0;
  while (length + sizeof record <= argument(thread, 2) && (signals_pending(thread->tid) & signals) != 0 &&
         take_signal(thread, signals, &record)) {
    memory_write(thread, argument(thread, 1) + length, &record, sizeof record);
    length += sizeof record;
  }
  signalfd_update(thread->process, thread->tid);
  if (length > 0) call_return(thread, (long)length);
  return length > 0;
}
