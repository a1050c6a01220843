// SPDX-License-Identifier: Apache-2.0

package wire

import (
	"net"
	"sync"
	"time"
)

const (
	inputSize  = 64 << 10
	outputMax  = 1 << 20 // unsent bytes of replies above which a client is not read
	copiedMax  = 8 << 10 // bytes of a stored value above which a reply refers to it
	lingerTime = 300 * time.Millisecond
)

// client is a connection. The server's lock guards its fields.
type client struct {
	net.Conn
	changed   sync.Cond // all that follows
	isGreeted bool
	pending   int
	parts     net.Buffers // to be sent before output
	partsSize int
	output    []byte
	isClosing bool // once output is sent
}

func (s *Server) serveClient(c *client) {
	isSent := make(chan struct{})
	go func() {
		s.send(c)
		close(isSent)
	}()
	s.receive(c)
	s.mutex.Lock()
	for c.pending > 0 && !c.isClosing { // maybe it only stopped sending
		c.changed.Wait()
	}
	c.close()
	s.mutex.Unlock()
	<-isSent
	c.Close()
	s.mutex.Lock()
	delete(s.clients, c)
	s.changed.Broadcast()
	s.mutex.Unlock()
}

// receive returns when nothing more comes.
func (s *Server) receive(c *client) {
	input := make([]byte, inputSize)
	var batches batches
	for filled := 0; ; {
		if filled == len(input) { // a frame larger than it
			input = append(input, make([]byte, growth(len(input)))...)
		}
		count, err := c.Read(input[filled:])
		if err != nil {
			return
		}
		filled += count
		used := s.consume(c, input[:filled], &batches)
		batches.propose()
		if used > 0 {
			filled = copy(input, input[used:filled])
		}
	}
}

// growth doubles an input buffer, up to the size of the largest frame.
func growth(size int) int {
	if rest := headerSize + bodyMax - size; rest < size {
		return rest
	}
	return size
}

// send writes what there is as one piece. While it does, the next replies gather.
func (s *Server) send(c *client) {
	var output []byte
	var parts net.Buffers
	for {
		s.mutex.Lock()
		for c.unsent() == 0 && !c.isClosing {
			c.changed.Wait()
		}
		output, c.output = c.output, output[:0]
		parts, c.parts, c.partsSize = c.parts, nil, 0
		s.mutex.Unlock()
		if len(output) == 0 && len(parts) == 0 {
			break
		}
		c.changed.Broadcast()
		if c.write(parts, output) != nil {
			break
		}
	}
	s.mutex.Lock()
	c.close()
	s.mutex.Unlock()
	// Closed at once, answers that are still under way would be lost.
	if tcp, ok := c.Conn.(*net.TCPConn); ok {
		tcp.CloseWrite()
	}
	c.SetReadDeadline(time.Now().Add(lingerTime))
}

func (c *client) write(parts net.Buffers, last []byte) error {
	if len(parts) == 0 {
		_, err := c.Write(last)
		return err
	}
	all := append(parts, last)
	_, err := all.WriteTo(c.Conn)
	return err
}

// The clients' own functions. REQUIRES: the server's lock.

func (c *client) reply(output []byte) {
	if len(c.output) == 0 {
		c.changed.Broadcast()
	}
	c.output = output
}

func (c *client) replyWith(to request, body []byte) {
	c.reply(append(appendHeader(c.output, to.kind, to.id, statusOK, len(body)), body...))
}

// addBody completes a reply. It does not copy a large body, which must therefore never change.
func (c *client) addBody(body []byte) {
	if len(body) <= copiedMax {
		c.output = append(c.output, body...)
		return
	}
	c.parts = append(c.parts, c.output, body)
	c.partsSize += len(c.output) + len(body)
	c.output = c.output[len(c.output):]
}

func (c *client) unsent() int { return c.partsSize + len(c.output) }

func (c *client) close() {
	c.isClosing = true
	c.changed.Broadcast()
}
