package helperpod

import (
	"context"
	"errors"
	"fmt"

	batchv1 "k8s.io/api/batch/v1"

	"github.com/quorate/quorate/internal/cluster/resources/jobs"
	"github.com/quorate/quorate/internal/plugin/cli"
)

// ErrNoImage means that the user must set --image.
var ErrNoImage = errors.New("cannot determine the operator's image")

// ChooseImage returns the image for a Pod that reads an archive with its Secrets: the given image, the image of the
// EtcdArchive's own Pods, or the operator's. The archive's name is empty if it has no EtcdArchive.
func ChooseImage(ctx context.Context, p *cli.Plugin, given, archive string) (string, error) {
	if given != "" {
		return given, nil
	}
	if image := findKeeperImage(ctx, p, archive); image != "" {
		return image, nil
	}
	image, err := p.DeployedImage(ctx)
	if err != nil {
		return "", fmt.Errorf("%w (%w): set --image", ErrNoImage, err)
	}
	return image, nil
}

// findKeeperImage returns the operator's image from the archive's CronJob, which only the archive's own namespace can
// change. It is empty if the CronJob cannot be read.
func findKeeperImage(ctx context.Context, p *cli.Plugin, archive string) string {
	var keeper batchv1.CronJob
	if archive == "" || p.Source.Client.Get(ctx, p.Key(jobs.ArchiveKeeperName(archive)), &keeper) != nil {
		return ""
	}
	for _, container := range keeper.Spec.JobTemplate.Spec.Template.Spec.InitContainers {
		if container.Name == "install" { // the main container has etcd's image
			return container.Image
		}
	}
	return ""
}
