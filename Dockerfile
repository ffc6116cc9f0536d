# A container of placed: a static binary, run by a user of its own. Build it in this folder: docker build -t placed .
FROM golang:1.26-trixie AS build
# The image ignores the toolchain in go.mod by default. With this, an older image fetches that patch release of Go.
ENV GOTOOLCHAIN=auto
WORKDIR /src
COPY go.mod go.sum ./
RUN go mod download
COPY . .
# Go asks git for the commit, which placed version prints.
# A clone that borrows objects from another one is unreadable here, which would fail the build.
RUN git status >/dev/null 2>&1 || rm -rf .git
RUN CGO_ENABLED=0 go build -trimpath -ldflags="-s -w -X main.containerListen=:8080" -o /placed ./cmd/placed

FROM debian:trixie-slim
# curl is for the health check. placed needs the certificate authorities for buckets, webhooks and --domain.
RUN apt-get update && \
	DEBIAN_FRONTEND=noninteractive apt-get install -y --no-install-recommends ca-certificates curl && \
	rm -rf /var/lib/apt/lists/*
# A new volume gets the owner of the folder on which it is mounted. deploy/compose.yaml mounts one on /backups.
RUN groupadd --gid 10001 placed && useradd --uid 10001 --gid placed --no-create-home --no-log-init placed && \
	mkdir /var/lib/placed /backups && chown placed:placed /var/lib/placed /backups
COPY --from=build /placed /usr/local/bin/placed
USER 10001:10001
# The public listener is on every interface (see the build), so that a published port reaches it. The operators' one stays inside.
ENV PLACED_ADMIN_LISTEN=localhost:8081 PLACED_DATA_DIR=/var/lib/placed
VOLUME /var/lib/placed
# Commands such as placed backup write into the current folder.
WORKDIR /var/lib/placed
EXPOSE 8080
# Whether the process answers. Whether it may get people is /readyz: a node that waits for its store must not be killed for it.
# The check cannot see flags, so it tries both schemes, and takes the port from PLACED_LISTEN. The certificate is for another name.
HEALTHCHECK --interval=5s --timeout=2s --start-period=60s --retries=3 CMD at=${PLACED_LISTEN:-:8080}; for scheme in http https; do \
	curl -fsSk --noproxy 127.0.0.1 "$scheme://127.0.0.1:${at##*:}/livez" && exit 0; done; exit 1
# After SIGTERM, placed needs time to close its sessions and to finish its backup: docker run --stop-timeout 90.
STOPSIGNAL SIGTERM
ENTRYPOINT ["placed"]
CMD ["serve"]
