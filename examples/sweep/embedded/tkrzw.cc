// Tkrzw's HashDBM with the "Settings for Higher Durability" of its manual.
#include <tkrzw_dbm_hash.h>

#include <mutex>

#include "server.h"

using namespace tkrzw;

static HashDBM db;
static HashDBM::TuningParameters params;
// A write is visible before it is synced, so reads must wait for the sync.
static std::mutex lock;

static void check(const Status &status) {
  if (status != Status::SUCCESS) throw std::runtime_error(ToString(status));
}

void start(const string &folder) {
  params.update_mode = HashDBM::UPDATE_APPENDING;
  params.restore_mode = HashDBM::RESTORE_SYNC | HashDBM::RESTORE_NO_SHORTCUTS | HashDBM::RESTORE_WITH_HARDSYNC;
  params.num_buckets = 1000;
  check(db.OpenAdvanced(folder + "/db", true, File::OPEN_SYNC_HARD, params));
}

string get(const string &key) {
  std::lock_guard guard(lock);
  string value;
  Status status = db.Get(key, &value);
  if (status == Status::NOT_FOUND_ERROR) return "null";
  check(status);
  return value;
}

void put(const string &key, const string &value) {
  std::lock_guard guard(lock);
  Status status = db.Set(key, value);
  if (status == Status::SUCCESS) status = db.Synchronize(true);
  if (status == Status::SUCCESS) return;
  // Only a restart rolls back to the last sync.
  fprintf(stderr, "%s\n", ToString(status).c_str());
  _exit(1);
}

void compact() {
  std::lock_guard guard(lock);
  check(db.RebuildAdvanced(params, /*skip_broken_records=*/false, /*sync_hard=*/true));
}

void stop() { check(db.Close()); }
