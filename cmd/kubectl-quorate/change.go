package main

import (
	"bufio"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"strings"

	"github.com/spf13/cobra"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/cluster/reasons"
)

// change is a requested edit of an EtcdCluster and its completion check.
type change struct {
	cluster *v1alpha1.EtcdCluster
	// annotations and spec are merged into the EtcdCluster; nil removes a field.
	annotations map[string]any
	spec        map[string]any
	// manager is the field manager, if not the default, and then is called with the patched object, if set.
	manager string
	then    func(client.Object)
	// done reports whether the change is complete, and the message to print then.
	done func(c *v1alpha1.EtcdCluster) (string, bool)
}

// changeOptions are flags of all commands that change something.
type changeOptions struct{ dryRun, yes, noWait bool }

func (o *changeOptions) addFlags(cmd *cobra.Command) {
	cmd.Flags().BoolVar(&o.dryRun, "dry-run", false, "only print the equivalent kubectl command")
	cmd.Flags().BoolVar(&o.noWait, "no-wait", false, "return without waiting for completion")
}

// addConfirmation is for commands that ask before they act.
func (o *changeOptions) addConfirmation(cmd *cobra.Command) {
	cmd.Flags().BoolVarP(&o.yes, "yes", "y", false, "skip the confirmation prompt")
}

// cluster connects and reads the cluster that the command changes.
func (p *plugin) cluster(ctx context.Context, name string) (*v1alpha1.EtcdCluster, error) {
	if err := p.connect(); err != nil {
		return nil, err
	}
	return p.source.Cluster(ctx, p.key(name))
}

// carryOut prints the equivalent kubectl command, applies the change and waits for it to complete.
func (p *plugin) carryOut(ctx context.Context, o changeOptions, ch change) error {
	fmt.Fprintln(p.err, "$ "+ch.command())
	if o.dryRun {
		return nil
	}
	if warning := gitWarning(ch); warning != "" {
		fmt.Fprintln(p.err, warning)
	}
	since := p.source.Now()
	patched := ch.cluster.DeepCopy()
	patch := client.RawPatch(types.MergePatchType, ch.patch())
	if err := p.source.Client.Patch(ctx, patched, patch, client.FieldOwner(ch.manager)); err != nil {
		return fmt.Errorf("change EtcdCluster %s: %w", ch.cluster.Name, err)
	}
	if ch.then != nil {
		ch.then(patched)
	}
	if o.noWait || ch.done == nil {
		return nil
	}
	return p.follow(ctx, patched, since, ch.done)
}

func (ch change) patch() []byte {
	body := map[string]any{}
	if ch.annotations != nil {
		body["metadata"] = map[string]any{"annotations": ch.annotations}
	}
	if ch.spec != nil {
		body["spec"] = ch.spec
	}
	patch, err := json.Marshal(body)
	if err != nil {
		panic(err) // it holds texts, numbers and truth values
	}
	return patch
}

// command does the same with kubectl alone.
func (ch change) command() string {
	where := fmt.Sprintf("etcdclusters.quorate.dev %s -n %s", ch.cluster.Name, ch.cluster.Namespace)
	if ch.spec != nil {
		return fmt.Sprintf("kubectl patch %s --type=merge -p %s", where, reasons.ShellQuote(string(ch.patch())))
	}
	var list []string
	for name, value := range ch.annotations {
		if value == nil {
			list = append(list, name+"-")
		} else {
			list = append(list, name+"="+reasons.ShellQuote(fmt.Sprint(value)))
		}
	}
	return fmt.Sprintf("kubectl annotate --overwrite %s %s", where, strings.Join(list, " "))
}

var errNotConfirmed = errors.New("not confirmed, nothing was changed")

// confirm asks the user to type a word before an action that is hard to undo.
func (p *plugin) confirm(question, word string) error {
	fmt.Fprintf(p.err, "%s\nType %s to continue: ", question, word)
	answer, err := bufio.NewReader(oneByte{p.in}).ReadString('\n')
	if strings.TrimSpace(answer) != word {
		fmt.Fprintln(p.err)
		return errors.Join(errNotConfirmed, ignoreEnd(err))
	}
	return nil
}

// confirmUnlessInterrupted is confirm for a command that must clean up after Ctrl-C.
func (p *plugin) confirmUnlessInterrupted(ctx context.Context, question, word string) error {
	answered := make(chan error, 1) // reading the answer cannot be interrupted
	go func() { answered <- p.confirm(question, word) }()
	select {
	case <-ctx.Done():
		return ctx.Err()
	case err := <-answered:
		return err
	}
}
