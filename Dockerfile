# syntax=docker/dockerfile:1

# Compiles on the machine's own platform for any target: docker buildx build --platform linux/amd64,linux/arm64 .
# This line also names the Go of make TOOLCHAIN=release. Keep it at the newest patch.
FROM --platform=$BUILDPLATFORM golang:1.27.5 AS build
ARG TARGETOS
ARG TARGETARCH
ARG VERSION=dev
WORKDIR /src
COPY go.mod go.sum ./
RUN --mount=type=cache,target=/go/pkg/mod go mod download
COPY main.go ./
COPY api/ api/
COPY cmd/ cmd/
COPY controllers/ controllers/
COPY internal/ internal/
RUN --mount=type=cache,target=/go/pkg/mod --mount=type=cache,target=/root/.cache/go-build \
    CGO_ENABLED=0 GOOS=$TARGETOS GOARCH=$TARGETARCH \
    go build -trimpath -ldflags "-s -w -X main.version=$VERSION" -o /image/quorate . && \
    CGO_ENABLED=0 GOOS=$TARGETOS GOARCH=$TARGETARCH \
    go build -trimpath -ldflags "-s -w -X main.version=$VERSION" -o /image/quorate-archive ./cmd/quorate-archive
RUN install -d -m 1777 /image/tmp && \
    install -D -m 644 /etc/ssl/certs/ca-certificates.crt /image/etc/ssl/certs/ca-certificates.crt

FROM scratch
LABEL org.opencontainers.image.title="quorate" \
      org.opencontainers.image.description="An operator for etcd on Kubernetes" \
      org.opencontainers.image.licenses="Apache-2.0"
# The same files as in the image of make pack. /tmp keeps its mode only if its parent is copied.
COPY --from=build /image/ /
USER 65532:65532
ENTRYPOINT ["/quorate"]
