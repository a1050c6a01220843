// SPDX-License-Identifier: Apache-2.0

package wire

import (
	"bytes"
	"reflect"
	"strconv"
	"strings"
	"testing"
)

func (v vector) ids(field string) IDs {
	ids := IDs{}
	for _, word := range strings.Fields(v[field]) {
		if id, err := strconv.ParseUint(word, 10, 64); err == nil {
			ids[id] = true
		}
	}
	return ids
}

func TestMembers(t *testing.T) {
	for _, v := range readVectors(t, "members.txt") {
		members := Members{
			Voters: v.ids("voters"), Outgoing: v.ids("outgoing"), Learners: v.ids("learners"),
			IsUncommitted: v["uncommitted"] == "1",
		}
		if got := appendMembers(nil, 7, members); !bytes.Equal(got, v.bytes(t, "reply")) {
			t.Errorf("%s: %x", v["name"], got)
		}
		frame, _, err := parse(v.bytes(t, "request"), false)
		if err != nil {
			t.Fatal(err)
		}
		change, err := parseChange(frame.body, 5)
		want := Members{Voters: v.ids("voters_after"), Learners: v.ids("learners_after")}
		if got := members.After(change); err != nil || !reflect.DeepEqual(got, want) || !got.Has(change) {
			t.Errorf("%s: %v, %v", v["name"], got, err)
		}
		if _, err := parseChange(frame.body, 0); err == nil {
			t.Errorf("%s: an id of no node is taken", v["name"])
		}
	}
}
