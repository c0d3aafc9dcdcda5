// LevelDB, which syncs each write.
#include <leveldb/db.h>

#include "server.h"

using namespace leveldb;

static DB *db;

static void check(const Status &status) {
  if (!status.ok()) throw std::runtime_error(status.ToString());
}

void start(const string &folder) {
  Options options;
  options.create_if_missing = true;
  check(DB::Open(options, folder + "/db", &db));
}

string get(const string &key) {
  string value;
  Status status = db->Get({}, key, &value);
  if (status.IsNotFound()) return "null";
  check(status);
  return value;
}

void put(const string &key, const string &value) {
  WriteOptions options;
  options.sync = true;
  check(db->Put(options, key, value));
}

void compact() { db->CompactRange(nullptr, nullptr); }

void stop() { delete db; }
