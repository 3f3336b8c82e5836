package consul.launcher.agent.api;

/// What a request's token must be allowed.
public sealed interface RequiredRule permits AclRule, RequiredRule.Named, RequiredRule.AnyToken {

    /// For the user, in the syntax of a policy.
    String text();

    /// A rule for one name or prefix: `key_prefix "app/" { policy = "write" }`.
    record Named(String resource, String name, String access) implements RequiredRule {
        @Override
        public String text() {
            return resource + " \"" + name + "\" { policy = \"" + access + "\" }";
        }
    }

    /// The cluster only has to know the token.
    record AnyToken() implements RequiredRule {
        @Override
        public String text() {
            return "a valid secret ID";
        }
    }
}
