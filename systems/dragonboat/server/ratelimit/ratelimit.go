// SPDX-License-Identifier: Apache-2.0

// Package ratelimit has the names that dragonboat imports from github.com/juju/ratelimit, so that
// the server links none of that LGPL code. dragonboat calls them only to limit the bandwidth of
// snapshots, which the server never asks for.
package ratelimit

import "io"

const unsupported = "this server is built without limits on the bandwidth of snapshots"

// Bucket is never made.
type Bucket struct{}

// NewBucketWithRate panics.
func NewBucketWithRate(float64, int64) *Bucket { panic(unsupported) }

// Reader panics.
func Reader(io.Reader, *Bucket) io.Reader { panic(unsupported) }

// Writer panics.
func Writer(io.Writer, *Bucket) io.Writer { panic(unsupported) }
