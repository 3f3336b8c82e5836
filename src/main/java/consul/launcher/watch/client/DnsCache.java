package consul.launcher.watch.client;

/// Whether an agent answers DNS from its cache, and who has turned that on.
public enum DnsCache {
    OFF,
    /// `CONSUL_STALE_LOOKUPS`. The launcher may start Consul without this cache.
    BY_LAUNCHER,
    /// `dns_config.use_cache` in the user's own configuration.
    BY_USER
}
