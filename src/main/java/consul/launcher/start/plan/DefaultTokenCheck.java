package consul.launcher.start.plan;

import static consul.launcher.common.settings.Variables.CONSUL_ACL_DEFAULT_KV_READ;
import static consul.launcher.common.settings.Variables.CONSUL_ACL_DEFAULT_ON_SERVERS;
import static java.util.stream.Collectors.joining;

import consul.launcher.agent.command.ConfiguredAgent;
import consul.launcher.agent.command.Diagnostics;
import consul.launcher.common.settings.KeyPrefixParser;
import consul.launcher.common.settings.SecuritySettings;
import consul.launcher.common.variable.Environment;
import consul.launcher.common.variable.Problem;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// Checks the variables that say what the default token may do, and on which agents. An invalid value stops the launch
/// of a server that uses it: if the launcher guessed, applications would silently lose or gain rights.
record DefaultTokenCheck(SecuritySettings security, ConfiguredAgent agent, Diagnostics diagnostics) {

    /// A word that doesn't end with a slash, before a `#` that no space follows.
    private static final Pattern BEFORE_HASH = Pattern.compile("(?<![^,;\\s])([^,;\\s]++)(?<!/)\\h++#\\S");

    void run() {
        Environment environment = security.environment();
        List<Problem> problems = environment.read(CONSUL_ACL_DEFAULT_ON_SERVERS).problems();
        if (agent.mayBeServer()) {
            diagnostics.problems().addAll(problems);
        } else {
            problems.forEach(diagnostics::warnOfUnused);
        }
        if (!environment.has(CONSUL_ACL_DEFAULT_KV_READ)) {
            return;
        }
        if (agent.isServer() && security.hasManagementToken()) {
            checkPrefixes(environment);
        } else {
            environment.read(CONSUL_ACL_DEFAULT_KV_READ).problems().forEach(diagnostics::warnOfUnused);
            diagnostics.warn(CONSUL_ACL_DEFAULT_KV_READ
                    + " has no effect here: set it on the servers, beside CONSUL_ACL_MANAGEMENT_TOKEN");
        }
    }

    private void checkPrefixes(Environment environment) {
        String typed = environment.variables().getOrDefault(CONSUL_ACL_DEFAULT_KV_READ.name(), "");
        List<String> prefixes = security.readablePrefixes();
        diagnostics
                .problems()
                .addAll(environment.read(CONSUL_ACL_DEFAULT_KV_READ).problems());
        if (hasUnclearComment(typed, prefixes)) {
            String fault = "has a # that may begin a comment or be part of a prefix";
            diagnostics.problems().add(CONSUL_ACL_DEFAULT_KV_READ.problem(fault, KeyPrefixParser.UNAMBIGUOUS_FORM));
        }
        for (String prefix : prefixes) {
            boolean isQuoted = typed.contains('"' + prefix + '"') || typed.contains("'" + prefix + "'");
            if (!isQuoted && prefix.contains(" ")) {
                diagnostics.warn(CONSUL_ACL_DEFAULT_KV_READ + " has '" + prefix
                        + "', which is read as one prefix: put commas between several, or quotes around one");
            }
        }
        if (!prefixes.isEmpty() && !agent.explicit().isSecondary()) {
            String list = prefixes.stream().map(prefix -> "'" + prefix + "'").collect(joining(", "));
            diagnostics.note("the default token may read the keys that begin with " + list);
        }
    }

    /// As in `team #1/`, of which only `team` is left once the comment is removed.
    private static boolean hasUnclearComment(String typed, List<String> prefixes) {
        Matcher word = BEFORE_HASH.matcher(typed);
        while (word.find()) {
            if (prefixes.contains(word.group(1))) {
                return true;
            }
        }
        return false;
    }
}
