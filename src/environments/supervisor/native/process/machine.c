// The machine that the program sees: one CPU, a fixed amount of memory, and no statistics or caches of earlier runs.
#include "process.h"

#include <errno.h>
#include <stdio.h>
#include <string.h>
#include <sys/resource.h>
#include <sys/sysinfo.h>
#include <sys/times.h>

#define MEMORY_BYTES ((unsigned long)4 << 30)

static const struct {
  const char *path;
  const char *content;
} fixed_files[] = {
    {"/proc/cpuinfo", "processor\t: 0\nmodel name\t: virtual\ncpu MHz\t\t: 1000.000\n\n"},
    {"/proc/loadavg", "0.00 0.00 0.00 1/1 1\n"},
    {"/proc/meminfo", "MemTotal: 4194304 kB\nMemFree: 4194304 kB\nMemAvailable: 4194304 kB\n"},
    {"/proc/stat", "cpu  0 0 0 0 0 0 0 0 0 0\ncpu0 0 0 0 0 0 0 0 0 0 0\nbtime 1735688600\n"},
    {"/sys/devices/system/cpu/online", "0\n"},
    {"/sys/devices/system/cpu/possible", "0\n"},
};

static bool starts_with(const char *text, const char *prefix) { return strncmp(text, prefix, strlen(prefix)) == 0; }

bool machine_hides(const char *path) {
  // Hide the file through which the JVM shares statistics, because the file is named after the JVM's pid.
  if (strstr(path, "/hsperfdata_") != NULL) return true;
  // Hide the bytecode cache of the user's Python modules, because its content depends on earlier runs outside the
  // simulation.
  if (strstr(path, "/__pycache__/") != NULL) return strstr(path, "/lib/") == NULL && strstr(path, "/lib64/") == NULL;
  return starts_with(path, "/proc/") || starts_with(path, "/sys/") || strcmp(path, "/dev/tty") == 0;
}

const char *machine_fixed_file(const char *path) {
  static char uptime[48];
  if (strcmp(path, "/proc/uptime") == 0) {
    snprintf(uptime, sizeof uptime, "%.2f 0.00\n", (double)clock_now() / SECOND);
    return uptime;
  }
  for (size_t i = 0; i < COUNT(fixed_files); i++)
    if (strcmp(path, fixed_files[i].path) == 0) return fixed_files[i].content;
  return network_fixed_file(path);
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
