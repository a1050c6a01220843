// SPDX-License-Identifier: Apache-2.0
package main

import (
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
)

// make runs a target of the Makefile and says yes to its question.
func (m module) make(arguments ...string) string {
	m.t.Helper()
	command := exec.Command("make", append([]string{"-C", filepath.Dir(m.folder), "TERRAFORM=" + terraform}, arguments...)...)
	command.Stdin = strings.NewReader("yes\n")
	output, err := finish(command)
	if err != nil {
		m.t.Fatalf("make %s: %v\n%s", strings.Join(arguments, " "), err, output)
	}
	return output
}

// A fleet belongs to a region and an account, whatever is said when it is planned or ended; and
// .env describes it from `make env` to `make destroy`.
func TestMakefile(t *testing.T) {
	if !withRealProvider(t) {
		return
	}
	m := newModule(t)
	root := filepath.Dir(m.folder)
	for name, text := range map[string]string{
		"deploy/my.auto.tfvars": "key_name = \"a-key\"\nssh_key = \"/my keys/a.pem\"\nssh_ingress_cidr = \"203.0.113.7/32\"\n",
		".env":                  "WARMUP=1s\n",
	} {
		if err := os.WriteFile(filepath.Join(root, name), []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	settings := func() string {
		text, err := os.ReadFile(filepath.Join(root, ".env"))
		if err != nil {
			t.Fatal(err)
		}
		return string(text)
	}

	withoutFleet := func() {
		t.Helper()
		output, err := finish(exec.Command("make", "-C", root, "TERRAFORM="+terraform, "env"))
		if err == nil || !strings.Contains(output, "make deploy makes one") || settings() != "WARMUP=1s\n" {
			t.Errorf("env without a fleet: %s\n%s", output, settings())
		}
	}
	withoutFleet()
	t.Setenv("TF_VAR_region", "eu-west-1")
	if output := m.make("deploy", "env", "TOPOLOGY=single_az"); !strings.Contains(settings(), "\nSSH_USER=admin\n") {
		t.Errorf("deploy env: %s", output)
	}
	t.Setenv("TF_VAR_region", "us-west-2")
	m.make("env")
	for _, expected := range []string{"WARMUP=1s\n", "\nFLEET_MANAGED=1\n", "\nNODE3_PRIVATE=10.77.0.", "\nCLIENT_INSTANCE=i-", "\nCLIENT_TYPE=c6i.2xlarge\n",
		"\nCLIENT_ZONE=eu-west-1a\n", "\nSSH_KEY=\"/my keys/a.pem\"\n"} {
		if !strings.Contains(settings(), expected) {
			t.Errorf("no %q in .env:\n%s", expected, settings())
		}
	}
	// moto forgets an instance's security groups, so the plan sets them again.
	if output := m.make("plan"); !regexp.MustCompile(`No changes|Plan: 0 to add, \d+ to change, 0 to destroy`).MatchString(output) ||
		!strings.Contains(output, "-var=region=eu-west-1 -var=account="+account) {
		t.Errorf("plan: %s", output)
	}
	// What an earlier destroy left knows its region as well.
	m.run("destroy", "-auto-approve", "-target=aws_route_table.fleet", "-var=region=eu-west-1", "-var-file=single_az.tfvars")
	output := m.make("destroy")
	if !strings.Contains(output, " destroyed.") || strings.Contains(output, " 0 destroyed") || !strings.Contains(output, "AWS still has there: 0") {
		t.Errorf("destroy: %s", output)
	}
	if settings() != "WARMUP=1s\n" {
		t.Errorf(".env after destroy:\n%s", settings())
	}
	withoutFleet()
}
