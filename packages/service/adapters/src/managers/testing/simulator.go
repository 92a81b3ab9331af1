// Runs VMware's simulator of vCenter, from Debian's golang-github-vmware-govmomi-dev, for tests and benchmarks.
//
// It prints its URL, then reads one command per line and prints "done" after each:
//
//	move VM HOST   relocates the VM with this key to the host with this name
//	expire         ends the sessions of all other clients
//
// It ends with its standard input. The login is user and pass.
package main

import (
	"bufio"
	"context"
	"crypto/tls"
	"flag"
	"fmt"
	"io"
	"log"
	"net/url"
	"os"
	"strings"

	"github.com/vmware/govmomi"
	"github.com/vmware/govmomi/find"
	"github.com/vmware/govmomi/object"
	"github.com/vmware/govmomi/simulator"
	"github.com/vmware/govmomi/vim25/mo"
	"github.com/vmware/govmomi/vim25/types"
)

func must(err error) {
	if err != nil {
		fmt.Fprintln(os.Stderr, err)
		os.Exit(1)
	}
}

func main() {
	model := simulator.VPX()
	saved := flag.String("load", "", "a folder that govc object.save has written")
	flag.IntVar(&model.Cluster, "clusters", model.Cluster, "clusters")
	flag.IntVar(&model.ClusterHost, "hosts", model.ClusterHost, "hosts of each cluster")
	flag.IntVar(&model.Machine, "vms", model.Machine, "VMs of each cluster")
	flag.IntVar(&model.Host, "single-hosts", model.Host, "hosts outside of clusters")
	flag.Parse()
	log.SetOutput(io.Discard)
	defer model.Remove()
	if *saved == "" {
		must(model.Create())
	} else {
		must(model.Load(*saved))
	}
	model.Service.TLS = &tls.Config{}
	model.Service.Listen = &url.URL{Host: "127.0.0.1:0", User: url.UserPassword("user", "pass")}
	server := model.Service.NewServer()
	fmt.Println("https://" + server.URL.Host)

	for lines := bufio.NewScanner(os.Stdin); lines.Scan(); {
		run(server.URL, strings.Fields(lines.Text()))
		fmt.Println("done")
	}
}

func run(address *url.URL, words []string) {
	ctx := context.Background()
	client, err := govmomi.NewClient(ctx, address, true)
	must(err)
	switch words[0] {
	case "move":
		vm := object.NewVirtualMachine(client.Client, types.ManagedObjectReference{Type: "VirtualMachine", Value: words[1]})
		found, err := find.NewFinder(client.Client).HostSystem(ctx, "/DC0/host/*/"+words[2])
		must(err)
		host := found.Reference()
		task, err := vm.Relocate(ctx, types.VirtualMachineRelocateSpec{Host: &host}, types.VirtualMachineMovePriorityDefaultPriority)
		must(err)
		must(task.Wait(ctx))
	case "expire":
		var manager mo.SessionManager
		must(client.RetrieveOne(ctx, *client.ServiceContent.SessionManager, []string{"sessionList", "currentSession"}, &manager))
		for _, session := range manager.SessionList {
			if session.Key != manager.CurrentSession.Key {
				must(client.SessionManager.TerminateSession(ctx, []string{session.Key}))
			}
		}
	default:
		must(fmt.Errorf("unknown command %s", words[0]))
	}
}
