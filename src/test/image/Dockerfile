# The launcher's image with what the tests of its contract need around it: a JDK, and the programs that they use.
ARG IMAGE
ARG JDK_IMAGE

FROM ${JDK_IMAGE} AS jdk

FROM ${IMAGE}
USER root
COPY --from=jdk /opt/java /opt/java
ADD programs.tar /
COPY classes /tests/classes
COPY lib /tests/lib
# Names of files in tests aren't all ASCII.
ENV LANG=C.UTF-8
# The first of few processes take up numbers that kill takes for signals, where a group is meant: "-15" is TERM.
ENTRYPOINT ["/bin/sh", "-c", "while [ $(/bin/sh -c 'echo $$') -lt 100 ]; do :; done; exec \"$@\"", "sh", \
    "/opt/java/openjdk/bin/java", "--enable-native-access=ALL-UNNAMED", "-XX:TieredStopAtLevel=1", \
    "-Dlauncher.command=/usr/local/bin/docker-entrypoint.sh", "-Dcontract.root.required=true", \
    "-cp", "/tests/classes:/tests/lib/*", "org.junit.platform.console.ConsoleLauncher"]
