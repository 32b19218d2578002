package main

import (
	"bufio"
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"time"
	"uuid"

	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/internal/cluster/resources/certs"
)

// The program of docs/applications.md and its Secret's files, below the checkout's top directory.
const (
	exampleDir     = "bin/benchmarks/example"
	exampleProgram = exampleDir + "/client"
)

// example is the output of that program. It writes numbered entries in sequence, and prints each that its watch sees.
type example struct {
	mu    sync.Mutex
	lines []outputLine
}

type outputLine struct {
	at   time.Time
	text string
}

func (l outputLine) isEntry() bool { return strings.Contains(l.text, " saw /") }

// exampleCost is what the examples noticed.
type exampleCost struct {
	Writes  int `json:"writes"`
	Retries int `json:"retries"`
	// Failed counts the writes, locks and watches that were given up, and the entries that came out of order.
	Failed int `json:"failed"`
	// Pause is the longest time between two entries, in seconds. It includes failed attempts.
	Pause float64 `json:"longestPause"`
}

func (c exampleCost) cells() string {
	if c == (exampleCost{}) {
		return "not run\t-"
	}
	return fmt.Sprintf("%d, %d, %d\t%.2f", c.Writes, c.Retries, c.Failed, c.Pause)
}

// startExamples runs the program on each route until the context ends. It speaks only TLS.
func (s *stage) startExamples(ctx context.Context, p planned) (all []*example, _ error) {
	if p.fullStop || !s.options.tls {
		return nil, nil
	}
	endpoints, err := s.subject.endpoints(ctx, 3)
	if err = errors.Join(err, s.mountSecret(ctx)); err != nil {
		return nil, err
	}
	for _, urls := range []string{strings.Join(endpoints, ","), "https://" + s.serviceAddress()} {
		e := &example{}
		if err := s.startExample(ctx, e, urls); err != nil {
			return nil, fmt.Errorf("start the example: %w", err)
		}
		all = append(all, e)
	}
	return all, nil
}

func (s *stage) mountSecret(ctx context.Context) error {
	var secret corev1.Secret
	key := client.ObjectKey{Namespace: s.observer.namespace, Name: certs.ClientSecretName(clusterName)}
	err := s.env.Client.Get(ctx, key, &secret)
	for name, content := range secret.Data {
		err = errors.Join(err, os.WriteFile(filepath.Join(s.env.Root, exampleDir, name), content, 0o600))
	}
	return err
}

func (s *stage) startExample(ctx context.Context, e *example, endpoints string) error {
	operator, err := s.env.OperatorPod(ctx)
	if err != nil {
		return err
	}
	root := s.env.Root
	argv := s.env.Tool("exec", operator.Spec.NodeName, "--", "setpriv", "--pdeathsig", "KILL",
		filepath.Join(root, exampleProgram), "-secret="+filepath.Join(root, exampleDir), "-endpoints="+endpoints,
		"-prefix=/"+uuid.New().String()+"/", "-interval="+requestInterval.String())
	cmd := exec.CommandContext(ctx, filepath.Join(root, argv[0]), argv[1:]...)
	cmd.Dir = root
	output, err := cmd.StderrPipe()
	if err != nil {
		return err
	}
	if err := cmd.Start(); err != nil {
		return err
	}
	go func() {
		for lines := bufio.NewScanner(output); lines.Scan(); {
			e.mu.Lock()
			e.lines = append(e.lines, outputLine{time.Now(), lines.Text()})
			e.mu.Unlock()
		}
		_ = cmd.Wait() // it is killed; an earlier exit shows as missing entries
	}()
	return e.awaitEntry(ctx)
}

// awaitEntry waits for the next entry.
func (e *example) awaitEntry(ctx context.Context) error {
	ctx, cancel := context.WithTimeout(ctx, requestTimeout)
	defer cancel()
	known := len(e.output())
	return repeat(ctx, "wait for an entry", func(context.Context) error {
		if news := e.output()[known:]; !slices.ContainsFunc(news, outputLine.isEntry) {
			return fmt.Errorf("it printed %v", news)
		}
		return nil
	})
}

func (e *example) output() []outputLine {
	e.mu.Lock()
	defer e.mu.Unlock()
	return e.lines
}

// costOfExamples counts what they noticed since a moment, including a pause that is not over yet.
func costOfExamples(ctx context.Context, all []*example, since time.Time) (c exampleCost) {
	for _, e := range all {
		if e.awaitEntry(ctx) != nil {
			c.Failed++
		}
		c.add(e.output(), since)
	}
	return c
}

func (c *exampleCost) add(lines []outputLine, since time.Time) {
	entries, last := 0, since
	for _, l := range lines {
		switch {
		case strings.Contains(l.text, " starting over: "):
			c.Failed++
		case strings.Contains(l.text, " retrying: "):
			c.Retries++
		case l.isEntry():
			if !strings.HasSuffix(l.text, fmt.Sprintf("/%08d", entries)) {
				c.Failed++
			}
			if entries++; l.at.After(since) {
				c.Writes, c.Pause, last = c.Writes+1, max(c.Pause, l.at.Sub(last).Seconds()), l.at
			}
		}
	}
}
