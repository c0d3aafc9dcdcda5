// The key-value service until 2024, with Get, Put and Append.

package main

import (
	"math/rand"

	kvraft "lab/kvraft"
	"lab/labrpc"
)

func startServer(peers []*labrpc.ClientEnd) {
	server := kvraft.StartKVServer(peers, me, persister, maxRaftState())
	addService(server)
	addService(kvraft.HarnessRaft(server))
	go startClerks()
}

func makeClerk(call caller) func(message) body {
	var servers []*labrpc.ClientEnd
	// The course's tests shuffle a clerk's servers too.
	for _, index := range rand.Perm(len(nodes)) {
		node := nodes[index]
		servers = append(servers, &labrpc.ClientEnd{HarnessCall: func(method string, args, reply interface{}) bool {
			return call(node, method, args, reply)
		}})
	}
	client := kvraft.MakeClerk(servers)
	return func(m message) body {
		kind, key := m.text("type"), m.text("key")
		switch kind {
		case "get":
			return body{{"type", "get_ok"}, {"value", client.Get(key)}}
		case "put":
			client.Put(key, m.text("value"))
		default:
			client.Append(key, m.text("value"))
		}
		return body{{"type", kind + "_ok"}}
	}
}
