package cli

import (
	"context"
	"fmt"
	"regexp"
	"strings"

	"github.com/quorate/quorate/internal/plugin/view"
)

// VersionTime is how long the operator's version is looked for.
const VersionTime = 2 * CompletionTime

// VersionOfImage is the image's tag; the whole image when it has only a digest.
func VersionOfImage(image string) string {
	name, _, _ := strings.Cut(image, "@")
	if _, tag, found := strings.Cut(name[strings.LastIndex(name, "/")+1:], ":"); found {
		return tag
	}
	return image
}

var (
	// buildSuffix marks local changes, or the architectures of an image from make quickstart.
	buildSuffix = regexp.MustCompile(`([-+]dirty|-amd64|-arm64)+$`)
	// commitSuffix ends the version of a commit without a tag, as Go or git describe writes it.
	commitSuffix = regexp.MustCompile(`-g?([0-9a-f]{7})[0-9a-f]*$`)
	semantic     = regexp.MustCompile(`^v\d+\.\d+\.\d+`)
)

// releaseOf returns the commit or the tag that a version names; empty if it names neither, like "dev".
func releaseOf(version string) string {
	if !semantic.MatchString(version) {
		return ""
	}
	version = buildSuffix.ReplaceAllString(version, "")
	if commit := commitSuffix.FindStringSubmatch(version); commit != nil {
		return commit[1]
	}
	return version
}

// WarnOfImage warns if the image is known to come from another release than the plugin. It warns once for each version.
func (p *Plugin) WarnOfImage(image string) {
	version := VersionOfImage(image)
	own, other := releaseOf(p.Version()), releaseOf(version)
	if own == "" || other == "" || own == other || version == p.warnedOf {
		return
	}
	p.warnedOf = version
	fmt.Fprintf(p.Err, "warning: the plugin is %s, but the operator's image is %s. If a command fails, install the "+
		"plugin of the operator's release.\n", p.Version(), view.Clean(version))
}

// WarnOfOperator does the same for the running operator. It says nothing to tenants, who cannot read its Deployment.
func (p *Plugin) WarnOfOperator(ctx context.Context) {
	if releaseOf(p.Version()) == "" {
		return
	}
	ctx, cancel := context.WithTimeout(ctx, VersionTime)
	defer cancel()
	if image, err := p.DeployedImage(ctx); err == nil {
		p.WarnOfImage(image)
	}
}
