// SPDX-License-Identifier: Apache-2.0

package wire

import (
	"encoding/json"
	"errors"
	"flag"
	"fmt"
	"net"
	"os"
	"os/signal"
	"path/filepath"
	"strings"
	"syscall"
	"time"
)

// Options are those that every library needs.
type Options struct {
	Node  int
	Nodes []string // host:port, at which the nodes reach each other
	Dir   string   // is there, and empty at a node's first start

	ElectionTimeout time.Duration
}

// Run is the program: it reads the options, those that the caller has added to package flag too,
// starts the library under test and serves until SIGTERM. An error of start ends it with one line.
func Run(system string, start func(*Server, Options) (Raft, error)) {
	var options Options
	flag.IntVar(&options.Node, "node", 0, "this node's place in --nodes, from 0")
	nodes := flag.String("nodes", "", "host:port of every node, for the others")
	listen := flag.String("listen", "", "host:port for clients")
	flag.StringVar(&options.Dir, "dir", "", "folder of this node's data")
	flag.DurationVar(&options.ElectionTimeout, "election-timeout", time.Second,
		"a follower that hears nothing this long stands for election")
	runToken := flag.Uint64("run-token", 0, "number that is repeated to clients")
	pendingMax := flag.Int("pending-max", 4096, "requests without an answer above which clients are told busy")
	drain := flag.Duration("drain-timeout", 2*time.Second, "how long SIGTERM waits for the open requests, and for a new leader")
	flag.Parse()

	options.Nodes = strings.Split(*nodes, ",")
	if flag.NArg() > 0 || options.Node < 0 || options.Node >= len(options.Nodes) || *listen == "" || *nodes == "" ||
		options.Dir == "" {
		fail(2, errors.New("needs --listen, --dir, --nodes and a --node of them, and takes no other words; see --help"))
	}
	listener, err := net.Listen("tcp", *listen)
	if err != nil {
		fail(1, err)
	}
	if err := os.MkdirAll(options.Dir, 0o755); err != nil {
		fail(1, err)
	}
	server := newServer(options.Node, len(options.Nodes), *runToken, *pendingMax)
	if server.raft, err = start(server, options); err != nil {
		fail(1, err)
	}
	say(os.Stdout, "ready", "system", system, "node", options.Node, "client", listener.Addr().String(),
		"raft", options.Nodes[options.Node], "pid", os.Getpid(), "run_token", *runToken)
	go server.serve(listener)

	signals := make(chan os.Signal, 1)
	signal.Notify(signals, syscall.SIGTERM, syscall.SIGINT)
	<-signals
	listener.Close()
	server.drain(*drain)
	handOver(server.raft, options, *drain)
	server.closeClients()
	Event("stopped")
}

func fail(status int, err error) {
	fmt.Fprintf(os.Stderr, "%s: %v\n", filepath.Base(os.Args[0]), err)
	os.Exit(status)
}

// TimedEvent is an Event that can explain a stall: raftperf needs its time for that.
func TimedEvent(event string, fields ...any) {
	Event(event, append(fields, "unix_ms", time.Now().UnixMilli())...)
}

// Event writes a line of JSON to standard error: names and their values, in turn.
func Event(event string, fields ...any) { say(os.Stderr, event, fields...) }

func say(to *os.File, event string, fields ...any) {
	line := map[string]any{"event": event}
	for i := 0; i < len(fields); i += 2 {
		line[fields[i].(string)] = fields[i+1]
	}
	text, err := json.Marshal(line)
	if err != nil {
		panic(err)
	}
	fmt.Fprintln(to, string(text))
}
