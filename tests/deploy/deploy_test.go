// SPDX-License-Identifier: Apache-2.0
package main

import (
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"runtime"
	"slices"
	"strings"
	"testing"
)

// What a user has to say, as in my.auto.tfvars.
var own = []string{"-var=key_name=a-key", "-var=ssh_ingress_cidr=203.0.113.7/32"}

// module is a copy of deploy/ with a state of its own, and with what the Makefile needs beside it.
type module struct {
	t      *testing.T
	folder string
}

func newModule(t *testing.T) module {
	root := t.TempDir()
	folder := filepath.Join(root, "deploy")
	// Only the module's own files: a user's state, variables or remote backend are not under test.
	for _, name := range strings.Fields(`Makefile common.mk tools/dotenv deploy/first_boot.sh
		deploy/machines.tf deploy/network.tf deploy/outputs.tf deploy/variables.tf deploy/versions.tf
		deploy/multi_az.tfvars deploy/single_az.tfvars`) {
		copyFile(t, "../../"+name, filepath.Join(root, name))
	}
	m := module{t, folder}
	m.run("init", "-input=false")
	return m
}

func copyFile(t *testing.T, from, to string) {
	t.Helper()
	text, err := os.ReadFile(from)
	if err = errors.Join(err, os.MkdirAll(filepath.Dir(to), 0o700), os.WriteFile(to, text, 0o700)); err != nil {
		t.Fatal(err)
	}
}

func (m module) try(arguments ...string) (string, error) {
	return finish(exec.Command(terraform, append([]string{"-chdir=" + m.folder}, arguments...)...))
}

func finish(command *exec.Cmd) (string, error) {
	command.Env = append(os.Environ(), "NO_COLOR=1", "RAFTPERF_ENV=")
	output, err := command.CombinedOutput()
	text := regexp.MustCompile(`\x1b\[[0-9;]*m`).ReplaceAllString(string(output), "")
	// Messages are wrapped, and framed, to the width of a terminal.
	return regexp.MustCompile(`\s*\n[│╵╷ ]*`).ReplaceAllString(text, " "), err
}

func (m module) run(arguments ...string) string {
	m.t.Helper()
	output, err := m.try(arguments...)
	if err != nil {
		m.t.Fatalf("terraform %s: %v\n%s", strings.Join(arguments, " "), err, output)
	}
	return output
}

func (m module) deploy(topology string, more ...string) {
	m.t.Helper()
	m.run(slices.Concat([]string{"apply", "-auto-approve", "-var-file=" + topology + ".tfvars"}, own, more)...)
}

type resource struct {
	Address string
	Values  map[string]any
	Change  struct {
		Actions []string
		After   map[string]any
	}
}

// planned gives what a topology would change, by address, without what it leaves alone.
func (m module) planned(topology string, more ...string) map[string]resource {
	m.t.Helper()
	file := filepath.Join(m.folder, "plan")
	m.run(slices.Concat([]string{"plan", "-out=" + file, "-var-file=" + topology + ".tfvars"}, own, more)...)
	var plan struct {
		Changes []resource `json:"resource_changes"`
	}
	m.read(&plan, "show", "-json", file)
	changes := map[string]resource{}
	for _, each := range plan.Changes {
		if !slices.Equal(each.Change.Actions, []string{"no-op"}) && !strings.HasPrefix(each.Address, "data.") {
			changes[each.Address] = each
		}
	}
	return changes
}

func (m module) read(into any, arguments ...string) {
	m.t.Helper()
	if err := json.Unmarshal([]byte(m.run(arguments...)), into); err != nil {
		m.t.Fatal(err)
	}
}

// fleet gives the settings that `make env` writes.
func (m module) fleet() map[string]string {
	m.t.Helper()
	settings := map[string]string{}
	output, _ := exec.Command(terraform, "-chdir="+m.folder, "output", "-raw", "env").Output()
	for _, line := range strings.Split(string(output), "\n") {
		name, value, _ := strings.Cut(line, "=")
		settings[name] = value
	}
	return settings
}

func zones(fleet map[string]string) string {
	text := ""
	for _, name := range []string{"NODE1", "NODE2", "NODE3", "CLIENT"} {
		text += strings.TrimPrefix(fleet[name+"_ZONE"], "us-east-1")
	}
	return text
}

func TestFormat(t *testing.T) {
	if output, err := exec.Command(terraform, "fmt", "-check", "-diff", "-recursive", "../../deploy").CombinedOutput(); err != nil {
		t.Errorf("terraform fmt -recursive deploy\n%s", output)
	}
}

// Zones, and what a change of topology moves: nodes 1 and 2, and nothing else.
func TestTopologies(t *testing.T) {
	m := newModule(t)
	m.deploy("multi_az")
	multi := m.fleet()
	if multi["FLEET"] != "multi_az" || zones(multi) != "abca" || multi["SSH_USER"] != "admin" {
		t.Errorf("multi_az: %v", multi)
	}
	if again := m.planned("multi_az"); len(again) != 0 {
		t.Errorf("the same topology again changes %v", slices.Collect(maps.Keys(again)))
	}

	changes := m.planned("single_az")
	for _, address := range []string{`aws_instance.machine["node1"]`, `aws_instance.machine["node2"]`} {
		if !slices.Equal(changes[address].Change.Actions, []string{"delete", "create"}) {
			t.Errorf("%s: %v", address, changes[address].Change.Actions)
		}
		delete(changes, address)
	}
	if len(changes) != 0 {
		t.Errorf("also changed: %v", slices.Collect(maps.Keys(changes)))
	}

	m.deploy("single_az")
	single := m.fleet()
	if single["FLEET"] != "single_az" || zones(single) != "aaaa" {
		t.Errorf("single_az: %v", single)
	}
	if single["NODE1_INSTANCE"] != multi["NODE1_INSTANCE"] || single["CLIENT_INSTANCE"] != multi["CLIENT_INSTANCE"] {
		t.Errorf("node 0 or the client was replaced: %v, then %v", multi, single)
	}

	m.run(append([]string{"destroy", "-auto-approve", "-var-file=single_az.tfvars"}, own...)...)
	if left := strings.TrimSpace(m.run("state", "list")); left != "" {
		t.Errorf("left: %s", left)
	}
}

// The states in testdata were written by each release's module with its default image.
func TestReleasedFleetKeepsItsMachines(t *testing.T) {
	for _, release := range []string{"050dc33", "b0910d5"} {
		m := newModule(t)
		copyFile(t, "testdata/"+release+".json", m.folder+"/terraform.tfstate")
		m.expectReplaced(0)
		m.expectReplaced(0, "-var=image=ubuntu-22.04")
		m.expectReplaced(4, "-var=image=debian-12")
		m.deploy("single_az") // The two new nodes must match the others.
		m.expectImage("ubuntu", "ubuntu-jammy-22.04")
	}
}

func TestImageChoice(t *testing.T) {
	m := newModule(t)
	m.deploy("multi_az")
	m.expectImage("admin", "debian-12")
	m.expectReplaced(0, "-var=image=debian-12")
	m.deploy("multi_az", "-var=image=ubuntu-22.04")
	m.expectImage("ubuntu", "ubuntu-jammy-22.04")
	m.expectReplaced(0, "-var=image=ubuntu-22.04")
}

func (m module) expectReplaced(machines int, variables ...string) {
	m.t.Helper()
	changes := m.planned("multi_az", variables...)
	delete(changes, "terraform_data.image")
	if len(changes) != machines {
		m.t.Errorf("%v changes %v", variables, slices.Collect(maps.Keys(changes)))
	}
}

func (m module) expectImage(user, image string) {
	m.t.Helper()
	machines := regexp.MustCompile(`"ami": ?"[^"]*`+image).FindAllString(m.run("state", "pull"), -1)
	if fleet := m.fleet(); fleet["SSH_USER"] != user || len(machines) != 4 {
		m.t.Errorf("%d machines have %s: %v", len(machines), image, fleet)
	}
}

func TestFractionalLifetime(t *testing.T) {
	client := newModule(t).planned("multi_az", "-var=hours_max=1.5")[`aws_instance.machine["client"]`]
	if script := client.Change.After["user_data"].(string); !strings.Contains(script, "shutdown -h +90\n") {
		t.Error(script)
	}
}

// Who gets in: the fleet itself on every port, one network on ssh and the product ports.
func TestSecurityGroup(t *testing.T) {
	m := newModule(t)
	for _, each := range []struct {
		network, ports string
		open           map[string]int
	}{
		{"203.0.113.7/32", `{}`, map[string]int{"ssh": 22, "braft": 8300, "openraft": 21001}},
		{"203.0.113.7/32", `{"mine":9000,"braft":9001,"openraft":null}`, map[string]int{"ssh": 22, "braft": 9001, "mine": 9000}},
		{"203.0.113.6/31", `{}`, map[string]int{"ssh": 22}},
		{"203.0.113.0/24", `{"braft":8300}`, map[string]int{"ssh": 22, "braft": 8300}},
	} {
		rules := []string{}
		for address, rule := range m.planned("multi_az", "-var=ssh_ingress_cidr="+each.network, "-var=product_ports="+each.ports) {
			if strings.HasPrefix(address, "aws_vpc_security_group_ingress_rule.") {
				after := rule.Change.After
				rules = append(rules, fmt.Sprint(after["description"], " ", after["cidr_ipv4"], " ", after["ip_protocol"], " ", after["from_port"], " ", after["to_port"]))
			}
		}
		expected := []string{"the fleet itself <nil> -1 <nil> <nil>"}
		for name, port := range each.open {
			expected = append(expected, fmt.Sprint(name, " ", each.network, " tcp ", port, " ", port))
		}
		slices.Sort(rules)
		slices.Sort(expected)
		if !slices.Equal(rules, expected) {
			t.Errorf("%s with %s: %q", each.network, each.ports, rules)
		}
	}
}

func TestMachines(t *testing.T) {
	count := 0
	for address, each := range newModule(t).planned("multi_az") {
		if !strings.HasPrefix(address, "aws_instance.") {
			continue
		}
		count++
		after := each.Change.After
		metadata := after["metadata_options"].([]any)[0].(map[string]any)
		disk := after["root_block_device"].([]any)[0].(map[string]any)
		grouped := address != `aws_instance.machine["node1"]` && address != `aws_instance.machine["node2"]`
		if metadata["http_tokens"] != "required" || disk["encrypted"] != true || after["instance_type"] != "c6i.2xlarge" ||
			after["instance_initiated_shutdown_behavior"] != "terminate" || (after["placement_group"] == "raftperf-client") != grouped {
			t.Errorf("%s: %v", address, after)
		}
		script := exec.Command("sh", "-n")
		script.Stdin = strings.NewReader(after["user_data"].(string))
		if output, err := script.CombinedOutput(); err != nil || !strings.Contains(after["user_data"].(string), "shutdown -h +480\n") {
			t.Errorf("%s: first boot: %v %s", address, err, output)
		}
	}
	if count != 4 {
		t.Errorf("%d machines", count)
	}
}

// More clients are beside the first, and have names of their own in .env.
func TestClients(t *testing.T) {
	m := newModule(t)
	m.run(append([]string{"apply", "-auto-approve", "-var-file=multi_az.tfvars", "-var=clients=3"}, own...)...)
	fleet := m.fleet()
	for _, name := range []string{"CLIENT", "CLIENT2", "CLIENT3"} {
		if fleet[name] == "" || fleet[name+"_ZONE"] != fleet["NODE1_ZONE"] {
			t.Errorf("%s: %v", name, fleet)
		}
	}
}

// Each mistake ends before anything is made, and says what to write instead.
func TestMistakes(t *testing.T) {
	m := newModule(t)
	for setting, message := range map[string]string{
		"ssh_ingress_cidr=0.0.0.0/0":      "must not open the fleet to the world",
		"ssh_ingress_cidr=0.0.0.0/1":      "must not open the fleet to the world",
		"ssh_ingress_cidr=203.0.113.7":    "must be an IPv4 network",
		"ssh_ingress_cidr=::/0":           "must be an IPv4 network",
		"node_instance_type=t3.large":     "burstable ones",
		"client_instance_type=t4g.large":  "burstable ones",
		"node_instance_type=large":        "a type of steady speed",
		"node_instance_type=x9.metal":     "x9.metal is not offered in us-east-1",
		"node_instance_type=c7g.2xlarge":  "c7g.2xlarge is an arm64 type",
		"client_instance_type=a1.xlarge":  "a1.xlarge is an arm64 type",
		"topology=two_az":                 "must be multi_az or single_az",
		"image=windows":                   "must be ubuntu-22.04 or debian-12",
		`node_azs=["a","b"]`:              "three different letters",
		`node_azs=["a","b","b"]`:          "three different letters",
		`node_azs=["us-east-1a","b","c"]`: "three different letters",
		`product_ports={"x":22}`:          "from 1024 to 65535",
		"hours_max=0":                     "from 1 to 168",
		"clients=0":                       "from 1 to 9",
	} {
		output, err := m.try(slices.Concat([]string{"plan", "-input=false", "-var-file=multi_az.tfvars"}, own, []string{"-var=" + setting})...)
		if err == nil || !strings.Contains(output, message) {
			t.Errorf("%s: %v\n%s", setting, err, output)
		}
	}
	// Neither has a default: nobody opens a fleet to strangers by leaving a word out.
	output, err := m.try("plan", "-input=false", "-var-file=multi_az.tfvars")
	if err == nil || !strings.Contains(output, `"ssh_ingress_cidr" is not set`) || !strings.Contains(output, `"key_name" is not set`) {
		t.Errorf("%v\n%s", err, output)
	}
}

// single_az has machines in the first zone only, but a subnet in each.
func TestAZoneThatTheAccountLacksFailsInThePlan(t *testing.T) {
	output, err := newModule(t).try(slices.Concat([]string{"plan", "-var-file=single_az.tfvars", `-var=node_azs=["a","b","f"]`}, own)...)
	if err == nil || !strings.Contains(output, "no zone us-east-1f: choose node_azs from us-east-1a, ") {
		t.Errorf("%v\n%s", err, output)
	}
}

func TestRetriesAreFew(t *testing.T) {
	m := newModule(t)
	m.planned("multi_az")
	var plan struct {
		Configuration struct {
			Providers map[string]struct {
				Expressions struct {
					Retries struct {
						Value int `json:"constant_value"`
					} `json:"max_retries"`
				}
			} `json:"provider_config"`
		}
	}
	m.read(&plan, "show", "-json", filepath.Join(m.folder, "plan"))
	if retries := plan.Configuration.Providers["aws"].Expressions.Retries.Value; retries < 1 || retries > 5 {
		t.Errorf("max_retries is %d", retries)
	}
}

func TestMachinesWaitForTheGateway(t *testing.T) {
	m := newModule(t)
	m.planned("multi_az")
	var plan struct {
		Configuration struct {
			Root struct {
				Resources []struct {
					Address   string
					DependsOn []string `json:"depends_on"`
				}
			} `json:"root_module"`
		}
	}
	m.read(&plan, "show", "-json", filepath.Join(m.folder, "plan"))
	for _, each := range plan.Configuration.Root.Resources {
		if each.Address == "aws_instance.machine" && slices.Contains(each.DependsOn, "aws_internet_gateway.fleet") {
			return
		}
	}
	t.Errorf("the machines do not depend on the gateway: %v", plan.Configuration.Root.Resources)
}

// The disk of a type that has one is mounted at each boot, and formatted only where it is empty.
func TestEachBoot(t *testing.T) {
	text, err := os.ReadFile("../../deploy/first_boot.sh")
	if err != nil {
		t.Fatal(err)
	}
	root := t.TempDir()
	disks := filepath.Join(root, "dev/disk/by-id")
	boots := filepath.Join(root, "var/lib/cloud/scripts/per-boot")
	for _, folder := range []string{disks, boots, root + "/bin", root + "/etc/apt/apt.conf.d", root + "/etc/sysctl.d"} {
		if err := os.MkdirAll(folder, 0o700); err != nil {
			t.Fatal(err)
		}
	}
	for program, text := range map[string]string{
		"shutdown":  `test -z "$SHUTDOWN_FAILS"`,
		"sleep":     "",
		"snap":      "exit 1",
		"sysctl":    `cat "$3" >>` + root + `/calls; exit 1`,
		"systemctl": `grep -q sleep ` + root + `/calls || echo activating; exit 3`,
		"blkid":     `test -s "$1"`,
		"mkfs.ext4": `for disk; do :; done; echo formatted >>"$disk"`,
		"mount":     `test -s "$3" && echo "$3 at $4" >>` + root + `/mounts`,
	} {
		if err := os.WriteFile(filepath.Join(root, "bin", program), []byte("#!/bin/sh\necho "+program+` "$@" >>`+root+"/calls\n"+text+"\n"), 0o700); err != nil {
			t.Fatal(err)
		}
	}
	script := strings.NewReplacer("${minutes_max}", "480", "/etc/", root+"/etc/", "/dev/", root+"/dev/", "/data", root+"/data", "/var/", root+"/var/", root+"/dev/null", "/dev/null").Replace(string(text))
	boot := func(arguments ...string) {
		t.Helper()
		command := exec.Command("sh", arguments...)
		command.Env = append(os.Environ(), "PATH="+root+"/bin:"+os.Getenv("PATH"))
		if output, err := command.CombinedOutput(); err != nil {
			t.Fatalf("%v\n%s", err, output)
		}
	}
	content := func(name string) string {
		text, _ := os.ReadFile(name)
		return string(text)
	}

	boot("-c", script) // a type without a disk
	if _, err := os.Stat(root + "/data"); err == nil || content(root+"/mounts") != "" {
		t.Errorf("/data without a disk: %s", content(root+"/mounts"))
	}
	disk := disks + "/nvme-Amazon_EC2_NVMe_Instance_Storage_AWS1"
	for _, name := range []string{disk, disk + "-part1", disk + "_1"} {
		if err := os.WriteFile(name, nil, 0o600); err != nil {
			t.Fatal(err)
		}
	}
	boot(boots + "/raftperf") // another type
	boot(boots + "/raftperf") // a reboot
	if mounted := disk + " at " + root + "/data\n"; content(root+"/mounts") != mounted+mounted || content(disk) != "formatted\n" {
		t.Errorf("mounts:\n%sdisk: %s", content(root+"/mounts"), content(disk))
	}
	done := content(root+"/calls") + content(root+"/etc/apt/apt.conf.d/99raftperf")
	for action, times := range map[string]int{"shutdown -h +480": 3, "lazy_itable_init=0,lazy_journal_init=0": 1,
		"disable --now apt-daily.timer apt-daily-upgrade.timer": 1, `Periodic::Enable "0";`: 1, "snap refresh --hold": 1,
		"sleep 1": 1, "net.core.rmem_max = 16777216\nnet.core.wmem_max = 16777216": 1} {
		if strings.Count(done, action) != times {
			t.Errorf("expected %q %d times:\n%s", action, times, done)
		}
	}

	// Without its timer a boot fails, which cloud-init reports, but everything else is still done.
	for _, arguments := range [][]string{{"-c", script}, {boots + "/raftperf"}} {
		command := exec.Command("sh", arguments...)
		command.Env = append(os.Environ(), "PATH="+root+"/bin:"+os.Getenv("PATH"), "SHUTDOWN_FAILS=1")
		if output, err := command.CombinedOutput(); err == nil || !strings.Contains(string(output), "the shutdown timer is not set") {
			t.Errorf("a boot whose shutdown fails: %v\n%s", err, output)
		}
	}
	if calls := content(root + "/calls"); strings.Count(calls, "mount -o") != 4 || strings.Count(calls, "snap refresh") != 2 {
		t.Errorf("after shutdown failed:\n%s", calls)
	}
}

// The program under test: terraform or tofu.
var terraform = os.Getenv("RAFTPERF_TEST_TERRAFORM")

// isolate makes a shell command the only provider that can be installed, so nothing contacts a
// registry, and removes the user's credentials.
func isolate(mirror, provider string) error {
	for _, variable := range os.Environ() {
		if name, _, _ := strings.Cut(variable, "="); strings.HasPrefix(name, "TF_") || strings.HasPrefix(name, "AWS_") || name == "MAKEFLAGS" {
			os.Unsetenv(name)
		}
	}
	os.Setenv("CHECKPOINT_DISABLE", "1")
	os.Setenv("TF_CLI_CONFIG_FILE", mirror+"/cli.tfrc")
	var err error
	for _, registry := range []string{"registry.terraform.io", "registry.opentofu.org"} {
		folder := filepath.Join(mirror, registry, "hashicorp/aws/5.100.0", runtime.GOOS+"_"+runtime.GOARCH)
		// A script, because every command computes the provider's checksum.
		script := fmt.Appendf(nil, "#!/bin/sh\nexec %s\n", provider)
		err = errors.Join(err, os.MkdirAll(folder, 0o700), os.WriteFile(folder+"/terraform-provider-aws_v5.100.0", script, 0o700))
	}
	settings := fmt.Appendf(nil, "provider_installation {\n  filesystem_mirror { path = %q }\n}\n", mirror)
	return errors.Join(err, os.WriteFile(mirror+"/cli.tfrc", settings, 0o600))
}

func TestMain(m *testing.M) {
	if slices.Equal(os.Args[1:], []string{"provider"}) {
		main()
		return
	}
	if terraform == "" {
		terraform = "terraform"
		if _, err := exec.LookPath(terraform); err != nil {
			terraform = "tofu"
		}
	}
	mirror, err := os.MkdirTemp("", "raftperf-deploy-")
	if err != nil {
		panic(err)
	}
	defer os.RemoveAll(mirror)
	self, err := os.Executable()
	if err = errors.Join(err, isolate(mirror, "'"+self+"' provider")); err != nil {
		panic(err)
	}
	m.Run()
}
