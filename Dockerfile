# raftperf with the servers of SYSTEMS, on Debian 12. docs/INSTALLING.md says how to run it.
FROM debian:12 AS build
RUN apt-get update -q && apt-get install -y -q --no-install-recommends ca-certificates git make
WORKDIR /src
COPY . .
ARG SYSTEMS=libraft
RUN make package

FROM debian:12
COPY --from=build /src/build/raftperf_*.deb /tmp/
# More Debian packages, such as etcd-server or linux-perf.
ARG PACKAGES=
RUN apt-get update -q && \
    DEBIAN_FRONTEND=noninteractive apt-get install -y -q --no-upgrade /tmp/raftperf_*.deb ca-certificates tini $PACKAGES && \
    rm -rf /tmp/raftperf_*.deb /var/lib/apt/lists/*
# Both directories suit any user, so that `docker run --user` needs nothing else.
RUN install -d -m 1777 /data
ENV RAFTPERF_STATE_DIR=/var/tmp/raftperf
WORKDIR /data
USER 65534:65534
# tini reaps orphaned processes and forwards signals.
ENTRYPOINT ["tini", "--", "raftperf"]
CMD ["--help"]
