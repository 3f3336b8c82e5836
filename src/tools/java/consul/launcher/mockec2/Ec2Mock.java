package consul.launcher.mockec2;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import com.sun.net.httpserver.HttpsConfigurator;
import com.sun.net.httpserver.HttpsServer;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;

/// A mock of the metadata services and the AWS APIs that the launcher uses. Runs as a program, or in a test's JVM.
public final class Ec2Mock implements AutoCloseable {

    /// More than a test's fleet opens at once.
    private static final int BACKLOG = 512;

    /// A call that was answered, or will never be.
    ///
    /// @param caller the instance's id, or empty
    public record Call(Api api, String caller, String method, String path) {}

    private final Map<String, Instance> instances = Collections.synchronizedMap(new LinkedHashMap<>());
    private final Map<String, EcsTask> tasks = new ConcurrentHashMap<>();
    private final Map<String, AutoScalingGroup> groups = new ConcurrentHashMap<>();
    private final S3Objects s3 = new S3Objects();
    private final List<Fault> faults = new CopyOnWriteArrayList<>();
    private final List<Call> calls = Collections.synchronizedList(new ArrayList<>());

    /// Session tokens of IMDSv2, each good for one instance.
    private final Map<String, Instance> tokens = new ConcurrentHashMap<>();

    private final CountDownLatch closed = new CountDownLatch(1);
    private final ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor();
    private final boolean loopbackOnly;
    private final List<HttpServer> servers = new ArrayList<>();

    private volatile boolean deniesConsul;

    private Ec2Mock(Options options) throws IOException {
        // Headers and body are two writes; without this each answer waits for a delayed acknowledgement.
        System.setProperty("sun.net.httpserver.nodelay", "true");
        options.groups().forEach(group -> command("group", group));
        options.instances().forEach(instance -> command("launch", instance));
        options.tasks().forEach(task -> command("task", task));
        loopbackOnly = options.listen().isEmpty();
        servers.add(HttpServer.create(address(options, options.port()), BACKLOG));
        if (options.keyStore().isPresent()) {
            servers.add(https(
                    address(options, options.httpsPort()), options.keyStore().get()));
        }
        for (HttpServer server : servers) {
            server.setExecutor(threads);
            server.createContext("/", this::handle);
            server.start();
        }
    }

    private static InetSocketAddress address(Options options, int port) {
        return options.listen()
                .map(address -> new InetSocketAddress(InetAddress.ofLiteral(address), port))
                .orElseGet(() -> new InetSocketAddress(port));
    }

    private static HttpServer https(InetSocketAddress address, Path keyStore) throws IOException {
        char[] password = "changeit".toCharArray();
        try {
            KeyManagerFactory keys = KeyManagerFactory.getInstance(KeyManagerFactory.getDefaultAlgorithm());
            keys.init(KeyStore.getInstance(keyStore.toFile(), password), password);
            SSLContext context = SSLContext.getInstance("TLS");
            context.init(keys.getKeyManagers(), null, null);
            HttpsServer server = HttpsServer.create(address, BACKLOG);
            server.setHttpsConfigurator(new HttpsConfigurator(context));
            return server;
        } catch (GeneralSecurityException e) {
            throw new IOException("key store " + keyStore + ": " + e.getMessage(), e);
        }
    }

    public static Ec2Mock start(Options options) {
        try {
            return new Ec2Mock(options);
        } catch (IOException e) {
            throw new UncheckedIOException("port " + options.port() + ": " + e.getMessage(), e);
        }
    }

    /// Prints where it listens and serves until the process is ended.
    public static void main(String[] args) throws IOException, InterruptedException {
        Options options;
        try {
            options = Options.parse(args);
        } catch (IllegalArgumentException e) {
            System.err.print("Ec2Mock: " + e.getMessage() + "\n" + Options.USAGE);
            System.exit(64);
            return;
        }
        try (Ec2Mock mock = start(options)) {
            System.out.println("EC2 mock listens on port " + mock.port());
            if (options.portFile().isPresent()) {
                mock.writePorts(options.portFile().get());
            }
            mock.closed.await();
        }
    }

    /// Writes the file in one step, since a script waits for it.
    private void writePorts(Path file) throws IOException {
        List<String> ports = new ArrayList<>();
        for (HttpServer server : servers) {
            ports.add(Integer.toString(server.getAddress().getPort()));
        }
        Path partial = Files.write(Path.of(file + ".partial"), ports);
        Files.move(partial, file, StandardCopyOption.ATOMIC_MOVE);
    }

    public int port() {
        return servers.getFirst().getAddress().getPort();
    }

    /// The endpoint that the caller on this loopback address sets in `AWS_EC2_METADATA_SERVICE_ENDPOINT`.
    public String endpoint(String address) {
        return "http://" + (address.contains(":") ? "[" + address + "]" : address) + ":" + port();
    }

    public boolean has(String instance) {
        return instances.containsKey(instance);
    }

    /// The tokens of IMDSv2 that it has given out.
    public Set<String> sessionTokens() {
        return Set.copyOf(tokens.keySet());
    }

    /// Every call since the start.
    public List<Call> calls() {
        synchronized (calls) {
            return List.copyOf(calls);
        }
    }

    public long calls(Api called) {
        return calls().stream().filter(call -> call.api() == called).count();
    }

    /// Changes what the mock plays.
    ///
    /// @param name `launch`, `terminate`, `stop`, `start`, `notice` or `forget` for an instance, `task`, `group`
    ///     for an autoscaling group, `fault`, or `clear` for an end of all faults
    /// @param attributes `id=i-1,address=127.0.0.11` for example
    /// @throws IllegalArgumentException when it can't be obeyed
    public void command(String name, String attributes) {
        Attributes given = new Attributes(attributes);
        switch (name) {
            case "clear" -> faults.clear();
            case "fault" -> faults.add(Fault.of(given));
            case "launch" -> {
                Instance instance = new Instance(given);
                instances.put(instance.id, instance);
                groupOf(instance).ifPresent(group -> group.begin(instance.id, group.launch()));
            }
            case "group" -> {
                AutoScalingGroup group = AutoScalingGroup.of(given);
                groups.put(group.name(), group);
            }
            case "task" -> {
                EcsTask task = EcsTask.of(given);
                tasks.put(task.id(), task);
            }
            default -> change(name, given);
        }
    }

    /// Denies Consul's own search by tag from now on, so that only a launcher's search can find the servers.
    public void denySearchOfConsul() {
        deniesConsul = true;
    }

    /// Whether the autoscaling group of an instance waits for it because of a lifecycle hook.
    public boolean groupWaitsFor(String instance) {
        return Optional.ofNullable(instances.get(instance))
                .flatMap(this::groupOf)
                .flatMap(group -> group.hookOf(instance))
                .isPresent();
    }

    private Optional<AutoScalingGroup> groupOf(Instance instance) {
        return Optional.ofNullable(groups.get(instance.tags.getOrDefault("aws:autoscaling:groupName", "")));
    }

    private void change(String name, Attributes given) {
        String id = given.require("id");
        Instance instance = instances.get(id);
        if (instance == null) {
            throw new IllegalArgumentException("there is no instance " + id);
        }
        switch (name) {
            case "terminate" -> instance.terminate(Long.parseLong(given.take("after", "0")));
            case "stop" -> instance.moveTo(State.STOPPED);
            case "start" -> instance.moveTo(State.RUNNING);
            // As EC2 does about an hour after the termination.
            case "forget" -> instances.remove(id);
            case "notice" -> {
                String kind = given.require("kind");
                if (kind.equals("autoscaling")) {
                    groupOf(instance).ifPresent(group -> group.begin(id, group.termination()));
                }
                instance.announce(kind);
            }
            default -> throw new IllegalArgumentException("there is no command " + name);
        }
        given.expectNothingLeft();
    }

    @Override
    public void close() {
        closed.countDown();
        servers.forEach(server -> server.stop(0));
        threads.shutdownNow();
    }

    private void handle(HttpExchange exchange) throws IOException {
        try (exchange) {
            InetAddress local = exchange.getLocalAddress().getAddress();
            if (loopbackOnly && !local.isLoopbackAddress()) {
                return;
            }
            String path = exchange.getRequestURI().getPath();
            Api called = Api.of(path, header(exchange, "Authorization"));
            // On loopback all callers come from 127.0.0.1, so the address that they connect to decides first.
            Optional<Instance> caller = caller(local)
                    .or(() -> caller(exchange.getRemoteAddress().getAddress()))
                    .or(() -> caller("*"));
            calls.add(new Call(called, caller.map(it -> it.id).orElse(""), exchange.getRequestMethod(), path));
            Optional<Fault> fault =
                    faults.stream().filter(each -> each.take(called)).findFirst();
            if (fault.isPresent() && isUnanswered(fault.get())) {
                return;
            }
            Optional<Answer> injected = fault.flatMap(Fault::answer);
            Answer answer = injected.isPresent() ? injected.get() : answer(called, caller, path, exchange);
            answer.send(exchange);
        } catch (InterruptedException e) {
            // The mock closes; so does the connection.
            Thread.currentThread().interrupt();
        }
    }

    private boolean isUnanswered(Fault fault) throws InterruptedException {
        if (fault.hang()) {
            closed.await();
        }
        return closed.await(fault.delayMillis(), TimeUnit.MILLISECONDS);
    }

    private Optional<Instance> caller(InetAddress address) {
        // Without the scope that a link-local IPv6 address carries.
        return caller(address.getHostAddress().replaceFirst("%.*", ""));
    }

    /// The newest running instance at an address. It may have got the address of a terminated one.
    private Optional<Instance> caller(String address) {
        synchronized (instances) {
            return instances.values().stream()
                    .filter(it -> it.caller.equals(address) && it.state().hasPower())
                    .reduce((_, later) -> later);
        }
    }

    private Answer answer(Api called, Optional<Instance> caller, String path, HttpExchange exchange)
            throws IOException {
        return switch (called) {
            case EC2 -> {
                if (deniesConsul && header(exchange, "User-Agent").startsWith("aws-sdk-go")) {
                    yield QueryApi.error("UnauthorizedOperation", "Consul's own search is denied");
                }
                List<Instance> fleet;
                synchronized (instances) {
                    fleet = List.copyOf(instances.values());
                }
                yield QueryApi.answer(fleet, form(exchange), header(exchange, "Authorization"));
            }
            case AUTOSCALING -> AutoScalingGroup.answer(groups.values(), form(exchange));
            case S3 -> s3.answer(exchange.getRequestMethod(), header(exchange, "Host"), path, body(exchange));
            case ECS -> ecs(path);
            case TOKEN, IMDS ->
                caller.map(instance -> metadata(instance, called, path, exchange))
                        .orElseGet(() -> Answer.page(404));
        };
    }

    private Answer ecs(String path) {
        if (path.equals("/ecs/credentials")) {
            return Answer.text(Instance.credentials());
        }
        EcsTask task = tasks.get(path.replaceFirst("/ecs/", "").replaceFirst("/task$", ""));
        return task == null ? Answer.page(404) : new Answer(200, "application/json", task.json());
    }

    private Answer metadata(Instance instance, Api called, String path, HttpExchange exchange) {
        if (instance.imds.equals("off")) {
            return Answer.page(403);
        }
        if (called == Api.TOKEN) {
            if (instance.imds.equals("v1")) {
                return Answer.page(404);
            }
            if (!exchange.getRequestMethod().equals("PUT")) {
                return Answer.page(405);
            }
            String token = UUID.randomUUID().toString();
            tokens.put(token, instance);
            return Answer.text(token);
        }
        String token = header(exchange, "X-aws-ec2-metadata-token");
        boolean allowed = token.isEmpty() ? !instance.imds.equals("v2") : instance.equals(tokens.get(token));
        if (!allowed) {
            return Answer.page(401);
        }
        return instance.metadata(path.substring("/latest/".length()))
                .map(Answer::text)
                .orElseGet(() -> Answer.page(404));
    }

    private static String header(HttpExchange exchange, String name) {
        return Objects.requireNonNullElse(exchange.getRequestHeaders().getFirst(name), "");
    }

    private static String body(HttpExchange exchange) throws IOException {
        return new String(exchange.getRequestBody().readAllBytes(), StandardCharsets.UTF_8);
    }

    private static Map<String, String> form(HttpExchange exchange) throws IOException {
        Map<String, String> parameters = new HashMap<>();
        for (String part : body(exchange).split("&", -1)) {
            String[] pair = part.split("=", 2);
            parameters.put(pair[0], pair.length == 1 ? "" : URLDecoder.decode(pair[1], StandardCharsets.UTF_8));
        }
        return parameters;
    }
}
