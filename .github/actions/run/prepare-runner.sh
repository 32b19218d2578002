#!/usr/bin/env bash
# Prepares GitHub's ubuntu-24.04 runner for the local Kubernetes. It deletes software, so it runs nowhere else.
set -euo pipefail

if [ "${1:-}" != github-hosted ]; then
	echo "this script is only for GitHub's own runners, which are discarded after the job" >&2
	exit 1
fi

# Only 14 GB of disk are guaranteed, which is too little for the caches and the members' volumes.
rm -rf /usr/local/lib/android /usr/share/dotnet /usr/local/.ghcup /usr/share/swift
df --human-readable /

# hack/kube uses the containerd on the PATH. The runner has Docker's newest, 2.x, but hack/kube writes the
# configuration of 1.x and is tested only with that. The runner's image does not keep Docker's repository.
curl --fail --silent --show-error --location --retry 3 --output /usr/share/keyrings/docker.asc \
	https://download.docker.com/linux/ubuntu/gpg
echo "deb [signed-by=/usr/share/keyrings/docker.asc] https://download.docker.com/linux/ubuntu noble stable" \
	>/etc/apt/sources.list.d/docker.list
"$(dirname "$0")/../../../hack/make/apt-install.sh" --allow-downgrades containerd.io=1.7.29-1~ubuntu.24.04~noble
systemctl stop docker.socket docker.service containerd.service
# Podman's runc would come before the one in containerd's package.
rm -f /usr/local/bin/runc
containerd --version
runc --version
