package consul.launcher.common.settings;

import consul.launcher.common.text.Booleans;
import consul.launcher.common.text.WordSplitter;
import consul.launcher.common.time.Durations;
import consul.launcher.common.tls.PemParser;
import consul.launcher.common.variable.Reading;
import consul.launcher.common.variable.ValueType;
import consul.launcher.common.variable.ValueType.Syntax;
import consul.launcher.common.variable.Variable;
import java.net.URI;
import java.net.URISyntaxException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import okhttp3.HttpUrl;

/// The types of the [Variables].
final class ValueTypes {

    static final ValueType<String> TEXT = ValueType.of("a text", "text", Optional::of);
    static final ValueType<URI> URL = ValueType.of("a URL", "http://127.0.0.1:1", ValueTypes::baseUrl);
    static final ValueType<Boolean> PRESENCE =
            new ValueType<>(Syntax.PRESENCE, "anything, even empty", "true", (_, _) -> Reading.of(true));
    static final ValueType<String> CONFIGURATION =
            new ValueType<>(Syntax.DOCUMENT, "JSON", "{}", (_, text) -> Reading.of(text));

    static final ValueType<Boolean> BOOLEAN = ValueType.of("true or false", "true", Booleans::ofLauncher);
    static final ValueType<Boolean> GO_BOOLEAN = ValueType.of("true or false", "true", Booleans::ofGo);
    static final ValueType<Boolean> AWS_BOOLEAN = ValueType.of("true or false", "true", Booleans::ofAws);

    static final ValueType<Duration> TIME = ValueType.of("a time", "90s", ValueTypes::time);
    static final ValueType<Duration> TIME_OR_ANY = ValueType.of("a time, or any", "90s", RecoverySettings::parseLoss);
    static final ValueType<Duration> TIMEOUT =
            ValueType.of("a time above 0 and at most 24h", "20s", text -> Durations.timeout(lowerCase(text)));

    static final ValueType<Integer> SERVER_COUNT =
            new ValueType<>(Syntax.SINGLE, "a whole number above 0", "3", ValueTypes::serverCount);
    static final ValueType<String> TAG = new ValueType<>(Syntax.SINGLE, "a text", "main", ValueTypes::tag);
    static final ValueType<String> ADDRESS_FLAGS = new ValueType<>(
            Syntax.WORDS, "an address, a template or flags", "127.0.0.1", (_, text) -> Reading.of(text));
    static final ValueType<List<String>> JOIN_LIST =
            new ValueType<>(Syntax.WORDS, "words", "127.0.0.2 127.0.0.3", RetryJoinParser::parse);

    static final ValueType<String> REGION = matching("a region", "eu-west-1", AwsRegion.ANY_NAME);
    static final ValueType<String> HOST_NAME =
            matching("a host name", "server.dc1.consul", "[A-Za-z0-9._-]+(:[0-9]+)?");
    static final ValueType<String> HOOK_NAME = matching("a hook's name", "consul-hook", "[A-Za-z0-9/_-]{1,255}");
    static final ValueType<String> API_ADDRESS =
            ValueType.of("an address or a URL", "127.0.0.1:8500", ApiAddressParser::validText);
    static final ValueType<SnapshotSettings.Location> SNAPSHOT_LOCATION =
            ValueType.of("a URL", "file:///backup", SnapshotSettings::parseLocation);
    static final ValueType<Proxies.Server> PROXY_URL =
            new ValueType<>(Syntax.SINGLE, "a URL", "http://127.0.0.1:3128", ValueTypes::proxy);
    static final ValueType<List<String>> HOST_LIST =
            new ValueType<>(Syntax.WORDS, "hosts, separated by commas", "a.example,b.example", ValueTypes::hosts);

    static final ValueType<List<String>> KEY_PREFIXES =
            new ValueType<>(Syntax.WORDS, "prefixes, separated by commas", "config/,flags/", KeyPrefixParser::parse);

    static final ValueType<String> ACL_TOKEN =
            new ValueType<>(Syntax.SINGLE, "a token", "4d2f7a10-95c3-4b6e-8a01-c7e95b3d2f68", SecretParser::aclToken);
    static final ValueType<String> GOSSIP_KEY =
            new ValueType<>(Syntax.SINGLE, "a key in Base64", "AAAAAAAAAAAAAAAAAAAAAA==", SecretParser::gossipKey);

    static final ValueType<String> CERTIFICATES =
            new ValueType<>(Syntax.DOCUMENT, "PEM text", pemExample("CERTIFICATE"), PemParser::certificates);
    static final ValueType<String> PRIVATE_KEY =
            new ValueType<>(Syntax.DOCUMENT, "PEM text", pemExample("PRIVATE KEY"), PemParser::privateKey);

    private ValueTypes() {}

    private static String pemExample(String label) {
        return "-----BEGIN " + label + "-----\nAAAA\n-----END " + label + "-----";
    }

    /// The name of one of the enum's constants, in upper or lower case, and with hyphens between its words.
    static <E extends Enum<E>> ValueType<E> oneOf(Class<E> type) {
        Map<String, E> constants = new LinkedHashMap<>();
        for (E constant : type.getEnumConstants()) {
            constants.put(lowerCase(constant.name()).replace('_', '-'), constant);
        }
        List<String> words = new ArrayList<>(constants.keySet());
        String last = words.removeLast();
        String description = String.join(", ", words) + " or " + last;
        return ValueType.of(description, last, text -> Optional.ofNullable(constants.get(lowerCase(text))));
    }

    static ValueType<Integer> wholeNumber(int least, int most) {
        return ValueType.of("a whole number from " + least + " to " + most, Integer.toString(least), text -> {
            if (!text.matches("[0-9]{1,9}")) {
                return Optional.empty();
            }
            int number = Integer.parseInt(text);
            return number >= least && number <= most ? Optional.of(number) : Optional.empty();
        });
    }

    static ValueType<Duration> timeOfAtLeast(long seconds) {
        return ValueType.of(
                "a time of at least " + seconds + "s",
                seconds + "s",
                text -> time(text).filter(time -> time.toSeconds() >= seconds));
    }

    /// A decimal number without a unit, as the AWS SDKs take it.
    static ValueType<Duration> secondsUpTo(int most) {
        return ValueType.of("seconds, above 0 and at most " + most + ", such as 1 or 0.5", "0.5", text -> {
            if (!text.matches("[0-9]++[.]?[0-9]*+|[.][0-9]+")) {
                return Optional.empty();
            }
            double seconds = Double.parseDouble(text);
            if (seconds <= 0 || seconds > most) {
                return Optional.empty();
            }
            return Optional.of(Duration.ofMillis(Math.max(1, Math.round(seconds * 1000))));
        });
    }

    private static ValueType<String> matching(String description, String example, String regex) {
        return ValueType.of(description, example, text -> text.matches(regex) ? Optional.of(text) : Optional.empty());
    }

    private static Optional<Duration> time(String text) {
        return Durations.parse(lowerCase(text));
    }

    private static Reading<Integer> serverCount(Variable<?> source, String text) {
        if (!text.matches("[+]?[0-9]{1,9}") || Integer.parseInt(text) == 0) {
            return Reading.refused(source.problem("is '" + text + "', which is no number of servers"));
        }
        return Reading.of(Integer.parseInt(text));
    }

    /// EC2 allows no control character in a tag, and go-discover's quotes can't hold a line break.
    private static Reading<String> tag(Variable<?> source, String text) {
        for (int i = 0; i < text.length(); i++) {
            if (Character.isISOControl(text.charAt(i))) {
                String fault = "has a control character at position " + (i + 1) + ", which no EC2 tag can have";
                return Reading.refused(source.problem(fault, "remove it"));
            }
        }
        return Reading.of(text);
    }

    private static Reading<List<String>> hosts(Variable<?> source, String text) {
        try {
            return Reading.of(WordSplitter.splitList(lowerCase(text)).stream()
                    .filter(host -> !host.isEmpty())
                    .toList());
        } catch (IllegalArgumentException e) {
            return Reading.refused(source.problem("can't be split into hosts: " + e.getMessage()));
        }
    }

    /// The base of an HTTP API: a URL with a host and nothing behind its path. Slashes at its end are dropped.
    /// [HttpUrl] is too lenient here: it takes `latest` for the host of `http:///latest`.
    private static Optional<URI> baseUrl(String text) {
        try {
            URI url = new URI(text.replaceFirst("(?<!/)/++$", ""));
            return isBaseUrl(url) ? Optional.of(url) : Optional.empty();
        } catch (URISyntaxException e) {
            return Optional.empty();
        }
    }

    private static boolean isBaseUrl(URI url) {
        if (!"http".equalsIgnoreCase(url.getScheme()) && !"https".equalsIgnoreCase(url.getScheme())) {
            return false;
        }
        // The host is also null for an invalid name, such as one with an underscore.
        if (url.getHost() == null || url.getHost().contains("%")) {
            return false;
        }
        if (url.getPort() == 0
                || url.getPort() > 65_535
                || url.getRawAuthority().endsWith(":")) {
            return false;
        }
        return url.getRawUserInfo() == null && url.getRawQuery() == null && url.getRawFragment() == null;
    }

    /// Reads `[http://][user:password@]host[:port]`. No problem quotes it, since it may have a password.
    private static Reading<Proxies.Server> proxy(Variable<?> source, String text) {
        HttpUrl url = HttpUrl.parse(text.contains("://") ? text : "http://" + text);
        if (url == null
                || url.isHttps()
                || !url.host().matches("[\\w.:-]+")
                || !url.encodedPath().equals("/")
                || url.query() != null
                || url.fragment() != null) {
            return Reading.refused(source.problem("is no proxy that can be used"));
        }
        var login =
                Optional.of(new Proxies.Login(url.username(), url.password())).filter(_ -> text.contains("@"));
        return Reading.of(new Proxies.Server(source.name(), url.host(), url.port(), login));
    }

    private static String lowerCase(String text) {
        return text.toLowerCase(Locale.ROOT);
    }
}
