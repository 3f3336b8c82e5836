package consul.launcher.agent.config;

import consul.launcher.common.text.IpAddress;
import consul.launcher.host.metadata.Identity;
import java.net.Inet6Address;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// IP addresses as Consul's settings have them: literals, or go-sockaddr templates. No name is ever looked up.
public final class Addresses {

    private static final Pattern WITH_PORT = Pattern.compile("(\\[.*]|[^:]*):([0-9]*)");

    /// An `exclude` clause of a template.
    private static final Pattern EXCLUDED = Pattern.compile("(?<!\\w)exclude(?:\\s+(?:\"[^\"]*\"|`[^`]*`)){2}");

    /// What a template must name to resolve to loopback or to every interface.
    /// <https://pkg.go.dev/github.com/hashicorp/go-sockaddr/template>
    private static final Pattern LOOPBACK_OR_ALL =
            Pattern.compile("[\"`](lo|127[0-9./]+|::1(/128)?|::|0\\.0\\.0\\.0)[\"`]|(?<!\\w)loopback\\b");

    private static final Pattern INTERFACE_IP =
            Pattern.compile("\\{\\{\\s*+GetInterfaceIP\\s*+[\"`]([\\w.-]++)[\"`]\\s*+}}");

    /// What Go's `strings.Fields` splits at.
    private static final Pattern WHITE_SPACE = Pattern.compile("[\\s\\x85\\p{Z}]+");

    private Addresses() {}

    /// The words of a text, split as Consul splits a list of addresses.
    public static List<String> words(String text) {
        List<String> words = new ArrayList<>(List.of(WHITE_SPACE.split(text)));
        words.remove("");
        return words;
    }

    private static String trimmed(String address) {
        return String.join(" ", words(address));
    }

    /// Whether a bind address is one that other hosts may reach, or a template that resolves to one. Consul
    /// advertises it then.
    public static boolean isReachable(String bind) {
        if (bind.contains("{{")) {
            String included = EXCLUDED.matcher(bind).replaceAll("");
            return !LOOPBACK_OR_ALL.matcher(included).find();
        }
        Optional<InetAddress> address = IpAddress.parse(trimmed(bind));
        if (address.isEmpty()) {
            return false;
        }
        return !address.get().isAnyLocalAddress() && !address.get().isLoopbackAddress();
    }

    /// Whether a list has only loopback addresses and Unix sockets. A template may become any address.
    static boolean areLocal(String addresses) {
        return words(addresses).stream().allMatch(word -> word.startsWith("unix://") || isLoopback(word));
    }

    /// Whether it is a literal address of loopback.
    public static boolean isLoopback(String address) {
        return IpAddress.parse(trimmed(address))
                .filter(InetAddress::isLoopbackAddress)
                .isPresent();
    }

    /// Whether it is `::`, with or without brackets.
    public static boolean isAnyIpv6(String address) {
        return IpAddress.parse(trimmed(address))
                .filter(parsed -> parsed instanceof Inet6Address && parsed.isAnyLocalAddress())
                .isPresent();
    }

    /// The interface of a template such as `{{ GetInterfaceIP "eth0" }}`; empty for any other text.
    public static Optional<String> interfaceOf(String template) {
        Matcher call = INTERFACE_IP.matcher(template.strip());
        return call.matches() ? Optional.of(call.group(1)) : Optional.empty();
    }

    /// Whether Consul accepts the text as a bind address. An empty string counts as unset.
    public static boolean canBeBound(String bind) {
        String address = trimmed(bind);
        if (address.isEmpty() || address.contains("{{") || address.equals("[::]")) {
            return true;
        }
        return !address.startsWith("[") && IpAddress.parse(address).isPresent();
    }

    /// The literal addresses that an agent advertises or binds, and its instance's.
    public static Set<InetAddress> own(ExplicitSettings explicit, Identity identity) {
        List<String> candidates = new ArrayList<>();
        explicit.value(ConsulOption.ADVERTISE).ifPresent(candidates::add);
        explicit.value(ConsulOption.BIND).ifPresent(candidates::add);
        identity.address().ifPresent(address -> candidates.add(address.value()));
        identity.replacedAddress().ifPresent(address -> candidates.add(address.value()));
        Set<InetAddress> own = new HashSet<>();
        for (String candidate : candidates) {
            IpAddress.parse(trimmed(candidate)).ifPresent(own::add);
        }
        own.removeIf(InetAddress::isAnyLocalAddress);
        return own;
    }

    /// Whether an address to join is one of an agent's own. The same address with another port is another agent.
    ///
    /// @param entry an address, with or without a port
    /// @param port the one on which the agent gossips
    public static boolean isOwn(String entry, Set<InetAddress> own, String port) {
        String host = entry.strip();
        Matcher parts = WITH_PORT.matcher(host);
        if (parts.matches()) {
            if (!parts.group(2).equals(port)) {
                return false;
            }
            host = parts.group(1);
        }
        Optional<InetAddress> address = IpAddress.parse(host);
        return address.isPresent() && own.contains(address.get());
    }

    /// Puts an IPv6 address in brackets, as Consul's manual asks. Any other entry is returned unchanged.
    public static String bracketed(String entry) {
        boolean bare = !entry.startsWith("[")
                && IpAddress.parse(entry).filter(Inet6Address.class::isInstance).isPresent();
        return bare ? "[" + entry + "]" : entry;
    }
}
