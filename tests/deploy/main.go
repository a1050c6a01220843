// SPDX-License-Identifier: Apache-2.0

// A stand-in for Terraform's AWS provider: it knows the arguments that deploy/ uses and makes
// up what AWS would answer. It shows that the module is well formed, what it would make, and
// what a change replaces, which moto cannot, since it forgets attributes. ec2_test.go runs the
// real provider.
package main

import (
	"context"
	"fmt"
	"log"
	"regexp"
	"strings"
	"sync/atomic"

	"github.com/hashicorp/terraform-plugin-go/tfprotov5"
	"github.com/hashicorp/terraform-plugin-go/tfprotov5/tf5server"
	"github.com/hashicorp/terraform-plugin-go/tftypes"
)

// What every zone of the stand-in offers.
var offered = []string{"c6i.2xlarge", "c6id.2xlarge"}

type attributes = map[string]tftypes.Value

// provider implements what Terraform calls for a module like ours; the rest is nil.
type provider struct {
	tfprotov5.ProviderServer
	made atomic.Int64
}

func (*provider) GetMetadata(context.Context, *tfprotov5.GetMetadataRequest) (*tfprotov5.GetMetadataResponse, error) {
	return &tfprotov5.GetMetadataResponse{}, nil
}

func (*provider) GetProviderSchema(context.Context, *tfprotov5.GetProviderSchemaRequest) (*tfprotov5.GetProviderSchemaResponse, error) {
	arguments, _ := schema(providerArguments)
	return &tfprotov5.GetProviderSchemaResponse{Provider: arguments,
		ResourceSchemas: schemas(resources), DataSourceSchemas: schemas(dataSources)}, nil
}

func (*provider) GetResourceIdentitySchemas(context.Context, *tfprotov5.GetResourceIdentitySchemasRequest) (*tfprotov5.GetResourceIdentitySchemasResponse, error) {
	return &tfprotov5.GetResourceIdentitySchemasResponse{}, nil
}

func (*provider) PrepareProviderConfig(_ context.Context, request *tfprotov5.PrepareProviderConfigRequest) (*tfprotov5.PrepareProviderConfigResponse, error) {
	return &tfprotov5.PrepareProviderConfigResponse{PreparedConfig: request.Config}, nil
}

func (*provider) ConfigureProvider(context.Context, *tfprotov5.ConfigureProviderRequest) (*tfprotov5.ConfigureProviderResponse, error) {
	return &tfprotov5.ConfigureProviderResponse{}, nil
}

func (*provider) StopProvider(context.Context, *tfprotov5.StopProviderRequest) (*tfprotov5.StopProviderResponse, error) {
	return &tfprotov5.StopProviderResponse{}, nil
}

func (*provider) ValidateResourceTypeConfig(context.Context, *tfprotov5.ValidateResourceTypeConfigRequest) (*tfprotov5.ValidateResourceTypeConfigResponse, error) {
	return &tfprotov5.ValidateResourceTypeConfigResponse{}, nil
}

func (*provider) ValidateDataSourceConfig(context.Context, *tfprotov5.ValidateDataSourceConfigRequest) (*tfprotov5.ValidateDataSourceConfigResponse, error) {
	return &tfprotov5.ValidateDataSourceConfigResponse{}, nil
}

func (*provider) UpgradeResourceState(_ context.Context, request *tfprotov5.UpgradeResourceStateRequest) (*tfprotov5.UpgradeResourceStateResponse, error) {
	known, _ := schema(resources[request.TypeName])
	state, err := request.RawState.Unmarshal(known.ValueType())
	if err != nil {
		return nil, err
	}
	upgraded, err := tfprotov5.NewDynamicValue(known.ValueType(), state)
	return &tfprotov5.UpgradeResourceStateResponse{UpgradedState: &upgraded}, err
}

func (*provider) ReadResource(_ context.Context, request *tfprotov5.ReadResourceRequest) (*tfprotov5.ReadResourceResponse, error) {
	return &tfprotov5.ReadResourceResponse{NewState: request.CurrentState}, nil
}

// PlanResourceChange leaves what AWS decides open, and names what a change replaces.
func (*provider) PlanResourceChange(_ context.Context, request *tfprotov5.PlanResourceChangeRequest) (*tfprotov5.PlanResourceChangeResponse, error) {
	known, replacing := schema(resources[request.TypeName])
	prior, _, err := read(known, request.PriorState)
	if err != nil {
		return nil, err
	}
	planned, ends, err := read(known, request.ProposedNewState)
	if err != nil || ends {
		return &tfprotov5.PlanResourceChangeResponse{PlannedState: request.ProposedNewState}, err
	}
	response := &tfprotov5.PlanResourceChangeResponse{}
	for _, attribute := range known.Block.Attributes {
		name := attribute.Name
		switch {
		case prior == nil && attribute.Computed && planned[name].IsNull():
			planned[name] = tftypes.NewValue(attribute.Type, tftypes.UnknownValue)
		case prior != nil && replacing[name] && !planned[name].Equal(prior[name]):
			response.RequiresReplace = append(response.RequiresReplace, tftypes.NewAttributePath().WithAttributeName(name))
		}
	}
	response.PlannedState, err = write(known, planned)
	return response, err
}

// ApplyResourceChange makes up what was left open.
func (p *provider) ApplyResourceChange(_ context.Context, request *tfprotov5.ApplyResourceChangeRequest) (*tfprotov5.ApplyResourceChangeResponse, error) {
	known, _ := schema(resources[request.TypeName])
	state, ends, err := read(known, request.PlannedState)
	if err != nil || ends {
		return &tfprotov5.ApplyResourceChangeResponse{NewState: request.PlannedState}, err
	}
	number := p.made.Add(1)
	answers := map[string]string{
		"id":         fmt.Sprintf("%s-%d", strings.TrimPrefix(request.TypeName, "aws_"), number),
		"public_ip":  fmt.Sprintf("198.51.100.%d", number),
		"private_ip": fmt.Sprintf("10.77.0.%d", number),
	}
	var zone string
	if request.TypeName == "aws_subnet" && state["availability_zone"].As(&zone) == nil {
		answers["id"] = "subnet-" + zone // tells the zone of the machines in it
	}
	if subnet, found := state["subnet_id"]; found && subnet.As(&zone) == nil {
		answers["availability_zone"] = strings.TrimPrefix(zone, "subnet-")
	}
	for _, attribute := range known.Block.Attributes {
		if state[attribute.Name].IsKnown() {
			continue
		}
		state[attribute.Name] = tftypes.NewValue(attribute.Type, nil)
		if attribute.Type.Is(tftypes.String) {
			state[attribute.Name] = tftypes.NewValue(tftypes.String, answers[attribute.Name])
		}
	}
	made, err := write(known, state)
	return &tfprotov5.ApplyResourceChangeResponse{NewState: made}, err
}

func (*provider) ReadDataSource(_ context.Context, request *tfprotov5.ReadDataSourceRequest) (*tfprotov5.ReadDataSourceResponse, error) {
	known, _ := schema(dataSources[request.TypeName])
	found, _, err := read(known, request.Config)
	if err != nil {
		return nil, err
	}
	found["id"] = tftypes.NewValue(tftypes.String, "found")
	if request.TypeName == "aws_ami" { // The id shows which image a machine got.
		found["id"] = tftypes.NewValue(tftypes.String, regexp.MustCompile(`[\w.-]+\*`).FindString(found["filter"].String()))
	}
	list := tftypes.List{ElementType: tftypes.String}
	if request.TypeName == "aws_ec2_instance_type_offerings" {
		var names []tftypes.Value
		for _, name := range offered {
			names = append(names, tftypes.NewValue(tftypes.String, name))
		}
		found["instance_types"] = tftypes.NewValue(list, names)
	}
	if request.TypeName == "aws_availability_zones" {
		var names []tftypes.Value
		for _, letter := range "abcd" {
			names = append(names, tftypes.NewValue(tftypes.String, "us-east-1"+string(letter)))
		}
		found["names"] = tftypes.NewValue(list, names)
	}
	state, err := write(known, found)
	return &tfprotov5.ReadDataSourceResponse{State: state}, err
}

// read gives the attributes of a value; nil and true if there is none.
func read(known *tfprotov5.Schema, value *tfprotov5.DynamicValue) (attributes, bool, error) {
	whole, err := value.Unmarshal(known.ValueType())
	if err != nil || whole.IsNull() {
		return nil, whole.IsNull(), err
	}
	var all attributes
	err = whole.As(&all)
	return all, false, err
}

func write(known *tfprotov5.Schema, all attributes) (*tfprotov5.DynamicValue, error) {
	value, err := tfprotov5.NewDynamicValue(known.ValueType(), tftypes.NewValue(known.ValueType(), all))
	return &value, err
}

func main() {
	serve := func() tfprotov5.ProviderServer { return &provider{} }
	if err := tf5server.Serve("registry.terraform.io/hashicorp/aws", serve); err != nil {
		log.Fatal(err)
	}
}
