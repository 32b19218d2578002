# syntax=docker/dockerfile:1

# Compiles on the machine's own platform for any target: docker buildx build --platform linux/amd64,linux/arm64 .
# This line also names the Go of make TOOLCHAIN=release. Keep it at the newest patch.
FROM --platform=$BUILDPLATFORM golang:1.26.12 AS build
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
    go build -trimpath -ldflags "-s -w -X main.version=$VERSION" -o /quorate . && \
    CGO_ENABLED=0 GOOS=$TARGETOS GOARCH=$TARGETARCH \
    go build -trimpath -ldflags "-s -w -X main.version=$VERSION" -o /quorate-archive ./cmd/quorate-archive

FROM scratch
LABEL org.opencontainers.image.title="quorate" \
      org.opencontainers.image.description="An operator for etcd on Kubernetes" \
      org.opencontainers.image.licenses="Apache-2.0"
COPY --from=build /etc/ssl/certs/ca-certificates.crt /etc/ssl/certs/ca-certificates.crt
COPY --from=build /quorate /quorate-archive /
USER 65532:65532
ENTRYPOINT ["/quorate"]
