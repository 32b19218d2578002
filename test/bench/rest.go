package main

import (
	"context"
	"errors"
	"fmt"
	"path/filepath"
	"time"

	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/test/framework"
	"github.com/quorate/quorate/test/framework/audit"
)

const (
	// quiet is for how long the operator must have written nothing before clusters count as being at rest. Writes that
	// come less often than this are found while they are watched.
	quiet = 15 * time.Second
	// restPatience is for many clusters that start at once.
	restPatience = 10 * time.Minute
)

// rest is what the operator writes while nothing happens.
type rest struct {
	Clusters int `json:"clusters"`
	Members  int `json:"members"`
	// Seconds that were watched.
	Seconds float64 `json:"seconds"`
	// AllReady is how many seconds the clusters, created at once, took to be ready.
	AllReady float64 `json:"allReadySeconds"`
	// Writes to Kubernetes by the operator, without those to its Lease, for these clusters.
	Writes []string `json:"writes"`
	// WritesElsewhere are for clusters that are not part of the benchmark.
	WritesElsewhere int `json:"writesElsewhere"`
}

func measureRest(ctx context.Context, e *framework.Environment, o options) (r rest, err error) {
	defer func() { err = errors.Join(err, removeNamespaces(ctx, e)) }()
	namespace := newNamespaceName()
	if err := createNamespace(ctx, e, namespace); err != nil {
		return rest{}, err
	}
	r = rest{Clusters: o.single + o.triple, Members: o.single + 3*o.triple}
	start := time.Now()
	if err := createMany(ctx, e, o, namespace); err != nil {
		return rest{}, fmt.Errorf("%w\n\n%s", err, diagnosis(ctx, e, namespace))
	}
	r.AllReady = time.Since(start).Seconds()
	if err := awaitQuiet(ctx, e, namespace, start); err != nil {
		return rest{}, err
	}
	if err := r.watch(ctx, e, o, namespace); err != nil {
		return rest{}, err
	}
	return r, nil
}

// createMany creates all clusters at once and waits until all are ready.
func createMany(ctx context.Context, e *framework.Environment, o options, namespace string) error {
	ctx, cancel := context.WithTimeout(ctx, restPatience)
	defer cancel()
	var names []types.NamespacedName
	for i := range o.single + o.triple {
		c := o.cluster(namespace, fmt.Sprintf("rest-%02d", i), 1)
		if i < o.triple {
			*c.Spec.Replicas = 3
		}
		if err := e.Client.Create(ctx, c); err != nil {
			return fmt.Errorf("create EtcdCluster %s: %w", c.Name, err)
		}
		names = append(names, client.ObjectKeyFromObject(c))
	}
	for _, name := range names {
		if _, err := e.AwaitCluster(ctx, name, framework.Ready); err != nil {
			return err
		}
	}
	return nil
}

// awaitQuiet waits until the operator has written nothing for a while. The creation of the clusters must be found in
// the audit log: else it would not show the writes that are looked for either.
func awaitQuiet(ctx context.Context, e *framework.Environment, namespace string, created time.Time) error {
	ctx, cancel := context.WithTimeout(ctx, patience)
	defer cancel()
	return framework.Eventually(ctx, func(context.Context) string {
		now := time.Now()
		writes, _, err := operatorWrites(e, namespace, created, now)
		switch {
		case err != nil:
			return err.Error()
		case len(writes) == 0:
			return "the audit log has no write of " + framework.OperatorUser + ", although it created the clusters"
		}
		if last := writes[len(writes)-1]; now.Sub(last.Time) < quiet {
			return "the operator still writes: " + last.String()
		}
		return ""
	})
}

// operatorWrites are the operator's writes, without those to its Lease: those that concern the namespace or none of
// the others, and how many concern others.
func operatorWrites(
	e *framework.Environment, namespace string, from, to time.Time,
) (writes []audit.Request, elsewhere int, err error) {
	all, err := audit.Writes(filepath.Join(e.Dir(), "audit.log"), framework.OperatorUser, from, to)
	if err != nil {
		return nil, 0, err
	}
	writes, elsewhere = concerning(all, namespace)
	return writes, elsewhere, nil
}

// concerning sorts writes by whether they belong to the clusters of the namespace or to the operator itself.
func concerning(all []audit.Request, namespace string) (writes []audit.Request, elsewhere int) {
	for _, w := range all {
		switch {
		case w.Lease() && w.Namespace == framework.OperatorNamespace:
		case w.Namespace == namespace || w.Namespace == framework.OperatorNamespace || w.Namespace == "":
			writes = append(writes, w)
		default:
			elsewhere++
		}
	}
	return writes, elsewhere
}

// watch counts the operator's writes.
func (r *rest) watch(ctx context.Context, e *framework.Environment, o options, namespace string) error {
	start := time.Now()
	if pause(ctx, o.rest); ctx.Err() != nil {
		return ctx.Err()
	}
	writes, elsewhere, err := operatorWrites(e, namespace, start, time.Now())
	if err != nil {
		return err
	}
	r.Seconds, r.Writes, r.WritesElsewhere = o.rest.Seconds(), []string{}, elsewhere
	for _, w := range writes {
		r.Writes = append(r.Writes, w.String())
	}
	return allReady(ctx, e, namespace)
}

// allReady makes sure that the clusters were at rest and not broken.
func allReady(ctx context.Context, e *framework.Environment, namespace string) error {
	var list v1alpha1.EtcdClusterList
	if err := e.Client.List(ctx, &list, client.InNamespace(namespace)); err != nil {
		return fmt.Errorf("list the EtcdClusters: %w", err)
	}
	for i := range list.Items {
		if missing := framework.Ready(&list.Items[i]); missing != "" {
			return fmt.Errorf("EtcdCluster %s at the end of its rest: %s", list.Items[i].Name, missing)
		}
	}
	return nil
}
