// The users, groups and capabilities of a server in an image.
//
// Entry points often start as root, call chown and switch to another user. An unprivileged user namespace has only one
// user, so the supervisor emulates these calls. For the kernel, every process stays root and may access every file.
#include "process.h"

#include <errno.h>
#include <stdlib.h>
#include <sys/prctl.h>
#include <sys/syscall.h>

#define UNCHANGED UINT32_MAX

static Credentials initial;

void credentials_receive(char *settings) {
  uint32_t user = strtoul(settings, &settings, 10);
  uint32_t group = strtoul(settings, &settings, 10);
  initial = (Credentials){{user, user, user}, {group, group, group}};
}

Credentials credentials_initial(void) { return initial; }

// Returns the user ids or the group ids, whichever the current call concerns.
static IdSet *find_ids(const Thread *thread) {
  switch (call_number(thread)) {
  case SYS_getgid:
  case SYS_getegid:
  case SYS_getresgid:
  case SYS_setgid:
  case SYS_setregid:
  case SYS_setresgid:
    return &thread->process->credentials.group;
  default:
    return &thread->process->credentials.user;
  }
}

void on_get_real_id(Thread *thread) { call_return(thread, find_ids(thread)->real); }

void on_get_effective_id(Thread *thread) { call_return(thread, find_ids(thread)->effective); }

void on_get_all_ids(Thread *thread) {
  const IdSet *ids = find_ids(thread);
  bool written = memory_write(thread, argument(thread, 0), &ids->real, sizeof ids->real) &&
                 memory_write(thread, argument(thread, 1), &ids->effective, sizeof ids->effective);
  call_return_bytes(thread, written ? 0 : -EFAULT, argument(thread, 2), &ids->saved, sizeof ids->saved);
}

static bool is_privileged(const Thread *thread) {
  const Process *process = thread->process;
  return process->credentials.user.effective == 0 || process->keeps_capabilities;
}

static bool has_id(const IdSet *ids, uint32_t id) {
  return id == UNCHANGED || id == ids->real || id == ids->effective || id == ids->saved;
}

static void change_ids(Thread *thread, IdSet wanted) {
  IdSet *ids = find_ids(thread);
  bool is_allowed =
      is_privileged(thread) || (has_id(ids, wanted.real) && has_id(ids, wanted.effective) && has_id(ids, wanted.saved));
  call_return(thread, is_allowed ? 0 : -EPERM);
  if (!is_allowed) return;
  if (wanted.real != UNCHANGED) ids->real = wanted.real;
  if (wanted.effective != UNCHANGED) ids->effective = wanted.effective;
  if (wanted.saved != UNCHANGED) ids->saved = wanted.saved;
}

void on_set_id(Thread *thread) {
  uint32_t id = argument(thread, 0);
  change_ids(thread, is_privileged(thread) ? (IdSet){id, id, id} : (IdSet){UNCHANGED, id, UNCHANGED});
}

void on_set_two_ids(Thread *thread) {
  const IdSet *ids = find_ids(thread);
  IdSet wanted = {argument(thread, 0), argument(thread, 1), UNCHANGED};
  if (wanted.real != UNCHANGED || (wanted.effective != UNCHANGED && wanted.effective != ids->real))
    wanted.saved = wanted.effective == UNCHANGED ? ids->effective : wanted.effective;
  change_ids(thread, wanted);
}

void on_set_all_ids(Thread *thread) {
  change_ids(thread, (IdSet){argument(thread, 0), argument(thread, 1), argument(thread, 2)});
}

// Handles chown and its variants. The kernel looks up the file, but leaves its owner unchanged.
void on_chown(Thread *thread) {
  int user = call_number(thread) == SYS_fchownat ? 2 : 1;
  uint64_t arguments[6];
  for (int i = 0; i < 6; i++) arguments[i] = i == user || i == user + 1 ? UNCHANGED : argument(thread, i);
  call_return(thread, call_inject(thread, call_number(thread), arguments));
}

void on_capget(Thread *thread) {
  struct __user_cap_header_struct header = {0};
  memory_read(thread, argument(thread, 0), &header, sizeof header);
  // The kernel answers probes for the version.
  if (header.version != _LINUX_CAPABILITY_VERSION_3 || argument(thread, 1) == 0) {
    on_capabilities(thread);
    return;
  }
  const Thread *target = header.pid == 0 ? thread : id_find_thread(header.pid);
  if (target == NULL) {
    call_return(thread, -ESRCH);
    return;
  }
  uint32_t set = is_privileged(target) ? CAPABILITIES : 0;
  const struct __user_cap_data_struct sets[_LINUX_CAPABILITY_U32S_3] = {{set, set, 0}};
  call_return_bytes(thread, 0, argument(thread, 1), sets, sizeof sets);
}

// Skips the operations that would change the real capabilities.
void on_prctl(Thread *thread) {
  int operation = (int)argument(thread, 0);
  if (operation == PR_SET_KEEPCAPS) thread->process->keeps_capabilities = argument(thread, 1) && is_privileged(thread);
  if (operation == PR_CAPBSET_DROP || operation == PR_SET_SECUREBITS || operation == PR_CAP_AMBIENT)
    call_return(thread, 0);
}
