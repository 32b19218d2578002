package storage

import (
	"context"
	"fmt"
	"time"

	"k8s.io/client-go/kubernetes"
	"k8s.io/client-go/tools/clientcmd"
	"k8s.io/client-go/util/workqueue"
	"sigs.k8s.io/sig-storage-lib-external-provisioner/v13/controller"
)

// Connect returns a client for a provisioner.
func Connect(kubeconfig string) (*kubernetes.Clientset, error) {
	config, err := clientcmd.BuildConfigFromFlags("", kubeconfig)
	if err != nil {
		return nil, fmt.Errorf("read kubeconfig: %w", err)
	}
	config.QPS, config.Burst = 200, 400
	return kubernetes.NewForConfig(config)
}

// Run provisions, expands and deletes volumes until ctx ends.
func Run(ctx context.Context, provisioner controller.Provisioner, resizer *Resizer) error {
	resized := make(chan error, 1)
	go func() { resized <- resizer.Run(ctx) }()
	controller.NewProvisionController(
		ctx, resizer.Client, resizer.Provisioner, provisioner,
		controller.LeaderElection(false),
		controller.Threadiness(16),
		controller.FailedProvisionThreshold(0),
		controller.FailedDeleteThreshold(0),
		controller.RateLimiter(workqueue.NewTypedItemExponentialFailureRateLimiter[string](
			100*time.Millisecond, 5*time.Second)),
	).Run(ctx)
	return <-resized
}
