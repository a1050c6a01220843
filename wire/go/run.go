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
	"strconv"
	"strings"
	"syscall"
	"time"
)

// Options are those that every library needs.
type Options struct {
	Node  int
	Nodes []string // host:port, at which the nodes reach each other
	Dir   string   // is there, and empty at a node's first start

	ID       uint64 // of this member, which is Node unless it joins
	Joins    bool   // it must not found a cluster
	Founders int    // the first of Nodes, which are the first members

	ElectionTimeout time.Duration
	ReadMode        ReadMode
	ApplyTime       time.Duration // The Server waits this long for each write.
}

// Run is the program: it reads the options, those that the caller has added to package flag too,
// starts the library under test and serves until SIGTERM. An error of start ends it with one line.
// Every server offers ReadIndex and ReadLog, and moreModes are the library's other read modes.
func Run(system string, start func(*Server, Options) (Raft, error), moreModes ...ReadMode) {
	options := Options{ReadMode: ReadIndex}
	addStateFlags(&options, append([]ReadMode{ReadIndex, ReadLog}, moreModes...))
	flag.IntVar(&options.Node, "node", 0, "this node's place in --nodes, from 0")
	nodes := flag.String("nodes", "", "host:port of every node, for the others")
	listen := flag.String("listen", "", "host:port for clients")
	flag.StringVar(&options.Dir, "dir", "", "folder of this node's data")
	flag.DurationVar(&options.ElectionTimeout, "election-timeout", time.Second,
		"a follower that hears nothing this long stands for election")
	flag.IntVar(&options.Founders, "founders", 0, "how many of --nodes are the first members; 0: all")
	flag.Func("join-as", "id of this node as a new member", func(text string) (err error) {
		options.ID, err = strconv.ParseUint(text, 10, 64)
		options.Joins = true
		return err
	})
	runToken := flag.Uint64("run-token", 0, "number that is repeated to clients")
	pendingMax := flag.Int("pending-max", 4096, "requests without an answer above which clients are told busy")
	drain := flag.Duration("drain-timeout", 2*time.Second, "how long SIGTERM waits for the open requests, and for a new leader")
	flag.Parse()

	options.Nodes = strings.Split(*nodes, ",")
	if flag.NArg() > 0 || options.Node < 0 || options.Node >= len(options.Nodes) || *listen == "" || *nodes == "" ||
		options.Dir == "" {
		fail(2, errors.New("needs --listen, --dir, --nodes and a --node of them, and takes no other words; see --help"))
	}
	if options.Founders == 0 {
		options.Founders = len(options.Nodes)
	}
	if !options.Joins {
		options.ID = uint64(options.Node)
	}
	if NodeOf(options.ID) != options.Node || options.Founders < 0 || options.Founders > len(options.Nodes) {
		fail(2, errors.New("--join-as must be --node plus a multiple of 1000, and --founders at most the number of --nodes"))
	}
	if options.ApplyTime < 0 || options.ApplyTime > time.Second {
		fail(2, errors.New("--apply-time must be from 0s to 1s"))
	}
	listener, err := net.Listen("tcp", *listen)
	if err != nil {
		fail(1, err)
	}
	if err := os.MkdirAll(options.Dir, 0o755); err != nil {
		fail(1, err)
	}
	server := NewServer(options.Node, len(options.Nodes), *runToken, *pendingMax)
	server.readMode, server.delay.fixed = options.ReadMode, options.ApplyTime
	if err := server.readGroupCounts(options); err != nil {
		fail(1, err)
	}
	if server.raft, err = start(server, options); err != nil {
		fail(1, err)
	}
	say(os.Stdout, "ready", "system", system, "node", options.Node, "client", listener.Addr().String(),
		"raft", options.Nodes[options.Node], "pid", os.Getpid(), "run_token", *runToken)
	go server.serve(listener)
	go server.startWantedGroups()
	go offerWallClock()

	signals := make(chan os.Signal, 1)
	signal.Notify(signals, syscall.SIGTERM, syscall.SIGINT)
	<-signals
	listener.Close()
	server.drain(*drain)
	handOver(server.raft, options, *drain)
	server.closeClients()
	Event("stopped")
}

// addStateFlags leaves out a flag that the caller has defined itself.
func addStateFlags(options *Options, modes []ReadMode) {
	if flag.Lookup("read-mode") == nil {
		flag.Func("read-mode", fmt.Sprint("one of ", modes, "; the first is the default"), func(text string) (err error) {
			options.ReadMode, err = parseReadMode(text, modes)
			return err
		})
	}
	if flag.Lookup("apply-time") == nil {
		flag.DurationVar(&options.ApplyTime, "apply-time", 0, "time that applying each write takes")
	}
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
