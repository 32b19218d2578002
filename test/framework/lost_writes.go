package framework

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"time"

	clientv3 "go.etcd.io/etcd/client/v3"

	"github.com/quorate/quorate/test/recorder"
)

// KeyReader reads all keys below a prefix from one member.
type KeyReader interface {
	// Name of the member.
	Name() string
	// Read reads linearizably or, when serializable is set, what the member itself holds.
	Read(ctx context.Context, prefix string, serializable bool) (map[string]string, error)
}

// ErrLost is in the error of a member that lacks an acknowledged write, or holds something else in its place.
var ErrLost = errors.New("lost")

// CheckWrites reads everything back from every member, first linearizably, which makes the member catch up, then what
// it holds itself, and compares key by key. The error tells what each member lacks or has changed, and which members
// cannot be read.
func CheckWrites(ctx context.Context, readers []KeyReader, prefix string, acknowledged map[string]string) error {
	if len(readers) == 0 {
		return fmt.Errorf("no member to read the %d acknowledged writes from", len(acknowledged))
	}
	var faults []error
	for _, reader := range readers {
		for _, serializable := range []bool{false, true} {
			how := map[bool]string{false: "linearizable", true: "serializable"}[serializable]
			found, err := reader.Read(ctx, prefix, serializable)
			if err != nil {
				faults = append(faults, fmt.Errorf("%s cannot be read (%s): %w", reader.Name(), how, err))
				continue
			}
			if err := compare(acknowledged, found); err != nil {
				faults = append(faults, fmt.Errorf("%s (%s): %w", reader.Name(), how, err))
			}
		}
	}
	if err := errors.Join(faults...); err != nil {
		return fmt.Errorf("of %d acknowledged writes not all are known to be there:\n%w", len(acknowledged), err)
	}
	return nil
}

// compare returns ErrLost with the acknowledged writes that are missing or differ.
func compare(acknowledged, found map[string]string) error {
	const shown = 5
	var faults []string
	for _, key := range recorder.Lost(acknowledged, found) {
		if value, there := found[key]; there {
			faults = append(faults, fmt.Sprintf("%s is %q, acknowledged was %q", key, value, acknowledged[key]))
		} else {
			faults = append(faults, key+" is missing")
		}
	}
	if len(faults) == 0 {
		return nil
	}
	return fmt.Errorf("%d of %d %w: %s",
		len(faults), len(acknowledged), ErrLost, strings.Join(faults[:min(shown, len(faults))], ", "))
}

// CheckWrites checks that every voter that etcd lists holds every acknowledged write of the Writer.
func (m *Members) CheckWrites(ctx context.Context, prefix string, acknowledged map[string]string) error {
	list, err := m.Listed(ctx)
	if err != nil {
		return fmt.Errorf("read %d acknowledged writes back: %w", len(acknowledged), err)
	}
	var readers []KeyReader
	for _, member := range list.Members {
		if member.IsLearner {
			continue // a learner serves no linearizable reads, and its data counts for nothing yet
		}
		c, err := m.Client(ctx, member.Name)
		if err != nil {
			return fmt.Errorf("read %d acknowledged writes back: %w", len(acknowledged), err)
		}
		readers = append(readers, memberReader{member.Name, c})
	}
	return CheckWrites(ctx, readers, prefix, acknowledged)
}

type memberReader struct {
	name   string
	client *clientv3.Client
}

func (r memberReader) Name() string { return r.name }

func (r memberReader) Read(ctx context.Context, prefix string, serializable bool) (found map[string]string, err error) {
	ctx, cancel := context.WithTimeout(ctx, time.Minute)
	defer cancel()
	err = Eventually(ctx, func(ctx context.Context) string {
		answer, err := r.read(ctx, prefix, serializable)
		if err != nil {
			return err.Error()
		}
		found = answer
		return ""
	})
	return found, err
}

func (r memberReader) read(ctx context.Context, prefix string, serializable bool) (map[string]string, error) {
	ctx, cancel := context.WithTimeout(ctx, patience)
	defer cancel()
	options := []clientv3.OpOption{clientv3.WithPrefix()}
	if serializable {
		options = append(options, clientv3.WithSerializable())
	}
	response, err := r.client.Get(ctx, prefix, options...)
	if err != nil {
		return nil, err
	}
	found := make(map[string]string, len(response.Kvs))
	for _, kv := range response.Kvs {
		found[string(kv.Key)] = string(kv.Value)
	}
	return found, nil
}
