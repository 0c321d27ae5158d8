# Builds the image with `heartwood dist`, and takes its files. docs/start/install.md has the details.
#
#   docker build --tag heartwood:redis .                     replaces Redis' image
#   docker build --tag heartwood:server --target server .    runs a new node or cluster

# The image gets its C library and its programs from here. Debian 12 has a redis-cli under the BSD licence.
ARG DEBIAN_IMAGE=debian:bookworm
# Any image with a JDK for glibc in /opt/java/openjdk.
ARG JDK_IMAGE=eclipse-temurin:25-jdk
# With the value secret, Maven gets a settings.xml from --secret id=maven,src=FILE. No layer has that file.
ARG MAVEN_SETTINGS=none

FROM ${JDK_IMAGE} AS jdk

FROM ${DEBIAN_IMAGE} AS sources
RUN export DEBIAN_FRONTEND=noninteractive \
 && apt-get -o Acquire::Retries=3 update \
 && apt-get -o Acquire::Retries=3 upgrade -y \
 && apt-get -o Acquire::Retries=3 install -y --no-install-recommends binutils busybox jq maven redis-tools
COPY --from=jdk /opt/java/openjdk /opt/java/openjdk
ENV JAVA_HOME=/opt/java/openjdk LANG=C.UTF-8
WORKDIR /sources
COPY . .
# A copy from Windows may have CRLF and no file modes.
RUN grep -rIlZP '\r$' . | xargs -0r sed -i 's/\r$//' && find . -type f -exec chmod 644 {} +

FROM sources AS settings-none

# Docker's legacy builder runs every stage, and refuses a mount. ONBUILD runs only if this stage is chosen.
FROM sources AS settings-secret
ONBUILD RUN --mount=type=secret,id=maven,target=/root/.m2/settings.xml,required=true bash heartwood --version

# buildah skips the chosen stage unless the default is repeated here.
FROM settings-${MAVEN_SETTINGS:-none} AS build
# In a small VM, Java's default heap could not hold the image.
RUN HEARTWOOD_OPTS=-Xmx1g bash heartwood dist --only image --out /packages \
 && mkdir /layout /image \
 && tar -xf /packages/heartwood-*-redis.tar -C /layout \
 && jq -r '.[0].Layers[]' /layout/manifest.json >/layout/layers \
 && xargs -a /layout/layers -I LAYER tar -xpzf /layout/LAYER --numeric-owner -C /image \
 && rm -r /layout

# A Dockerfile cannot read settings from a file. These repeat those of OciImage, and PackagesTest compares them.
FROM scratch AS server
COPY --from=build /image/ /
LABEL org.opencontainers.image.title=Heartwood org.opencontainers.image.version=0.13.0
ENV PATH=/opt/heartwood/bin:/opt/java/bin:/usr/local/bin:/bin JAVA_HOME=/opt/java LANG=C.UTF-8
WORKDIR /data
VOLUME /data
EXPOSE 6379/tcp
USER 10001:10001
ENTRYPOINT ["/usr/local/bin/docker-entrypoint.sh"]
CMD ["server", "/etc/heartwood/heartwood.conf"]

FROM server AS redis
ENV HEARTWOOD_REDIS_ENTRYPOINT=redis
USER 0:0
CMD ["redis-server"]
