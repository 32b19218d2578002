package main

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"strings"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/utils/ptr"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/plugin/undo"
	"github.com/quorate/quorate/internal/plugin/view"
)

const chooseLeasedKeys = "Add --leased-keys drop to restore no key with a lease, so that clients acquire their locks " +
	"again.\nOr stop those clients, and add --leased-keys restore"

func (o *restoreOptions) setLeasedKeys(text string) error {
	for _, policy := range []v1alpha1.LeasedKeys{v1alpha1.LeasedKeysDrop, v1alpha1.LeasedKeysRestore} {
		if strings.EqualFold(text, string(policy)) {
			o.leasedKeys = &policy
			return nil
		}
	}
	return errors.New("choose drop or restore")
}

// restoreInPlace shows what a rollback does to locks, asks, and sets spec.restore.
func (p *plugin) restoreInPlace(ctx context.Context, o restoreOptions, name string) error {
	c, err := p.cluster(ctx, name)
	if err != nil {
		return err
	}
	id := ptr.Deref(c.Status.ClusterID, "")
	if id == "" {
		return fmt.Errorf("%s has no data to replace yet: run kubectl quorate status %[1]s", name)
	}
	target, err := o.target(p.source.Now())
	if err != nil {
		return err
	}
	to := ptr.Deref(target, v1alpha1.RestoreTarget{})
	if err := p.previewRollback(ctx, o, name, to); err != nil {
		return fmt.Errorf("nothing was changed: %w", err)
	}
	if !o.yes && !o.dryRun {
		question := fmt.Sprintf("\nAll members of %s will restart with the backup. Their volumes are kept.", name)
		if err := p.confirmUnlessInterrupted(ctx, question, name); err != nil {
			return err
		}
	}
	patch, err := restorePatch(c.Spec.Restore, &v1alpha1.RestoreSpec{
		From: v1alpha1.RestoreSource{ArchiveName: &o.archive}, To: target, Replaces: &id, LeasedKeys: o.leasedKeys,
	})
	if err != nil {
		return err
	}
	return p.rollBack(ctx, o, change{
		cluster: c, spec: map[string]any{"restore": patch},
		done: func(c *v1alpha1.EtcdCluster) (string, bool) {
			return name + " is serving the restored data. Now remove spec.restore, or put back its former value",
				ptr.Deref(c.Status.ClusterID, id) != id && asSpecified(c)
		},
	})
}

// rollBack tries the change first, because an older CRD would ignore leasedKeys, and the locks would come back.
func (p *plugin) rollBack(ctx context.Context, o restoreOptions, ch change) error {
	if !o.dryRun {
		err := p.source.Client.Patch(ctx, ch.cluster.DeepCopy(), client.RawPatch(types.MergePatchType, ch.patch()),
			client.DryRunAll, client.FieldValidation(metav1.FieldValidationStrict))
		if err != nil {
			return fmt.Errorf("nothing was changed. If a field is unknown, upgrade the operator: %w", err)
		}
	}
	return p.carryOut(ctx, o.changeOptions, ch)
}

// restorePatch returns the merge patch that leaves nothing of an earlier spec.restore.
func restorePatch(earlier, wanted *v1alpha1.RestoreSpec) (json.RawMessage, error) {
	with := func(r *v1alpha1.RestoreSpec) *v1alpha1.EtcdCluster {
		return &v1alpha1.EtcdCluster{Spec: v1alpha1.EtcdClusterSpec{Restore: r}}
	}
	data, err := client.MergeFrom(with(earlier)).Data(with(wanted))
	if err != nil {
		return nil, fmt.Errorf("write the patch: %w", err)
	}
	var patch struct {
		Spec struct{ Restore json.RawMessage }
	}
	patch.Spec.Restore = json.RawMessage("{}") // if nothing differs
	err = json.Unmarshal(data, &patch)
	return patch.Spec.Restore, err
}

// previewRollback returns an error if the archive lacks the state, or if a lock may go to a former holder and the user
// has not chosen what to do.
func (p *plugin) previewRollback(ctx context.Context, o restoreOptions, name string, to v1alpha1.RestoreTarget) error {
	var holders undo.Holders
	unknown := errors.New("--no-check is set")
	if !o.noCheck {
		state, err := p.findRollback(ctx, o, to)
		if err != nil {
			return err
		}
		holders, unknown = p.compareHolders(ctx, o, name, state)
	}
	if unknown == nil {
		holders.Print(p.out)
	} else {
		fmt.Fprintf(p.err, "The keys with a lease were not compared: %v.\n", unknown)
	}
	if o.leasedKeys == nil && (unknown != nil || holders.Moved.Count+holders.Revived.Count > 0) {
		return errors.New("a former holder could get a lock back while the current one still acts on it.\n" +
			chooseLeasedKeys)
	}
	if ptr.Deref(o.leasedKeys, "") == v1alpha1.LeasedKeysDrop {
		fmt.Fprintln(p.out, "No key with a lease will be restored, as if all leases had expired.")
	}
	return ctx.Err()
}

func (p *plugin) findRollback(ctx context.Context, o restoreOptions, to v1alpha1.RestoreTarget) (undo.Target, error) {
	var archive v1alpha1.EtcdArchive
	if err := p.source.Client.Get(ctx, p.key(o.archive), &archive); err != nil {
		return undo.Target{}, fmt.Errorf("read EtcdArchive %s: %w", o.archive, err)
	}
	o.dryRun = false // the preview is the purpose of a dry run, even if it takes a Pod
	found, err := p.findTarget(ctx, o, &archive, to)
	switch {
	case err != nil:
		return undo.Target{}, fmt.Errorf("%w\nTo restore without checking the archive, add --no-check", err)
	case found.Refusal != "":
		return undo.Target{}, errors.New(view.Clean(found.Refusal))
	}
	fmt.Fprintf(p.err, "The archive can restore %s.\n", view.Clean(found.State))
	return undo.Target{Revision: found.Revision, Lineage: found.Lineage}, nil
}

func (p *plugin) compareHolders(
	ctx context.Context, o restoreOptions, name string, state undo.Target,
) (holders undo.Holders, err error) {
	if state.Revision == 0 {
		return holders, errors.New("the operator is older than the plugin")
	}
	keys := keyOptions{cluster: name, archive: o.archive, relay: relayOptions{image: o.image}}
	err = p.withKeys(ctx, keys, func(s *keySession) (err error) {
		holders, err = s.Holders(ctx, state)
		return err
	})
	return holders, err
}
