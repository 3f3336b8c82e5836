package consul.launcher.operator.cluster;

/// An agent whose ACLs hide what it knows.
///
/// @param rule what the token lacks, such as `operator = "read"`
public record Refusal(String by, String rule) {}
