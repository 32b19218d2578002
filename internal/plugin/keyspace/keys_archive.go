package keyspace

import (
	"bytes"
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/util/rand"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/archive/query"
	"github.com/quorate/quorate/internal/cluster/diagnosis"
	"github.com/quorate/quorate/internal/cluster/resources/jobs"
	"github.com/quorate/quorate/internal/plugin/cli"
	"github.com/quorate/quorate/internal/plugin/gather"
	"github.com/quorate/quorate/internal/plugin/helperpod"
	"github.com/quorate/quorate/internal/plugin/view"
)

const (
	// uploadTime is added to an archive's interval to get how far behind a healthy archive can be.
	uploadTime = 15 * time.Second
	// readerStart allows for a new node, or for attaching a volume.
	readerStart = 15 * time.Minute
)

// attachArchive gives a session the cluster's archive, or the reason why it has none.
func attachArchive(ctx context.Context, p *cli.Plugin, s *Session, o Options) error {
	if o.User != "" {
		s.NoArchive = "an EtcdUser cannot read it, because it has the keys of all tenants. An administrator of the " +
			"cluster can"
		return nil
	}
	if o.NoArchive {
		s.NoArchive = "--no-archive is set"
		return nil
	}
	var list v1alpha1.EtcdArchiveList
	err := p.Source.Client.List(ctx, &list, client.InNamespace(p.Namespace))
	if err != nil {
		err = errors.New("EtcdArchives cannot be listed: " + gather.Why(err))
	}
	a, none := archiveFor(list.Items, o.Cluster, o.Archive)
	if err = cmp.Or(err, none); err != nil {
		s.NoArchive = err.Error()
		if o.Archive != "" {
			return err
		}
		return nil
	}
	s.reader = &archiveReader{plugin: p, archive: a, cluster: s.access.Cluster, image: o.Relay.Image}
	s.Archive = s.reader.answer
	if a.Spec.Snapshots == nil {
		s.ArchiveLag = jobs.ArchiveInterval(a) + uploadTime
	}
	return nil
}

// archiveFor selects an archive of a cluster: the named one, or else the only one, or else the only continuous one.
func archiveFor(all []v1alpha1.EtcdArchive, cluster, name string) (*v1alpha1.EtcdArchive, error) {
	var names []string
	var found, continuous []*v1alpha1.EtcdArchive
	for i, a := range all {
		if a.Spec.ClusterName == cluster && (name == "" || a.Name == name) {
			found, names = append(found, &all[i]), append(names, a.Name)
			if a.Spec.Snapshots == nil {
				continuous = append(continuous, &all[i])
			}
		}
	}
	switch {
	case len(found) == 0:
		return nil, errors.New(strings.TrimSpace("the cluster has no EtcdArchive " + name))
	case len(found) == 1:
		return found[0], nil
	case len(continuous) == 1:
		return continuous[0], nil
	default:
		return nil, fmt.Errorf("the cluster has several: choose %s with --archive", strings.Join(names, " or "))
	}
}

// archiveReader runs quorate-archive in a Pod, which has the credentials for the storage and the encryption key.
type archiveReader struct {
	plugin  *cli.Plugin
	archive *v1alpha1.EtcdArchive
	cluster *v1alpha1.EtcdCluster
	image   string
	// temporary is the Pod that the reader has created, if any.
	temporary *corev1.Pod
}

func (r *archiveReader) answer(ctx context.Context, q query.Request, out io.Writer) error {
	pod, err := r.podFor(ctx, q)
	if err != nil {
		return err
	}
	request, err := json.Marshal(q)
	if err != nil {
		return fmt.Errorf("encode the request to the archive: %w", err)
	}
	command := slices.Concat([]string{jobs.ArchiveProgram, "read", "--query=" + string(request)},
		helperpod.FlagsOf(pod, "destination", "folder", "identity", "credentials", "work"))
	var stderr bytes.Buffer
	status, err := r.plugin.Source.Exec(ctx, pod, jobs.ArchiveContainer, command, nil, out, &stderr)
	switch {
	case err != nil || status == 0:
		return err
	case strings.Contains(stderr.String(), "usage: quorate-archive"):
		return errors.New("this operator version cannot read keys from an archive: upgrade it")
	case stderr.Len() == 0:
		return fmt.Errorf("reading the archive in Pod %s ended with exit code %d", pod.Name, status)
	default:
		return &helperpod.RefusedError{Text: view.Clean(stderr.String())}
	}
}

// podFor uses the archiver's Pod if it can. A state needs a full copy on disk, which could get the archiver evicted.
func (r *archiveReader) podFor(ctx context.Context, q query.Request) (*corev1.Pod, error) {
	if r.temporary != nil {
		return r.temporary, nil
	}
	archiver := helperpod.Archiver(ctx, r.plugin, r.archive.Name)
	if archiver != nil && q.Kind != query.KindState {
		return archiver, nil
	}
	if archiver != nil {
		r.image = cmp.Or(r.image, helperpod.ArchiveContainer(archiver).Image)
	}
	at, err := helperpod.CheckNeeds(ctx, r.plugin, helperpod.LocationOf(r.archive, r.plugin.Namespace))
	if err != nil {
		return nil, err
	}
	err = helperpod.WithImage(ctx, r.plugin, r.image, r.archive.Name, func(image helperpod.Image) error {
		err := r.start(ctx, at, image)
		if err != nil {
			r.close(ctx)
		}
		return err
	})
	return r.temporary, err
}

func (r *archiveReader) start(ctx context.Context, at v1alpha1.ArchiveLocation, image helperpod.Image) error {
	p := r.plugin
	cluster, operator, err := helperpod.Settings(ctx, p, r.cluster, image.Name)
	if err != nil {
		return err
	}
	pod := jobs.ArchiveReader(cluster, operator, "quorate-archive-read-"+rand.String(5), at)
	diagnosis.New(p.Source.Client).AvoidMultiAttach(ctx, pod.Namespace, &pod.Spec)
	// An interrupt can arrive while the Pod is being created. Creation continues, so that the deletion finds the Pod.
	last, cancel := context.WithTimeout(context.WithoutCancel(ctx), helperpod.CleanupTimeout)
	defer cancel()
	err = p.Source.Client.Create(last, pod)
	if !gather.Forbidden(err) {
		r.temporary = pod
	}
	if err != nil {
		return fmt.Errorf("create a Pod to read the archive: %w", helperpod.ExplainRefusal(err))
	}
	fmt.Fprintf(p.Err, "Reading the archive with the temporary Pod %s.\n", pod.Name)
	starting, cancel := context.WithTimeout(ctx, readerStart)
	defer cancel()
	if err := helperpod.AwaitStart(starting, p, pod, image); err != nil || pod.Status.Phase == corev1.PodRunning {
		return err
	}
	return fmt.Errorf("the Pod that reads the archive failed: %s", cmp.Or(view.Clean(pod.Status.Message),
		"its image may be older than the plugin"))
}

// close deletes the temporary Pod.
func (r *archiveReader) close(ctx context.Context) {
	if r.temporary == nil {
		return
	}
	if err := helperpod.Delete(ctx, r.plugin, r.temporary); err != nil {
		fmt.Fprintln(r.plugin.Err, err)
	}
	r.temporary = nil
}
