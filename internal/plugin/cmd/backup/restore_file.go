package backup

import (
	"context"
	"errors"
	"fmt"

	"k8s.io/apimachinery/pkg/api/equality"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/utils/ptr"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/archive/contents"
	"github.com/quorate/quorate/internal/plugin/cli"
	"github.com/quorate/quorate/internal/plugin/helperpod"
	"github.com/quorate/quorate/internal/plugin/view"
)

// fileRestore is one run of restore --file. A run can end after any step, and a repeated run continues from there:
//
//	Step                                Owner of the PVC   A repeated run
//	1. Upload and check the file        the Job            deletes the upload, and begins again
//	2. Name the upload in spec.restore  the Job            continues with step 3
//	3. Hand the PVC over, and follow    the EtcdCluster    follows the restore
//	4. Put back the former value        the EtcdCluster    only deletes the upload
//	5. Delete the upload
//
// For a new cluster, steps 4 and 5 follow the switch at once.
type fileRestore struct {
	*cli.Plugin
	options restoreOptions
	file    localFile
}

func restoreFile(ctx context.Context, p *cli.Plugin, o restoreOptions, name string) error {
	if o.inPlace && o.leasedKeys == nil {
		return errors.New("the locks in a file are not compared with the cluster's, so a former holder could get a lock " +
			"back while the current one still acts on it.\n" + cli.ChooseLeasedKeys)
	}
	file, err := findLocalFile(o.file)
	if err != nil {
		return err
	}
	if err := p.Connect(); err != nil {
		return err
	}
	r := fileRestore{Plugin: p, options: o, file: file}
	uploads, err := findUploads(ctx, p, name)
	if err != nil {
		return err
	}
	for _, u := range uploads {
		if isRepeat, err := r.resume(ctx, name, u); isRepeat || err != nil {
			return err
		}
	}
	return r.begin(ctx, name)
}

// begin restores the file from the start.
func (r fileRestore) begin(ctx context.Context, name string) error {
	prepare := r.prepareNew
	if r.options.inPlace {
		prepare = r.prepareInPlace
	}
	u := newUpload(name, r.file.storedName(), r.options.leasedKeys)
	c, err := prepare(ctx, name, &u)
	if err != nil {
		return err
	}
	if r.options.DryRun {
		fmt.Fprintf(r.Err, "A dry run uploads nothing, so only the start of %s was checked, and PVC %s does not exist.\n",
			r.file.path, u.name)
		return r.request(ctx, c, u)
	}
	if err := r.uploadAndConfirm(ctx, c, &u); err != nil {
		return errors.Join(explainUnchanged(ctx, err), u.remove(ctx, r.Plugin))
	}
	since := r.Source.Now()
	// An interrupt must not come between naming the upload and handing it over.
	whole, cancel := context.WithTimeout(context.WithoutCancel(ctx), helperpod.CleanupTimeout)
	defer cancel()
	if err = r.request(whole, c, u); err == nil {
		err = u.handOver(whole, r.Plugin, c)
	}
	if err != nil { // the request may have taken effect
		return fmt.Errorf("%w\nPVC %s has the upload, but may expire. To continue, repeat the command", err, u.name)
	}
	return r.follow(ctx, c, u, since)
}

func explainUnchanged(ctx context.Context, err error) error {
	if ctx.Err() != nil {
		err = cli.ErrInterrupted
	}
	if errors.Is(err, cli.ErrNotConfirmed) {
		return err
	}
	return fmt.Errorf("nothing was changed: %w", err)
}

// prepareNew returns the cluster to create, unless it would be refused.
func (r fileRestore) prepareNew(ctx context.Context, name string, u *upload) (*v1alpha1.EtcdCluster, error) {
	if _, err := r.Cluster(ctx, name); err == nil {
		return nil, nameTaken(name)
	} else if !apierrors.IsNotFound(err) {
		return nil, err
	}
	if err := checkNotRetained(ctx, r.Plugin, name); err != nil {
		return nil, err
	}
	c := r.NewCluster(name)
	c.Spec.Restore = u.Restore
	if err := checkRoomForUpload(ctx, r.Plugin, c); err != nil {
		return nil, fmt.Errorf("nothing was created: %w", err)
	}
	if err := r.Source.Client.Create(ctx, c.DeepCopy(), client.DryRunAll); err != nil {
		return nil, fmt.Errorf("nothing was created: %w", err)
	}
	return c, nil
}

// prepareInPlace returns the cluster to roll back, after the refusals and warnings that need no upload.
func (r fileRestore) prepareInPlace(ctx context.Context, name string, u *upload) (*v1alpha1.EtcdCluster, error) {
	c, err := r.Cluster(ctx, name)
	if err != nil {
		return nil, err
	}
	id, err := replacedID(c)
	if err != nil {
		return nil, err
	}
	tooLarge := checkFit(c, contents.Upload{Size: r.file.size}) // unpacking does not shrink it
	if err := errors.Join(tooLarge, r.checkNoDeletedUpload(ctx, c), checkRoomForUpload(ctx, r.Plugin, c)); err != nil {
		return nil, fmt.Errorf("nothing was changed: %w", err)
	}
	u.Restore.Replaces, u.Former = &id, lasting(c.Spec.Restore)
	if _, err := tryRestore(ctx, r.Plugin, cli.ChangeOptions{}, c, u.Restore); err != nil {
		return nil, fmt.Errorf("nothing was changed: %w", err)
	}
	printLeasedKeys(r.Plugin, r.options)
	warnOfDelays(ctx, r.Plugin, r.options, c)
	r.WarnIfRestoreIsReverted(c)
	return c, nil
}

// uploadAndConfirm does all that precedes the change of a cluster. It fits a new cluster's spec to the file.
func (r fileRestore) uploadAndConfirm(ctx context.Context, c *v1alpha1.EtcdCluster, u *upload) error {
	found, err := r.send(ctx, c, u)
	if err != nil {
		return err
	}
	fmt.Fprintf(r.Err, "The database has %s: %s.\n", view.Bytes(found.Size), view.Clean(found.State))
	if r.options.inPlace {
		err = checkFit(c, found)
	} else {
		fitToFile(c, found)
	}
	if err != nil {
		return err
	}
	fmt.Fprint(r.Err, describeUsers(c, found))
	if r.options.inPlace {
		if err := r.confirm(ctx, c); err != nil {
			return err
		}
	}
	u.SHA256 = found.SHA256
	return u.saveRecord(ctx, r.Plugin)
}

// send uploads the file, and deletes the Pod that has received it.
func (r fileRestore) send(ctx context.Context, c *v1alpha1.EtcdCluster, u *upload) (found contents.Upload, err error) {
	var quota int64 // a new cluster gets the one that the file needs
	if r.options.inPlace {
		quota = largestQuota(c)
	}
	archive, _ := onlyArchive(ctx, r.Plugin, c.Name) // it only names the image for those who cannot read the operator's
	attempted := false
	err = helperpod.WithImage(ctx, r.Plugin, r.options.image, archive, func(image helperpod.Image) error {
		if attempted { // the objects of the first attempt may take a while to disappear
			if err := u.remove(ctx, r.Plugin); err != nil {
				return err
			}
			u.rename(c.Name)
		}
		attempted = true
		pod, err := u.startPod(ctx, r.Plugin, c, image, r.file.size)
		if err != nil {
			return err
		}
		fmt.Fprintf(r.Err, "Uploading %s (%s) to PVC %s.\n", r.file.path, view.Bytes(r.file.size), u.name)
		if found, err = r.file.sendTo(ctx, r.Plugin, pod, quota); err != nil {
			return err
		}
		return helperpod.DeleteAndWait(ctx, r.Plugin, pod)
	})
	return found, err
}

// confirm asks for the consent to a rollback. That consent is for the cluster as it was before the upload.
func (r fileRestore) confirm(ctx context.Context, c *v1alpha1.EtcdCluster) error {
	if !r.options.Yes {
		if err := r.Confirm(ctx, rollbackQuestion(c, "the snapshot "+r.file.path), c.Name); err != nil {
			return err
		}
	}
	now, err := r.Cluster(ctx, c.Name)
	if err != nil {
		return err
	}
	sameData := now.UID == c.UID && ptr.Equal(now.Status.ClusterID, c.Status.ClusterID)
	if !sameData || !equality.Semantic.DeepEqual(now.Spec.Restore, c.Spec.Restore) {
		return fmt.Errorf("another restore or a recovery of %s began during the upload: check %s", c.Name,
			cli.CommandFor("status", c))
	}
	*c = *now
	return nil
}

// request names the upload in spec.restore, and updates c. A dry run only prints the manifest or the patch.
func (r fileRestore) request(ctx context.Context, c *v1alpha1.EtcdCluster, u upload) error {
	o := r.options
	o.NoWait = true
	if !o.inPlace {
		return createRestored(ctx, r.Plugin, o, c)
	}
	change, err := changeRestore(c, c.Spec.Restore, u.Restore)
	if err != nil {
		return err
	}
	change.Then = func(patched client.Object) { c.Generation = patched.GetGeneration() }
	return r.CarryOut(ctx, o.ChangeOptions, change)
}
