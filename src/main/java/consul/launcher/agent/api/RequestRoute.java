package consul.launcher.agent.api;

/// Where a request goes, which decides which tokens it may carry.
enum RequestRoute {
    LOCAL_AGENT,
    /// To another host, with the same protocol as for the local agent. That may be plain HTTP, which carries
    /// tokens only to a host without HTTPS.
    OTHER_HOST,
    /// To a host that has presented a server certificate signed by the CA in `CONSUL_TLS_CA`.
    VERIFIED_SERVER,
    /// To another host's HTTPS port, with the certificates of the user's own configuration.
    CONFIGURED_HTTPS
}
