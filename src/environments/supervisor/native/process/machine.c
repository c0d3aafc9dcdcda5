// The machine that the program sees: one CPU, a fixed amount of memory, and no statistics or caches of earlier runs.
#include "process.h"

#include <errno.h>
#include <stdio.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/resource.h>
#include <sys/stat.h>
#include <sys/syscall.h>
#include <sys/sysinfo.h>
#include <sys/times.h>
#include <unistd.h>

#define MEMORY_BYTES ((unsigned long)4 << 30)

static const struct {
  const char *path;
  const char *content;
} fixed_files[] = {
    {"/proc/cpuinfo", "processor\t: 0\nmodel name\t: virtual\ncpu MHz\t\t: 1000.000\n\n"},
    {"/proc/loadavg", "0.00 0.00 0.00 1/1 1\n"},
    {"/proc/meminfo", "MemTotal: 4194304 kB\nMemFree: 4194304 kB\nMemAvailable: 4194304 kB\n"},
    {"/proc/self/stat",
     "1 (node) R 1 1 1 0 -1 0 0 0 0 0 0 0 0 0 20 0 1 0 0 67108864 16384 0 0 0 0 0 0 0 0 0 0 0 0 0 17 "
     "0 0 0 0 0 0 0 0 0 0 0 0 0 0\n"},
    {"/proc/self/statm", "16384 16384 0 0 0 0 0\n"},
    {"/proc/stat", "cpu  0 0 0 0 0 0 0 0 0 0\ncpu0 0 0 0 0 0 0 0 0 0 0\nbtime 1735688600\n"},
    {"/proc/uptime", "1000.00 0.00\n"},
    {"/sys/devices/system/cpu/online", "0\n"},
    {"/sys/devices/system/cpu/possible", "0\n"},
};

// Files in /proc and /sys that the supervisor does not replace appear not to exist, unless their path starts with one
// of these prefixes.
static const char *const visible_prefixes[] = {"/proc/self/cmdline", "/proc/self/cwd", "/proc/self/environ",
                                               "/proc/self/exe",     "/proc/self/fd",  "/proc/self/maps"};

static bool starts_with(const char *text, const char *prefix) { return strncmp(text, prefix, strlen(prefix)) == 0; }

static bool is_hidden(const char *path) {
  // Hide the file through which the JVM shares statistics, because the file is named after the JVM's pid.
  if (strstr(path, "/hsperfdata_") != NULL) return true;
  // Hide the bytecode cache of the user's Python modules, because its content depends on earlier runs outside the
  // simulation.
  if (strstr(path, "/__pycache__/") != NULL) return strstr(path, "/lib/") == NULL && strstr(path, "/lib64/") == NULL;
  for (size_t i = 0; i < COUNT(visible_prefixes); i++)
    if (starts_with(path, visible_prefixes[i])) return false;
  return starts_with(path, "/proc/") || starts_with(path, "/sys/") || strcmp(path, "/dev/tty") == 0;
}

static void open_fixed_file(Thread *thread, int path_index, const char *content) {
  int file = memfd_create("fixed", MFD_CLOEXEC);
  if (file < 0 || write(file, content, strlen(content)) < 0) fail("memfd_create");
  char path[64] = {0};
  snprintf(path, sizeof path, "/proc/%d/fd/%d", getpid(), file);
  call_return(thread, call_with(thread, path_index, vdso_share(thread, path, sizeof path)));
  close(file);
}

// Handles open and openat.
void on_open(Thread *thread) {
  int path_index = call_number(thread) == SYS_openat ? 1 : 0;
  char path[512];
  if (!memory_read_string(thread, argument(thread, path_index), path, sizeof path)) return;
  for (size_t i = 0; i < COUNT(fixed_files); i++) {
    if (strcmp(path, fixed_files[i].path) != 0) continue;
    open_fixed_file(thread, path_index, fixed_files[i].content);
    return;
  }
  // A listing of /proc would reveal the real ids of all processes on the machine.
  if (network_is_enabled() && (strcmp(path, "/proc") == 0 || strcmp(path, "/proc/") == 0))
    unsupported("it lists the processes in /proc, as ps does, which the supervisor does not emulate");
  const char *content = network_fixed_file(path);
  if (content != NULL)
    open_fixed_file(thread, path_index, content);
  else if (!root_check_pid1(path) && is_hidden(path))
    call_return(thread, -ENOENT);
}

void on_mkdir(Thread *thread) {
  char path[512];
  if (memory_read_string(thread, argument(thread, 0), path, sizeof path) && is_hidden(path))
    call_return(thread, -EACCES);
}

void on_sched_getaffinity(Thread *thread) {
  const uint64_t first_cpu = 1;
  if (argument(thread, 1) < sizeof first_cpu)
    call_return(thread, -EINVAL);
  else
    call_return_bytes(thread, sizeof first_cpu, argument(thread, 2), &first_cpu, sizeof first_cpu);
}

void on_getcpu(Thread *thread) {
  const unsigned zero = 0;
  for (int index = 0; index < 2; index++)
    if (argument(thread, index) != 0) memory_write(thread, argument(thread, index), &zero, sizeof zero);
  call_return(thread, 0);
}

void on_getrusage(Thread *thread) {
  const struct rusage usage = {0};
  call_return_bytes(thread, 0, argument(thread, 1), &usage, sizeof usage);
}

void on_times(Thread *thread) {
  const struct tms usage = {0};
  const Time tick = 10 * MILLISECOND;
  call_return_bytes(thread, clock_now() / tick, argument(thread, 0), &usage,
                    argument(thread, 0) != 0 ? sizeof usage : 0);
}

void on_sysinfo(Thread *thread) {
  static struct sysinfo info = {.totalram = MEMORY_BYTES, .freeram = MEMORY_BYTES, .procs = 1, .mem_unit = 1};
  info.uptime = clock_now() / SECOND;
  call_return_bytes(thread, 0, argument(thread, 0), &info, sizeof info);
}

// Handles access, readlink and their variants.
void on_image_lookup(Thread *thread) {
  int index = call_number(thread) == SYS_access || call_number(thread) == SYS_readlink ? 0 : 1;
  char path[512];
  if (memory_read_string(thread, argument(thread, index), path, sizeof path)) root_check_pid1(path);
}
