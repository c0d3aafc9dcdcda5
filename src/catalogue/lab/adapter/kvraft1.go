// The key-value service since 2025, whose Put succeeds only if it names the key's current version.

package main

import (
	"strconv"

	kvraft "lab/kvraft1"
	"lab/kvsrv1/rpc"
	"lab/labrpc"
	tester "lab/tester1"
)

func startServer(peers []*labrpc.ClientEnd) {
	for _, service := range kvraft.StartKVServer(peers, 0, me, persister, maxRaftState()) {
		addService(service)
	}
	go startClerks()
}

// makeClerk serves lin-kv. A write or cas is a Get, followed by a Put with the version that the Get returned.
func makeClerk(call caller) func(message) body {
	servers, nodeOf := make([]string, len(nodes)), map[string]string{}
	for index, node := range nodes {
		servers[index] = tester.ServerName(0, index)
		nodeOf[servers[index]] = node
	}
	client := kvraft.MakeClerk(&tester.Clnt{HarnessCall: func(server, method string, args, reply interface{}) bool {
		node, exists := nodeOf[server]
		return exists && call(node, method, args, reply)
	}}, servers)
	return func(m message) body {
		kind, key := m.text("type"), "k"+string(m.Body["key"])
		value, version, err := client.Get(key)
		switch {
		case err == rpc.ErrNoKey && kind == "write":
			return putReply(kind, client.Put(key, string(m.Body["value"]), 0))
		case err == rpc.ErrNoKey:
			return failure(keyDoesNotExist, string(err))
		case err != rpc.OK:
			return failure(unavailable, "Get returned "+string(err))
		case kind == "read":
			number, err := strconv.Atoi(value)
			if err != nil {
				fail("Get(%q) returned OK and %q, which no Put wrote", key, value)
			}
			return body{{"type", "read_ok"}, {"value", number}}
		case kind == "write":
			return putReply(kind, client.Put(key, string(m.Body["value"]), version))
		case value != string(m.Body["from"]):
			// A Put of an outdated version must have no effect.
			if client.Put(key, string(m.Body["to"]), version-1) == rpc.OK {
				fail("Put(%q) of version %d returned OK, after Get had returned version %d", key, version-1, version)
			}
			return failure(preconditionFailed, "Get returned "+value)
		}
		return putReply(kind, client.Put(key, string(m.Body["to"]), version))
	}
}

func putReply(kind string, err rpc.Err) body {
	switch err {
	case rpc.OK:
		return body{{"type", kind + "_ok"}}
	case rpc.ErrVersion, rpc.ErrNoKey:
		return failure(conflict, "Put returned "+string(err))
	}
	return failure(indeterminate, "Put returned "+string(err))
}
