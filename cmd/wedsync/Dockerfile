# The wedsync node image. Build it from the repository root:
#   docker build -f cmd/wedsync/Dockerfile -t wedsync .
FROM golang:1.27-bookworm AS build
WORKDIR /src
COPY go.mod go.sum ./
RUN go mod download
# Include .git, from which the go command reads the version, commit and date.
COPY . .
RUN CGO_ENABLED=0 go build -trimpath -o /wedsync ./cmd/wedsync

FROM debian:bookworm-slim
# Calls to vendors need CA certificates, and the health check needs curl.
RUN apt-get update && apt-get install -y --no-install-recommends ca-certificates curl && rm -rf /var/lib/apt/lists/* \
    && useradd --system --uid 10001 --home-dir /data --create-home wedsync
COPY --from=build /wedsync /usr/local/bin/wedsync
USER wedsync
VOLUME /data
EXPOSE 8080
# Listen on all of the container's addresses. The host decides which ports to publish.
ENV WEDSYNC_DATA=/data WEDSYNC_HTTP_ADDR=0.0.0.0:8080 WEDSYNC_HTTP_ALLOW_PUBLIC=true GOMEMLIMIT=1GiB
HEALTHCHECK --interval=10s --timeout=3s --start-period=30s CMD curl -fsS http://127.0.0.1:8080/readyz
STOPSIGNAL SIGTERM
ENTRYPOINT ["wedsync"]
CMD ["serve"]
