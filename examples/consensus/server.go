// A small key-value server on hashicorp/raft. raftkv.mjs describes it to harness.
//
// Clients send one JSON request per line over TCP, and receive one JSON response per line. The server has no request
// timeout: a request waits until the library answers it.
package main

import (
	"encoding/json"
	"errors"
	"flag"
	"fmt"
	"hash/crc32"
	"io"
	"log"
	"net"
	"os"
	"os/signal"
	"path/filepath"
	"runtime"
	"strconv"
	"strings"
	"sync"
	"syscall"
	"time"

	"github.com/hashicorp/raft"
	raftboltdb "github.com/hashicorp/raft-boltdb"
)

type request struct {
	Op    string
	Key   string
	Value string
	From  string // For cas: the expected value.
	Local bool   // For read and members: answer from this node's state, which may be stale.

	Node    raft.ServerID      // For add and remove.
	Address raft.ServerAddress // For add.
	Index   uint64             // For add and remove: the index of the configuration that the change is based on.

	Proposer progress // What the leader had applied when it proposed this request.
}

// progress is the index of the last applied command, and a checksum of all commands up to it.
type progress struct {
	Index    uint64
	Checksum uint32
}

type response struct {
	Result any    `json:"result"`
	Error  string `json:"error,omitempty"`
	// Code is "not-leader" or "refused" if the request definitely had no effect. After any other error, it may have.
	Code   string        `json:"code,omitempty"`
	Leader raft.ServerID `json:"leader,omitempty"`
}

// membership is a committed configuration. Raft.GetConfiguration also returns uncommitted ones, which can be undone.
type membership struct {
	Index uint64          `json:"index"`
	Nodes []raft.ServerID `json:"nodes"`
}

// stateMachine implements raft.FSM and raft.ConfigurationStore. Its exported fields are saved in snapshots.
type stateMachine struct {
	mu      sync.Mutex
	Values  map[string]string
	Members membership
	Applied progress
}

func (m *stateMachine) execute(req request) any {
	m.mu.Lock()
	defer m.mu.Unlock()
	value, exists := m.Values[req.Key]
	switch req.Op {
	case "read":
		if exists {
			return value
		}
	case "write":
		m.Values[req.Key] = req.Value
	case "cas":
		matches := exists && value == req.From
		if matches {
			m.Values[req.Key] = req.Value
		}
		return matches
	case "members":
		return m.Members
	}
	return nil
}

func (m *stateMachine) Apply(entry *raft.Log) any {
	var req request
	check(json.Unmarshal(entry.Data, &req))
	before := m.progress()
	assert("always", "entries are applied in order", entry.Index > before.Index, []uint64{before.Index, entry.Index})
	if req.Proposer.Index == before.Index {
		details := map[string]progress{"own": before, "leader": req.Proposer}
		assert("always", "replicas apply the same entries", req.Proposer == before, details)
	}
	m.mu.Lock()
	m.Applied = progress{entry.Index, crc32.Update(before.Checksum, crc32.IEEETable, entry.Data)}
	m.mu.Unlock()
	return m.execute(req)
}

func (m *stateMachine) progress() progress {
	m.mu.Lock()
	defer m.mu.Unlock()
	return m.Applied
}

func (m *stateMachine) StoreConfiguration(index uint64, configuration raft.Configuration) {
	m.mu.Lock()
	defer m.mu.Unlock()
	m.Members = membership{Index: index}
	for _, server := range configuration.Servers {
		m.Members.Nodes = append(m.Members.Nodes, server.ID)
	}
}

func (m *stateMachine) Snapshot() (raft.FSMSnapshot, error) {
	m.mu.Lock()
	defer m.mu.Unlock()
	data, err := json.Marshal(m)
	return snapshot(data), err
}

func (m *stateMachine) Restore(source io.ReadCloser) error {
	var restored stateMachine
	if err := json.NewDecoder(source).Decode(&restored); err != nil {
		return err
	}
	m.mu.Lock()
	defer m.mu.Unlock()
	assert("sometimes", catchesUp, m.Applied.Index > 0, nil)
	m.Values, m.Members, m.Applied = restored.Values, restored.Members, restored.Applied
	return nil
}

type snapshot []byte

func (s snapshot) Persist(sink raft.SnapshotSink) error {
	if _, err := sink.Write(s); err != nil {
		sink.Cancel()
		return err
	}
	return sink.Close()
}

func (snapshot) Release() {}

type server struct {
	raft  *raft.Raft
	state *stateMachine
}

// serve answers the requests of one connection, one at a time.
func (s *server) serve(conn net.Conn) {
	defer conn.Close()
	decoder, encoder := json.NewDecoder(conn), json.NewEncoder(conn)
	for {
		var req request
		if decoder.Decode(&req) != nil || encoder.Encode(s.respond(req)) != nil {
			return
		}
	}
}

func (s *server) respond(req request) response {
	result, err := s.handle(req)
	assert("sometimes", isDeposed, err == raft.ErrLeadershipLost, nil)
	switch err {
	case nil:
		return response{Result: result}
	case raft.ErrNotLeader:
		return response{Error: err.Error(), Code: "not-leader", Leader: s.leader()}
	case raft.ErrLeadershipTransferInProgress, raft.ErrEnqueueTimeout:
		return response{Error: err.Error(), Code: "refused"}
	default:
		// This includes ErrLeadershipLost: the entry is in the log, and the next leader may commit it.
		return response{Error: err.Error()}
	}
}

func (s *server) handle(req request) (any, error) {
	if req.Local && (req.Op == "read" || req.Op == "members") {
		return s.state.execute(req), nil
	}
	switch req.Op {
	case "read", "write", "cas", "members":
		// Reads go through the log too, which makes them linearizable.
		req.Proposer = s.state.progress()
		command, err := json.Marshal(req)
		check(err)
		future := s.raft.Apply(command, 0)
		if err := future.Error(); err != nil {
			return nil, err
		}
		return future.Response(), nil
	case "add":
		return nil, s.raft.AddVoter(req.Node, req.Address, req.Index, 0).Error()
	case "remove":
		return nil, s.raft.RemoveServer(req.Node, req.Index, 0).Error()
	case "transfer":
		return nil, s.raft.LeadershipTransfer().Error()
	case "snapshot":
		return nil, s.raft.Snapshot().Error()
	case "status":
		stats := s.raft.Stats()
		term, err := strconv.Atoi(stats["term"])
		// Stats is not atomic. Check the state again, so that a deposed leader does not claim its successor's term.
		isLeader := stats["state"] == "Leader" && s.raft.State() == raft.Leader
		return map[string]any{"leader": isLeader, "term": term}, err
	}
	return nil, fmt.Errorf("unknown operation %q", req.Op)
}

// leader returns the ID of the leader, or "" if this node does not know it.
func (s *server) leader() raft.ServerID {
	address := s.raft.Leader()
	for _, member := range s.raft.GetConfiguration().Configuration().Servers {
		if member.Address == address {
			return member.ID
		}
	}
	return ""
}

// start opens the node's files and starts Raft. If peers is empty, the node waits for a leader to contact it.
func start(config *raft.Config, dir, address, peers string) *server {
	store, err := raftboltdb.NewBoltStore(filepath.Join(dir, "raft.db"))
	check(err)
	logs, err := raft.NewLogCache(512, store)
	check(err)
	snapshots, err := raft.NewFileSnapshotStore(dir, 2, os.Stderr)
	check(err)
	// Neither store syncs the folder, so a power loss could remove the files that they have just created.
	folder, err := os.Open(dir)
	check(err)
	defer folder.Close()
	check(folder.Sync())
	transport, err := raft.NewTCPTransport(address, nil, 3, time.Second, os.Stderr)
	check(err)

	if peers != "" {
		var initial raft.Configuration
		for _, peer := range strings.Split(peers, ",") {
			id, addr, _ := strings.Cut(peer, "=")
			initial.Servers = append(initial.Servers, raft.Server{ID: raft.ServerID(id), Address: raft.ServerAddress(addr)})
		}
		// After a restart, the node already has a configuration.
		err := raft.BootstrapCluster(config, logs, store, snapshots, transport, initial)
		if !errors.Is(err, raft.ErrCantBootstrap) {
			check(err)
		}
	}
	state := &stateMachine{Values: map[string]string{}}
	node, err := raft.NewRaft(config, state, logs, store, snapshots, transport)
	check(err)
	return &server{raft: node, state: state}
}

func main() {
	config := raft.DefaultConfig()
	config.HeartbeatTimeout = 300 * time.Millisecond
	config.ElectionTimeout = 300 * time.Millisecond
	config.LeaderLeaseTimeout = 300 * time.Millisecond
	config.CommitTimeout = 100 * time.Millisecond
	config.SnapshotInterval = 300 * time.Millisecond
	config.ShutdownOnRemove = false

	id := flag.String("id", "", "name of this node")
	dir := flag.String("dir", ".", "data folder")
	client := flag.String("client", "", "host:port for clients")
	peer := flag.String("peer", "", "host:port for the other nodes")
	peers := flag.String("bootstrap", "", "members of a new cluster, as in n1=host:port,n2=host:port")
	flag.Uint64Var(&config.SnapshotThreshold, "threshold", config.SnapshotThreshold, "log entries between snapshots")
	flag.Uint64Var(&config.TrailingLogs, "trailing", config.TrailingLogs, "log entries to keep after a snapshot")
	flag.IntVar(&config.MaxAppendEntries, "batch", config.MaxAppendEntries, "maximum log entries per request")
	flag.Parse()
	config.LocalID = raft.ServerID(*id)

	// Report both goals as false at first, so that a search lists them even if their code never runs.
	assert("sometimes", catchesUp, false, nil)
	assert("sometimes", isDeposed, false, nil)
	s := start(config, *dir, *peer, *peers)
	listener, err := net.Listen("tcp", *client)
	check(err)
	term := make(chan os.Signal, 1)
	signal.Notify(term, syscall.SIGTERM)
	go func() {
		for {
			conn, err := listener.Accept()
			check(err)
			go s.serve(conn)
		}
	}()
	<-term
	check(s.raft.Shutdown().Error())
}

// The situations that a search should reach.
const (
	catchesUp = "a running follower installs a snapshot"
	isDeposed = "a leader is deposed during a request"
)

var reported sync.Map

// assert reports the first true and the first false evaluation of an assertion, in the format of Antithesis's SDKs.
// The kind is "always" or "sometimes". Outside a test, the variable is not set, and the function does nothing.
func assert(kind, message string, condition bool, details any) {
	path := os.Getenv("ANTITHESIS_SDK_LOCAL_OUTPUT")
	if _, isRepeat := reported.LoadOrStore([2]any{message, condition}, nil); isRepeat || path == "" {
		return
	}
	_, source, line, _ := runtime.Caller(1)
	file, err := os.OpenFile(path, os.O_WRONLY|os.O_APPEND|os.O_CREATE, 0o644)
	check(err)
	defer file.Close()
	check(json.NewEncoder(file).Encode(map[string]any{"antithesis_assert": map[string]any{
		"assert_type": kind, "message": message, "condition": condition, "details": details, "hit": true, "must_hit": true,
		"location": map[string]any{"file": filepath.Base(source), "begin_line": line},
	}}))
}

func check(err error) {
	if err != nil {
		log.Fatal(err)
	}
}
