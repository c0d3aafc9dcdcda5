#!/usr/bin/env python3
"""A node for the workload "broadcast" that tolerates partitions and message loss.

A node passes each new value on to its neighbors, and retransmits it until they acknowledge it.

    harness test --bin ./broadcast.py --workload broadcast --nemesis partition
"""
import json
import sys
import threading
import time

RETRANSMIT_SECONDS = 0.5


class Node:
    def __init__(self):
        self.lock = threading.Lock()  # Guards the fields below and stdout.
        self.id = None
        self.values = set()
        self.unacknowledged = {}  # For each neighbor, the values that it may still lack.

    def send(self, dest, body):
        # Without the flush, the message would stay in Python's buffer.
        print(json.dumps({"src": self.id, "dest": dest, "body": body}), flush=True)

    def gossip(self, neighbor, values):
        if values:
            self.send(neighbor, {"type": "gossip", "messages": sorted(values)})

    def learn(self, values, source):
        new = set(values) - self.values
        self.values |= new
        for neighbor, pending in self.unacknowledged.items():
            if neighbor != source:
                pending |= new
                self.gossip(neighbor, new)

    def handle(self, src, body):
        def reply(**fields):
            self.send(src, {**fields, "in_reply_to": body["msg_id"]})

        kind = body["type"]
        if kind == "init":
            self.id = body["node_id"]
            reply(type="init_ok")
        elif kind == "topology":
            # Gossip from other nodes may have arrived before the topology.
            self.unacknowledged = {neighbor: set(self.values) for neighbor in body["topology"][self.id]}
            print("neighbors:", *self.unacknowledged, file=sys.stderr)
            reply(type="topology_ok")
        elif kind == "broadcast":
            self.learn([body["message"]], src)
            reply(type="broadcast_ok")
        elif kind == "read":
            reply(type="read_ok", messages=sorted(self.values))
        elif kind == "gossip":
            self.learn(body["messages"], src)
            self.send(src, {"type": "gossip_ok", "messages": body["messages"]})
        elif kind == "gossip_ok":
            self.unacknowledged.get(src, set()).difference_update(body["messages"])
        else:
            reply(type="error", code=10, text=f"{kind} is not supported")

    def retransmit_forever(self):
        while True:
            time.sleep(RETRANSMIT_SECONDS)
            with self.lock:
                for neighbor, pending in self.unacknowledged.items():
                    self.gossip(neighbor, pending)

    def run(self):
        threading.Thread(target=self.retransmit_forever, daemon=True).start()
        for line in sys.stdin:
            message = json.loads(line)
            with self.lock:
                self.handle(message["src"], message["body"])


if __name__ == "__main__":
    Node().run()
