// Seeded random numbers for the program and for the scheduler.
#include "process.h"

#include <errno.h>

static uint64_t program_state;
static uint64_t scheduler_state;

// SplitMix64 (Steele, Lea and Flood, 2014).
static uint64_t next(uint64_t *state) {
  uint64_t value = *state += 0x9e3779b97f4a7c15;
  value = (value ^ value >> 30) * 0xbf58476d1ce4e5b9;
  value = (value ^ value >> 27) * 0x94d049bb133111eb;
  return value ^ value >> 31;
}

void random_start(uint32_t seed) {
  uint64_t state = seed;
  program_state = next(&state);
  scheduler_state = next(&state);
}

size_t random_choice(size_t bound) { return bound == 1 ? 0 : next(&scheduler_state) % bound; }

bool random_fill(const Thread *thread, Address address, size_t length) {
  uint64_t words[512];
  for (size_t done = 0; done < length; done += sizeof words) {
    size_t count = length - done < sizeof words ? length - done : sizeof words;
    for (size_t i = 0; i * sizeof *words < count; i++) words[i] = next(&program_state);
    if (!memory_write(thread, address + done, words, count)) return false;
  }
  return true;
}

void on_getrandom(Thread *thread) {
  size_t length = argument(thread, 1);
  call_return(thread, random_fill(thread, argument(thread, 0), length) ? (long)length : -EFAULT);
}
