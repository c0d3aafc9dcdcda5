// Virtual process and thread ids.
//
// The ids are translated here because pid namespaces are often forbidden. They lie above the kernel's largest id, so
// they cannot be mistaken for real ones.
#include "tracing.h"

#include <unistd.h>

enum { REMEMBERED_PROCESSES = 1024, MAX_ZOMBIES = 1000 };

static pid_t next_id;

// The ids of the most recent processes. A dead process keeps its id until its parent has waited for it.
static struct {
  pid_t real;
  pid_t id;
} recent[REMEMBERED_PROCESSES];
static size_t recent_count;

void ids_start(int offset) { next_id = FIRST_ID + offset; }

// Ends the session if the program has too many zombies. Each zombie takes up one of the machine's pids until its parent
// waits for it.
static void limit_zombies(void) {
  static int zombies;
  for (size_t i = 0; i < REMEMBERED_PROCESSES; i++) zombies += read_proc_state(recent[i].real) == 'Z';
  if (zombies > MAX_ZOMBIES)
    unsupported("more than %d of its child processes have exited without being reaped", MAX_ZOMBIES);
}

pid_t id_assign(pid_t real, bool is_process) {
  if (is_process) {
    if (recent_count > 0 && recent_count % REMEMBERED_PROCESSES == 0 && network_is_enabled()) limit_zombies();
    size_t slot = recent_count++ % REMEMBERED_PROCESSES;
    recent[slot].real = real;
    recent[slot].id = next_id;
  }
  return next_id++;
}

pid_t id_to_virtual(pid_t real) {
  for (size_t i = 0; i < thread_count; i++)
    if (threads[i]->tid == real && threads[i]->state != GONE) return threads[i]->id;
  // The kernel reuses real pids, so take the most recent process that had this pid.
  pid_t id = 0;
  for (size_t i = 0; i < REMEMBERED_PROCESSES; i++)
    if (recent[i].real == real && recent[i].id > id) id = recent[i].id;
  return id;
}

Thread *id_find_thread(pid_t id) {
  for (size_t i = 0; i < thread_count; i++)
    if (threads[i]->id == id && threads[i]->state != GONE) return threads[i];
  return NULL;
}

pid_t id_to_last_real(pid_t id) {
  const Thread *thread = id_find_thread(id);
  if (thread != NULL) return thread->tid;
  for (size_t i = 0; i < REMEMBERED_PROCESSES; i++)
    if (recent[i].id == id) return recent[i].real;
  return 0;
}

// Whether the pid of a dead process still belongs to the program: as a zombie, a process group or a session. Otherwise
// the kernel may have given it to any process of the machine.
static bool is_reserved(pid_t real) {
  pid_t parent = read_proc_parent(real);
  for (size_t i = 0; i < thread_count; i++) {
    pid_t pid = threads[i]->process->pid;
    if (threads[i]->state != GONE && threads[i]->tid == pid &&
        (pid == parent || getpgid(pid) == real || getsid(pid) == real))
      return true;
  }
  return false;
}

pid_t id_to_real(pid_t id) {
  pid_t real = id_to_last_real(id);
  return real == 0 || id_find_thread(id) != NULL || (id_to_virtual(real) == id && is_reserved(real)) ? real : 0;
}
