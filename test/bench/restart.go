package main

import "context"

// restart measures a rolling restart of all members on their volumes.
func (s *stage) restart(ctx context.Context, l *sample) error {
	return s.roll(ctx, l, restartDone, s.options.version, s.subject.restart)
}

func (s *byHand) restart(ctx context.Context) error {
	return s.roll(ctx, s.manifest.Version, func(ctx context.Context, m memberState) error {
		return deletePod(ctx, s.client, &m.pod)
	})
}
