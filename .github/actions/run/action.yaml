name: Run a check
description: Prepares an Ubuntu runner, runs a command with cached builds, and uploads its results.
inputs:
  command:
    description: The command, as you would run it locally.
    required: true
  root:
    description: Whether to run it as root, on a machine that is prepared for the local Kubernetes.
    default: "true"
  micromamba:
    description: Whether to install micromamba, for programs from conda-forge.
    default: "false"
  save-cache:
    description: >-
      Whether a green run on main saves the cache. There is one cache with root and one without. Each should be saved
      by the one job that builds the most, because a repository has only 10 GB for all caches.
    default: "false"
  artifact:
    description: The name under which the results are uploaded.
    required: true
runs:
  using: composite
  steps:
    - if: inputs.root == 'true'
      shell: bash
      run: sudo "$GITHUB_ACTION_PATH/prepare-runner.sh" "$RUNNER_ENVIRONMENT"
    - id: go
      uses: actions/setup-go@b7ad1dad31e06c5925ef5d2fc7ad053ef454303e # v7.0.0
      with:
        go-version-file: hack/tools/cert-manager/go.mod # it asks for the newest Go of all modules
        cache: false # it would miss what root builds, and QUORATE_CACHE
    - uses: actions/setup-node@8fccf151e3ba8038c300f83b40c8fd1e94f9c5ce # v7.2.0
      with:
        node-version: 26
    - if: inputs.micromamba == 'true'
      uses: mamba-org/setup-micromamba@d7c9bd84e824b79d2af72a2d4196c7f4300d3476 # v3.0.0
      with:
        init-shell: none
        post-cleanup: none
    - id: cache
      uses: actions/cache/restore@27d5ce7f107fe9357f9df03efb73ab90386fccae # v5.0.5
      with:
        path: ~/builds
        key: builds-root-${{ inputs.root }}-go${{ steps.go.outputs.go-version }}-${{ hashFiles('**/go.sum', 'hack/make/tools.mk', 'hack/kube/internal/build/*.go') }}
        restore-keys: builds-root-${{ inputs.root }}-go${{ steps.go.outputs.go-version }}-
    - id: command
      shell: bash
      env:
        COMMAND: ${{ inputs.command }}
        SUDO: ${{ inputs.root == 'true' && 'sudo' || '' }}
      # sudo resets HOME and PATH, so every cache is named explicitly.
      run: |
        mkdir -p ~/builds
        ${SUDO:+sudo} env "PATH=$PATH" CI=true "GOMODCACHE=$HOME/builds/modules" "GOCACHE=$HOME/builds/go" \
          "GOLANGCI_LINT_CACHE=$HOME/builds/lint" "QUORATE_CACHE=$HOME/builds/quorate" bash -c "$COMMAND"
    # The actions below run as the runner's user. The image store is only valid with its original owners, and is
    # unpacked again in seconds.
    - if: always() && inputs.root == 'true'
      shell: bash
      run: |
        mkdir -p bin ~/builds
        sudo chown -R "$(id -u):$(id -g)" bin ~/builds
        sudo rm -rf ~/builds/quorate/image-store-*
    - if: inputs.save-cache == 'true' && github.ref == 'refs/heads/main' && steps.cache.outputs.cache-hit != 'true'
      uses: actions/cache/save@27d5ce7f107fe9357f9df03efb73ab90386fccae # v5.0.5
      with:
        path: ~/builds
        key: ${{ steps.cache.outputs.cache-primary-key }}
    # Paths in the artifact are relative to bin.
    - if: always()
      uses: actions/upload-artifact@bbbca2ddaa5d8feaa63e36b76fdaad77386f024f # v7.0.0
      with:
        name: ${{ inputs.artifact }}
        overwrite: true
        if-no-files-found: ignore
        path: |
          bin/counts
          bin/release-check
          bin/e2e-rights
          bin/chaos
          bin/pictures
          bin/bench.json
          bin/sim.log
          ${{ steps.command.outcome != 'success' && 'bin/sim' || '' }}
