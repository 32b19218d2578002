package main

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"path/filepath"
	"slices"
	"sync"

	"github.com/quorate/quorate/test/chaos/disaster"
)

// sitesAtOnce is how many clusters suffer disasters at the same time.
const sitesAtOnce = 3

// perSite is how many disasters one cluster suffers. The next one gets the kinds that are left.
const perSite = 4

// disasters causes that many disasters, of every kind in turn, in an order that the seed decides.
func (r *runner) disasters(ctx context.Context, seed uint64, count int) error {
	if count == 0 {
		return errors.New("-disasters must be at least 1")
	}
	var running sync.WaitGroup
	places, failures := make(chan struct{}, sitesAtOnce), make([]error, count)
	all := disaster.Kinds()
	rand.New(rand.NewPCG(seed, 1)).Shuffle(len(all), func(i, j int) { all[i], all[j] = all[j], all[i] })
	for i, kinds := range slices.Collect(slices.Chunk(slices.Repeat(all, count)[:count], perSite)) {
		own, failure := seed+uint64(i), &failures[i]
		places <- struct{}{}
		running.Go(func() {
			*failure = r.runDisasters(ctx, fmt.Sprint("disasters-", own), own, kinds...)
			<-places
		})
	}
	running.Wait()
	if err := errors.Join(failures...); err != nil {
		return err
	}
	fmt.Fprintf(r.out, "Disasters: %d. No acknowledged write was lost that an intact source held.\n", count)
	return nil
}

func (r *runner) runDisasters(ctx context.Context, name string, seed uint64, kinds ...disaster.Kind) error {
	out := labeled{name, r.out}
	if err := disaster.Run(ctx, r.env, seed, kinds, filepath.Join(r.dir, name), out); err != nil {
		fmt.Fprintln(out, err)
		return fmt.Errorf("%s: %w", name, err)
	}
	return nil
}

// losesWrites fails unless the running mutant loses writes in a disaster.
func (r *runner) losesWrites(ctx context.Context, m mutant) error {
	if err := r.runDisasters(ctx, m.plan.Name, 1, disaster.LaggingSurvivor()); !errors.Is(err, disaster.ErrLost) {
		return errors.Join(fmt.Errorf("the mutant %s was not caught", m.name), err)
	}
	fmt.Fprintf(r.out, "The mutant %s was caught.\n", m.name)
	return nil
}
