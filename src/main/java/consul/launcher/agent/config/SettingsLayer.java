package consul.launcher.agent.config;

import consul.launcher.agent.config.ExplicitSettings.Setting;
import consul.launcher.common.variable.Problem;
import java.nio.file.Path;
import java.text.ParseException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.UnaryOperator;

/// The settings from one kind of source: `-hcl` arguments, flags, or configuration files.
///
/// @param settings by flag or key, such as `-node` or `node_name`
/// @param retryJoin every entry of `retry_join`, since Consul concatenates lists
/// @param files the files that they were read from, in Consul's order
/// @param unreadable a sentence for each text or file that could not be read, and that Consul may accept
/// @param invalidJson a problem for each file that Consul will refuse for its syntax, by its path or variable
/// @param misnamed files that seem meant as configuration, and that Consul doesn't read because of their names
/// @param emptied the keys with an empty value in a late file, which overrides a variable
/// @param emptiedEarly those with an empty value in an early file, which doesn't
public record SettingsLayer(
        Map<String, Setting> settings,
        List<Setting> retryJoin,
        List<Path> files,
        List<String> unreadable,
        Map<String, Problem> invalidJson,
        List<String> misnamed,
        Map<String, Setting> emptied,
        Set<String> emptiedEarly) {

    /// A layer that comes from no file.
    SettingsLayer(Map<String, Setting> settings, List<Setting> retryJoin, List<String> unreadable) {
        this(settings, retryJoin, List.of(), unreadable, Map.of(), List.of(), Map.of(), Set.of());
    }

    static SettingsLayer ofHclArguments(AgentArguments arguments) {
        Map<String, Setting> settings = new HashMap<>();
        List<Setting> retryJoin = new ArrayList<>();
        List<String> unreadable = new ArrayList<>();
        for (String fragment : arguments.all("hcl").toList()) {
            try {
                ConfigurationText text = ConfigurationText.read(fragment, ConfigurationText.Format.HCL);
                text.values().forEach((key, value) -> settings.put(key, new Setting(value, key + " in -hcl")));
                text.retryJoin().forEach(entry -> retryJoin.add(new Setting(entry, "retry_join in -hcl")));
            } catch (ParseException e) {
                unreadable.add("an -hcl argument could not be read: " + e.getMessage());
            }
        }
        return new SettingsLayer(settings, retryJoin, unreadable);
    }

    static SettingsLayer ofArguments(AgentArguments arguments) {
        return ofFlags(arguments, name -> "the argument " + name);
    }

    /// @param variable the words of `CONSUL_BIND` or `CONSUL_CLIENT`
    static SettingsLayer ofVariable(Flag variable) {
        String source = variable.origin().detail();
        return ofFlags(AgentArguments.parse(variable.words()), name -> name + " in " + source);
    }

    private static SettingsLayer ofFlags(AgentArguments arguments, UnaryOperator<String> describe) {
        Map<String, Setting> settings = new HashMap<>();
        List<Setting> retryJoin = new ArrayList<>();
        for (AgentArguments.Parsed flag : arguments.flags()) {
            String name = "-" + flag.name();
            Setting setting = new Setting(flag.value(), describe.apply(name));
            settings.put(name, setting);
            if (name.equals("-retry-join")) {
                retryJoin.add(setting);
            }
            if (name.equals("-node-meta")) {
                String key = flag.value().split(":", 2)[0];
                settings.put("node_meta." + key, setting);
            }
        }
        return new SettingsLayer(settings, retryJoin, List.of());
    }
}
