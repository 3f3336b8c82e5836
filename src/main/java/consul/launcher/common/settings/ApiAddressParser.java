package consul.launcher.common.settings;

import consul.launcher.common.settings.ConsulApiSettings.Address;
import consul.launcher.common.text.IpAddress;
import java.nio.file.Path;
import java.util.Objects;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// Reads the address of an agent's HTTP API as Consul's CLI does.
public final class ApiAddressParser {

    private static final String UNIX = "unix://";

    private static final String NAME = "[\\p{L}\\p{Nd}._%-]*+";
    private static final String NAME_WITH_COLONS = "[\\p{L}\\p{Nd}._%:-]*+";
    private static final String IPV6_IN_BRACKETS = "\\[" + NAME_WITH_COLONS + "]";

    /// An IPv6 address without brackets has two colons or more, and no port can follow it.
    private static final String BARE_IPV6 = NAME + ":" + NAME + ":" + NAME_WITH_COLONS;

    private static final Pattern TCP = Pattern.compile("(?:https?://)?"
            + "(?<host>" + IPV6_IN_BRACKETS + "|" + NAME + "|" + BARE_IPV6 + ")"
            + "(?::(?<port>[0-9]{1,5}))?"
            + "(?<path>/[!-~&&[^?#@]]*)?");

    private ApiAddressParser() {}

    /// The text without user and query, if the rest is an address.
    static Optional<String> validText(String text) {
        String address = withoutUserAndQuery(text);
        return parse(address, /* requiresTls= */ false).map(_ -> address);
    }

    /// An address without `user:password@` and `?query`. The agent's API needs neither, so they are dropped and don't
    /// stop the launch.
    public static String withoutUserAndQuery(String address) {
        if (address.startsWith(UNIX)) {
            return address;
        }
        String withoutUser = address.replaceFirst("^(https?://)?[^/?]*@", "$1");
        if (withoutUser.contains("@")) {
            // This @ may end a password with a question mark in it. The address stays whole, and is refused.
            return address;
        }
        return withoutUser.replaceFirst("\\?.*", "");
    }

    /// @param requiresTls whether it is HTTPS even where the text says `http://`
    public static Optional<Address> parse(String text, boolean requiresTls) {
        if (text.startsWith(UNIX)) {
            String path = text.substring(UNIX.length());
            return path.isEmpty() ? Optional.empty() : Optional.of(new Address.Unix(Path.of(path)));
        }
        Matcher parts = TCP.matcher(text);
        if (!parts.matches()) {
            return Optional.empty();
        }
        boolean https = requiresTls || text.startsWith("https://");
        String defaultPort = https ? "443" : "80";
        int port = Integer.parseInt(Objects.requireNonNullElse(parts.group("port"), defaultPort));
        if (port < 1 || port > 65_535) {
            return Optional.empty();
        }
        String host = IpAddress.withoutBrackets(Objects.requireNonNull(parts.group("host")));
        if (host.isEmpty()) {
            host = "127.0.0.1";
        }
        String path = Objects.requireNonNullElse(parts.group("path"), "").replaceFirst("(?<!/)/++$", "");
        return Optional.of(new Address.Tcp(https, host, port, path));
    }
}
