package consul.launcher.build;

import static consul.launcher.testkit.Unchecked.io;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import consul.launcher.contract.Needs;
import consul.launcher.testkit.Command;
import consul.launcher.testkit.Eventually;
import consul.launcher.testkit.Running;
import consul.launcher.testkit.Unchecked;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// `bin/demo` and `bin/test` in a copy of the scripts, for a user without root on an Ubuntu that has only basic
/// programs. A server on loopback has the releases, whose programs are scripts that record their arguments.
@Needs({"curl", "wget"})
final class SetupProcessIT {

    private static final Duration PATIENCE = Duration.ofMinutes(3);

    private static final String BASIC_PROGRAMS = """
            awk bash cat chmod cp curl dirname env find flock grep gzip head ln mkdir mktemp mv readlink rm sed setsid
            sha256sum sha512sum sh sleep sort tail tar touch tr""";

    /// Packs the releases with the names, directories and checksum files of their makers.
    private static final String PACK = """
            program() { mkdir -p "${1%/*}"; printf '#!/bin/sh\\necho "%s $*" >>"$HOME/calls"\\n' "${1##*/}" >"$1"; chmod +x "$1"; }
            release() { mkdir -p "$site/$1"; cd "$site/$1"; }

            release adoptium/temurin25-binaries/releases/download/jdk-25.0.5+8
            program jdk-25.0.5+8/bin/java
            program jdk-25.0.5+8/bin/javac
            printf '#!/bin/sh\\nexec "%s" -J-XX:TieredStopAtLevel=1 "$@"\\n' "$jar" >jdk-25.0.5+8/bin/jar
            chmod +x jdk-25.0.5+8/bin/jar
            echo 'JAVA_VERSION="25.0.5"' >jdk-25.0.5+8/release
            file=OpenJDK25U-jdk_x64_linux_hotspot_25.0.5_8.tar.gz
            tar -czf $file jdk-25.0.5+8
            sha256sum $file >$file.sha256.txt

            release org/apache/maven/apache-maven/3.10.3
            program apache-maven-3.10.3/bin/mvn
            file=apache-maven-3.10.3-bin.tar.gz
            tar -czf $file apache-maven-3.10.3
            sha512sum $file | head -c 128 >$file.sha512

            release prometheus/prometheus/releases/download/v2.24.1
            program prometheus-2.24.1.linux-amd64/prometheus
            program prometheus-2.24.1.linux-amd64/promtool
            tar -czf prometheus-2.24.1.linux-amd64.tar.gz prometheus-2.24.1.linux-amd64
            sha256sum *.tar.gz >sha256sums.txt

            zipped() {
                release "$1"
                program "./$2"
                echo "echo ${2^} v${1##*/}" >>"$2"
                "$jar" -J-XX:TieredStopAtLevel=1 --create --no-manifest --file "$3" "$2"
                sha256sum "$2" "$3" >"$4"
            }
            zipped consul/1.22.7 consul consul_1.22.7_linux_amd64.zip consul_1.22.7_SHA256SUMS
            zipped consul/1.8.7 consul consul_1.8.7_linux_amd64.zip consul_1.8.7_SHA256SUMS
            zipped consul/3.1.10 consul consul_3.1.10_linux_amd64.zip consul_3.1.10_SHA256SUMS
            echo '{"versions":{"3.1.10":{},"3.1.11-rc1":{},"3.1.12+ent":{},"3.1.9":{},"3.10.0":{}}}' >../index.json
            zipped terraform/1.15.5 terraform terraform_1.15.5_linux_amd64.zip terraform_1.15.5_SHA256SUMS
            zipped terraform-linters/tflint/releases/download/v0.62.1 tflint tflint_linux_amd64.zip checksums.txt
            """;

    @TempDir
    private static Path site;

    /// The checkout, and the user's home.
    @TempDir
    private Path copy;

    private HttpServer server;
    private volatile boolean damagesArchives;
    private volatile CompletableFuture<Boolean> maySendArchives = CompletableFuture.completedFuture(true);

    @BeforeAll
    static void packTheReleases() {
        Command.of("bash", "-ec", PACK)
                .with("site", site)
                .with("jar", Path.of(System.getProperty("java.home"), "bin", "jar"))
                .run()
                .exits(0);
    }

    @BeforeEach
    void prepareTheMachine() throws IOException {
        Command.of("cp", "-r", "bin", copy).run().exits(0);
        Files.createDirectory(copy.resolve("path"));
        link(BASIC_PROGRAMS);
        script("path/uname", "case $1 in -m) echo x86_64 ;; *) echo Linux ;; esac");
        script("path/dpkg", "");
        script("path/apt-get", """
                echo "apt-get $*" >>"$HOME/calls"
                case $* in
                *'Origin: Debian'*) ;;
                indextargets*) echo http://ubuntu.invalid/ Ubuntu ;;
                *) exit 100 ;;
                esac""");
        script("bin/lib/fetch/s3proxy", "");
        script("bin/lib/fetch/spring-application", "");
        // Hides this machine's JDKs and system programs.
        Path common = copy.resolve("bin/lib/common.sh");
        Files.writeString(common, Files.readString(common).replaceAll("/usr/lib/jvm|/opt/java|(/usr)?/sbin", "/none"));

        server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        server.createContext("/", this::serve);
        server.start();
    }

    @AfterEach
    void cleanUp() {
        maySendArchives.complete(true);
        server.stop(0);
        // JUnit warns of each link that it has to delete.
        Command.of("rm", "-r", copy.resolve("path")).run().exits(0);
    }

    @ParameterizedTest
    @ValueSource(strings = {"curl", "wget"})
    void namesAllThatTheDemoLacksAndFetchesItBeforeTheBuild(String downloader) throws IOException {
        Files.delete(copy.resolve("path/curl"));
        link(downloader);

        String said = command("demo", "--check").run(PATIENCE).exits(0).stderr();

        assertTrue(firstLine(said).endsWith(": JDK 25, Maven, Consul"), said);
        assertTrue(said.lastIndexOf("fetching") < said.indexOf("building the launcher"), said);
        assertTrue(calls().contains("Main.java " + copy + "/bin/consul-launcher " + copy + "/.local/consul/consul"));
    }

    @Test
    void fetchesNothingTheSecondTime() {
        command("demo", "--check").run(PATIENCE).exits(0);
        damagesArchives = true;

        String said = command("demo", "--check").run(PATIENCE).exits(0).stderr();

        assertFalse(said.contains("missing") || said.contains("fetching"), said);
    }

    @Test
    void asksUbuntusMirrorForNoReleaseOfDebian() {
        command("consul").run().exits(0);

        assertFalse(calls().contains("update"), calls());
    }

    @Test
    void refusesDownloadsWithAWrongChecksumAndKeepsNothingOfThem() {
        damagesArchives = true;

        String said = command("demo", "--check").run(PATIENCE).exits(1).stderr();

        assertEquals(3, said.lines().filter(line -> line.contains("published")).count(), said);
        assertTrue(said.strip().endsWith(": JDK 25, Maven, Consul"), said);
        assertFalse(said.contains("building"), said);
        List<Path> left = Unchecked.list(copy.resolve(".local"));
        assertTrue(left.stream().allMatch(file -> file.toString().endsWith(".lock")), left::toString);
    }

    @ParameterizedTest
    @CsvSource({"1.22.7, 1.22.7", "3.1, 3.1.10", "image, 3.1.10", "oldest, 1.8.7"})
    void fetchesTheNamedConsulThoughTheMachineHasAnother(String name, String version) throws IOException {
        Files.writeString(copy.resolve("Dockerfile.base"), "ARG CONSUL_IMAGE=hashicorp/consul:3.1\n");
        script("path/consul", "");

        Command fetch = command("consul", name).with("CONSUL_BINARY", copy.resolve("path/consul"));
        String consul = fetch.run(PATIENCE).exits(0).stdout().strip();

        assertEquals(
                "Consul v" + version + "\n",
                Command.of(consul).with("HOME", copy).run().stdout());
    }

    @Test
    void keepsANamedConsulApartFromTheDefaultOne() {
        String first = command("consul", "3.1.10").run(PATIENCE).exits(0).stdout();
        damagesArchives = true;

        assertEquals(first, command("consul", "3.1.10").run().exits(0).stdout());
        command("consul", "--look").run().exits(1);
    }

    @Test
    void refusesANamedConsulWithAWrongChecksum() {
        damagesArchives = true;

        Running.Finished fetch = command("consul", "3.1.10").run().exits(1);

        assertTrue(fetch.stderr().contains("refusing consul_3.1.10_linux_amd64.zip"), fetch.stderr());
        assertEquals(List.of(copy.resolve(".local/consul.lock")), Unchecked.list(copy.resolve(".local")));
    }

    @ParameterizedTest
    @CsvSource({"3.1.9, 1", "3.2, 1", "latest, 64"})
    void givesNoOtherConsulForOneThatIsMissing(String name, int exitCode) {
        script("path/consul", "");

        assertEquals("", command("consul", name).run().exits(exitCode).stdout());
    }

    @ParameterizedTest
    @CsvSource({"1.8.7, 3", "1.15.0, 1", "1.23.0-dev, 0", "2.0.1, 0"})
    void namesItsConsulAndTheFeaturesThatItIsTooOldFor(String version, long features) {
        script("path/consul", "echo Consul v" + version + "; echo Revision 1");

        String said = command("test").run(PATIENCE).stderr();

        String summary = said.substring(said.lastIndexOf("no test of the class"));
        assertTrue(summary.contains("the tests use Consul v" + version + ": "), said);
        assertEquals(
                features,
                summary.lines().filter(line -> line.contains("NOT SHOWN")).count(),
                said);
    }

    @Test
    void takesMavenFromTheMirrorInTheUsersSettings() throws IOException {
        Files.createDirectory(copy.resolve(".m2"));
        Files.writeString(copy.resolve(".m2/settings.xml"), """
                <settings><mirrors>
                  <!-- <mirror><mirrorOf>*</mirrorOf><url>%1$s/old</url></mirror> -->
                  <mirror><mirrorOf>*,!central</mirrorOf><url>%1$s/others</url></mirror>
                  <mirror>
                    <url>%1$s/</url>
                    <mirrorOf>snapshots,central</mirrorOf>
                  </mirror>
                </mirrors></settings>
                """.formatted(address()));

        command("lib/fetch/maven").without("MIRROR_MAVEN").run().exits(0);

        assertTrue(Files.isExecutable(copy.resolve(".local/maven/bin/mvn")));
    }

    @Test
    void takesMavenFromTheRepositoryThatTheDistributionsMavenWouldAsk() throws IOException {
        Path pom = Files.createDirectories(copy.resolve("jar/org/apache/maven/model"))
                .resolve("pom-4.0.0.xml");
        Files.writeString(pom, "<project>\n  <url>%s</url>\n  <url>other</url>\n</project>\n".formatted(address()));
        script("path/apt-get", """
                case $* in
                indextargets*) echo http://ubuntu.invalid/ Ubuntu ;;
                *download*) touch libmaven3-core-java_3_all.deb ;;
                esac""");
        script("path/dpkg", """
                mkdir -p "$3/usr/share/java"
                "$HOME/.local/temurin/bin/jar" -cf "$3/usr/share/java/maven3-model-builder.jar" -C "$HOME/jar" .""");

        command("lib/fetch/maven").without("MIRROR_MAVEN").run(PATIENCE).exits(0);

        assertTrue(Files.isExecutable(copy.resolve(".local/maven/bin/mvn")));
    }

    @Test
    void passesOverAMavenThatIsTooOld() {
        script("path/mvn", "echo 'Apache Maven 3.9.16'");

        String maven = command("lib/fetch/maven").run().exits(0).stdout();

        assertEquals(copy + "/.local/maven/bin/mvn\n", maven);
    }

    @Test
    void replacesAFetchedMavenThatIsTooOld() throws IOException {
        Files.createDirectories(copy.resolve(".local/maven/bin"));
        script(".local/maven/bin/mvn", "echo 'Apache Maven 3.9.16'");

        String said = command("lib/fetch/maven").run().exits(0).stderr();

        assertTrue(said.contains("fetching Maven 3.10"), said);
    }

    @Test
    void showsThatASlowDownloadGoesOn() {
        maySendArchives = new CompletableFuture<>();

        try (Running fetch =
                command("lib/fetch/jdk").with("PROGRESS_SECONDS", "0.1").start()) {
            Eventually.until(
                    fetch::toString,
                    () -> !fetch.isAlive() || fetch.stderrSoFar().contains("still fetching"));
            maySendArchives.complete(true);

            assertTrue(fetch.await().exits(0).stderr().contains("still fetching Temurin"), fetch::toString);
        }
    }

    @Test
    void saysFirstWhatNeedsRootAndWhichTestsAreSkipped() {
        String said = command("test", "--nightly").run(PATIENCE).stderr();

        String beforeFetching = said.substring(0, said.indexOf("fetching"));
        assertTrue(firstLine(said).contains("root"), said);
        assertTrue(beforeFetching.matches("(?s).*apt-get install [^\n]*dumb-init [^\n]*bind9-dnsutils.*"), said);
        assertTrue(beforeFetching.contains("NOT RUN for want of bind9-dnsutils: the tests marked @Needs(\"dig\")"));
        assertTrue(beforeFetching.contains(": JDK 25, Maven, Consul, Prometheus, Terraform and tflint"), said);
        assertFalse(said.contains("for want of curl"), said);
    }

    @Test
    void namesTheSlowTestsThatItLeavesOutAndFetchesNoneOfTheirTools() {
        String said = command("test").run(PATIENCE).stderr();

        assertTrue(said.contains("NOT RUN without --slow"), said);
        assertTrue(said.contains(": JDK 25, Maven, Consul\n"), said);
    }

    @Test
    void leavesOutNoTestInCi() {
        command("test").with("CI", true).run(PATIENCE).exits(1);

        assertTrue(calls().contains("-Dcontract.root.required=true -Ddocker.required=true verify"), calls());
    }

    private Command command(String script, String... arguments) {
        // Bash takes its user's id from this variable, if there is one.
        return Command.of(copy.resolve("path/bash"), copy.resolve("bin/" + script), arguments)
                .without("")
                .with("EUID", 1000)
                .with("HOME", copy)
                .with("PATH", copy.resolve("path"))
                .with("https_proxy", "http://127.0.0.1:1")
                .with("MIRROR_GITHUB", address())
                .with("MIRROR_HASHICORP", address())
                .with("MIRROR_MAVEN", address());
    }

    private String address() {
        return "http://127.0.0.1:" + server.getAddress().getPort();
    }

    private void serve(HttpExchange exchange) throws IOException {
        try (exchange) {
            Path file = site.resolve(exchange.getRequestURI().getPath().substring(1));
            if (!Files.isRegularFile(file)) {
                exchange.sendResponseHeaders(404, -1);
                return;
            }
            boolean isArchive = file.toString().matches(".*\\.(gz|zip)");
            if (isArchive) {
                maySendArchives.join();
            }
            exchange.sendResponseHeaders(200, 0);
            Files.copy(file, exchange.getResponseBody());
            if (isArchive && damagesArchives) {
                exchange.getResponseBody().write(0);
            }
        }
    }

    /// Puts programs of this machine on the user's PATH.
    private void link(String programs) {
        Command.of("bash", "-ec", "ln -s $(type -P $0) path", programs.replace('\n', ' '))
                .in(copy)
                .run()
                .exits(0);
    }

    private void script(String name, String text) {
        Path file = io(() -> Files.writeString(copy.resolve(name), "#!/bin/sh\n" + text + "\n"));
        assertTrue(file.toFile().setExecutable(true));
    }

    private String calls() {
        return Unchecked.read(copy.resolve("calls"));
    }

    private static String firstLine(String text) {
        return text.lines().findFirst().orElse("");
    }
}
