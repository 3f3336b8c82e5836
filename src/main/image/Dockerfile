# Adds the AOT caches of the launcher and the operator to the image that Jib made. They are trained inside that very image,
# each time it changes: the JVM needs the paths and options of the training, and doesn't notice a cache of another jar.
ARG IMAGE
ARG JDK_IMAGE=eclipse-temurin:25-jdk-alpine

# The stand-in for the EC2 metadata service, with a Java of its own.
FROM ${JDK_IMAGE} AS mock
COPY src/tools/java/consul/launcher/mockec2 /src/consul/launcher/mockec2
RUN javac -proc:none -sourcepath /src -d /mock/classes /src/consul/launcher/mockec2/Ec2Mock.java && \
    jlink --add-modules java.base,jdk.httpserver --output /mock/runtime
ENTRYPOINT ["/mock/runtime/bin/java", "-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1", "-cp", "/mock/classes", "consul.launcher.mockec2.Ec2Mock"]

FROM ${IMAGE} AS training
USER root
COPY --from=mock /mock /mock
COPY src/main/image/train src/main/image/train-operator src/main/image/training-* /mock/
RUN sh /mock/train && \
    sh /mock/train-operator consul-launcher /mock/operator.aot /mock/runtime -cp /mock/classes consul.launcher.mockec2.Ec2Mock

FROM ${IMAGE}
COPY --from=training /mock/consul-launcher.aot /mock/operator.aot /opt/consul-launcher/
