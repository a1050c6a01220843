// SPDX-License-Identifier: Apache-2.0
package main

// The real provider against moto's EC2. moto invents public addresses, so both run in a network
// namespace that has only loopback.

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/http/httptest"
	"net/url"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"sync"
	"testing"
	"time"
)

const (
	account = "123456789012" // moto's only one
	moto    = "127.0.0.1:23900"
	images  = `[{"ami_id": "ami-0deb1a12", "name": "debian-12-amd64-20261201-1", "owner_id": "136693071363",
		"public": true, "state": "available", "architecture": "x86_64", "image_type": "machine", "hypervisor": "xen",
		"virtualization_type": "hvm", "root_device_type": "ebs", "root_device_name": "/dev/xvda", "description": "",
		"image_location": "amazon/debian", "platform": null, "sriov": "simple"}]`
)

// withRealProvider repeats the test in a new network namespace, and returns false. In there, it
// starts moto, installs the provider and returns true.
func withRealProvider(t *testing.T) bool {
	servers := os.Getenv("RAFTPERF_TEST_SERVERS")
	providers, _ := filepath.Glob(servers + "/plugins/*/hashicorp/aws/5.100.0/*/terraform-provider-aws_v5.100.0")
	if len(providers) == 0 {
		t.Skip("needs conda-forge's terraform-provider-aws=5.100 and moto in $RAFTPERF_TEST_SERVERS")
	}
	if os.Getenv("RAFTPERF_TEST_IN_NAMESPACE") == "" {
		command := exec.Command("unshare", "--map-root-user", "--net", "--pid", "--fork", "--kill-child", "sh", "-c",
			`PATH=$PATH:/sbin:/usr/sbin ip link set lo up && exec "$@"`, "sh", os.Args[0], "-test.run=^"+t.Name()+"$")
		command.Env = append(os.Environ(), "RAFTPERF_TEST_IN_NAMESPACE=1")
		if output, err := command.CombinedOutput(); err != nil {
			t.Fatalf("%v\n%s", err, output)
		}
		return false
	}
	expectOnlyLoopback(t)
	if err := isolate(t.TempDir(), "'"+providers[0]+"'"); err != nil {
		t.Fatal(err)
	}
	startMoto(t, servers+"/bin/moto_server")
	server := httptest.NewServer(&ec2{groups: map[string]string{}, placed: map[string]string{}})
	t.Cleanup(server.Close)
	t.Setenv("AWS_ENDPOINT_URL", server.URL)
	t.Setenv("AWS_EC2_METADATA_DISABLED", "true")
	t.Setenv("AWS_ACCESS_KEY_ID", "test")
	t.Setenv("AWS_SECRET_ACCESS_KEY", "test")
	t.Setenv("HOME", t.TempDir())
	return true
}

func expectOnlyLoopback(t *testing.T) {
	interfaces, err := net.Interfaces()
	if err != nil {
		t.Fatal(err)
	}
	for _, each := range interfaces {
		if each.Flags&net.FlagUp != 0 && each.Flags&net.FlagLoopback == 0 {
			t.Fatalf("the namespace has the interface %s", each.Name)
		}
	}
}

// startMoto returns once it listens. It ends with the test's process namespace.
func startMoto(t *testing.T, program string) {
	file := filepath.Join(t.TempDir(), "images.json")
	host, port, _ := net.SplitHostPort(moto)
	command := exec.Command(program, "--host", host, "--port", port)
	command.Env = append(os.Environ(), "MOTO_AMIS_PATH="+file)
	if err := errors.Join(os.WriteFile(file, []byte(images), 0o600), command.Start()); err != nil {
		t.Fatal(err)
	}
	for deadline := time.Now().Add(2 * time.Minute); time.Now().Before(deadline); time.Sleep(100 * time.Millisecond) {
		if connection, err := net.Dial("tcp", moto); err == nil {
			connection.Close()
			return
		}
	}
	t.Fatal("moto did not start")
}

// ec2 passes requests on to moto, and adds the placement groups that it lacks.
type ec2 struct {
	sync.Mutex
	groups map[string]string // The tags as XML, by the group's name.
	placed map[string]string // The group, by the instance's id.
}

func (e *ec2) ServeHTTP(writer http.ResponseWriter, request *http.Request) {
	e.Lock()
	defer e.Unlock()
	body, _ := io.ReadAll(request.Body)
	form, _ := url.ParseQuery(string(body))
	if strings.Contains(form.Get("Action"), "PlacementGroup") {
		fmt.Fprint(writer, e.placementGroups(form))
		return
	}
	onward, _ := http.NewRequest(request.Method, "http://"+moto+request.URL.RequestURI(), bytes.NewReader(body))
	onward.Header = request.Header
	response, err := http.DefaultClient.Do(onward)
	if err != nil {
		http.Error(writer, err.Error(), http.StatusBadGateway)
		return
	}
	defer response.Body.Close()
	answer, _ := io.ReadAll(response.Body)
	writer.WriteHeader(response.StatusCode)
	fmt.Fprint(writer, e.withPlacement(form, string(answer)))
}

func (e *ec2) withPlacement(form url.Values, answer string) string {
	id := regexp.MustCompile(`<instanceId>(.*?)<`).FindStringSubmatch(answer)
	if id != nil && form.Get("Action") == "RunInstances" {
		e.placed[id[1]] = form.Get("Placement.GroupName")
	}
	if id == nil || form.Get("Action") != "DescribeInstances" {
		return answer
	}
	return strings.Replace(answer, "</placement>", "<groupName>"+e.placed[id[1]]+"</groupName></placement>", 1)
}

func (e *ec2) placementGroups(form url.Values) string {
	action, name := form.Get("Action"), form.Get("GroupName")
	switch action {
	case "CreatePlacementGroup":
		e.groups[name] = ""
		for field := range form {
			if tag, isKey := strings.CutSuffix(field, ".Key"); isKey {
				e.groups[name] += fmt.Sprintf("<item><key>%s</key><value>%s</value></item>", form.Get(field), form.Get(tag+".Value"))
			}
		}
	case "DeletePlacementGroup":
		delete(e.groups, name)
	}
	items := ""
	for group, tags := range e.groups {
		items += fmt.Sprintf("<item><groupName>%s</groupName><groupId>pg-1</groupId><strategy>cluster</strategy>"+
			"<state>available</state><tagSet>%s</tagSet></item>", group, tags)
	}
	return fmt.Sprintf("<%[1]sResponse><placementGroupSet>%s</placementGroupSet></%[1]sResponse>", action, items)
}
