// SPDX-License-Identifier: Apache-2.0

package wire

import (
	"fmt"
	"io"
	"net"
	"os"
	"runtime"
	"time"
)

// The kernel does not see a goroutine wait, so raftperf asks the program for a wall-clock profile
// at this socket in its working directory. docs/DIAGNOSIS.md has the protocol.
const wallClockSocket = "wall-clock.sock"

// offerWallClock serves one profile at a time, and only in a node that raftperf has started.
func offerWallClock() {
	if os.Getenv("RAFTPERF_RUN_TOKEN") == "" {
		return
	}
	os.Remove(wallClockSocket) // An earlier process of this node has left it.
	listener, err := net.Listen("unix", wallClockSocket)
	for err == nil {
		var client net.Conn
		if client, err = listener.Accept(); err == nil {
			serveWallClock(client)
			client.Close()
		}
	}
}

// serveWallClock samples until the client stops sending, and then writes the folded stacks with
// their nanoseconds.
func serveWallClock(client io.ReadWriter) {
	stop := make(chan struct{})
	go func() {
		io.Copy(io.Discard, client)
		close(stop)
	}()
	for stack, spent := range sampleGoroutines(stop) {
		fmt.Fprintf(client, "%s %d\n", foldStack(stack.Stack()), spent)
	}
}

func sampleGoroutines(stop <-chan struct{}) map[runtime.StackRecord]time.Duration {
	const interval = 10007 * time.Microsecond // Not in step with the server's timers.
	const pausePerSample = 50                 // A sample of many goroutines takes long.
	spent := map[runtime.StackRecord]time.Duration{}
	var records []runtime.StackRecord
	for last, pause := time.Now(), interval; ; {
		select {
		case <-stop:
			return spent
		case <-time.After(pause):
		}
		now := time.Now()
		count, fits := runtime.GoroutineProfile(records)
		if !fits {
			records = make([]runtime.StackRecord, 2*count)
			continue
		}
		// The first goroutine is this one.
		for i := 1; i < count; i++ {
			spent[records[i]] += now.Sub(last)
		}
		if last, pause = now, pausePerSample*time.Since(now); pause < interval {
			pause = interval
		}
	}
}

func foldStack(callers []uintptr) (folded string) {
	frames := runtime.CallersFrames(callers)
	frame, more := frames.Next()
	for folded = frame.Function; more; folded = frame.Function + ";" + folded {
		frame, more = frames.Next()
	}
	return folded
}
