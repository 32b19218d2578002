package main

import (
	"context"
	"fmt"
	"math/rand/v2"
	"time"

	"github.com/quorate/quorate/test/bench/gate"
)

const (
	sizeRate    = 50
	sizeSeconds = 120
	day         = 24 * time.Hour
)

// size is what a day of ordinary writes takes in the store.
func size(ctx context.Context, b *bench) ([]line, error) {
	w, err := b.world(ctx)
	if err != nil {
		return nil, err
	}
	defer w.close()
	archiver, err := w.archiver(ctx)
	if err != nil {
		return nil, err
	}
	written := 0
	_, _, err = w.write(ctx, sizeRate*sizeSeconds, sizeRate, 1, func(i int) (string, string) {
		o := object(i)
		written += len(o)
		return fmt.Sprintf("/registry/pods/shop/web-%04d", i%300), o
	})
	if err != nil {
		return nil, err
	}
	if err := archiver.end(); err != nil {
		return nil, err
	}
	objects, err := w.objects("/log/")
	if err != nil {
		return nil, err
	}
	var stored int64
	for _, bytes := range objects {
		stored += bytes
	}
	perDay := func(n float64) float64 { return n * day.Seconds() / sizeSeconds }
	b.gate.Compare(gate.Figure{
		Name: fmt.Sprintf("stored per day with an interval of %s, GB", b.interval), Value: perDay(float64(stored)) / 1e9,
	})
	return []line{{
		fmt.Sprintf("stored a day at %d writes/s of %d bytes", sizeRate, written/(sizeRate*sizeSeconds)),
		fmt.Sprintf("%.2f GB in %.0f requests", perDay(float64(stored))/1e9, perDay(float64(len(objects)))),
		fmt.Sprintf("%.2f GB written", perDay(float64(written))/1e9),
	}}, nil
}

// object is a value like those that Kubernetes writes: much of it is the same each time, and some of it random.
func object(i int) string {
	random := rand.New(rand.NewPCG(uint64(i), 0))
	at := time.Unix(1_800_000_000+int64(i)/sizeRate, 0).UTC().Format(time.RFC3339)
	id := func() string { return fmt.Sprintf("%016x%016x", random.Uint64(), random.Uint64()) }
	return fmt.Sprintf(`{"kind":"Pod","apiVersion":"v1","metadata":{"name":"web-%04d","namespace":"shop","uid":"%s",`+
		`"resourceVersion":"%d","creationTimestamp":"%s","labels":{"app":"web","pod-template-hash":"6d4cf56db6"},`+
		`"ownerReferences":[{"apiVersion":"apps/v1","kind":"ReplicaSet","name":"web-6d4cf56db6","uid":"%s"}]},`+
		`"spec":{"containers":[{"name":"web","image":"registry.example.com/web@sha256:%s%s","resources":{"limits":`+
		`{"memory":"256Mi"}}}],"nodeName":"node-%d","schedulerName":"default-scheduler"},"status":{"phase":"Running",`+
		`"podIP":"10.%d.%d.%d","startTime":"%s","conditions":[{"type":"Ready","status":"True","lastTransitionTime":"%s"}],`+
		`"containerStatuses":[{"name":"web","ready":true,"restartCount":%d,"containerID":"containerd://%s%s"}]}}`,
		i%300, id(), i, at, id(), id(), id(), i%20, i%256, random.IntN(256), random.IntN(256), at, at, i%5, id(), id())
}
