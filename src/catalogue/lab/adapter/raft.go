// The service of the workload raft. Its state is the list of applied commands.

package main

import (
	"encoding/json"
	"fmt"
	"reflect"
	"strconv"
	"sync"

	"lab/labrpc"
)

var (
	peer interface {
		Start(command interface{}) (index, term int, isLeader bool)
	}
	// applied has the command of index i at i-1. Only the goroutine that reads applyCh uses it.
	applied []string
	// lastApplied is less than len(applied) after a snapshot has rolled the state back.
	lastApplied int
	// reported is the highest index that each client has received.
	reported = map[string]int{}

	waitingMu sync.Mutex
	// waiting has the open requests by command.
	waiting = map[string][]message{}
)

func startServer(peers []*labrpc.ClientEnd) {
	if hasSnapshots && len(savedSnapshot) > 0 {
		install(decodeSnapshot(savedSnapshot))
	}
	// ApplyMsg's package and fields depend on the year.
	constructor := reflect.ValueOf(makeRaft)
	applyCh := reflect.MakeChan(reflect.ChanOf(reflect.BothDir, constructor.Type().In(3).Elem()), 0)
	go func() {
		for m, isOpen := applyCh.Recv(); isOpen; m, isOpen = applyCh.Recv() {
			get := m.FieldByName
			if hasSnapshots && get("SnapshotValid").Bool() {
				applySnapshot(get)
			} else if get("CommandValid").Bool() {
				applyCommand(int(get("CommandIndex").Int()), formatCommand(get("Command").Interface()))
			}
		}
	}()
	args := []reflect.Value{reflect.ValueOf(peers), reflect.ValueOf(me), reflect.ValueOf(persister), applyCh}
	reflect.ValueOf(&peer).Elem().Set(constructor.Call(args)[0])
	addService(peer)
}

// serveRequest passes a command to Start, here or else on the likely leader. The client gets its reply once this node
// has applied the command, so that the commands of followers are checked too.
func serveRequest(m message) {
	command := m.number("command")
	if m.text("type") == "forward" {
		peer.Start(command)
		return
	}
	waitingMu.Lock()
	waiting[strconv.Itoa(command)] = append(waiting[strconv.Itoa(command)], m)
	waitingMu.Unlock()
	if _, _, isLeader := peer.Start(command); isLeader {
		return
	}
	if leader, isKnown := lastCaller.Load().(string); isKnown {
		send(leader, body{{"type", "forward"}, {"command", command}})
	} else {
		m.reply(failure(unavailable, "no known leader"))
	}
}

// formatCommand shows only the type of a command that Raft added itself, such as a no-op. Its copies may differ, because
// labgob drops private fields.
func formatCommand(command interface{}) string {
	if number, isNumber := command.(int); isNumber {
		return strconv.Itoa(number)
	}
	if value := reflect.Indirect(reflect.ValueOf(command)); value.IsValid() {
		return fmt.Sprintf("a %s", value.Type())
	}
	return "nil"
}

func applyCommand(index int, command string) {
	interval := option("snapshot-interval")
	takesSnapshots := hasSnapshots && interval > 0
	if index > lastApplied+1 || (index <= lastApplied && takesSnapshots && rejectsRepeats) {
		fail("applyCh delivered index %d, but the next index is %d", index, lastApplied+1)
	}
	if index < 1 {
		return
	}
	record(index, command, "applyCh delivered")
	if index <= lastApplied {
		return
	}
	lastApplied = index
	logf("applied %s at index %d", command, index)
	answer(index)
	if takesSnapshots && index%interval == 0 {
		takeSnapshot()
	}
}

func takeSnapshot() {
	select {
	case <-started:
		snapshot, err := json.Marshal(applied[:lastApplied])
		must(err)
		peer.(interface{ Snapshot(int, []byte) }).Snapshot(lastApplied, snapshot)
	default: // Make is still running.
	}
}

func applySnapshot(get func(field string) reflect.Value) {
	index, snapshot := int(get("SnapshotIndex").Int()), get("Snapshot").Bytes()
	if asksBeforeInstall {
		<-started
		asked := peer.(interface{ CondInstallSnapshot(int, int, []byte) bool })
		if !asked.CondInstallSnapshot(int(get("SnapshotTerm").Int()), index, snapshot) {
			return
		}
	}
	commands := decodeSnapshot(snapshot)
	if len(commands) != index {
		fail("applyCh delivered a snapshot with SnapshotIndex %d, but its data ends at index %d", index, len(commands))
	}
	install(commands)
	logf("installed a snapshot up to index %d", index)
}

func decodeSnapshot(snapshot []byte) (commands []string) {
	if len(snapshot) > 0 && json.Unmarshal(snapshot, &commands) != nil {
		fail("Raft saved or delivered a snapshot that was never passed to Snapshot")
	}
	return commands
}

func install(commands []string) {
	for position, command := range commands {
		record(position+1, command, "a snapshot has")
		if position >= lastApplied {
			answer(position + 1)
		}
	}
	lastApplied = len(commands)
}

func record(index int, command, origin string) {
	if index > len(applied) {
		applied = append(applied, command)
	} else if applied[index-1] != command {
		fail("%s applied %s at index %d, but %s %s there", nodes[me], applied[index-1], index, origin, command)
	}
}

// answer replies to the clients that wait for the command at index, with the commands that they have not received yet.
func answer(index int) {
	waitingMu.Lock()
	requests := waiting[applied[index-1]]
	delete(waiting, applied[index-1])
	waitingMu.Unlock()
	for _, request := range requests {
		from := reported[request.Src]
		if from >= index {
			from = index - 1
		}
		reported[request.Src] = index
		request.reply(body{{"type", "submit_ok"}, {"index", index}, {"applied", applied[from:index]}})
	}
}
