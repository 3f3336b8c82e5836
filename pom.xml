<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0"
         xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 https://maven.apache.org/xsd/maven-4.0.0.xsd">
    <modelVersion>4.0.0</modelVersion>

    <groupId>io.github.consul-launcher</groupId>
    <artifactId>consul-launcher</artifactId>
    <version>0.13.0</version>

    <name>consul-launcher</name>
    <description>The Consul container entrypoint for AWS ECS: asks EC2 who it is, assembles the agent command, runs Consul.</description>
    <inceptionYear>2026</inceptionYear>
    <licenses>
        <license>
            <name>Apache-2.0</name>
            <url>https://www.apache.org/licenses/LICENSE-2.0.txt</url>
        </license>
    </licenses>

    <properties>
        <!-- source and target, not release: sun.misc.Signal is outside of what "release" lets through. -->
        <maven.compiler.source>25</maven.compiler.source>
        <maven.compiler.target>25</maven.compiler.target>
        <project.build.sourceEncoding>UTF-8</project.build.sourceEncoding>
        <project.reporting.outputEncoding>UTF-8</project.reporting.outputEncoding>
        <!-- The same sources give the same jar. -->
        <project.build.outputTimestamp>2026-01-01T00:00:00Z</project.build.outputTimestamp>
        <!-- The profile lint has classes of its own, so that it takes no unchecked ones for current. -->
        <classes.parent>${project.build.directory}</classes.parent>
        <!-- What runs: the jar, its libraries, the starter. bin/ and the image take it from here. -->
        <launcher.directory>${project.build.directory}/launcher</launcher.directory>
        <!-- Leaves out that directory's Java runtime and AOT caches. The image has its own. -->
        <training.skip>false</training.skip>
        <!-- The libraries in lib/aws, which only the operator uses. -->
        <aws.groups>software.amazon,org.reactivestreams</aws.groups>
        <!-- The image: what Dockerfile.base made, and what it becomes; docker:// is the local engine. bin/image sets them. -->
        <image.base>docker://consul-launcher-base</image.base>
        <image.name>consul-launcher</image.name>
        <image.revision>unknown</image.revision>

        <!-- Run time -->
        <okhttp.version>5.5.1</okhttp.version>
        <aws-sdk.version>2.59.7</aws-sdk.version>
        <!-- Not Jackson 3: with 3.3.1, Consul starts 4 to 7 % later (the same code, 40 starts in turns, in each mode). -->
        <jackson.version>2.23.1</jackson.version>
        <slf4j.version>2.0.20</slf4j.version>
        <picocli.version>4.7.7</picocli.version>
        <jspecify.version>1.0.1</jspecify.version>

        <!-- Tests -->
        <junit.version>6.1.3</junit.version>
        <archunit.version>1.5.1</archunit.version>
        <bouncycastle.version>1.87</bouncycastle.version>
        <testcontainers.version>2.0.5</testcontainers.version>
        <jetbrains-annotations.version>26.1.0</jetbrains-annotations.version>

        <surefire.version>3.7.0</surefire.version>
        <!-- The tags of the tests that are left out; see bin/test. -->
        <excludedGroups>slow,nightly</excludedGroups>
        <!-- Classes side by side. With more, the clusters of real Consul lose their leaders on two cores. -->
        <it.parallelism>3</it.parallelism>
        <!-- Tests call libc through the foreign function API, as the launcher does. -->
        <test.jvm>--enable-native-access=ALL-UNNAMED</test.jvm>
        <!-- The optimizing compiler and a concurrent collector would take the cores from the tests and what they start. -->
        <test.frugal>-XX:TieredStopAtLevel=1 -XX:+UseSerialGC</test.frugal>
        <!-- JVM options for unit tests. bin/test sets them to turn the optimizing compiler on for the simulator. -->
        <unit.jit/>
        <!-- Unit tests can resolve no name but localhost. -->
        <test.hosts>-Djdk.net.hosts.file=src/test/resources/hosts</test.hosts>
        <test.metadata>http://127.0.0.1:1</test.metadata>
        <!-- Where the build is an ECS task, these lead the AWS SDK to its role. -->
        <test.hidden>AWS_CONTAINER_CREDENTIALS_RELATIVE_URI,AWS_CONTAINER_CREDENTIALS_FULL_URI</test.hidden>

        <!-- Checks -->
        <error-prone.version>2.54.0</error-prone.version>
        <nullaway.version>0.14.4</nullaway.version>
        <palantir-java-format.version>2.103.0</palantir-java-format.version>
    </properties>

    <dependencyManagement>
        <dependencies>
            <dependency>
                <groupId>com.fasterxml.jackson</groupId>
                <artifactId>jackson-bom</artifactId>
                <version>${jackson.version}</version>
                <type>pom</type>
                <scope>import</scope>
            </dependency>
            <dependency>
                <groupId>com.squareup.okhttp3</groupId>
                <artifactId>okhttp-bom</artifactId>
                <version>${okhttp.version}</version>
                <type>pom</type>
                <scope>import</scope>
            </dependency>
            <dependency>
                <groupId>software.amazon.awssdk</groupId>
                <artifactId>bom</artifactId>
                <version>${aws-sdk.version}</version>
                <type>pom</type>
                <scope>import</scope>
            </dependency>
            <dependency>
                <groupId>org.junit</groupId>
                <artifactId>junit-bom</artifactId>
                <version>${junit.version}</version>
                <type>pom</type>
                <scope>import</scope>
            </dependency>
            <dependency>
                <groupId>org.testcontainers</groupId>
                <artifactId>testcontainers-bom</artifactId>
                <version>${testcontainers.version}</version>
                <type>pom</type>
                <scope>import</scope>
            </dependency>
            <dependency>
                <groupId>org.slf4j</groupId>
                <artifactId>slf4j-api</artifactId>
                <version>${slf4j.version}</version>
            </dependency>
            <!-- okhttp and Testcontainers ask for different ones. Only compilers read them: not shipped. -->
            <dependency>
                <groupId>org.jetbrains</groupId>
                <artifactId>annotations</artifactId>
                <version>${jetbrains-annotations.version}</version>
                <scope>provided</scope>
            </dependency>
        </dependencies>
    </dependencyManagement>

    <dependencies>
        <!-- Metadata and the local agent's API. -->
        <dependency>
            <groupId>com.squareup.okhttp3</groupId>
            <artifactId>okhttp-jvm</artifactId>
        </dependency>
        <!-- The operator's calls of AWS. okhttp sends them. The SDK's ec2 would add 24 MB to the image for one call. -->
        <dependency>
            <groupId>software.amazon.awssdk</groupId>
            <artifactId>s3</artifactId>
            <exclusions>
                <exclusion>
                    <groupId>software.amazon.awssdk</groupId>
                    <artifactId>apache5-client</artifactId>
                </exclusion>
                <exclusion>
                    <groupId>software.amazon.awssdk</groupId>
                    <artifactId>netty-nio-client</artifactId>
                </exclusion>
            </exclusions>
        </dependency>
        <dependency>
            <groupId>software.amazon.awssdk</groupId>
            <artifactId>autoscaling</artifactId>
            <exclusions>
                <exclusion>
                    <groupId>software.amazon.awssdk</groupId>
                    <artifactId>apache5-client</artifactId>
                </exclusion>
                <exclusion>
                    <groupId>software.amazon.awssdk</groupId>
                    <artifactId>netty-nio-client</artifactId>
                </exclusion>
            </exclusions>
        </dependency>
        <!-- JSON. -->
        <dependency>
            <groupId>com.fasterxml.jackson.core</groupId>
            <artifactId>jackson-databind</artifactId>
        </dependency>
        <!-- Options and help of the subcommands. -->
        <dependency>
            <groupId>info.picocli</groupId>
            <artifactId>picocli</artifactId>
            <version>${picocli.version}</version>
        </dependency>
        <!-- The log. -->
        <dependency>
            <groupId>org.slf4j</groupId>
            <artifactId>slf4j-simple</artifactId>
            <version>${slf4j.version}</version>
        </dependency>
        <!-- Read by the compiler only. -->
        <dependency>
            <groupId>org.jspecify</groupId>
            <artifactId>jspecify</artifactId>
            <version>${jspecify.version}</version>
            <scope>provided</scope>
        </dependency>

        <dependency>
            <groupId>org.junit.jupiter</groupId>
            <artifactId>junit-jupiter</artifactId>
            <scope>test</scope>
        </dependency>
        <dependency>
            <groupId>com.squareup.okhttp3</groupId>
            <artifactId>mockwebserver3</artifactId>
            <scope>test</scope>
        </dependency>
        <dependency>
            <groupId>com.squareup.okhttp3</groupId>
            <artifactId>okhttp-tls</artifactId>
            <scope>test</scope>
        </dependency>
        <!-- Certificates that okhttp-tls can't make: with name constraints, key usages or SHA-1. -->
        <dependency>
            <groupId>org.bouncycastle</groupId>
            <artifactId>bcpkix-jdk18on</artifactId>
            <version>${bouncycastle.version}</version>
            <scope>test</scope>
        </dependency>
        <dependency>
            <groupId>com.tngtech.archunit</groupId>
            <artifactId>archunit</artifactId>
            <version>${archunit.version}</version>
            <scope>test</scope>
        </dependency>
        <dependency>
            <groupId>org.testcontainers</groupId>
            <artifactId>testcontainers</artifactId>
            <scope>test</scope>
        </dependency>
        <!-- Runs the contract's tests inside the image. -->
        <dependency>
            <groupId>org.junit.platform</groupId>
            <artifactId>junit-platform-console</artifactId>
            <scope>test</scope>
        </dependency>
    </dependencies>

    <build>
        <finalName>consul-launcher</finalName>
        <outputDirectory>${classes.parent}/classes</outputDirectory>
        <testOutputDirectory>${classes.parent}/test-classes</testOutputDirectory>
        <plugins>
            <plugin>
                <groupId>org.apache.maven.plugins</groupId>
                <artifactId>maven-enforcer-plugin</artifactId>
                <version>3.8.0</version>
                <executions>
                    <execution>
                        <id>enforce</id>
                        <goals>
                            <goal>enforce</goal>
                        </goals>
                        <configuration>
                            <rules>
                                <requireMavenVersion>
                                    <version>[3.10,)</version>
                                </requireMavenVersion>
                                <requireJavaVersion>
                                    <version>[25,26)</version>
                                </requireJavaVersion>
                                <requirePluginVersions>
                                    <banLatest>true</banLatest>
                                    <banRelease>true</banRelease>
                                    <banSnapshots>true</banSnapshots>
                                </requirePluginVersions>
                                <dependencyConvergence/>
                                <banDuplicatePomDependencyVersions/>
                            </rules>
                        </configuration>
                    </execution>
                </executions>
            </plugin>
            <plugin>
                <!-- The tools for developers (demo, drill, benchmark, EC2 mock): compiled with the tests, not shipped. -->
                <groupId>org.codehaus.mojo</groupId>
                <artifactId>build-helper-maven-plugin</artifactId>
                <version>3.9.1</version>
                <executions>
                    <execution>
                        <id>tools</id>
                        <phase>generate-test-sources</phase>
                        <goals>
                            <goal>add-test-source</goal>
                        </goals>
                        <configuration>
                            <sources>
                                <source>src/tools/java</source>
                            </sources>
                        </configuration>
                    </execution>
                </executions>
            </plugin>
            <plugin>
                <groupId>org.apache.maven.plugins</groupId>
                <artifactId>maven-resources-plugin</artifactId>
                <version>3.5.0</version>
            </plugin>
            <plugin>
                <groupId>org.apache.maven.plugins</groupId>
                <artifactId>maven-compiler-plugin</artifactId>
                <version>3.16.0</version>
                <configuration>
                    <fork>true</fork>
                    <!-- Without JAVA_HOME, the plugin would take any javac on PATH. -->
                    <executable>${java.home}/bin/javac</executable>
                    <parameters>true</parameters>
                    <showWarnings>true</showWarnings>
                    <compilerArgs>
                        <!--
                          All warnings are errors. Left out: classfile (libraries carry annotations that aren't on our
                          class path) and processing (no annotation processor claims JUnit's annotations).
                        -->
                        <arg>-Xlint:all,-classfile,-processing</arg>
                        <arg>-Werror</arg>
                        <arg>-XDignore.symbol.file</arg>
                        <!-- The compiler ends before the JVM's second JIT compiler pays off. -->
                        <arg>-J-XX:TieredStopAtLevel=1</arg>
                        <arg>-J-XX:+UseSerialGC</arg>
                    </compilerArgs>
                </configuration>
            </plugin>
            <plugin>
                <groupId>org.apache.maven.plugins</groupId>
                <artifactId>maven-surefire-plugin</artifactId>
                <version>${surefire.version}</version>
                <configuration>
                    <argLine>${test.jvm} ${test.frugal} ${unit.jit} ${test.hosts}</argLine>
                    <excludedEnvironmentVariables>${test.hidden}</excludedEnvironmentVariables>
                    <environmentVariables>
                        <!-- The AWS SDK reads this from the process. Nothing listens there. -->
                        <AWS_EC2_METADATA_SERVICE_ENDPOINT>${test.metadata}</AWS_EC2_METADATA_SERVICE_ENDPOINT>
                    </environmentVariables>
                    <!-- Some tests change the state of the whole JVM. So test classes run in two JVMs, one class at a time in each. -->
                    <forkCount>2</forkCount>
                    <trimStackTrace>false</trimStackTrace>
                    <redirectTestOutputToFile>true</redirectTestOutputToFile>
                </configuration>
            </plugin>
            <plugin>
                <groupId>org.apache.maven.plugins</groupId>
                <artifactId>maven-jar-plugin</artifactId>
                <version>3.5.1</version>
                <configuration>
                    <outputDirectory>${launcher.directory}</outputDirectory>
                    <!-- The manifest has no class path: the starter gives the launcher and the operator their own. -->
                    <archive>
                        <addMavenDescriptor>false</addMavenDescriptor>
                        <manifest>
                            <addDefaultImplementationEntries>true</addDefaultImplementationEntries>
                        </manifest>
                    </archive>
                </configuration>
            </plugin>
            <plugin>
                <groupId>org.apache.maven.plugins</groupId>
                <artifactId>maven-dependency-plugin</artifactId>
                <version>3.11.0</version>
                <executions>
                    <execution>
                        <id>libraries</id>
                        <phase>package</phase>
                        <goals>
                            <goal>copy-dependencies</goal>
                        </goals>
                        <configuration>
                            <includeScope>runtime</includeScope>
                            <excludeGroupIds>${aws.groups}</excludeGroupIds>
                            <outputDirectory>${launcher.directory}/lib</outputDirectory>
                        </configuration>
                    </execution>
                    <execution>
                        <id>aws-libraries</id>
                        <phase>package</phase>
                        <goals>
                            <goal>copy-dependencies</goal>
                        </goals>
                        <configuration>
                            <includeScope>runtime</includeScope>
                            <includeGroupIds>${aws.groups}</includeGroupIds>
                            <outputDirectory>${launcher.directory}/lib/aws</outputDirectory>
                        </configuration>
                    </execution>
                </executions>
            </plugin>
            <plugin>
                <groupId>org.apache.maven.plugins</groupId>
                <artifactId>maven-antrun-plugin</artifactId>
                <version>3.2.0</version>
                <executions>
                    <!--
                      bin/build compares the sources with the moment at which the last complete build began: a file that
                      was edited while the build ran counts as newer.
                    -->
                    <execution>
                        <id>begin</id>
                        <phase>initialize</phase>
                        <goals>
                            <goal>run</goal>
                        </goals>
                        <configuration>
                            <target>
                                <mkdir dir="${project.build.directory}"/>
                                <touch file="${project.build.directory}/launcher.building"/>
                            </target>
                        </configuration>
                    </execution>
                    <!-- The JVM doesn't notice that a cache belongs to another jar, and would run the old code. -->
                    <execution>
                        <id>forget</id>
                        <phase>prepare-package</phase>
                        <goals>
                            <goal>run</goal>
                        </goals>
                        <configuration>
                            <target>
                                <exec executable="${project.basedir}/bin/lib/build/train-aot" failonerror="true">
                                    <arg value="forget"/>
                                </exec>
                            </target>
                        </configuration>
                    </execution>
                    <!-- Not by resources: that plugin loses the executable bit. -->
                    <execution>
                        <id>starter</id>
                        <phase>package</phase>
                        <goals>
                            <goal>run</goal>
                        </goals>
                        <configuration>
                            <target>
                                <copy todir="${launcher.directory}" overwrite="true">
                                    <fileset dir="${project.basedir}/src/main/launcher" erroronmissingdir="false"/>
                                    <filterset>
                                        <filter token="version" value="${project.version}"/>
                                    </filterset>
                                </copy>
                                <copy file="${project.basedir}/LICENSE" todir="${launcher.directory}"/>
                                <!-- Messages point to these pages. -->
                                <sync todir="${launcher.directory}/docs" overwrite="true">
                                    <fileset dir="${project.basedir}/docs"/>
                                </sync>
                                <exec executable="${project.basedir}/bin/lib/build/unlink-sources" failonerror="true">
                                    <arg value="${launcher.directory}"/>
                                </exec>
                                <chmod perm="755">
                                    <fileset dir="${launcher.directory}" includes="consul-launcher *.sh"/>
                                </chmod>
                            </target>
                        </configuration>
                    </execution>
                    <execution>
                        <id>train</id>
                        <phase>package</phase>
                        <goals>
                            <goal>run</goal>
                        </goals>
                        <configuration>
                            <skip>${training.skip}</skip>
                            <target>
                                <exec executable="${project.basedir}/bin/lib/build/train-aot" failonerror="true">
                                    <arg value="train"/>
                                </exec>
                                <move file="${project.build.directory}/launcher.building" tofile="${project.build.directory}/launcher.built"/>
                            </target>
                        </configuration>
                    </execution>
                </executions>
            </plugin>
            <plugin>
                <groupId>org.apache.maven.plugins</groupId>
                <artifactId>maven-failsafe-plugin</artifactId>
                <version>${surefire.version}</version>
                <executions>
                    <execution>
                        <goals>
                            <goal>integration-test</goal>
                            <goal>verify</goal>
                        </goals>
                    </execution>
                </executions>
                <configuration>
                    <argLine>${test.jvm} ${test.frugal}</argLine>
                    <trimStackTrace>false</trimStackTrace>
                    <redirectTestOutputToFile>true</redirectTestOutputToFile>
                    <!-- They wait for processes most of the time, so classes run side by side, the longest first. -->
                    <properties>
                        <configurationParameters>
                            junit.jupiter.execution.parallel.mode.classes.default = concurrent
                            junit.jupiter.execution.parallel.config.fixed.parallelism = ${it.parallelism}
                            junit.jupiter.testclass.order.default = org.junit.jupiter.api.ClassOrderer$OrderAnnotation
                        </configurationParameters>
                    </properties>
                    <systemPropertyVariables>
                        <launcher.directory>${launcher.directory}</launcher.directory>
                    </systemPropertyVariables>
                    <excludedEnvironmentVariables>${test.hidden}</excludedEnvironmentVariables>
                    <environmentVariables>
                        <!-- The AWS SDK reads this from the process. Nothing listens there. -->
                        <AWS_EC2_METADATA_SERVICE_ENDPOINT>${test.metadata}</AWS_EC2_METADATA_SERVICE_ENDPOINT>
                        <!-- Its cleaning-up container needs an image that can't be pulled everywhere; tests stop what they start. -->
                        <TESTCONTAINERS_RYUK_DISABLED>true</TESTCONTAINERS_RYUK_DISABLED>
                        <!-- Where the build itself runs in a container, Testcontainers would look for the engine elsewhere. -->
                        <TESTCONTAINERS_HOST_OVERRIDE>127.0.0.1</TESTCONTAINERS_HOST_OVERRIDE>
                    </environmentVariables>
                </configuration>
            </plugin>
            <plugin>
                <!-- What is shipped, as SBOM: target/bom.json, an artifact of the build and a file of the image. -->
                <groupId>org.cyclonedx</groupId>
                <artifactId>cyclonedx-maven-plugin</artifactId>
                <version>2.9.3</version>
                <executions>
                    <execution>
                        <id>sbom</id>
                        <phase>package</phase>
                        <goals>
                            <goal>makeBom</goal>
                        </goals>
                    </execution>
                </executions>
                <configuration>
                    <projectType>application</projectType>
                    <outputFormat>json</outputFormat>
                    <includeProvidedScope>false</includeProvidedScope>
                    <includeTestScope>false</includeTestScope>
                </configuration>
            </plugin>
            <plugin>
                <groupId>com.google.cloud.tools</groupId>
                <artifactId>jib-maven-plugin</artifactId>
                <version>3.5.4</version>
                <dependencies>
                    <dependency>
                        <groupId>com.google.cloud.tools</groupId>
                        <artifactId>jib-layer-filter-extension-maven</artifactId>
                        <version>0.3.0</version>
                    </dependency>
                </dependencies>
                <configuration>
                    <from>
                        <image>${image.base}</image>
                    </from>
                    <to>
                        <image>${image.name}</image>
                    </to>
                    <!-- The JVM can't cache classes from a directory. -->
                    <containerizingMode>packaged</containerizingMode>
                    <container>
                        <!-- As the official image has them: docker-entrypoint.sh is ours, its arguments are those of the base. -->
                        <entrypoint>INHERIT</entrypoint>
                        <creationTime>EPOCH</creationTime>
                        <filesModificationTime>EPOCH_PLUS_SECOND</filesModificationTime>
                        <labels>
                            <org.opencontainers.image.title>${project.name}</org.opencontainers.image.title>
                            <org.opencontainers.image.description>${project.description}</org.opencontainers.image.description>
                            <org.opencontainers.image.version>${project.version}</org.opencontainers.image.version>
                            <org.opencontainers.image.revision>${image.revision}</org.opencontainers.image.revision>
                            <org.opencontainers.image.licenses>Apache-2.0</org.opencontainers.image.licenses>
                        </labels>
                    </container>
                    <!--
                      The directory that every build makes and bin/ runs goes into the image as it is, instead of Jib's own
                      layout: the JVM takes a cached class only from the class path that it was trained with. Only into
                      directories that are root's anyway, since Jib sets owner and mode of those it names.
                    -->
                    <extraDirectories>
                        <paths>
                            <path>
                                <from>${launcher.directory}/lib</from>
                                <into>/opt/consul-launcher/lib</into>
                            </path>
                            <path>
                                <from>${launcher.directory}</from>
                                <into>/opt/consul-launcher</into>
                                <includes>*.jar,*.options,LICENSE</includes>
                            </path>
                            <path>
                                <from>${project.build.directory}</from>
                                <into>/opt/consul-launcher</into>
                                <includes>bom.json</includes>
                            </path>
                            <path>
                                <from>${project.basedir}/docs</from>
                                <into>/opt/consul-launcher</into>
                                <includes>licences.md</includes>
                            </path>
                            <path>
                                <from>${launcher.directory}/docs</from>
                                <into>/opt/consul-launcher/docs</into>
                            </path>
                            <path>
                                <from>${launcher.directory}</from>
                                <into>/usr/local/bin</into>
                                <includes>consul-launcher,docker-entrypoint.sh</includes>
                            </path>
                        </paths>
                        <permissions>
                            <permission>
                                <file>/usr/local/bin/*</file>
                                <mode>755</mode>
                            </permission>
                        </permissions>
                    </extraDirectories>
                    <pluginExtensions>
                        <pluginExtension>
                            <implementation>com.google.cloud.tools.jib.maven.extension.layerfilter.JibLayerFilterExtension</implementation>
                            <configuration implementation="com.google.cloud.tools.jib.maven.extension.layerfilter.Configuration">
                                <filters>
                                    <filter>
                                        <glob>/app/**</glob>
                                    </filter>
                                </filters>
                            </configuration>
                        </pluginExtension>
                    </pluginExtensions>
                </configuration>
            </plugin>
            <plugin>
                <groupId>com.diffplug.spotless</groupId>
                <artifactId>spotless-maven-plugin</artifactId>
                <version>3.12.0</version>
                <configuration>
                    <java>
                        <includes>
                            <include>src/*/java/**/*.java</include>
                        </includes>
                        <palantirJavaFormat>
                            <version>${palantir-java-format.version}</version>
                        </palantirJavaFormat>
                        <removeUnusedImports/>
                    </java>
                </configuration>
                <executions>
                    <execution>
                        <id>check</id>
                        <phase>verify</phase>
                        <goals>
                            <goal>check</goal>
                        </goals>
                    </execution>
                </executions>
            </plugin>
        </plugins>
        <pluginManagement>
            <plugins>
                <!-- The enforcer wants a version for each plugin that Maven binds by itself. -->
                <plugin>
                    <groupId>org.apache.maven.plugins</groupId>
                    <artifactId>maven-clean-plugin</artifactId>
                    <version>3.5.0</version>
                </plugin>
                <plugin>
                    <groupId>org.apache.maven.plugins</groupId>
                    <artifactId>maven-install-plugin</artifactId>
                    <version>3.2.0</version>
                </plugin>
                <plugin>
                    <groupId>org.apache.maven.plugins</groupId>
                    <artifactId>maven-deploy-plugin</artifactId>
                    <version>3.2.0</version>
                </plugin>
                <plugin>
                    <groupId>org.apache.maven.plugins</groupId>
                    <artifactId>maven-site-plugin</artifactId>
                    <version>3.22.0</version>
                </plugin>
                <plugin>
                    <!-- For bin/mutations, which names the classes, their tests and the reports' directory. -->
                    <groupId>org.pitest</groupId>
                    <artifactId>pitest-maven</artifactId>
                    <version>1.30.2</version>
                    <dependencies>
                        <dependency>
                            <groupId>org.pitest</groupId>
                            <artifactId>pitest-junit5-plugin</artifactId>
                            <version>1.2.3</version>
                        </dependency>
                    </dependencies>
                    <configuration>
                        <parseSurefireConfig>false</parseSurefireConfig>
                        <parseSurefireArgLine>false</parseSurefireArgLine>
                        <argLine>${test.jvm} ${test.frugal} ${test.hosts} -Djunit.jupiter.execution.parallel.enabled=false</argLine>
                        <environmentVariables>
                            <AWS_EC2_METADATA_SERVICE_ENDPOINT>${test.metadata}</AWS_EC2_METADATA_SERVICE_ENDPOINT>
                        </environmentVariables>
                        <!-- In milliseconds, added to a test's usual time. A busy machine must not look like an endless loop. -->
                        <timeoutConstant>30000</timeoutConstant>
                        <!-- Lines that only log decide nothing. -->
                        <avoidCallsTo>consul.launcher.common.log.Log</avoidCallsTo>
                        <outputFormats>XML,HTML</outputFormats>
                    </configuration>
                </plugin>
            </plugins>
        </pluginManagement>
    </build>

    <profiles>
        <profile>
            <!-- A test that -Dtest names runs whatever its tag. -->
            <id>some-tests</id>
            <activation>
                <property>
                    <name>test</name>
                </property>
            </activation>
            <properties>
                <excludedGroups/>
            </properties>
        </profile>
        <profile>
            <!-- A test that -Dit.test names runs whatever its tag. No unit test runs before it, unless -Dtest names one. -->
            <id>some-integration-tests</id>
            <activation>
                <property>
                    <name>it.test</name>
                </property>
            </activation>
            <properties>
                <test>NoSuchTest</test>
                <surefire.failIfNoSpecifiedTests>false</surefire.failIfNoSpecifiedTests>
                <excludedGroups/>
            </properties>
        </profile>
        <profile>
            <!-- On macOS, Maven builds the jar and the image, and runs only the tests that -Dtest names. -->
            <id>without-proc</id>
            <activation>
                <file>
                    <missing>/proc/self</missing>
                </file>
                <property>
                    <name>!test</name>
                </property>
            </activation>
            <properties>
                <maven.test.skip>true</maven.test.skip>
                <training.skip>true</training.skip>
            </properties>
            <build>
                <plugins>
                    <plugin>
                        <groupId>org.apache.maven.plugins</groupId>
                        <artifactId>maven-antrun-plugin</artifactId>
                        <executions>
                            <execution>
                                <id>no-tests</id>
                                <phase>test</phase>
                                <goals>
                                    <goal>run</goal>
                                </goals>
                                <configuration>
                                    <target>
                                        <echo level="warning">The tests need Linux and its /proc, so none was run.</echo>
                                    </target>
                                </configuration>
                            </execution>
                        </executions>
                    </plugin>
                </plugins>
            </build>
        </profile>
        <profile>
            <!--
              Compiles only the edited files, and not their users: mvn -Pquick test -Dtest=FooTest
              Its classes can be outdated, so they have a directory of their own, and are never packaged.
            -->
            <id>quick</id>
            <properties>
                <!-- Despite its name, true compiles all files after any edit. -->
                <maven.compiler.useIncrementalCompilation>false</maven.compiler.useIncrementalCompilation>
            </properties>
            <build>
                <directory>${project.basedir}/target/quick</directory>
                <plugins>
                    <plugin>
                        <groupId>org.apache.maven.plugins</groupId>
                        <artifactId>maven-enforcer-plugin</artifactId>
                        <executions>
                            <execution>
                                <id>no-package</id>
                                <phase>prepare-package</phase>
                                <goals>
                                    <goal>enforce</goal>
                                </goals>
                                <configuration>
                                    <skip>false</skip>
                                    <rules>
                                        <alwaysFail>
                                            <message>The classes of -Pquick can be outdated: run package and verify without it.</message>
                                        </alwaysFail>
                                    </rules>
                                </configuration>
                            </execution>
                        </executions>
                    </plugin>
                </plugins>
            </build>
        </profile>
        <profile>
            <!-- Error Prone and NullAway, which make the compiler five times slower: mvn -Plint test-compile -->
            <id>lint</id>
            <properties>
                <classes.parent>${project.build.directory}/lint</classes.parent>
            </properties>
            <build>
                <plugins>
                    <plugin>
                        <groupId>org.apache.maven.plugins</groupId>
                        <artifactId>maven-compiler-plugin</artifactId>
                        <configuration>
                            <compilerArgs combine.children="append">
                                <arg>-XDcompilePolicy=simple</arg>
                                <arg>--should-stop=ifError=FLOW</arg>
                                <arg>-XDaddTypeAnnotationsToSymbol=true</arg>
                                <!-- Off: a doc comment may be its @param alone; the other way to split a string needs Guava. -->
                                <arg>-Xplugin:ErrorProne -Xep:MissingSummary:OFF -Xep:StringSplitter:OFF -Xep:NullAway:ERROR -XepOpt:NullAway:AnnotatedPackages=consul.launcher -XepOpt:NullAway:JSpecifyMode=true</arg>
                                <arg>-J--add-exports=jdk.compiler/com.sun.tools.javac.api=ALL-UNNAMED</arg>
                                <arg>-J--add-exports=jdk.compiler/com.sun.tools.javac.file=ALL-UNNAMED</arg>
                                <arg>-J--add-exports=jdk.compiler/com.sun.tools.javac.main=ALL-UNNAMED</arg>
                                <arg>-J--add-exports=jdk.compiler/com.sun.tools.javac.model=ALL-UNNAMED</arg>
                                <arg>-J--add-exports=jdk.compiler/com.sun.tools.javac.parser=ALL-UNNAMED</arg>
                                <arg>-J--add-exports=jdk.compiler/com.sun.tools.javac.processing=ALL-UNNAMED</arg>
                                <arg>-J--add-exports=jdk.compiler/com.sun.tools.javac.tree=ALL-UNNAMED</arg>
                                <arg>-J--add-exports=jdk.compiler/com.sun.tools.javac.util=ALL-UNNAMED</arg>
                                <arg>-J--add-opens=jdk.compiler/com.sun.tools.javac.code=ALL-UNNAMED</arg>
                                <arg>-J--add-opens=jdk.compiler/com.sun.tools.javac.comp=ALL-UNNAMED</arg>
                            </compilerArgs>
                            <annotationProcessorPaths>
                                <path>
                                    <groupId>com.google.errorprone</groupId>
                                    <artifactId>error_prone_core</artifactId>
                                    <version>${error-prone.version}</version>
                                </path>
                                <path>
                                    <groupId>com.uber.nullaway</groupId>
                                    <artifactId>nullaway</artifactId>
                                    <version>${nullaway.version}</version>
                                </path>
                            </annotationProcessorPaths>
                        </configuration>
                    </plugin>
                </plugins>
            </build>
        </profile>
        <profile>
            <!-- For a registry, from a base that is a manifest list of both. -->
            <id>multi-arch</id>
            <build>
                <plugins>
                    <plugin>
                        <groupId>com.google.cloud.tools</groupId>
                        <artifactId>jib-maven-plugin</artifactId>
                        <configuration>
                            <from>
                                <platforms>
                                    <platform>
                                        <os>linux</os>
                                        <architecture>amd64</architecture>
                                    </platform>
                                    <platform>
                                        <os>linux</os>
                                        <architecture>arm64</architecture>
                                    </platform>
                                </platforms>
                            </from>
                        </configuration>
                    </plugin>
                </plugins>
            </build>
        </profile>
    </profiles>
</project>
